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
	served   map[int32]model.Broker // the new brokers that are being served, by ID

	// The other brokers have the metadata in view, changed by updatesSinceView. The controller's
	// current state can't be used instead, because it may have changes that are not sent yet.
	view             *model.View // the controller's state after its last event; nil if it isn't active
	updatesSinceView [][]model.UpdateMetadataEntry

	// These describe the UpdateMetadata requests that the controller has sent.
	lastUpdate      model.UpdateMetadataRequest // the latest one, without its entries
	addressedEpochs map[int32]int64             // the broker epoch in the latest one to each broker
}

// aheadChannels is the subset of wire.Channels that Newcomers uses. It sends requests to a broker
// ahead of the controller, which may not have a channel to that broker yet.
type aheadChannels interface {
	SendAhead(model.Broker, model.ControlRequest) error
	DropAhead(model.Broker)
}

// NewNewcomers returns a Newcomers that sends over the controller's broker connections.
func (o *Live) NewNewcomers() *Newcomers { return newNewcomers(o.channels) }

func newNewcomers(channels aheadChannels) *Newcomers {
	return &Newcomers{
		channels:        channels,
		served:          map[int32]model.Broker{},
		addressedEpochs: map[int32]int64{},
	}
}

// Serve queues the current metadata for each new broker in the given list of registered brokers. It
// returns the IDs of the brokers that it has just started serving, and stops serving those that are
// no longer listed. Pass nil if the controller already knows all registered brokers.
func (n *Newcomers) Serve(registered []model.Broker) (begun []int32) {
	if !n.hasMetadataToCopy() {
		n.stopServingExcept(nil)
		return nil
	}
	n.stopServingExcept(registered)

	for _, broker := range registered {
		if _, isServed := n.served[broker.ID]; isServed || !n.isNew(broker) {
			continue
		}
		n.served[broker.ID] = broker
		if err := n.send(broker, n.currentMetadata()); err == nil {
			begun = append(begun, broker.ID)
		}
	}
	return begun
}

// hasMetadataToCopy reports whether the controller is active, knows some brokers and has sent metadata.
func (n *Newcomers) hasMetadataToCopy() bool {
	return n.view != nil && len(n.view.Brokers()) > 0 && len(n.addressedEpochs) > 0
}

// stopServingExcept stops serving each broker that isn't in registered with the same broker epoch.
func (n *Newcomers) stopServingExcept(registered []model.Broker) {
	for id, broker := range n.served {
		isSame := func(other model.Broker) bool { return other.ID == id && other.Epoch == broker.Epoch }
		if !slices.ContainsFunc(registered, isSame) {
			n.channels.DropAhead(broker)
			delete(n.served, id)
		}
	}
}

// isNew reports whether broker is still waiting for its first UpdateMetadata request from the
// controller since it registered. It returns false for kstate itself, which registers as a broker
// for compatibility with old brokers.
func (n *Newcomers) isNew(broker model.Broker) bool {
	return broker.ID != n.lastUpdate.ControllerID && broker.Epoch > n.addressedEpochs[broker.ID]
}

// Sent must be called for each request that the controller sends to a broker. It copies
// UpdateMetadata requests to the new brokers.
func (n *Newcomers) Sent(s *model.Send) {
	update, ok := s.Request.(*model.UpdateMetadataRequest)
	if !ok {
		return
	}
	n.addressedEpochs[s.Broker] = update.BrokerEpoch

	// Each broker gets the same update, so only the first request of a round needs to be copied.
	if update.Round == n.lastUpdate.Round {
		return
	}
	n.lastUpdate = *update
	n.lastUpdate.Entries = nil
	if n.view != nil {
		n.updatesSinceView = append(n.updatesSinceView, update.Entries)
	}

	// Without these copies, a new broker would keep a deleted topic in its metadata. The controller
	// assumes that the broker never knew the topic, and so doesn't tell it about the deletion.
	for _, broker := range n.served {
		if n.isNew(broker) {
			n.send(broker, update.Entries)
		}
	}
}

// EventEnded records the controller's in-memory state v. It must be called after each event.
func (n *Newcomers) EventEnded(v *model.View, active bool) {
	n.updatesSinceView = nil
	if active {
		n.view = v
		return
	}

	n.view = nil
	clear(n.addressedEpochs)
	n.stopServingExcept(nil)
}

// send queues an UpdateMetadata request with the given entries for broker. It fails if the broker
// doesn't have the listener that the controller uses. That error needn't be reported, because the
// controller reports it when it handles the broker's registration.
func (n *Newcomers) send(broker model.Broker, entries []model.UpdateMetadataEntry) error {
	request := n.lastUpdate
	request.BrokerEpoch = broker.Epoch
	request.Entries = entries
	return n.channels.SendAhead(broker, &request)
}

// currentMetadata returns the partition metadata that the other brokers have been sent, sorted by partition.
func (n *Newcomers) currentMetadata() []model.UpdateMetadataEntry {
	entries := metadataEntries(n.view)
	for _, update := range n.updatesSinceView {
		for _, entry := range update {
			entries[entry.TopicPartition] = entry
		}
	}

	return slices.SortedFunc(maps.Values(entries), func(a, b model.UpdateMetadataEntry) int {
		return a.TopicPartition.Compare(b.TopicPartition)
	})
}

// metadataEntries returns the metadata of the partitions in view. It leaves out topics that are
// queued for deletion and partitions that have no leader and ISR state.
func metadataEntries(view *model.View) map[model.TopicPartition]model.UpdateMetadataEntry {
	entries := map[model.TopicPartition]model.UpdateMetadataEntry{}
	for topic := range view.Topics() {
		if view.IsQueued(topic.Name) {
			continue
		}
		for number, partition := range topic.Partitions() {
			if partition.Leadership == nil {
				continue
			}

			tp := model.TP(topic.Name, number)
			replicas := partition.Assignment.Replicas
			isOnline := func(broker int32) bool { return view.IsReplicaOnline(broker, tp, false) }
			entries[tp] = model.UpdateMetadataEntry{
				TopicPartition: tp,
				TopicID:        topic.ID,
				Leadership:     partition.Leadership,
				Replicas:       replicas,
				Offline:        slices.DeleteFunc(slices.Clone(replicas), isOnline),
			}
		}
	}
	return entries
}
