package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"net"
	"strconv"

	"kstate/model"
)

// This file builds the frames of the controller's requests to brokers, which are called control
// requests. Their bodies are encoded in encode_partitions.go and encode_metadata.go.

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
// Only UpdateMetadata has more than a head.
type payload struct {
	head   []byte
	shared []byte // the partition list, which the requests to other brokers use too
	tail   []byte // the live brokers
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

// An Encoder encodes control requests for multiple brokers, reusing the data that they have in
// common. The zero value is ready to use.
type Encoder struct{ shared map[topicsKey]*sharedTopics }

// Encode returns the complete frame for a control request, encoded as Kafka's own controller would
// send it. The client ID is the controller's ID, Type is 0 (unknown) and isKRaftController is false.
// The caller must not modify the buffers, because UpdateMetadata requests from the same batch share
// the one that lists the partitions.
//
// It returns an error if the request's version can't represent its contents. For example,
// UpdateMetadata doesn't support custom listener names before version 3.
// Kafka: AbstractControllerBrokerRequestBatch.
func (e *Encoder) Encode(r model.ControlRequest, correlationID int32) (net.Buffers, error) {
	var topics *sharedTopics
	if um, ok := r.(*model.UpdateMetadataRequest); ok {
		topics = e.ensureTopics(topicsKeyOf(um))
	}
	body, err := encodePayload(r, topics)
	if err != nil {
		return nil, err
	}

	header, _ := headerOf(r) // can't fail after encodePayload succeeded
	frameHeader, err := appendFrameHeader(nil, controlAPIs[r.Kind()], header, correlationID, body.size())
	if err != nil {
		return nil, err
	}
	return body.withHeader(frameHeader), nil
}

// ensureTopics returns the shared partition list for key, adding it if there is none.
func (e *Encoder) ensureTopics(key topicsKey) *sharedTopics {
	if e.shared == nil {
		e.shared = map[topicsKey]*sharedTopics{}
	}
	if e.shared[key] == nil {
		e.shared[key] = &sharedTopics{key: key}
	}
	return e.shared[key]
}

// appendFrameHeader appends the length prefix and the request header for a payload of payloadSize
// bytes.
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
