package wire

import (
	"fmt"
	"sync"
	"unsafe"
	"weak"

	"kstate/model"
)

// The body of an UpdateMetadata request is encoded in three parts (see payload): a short head, the
// partition list and the live brokers. The partition list can be very large and is the same for all
// brokers, so it is encoded only once for each batch of requests.

// securityProtocols maps each security protocol to its ID on the wire. Kafka: SecurityProtocol.
var securityProtocols = map[string]int16{"PLAINTEXT": 0, "SSL": 1, "SASL_PLAINTEXT": 2, "SASL_SSL": 3}

// updateMetadataHead writes the part that differs between brokers.
func (w *writer) updateMetadataHead(r *model.UpdateMetadataRequest) {
	w.int32(r.ControllerID)
	if r.Version >= 8 {
		w.bool(false) // isKRaftController; Type is a tagged field, left at its default
	}
	w.int32(r.ControllerEpoch)
	if r.Version >= 5 {
		w.int64(r.BrokerEpoch)
	}
}

// A topicsKey identifies an UpdateMetadata request's partition entries by their memory address.
// Requests from the same batch share one slice of entries, so they have the same key.
type topicsKey struct {
	first   *model.UpdateMetadataEntry
	count   int
	version int16
}

func topicsKeyOf(r *model.UpdateMetadataRequest) topicsKey {
	return topicsKey{first: unsafe.SliceData(r.Entries), count: len(r.Entries), version: r.Version}
}

// A sharedTopics caches the encoded partition list for all the UpdateMetadata requests in a batch.
// The list is encoded on first use and kept for as long as any of the requests refers to it.
type sharedTopics struct {
	key     topicsKey
	once    sync.Once
	encoded []byte
	err     error
}

// encode returns the encoded partition list, which the caller must not modify.
func (s *sharedTopics) encode() ([]byte, error) {
	s.once.Do(func() {
		w := writer{flexible: s.key.version >= controlAPIs[model.UpdateMetadataKind].firstFlexible}
		entries := unsafe.Slice(s.key.first, s.key.count) // the slice that topicsKeyOf took apart
		w.updateMetadataTopics(s.key.version, entries)
		s.encoded, s.err = w.b, w.err
	})
	return s.encoded, s.err
}

// A topicsCache remembers the partition list of the latest UpdateMetadata request. The pointer is
// weak, so that the list can be freed once no queued request needs it.
type topicsCache struct {
	mu   sync.Mutex
	last weak.Pointer[sharedTopics]
}

// forRequest returns the sharedTopics for r. It reuses that of the previous request if both belong
// to the same batch, and starts a new one otherwise.
func (c *topicsCache) forRequest(r *model.UpdateMetadataRequest) *sharedTopics {
	c.mu.Lock()
	defer c.mu.Unlock()

	key := topicsKeyOf(r)
	if last := c.last.Value(); last != nil && last.key == key {
		return last
	}
	topics := &sharedTopics{key: key}
	c.last = weak.Make(topics)
	return topics
}

func (w *writer) updateMetadataTopics(v int16, entries []model.UpdateMetadataEntry) {
	const fixedBytes, bytesPerEntry = 8, 72 // estimates
	w.b = make([]byte, 0, fixedBytes+len(entries)*bytesPerEntry)

	entries = sortedByPartition(entries, func(e *model.UpdateMetadataEntry) *model.TopicPartition { return &e.TopicPartition })
	if v < 5 {
		w.arrayLen(len(entries))
		for i := range entries {
			w.string(entries[i].Topic)
			w.updateMetadataEntry(v, &entries[i])
		}
		return
	}

	topicOf := func(e *model.UpdateMetadataEntry) string { return e.Topic }
	writeTopics(w, entries, topicOf, func(partitions []model.UpdateMetadataEntry) {
		w.string(partitions[0].Topic)
		if v >= 7 {
			w.uuid(partitions[0].TopicID)
		}
		w.arrayLen(len(partitions))
		for i := range partitions {
			w.updateMetadataEntry(v, &partitions[i])
		}
		w.endStruct()
	})
}

func (w *writer) updateMetadataEntry(v int16, e *model.UpdateMetadataEntry) {
	l := e.Leadership
	if l == nil {
		w.fail(fmt.Errorf("%s has no leadership", e.TopicPartition))
		return
	}

	w.leadership(e.Partition, l)
	w.ids(e.Replicas)
	if v >= 4 {
		w.ids(e.Offline)
	}
	w.endStruct()
}

// liveBrokers writes the brokers and ends the request.
// Kafka: UpdateMetadataRequest.Builder.build.
func (w *writer) liveBrokers(r *model.UpdateMetadataRequest) {
	w.arrayLen(len(r.LiveBrokers))
	for i := range r.LiveBrokers {
		b := &r.LiveBrokers[i]
		w.int32(b.ID)
		if r.Version == 0 {
			// Version 0 has a single address. Kafka picks it by listener name, whatever its protocol.
			e, ok := b.Endpoint("PLAINTEXT")
			if !ok {
				w.fail(fmt.Errorf("broker %d has no PLAINTEXT endpoint, the only kind that version 0 knows", b.ID))
			}
			w.string(e.Host)
			w.int32(e.Port)
		} else {
			w.endpoints(r.Version, b)
		}
		if r.Version >= 2 {
			w.nullableString(b.Rack)
		}
		w.endStruct()
	}
	w.endStruct()
}

func (w *writer) endpoints(v int16, b *model.Broker) {
	w.arrayLen(len(b.Endpoints))
	for _, e := range b.Endpoints {
		protocol, ok := securityProtocols[e.Protocol]
		switch {
		case !ok:
			w.fail(fmt.Errorf("broker %d: %q is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL", b.ID, e.Protocol))
		case v < 3 && e.Listener != e.Protocol:
			w.fail(fmt.Errorf("broker %d: the listener name %q differs from its protocol %s: versions below 3 cannot name it", b.ID, e.Listener, e.Protocol))
		}

		w.int32(e.Port)
		w.string(e.Host)
		if v >= 3 {
			w.string(e.Listener)
		}
		w.int16(protocol)
		w.endStruct()
	}
}
