package migrate

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// dangerText tells the operator what harm d does to this cluster. The planner says what to do about it.
func (st *Status) dangerText(d Danger) string {
	switch d {
	case MigrationLeftBehind:
		return "/migration was left behind by an earlier migration. " +
			"The next one would copy nothing, and delete all topics"
	case CopySkipped:
		return "The controllers' metadata log has no copy of the cluster, so they will delete all topics from ZooKeeper. " +
			"That takes only an election, or enough time"
	case StateEpochAbove:
		return st.stateEpochAboveText()
	case BrokerCutOff:
		return st.brokerCutOffText()
	case QuorumLost:
		return st.quorumLostText()
	case FlagMissing:
		return st.flagMissingText()
	case MetadataUndelivered:
		return st.metadataUndeliveredText()
	case Stalled:
		return st.stallText()
	}
	return ""
}

// stateEpochAboveText explains partition states whose controller epoch is too high for a controller in
// ZooKeeper mode. They do no harm while a KRaft controller is in charge.
func (st *Status) stateEpochAboveText() string {
	if st.znodes.kraftOwnsController {
		return "If ZooKeeper mode comes back, its controller could not change some partitions: " +
			"they would refuse producers with acks=all after the next failure (KAFKA-20488). " +
			"kstate migrate back prevents that"
	}
	return "The controller can't change some partitions now: " +
		"they refuse producers with acks=all after the next failure (KAFKA-20488)"
}

func (st *Status) brokerCutOffText() string {
	const effect = "They will get leaderships that they never hear of, and those partitions can't be written"

	if st.Is(Finalized) {
		return "The migration is finalized, but some brokers still run in ZooKeeper mode. " + effect
	}
	return "The active controller has no migration flag, but some brokers still run in ZooKeeper mode. " + effect
}

func (st *Status) quorumLostText() string {
	if st.znodes.kraftOwnsController {
		return "No leader can be elected for any partition, and no ISR can change: " +
			"if a broker stops now, its partitions refuse producers"
	}
	return "The migration cannot begin without an active KRaft controller. The old controller is still in charge"
}

func (st *Status) flagMissingText() string {
	controllers := st.Controllers.where(Controller.lacksMigrationFlag)
	return text.Pluralf(len(controllers),
		"The next failover may finalize the migration, and cut off %s: %s has no migration flag",
		"The next failover may finalize the migration, and cut off %s: %s have no migration flag",
		model.NameBrokers(st.zooKeeperBrokers()), controllers)
}

func (st *Status) metadataUndeliveredText() string {
	return fmt.Sprintf("No new leader or ISR reaches %s: if any broker stops now, its partitions refuse producers. "+
		"The controllers' user may lack super.users or ClusterAction on the brokers, "+
		"or they may lack a key store, a login or a route for the inter-broker listener",
		model.NameBrokers(st.UnsyncedBrokers))
}
