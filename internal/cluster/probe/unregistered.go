package probe

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds the brokers and topics that are still in service although ZooKeeper doesn't have them.

// unregisteredEpoch stands for the epoch of a broker that has no registration.
const unregisteredEpoch = -1

// findZombies returns the brokers that aren't registered in ZooKeeper but are still running and
// have assigned replicas. Brokers that have joined another cluster are returned separately.
func (r *round) findZombies(ctx context.Context) ([]state.Zombie, []state.ForeignBroker) {
	if !slices.ContainsFunc(r.view.Assigned(), r.isMissingBroker) {
		return nil, nil
	}

	// Collect the brokers that are advertised to clients. A missing one may still be among them.
	var advertised []kmsg.MetadataResponseBroker
	var foreignBrokers []state.ForeignBroker
	for _, resp := range r.askOtherBootstrapServers(ctx) {
		if r.clusterMismatch(resp) == "" {
			advertised = append(advertised, resp.Brokers...)
		} else {
			foreignBrokers = append(foreignBrokers, r.foreignBrokersIn(resp)...)
		}
	}
	for _, b := range r.brokers {
		advertised = append(advertised, b.advertisedBrokers...)
	}

	// Try each missing broker at its last known address, unless a registered broker has taken that over.
	addresses := r.lastKnownAddresses(advertised)
	var candidates []state.Zombie
	for _, id := range slices.Sorted(maps.Keys(addresses)) {
		address := addresses[id]
		if r.isMissingBroker(id) && address != "" && !r.isRegisteredAddress(address) {
			candidates = append(candidates, state.Zombie{Broker: id, Address: address})
		}
	}
	return r.askZombies(ctx, candidates), foreignBrokers
}

// lastKnownAddresses returns the brokers' addresses without relying on their registrations. It uses
// the advertised addresses, and falls back on the last registrations that kstate saw, and then on the
// previous round of queries.
func (r *round) lastKnownAddresses(advertised []kmsg.MetadataResponseBroker) map[int32]string {
	addresses := map[int32]string{}
	previous := &r.snap.Brokers
	for id, b := range previous.Brokers {
		addresses[id] = b.Address
	}
	for _, z := range previous.Symptoms.Zombies {
		addresses[z.Broker] = z.Address
	}
	for _, b := range r.snap.LastSeen {
		if endpoint, found := endpointOf(&b, r.listener); found {
			addresses[b.ID] = addressOf(endpoint.Host, endpoint.Port)
		}
	}
	for _, b := range advertised {
		addresses[b.NodeID] = addressOf(b.Host, b.Port)
	}
	return addresses
}

// foreignBrokersIn returns the brokers that are missing from this cluster but appear in the given
// metadata from another cluster. It returns nil if the metadata also lists a broker ID that is live
// here. In that case the two clusters just happen to use the same IDs.
func (r *round) foreignBrokersIn(metadata *kmsg.MetadataResponse) (list []state.ForeignBroker) {
	for _, b := range metadata.Brokers {
		if r.view.IsLive(b.NodeID) {
			return nil
		}
		if r.isMissingBroker(b.NodeID) {
			list = append(list, state.ForeignBroker{
				Broker:    b.NodeID,
				Address:   addressOf(b.Host, b.Port),
				ClusterID: *metadata.ClusterID,
			})
		}
	}
	return list
}

// isMissingBroker reports whether broker id has assigned replicas but no registration.
func (r *round) isMissingBroker(id int32) bool {
	return r.view.Hosts(id) > 0 && !r.cluster.Lookup(znode.BrokerIDPath(id)).Exists
}

// isRegisteredAddress reports whether some broker's registration lists address.
func (r *round) isRegisteredAddress(address string) bool {
	return r.listenerAt([]string{address}) != ""
}

// askOtherBootstrapServers requests metadata from the bootstrap servers whose addresses don't
// belong to any registered broker.
func (r *round) askOtherBootstrapServers(ctx context.Context) []*kmsg.MetadataResponse {
	return inParallel(r.Bootstrap, func(address string) []*kmsg.MetadataResponse {
		if r.isRegisteredAddress(address) {
			return nil
		}
		resp, err := r.askBootstrap(ctx, address)
		if err != nil {
			return nil
		}
		return []*kmsg.MetadataResponse{resp}
	})
}

// askZombies queries the candidates and returns those that respond, along with the partitions that
// they claim to lead.
func (r *round) askZombies(ctx context.Context, candidates []state.Zombie) []state.Zombie {
	return inParallel(candidates, func(z state.Zombie) []state.Zombie {
		b := r.newBrokerAt(z.Broker, unregisteredEpoch, z.Address)
		defer b.close()

		// The request for the config reveals whether a different broker now has the address.
		r.greet(ctx, b)
		b.askSettings(ctx)

		req := metadataRequest(nil)
		req.Topics = nil // nil requests all topics, whereas an empty list requests none
		resp := b.metadata(ctx, req)
		if resp == nil || r.clusterMismatch(resp) != "" {
			return nil
		}

		z.Leads = partitionsLedBy(z.Broker, resp)
		return []state.Zombie{z}
	})
}

// partitionsLedBy returns the sorted partitions that broker id leads according to metadata, by topic.
func partitionsLedBy(id int32, metadata *kmsg.MetadataResponse) (byTopic map[string][]int32) {
	for _, t := range metadata.Topics {
		for _, p := range t.Partitions {
			if t.Topic != nil && p.Leader == id {
				byTopic = appendByTopic(byTopic, model.TP(*t.Topic, p.Partition))
			}
		}
	}
	for _, partitions := range byTopic {
		slices.Sort(partitions)
	}
	return byTopic
}

// findMissingTopics returns the topics that brokers are still serving but that don't exist in
// ZooKeeper. Call it after rereading the znodes into fresh. Brokers forget a deleted topic before its
// znode is removed, so this order avoids reporting a normal deletion.
func (r *round) findMissingTopics(ctx context.Context, fresh *state.Cluster) []string {
	missing := inParallel(r.brokers, func(b *broker) []string { return b.askMissingTopics(ctx, fresh) })
	slices.Sort(missing)
	return slices.Compact(missing)
}

// askMissingTopics returns the topics that don't exist in fresh, although b serves a log of each and
// its metadata names a leader.
func (b *broker) askMissingTopics(ctx context.Context, fresh *state.Cluster) (missing []string) {
	var candidates []string
	for topic, partitions := range b.Strays {
		log, _ := b.FindLog(model.TP(topic, partitions[0]))
		if !log.Unserved && !fresh.View().KnowsTopic(topic) {
			candidates = append(candidates, topic)
		}
	}
	if candidates == nil {
		return nil
	}

	resp := b.metadata(ctx, metadataRequest(candidates))
	if resp == nil {
		return nil
	}
	hasLeader := func(p partitionMetadata) bool { return p.Leader >= 0 }
	for _, t := range resp.Topics {
		if t.Topic != nil && slices.ContainsFunc(t.Partitions, hasLeader) {
			missing = append(missing, *t.Topic)
		}
	}
	return missing
}
