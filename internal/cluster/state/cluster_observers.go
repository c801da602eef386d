package state

import (
	"bytes"
	"encoding/json"
	"slices"

	"kstate/model"
)

// PlacementSetting is Confluent's setting of a topic that says in which racks its replicas and its
// observers belong.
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
	settings, _ := model.DecodeConfig(z.Path, z.Data)
	var p placement
	if json.Unmarshal([]byte(settings[PlacementSetting]), &p) != nil || len(p.Observers) == 0 {
		return nil
	}
	return &p
}

// decodeObservers returns the Confluent observers listed in a topic's znode, keyed by partition.
func decodeObservers(data []byte) map[int32][]int32 {
	if !bytes.Contains(data, []byte(`observers"`)) { // a search for a quote would stop at each key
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
	if s.placements[name] = p; p == nil {
		delete(s.placements, name)
	}
	if te := s.entry(name); te != nil && te.exists {
		s.markObservers(s.editTopic(name))
	}
}

// markObservers determines which of a topic's replicas are Confluent observers. It uses the list in
// the topic's znode if there is one. Otherwise it infers the observers from the placement
// constraints and the brokers' racks.
func (s *Cluster) markObservers(te *topic) {
	wanted := s.placements[te.name]
	if wanted == nil && len(te.observers) == 0 && !te.hasObservers {
		return
	}
	te.hasObservers = wanted != nil || len(te.observers) > 0
	for n, p := range s.cluster.Topic(te.name).Partitions() {
		observers := te.observers[n]
		if len(te.observers) == 0 && wanted != nil {
			observers = wanted.observersAmong(p.Assignment.Origin(), s.registered)
		}
		s.cluster.SetObservers(model.TP(te.name, n), observers)
	}
}

// observersAmong infers which replicas are Confluent observers by matching their racks against the
// observer constraints. It starts from the end of the list, because Confluent puts observers last.
// A broker that is down has no known rack, so only its position in the list is used.
func (p *placement) observersAmong(replicas []int32, brokers map[int32]model.Broker) (observers []int32) {
	inSync := 0
	for _, c := range p.Replicas {
		inSync += c.Count
	}
	open := slices.Clone(p.Observers)
	for i := len(replicas) - 1; i >= 0 && len(replicas)-len(observers) > max(inSync, 1); i-- {
		rack := brokers[replicas[i]].Rack
		j := slices.IndexFunc(open, func(c constraint) bool {
			return c.Count > 0 && (c.Constraints.Rack == rack || c.Constraints.Rack == "")
		})
		switch {
		case rack == "" && i < inSync:
		case rack == "":
			observers = append(observers, replicas[i])
		case j >= 0:
			open[j].Count--
			observers = append(observers, replicas[i])
		}
	}
	return observers
}
