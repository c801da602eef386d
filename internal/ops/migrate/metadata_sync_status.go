package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// In dual-write mode, the KRaft controller must send metadata to the brokers that still run in
// ZooKeeper mode, or they won't learn of new leaders. metadata_sync.go finds out whether it does, and
// gives each of them a MetadataSync. This file draws the conclusions for the migration's status.

// findUnsyncedBrokers returns the brokers that lack metadata which they should have by now.
func (b *statusBuilder) findUnsyncedBrokers() []string {
	return brokerIDsForStatus(b.brokersWithSync(SyncNeverStarted, SyncLagging, SyncOutdated))
}

// findUnconfirmedBrokers returns the brokers that lack nothing, but for which only a new topic could
// show whether the active controller reaches them.
func (b *statusBuilder) findUnconfirmedBrokers() []string {
	return brokerIDsForStatus(b.brokersWithSync(SyncUnconfirmed))
}

// brokersWithSync returns the sorted IDs of the brokers in ZooKeeper mode that are in any of the given
// states. It returns none unless the migration is in dual-write mode.
func (b *statusBuilder) brokersWithSync(states ...MetadataSync) []int32 {
	if !b.is(DualWrite) {
		return nil
	}
	var ids []int32
	for id, n := range b.Nodes {
		if n.runsInZooKeeperMode() && slices.Contains(states, n.MetadataSync) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// brokerIDsForStatus converts IDs to the decimal strings that a Status has in JSON.
func brokerIDsForStatus(ids []int32) []string {
	var texts []string
	for _, id := range ids {
		texts = append(texts, text.Itoa(id))
	}
	return texts
}

// isMetadataOverdue reports whether a broker lacks metadata although the controller has had enough time
// to reach it. SyncLagging doesn't count, because that change may still be on its way.
func (b *statusBuilder) isMetadataOverdue() bool {
	return slices.ContainsFunc(b.brokersWithSync(SyncNeverStarted, SyncOutdated), b.hadTimeToReach)
}

// hadTimeToReach reports whether the KRaft controller's takeover and the broker's start are both so
// long ago that the broker should have received metadata.
func (b *statusBuilder) hadTimeToReach(broker int32) bool {
	takenOverAt := b.modifiedAt(znode.ControllerPath)
	startedAt := b.Cluster.RegisteredAt(broker)
	return b.hasElapsedSince(maxSyncDelay, max(takenOverAt, startedAt))
}

// unsyncedBrokersText returns a clause such as "brokers 1 and 2 do not hear from the KRaft controller".
func (st *Status) unsyncedBrokersText() string {
	return text.Pluralf(len(st.UnsyncedBrokers),
		"%s does not hear from the KRaft controller",
		"%s do not hear from the KRaft controller",
		model.NameBrokers(st.UnsyncedBrokers))
}

// probeTopicAdvice tells the operator how to find out whether the controller reaches the unconfirmed
// brokers.
func (st *Status) probeTopicAdvice() string {
	return fmt.Sprintf("create a topic that kstate may describe, to see whether the active KRaft controller reaches %s: %s",
		model.NameBrokers(st.UnconfirmedBrokers), strings.Join(st.probeTopicCommand(), " "))
}

func (st *Status) probeTopicCommand() []string {
	// Each newly elected controller must create a topic of its own, so the name includes its epoch.
	topic := fmt.Sprintf("migration-check-%d", st.znodes.kraftEpoch)

	// With Kafka's default of one replica, the topic itself would forbid stopping its broker.
	brokerCount := len(st.Modes) // every known broker has a mode
	replicas := min(brokerCount, 3)

	return []string{
		"kafka-topics.sh", "--bootstrap-server", "HOST:PORT", "--create", "--topic", topic,
		"--partitions", "1", "--replication-factor", text.Itoa(replicas),
	}
}
