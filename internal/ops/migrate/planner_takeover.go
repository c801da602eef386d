package migrate

import (
	"slices"

	"kstate/model"
)

// This file chooses the steps once a KRaft controller has taken over. From then on, the controllers'
// metadata log holds the cluster, and no step may format them.

// afterTakeover returns the next steps.
func (p planner) afterTakeover() Steps {
	if len(p.status.Controllers) > 0 && !p.dualWriting && !p.Quorum.anyIsRunning() {
		return p.whileControllersAreStopped()
	}
	return p.withRetreat(p.whileControllersMayRun())
}

const neverWithNewLog = "Never start them with a new log: they would delete every topic"

// withRetreat adds what to do instead of steps that need the controllers to have kept their log.
func (p planner) withRetreat(steps Steps) Steps {
	if !slices.ContainsFunc(steps, func(step Step) bool { return slices.Contains(step.If, IfLogKept) }) {
		return steps
	}
	return append(steps, p.stopControllers().adding(neverWithNewLog).onlyIf(IfLogReplaced)...)
}

// whileControllersMayRun repairs the controllers first, because no broker can be stopped or started without them.
func (p planner) whileControllersMayRun() Steps {
	st := p.status
	switch {
	case st.nodes.leaderless:
		return p.restoreQuorum()
	case p.has(FlagMissing):
		return p.restoreFlags()
	case p.has(BrokerCutOff):
		cutOff := p.brokerIDs(ZooKeeperMode, HybridMode)
		return firstOf(p.startDownBrokers(KRaftMode), p.restartBrokers(cutOff, KRaftMode, ""))
	case st.stall == stallInFinalizing: // a refusal to finalize needs no second look
		return p.unblockFinalization()
	case p.has(Stalled):
		return p.repairControllers("stop no broker. Find the cause in the server.log of the active controller " +
			"(KRaftMigrationDriver), and remove it")
	case p.has(MetadataUndelivered):
		return p.repairControllers("stop no broker. " +
			"The server.log and state-change.log of the active controller tell the causes apart. " +
			"Correct the controllers' files; if the brokers' files need the change, roll back first")
	case len(st.UnsyncedBrokers) > 0:
		return wait("wait, and stop no broker: the controller may need a minute to reach " +
			model.NameBrokers(st.UnsyncedBrokers))
	case st.stall != noStall:
		return awaitSecondLook()
	}
	return firstOf(p.repairLogins(), p.startDownControllers(), p.whileControllersWork())
}

// repairControllers returns the steps for a fault in the controllers' settings, which search says how to find.
func (p planner) repairControllers(search string) Steps {
	return append(inspect("%s", search), p.restartControllers(p.status.Controllers, HybridMode)...)
}

// whileControllersWork returns the next steps if no fault of the controllers is known.
func (p planner) whileControllersWork() Steps {
	switch {
	case p.status.nodes.finalization == finalizationUnverified:
		// Kafka: ZkMigrationState.POST_MIGRATION
		look := inspect("check that the active controller's metric ZkMigrationState is 3, which means finalized. " +
			"If it is not, its server.log says why")
		return append(look, p.afterFinalizing().onlyIf(IfFinalized)...)
	case p.is(Finalized):
		return p.afterFinalizing()
	case p.is(DualWrite):
		return firstOf(p.startDownBrokers(p.modeForDownBrokers()), p.advanceDualWrite())
	case !p.status.Known():
		return p.settleUnknowns()
	}
	return wait("wait. If it takes more than a few minutes, read the log of the KRaft controller")
}

// modeForDownBrokers returns the mode in which brokers must come back in dual-write.
func (p planner) modeForDownBrokers() Mode {
	if p.status.Controllers.has(Controller.lacksMigrationFlag) {
		return KRaftMode // the next failover would cut off a broker in ZooKeeper mode
	}
	return asItRanLast
}

// advanceDualWrite returns the next steps in dual-write, if all nodes run.
func (p planner) advanceDualWrite() Steps {
	if !p.status.Known() {
		return p.settleUnknowns()
	}

	if remaining := p.brokerIDs(ZooKeeperMode, HybridMode); len(remaining) > 0 {
		steps := p.moveBroker(remaining[0], KRaftMode)
		if steps[0].Action == RestartBrokers {
			return steps.adding("Check its new file first, with kstate migrate check")
		}
		return steps
	}

	remaining := slices.DeleteFunc(slices.Clone(p.status.Controllers), Controller.lacksMigrationFlag)
	return p.restartControllers(remaining, KRaftMode).
		adding("That finalizes the migration: the way back ends as soon as a controller without the flag is active").
		adding("Stay in dual-write for as long as you may want to roll back")
}

// afterFinalizing returns the next steps towards switching ZooKeeper off.
func (p planner) afterFinalizing() Steps {
	if flagged := p.status.Controllers.where(Controller.hasMigrationFlag); len(flagged) > 0 {
		return p.restartControllers(flagged, KRaftMode)
	}
	return Steps{{Action: StopZooKeeper, Text: "switch ZooKeeper off"}}
}

// unblockFinalization returns the steps if the active controller lacks the flag, but has declined to finalize.
func (p planner) unblockFinalization() Steps {
	st := p.status
	if len(st.zooKeeperBrokers()) > 0 { // they need the controller's updates before anything else
		return p.restoreFlags().adding("Stop no broker until then")
	}
	if start := p.startDownControllers(); start != nil {
		return start
	}

	const unregister = "For one that is gone for good, run kafka-cluster.sh unregister"
	var steps Steps
	switch blocking, known := st.blockingBrokers(); {
	case !known:
		steps = inspect("find the brokers that the active controller's server.log names: they must run in KRaft mode. " +
			unregister)
	case len(blocking) > 0:
		steps = startBrokers(blocking, KRaftMode).adding(unregister)
	}

	active := st.Controllers.where(func(c Controller) bool { return c.Active })
	restart := p.restartControllers(active, KRaftMode).adding("Kafka finalizes only when a controller becomes active")
	return append(steps, restart...)
}

// whileControllersAreStopped returns the steps if no controller responds. Only the operator knows why they
// were stopped, and whether their log is still the same.
func (p planner) whileControllersAreStopped() Steps {
	start := startControllers(p.status.Controllers, HybridMode).onlyIf(IfLogKept)

	// Brokers in KRaft mode need a controller on the way back, too.
	if len(p.brokers(KRaftMode)) > 0 {
		rescue := p.rollBackWithoutControllers(p.brokerIDs(KRaftMode, Down))
		return append(start.adding(neverWithNewLog), rescue.onlyIf(IfLogReplaced, IfNeverFinalized)...)
	}
	back := p.runMigrateBack().onlyIf(IfRollingBack, IfNeverFinalized)
	return append(back, start.onlyIf(IfMigrating).adding(neverWithNewLog+". Roll back instead")...)
}
