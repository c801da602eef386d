package zkwatch

import (
	"encoding/binary"
	"fmt"

	"kstate/model"
)

// A ProtocolError reports a frame that a healthy server would never send. Some malformed frames would make
// go-zookeeper panic or run out of memory, so the Conn closes the connection and reconnects.
type ProtocolError struct {
	Server string
	What   string
}

// Error returns a message with the server's address and the defect in the frame.
func (e *ProtocolError) Error() string {
	return fmt.Sprintf("ZooKeeper %s sent a broken frame: %s; closed the connection", e.Server, e.What)
}

// Size limits for the server's handshake response, in bytes. The session password must be short,
// because go-zookeeper sends it in a 256-byte buffer when it reconnects.
const (
	minHandshakeBytes = 36
	maxHandshakeBytes = 1024
	maxPasswordBytes  = 200
)

// A handshake is the server's response to a connect request.
type handshake struct {
	timeoutMillis int32
	session       int64 // 0 if the session that we asked for has expired
	readOnly      bool  // the server has no quorum
}

func parseHandshake(body []byte) (handshake, error) {
	d := decoder{b: body}
	d.int32() // protocol version
	h := handshake{timeoutMillis: d.int32(), session: d.int64()}
	password := d.buffer()
	h.readOnly = len(d.b) > 0 && d.bool() // old servers don't send it
	switch {
	case d.err != nil:
		return h, fmt.Errorf("the handshake has %w", d.err)
	case len(password) > maxPasswordBytes:
		return h, fmt.Errorf("the handshake has a password of %d bytes", len(password))
	case h.session != 0 && h.timeoutMillis <= 0:
		return h, fmt.Errorf("the handshake has a session timeout of %d ms", h.timeoutMillis)
	}
	return h, nil
}

// checkReply finds errors in a reply that go-zookeeper can't handle. The reply must have no
// error code. For a multi, it also returns the code of each entry.
func checkReply(op int32, body []byte) ([]model.Code, error) {
	d := decoder{b: body}
	var codes []model.Code
	switch op {
	case opGetData:
		d.buffer()
		d.stat()
	case opExists, opSetData:
		d.stat()
	case opGetChildren2:
		d.skipStrs()
		d.stat()
	case opCreate:
		d.strBytes()
	case opMulti:
		codes = checkMulti(&d)
	case opDelete, opClose:
	default:
		d.fail("an answer to operation %d, which kstate never sends", op)
	}
	if d.err != nil {
		return nil, malformedResponseError(op, d.err)
	}
	return codes, nil
}

func checkMulti(d *decoder) []model.Code {
	var codes []model.Code
	for d.err == nil {
		kind, done := d.int32(), d.bool()
		code := model.Code(d.int32())
		if done || d.err != nil {
			break
		}
		switch kind {
		case opError:
			code = model.Code(d.int32())
		case opCreate:
			d.strBytes()
		case opSetData:
			d.stat()
		case opCheck, opDelete:
		default:
			d.fail("an entry of type %d in a multi", kind)
		}
		codes = append(codes, code)
	}
	return codes
}

// An event is a watch notification from the server.
type watchEvent struct {
	kind model.WatchKind // 0 if it doesn't concern us, such as the end of a watch
	path string          // with the chroot
}

func parseEvent(body []byte) (watchEvent, error) {
	d := decoder{b: body}
	kind := d.int32()
	d.int32() // state
	ev := watchEvent{path: d.str()}
	if d.err != nil {
		return ev, fmt.Errorf("a watch event has %w", d.err)
	}
	if kind >= int32(model.NodeCreated) && kind <= int32(model.NodeChildrenChanged) {
		ev.kind = model.WatchKind(kind)
	}
	return ev, nil
}

// frameLength reads and checks the four bytes before a frame.
func frameLength(head []byte, first bool) (int, error) {
	n := int64(binary.BigEndian.Uint32(head))
	switch {
	case first && (n < minHandshakeBytes || n > maxHandshakeBytes):
		// The bytes may be text from another kind of server, so show them.
		return 0, fmt.Errorf("it begins with %[2]q, which would be a handshake of %[1]d bytes; is it a ZooKeeper?", n, head[:4])
	case n < replyHeaderSize:
		return 0, fmt.Errorf("it is %d bytes long, shorter than a header", n)
	case n > maxFrameBytes:
		return 0, fmt.Errorf("it is %d bytes long, more than the limit of %d", n, maxFrameBytes)
	}
	return int(n), nil
}

var opNames = map[int32]string{
	opCreate: "create", opDelete: "delete", opExists: "exists", opGetData: "getData", opSetData: "setData", opGetACL: "getACL",
	opGetChildren: "getChildren", opSync: "sync", opPing: "ping", opGetChildren2: "getChildren2", opCheck: "check",
	opMulti: "multi", opMultiRead: "multiRead", opAuth: "auth", opSASL: "sasl", opSetWatches: "setWatches", opAddWatch: "addWatch", opClose: "closeSession",
}

func opName(op int32) string {
	if n, ok := opNames[op]; ok {
		return n
	}
	return fmt.Sprintf("operation %d", op)
}

func malformedResponseError(op int32, err error) error {
	return fmt.Errorf("the answer to %s has %w", opName(op), err)
}
