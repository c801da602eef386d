package zkwatch

import (
	"encoding/binary"
	"slices"
	"sync/atomic"
)

// These helpers build the malformed responses of malformed_response_test.go. A replyFunc scripts a
// scriptedServer (helpers_wire_test.go), and returns nil for requests that get a valid response.

// ints encodes values as 32-bit integers.
func ints(values ...int32) []byte {
	var out []byte
	for _, value := range values {
		out = binary.BigEndian.AppendUint32(out, uint32(value))
	}
	return out
}

// childrenBody is the body for getChildren2, with the given count and encoded names.
func childrenBody(count int32, names ...[]byte) []byte {
	return slices.Concat(ints(count), slices.Concat(names...), zeroStat)
}

// dataBody is the body for getData. It announces data of the given length, but contains none.
func dataBody(length int32) []byte { return slices.Concat(ints(length), zeroStat) }

// Encoded fields of responses and watch events.
var (
	nullString         = ints(nullLength)
	eventTypeCreated   = ints(1)
	stateSyncConnected = ints(3)
)

// respondWithFrame sends the given bytes in response to any request.
func respondWithFrame(frame []byte) replyFunc {
	return func(xid, op int32) []byte { return frame }
}

// respondWithBody responds to a request of type target with a valid header and the joined parts.
func respondWithBody(target int32, parts ...[]byte) replyFunc {
	return func(xid, op int32) []byte {
		if op != target {
			return nil
		}
		return replyFrame(replyHeader{xid: xid, zxid: 1}, slices.Concat(parts...))
	}
}

// respondAfterEvent sends a watch event with the given fields before the valid response to a getData.
func respondAfterEvent(fields ...[]byte) replyFunc {
	return func(xid, op int32) []byte {
		if op != opGetData {
			return nil
		}
		event := replyFrame(replyHeader{xid: xidEvent, zxid: -1}, slices.Concat(fields...))
		return append(event, validReply(xid, op)...)
	}
}

// onceAfterConnecting limits reply to a single response. It spares the multiRead with which a new
// connection probes the server.
func onceAfterConnecting(reply replyFunc) replyFunc {
	var sent atomic.Bool
	return func(xid, op int32) []byte {
		if sent.Load() || op == opMultiRead {
			return nil
		}
		frame := reply(xid, op)
		sent.Store(frame != nil)
		return frame
	}
}
