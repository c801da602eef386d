package migrate

import (
	"fmt"
)

// This file explains the dangers of a migration to the operator. For Stalled, see stall_text.go.

// dangerText says what harm d does to this cluster, and what to do about it.
func (st *Status) dangerText(d Danger) string {
	switch {
	case d == EpochAbove && !st.znodes.kraftOwnsController:
		return epochAboveAfterRollbackText
	case d == QuorumLost && !st.znodes.kraftOwnsController:
		return "The migration cannot begin without an active KRaft controller. The old controller is still in charge"
	case d == Stalled:
		return st.stallText()
	case d == CutOff && !st.Is(Finalized):
		return "The active controller has no migration flag, but some brokers still run in ZooKeeper mode. " +
			cutOffEffect
	case d == MetadataUndelivered:
		return fmt.Sprintf(metadataUndeliveredText, nameBrokers(st.UnsyncedBrokers))
	case d == FlagMissing:
		flagless := st.Controllers.where(Controller.lacksFlag)
		return fmt.Sprintf("The next failover may finalize the migration, and cut off %s: %s %s no migration flag",
			nameBrokers(st.zooKeeperBrokers()), flagless, flagless.inflect("has", "have"))
	}
	return fixedDangerTexts[d]
}

// fixedDangerTexts holds the texts that don't depend on the cluster.
var fixedDangerTexts = map[Danger]string{
	LeftBehind: "/migration was left behind by an earlier migration. " +
		"The next one would copy nothing, and delete all topics. " +
		"Run kstate migrate back --clean before you start it",
	CopySkipped: "Nothing was copied from ZooKeeper, and all topics are about to be deleted there. " +
		"Stop the KRaft controllers now, then run kstate migrate back",
	EpochAbove: "If ZooKeeper mode comes back, its controller could not change some partitions: " +
		"they would refuse producers with acks=all after the next failure (KAFKA-20488). " +
		"kstate migrate back prevents that",
	QuorumLost: "No leader can be elected for any partition, and no ISR can change: " +
		"if a broker stops now, its partitions refuse producers",
	CutOff: "The migration is finalized, but some brokers still run in ZooKeeper mode. " + cutOffEffect,
}

const (
	cutOffEffect = "They will get leaderships that they never hear of, and those partitions can't be written. " +
		"Restart these brokers in KRaft mode now"

	epochAboveAfterRollbackText = "The controller can't change some partitions now: " +
		"they refuse producers with acks=all after the next failure (KAFKA-20488). Run kstate migrate back"

	metadataUndeliveredText = "No new leader or ISR reaches %s: if any broker stops now, its partitions refuse producers. " +
		"The controllers' user may lack super.users or ClusterAction on the brokers, or they may lack a key store, " +
		"a login or a route for the inter-broker listener"
)
