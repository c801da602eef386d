package state

import (
	"bytes"
	"encoding/json"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Confluent's distribution of Kafka has observers: replicas that follow the leader but normally stay
// out of the ISR. This file identifies them, so that they aren't mistaken for lagging followers.

// PlacementSetting is Confluent's topic config that says in which racks a topic's regular replicas
// and its observers belong.
const PlacementSetting = "confluent.placement.constraints"

// A placement is the decoded value of PlacementSetting.
type placement struct{ Replicas, Observers []constraint }

// A constraint requires Count replicas in the given rack, or in any rack if none is named.
type constraint struct {
	Count       int
	Constraints struct{ Rack string }
}

// decodePlacement returns the placement constraints in a topic's config znode, or nil if they don't
// call for observers.
func decodePlacement(z *model.Znode) *placement {
	if !bytes.Contains(z.Data, []byte(PlacementSetting)) {
		return nil
	}

	settings, _ := znode.DecodeConfig(z.Path, z.Data)
	var p placement
	if json.Unmarshal([]byte(settings[PlacementSetting]), &p) != nil || len(p.Observers) == 0 {
		return nil
	}
	return &p
}

// decodeObservers returns the Confluent observers listed in a topic's znode, keyed by partition.
func decodeObservers(data []byte) map[int32][]int32 {
	// Few topics have observers, so check cheaply before decoding. The pattern omits the opening
	// quote, because a search that begins with a quote would stop at every key.
	if !bytes.Contains(data, []byte(`observers"`)) {
		return nil
	}

	var topic struct{ Observers map[int32][]int32 }
	if json.Unmarshal(data, &topic) != nil {
		return nil
	}
	return topic.Observers
}

// applyPlacement updates a topic's placement constraints and observers from its config znode.
func (s *Cluster) applyPlacement(name string, z *model.Znode) {
	p := decodePlacement(z)
	if p == nil && s.placements[name] == nil {
		return
	}

	if p == nil {
		delete(s.placements, name)
	} else {
		s.placements[name] = p
	}
	if entry := s.findTopic(name); entry != nil && entry.exists {
		s.markObservers(s.editTopic(name))
	}
}

// markObservers determines which of a topic's replicas are Confluent observers. It uses the list in
// the topic's znode if there is one. Otherwise it infers the observers from the placement
// constraints and the brokers' racks.
func (s *Cluster) markObservers(entry *topicEntry) {
	constraints := s.placements[entry.name]
	listedInZnode := len(entry.observers) > 0

	// A topic that no longer has observers needs one more pass to clear them.
	hadObservers := entry.hasObservers
	entry.hasObservers = constraints != nil || listedInZnode
	if !entry.hasObservers && !hadObservers {
		return
	}

	for n, p := range s.cluster.Topic(entry.name).Partitions() {
		observers := entry.observers[n]
		if !listedInZnode && constraints != nil {
			observers = constraints.observersAmong(p.Assignment.Origin(), s.registered)
		}
		s.cluster.SetObservers(model.TP(entry.name, n), observers)
	}
}

// observersAmong infers which replicas are Confluent observers by matching their racks against the
// observer constraints. It starts from the end of the list, because Confluent puts observers last.
// A broker that is down has no known rack, so only its position in the list is used.
func (p *placement) observersAmong(replicas []int32, brokers map[int32]model.Broker) (observers []int32) {
	regularCount := 0
	for _, c := range p.Replicas {
		regularCount += c.Count
	}

	// Leave as many regular replicas as the constraints ask for, and at least one.
	maxObservers := len(replicas) - max(regularCount, 1)
	unfilled := slices.Clone(p.Observers) // each Count goes down as observers are found

	for i := len(replicas) - 1; i >= 0 && len(observers) < maxObservers; i-- {
		id := replicas[i]
		rack := brokers[id].Rack
		if rack == "" {
			if i >= regularCount {
				observers = append(observers, id)
			}
			continue
		}

		match := slices.IndexFunc(unfilled, func(c constraint) bool {
			return c.Count > 0 && (c.Constraints.Rack == rack || c.Constraints.Rack == "")
		})
		if match >= 0 {
			unfilled[match].Count--
			observers = append(observers, id)
		}
	}
	return observers
}
