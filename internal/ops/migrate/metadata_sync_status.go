package migrate

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// In dual-write mode, the KRaft controller must send metadata to the brokers that still run in
// ZooKeeper mode, or they won't learn of new leaders. metadata_sync.go finds out whether it does. This
// file draws the conclusions, for the migration's status and for stopping a broker.
//
// A broker is "unsynced" if it lacks metadata that it should have. It is "unconfirmed" if it lacks
// nothing, but only a new topic could show whether the active controller reaches it.

// checkMetadataSync adds the unsynced and the unconfirmed brokers to the status. An unsynced broker is a
// danger once the controller has had enough time to reach it.
func (b *statusBuilder) checkMetadataSync() {
	st := b.status
	if !st.Is(DualWrite) {
		return
	}

	// Each newly elected controller must create a topic of its own, so the name includes its epoch.
	st.probeTopic = fmt.Sprintf("migration-check-%d", b.kraftOwner.KRaftEpoch)

	overdue := false
	for _, broker := range st.zooKeeperBrokers() {
		id, _ := znode.ParseID(broker) // a Status holds IDs as decimal strings
		switch b.Nodes[id].MetadataSync {
		case SyncQueryFailed:
			b.addUnknown("whether broker %d hears from the KRaft controller: it does not answer a request for metadata", id)
		case SyncUnproven:
			st.UnconfirmedBrokers = append(st.UnconfirmedBrokers, broker)
		case SyncLagging: // the change may still be on its way
			st.UnsyncedBrokers = append(st.UnsyncedBrokers, broker)
		case SyncNeverStarted, SyncOutdated:
			st.UnsyncedBrokers = append(st.UnsyncedBrokers, broker)
			if b.hadTimeToReach(id) {
				overdue = true
			}
		}
	}
	if overdue {
		b.suspect(MetadataUndelivered) // it is reported once a later check finds it too
	}
}

// hadTimeToReach reports whether the KRaft controller's takeover and the broker's start are both so
// long ago that the broker should have received metadata.
func (b *statusBuilder) hadTimeToReach(broker int32) bool {
	takenOverAt := b.modifiedAt(znode.ControllerPath)
	startedAt := b.Cluster.RegisteredAt(broker)
	return b.hasElapsedSince(maxSyncDelay, max(takenOverAt, startedAt))
}

// ObjectionToStopping returns the reason why the given brokers must not be stopped in dual-write mode, or "" if
// it is safe. It returns an error if it can't tell. It queries the remaining brokers, because ZooKeeper
// doesn't show whether they would learn of the new leaders.
func ObjectionToStopping(
	ctx context.Context, cluster *state.Cluster, c *client.Client, stopping []int32,
) (string, error) {
	remaining, err := askOwnBrokers(ctx, c, clusterIDIn(cluster))
	if err != nil {
		return "", err
	}
	for _, id := range stopping {
		delete(remaining, id)
	}
	queryMetadataSync(ctx, c, remaining, sampleTopics(cluster))

	st := StatusOf(Observation{Cluster: cluster, Nodes: remaining})
	if len(st.UnsyncedBrokers) > 0 {
		return st.unsyncedBrokersText() + ", so no new leader would take over. See: kstate migrate status", nil
	}
	if len(st.UnconfirmedBrokers) > 0 {
		return "", source.Unknown(fmt.Errorf(
			"nothing shows yet that the other brokers would hear of new leaders. First %s", st.createProbeTopicStep()))
	}

	// A broker that is registered in ZooKeeper but didn't respond is in neither of those lists.
	for _, id := range registeredInZooKeeper(cluster) {
		if slices.Contains(stopping, id) {
			continue
		}
		if n := remaining[id]; n == nil || n.MetadataSync != SyncConfirmed {
			return "", source.Unknown(fmt.Errorf(
				"cannot tell whether broker %d hears from the KRaft controller: it is registered, and does not answer", id))
		}
	}
	return "", nil
}

// registeredInZooKeeper returns the brokers that have a registration, even one that kstate can't read.
func registeredInZooKeeper(cluster *state.Cluster) (ids []int32) {
	for _, broker := range cluster.View().Brokers() {
		// A broker in KRaft mode is known only from the partition states, so it has no endpoints.
		if len(broker.Endpoints) > 0 {
			ids = append(ids, broker.ID)
		}
	}
	for _, unreadable := range cluster.ZnodeErrors() {
		if ref := znode.ParsePath(unreadable.Path); ref.Kind == znode.BrokerKind {
			ids = append(ids, ref.Broker)
		}
	}
	return ids
}

// unsyncedBrokersText returns a clause such as "brokers 1 and 2 do not hear from the KRaft controller".
func (st *Status) unsyncedBrokersText() string {
	return text.Pluralf(len(st.UnsyncedBrokers),
		"%s does not hear from the KRaft controller",
		"%s do not hear from the KRaft controller",
		model.NameBrokers(st.UnsyncedBrokers))
}

// createProbeTopicStep tells the operator how to find out whether the controller reaches the
// unconfirmed brokers.
func (st *Status) createProbeTopicStep() string {
	// With Kafka's default of one replica, the topic itself would forbid stopping its broker.
	brokerCount := len(st.Modes)
	replicas := min(brokerCount, 3)
	return fmt.Sprintf("create a topic that kstate may describe, to see whether the active KRaft controller reaches %s: "+
		"kafka-topics.sh --bootstrap-server HOST:PORT --create --topic %s --partitions 1 --replication-factor %d",
		model.NameBrokers(st.UnconfirmedBrokers), st.probeTopic, replicas)
}
