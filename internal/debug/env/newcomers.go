package env

import (
	"maps"
	"slices"

	"kstate/model"
)

// Newcomers supplies metadata to brokers that register while the controller is paused.
//
// Until a broker receives its first UpdateMetadata request, it tells clients that there are no
// brokers and no topics. A single such response makes librdkafka close all its connections and fail
// its queued records. A new broker is therefore sent the metadata that the other brokers already
// have, plus a copy of each later update, until the controller itself contacts it. It is sent no
// LeaderAndIsr request, so it doesn't become a leader or a follower.
//
// A Newcomers must be used only from the goroutine that performs Send steps.
type Newcomers struct {
	channels aheadChannels

	view      *model.View                   // the controller's memory after its last event; nil without the role
	updates   [][]model.UpdateMetadataEntry // sent since then; the memory itself may have changes that are still held
	last      model.UpdateMetadataRequest   // the newest that was sent, without its entries
	addressed map[int32]int64               // by broker id, the epoch in the controller's last UpdateMetadata
	served    map[int32]model.Broker
}

// aheadChannels is the subset of wire.Channels that Newcomers uses.
type aheadChannels interface {
	SendAhead(model.Broker, model.ControlRequest) error
	DropAhead(model.Broker)
}

// NewNewcomers returns a Newcomers that sends over the controller's broker connections.
func (o *Live) NewNewcomers() *Newcomers { return newNewcomers(o.channels) }

func newNewcomers(channels aheadChannels) *Newcomers {
	return &Newcomers{channels: channels, addressed: map[int32]int64{}, served: map[int32]model.Broker{}}
}

// Serve queues the current metadata for each new broker in the given list of registered brokers. It
// returns the IDs of the brokers that it has just started serving, and stops serving those that are
// no longer listed. Pass nil if the controller already knows all registered brokers.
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

// isNew reports whether b is still waiting for its first UpdateMetadata request from the controller
// since it registered. It returns false for kstate itself, which registers as a broker for
// compatibility with old brokers.
func (n *Newcomers) isNew(b model.Broker) bool {
	return b.ID != n.last.ControllerID && b.Epoch > n.addressed[b.ID]
}

// Sent must be called for each request that the controller sends to a broker. It copies
// UpdateMetadata requests to the new brokers.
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

// EventEnded records the controller's in-memory state v. It must be called after each event.
func (n *Newcomers) EventEnded(v *model.View, active bool) {
	n.view = v
	n.updates = nil
	if !active {
		n.view = nil
		clear(n.addressed)
		n.Serve(nil)
	}
}

// send queues an UpdateMetadata request with the given entries for b and reports whether it
// succeeded. It fails if b doesn't have the listener that the controller uses. The controller will
// report that error itself when it handles b's registration.
func (n *Newcomers) send(b model.Broker, entries []model.UpdateMetadataEntry) (queued bool) {
	r := n.last
	r.BrokerEpoch = b.Epoch
	r.Entries = entries
	return n.channels.SendAhead(b, &r) == nil
}

// sentEntries returns the partition metadata that the other brokers have been sent, sorted by partition.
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
