package migrate

import (
	"context"
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/znode"
)

// When a broker stops in dual-write mode, the others must hear from the KRaft controller who the new
// leaders are. ZooKeeper doesn't show whether they would, so this file asks them.

// ObjectionToStopping says whether the given brokers may be stopped in dual-write mode. It returns
//
//   - "" and no error if that is safe;
//   - an objection for the operator if it is unsafe;
//   - an error, marked by source.Unknown, if kstate can't tell.
func ObjectionToStopping(
	ctx context.Context, cluster *state.Cluster, c *client.Client, stopping []int32,
) (objection string, err error) {
	remaining, err := queryRemainingBrokers(ctx, cluster, c, stopping)
	if err != nil {
		return "", err
	}

	st := StatusOf(Observation{Cluster: cluster, Nodes: remaining})
	if len(st.UnsyncedBrokers) > 0 {
		return st.unsyncedBrokersText() + ", so no new leader would take over. See: kstate migrate status", nil
	}
	if len(st.UnconfirmedBrokers) > 0 {
		return "", source.Unknown(fmt.Errorf(
			"nothing shows yet that the other brokers would hear of new leaders. First %s", st.probeTopicAdvice()))
	}

	// Those two lists cover only the brokers that have responded.
	for _, id := range model.Without(registeredInZooKeeper(cluster), stopping) {
		if n := remaining[id]; n == nil || n.MetadataSync != SyncConfirmed {
			return "", source.Unknown(fmt.Errorf(
				"cannot tell whether broker %d hears from the KRaft controller: it is registered, and does not answer", id))
		}
	}
	return "", nil
}

// queryRemainingBrokers returns the responses of the brokers that aren't stopping, including their
// MetadataSync.
func queryRemainingBrokers(
	ctx context.Context, cluster *state.Cluster, c *client.Client, stopping []int32,
) (map[int32]*Node, error) {
	brokers, err := askBrokersOfCluster(ctx, c, clusterIDIn(cluster), nil)
	if err != nil {
		return nil, err
	}
	for _, id := range stopping {
		delete(brokers, id)
	}
	queryMetadataSync(ctx, c, brokers, sampleTopics(cluster))
	return brokers, nil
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
