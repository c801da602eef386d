package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"

	"kstate/model"
)

// This file and encode_metadata.go encode the controller's requests to brokers. Each of the writer's
// methods here follows Kafka's schema for its message, field by field; v is the request's version.

// The API keys of the control requests.
const (
	leaderAndIsrKey   int16 = 4
	stopReplicaKey    int16 = 5
	updateMetadataKey int16 = 6
)

// A controlAPI holds a control request's API key, its highest version and the first version that
// uses flexible encoding.
type controlAPI struct {
	key, maxVersion, firstFlexible int16
}

var controlAPIs = map[model.RequestKind]controlAPI{
	model.LeaderAndIsrKind:   {key: leaderAndIsrKey, maxVersion: 7, firstFlexible: 4},
	model.UpdateMetadataKind: {key: updateMetadataKey, maxVersion: 8, firstFlexible: 6},
	model.StopReplicaKind:    {key: stopReplicaKey, maxVersion: 4, firstFlexible: 2},
}

// A payload is the encoded body of a control request, split into parts that are written in order.
// The middle part may be shared with requests to other brokers.
type payload struct {
	head, shared, tail []byte
}

func (p *payload) size() int { return len(p.head) + len(p.shared) + len(p.tail) }

// withHeader returns the buffers of a whole frame: header, followed by p's parts. Empty parts are
// left out, because each would become a TLS record.
func (p *payload) withHeader(header []byte) net.Buffers {
	out := net.Buffers{header}
	for _, part := range [][]byte{p.head, p.shared, p.tail} {
		if len(part) > 0 {
			out = append(out, part)
		}
	}
	return out
}

func headerOf(r model.ControlRequest) (model.RequestHeader, error) {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		return r.RequestHeader, nil
	case *model.UpdateMetadataRequest:
		return r.RequestHeader, nil
	case *model.StopReplicaRequest:
		return r.RequestHeader, nil
	}
	return model.RequestHeader{}, fmt.Errorf("%T is not a control request", r)
}

// EncodeRequest returns the complete frame for a control request, encoded as Kafka's own controller would
// send it. The client ID is the controller's ID, Type is 0 (unknown) and isKRaftController is false.
//
// It returns an error if the request's version can't represent its contents. For example,
// UpdateMetadata doesn't support custom listener names before version 3.
// Kafka: AbstractControllerBrokerRequestBatch.
func EncodeRequest(r model.ControlRequest, correlationID int32) ([]byte, error) {
	parts, err := new(Encoder).Encode(r, correlationID)
	return slices.Concat(parts...), err
}

// An Encoder encodes control requests for multiple brokers, reusing the data that they have in
// common. The zero value is ready to use.
type Encoder struct{ shared map[topicsKey]*sharedTopics }

// Encode is like EncodeRequest but returns the frame as separate buffers. The caller must not modify them,
// because UpdateMetadata requests from the same batch share the buffer that lists the partitions.
func (e *Encoder) Encode(r model.ControlRequest, correlationID int32) (net.Buffers, error) {
	var shared *sharedTopics
	if um, ok := r.(*model.UpdateMetadataRequest); ok {
		if e.shared == nil {
			e.shared = map[topicsKey]*sharedTopics{}
		}
		key := topicsKeyOf(um)
		if e.shared[key] == nil {
			e.shared[key] = &sharedTopics{key: key}
		}
		shared = e.shared[key]
	}

	p, err := encodePayload(r, shared)
	if err != nil {
		return nil, err
	}
	h, _ := headerOf(r) // can't fail after encodePayload succeeded
	head, err := appendFrameHeader(nil, controlAPIs[r.Kind()], h, correlationID, p.size())
	if err != nil {
		return nil, err
	}
	return p.withHeader(head), nil
}

// appendFrameHeader appends the length prefix and the request header for a payload of payloadSize bytes.
func appendFrameHeader(dst []byte, api controlAPI, h model.RequestHeader, correlationID int32, payloadSize int) ([]byte, error) {
	clientID := strconv.Itoa(int(h.ControllerID))
	flexible := h.Version >= api.firstFlexible

	length := keySize + versionSize + correlationIDSize + stringLengthSize + len(clientID) + payloadSize
	if flexible {
		length++ // for the count of tagged fields
	}
	if length > math.MaxInt32 {
		return nil, fmt.Errorf("a request of %d bytes is too long for one frame of Kafka's protocol", length)
	}

	w := writer{b: binary.BigEndian.AppendUint32(dst, uint32(length))}
	w.int16(api.key)
	w.int16(h.Version)
	w.int32(correlationID)
	w.string(clientID) // never in the flexible encoding, so that every broker can read it
	w.flexible = flexible
	w.endStruct()
	return w.b, w.err
}

// encodePayload encodes the body of r. For an UpdateMetadata request, shared caches the partition
// list, which is the same for all brokers. It may be nil.
func encodePayload(r model.ControlRequest, shared *sharedTopics) (payload, error) {
	h, err := headerOf(r)
	if err != nil {
		return payload{}, err
	}
	api := controlAPIs[r.Kind()]
	if h.Version < 0 || h.Version > api.maxVersion {
		return payload{}, fmt.Errorf("%s has no version %d: 0 to %d exist", r.Kind(), h.Version, api.maxVersion)
	}

	w := writer{flexible: h.Version >= api.firstFlexible}
	var p payload
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		w.leaderAndIsr(r)
		p.head = w.b
	case *model.StopReplicaRequest:
		w.stopReplica(r)
		p.head = w.b
	case *model.UpdateMetadataRequest:
		w.updateMetadataHead(r)
		p.head = w.b

		if shared == nil {
			shared = &sharedTopics{key: topicsKeyOf(r)}
		}
		p.shared, err = shared.encode()
		if err != nil {
			w.fail(err)
		}

		w.b = nil // the tail gets a buffer of its own
		w.liveBrokers(r)
		p.tail = w.b
	}
	if w.err != nil {
		return payload{}, fmt.Errorf("%s version %d cannot be encoded: %w", r.Kind(), h.Version, w.err)
	}
	return p, nil
}

func (w *writer) leaderAndIsr(r *model.LeaderAndIsrRequest) {
	v := r.Version
	const fixedBytes, bytesPerLeader, bytesPerEntry = 64, 40, 80 // estimates
	w.b = make([]byte, 0, fixedBytes+len(r.LiveLeaders)*bytesPerLeader+len(r.Entries)*bytesPerEntry)

	w.int32(r.ControllerID)
	if v >= 7 {
		w.bool(false) // isKRaftController
	}
	w.int32(r.ControllerEpoch)
	if v >= 2 {
		w.int64(r.BrokerEpoch)
	}
	if v >= 5 {
		w.int8(0) // Type: unknown
	}

	entries := sortedByPartition(r.Entries, func(e *model.LeaderAndIsrEntry) *model.TopicPartition { return &e.TopicPartition })
	if v < 2 {
		w.arrayLen(len(entries))
		for i := range entries {
			w.string(entries[i].Topic)
			w.leaderAndIsrEntry(v, &entries[i])
		}
	} else {
		topicOf := func(e *model.LeaderAndIsrEntry) string { return e.Topic }
		writeTopics(w, entries, topicOf, func(partitions []model.LeaderAndIsrEntry) {
			w.string(partitions[0].Topic)
			if v >= 5 {
				w.uuid(partitions[0].TopicID)
			}
			w.arrayLen(len(partitions))
			for i := range partitions {
				w.leaderAndIsrEntry(v, &partitions[i])
			}
			w.endStruct()
		})
	}

	w.arrayLen(len(r.LiveLeaders))
	for _, l := range r.LiveLeaders {
		w.int32(l.ID)
		w.string(l.Host)
		w.int32(l.Port)
		w.endStruct()
	}
	w.endStruct()
}

// leadership writes the fields that begin a partition's entry in LeaderAndIsr and UpdateMetadata.
func (w *writer) leadership(partition int32, l *model.LeaderIsrAndControllerEpoch) {
	w.int32(partition)
	w.int32(l.ControllerEpoch)
	w.int32(l.Leader)
	w.int32(l.LeaderEpoch)
	w.ids(l.ISR)
	w.int32(l.PartitionEpoch)
}

func (w *writer) leaderAndIsrEntry(v int16, e *model.LeaderAndIsrEntry) {
	l, a := e.Leadership, e.Assignment
	if l == nil || a == nil {
		w.fail(fmt.Errorf("%s has no leadership or no assignment", e.TopicPartition))
		return
	}

	w.leadership(e.Partition, l)
	w.ids(a.Replicas)
	if v >= 3 {
		w.ids(a.Adding)
		w.ids(a.Removing)
	}
	if v >= 1 {
		w.bool(e.IsNew)
	}
	if v >= 6 {
		w.int8(int8(e.Recovery))
	}
	w.endStruct()
}

func (w *writer) stopReplica(r *model.StopReplicaRequest) {
	v := r.Version
	const fixedBytes, bytesPerEntry = 64, 24 // estimates
	w.b = make([]byte, 0, fixedBytes+len(r.Entries)*bytesPerEntry)

	w.int32(r.ControllerID)
	if v >= 4 {
		// This flag comes before the controller epoch. kmsg 1.15 has them in the wrong order.
		w.bool(false) // isKRaftController
	}
	w.int32(r.ControllerEpoch)
	if v >= 1 {
		w.int64(r.BrokerEpoch)
	}

	entries := sortedByPartition(r.Entries, func(e *model.StopReplicaEntry) *model.TopicPartition { return &e.TopicPartition })
	if v < 3 {
		w.commonDeleteFlag(entries)
	}
	if v == 0 {
		w.arrayLen(len(entries))
		for i := range entries {
			w.string(entries[i].Topic)
			w.int32(entries[i].Partition)
		}
		return
	}

	topicOf := func(e *model.StopReplicaEntry) string { return e.Topic }
	writeTopics(w, entries, topicOf, func(partitions []model.StopReplicaEntry) {
		w.string(partitions[0].Topic)
		w.arrayLen(len(partitions))
		for i := range partitions {
			w.int32(partitions[i].Partition)
			if v >= 3 {
				w.int32(partitions[i].LeaderEpoch)
				w.bool(partitions[i].Delete)
				w.endStruct()
			}
		}
		w.endStruct()
	})
	w.endStruct()
}

// commonDeleteFlag writes the single delete flag that StopReplica has before version 3, instead of
// one for each partition. It fails if the entries disagree.
func (w *writer) commonDeleteFlag(entries []model.StopReplicaEntry) {
	deleted := slices.IndexFunc(entries, func(e model.StopReplicaEntry) bool { return e.Delete })
	kept := slices.IndexFunc(entries, func(e model.StopReplicaEntry) bool { return !e.Delete })
	if deleted >= 0 && kept >= 0 {
		w.fail(fmt.Errorf("%s is to be deleted and %s is not: versions below 3 take one flag for all",
			entries[deleted].TopicPartition, entries[kept].TopicPartition))
		return
	}
	w.bool(deleted >= 0)
}

// writeTopics writes an array with one element for each topic, by calling writeTopic with that
// topic's entries. The entries must be sorted by topic.
func writeTopics[E any](w *writer, entries []E, topicOf func(*E) string, writeTopic func([]E)) {
	topicCount := 0
	for i := range entries {
		if i == 0 || topicOf(&entries[i]) != topicOf(&entries[i-1]) {
			topicCount++
		}
	}
	w.arrayLen(topicCount)

	for len(entries) > 0 {
		end := 1
		for end < len(entries) && topicOf(&entries[end]) == topicOf(&entries[0]) {
			end++
		}
		writeTopic(entries[:end])
		entries = entries[end:]
	}
}

// sortedByPartition returns the entries sorted by topic and partition, without modifying them. It
// makes a copy only if they aren't sorted already.
func sortedByPartition[E any](entries []E, partitionOf func(*E) *model.TopicPartition) []E {
	for i := 1; i < len(entries); i++ {
		previous, current := partitionOf(&entries[i-1]), partitionOf(&entries[i])
		if previous.Compare(*current) > 0 {
			sorted := slices.Clone(entries)
			slices.SortStableFunc(sorted, func(a, b E) int { return partitionOf(&a).Compare(*partitionOf(&b)) })
			return sorted
		}
	}
	return entries
}
