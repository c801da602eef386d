package migrate

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file words the steps from which Status.Next chooses. Each follows the label "Next: ", so it
// starts in lower case. The "migration flag" is zookeeper.metadata.migration.enable.
//
// The steps name nodes in three ways:
//
//	model.NameBrokers(ids)          broker 1, or: brokers 1 and 2
//	a Controllers value       controller 3000, or: controllers 3000, 3001
//	controllersByClusterID()  the KRaft controllers whose meta.properties has the cluster.id ID

// Steps that repair a failure.

const (
	// repairDeliveryStep is for brokers that get no metadata from the KRaft controller.
	repairDeliveryStep = "stop no broker. " +
		"The server.log and state-change.log of the active controller tell the causes apart. " +
		"Correct the controllers' files, and restart them; if the brokers' files need the change, roll back first"

	// rollBackOrStartStep is for KRaft controllers that have taken over, and then stopped responding.
	rollBackOrStartStep = "kstate migrate back, if you have stopped the controllers to roll back. " +
		"Otherwise see that they run"
)

// restoreQuorumStep returns the step for a quorum without an active controller.
func (st *Status) restoreQuorumStep() string {
	down := st.Controllers.where(Controller.isUnresponsive)
	if len(down) == 0 {
		return "read the logs of the controllers: they run, but elect no leader. " +
			"Check the network between them, their login, ssl.client.auth, and that super.users has their own users"
	}
	return text.Pluralf(len(down),
		"start %s, which does not answer. Stop no broker until a controller is active",
		"start %s, which do not answer. Stop no broker until a controller is active",
		down)
}

// verifyQuorumStep returns the step for a quorum of which too few controllers respond to tell whether
// it has a majority.
func verifyQuorumStep(unreachable Controllers) string {
	return text.Pluralf(len(unreachable),
		"see that %s runs. If not, the quorum is lost: stop no broker until it is back",
		"see that %s run. If not, the quorum is lost: stop no broker until it is back",
		unreachable)
}

// ensureControllersRunStep returns the step for a quorum that works, although some controllers are down.
func ensureControllersRunStep(down Controllers) string {
	return text.Pluralf(len(down),
		"see that %s runs before you restart anything else: the quorum needs a majority",
		"see that %s run before you restart anything else: the quorum needs a majority",
		down)
}

// repairLoginsStep returns the step for controllers that reject a login which others accept.
func repairLoginsStep(rejecting, down Controllers) string {
	if len(down) > 0 {
		return fmt.Sprintf("check the keytab, JAAS file and certificates of %s, and %s",
			rejecting, ensureControllersRunStep(down))
	}
	return fmt.Sprintf("check the keytab, JAAS file and certificates of %s "+
		"before you restart anything else: the quorum needs a majority", rejecting)
}

// restoreFlagsStep returns the step that keeps a failover from finalizing the migration.
func (st *Status) restoreFlagsStep() string {
	return fmt.Sprintf("restart %s with the migration flag", st.Controllers.where(Controller.lacksMigrationFlag))
}

// awaitMetadataStep returns the step for brokers whose metadata may still be on its way.
func awaitMetadataStep(brokers []string) string {
	return "wait, and stop no broker: the controller may need a minute to reach " + model.NameBrokers(brokers)
}

// Steps before a migration, or after a rollback. The two can look the same, so some steps cover both.

const runCheckStep = "see whether a migration would go through: kstate migrate check"

func (st *Status) runCheckOrCleanUpStep() string {
	return fmt.Sprintf("see whether a migration would go through: kstate migrate check. "+
		"After a rollback, first delete the log directories of %s", st.controllersByClusterID())
}

func (st *Status) noControllerAnswersStep() string {
	return fmt.Sprintf("if you have started the KRaft controllers, none answers: their server.log says why. "+
		"If you have rolled back, delete the log directories of %s", st.controllersByClusterID())
}

func startWithoutFlagStep(brokers []string) string {
	return fmt.Sprintf("start %s without the migration flag, controller.quorum.voters and controller.listener.names, "+
		"before you restart another", model.NameBrokers(brokers))
}

func (st *Status) restartWithoutFlagStep(brokerID string) string {
	return fmt.Sprintf(
		"restart broker %s without the migration flag, controller.quorum.voters and controller.listener.names, "+
			"once kstate check --if-down %s allows it, and no sooner than a minute after the rollback. "+
			"After the last broker, delete the log directories of %s",
		brokerID, brokerID, st.controllersByClusterID())
}

// Steps until the metadata is copied.

const (
	// passControllerFileStep is for controllers whose addresses kstate doesn't know.
	passControllerFileStep = "before you restart a broker, see that the controllers have a leader: " +
		"add --properties with a controller's file, so that kstate can ask them"

	// fixWaitsForStep refers to Status.WaitsFor, the list of nodes that the migration waits for.
	fixWaitsForStep = "fix what it waits for. The migration continues within a minute after that"

	awaitTakeoverStep = "wait up to a minute. If nothing happens, ask kstate migrate check what is in the way"
	awaitCopyStep     = "wait. If it takes more than a few minutes, read the log of the KRaft controller"
)

func startWithFlagStep(brokers []string) string {
	return fmt.Sprintf("start %s, and stop no other. "+
		"If a broker does not start with the migration flag, its server.log says why", model.NameBrokers(brokers))
}

// Steps from dual-write mode to the end.

const (
	finalizeStep = "finalize it: restart the KRaft controllers without the migration flag, one at a time. " +
		"The way back can end with the first restart"

	switchZooKeeperOffStep = "switch ZooKeeper off"
)

func startBrokersStep(brokers []string) string {
	return "start " + model.NameBrokers(brokers)
}

// confirmSyncStep returns the step for brokers that the active controller isn't known to reach.
func (st *Status) confirmSyncStep() string {
	return "before you restart a broker, " + st.probeTopicAdvice()
}

func restartInKRaftModeStep(brokerID string) string {
	return fmt.Sprintf("restart broker %s in KRaft mode, once kstate check --if-down %s allows it. "+
		"Check its new file first, with kstate migrate check", brokerID, brokerID)
}

func continueFinalizingStep(withoutFlag Controllers) string {
	return fmt.Sprintf("restart the other controllers without the migration flag, one at a time. "+
		"The way back ends as soon as one without it is active, as %s may be after the next failover", withoutFlag)
}

func removeLastFlagsStep(withFlag Controllers) string {
	return fmt.Sprintf("restart %s without the migration flag and zookeeper.connect, one at a time. "+
		"Then switch ZooKeeper off", withFlag)
}
