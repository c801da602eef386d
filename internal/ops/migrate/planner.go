package migrate

import (
	"slices"
)

// A planner is the only source of advice on which server to stop, start, restart or format in a migration.
// Findings, dangers and verdicts only say what is wrong. The planner goes by the phase and the nodes as
// they are now, and always has a next step. It keeps these rules:
//
//   - A broker that is down is started before another is stopped.
//   - Restarts go one at a time, each after `kstate check --if-down`. A hung broker is killed without it.
//   - A broker in KRaft mode is restarted only while a controller is active. But after a skipped copy, no
//     controller is started, whatever that costs.
//   - No controller is formatted from the takeover until `kstate migrate back` has run.
//   - Before the takeover, formatting again is one procedure (formatAgain), and the last resort.
//
// planner_waiting.go, planner_takeover.go and planner_rollback.go choose the steps, and
// planner_brokers.go and planner_controllers.go build them. The "migration flag" is
// zookeeper.metadata.migration.enable.
type planner struct{ *statusBuilder }

// next returns the operator's next steps. There is at least one.
func (p planner) next() Steps {
	switch {
	case p.has(CopySkipped):
		return p.afterSkippedCopy()
	case p.status.stall == stallForeignCluster: // the steps below would stop another cluster's controllers
		return p.whileStalledBeforeTakeover()
	case len(p.brokers(KRaftMode)) > 0 && p.owner == ownedByBrokerOrNobody:
		return p.recallKRaftBrokers()
	case p.mustRemoveMigrationZnode(), p.has(StateEpochAbove) && !p.kraftOwnsController():
		return p.resetZnodes()
	case !p.status.nodes.brokersQueried:
		return p.withoutBrokers()
	case p.kraftOwnsController(), p.status.nodes.finalization != noFinalizationSeen:
		return p.afterTakeover()
	case p.znodesUnclear:
		return p.settleUnknowns()
	case p.is(Waiting):
		return p.whileWaiting()
	}
	return p.withoutMigration()
}

func (p planner) has(d Danger) bool { return slices.Contains(p.status.Dangers, d) }

// mustRemoveMigrationZnode reports whether /migration would ruin a migration that has yet to begin.
func (p planner) mustRemoveMigrationZnode() bool {
	isMalformed := p.znodesUnclear && p.deniedPath == "" && p.owner == ownedByBrokerOrNobody
	return isMalformed || p.has(MigrationLeftBehind)
}

// withoutBrokers returns the next step if only the znodes are known, which justifies no step on a server.
func (p planner) withoutBrokers() Steps {
	if p.mayBe(NotBegun) {
		return checkBeforeMigrating()
	}
	return inspect("ask again with --zookeeper and --bootstrap-server: the next step depends on the brokers")
}

func checkBeforeMigrating() Steps {
	return inspect("see whether a migration would go through: kstate migrate check")
}

// settleUnknowns returns the next step if kstate knows too little for any other.
func (p planner) settleUnknowns() Steps {
	if len(p.status.Unknowns) == 0 {
		return inspect("stop nothing, and find out from the active controller's server.log how far the migration is")
	}
	return inspect("stop nothing until you know %s", p.status.Unknowns[0])
}

// awaitSecondLook is the step while a stall is only suspected (see suspicions.go).
func awaitSecondLook() Steps {
	return wait("stop nothing, and ask again in ten seconds: the controllers may have stalled")
}

// firstOf returns the first of the candidates that has any steps.
func firstOf(candidates ...Steps) Steps {
	for _, steps := range candidates {
		if len(steps) > 0 {
			return steps
		}
	}
	return nil
}
