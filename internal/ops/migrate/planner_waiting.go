package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file chooses the steps while a broker is still the controller, and KRaft controllers wait to take over.
//
// A broker with the migration flag copies the controllers' metadata log. If they get a new log, it shuts down
// as soon as it fetches from a leader whose epoch isn't lower than the last one that it has seen. It discards
// its copy only when it starts. Kafka: KafkaRaftClient.handleFetchResponse, KafkaServer.startup.

// whileWaiting returns the next steps in the phase Waiting.
func (p planner) whileWaiting() Steps {
	st := p.status
	switch {
	case len(st.Controllers) == 0:
		return askForControllers()
	case !p.Quorum.anyIsRunning():
		return slices.Concat(p.startWaitingControllers().onlyIf(IfMigrating), p.rollBack().onlyIf(IfRollingBack))
	case st.nodes.leaderless:
		return p.restoreQuorum()
	case st.stall != noStall:
		return p.whileStalledBeforeTakeover()
	case st.Controllers.has(Controller.lacksMigrationFlag):
		return p.restoreFlags()
	case !p.knowsWhetherQuorumHasLeader():
		return p.settleUnknowns()
	}
	return firstOf(p.repairLogins(), p.startDownBrokers(HybridMode), p.prepareNextBroker(), p.awaitTakeover())
}

func askForControllers() Steps {
	return inspect("before you restart a broker, see that the controllers have a leader: " +
		"add --properties with a controller's file, so that kstate can ask them")
}

// startWaitingControllers returns the step for controllers that don't run, and haven't taken over.
func (p planner) startWaitingControllers() Steps {
	start := startControllers(p.status.Controllers, HybridMode)
	if len(p.brokers(HybridMode)) == 0 {
		return start.adding("If they exit, their server.log says why")
	}
	return start.onlyIf(IfLogKept).adding(`If they were, or if they exit with "created in KRaft mode", ` +
		"roll back and begin again: a new metadata log shuts down the brokers that have the flag")
}

// prepareNextBroker returns the step for the first broker that lacks the migration flag or has another
// protocol than the controllers, or nil if there is none.
func (p planner) prepareNextBroker() Steps {
	mismatched := p.brokersWithOtherProtocol()
	unready := slices.Concat(p.brokerIDs(ZooKeeperMode), mismatched)
	if len(unready) == 0 {
		return nil
	}

	id := slices.Min(unready)
	protocol := ""
	if slices.Contains(mismatched, id) {
		protocol = releaseVersion(p.neededProtocol())
	}
	return p.restartBrokers([]int32{id}, HybridMode, protocol)
}

// awaitTakeover returns the step once every broker runs with the right settings.
func (p planner) awaitTakeover() Steps {
	if missing := p.brokersNeverSeen(); len(missing) > 0 {
		return inspect("find the reassignments to %s, and cancel them: kstate reassign --list",
			model.NameBrokers(missing))
	}
	return wait("wait up to a minute. If nothing happens, ask kstate migrate check what is in the way")
}

// whileStalledBeforeTakeover returns the steps for controllers that run, but don't take over.
func (p planner) whileStalledBeforeTakeover() Steps {
	st := p.status
	if !p.has(Stalled) {
		return awaitSecondLook()
	}

	switch st.stall {
	case stallNoMigrationZnode:
		look := inspect("check that kstate reads the live ZooKeeper in the zookeeper.connect of %s. "+
			"Find the cause in a controller's server.log, and remove it", st.Controllers.withAddresses())
		return append(look, p.restartControllers(st.Controllers, HybridMode)...)

	case stallNoTakeover:
		return inspect("find the cause in the server.log of the active controller (KRaftMigrationDriver), " +
			"and run kstate migrate check")

	case stallBrokersDetached:
		return firstOf(p.startDownBrokers(HybridMode), p.reattachBrokers())
	}

	// The controllers' log can never take part in this migration.
	if len(p.brokers(KRaftMode)) > 0 {
		return p.recallKRaftBrokers()
	}
	return firstOf(p.startDownBrokers(HybridMode), p.formatAgain())
}

// reattachBrokers returns the steps for brokers that have the migration flag, but don't copy the metadata log.
// If they hold an earlier log, any election may shut them down, so the controllers stop first.
func (p planner) reattachBrokers() Steps {
	detached := parseBrokerIDs(p.brokersNotReachingQuorum())
	look := inspect("restart no controller yet. Check controller.quorum.voters and the network on %s",
		model.NameBrokers(detached))
	procedure := slices.Concat(
		p.stopControllers(),
		p.discardBrokersLogCopies(detached),
		startControllers(p.status.Controllers, HybridMode),
	)
	return append(look.adding(finishFirst), procedure.onlyIf(IfLogReplaced)...)
}

// finishFirst introduces a procedure whose progress doesn't show in the cluster.
const finishFirst = "Finish the steps below before you ask again, because kstate can't see how far you have come"

// formatAgain returns the one procedure that gives the controllers a new metadata log. It begins with a
// check, because kstate may have been given the addresses of a working cluster.
func (p planner) formatAgain() Steps {
	st := p.status
	check := inspect("check whether you meant %s for this cluster, and that --zookeeper is its live ZooKeeper, "+
		"because a format erases the metadata log", st.Controllers.withAddresses())

	procedure := p.stopControllers()
	if p.has(MigrationLeftBehind) { // the new log would skip the copy
		procedure = append(procedure, p.runMigrateBack()...)
	}
	procedure = slices.Concat(
		procedure,
		p.discardBrokersLogCopies(p.brokerIDs(HybridMode)),
		p.formatControllers(),
		startControllers(st.Controllers, HybridMode),
	)
	return append(check.adding(finishFirst), procedure.onlyIf(IfNoOtherCluster)...)
}

// discardBrokersLogCopies returns the step that makes brokers forget the metadata log, or nil if there are none.
func (p planner) discardBrokersLogCopies(ids []int32) Steps {
	if len(ids) == 0 {
		return nil
	}
	restart := p.restartBrokers(ids, HybridMode, "")

	// Older releases keep their copy. Kafka: KafkaRaftManager.maybeDeleteMetadataLogDir.
	mayBeOld := func(id int32) bool { return p.Nodes[id].protocol() < model.IBP_3_8_IV0 }
	if slices.ContainsFunc(ids, mayBeOld) {
		restart = restart.adding("Before Kafka 3.7.1, delete a broker's __cluster_metadata-0 while it is stopped")
	}

	mayFollowRollback := p.status.stall == stallStaleLog || p.status.stall == stallBrokersDetached
	if mayFollowRollback {
		return append(p.awaitNewController(), restart...)
	}
	return restart
}

func (p planner) formatControllers() Steps {
	step := controllerStep(FormatControllers, p.status.Controllers, "delete the log directories of %s, and format them")
	if p.status.stall != stallForeignCluster {
		step.Text = fmt.Sprintf("delete the log directories of %s, and format them", p.status.controllersByClusterID())
	}

	// A cluster ID may begin with a minus sign.
	clusterID := p.status.znodes.clusterID
	if clusterID == "" {
		clusterID = "ID"
	}
	step.Command = []string{"kafka-storage.sh", "format", "--config", "FILE", "--cluster-id=" + clusterID}

	release := "VERSION"
	if protocol := p.commonProtocol(); protocol != model.NoIBP {
		release = releaseVersion(protocol)
		step.Protocol = release
	}
	step.Command = append(step.Command, "--release-version", release)

	step.Text += ": " + strings.Join(step.Command, " ")
	return Steps{step}
}

// recallKRaftBrokers returns the steps for brokers that run in KRaft mode although ZooKeeper shows no takeover.
// Their controllers may hold a live cluster, of which this ZooKeeper is an old copy.
func (p planner) recallKRaftBrokers() Steps {
	ids := p.brokerIDs(KRaftMode)
	check := inspect("check that kstate reads the live ZooKeeper, and which cluster the controllers of %s serve: "+
		"ZooKeeper shows no takeover, so no broker should run in KRaft mode", model.NameBrokers(ids))

	// With the migration flag, the last of them could start a migration.
	repair := firstOf(p.startDownBrokers(ZooKeeperMode), p.restartBrokers(ids[:1], ZooKeeperMode, ""))
	return append(check, repair.onlyIf(IfNoOtherCluster)...)
}

// withoutMigration returns the next steps if ZooKeeper shows no migration. A rollback leaves no trace
// there, so they cover both a cluster that has gone back and one whose controllers have yet to start.
func (p planner) withoutMigration() Steps {
	st := p.status
	var forward Steps
	if len(st.Controllers) > 0 {
		forward = p.startWaitingControllers().onlyIf(IfMigrating)
	}
	if len(p.brokers(HybridMode)) > 0 {
		forward = firstOf(forward, askForControllers().onlyIf(IfMigrating))
		return append(p.afterRollback().onlyIf(IfRollingBack), forward...)
	}
	if start := p.startDownBrokers(ZooKeeperMode); start != nil {
		return start
	}

	what := fmt.Sprintf("delete the log directories of %s", st.controllersByClusterID())
	deleteLogs := Steps{{Action: DeleteControllerLogs, Text: what}}
	return append(firstOf(forward, checkBeforeMigrating()), deleteLogs.onlyIf(IfRollingBack)...)
}
