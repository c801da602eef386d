package env

import (
	"maps"
	"slices"

	"kstate/model"
)

// Newcomers keeps the metadata of brokers up to date that have registered while the controller is held.
//
// Until its first UpdateMetadata, a broker tells clients that there are no brokers and no topics. One such answer makes
// librdkafka close all its connections and fail its queued records. So a newcomer gets what the other brokers have been
// sent, and a copy of each later update, until the controller itself addresses it. It gets no LeaderAndIsr, so it
// begins neither to lead nor to follow.
//
// Use it from the goroutine that performs the Send steps.
type Newcomers struct {
	channels aheadChannels

	view      *model.View                   // the controller's memory after its last event; nil without the role
	updates   [][]model.UpdateMetadataEntry // sent since then; the memory itself may have changes that are still held
	last      model.UpdateMetadataRequest   // the newest that was sent, without its entries
	addressed map[int32]int64               // by broker id, the epoch in the controller's last UpdateMetadata
	served    map[int32]model.Broker
}

// aheadChannels is the part of wire.Channels that Newcomers needs.
type aheadChannels interface {
	SendAhead(model.Broker, model.ControlRequest) error
	DropAhead(model.Broker)
}

// NewNewcomers returns a Newcomers that uses the controller's channels.
func (o *Live) NewNewcomers() *Newcomers { return newNewcomers(o.channels) }

func newNewcomers(channels aheadChannels) *Newcomers {
	return &Newcomers{channels: channels, addressed: map[int32]int64{}, served: map[int32]model.Broker{}}
}

// Serve takes the registered brokers, or nil if the controller knows them all. It returns those for which it has just
// queued the metadata.
func (n *Newcomers) Serve(registered []model.Broker) (begun []int32) {
	if n.view == nil || len(n.view.Brokers()) == 0 || len(n.addressed) == 0 { // no broker has metadata to copy
		registered = nil
	}
	for id, b := range n.served {
		isSame := func(other model.Broker) bool { return other.ID == id && other.Epoch == b.Epoch }
		if !slices.ContainsFunc(registered, isSame) {
			n.channels.DropAhead(b)
			delete(n.served, id)
		}
	}
	for _, b := range registered {
		if _, isServed := n.served[b.ID]; isServed || !n.isNew(b) {
			continue
		}
		n.served[b.ID] = b
		if n.send(b, n.sentEntries()) {
			begun = append(begun, b.ID)
		}
	}
	return begun
}

// isNew leaves out kstate itself, which registers for the sake of old brokers.
func (n *Newcomers) isNew(b model.Broker) bool {
	return b.ID != n.last.ControllerID && b.Epoch > n.addressed[b.ID]
}

// Sent must be called for each request of the controller.
func (n *Newcomers) Sent(s *model.Send) {
	r, ok := s.Request.(*model.UpdateMetadataRequest)
	if !ok {
		return
	}
	n.addressed[s.Broker] = r.BrokerEpoch
	if r.Round == n.last.Round {
		return
	}
	n.last = *r
	n.last.Entries = nil
	if n.view != nil {
		n.updates = append(n.updates, r.Entries)
	}
	// Without these copies, a newcomer would keep a deleted topic: the controller assumes that it never knew it.
	for _, b := range n.served {
		if n.isNew(b) {
			n.send(b, r.Entries)
		}
	}
}

// EventEnded must be called after each event.
func (n *Newcomers) EventEnded(v *model.View, active bool) {
	n.view = v
	n.updates = nil
	if !active {
		n.view = nil
		clear(n.addressed)
		n.Serve(nil)
	}
}

// send fails if the broker lacks the listener, which the controller reports when it gets there.
func (n *Newcomers) send(b model.Broker, entries []model.UpdateMetadataEntry) (queued bool) {
	r := n.last
	r.BrokerEpoch = b.Epoch
	r.Entries = entries
	return n.channels.SendAhead(b, &r) == nil
}

// sentEntries returns what the other brokers have been told of each partition.
func (n *Newcomers) sentEntries() []model.UpdateMetadataEntry {
	entries := map[model.TopicPartition]model.UpdateMetadataEntry{}
	for t := range n.view.Topics() {
		for number, p := range t.Partitions() {
			if p.Leadership == nil || n.view.IsQueued(t.Name) {
				continue
			}
			tp := model.TP(t.Name, number)
			isOnline := func(broker int32) bool { return n.view.IsReplicaOnline(broker, tp, false) }
			entries[tp] = model.UpdateMetadataEntry{
				TopicPartition: tp,
				TopicID:        t.ID,
				Leadership:     p.Leadership,
				Replicas:       p.Assignment.Replicas,
				Offline:        slices.DeleteFunc(slices.Clone(p.Assignment.Replicas), isOnline),
			}
		}
	}
	for _, update := range n.updates {
		for _, e := range update {
			entries[e.TopicPartition] = e
		}
	}
	return slices.SortedFunc(maps.Values(entries), func(a, b model.UpdateMetadataEntry) int {
		return a.TopicPartition.Compare(b.TopicPartition)
	})
}
