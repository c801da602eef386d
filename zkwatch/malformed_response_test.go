package zkwatch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// go-zookeeper trusts the server's bytes, so a Conn validates them first. In these tests a
// scriptedServer (helpers_wire_test.go) sends malformed bytes on the first connection, and valid ones
// after that. malformed_helpers_test.go builds the responses, and frame.go describes the format.

// Unchecked, each of these responses would make go-zookeeper crash or hang. The Conn must log what
// is wrong, reconnect and complete the call.
func TestCallSurvivesMalformedResponse(t *testing.T) {
	get := newCall(getOp("/a"))
	children := newCall(childrenOp("/a"))
	exists := newCall(existsOp("/a"))
	multi := fencedCall(0, setOp("/controller_epoch", "x", 0))
	const unknownOpcode = 99

	tests := []struct {
		name    string
		call    *model.Call
		reply   replyFunc
		wantLog string
	}{
		{
			name:    "frame shorter than a header",
			call:    get,
			reply:   func(xid, op int32) []byte { return rawFrame(8, ints(xid, 0)) },
			wantLog: "8 bytes long",
		},
		{
			name:    "empty frame",
			call:    get,
			reply:   respondWithFrame(rawFrame(0, nil)),
			wantLog: "0 bytes long",
		},
		{
			name:    "frame of 4 GiB",
			call:    get,
			reply:   respondWithFrame(rawFrame(0xffffffff, nil)),
			wantLog: "4294967295 bytes long",
		},
		{
			name:    "frame of 2 GiB",
			call:    get,
			reply:   respondWithFrame(rawFrame(0x7fffffff, nil)),
			wantLog: "2147483647 bytes long",
		},
		{
			name:    "unknown xid",
			call:    get,
			reply:   func(xid, op int32) []byte { return replyFrame(replyHeader{xid: xid + 77, zxid: 1}, nil) },
			wantLog: "a request that was never sent",
		},

		// The body for getChildren2 is a count, that many names, and a Stat.
		{
			name:    "null list of children",
			call:    children,
			reply:   respondWithBody(opGetChildren2, childrenBody(nullLength)),
			wantLog: "a null vector",
		},
		{
			name:    "huge number of children",
			call:    children,
			reply:   respondWithBody(opGetChildren2, childrenBody(1<<30)),
			wantLog: "a vector of 1073741824",
		},
		{
			name:    "negative number of children",
			call:    children,
			reply:   respondWithBody(opGetChildren2, childrenBody(-5)),
			wantLog: "a vector of -5",
		},
		{
			name:    "child with a null name",
			call:    children,
			reply:   respondWithBody(opGetChildren2, childrenBody(1, nullString)),
			wantLog: "a null string",
		},

		// The body for exists is a Stat. For getData, a length and the data come first.
		{
			name:    "truncated Stat",
			call:    exists,
			reply:   respondWithBody(opExists, zeroStat[:8]),
			wantLog: "a Stat of 68 bytes, but only 8 are left",
		},
		{
			name:    "no body",
			call:    get,
			reply:   respondWithBody(opGetData),
			wantLog: "but only 0 are left",
		},
		{
			name:    "data longer than the frame",
			call:    get,
			reply:   respondWithBody(opGetData, dataBody(1<<30)),
			wantLog: "a buffer of 1073741824",
		},
		{
			name:    "data of negative length",
			call:    get,
			reply:   respondWithBody(opGetData, dataBody(-9)),
			wantLog: "a buffer of -9",
		},

		// The body for multi is a list of results, each with a header, and an end marker.
		{
			name:    "multi with a truncated header",
			call:    multi,
			reply:   respondWithBody(opMulti, ints(opCheck)),
			wantLog: "a boolean of 1 bytes, but only 0 are left",
		},
		{
			name:    "multi without an end marker",
			call:    multi,
			reply:   respondWithBody(opMulti, resultHeader(opCheck, model.CodeOK)),
			wantLog: "an int of 4 bytes, but only 0 are left",
		},
		{
			name:    "multi with an unknown opcode",
			call:    multi,
			reply:   respondWithBody(opMulti, resultHeader(unknownOpcode, model.CodeOK)),
			wantLog: "an entry of type 99",
		},

		// The body of a watch event is its type, the session's state and a path.
		{
			name:    "event with a null path",
			call:    get,
			reply:   respondAfterEvent(eventTypeCreated, stateSyncConnected, nullString),
			wantLog: "a watch event has a null string",
		},
		{
			name:    "truncated event",
			call:    get,
			reply:   respondAfterEvent(eventTypeCreated),
			wantLog: "a watch event has",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := &scriptedServer{reply: onceAfterConnecting(tt.reply)}
			log := newRecorder[string]()
			conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext, Gate: Controller(), Log: log.add})

			wantCallSucceeds(t, conn, tt.call)

			lines := log.takeAll()
			reported := slices.ContainsFunc(lines, func(line string) bool {
				return strings.Contains(line, "bad:2181") && strings.Contains(line, tt.wantLog)
			})
			if !reported {
				t.Errorf("got log %q, want a line with the server's address and %q", lines, tt.wantLog)
			}
		})
	}
}

// The probe is the multiRead that a new connection sends to find out whether the server supports it.
func TestCallSurvivesMalformedProbeResponse(t *testing.T) {
	dataLongerThanFrame := respondWithBody(opMultiRead, resultHeader(opGetData, model.CodeOK), ints(1<<30))
	srv := &scriptedServer{reply: dataLongerThanFrame}
	conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext, Gate: Controller()})

	wantCallSucceeds(t, conn, newCall(getOp("/a")))
}

func TestDecodeMultiReadRejectsMalformedResponse(t *testing.T) {
	var end encoder
	end.multiEnd()
	noNode := slices.Concat(resultHeader(opError, model.CodeNoNode), ints(int32(model.CodeNoNode)))

	// Each body is the response to two getData reads.
	tests := []struct {
		name string
		body []byte
	}{
		{"too few results", end.b},
		{"too many results", slices.Concat(slices.Repeat(noNode, 9), end.b)},
		{"wrong kind of result", slices.Concat(resultHeader(opGetChildren, model.CodeOK), ints(nullLength))},
		{"truncated data", slices.Concat(resultHeader(opGetData, model.CodeOK), ints(1<<30))},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := decodeMultiRead(response{body: tt.body}, make([]read, 2), make([]readResult, 2))
			wantError(t, "decodeMultiRead", err, "multiRead")
		})
	}
}

func TestProtocolErrorNamesServer(t *testing.T) {
	err := fmt.Errorf("wrapped: %w", &ProtocolError{Server: "a:1", What: "x"})
	wantError(t, "ProtocolError", err, "ZooKeeper a:1 sent a broken frame: x")
}

// No function that parses a frame's body may panic, whatever the bytes.
func FuzzReplies(f *testing.F) {
	for _, op := range []int32{opGetData, opExists, opGetChildren2, opMulti, opCreate, opMultiRead} {
		f.Add(op, validReply(1, op)[lengthSize+replyHeaderSize:])
	}
	f.Fuzz(func(t *testing.T, op int32, body []byte) {
		_, _ = checkReply(op, body)
		_, _ = parseEvent(body)
		_, _ = parseHandshake(body)
		_ = decodeMultiRead(response{body: body}, make([]read, 3), make([]readResult, 3))
		for _, gate := range []*Gate{ReadOnly(), Controller(), Admin()} {
			_ = gate.admitFrame(op, body, "/k")
		}
	})
}
