package migrate

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// An active controller without the migration flag normally finalizes the migration. This file tells the
// operator about the two other cases: a broker that is registered in ZooKeeper mode has blocked that,
// or kstate can't verify it.

// blockedFinalizationText says what a blocked finalization means, and which brokers are in the way.
func (st *Status) blockedFinalizationText() string {
	const format = "The active controller has no migration flag, " +
		"so it neither updates ZooKeeper nor informs brokers in ZooKeeper mode. " +
		"It has not finalized the migration either, because %s"

	var cause string
	switch brokers, known := st.blockingBrokers(); {
	case !known:
		cause = "a broker was registered with it in ZooKeeper mode. Its server.log names that broker"
	case len(brokers) == 0:
		cause = "a broker was registered in ZooKeeper mode when it became active"
	default:
		cause = text.Pluralf(len(brokers),
			"%s is registered with it in ZooKeeper mode",
			"%s are registered with it in ZooKeeper mode",
			model.NameBrokers(brokers))
	}
	return fmt.Sprintf(format, cause)
}

// blockingBrokers returns the IDs of the brokers that are still registered with the quorum in ZooKeeper
// mode. known is false if the metadata log doesn't show them.
func (st *Status) blockingBrokers() (ids []int32, known bool) {
	leader := st.nodes.leader
	if leader == nil || leader.ZooKeeperBrokers == nil {
		return nil, false
	}
	return *leader.ZooKeeperBrokers, true
}

// unverifiedFinalizationText is the entry in Status.Unknowns, the list of what kstate couldn't determine, for a
// finalization that it can't verify.
const unverifiedFinalizationText = "whether the migration is finalized: kstate could not read the metadata log, " +
	"which needs a login with ClusterAction, and records that no snapshot has replaced. " +
	"Since Kafka 3.9.3, a broker that is still registered in ZooKeeper mode prevents finalizing, even if it is down"
