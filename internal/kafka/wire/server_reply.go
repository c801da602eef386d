package wire

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file is the writing side of a serverConn. It waits for each request's reply in request order,
// encodes it and sends it to the client.

// A slot is a placeholder for one request's response.
type slot struct {
	reply  chan reply   // buffered, and filled at most once
	memory *reservation // nil unless the request is large
}

// A reply is the outcome of a client request: a localReply, a controllerReply or a rawReply.
type reply interface {
	writeTo(*serverConn) error
}

// A localReply is a response that the server built itself.
type localReply struct {
	call       *call
	response   kmsg.Response
	closeAfter bool // close the connection once the response is sent
}

func (r localReply) writeTo(sc *serverConn) error {
	return sc.writeResponse(r.response, r.call.correlationID)
}

// A controllerReply is the controller's reply, which still has to be converted to a response.
type controllerReply struct {
	pending        *pendingRequest
	fromController model.Response
}

func (r controllerReply) writeTo(sc *serverConn) error {
	c := r.pending.call
	response, ok := r.pending.api.toClient(c, r.fromController)
	if !ok {
		return fmt.Errorf("%s was answered with a %T", kmsg.NameForKey(c.request.Key()), r.fromController)
	}
	return sc.writeResponse(response, c.correlationID)
}

// A rawReply is an encoded frame without its length prefix: a broker's response or a raw SASL token.
type rawReply []byte

func (r rawReply) writeTo(sc *serverConn) error {
	return sc.writeFrame(withLengthPrefix(r), "a request that was passed on")
}

// write sends the responses in request order, until the connection is closed or must be closed.
func (sc *serverConn) write() error {
	for {
		var next slot
		select {
		case next = <-sc.slots:
		case <-sc.closing:
			return nil
		}

		var r reply
		select {
		case r = <-next.reply:
		case <-sc.closing:
			next.memory.free()
			return nil
		}

		err := r.writeTo(sc)
		next.memory.free()
		local, isLocal := r.(localReply)
		if err != nil || (isLocal && local.closeAfter) {
			return err
		}
		<-sc.unanswered
	}
}

func (sc *serverConn) writeResponse(response kmsg.Response, correlationID int32) error {
	frame, err := encodeResponse(response, correlationID)
	if err != nil {
		return err
	}
	return sc.writeFrame(frame, kmsg.NameForKey(response.Key()))
}

// writeFrame writes a frame that includes its length prefix. requestName is for the error message.
func (sc *serverConn) writeFrame(frame []byte, requestName string) error {
	if err := sc.conn.SetWriteDeadline(time.Now().Add(frameTimeout)); err != nil {
		return err
	}
	if _, err := sc.conn.Write(frame); err != nil {
		return fmt.Errorf("write the answer to %s: %w", requestName, err)
	}
	return nil
}
