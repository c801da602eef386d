package probe

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file finds the brokers and the topics that work, although ZooKeeper does not have them.

// findZombies returns the brokers that aren't registered in ZooKeeper but are still running and
// have assigned replicas. Brokers that have joined another cluster are returned separately.
// ZooKeeper no longer has these brokers' addresses, so findZombies tries those from the previous
// round of queries. It also tries any that other brokers or bootstrap servers still advertise.
func (r *round) findZombies(ctx context.Context) ([]state.Zombie, []state.ForeignBroker) {
	if !slices.ContainsFunc(r.view.Assigned(), r.isMissingBroker) {
		return nil, nil
	}
	addresses := map[int32]string{}
	for id, b := range r.snap.Brokers.Brokers {
		addresses[id] = b.Address
	}
	for _, z := range r.snap.Brokers.Symptoms.Zombies {
		addresses[z.Broker] = z.Address
	}
	var advertised []kmsg.MetadataResponseBroker
	var foreignBrokers []state.ForeignBroker
	for _, a := range r.askOtherBootstrapServers(ctx) {
		if r.clusterMismatch(a) == "" {
			advertised = append(advertised, a.Brokers...)
		} else {
			foreignBrokers = append(foreignBrokers, r.foreignBrokersIn(a)...)
		}
	}
	for _, b := range r.brokers {
		advertised = append(advertised, b.advertisedBrokers...)
	}
	for _, b := range advertised {
		addresses[b.NodeID] = addressOf(b.Host, b.Port)
	}
	var candidates []state.Zombie
	for _, id := range slices.Sorted(maps.Keys(addresses)) {
		if r.isMissingBroker(id) && addresses[id] != "" && r.listenerAt([]string{addresses[id]}) == "" {
			candidates = append(candidates, state.Zombie{Broker: id, Address: addresses[id]})
		}
	}
	return r.askZombies(ctx, candidates), foreignBrokers
}

// foreignBrokersIn returns the brokers that are missing from this cluster but appear in the given
// metadata from another cluster. It returns nil if the metadata also lists a broker ID that is live
// here. In that case the two clusters just happen to use the same IDs.
func (r *round) foreignBrokersIn(a *kmsg.MetadataResponse) (list []state.ForeignBroker) {
	for _, b := range a.Brokers {
		if r.view.IsLive(b.NodeID) {
			return nil
		}
		if r.isMissingBroker(b.NodeID) {
			list = append(list, state.ForeignBroker{Broker: b.NodeID, Address: addressOf(b.Host, b.Port), ClusterID: *a.ClusterID})
		}
	}
	return list
}

func (r *round) isMissingBroker(id int32) bool {
	return r.view.Hosts(id) > 0 && !r.cluster.Lookup(model.BrokerIDPath(id)).Exists
}

// askOtherBootstrapServers requests metadata from the bootstrap servers whose addresses don't
// belong to any registered broker.
func (r *round) askOtherBootstrapServers(ctx context.Context) []*kmsg.MetadataResponse {
	return inParallel(r.Bootstrap, func(address string) []*kmsg.MetadataResponse {
		if r.listenerAt([]string{address}) != "" {
			return nil
		}
		a, err := r.askBootstrap(ctx, address)
		if err != nil {
			return nil
		}
		return []*kmsg.MetadataResponse{a}
	})
}

// askZombies queries the candidates and returns those that respond, along with the partitions that
// they claim to lead.
func (r *round) askZombies(ctx context.Context, candidates []state.Zombie) []state.Zombie {
	return inParallel(candidates, func(z state.Zombie) []state.Zombie {
		b := r.newBrokerAt(z.Broker, z.Address)
		defer b.close()
		r.greet(ctx, b)
		b.askSettings(ctx) // that shows if it is another broker
		everything := metadataRequest(nil)
		everything.Topics = nil
		a := b.metadata(ctx, everything)
		if a == nil || r.clusterMismatch(a) != "" {
			return nil
		}
		z.Leads = nil
		for _, t := range a.Topics {
			for _, p := range t.Partitions {
				if t.Topic != nil && p.Leader == z.Broker {
					z.Leads = appendByTopic(z.Leads, model.TP(*t.Topic, p.Partition))
				}
			}
		}
		for _, numbers := range z.Leads {
			slices.Sort(numbers)
		}
		return []state.Zombie{z}
	})
}

// findMissingTopics returns the topics that brokers are still serving but that don't exist in
// ZooKeeper. Call it after rereading the znodes. Brokers forget a deleted topic before its znode is
// removed, so this order avoids reporting a normal deletion.
func (r *round) findMissingTopics(ctx context.Context, now *state.Cluster) []string {
	missing := inParallel(r.brokers, func(b *broker) (served []string) {
		var topics []string
		for topic, numbers := range b.Strays {
			if log, _ := b.FindLog(model.TP(topic, numbers[0])); !log.Unserved && !now.View().KnowsTopic(topic) {
				topics = append(topics, topic)
			}
		}
		if topics == nil {
			return nil
		}
		a := b.metadata(ctx, metadataRequest(topics))
		if a == nil {
			return nil
		}
		for _, t := range a.Topics {
			if t.Topic != nil && slices.ContainsFunc(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader >= 0 }) {
				served = append(served, *t.Topic)
			}
		}
		return served
	})
	slices.Sort(missing)
	return slices.Compact(missing)
}
