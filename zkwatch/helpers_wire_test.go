package zkwatch

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync/atomic"

	"kstate/model"
)

// This file builds raw ZooKeeper frames (see frame.go for the format), and has a server that sends them.

// A scriptedServer lets a test dictate the bytes of its responses. The script applies only to the
// first connection. Later ones get valid responses, which shows whether the client has recovered.
//
//	srv := &scriptedServer{handshake: []byte("HTTP/1.1 400 Bad Request")}
//	conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext})
type scriptedServer struct {
	handshake []byte    // the response to the connect request; nil for a valid one
	reply     replyFunc // the responses to later requests; nil for valid ones

	connections atomic.Int32
}

// A replyFunc returns the raw response to a request, or nil if it should get a valid response.
type replyFunc func(xid, op int32) []byte

// The fields of a scriptedServer's valid handshake.
const (
	validTimeoutMillis  = 2000
	validSessionID      = 0x1234
	validPasswordLength = 16
)

func (s *scriptedServer) dialContext(context.Context, string, string) (net.Conn, error) {
	clientEnd, serverEnd := net.Pipe()
	if s.connections.Add(1) == 1 {
		go serveScript(serverEnd, s.handshake, s.reply)
	} else {
		go serveScript(serverEnd, nil, nil)
	}
	return clientEnd, nil
}

func serveScript(conn net.Conn, handshake []byte, reply replyFunc) {
	defer conn.Close()

	if readFrame(conn) == nil {
		return
	}
	if handshake == nil {
		handshake = handshakeFrame(validTimeoutMillis, validSessionID, validPasswordLength)
	}
	if _, err := conn.Write(handshake); err != nil {
		return
	}

	for frame := readFrame(conn); frame != nil; frame = readFrame(conn) {
		request := decoder{b: frame[lengthSize:]}
		xid := request.int32()
		op := request.int32()

		var out []byte
		if reply != nil {
			out = reply(xid, op)
		}
		if out == nil {
			out = validReply(xid, op)
		}
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

// readFrame returns the next frame, including its length. It returns nil at the end of the stream,
// and for the "srvr" command that a slow Dial sends, which would be a length of 1.9 GB.
func readFrame(conn net.Conn) []byte {
	length := make([]byte, lengthSize)
	if _, err := io.ReadFull(conn, length); err != nil || string(length) == "srvr" {
		return nil
	}
	body := make([]byte, binary.BigEndian.Uint32(length))
	if _, err := io.ReadFull(conn, body); err != nil {
		return nil
	}
	return append(length, body...)
}

// rawFrame returns a frame that claims to have the given length, whatever the length of its body.
func rawFrame(length uint32, body []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, length), body...)
}

// handshakeFrame returns the response to a connect request.
func handshakeFrame(timeoutMillis int32, sessionID int64, passwordLength int) []byte {
	e := &encoder{b: make([]byte, lengthSize)}
	e.int32(0) // protocol version
	e.int32(timeoutMillis)
	e.int64(sessionID)
	e.bytes(make([]byte, passwordLength))
	return e.frame()
}

// replyFrame returns a response or a watch event. body may be nil.
func replyFrame(header replyHeader, body []byte) []byte {
	e := &encoder{b: make([]byte, lengthSize)}
	e.int32(header.xid)
	e.int64(header.zxid)
	e.int32(int32(header.code))
	e.b = append(e.b, body...)
	return e.frame()
}

// validReply returns a well-formed, successful response to a request of type op.
func validReply(xid, op int32) []byte {
	e := &encoder{}
	switch op {
	case opGetData:
		e.bytes([]byte("valid"))
		e.b = append(e.b, zeroStat...)
	case opExists, opSetData:
		e.b = append(e.b, zeroStat...)
	case opGetChildren2:
		e.strs([]string{"b", "a"})
		e.b = append(e.b, zeroStat...)
	case opCreate:
		e.str("/x")
	case opMulti: // two results, as for a fenced write
		e.b = append(e.b, resultHeader(opCheck, model.CodeOK)...)
		e.b = append(e.b, resultHeader(opCheck, model.CodeOK)...)
		e.multiEnd()
	case opMultiRead: // one result
		e.b = append(e.b, resultHeader(opGetData, model.CodeOK)...)
		e.bytes(nil)
		e.b = append(e.b, zeroStat...)
		e.multiEnd()
	}
	return replyFrame(replyHeader{xid: xid, zxid: 5}, e.b)
}

// zeroStat is an encoded Stat whose fields are all zero.
var zeroStat = make([]byte, statSize)

// resultHeader returns the header of one result in the response to a multi or multiRead.
func resultHeader(op int32, code model.Code) []byte {
	e := &encoder{}
	e.int32(op)
	e.bool(false) // not the end of the list
	e.int32(int32(code))
	return e.b
}

// Opcodes for creating a znode that kstate never sends.
const (
	opCreate2         = 15
	opCreateContainer = 19
	opCreateTTL       = 21
)

// requestBody returns the body of a request that writes to path. For a multi, the write is a
// setData. An op that doesn't create or set a znode gets the body of a delete.
func requestBody(op int32, path string) []byte {
	e := &encoder{}
	switch op {
	case opCreate, opCreate2, opCreateContainer, opCreateTTL:
		e.str(path)
		e.bytes([]byte("x"))
		e.int32(1)  // the number of ACL entries
		e.int32(31) // all permissions
		e.str("world")
		e.str("anyone")
		e.int32(0) // the flags of a persistent znode
	case opSetData:
		e.str(path)
		e.bytes([]byte("x"))
		e.int32(anyVersion)
	case opMulti:
		e.multiEntry(opSetData)
		e.b = append(e.b, requestBody(opSetData, path)...)
		e.multiEnd()
	default:
		e.str(path)
		e.int32(anyVersion)
	}
	return e.b
}
