package migrate

import (
	"fmt"
)

// This file words the steps from which Status.Next chooses. Each follows the label "Next: ", so it
// starts in lower case. Brokers are given by their IDs.

// Steps that repair a failure.

const (
	repairDeliveryStep = "stop no broker. " +
		"The server.log and state-change.log of the active controller tell the causes apart. " +
		"Correct the controllers' files, and restart them; if the brokers' files need the change, roll back first"

	rollBackOrStartStep = "kstate migrate back, if you have stopped the controllers to roll back. " +
		"Otherwise see that they run"

	repairElectionStep = "read the logs of the controllers: they run, but elect no leader. " +
		"Check the network between them, their login, ssl.client.auth, and that super.users has their own users"
)

// restoreQuorumStep returns the step for a quorum without an active controller.
func (st *Status) restoreQuorumStep() string {
	silent := st.Controllers.where(Controller.silent)
	if len(silent) == 0 {
		return repairElectionStep
	}
	return fmt.Sprintf("start %s, which %s not answer. Stop no broker until a controller is active",
		silent, silent.inflect("does", "do"))
}

// restoreFlagsStep returns the step that keeps a failover from finalizing the migration.
func (st *Status) restoreFlagsStep() string {
	return fmt.Sprintf("restart %s with the migration flag", st.Controllers.where(Controller.lacksFlag))
}

func awaitMetadataStep(brokers []string) string {
	return "wait, and stop no broker: the controller may need a minute to reach " + nameBrokers(brokers)
}

func verifyQuorumStep(silent Controllers) string {
	return fmt.Sprintf("see that %s %s. If not, the quorum is lost: stop no broker until it is back",
		silent, silent.inflect("runs", "run"))
}

const beforeOtherRestarts = "before you restart anything else: the quorum needs a majority"

func completeQuorumStep(down Controllers) string {
	return fmt.Sprintf("see that %s %s %s", down, down.inflect("runs", "run"), beforeOtherRestarts)
}

// repairLoginsStep returns the step for controllers that reject a login which others accept.
func repairLoginsStep(rejecting, down Controllers) string {
	repair := "check the keytab, JAAS file and certificates of " + rejecting.String()
	if len(down) > 0 {
		return repair + ", and " + completeQuorumStep(down)
	}
	return repair + " " + beforeOtherRestarts
}

// Steps before a migration, or after a rollback.

const (
	runCheckStep = "see whether a migration would go through: kstate migrate check"

	withoutMigrationSettings = "without the migration flag, controller.quorum.voters and controller.listener.names"
)

func (st *Status) runCheckOrCleanUpStep() string {
	return fmt.Sprintf("%s. After a rollback, first delete the log directories of %s",
		runCheckStep, st.controllersByClusterID())
}

func (st *Status) noControllerAnswersStep() string {
	return "if you have started the KRaft controllers, none answers: their server.log says why. " +
		"If you have rolled back, delete the log directories of " + st.controllersByClusterID()
}

func startWithoutFlagStep(brokers []string) string {
	return fmt.Sprintf("start %s %s, before you restart another", nameBrokers(brokers), withoutMigrationSettings)
}

func (st *Status) restartWithoutFlagStep(broker string) string {
	return fmt.Sprintf("restart broker %s %s, once kstate check --if-down %s allows it, "+
		"and no sooner than a minute after the rollback. After the last broker, delete the log directories of %s",
		broker, withoutMigrationSettings, broker, st.controllersByClusterID())
}

// Steps until the metadata is copied.

const (
	passControllerFileStep = "before you restart a broker, see that the controllers have a leader: " +
		"add --properties with a controller's file, so that kstate can ask them"

	fixWaitsForStep   = "fix what it waits for. The migration continues within a minute after that"
	awaitTakeoverStep = "wait up to a minute. If nothing happens, ask kstate migrate check what is in the way"
	awaitCopyStep     = "wait. If it takes more than a few minutes, read the log of the KRaft controller"
)

func startWithFlagStep(brokers []string) string {
	return fmt.Sprintf("start %s, and stop no other. "+
		"If a broker does not start with the migration flag, its server.log says why", nameBrokers(brokers))
}

// Steps from dual-write mode to the end.

const (
	finalizeStep = "finalize it: restart the KRaft controllers without the migration flag, one at a time. " +
		"The way back can end with the first restart"

	switchZooKeeperOffStep = "switch ZooKeeper off"
)

func restartInKRaftModeStep(broker string) string {
	return fmt.Sprintf("restart broker %s in KRaft mode, once kstate check --if-down %s allows it. "+
		"Check its new file first, with kstate migrate check", broker, broker)
}

func continueFinalizingStep(withoutFlag Controllers) string {
	return fmt.Sprintf("restart the other controllers without the migration flag, one at a time. "+
		"The way back ends as soon as one without it is active, as %s may be after the next failover", withoutFlag)
}

func removeLastFlagsStep(withFlag Controllers) string {
	return fmt.Sprintf("restart %s without the migration flag and zookeeper.connect, one at a time. "+
		"Then switch ZooKeeper off", withFlag)
}
