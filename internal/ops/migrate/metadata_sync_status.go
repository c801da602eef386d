package migrate

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// In dual-write mode, the KRaft controller must send metadata to the brokers that still run in
// ZooKeeper mode, or they won't learn of new leaders. metadata_sync.go finds out whether it does. This
// file draws the conclusions, for the migration's status and for stopping a broker.

// checkMetadataSync lists the brokers that don't get metadata from the KRaft controller. That is a
// danger once the controller has had enough time to reach them.
func (b *statusBuilder) checkMetadataSync() {
	if !b.is(DualWrite) {
		return
	}
	b.status.probeTopic = fmt.Sprintf("migration-check-%d", b.kraftOwner.KRaftEpoch)

	overdue := false
	for _, name := range b.status.zooKeeperBrokers() {
		id, _ := znode.ParseID(name)
		switch b.Nodes[id].MetadataSync {
		case SyncQueryFailed:
			b.addUnknown("whether broker %d hears from the KRaft controller: it does not answer a request for metadata", id)
		case SyncUnproven:
			b.status.UnconfirmedBrokers = append(b.status.UnconfirmedBrokers, name)
		case SyncLagging:
			b.status.UnsyncedBrokers = append(b.status.UnsyncedBrokers, name)
		case SyncNeverStarted, SyncOutdated:
			b.status.UnsyncedBrokers = append(b.status.UnsyncedBrokers, name)
			if b.hasElapsedSince(metadataSyncTime, b.modifiedAt(znode.ControllerPath), b.Cluster.RegisteredAt(id)) {
				overdue = true
			}
		}
	}
	if overdue {
		b.suspect(MetadataUndelivered)
	}
}

// AgainstAStop checks whether the given brokers can safely be stopped during a migration's
// dual-write phase. It returns "" if they can, the reason if they can't, or an error if it can't
// tell. It queries the remaining brokers, because ZooKeeper doesn't show whether they would learn
// of the new leaders.
func AgainstAStop(ctx context.Context, s *state.Cluster, brokers *client.Client, stopping []int32) (string, error) {
	nodes, err := askOwnBrokers(ctx, brokers, clusterIDIn(s))
	if err != nil {
		return "", err
	}
	for _, id := range stopping {
		delete(nodes, id)
	}
	queryMetadataSync(ctx, brokers, nodes, recentChangesOf(s))

	st := StatusOf(Observation{Cluster: s, Nodes: nodes})
	if len(st.UnsyncedBrokers) > 0 {
		return st.unsyncedBrokersText() + ", so no new leader would take over. See: kstate migrate status", nil
	}
	if len(st.UnconfirmedBrokers) > 0 {
		return "", source.Unknown(fmt.Errorf(
			"nothing shows yet that the other brokers would hear of new leaders. First %s",
			st.confirmSyncAdvice(st.UnconfirmedBrokers)))
	}

	// The status doesn't cover registered brokers that didn't respond.
	for _, b := range s.View().Brokers() {
		inZooKeeperMode := len(b.Endpoints) > 0
		if !inZooKeeperMode || slices.Contains(stopping, b.ID) {
			continue
		}
		if n := nodes[b.ID]; n == nil || n.MetadataSync != SyncConfirmed {
			return "", source.Unknown(fmt.Errorf(
				"cannot tell whether broker %d hears from the KRaft controller: it is registered, and does not answer", b.ID))
		}
	}
	return "", nil
}

// confirmSyncAdvice returns the advice for finding out whether the controller reaches the given brokers.
func (st *Status) confirmSyncAdvice(brokers []string) string {
	// With Kafka's default of one replica, the topic itself would forbid stopping its broker.
	replicas := min(len(st.Modes), 3)
	return fmt.Sprintf("create a topic that kstate may describe, to see whether the active KRaft controller reaches %s: "+
		"kafka-topics.sh --bootstrap-server HOST:PORT --create --topic %s --partitions 1 --replication-factor %d",
		nameBrokers(brokers), st.probeTopic, replicas)
}

// unsyncedBrokersText returns a clause that names the brokers that get no metadata from the controller.
func (st *Status) unsyncedBrokersText() string {
	verb := " do"
	if len(st.UnsyncedBrokers) == 1 {
		verb = " does"
	}
	return nameBrokers(st.UnsyncedBrokers) + verb + " not hear from the KRaft controller"
}
