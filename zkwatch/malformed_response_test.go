package zkwatch

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// go-zookeeper trusts the server's bytes, so a Conn validates them first. In these tests a
// scriptedServer (helpers_wire_test.go) sends malformed bytes on the first connection, and valid ones
// after that. frame.go describes the format. A length of -1 means null.

// ints encodes values as 32-bit integers.
func ints(values ...int32) []byte {
	var out []byte
	for _, value := range values {
		out = binary.BigEndian.AppendUint32(out, uint32(value))
	}
	return out
}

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

// respondAfterEvent sends a watch event with the given body before the valid response to a getData.
func respondAfterEvent(body []byte) replyFunc {
	return func(xid, op int32) []byte {
		if op != opGetData {
			return nil
		}
		event := replyFrame(replyHeader{xid: xidEvent, zxid: -1}, body)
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

// Unchecked, each of these responses would make go-zookeeper crash or hang. The Conn must log what
// is wrong, reconnect and complete the call.
func TestCallSurvivesMalformedResponse(t *testing.T) {
	get := newCall(getOp("/a"))
	children := newCall(childrenOp("/a"))
	exists := newCall(existsOp("/a"))
	multi := fencedCall(0, setOp("/controller_epoch", "x", 0))

	tests := []struct {
		name    string
		call    *model.Call
		reply   replyFunc
		wantLog string
	}{
		{
			name: "frame shorter than a header", call: get,
			reply:   func(xid, op int32) []byte { return rawFrame(8, ints(xid, 0)) },
			wantLog: "8 bytes long",
		},
		{
			name: "empty frame", call: get,
			reply:   respondWithFrame(rawFrame(0, nil)),
			wantLog: "0 bytes long",
		},
		{
			name: "frame of 4 GiB", call: get,
			reply:   respondWithFrame(rawFrame(0xffffffff, nil)),
			wantLog: "4294967295 bytes long",
		},
		{
			name: "frame of 2 GiB", call: get,
			reply:   respondWithFrame(rawFrame(0x7fffffff, nil)),
			wantLog: "2147483647 bytes long",
		},
		{
			name: "unknown xid", call: get,
			reply:   func(xid, op int32) []byte { return replyFrame(replyHeader{xid: xid + 77, zxid: 1}, nil) },
			wantLog: "a request that was never sent",
		},

		// The body for getChildren2 is a count, that many names, and a Stat.
		{
			name: "null list of children", call: children,
			reply:   respondWithBody(opGetChildren2, ints(nullLength), zeroStat),
			wantLog: "a null vector",
		},
		{
			name: "huge number of children", call: children,
			reply:   respondWithBody(opGetChildren2, ints(1<<30), zeroStat),
			wantLog: "a vector of 1073741824",
		},
		{
			name: "negative number of children", call: children,
			reply:   respondWithBody(opGetChildren2, ints(-5), zeroStat),
			wantLog: "a vector of -5",
		},
		{
			name: "child with a null name", call: children,
			reply:   respondWithBody(opGetChildren2, ints(1, nullLength), zeroStat),
			wantLog: "a null string",
		},

		// The body for exists is a Stat. For getData, a length and the data come first.
		{
			name: "truncated Stat", call: exists,
			reply:   respondWithBody(opExists, zeroStat[:8]),
			wantLog: "a Stat of 68 bytes, but only 8 are left",
		},
		{
			name: "no body", call: get,
			reply:   respondWithBody(opGetData),
			wantLog: "but only 0 are left",
		},
		{
			name: "data longer than the frame", call: get,
			reply:   respondWithBody(opGetData, ints(1<<30), zeroStat),
			wantLog: "a buffer of 1073741824",
		},
		{
			name: "data of negative length", call: get,
			reply:   respondWithBody(opGetData, ints(-9), zeroStat),
			wantLog: "a buffer of -9",
		},

		// The body for multi is a list of results, each with a header, and an end marker.
		{
			name: "multi with a truncated header", call: multi,
			reply:   respondWithBody(opMulti, ints(opCheck)),
			wantLog: "a boolean of 1 bytes, but only 0 are left",
		},
		{
			name: "multi without an end marker", call: multi,
			reply:   respondWithBody(opMulti, resultHeader(opCheck, model.CodeOK)),
			wantLog: "an int of 4 bytes, but only 0 are left",
		},
		{
			name: "multi with an unknown opcode", call: multi,
			reply:   respondWithBody(opMulti, resultHeader(99, model.CodeOK)),
			wantLog: "an entry of type 99",
		},

		// The body of a watch event is its type, the session's state and a path.
		{
			name: "event with a null path", call: get,
			reply:   respondAfterEvent(ints(1, 3, nullLength)),
			wantLog: "a watch event has a null string",
		},
		{
			name: "truncated event", call: get,
			reply:   respondAfterEvent(ints(1)),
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

func TestDialSurvivesMalformedHandshake(t *testing.T) {
	// A handshake has 16 bytes of version, timeout and session ID, and then the password with its length.
	passwordLongerThanFrame := slices.Concat(make([]byte, 16), ints(0x7fffffff), make([]byte, validPasswordLength))
	tests := []struct {
		name      string
		handshake []byte
		wantLog   string
	}{
		{"too short", rawFrame(10, make([]byte, 10)), "a handshake of 10 bytes"},
		{"too long", rawFrame(5000, make([]byte, 5000)), "a handshake of 5000 bytes"},
		{"huge length", rawFrame(0xfffffff0, nil), "a handshake of 4294967280 bytes"},
		{"another protocol", []byte("HTTP/1.1 400 Bad Request\r\n\r\n"), `begins with "HTTP"`},
		{"zero timeout", handshakeFrame(0, validSessionID, validPasswordLength), "a session timeout of 0 ms"},
		{"negative timeout", handshakeFrame(-5, validSessionID, validPasswordLength), "a session timeout of -5 ms"},
		{"long password", handshakeFrame(validTimeoutMillis, validSessionID, 300), "a password of 300 bytes"},
		{"password longer than the frame", rawFrame(36, passwordLongerThanFrame), "a buffer of 2147483647"},
		{"no session", handshakeFrame(0, 0, validPasswordLength), "refuses to open a session"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := &scriptedServer{handshake: tt.handshake}
			log := newRecorder[string]()

			conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext, Log: log.add})

			wantCallSucceeds(t, conn, newCall(getOp("/a")))
			if got := strings.Join(log.takeAll(), "\n"); !strings.Contains(got, tt.wantLog) {
				t.Errorf("got log %q, want it to contain %q", got, tt.wantLog)
			}
		})
	}
}

// When the client resumes its session, it must not accept another one in its place.
func TestReconnectRejectsDifferentSession(t *testing.T) {
	// The first connection opens session 0x63 and breaks at the first getData. Later ones offer 0x1234.
	srv := &scriptedServer{
		handshake: handshakeFrame(validTimeoutMillis, 0x63, validPasswordLength),
		reply: func(xid, op int32) []byte {
			if op != opGetData {
				return nil
			}
			return rawFrame(0, nil)
		},
	}
	conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext})

	results := newRecorder[model.Result]()
	go func() { results.add(conn.Do(newCall(getOp("/a")))) }()

	wait.For(t, "the error about the session", func() bool {
		err := conn.State().Err
		return err != nil && strings.Contains(err.Error(), "asked for session 0x63")
	})
	wantError(t, "State", conn.State().Err, "asked for session 0x63, but the server opened 0x1234")

	// The call never gets a result from the wrong session, so it ends only when the Conn is closed.
	conn.Close()
	wantCodes(t, results.next(t, "the call's result"), "SESSIONEXPIRED")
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
