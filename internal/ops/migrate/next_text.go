package migrate

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file words the steps that Status.Next recommends when something has failed or is in doubt. Each
// follows the label "Next: ", so it starts in lower case. A Controllers value prints as "controller 3000"
// or "controllers 3000, 3001". The "migration flag" is zookeeper.metadata.migration.enable.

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

// verifyFinalizedStep returns the step if kstate can't verify that the migration is finalized. The
// metric's value 3 stands for POST_MIGRATION; see stateFinalized.
func verifyFinalizedStep(stepIfFinalized string) string {
	return "check that the active controller's metric ZkMigrationState is 3, which means finalized. " +
		"If it is not, its server.log says why. If it is, " + stepIfFinalized
}
