package migrate

import (
	"fmt"

	"kstate/model"
)

// This file gives the next step of a healthy migration. It follows the label "Next: ", so it starts in
// lower case.
//
// The "migration flag" is zookeeper.metadata.migration.enable. A broker is in HybridMode if it has that
// flag, but still runs in ZooKeeper mode.

// nextInPhase returns the next step in the given phase.
func (st *Status) nextInPhase(phase Phase) string {
	switch phase {
	case NotBegun:
		return st.nextWithoutMigration()
	case Waiting:
		return st.nextWhileWaiting()
	case Claimed, Copying, WritingBack: // from the takeover until dual-write mode begins
		return "wait. If it takes more than a few minutes, read the log of the KRaft controller"
	case DualWrite:
		return st.nextInDualWrite()
	case Finalized:
		return st.nextAfterFinalizing()
	}
	return noStep
}

// nextWithoutMigration returns the next step if ZooKeeper shows no migration. A rollback leaves no trace
// there, so some steps cover both a cluster that has gone back and one that has yet to begin.
func (st *Status) nextWithoutMigration() string {
	if withFlag := st.Brokers(HybridMode); len(withFlag) > 0 {
		return st.nextAfterRollback(withFlag[0])
	}

	switch {
	case len(st.Controllers) > 0: // they are configured, but none has begun a migration
		return fmt.Sprintf("if you have started the KRaft controllers, none answers: their server.log says why. "+
			"If you have rolled back, delete the log directories of %s", st.controllersByClusterID())
	case st.nodes.brokersQueried:
		return fmt.Sprintf("see whether a migration would go through: kstate migrate check. "+
			"After a rollback, first delete the log directories of %s", st.controllersByClusterID())
	}
	return "see whether a migration would go through: kstate migrate check"
}

// nextAfterRollback returns the next step while the brokers lose the migration flag, one by one.
func (st *Status) nextAfterRollback(nextBroker string) string {
	if down := st.Brokers(Down); len(down) > 0 {
		return fmt.Sprintf("start %s without the migration flag, controller.quorum.voters and controller.listener.names, "+
			"before you restart another", model.NameBrokers(down))
	}
	return fmt.Sprintf(
		"restart broker %s without the migration flag, controller.quorum.voters and controller.listener.names, "+
			"once kstate check --if-down %s allows it, and no sooner than a minute after the rollback. "+
			"After the last broker, delete the log directories of %s",
		nextBroker, nextBroker, st.controllersByClusterID())
}

// nextWhileWaiting returns the next step while the KRaft controllers wait for all brokers to be ready.
func (st *Status) nextWhileWaiting() string {
	down := st.Brokers(Down)
	switch {
	case st.nodes.brokersQueried && len(st.Controllers) == 0: // no broker names the controllers yet
		return "before you restart a broker, see that the controllers have a leader: " +
			"add --properties with a controller's file, so that kstate can ask them"
	case len(down) > 0:
		return fmt.Sprintf("start %s, and stop no other. "+
			"If a broker does not start with the migration flag, its server.log says why", model.NameBrokers(down))
	case len(st.WaitsFor) > 0: // the status lists them, each after "Waits for"
		return "fix what it waits for. The migration continues within a minute after that"
	}
	return "wait up to a minute. If nothing happens, ask kstate migrate check what is in the way"
}

// nextInDualWrite returns the next step while the KRaft controller keeps ZooKeeper up to date.
func (st *Status) nextInDualWrite() string {
	// Nothing may be restarted while another node is down.
	if down := st.controllersDown(); len(down) > 0 {
		return ensureControllersRunStep(down)
	}
	if down := st.Brokers(Down); len(down) > 0 {
		return "start " + model.NameBrokers(down)
	}

	if remaining := st.zooKeeperBrokers(); len(remaining) > 0 {
		return st.nextToMigrateBroker(remaining[0])
	}
	return st.nextToFinalize()
}

// nextToMigrateBroker returns the next step towards restarting a broker in KRaft mode.
func (st *Status) nextToMigrateBroker(broker string) string {
	// While it is down, the others must learn of the new leaders, so the controller must be known to reach them.
	if others := without(st.UnconfirmedBrokers, []string{broker}); len(others) > 0 {
		return "before you restart a broker, " + st.probeTopicAdvice()
	}
	return fmt.Sprintf("restart broker %s in KRaft mode, once kstate check --if-down %s allows it. "+
		"Check its new file first, with kstate migrate check", broker, broker)
}

// nextToFinalize returns the next step once no broker runs in ZooKeeper mode.
func (st *Status) nextToFinalize() string {
	if !isTrue(st.Finalize.Safe) {
		return noStep
	}
	if restarted := st.Controllers.where(Controller.lacksMigrationFlag); len(restarted) > 0 {
		return fmt.Sprintf("restart the other controllers without the migration flag, one at a time. "+
			"The way back ends as soon as one without it is active, as %s may be after the next failover", restarted)
	}
	return "finalize it: restart the KRaft controllers without the migration flag, one at a time. " +
		"The way back can end with the first restart"
}

// nextAfterFinalizing returns the next step towards switching ZooKeeper off.
func (st *Status) nextAfterFinalizing() string {
	withFlag := st.Controllers.where(Controller.hasMigrationFlag)
	if len(withFlag) == 0 {
		return "switch ZooKeeper off"
	}
	if down := st.controllersDown(); len(down) > 0 {
		return ensureControllersRunStep(down)
	}
	return fmt.Sprintf("restart %s without the migration flag and zookeeper.connect, one at a time. "+
		"Then switch ZooKeeper off", withFlag)
}
