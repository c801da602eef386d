package migrate

import (
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/model"
)

// Back determines whether the observed migration can be rolled back. It returns the facts that
// admin.Planner.TakeBack needs to plan the rollback.
func Back(seen Observation) admin.Migration {
	b := buildStatus(seen)
	out := admin.Migration{Highest: max(b.status.highestStateEpoch, b.kraftOwner.KRaftEpoch), Hidden: b.deniedPath, Lost: b.topicsWithLostID()}
	if b.migration != nil {
		out.Highest = max(out.Highest, b.migration.KRaftControllerEpoch)
	}
	running := seen.Cluster.Config().DualWrite || b.Quorum.runs()
	switch kraft := b.brokers(KRaftMode); {
	case b.is(Finalized):
		out.Against = "the migration is finalized: there is no way back"
	case b.status.stall == otherCluster:
		out.Against = b.status.Controllers.mismatch(b.status.clusterID) + ". kstate migrate status says what to check"
	case len(kraft) > 0 && running:
		out.Against = "a KRaft controller is running, and " + runsIn(kraft, "KRaft") + ". kstate migrate status says what to do first"
	case running:
		out.Against = "a KRaft controller is running, and would begin again: stop all KRaft controllers first" + stillRunning(b.status.Controllers)
	case len(kraft) > 0:
		out.Against = "restart " + nameBrokers(kraft) + " in ZooKeeper mode first: in KRaft mode, brokers don't listen to a controller in ZooKeeper"
	default:
		out.Against = b.rollbackObstacle()
	}
	if b.mayBe(Finalized) {
		out.Warnings = append(out.Warnings, "if you have finalized the migration, don't go back: what has changed since then is lost")
	}
	if all := b.status.Controllers; len(all) == 0 {
		out.Unasked = true
		out.Warnings = append(out.Warnings, "kstate can't see whether a KRaft controller is running: make sure that all of them are stopped")
	} else {
		out.Warnings = append(out.Warnings, "KRaft "+all.String()+" did not answer, but this host may have no route there: make sure that all of them are stopped")
	}
	if down := b.brokers(Down); len(down) > 0 {
		out.Warnings = append(out.Warnings, nameBrokers(down)+" did not answer: start it in ZooKeeper mode only")
	}
	return out
}

// stillRunning names the controllers that are known to run, in brackets.
func stillRunning(all Controllers) string {
	running := all.where(Controller.runs)
	if len(running) == 0 {
		return ""
	}
	return " (" + running.String() + running.inflect(" is", " are") + " up)"
}

// rollbackObstacle is why there is no way back yet even if no KRaft controller is running, or empty.
func (b *statusBuilder) rollbackObstacle() string {
	switch unregistered := b.unregistered(); {
	case b.copySkipped() && (b.is(DualWrite) || b.LostTopics > 0):
		return "the topics are gone from ZooKeeper: restore them first"
	case b.byKRaft() && b.Nodes == nil && len(unregistered) > 0:
		return "not registered in ZooKeeper, and so either down or in KRaft mode: " + nameBrokers(unregistered) + ". Pass --bootstrap-server to find out"
	}
	return ""
}

// topicsWithLostID are the topics that had an id and have none now. If no topic has one, the cluster may
// never have had any, unless a KRaft controller was in charge: that one needs them.
func (b *statusBuilder) topicsWithLostID() (lost []string) {
	had := b.byKRaft() || b.status.highestStateEpoch > b.status.controllerEpoch
	for t := range b.Cluster.View().Topics() {
		switch {
		case t.Unreadable != "" || b.Cluster.Lookup(model.DeleteTopicPath(t.Name)).Exists:
		case t.ID.IsZero():
			lost = append(lost, t.Name)
		default:
			had = true
		}
	}
	if !had {
		return nil
	}
	return lost
}

// unregistered are the brokers that have replicas but are not registered in ZooKeeper.
func (b *statusBuilder) unregistered() []string {
	var out []string
	for _, id := range rules.OfCluster(b.Cluster).Unregistered() {
		if name := strconv.Itoa(int(id)); b.status.Modes[name] != "" {
			out = append(out, name)
		}
	}
	return out
}
