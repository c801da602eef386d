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

// askUnregistered is Ask for a cluster without a registered broker. It returns no answers unless a last or given
// address accepts a connection.
func (r *round) askUnregistered(ctx context.Context, read Read, answers state.BrokerAnswers) (state.BrokerAnswers, error) {
	// The last registrations show a listener. Without one, only the bootstrap servers supply addresses.
	r.listener = r.Listener
	if r.listener == "" {
		r.listener, _ = r.listenerOfProtocol(noListener)
	}

	s := &suspects{}
	r.findUnregistered(ctx, s)
	if s.zombies == nil && s.hung == nil {
		return state.BrokerAnswers{}, ctx.Err()
	}

	// A broker may be starting or stopping.
	r.Clock.Sleep(ctx, r.pauseFor(s))
	s.zombies, _ = r.askZombies(ctx, s.zombies)
	fresh, err := r.rereadZnodes(s, read)
	if err != nil {
		return state.BrokerAnswers{}, err
	}

	confirmUnregistered(s, fresh, &answers.Symptoms)
	if !answers.Symptoms.AnyRunsUnregistered() || ctx.Err() != nil {
		return state.BrokerAnswers{}, ctx.Err()
	}
	return answers, nil
}

// findUnregistered adds to s the brokers that have assigned replicas and no registration, but are running. They may
// respond, hang, or have joined another cluster.
func (r *round) findUnregistered(ctx context.Context, s *suspects) {
	missing := slices.DeleteFunc(slices.Clone(r.view.Assigned()), func(id int32) bool { return !r.isMissingBroker(id) })
	if len(missing) == 0 {
		return
	}

	// Collect the brokers that are advertised to clients. A missing one may still be among them.
	var advertised []kmsg.MetadataResponseBroker
	for _, result := range r.askOtherBootstrapServers(ctx) {
		switch {
		case result.isSilent:
			r.silentServers = append(r.silentServers, result.address)
		case result.err != nil:
		case r.clusterMismatch(result.metadata) == "":
			advertised = append(advertised, result.metadata.Brokers...)
		default:
			s.foreignBrokers = append(s.foreignBrokers, r.foreignBrokersIn(result.metadata)...)
		}
	}
	for _, b := range r.brokers {
		advertised = append(advertised, b.advertisedBrokers...)
	}

	// Try each missing broker at its last known address, unless a registered broker has taken that over.
	addresses := r.lastKnownAddresses(advertised)
	var candidates []state.Zombie
	for _, id := range missing {
		if address := addresses[id]; address != "" && !r.isRegisteredAddress(address) {
			candidates = append(candidates, state.Zombie{Broker: id, Address: address})
		}
	}
	s.zombies, s.hung = r.askZombies(ctx, candidates)

	// A silent server doesn't say which broker it is, so it may be any whose address is unknown.
	isKnown := func(address string) bool { return slices.Contains(slices.Collect(maps.Values(addresses)), address) }
	unexplained := slices.DeleteFunc(slices.Sorted(slices.Values(r.silentServers)), isKnown)
	for _, id := range missing {
		if addresses[id] == "" && len(unexplained) > 0 {
			s.hung = append(s.hung, state.HungBroker{Broker: id, Address: unexplained[0]})
		}
	}
}

// mayHaveHungBroker reports whether a bootstrap server is silent while a broker lacks its registration.
func (r *round) mayHaveHungBroker() bool {
	return r.silentServers != nil && slices.ContainsFunc(r.view.Assigned(), r.isMissingBroker)
}

// confirmUnregistered reports the brokers in s that are still unregistered in fresh.
func confirmUnregistered(s *suspects, fresh *state.Cluster, symptoms *state.Symptoms) {
	for _, z := range s.zombies {
		if !fresh.IsRegistered(z.Broker) {
			symptoms.Zombies = append(symptoms.Zombies, z)
		}
	}
	for _, h := range s.hung {
		if !fresh.IsRegistered(h.Broker) {
			symptoms.Hung = append(symptoms.Hung, h)
		}
	}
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
// belong to any registered broker. It doesn't wait again for those that were silent.
func (r *round) askOtherBootstrapServers(ctx context.Context) []bootstrapResult {
	return inParallel(r.Bootstrap, func(address string) []bootstrapResult {
		if r.isRegisteredAddress(address) || slices.Contains(r.silentServers, address) {
			return nil
		}
		return []bootstrapResult{r.askBootstrap(ctx, address)}
	})
}

// askZombies queries the candidates. It returns those that respond, along with the partitions that
// they claim to lead, and those that hang.
func (r *round) askZombies(ctx context.Context, candidates []state.Zombie) (zombies []state.Zombie, hung []state.HungBroker) {
	type outcome struct {
		state.Zombie
		isHung bool
	}
	outcomes := inParallel(candidates, func(z state.Zombie) []outcome {
		b := r.newBrokerAt(z.Broker, unregisteredEpoch, z.Address)
		defer b.close()

		r.greet(ctx, b)
		if b.Contact == state.Silent || (b.ConnectTimedOut() && r.wasHung(z.Broker)) {
			return []outcome{{Zombie: z, isHung: true}}
		}

		// The request for the config reveals whether a different broker now has the address.
		b.askSettings(ctx)

		resp := b.metadata(ctx, allTopicsRequest())
		if resp == nil || r.clusterMismatch(resp) != "" {
			return nil
		}

		z.Leads = partitionsLedBy(z.Broker, resp)
		return []outcome{{Zombie: z}}
	})

	for _, o := range outcomes {
		if o.isHung {
			hung = append(hung, state.HungBroker{Broker: o.Broker, Address: o.Address})
		} else {
			zombies = append(zombies, o.Zombie)
		}
	}
	return zombies, hung
}

// wasHung reports whether the previous round found broker id hung. Connections to such a broker time out
// once its listen backlog is full.
func (r *round) wasHung(id int32) bool {
	return slices.ContainsFunc(r.snap.Brokers.Symptoms.Hung, func(h state.HungBroker) bool { return h.Broker == id })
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
