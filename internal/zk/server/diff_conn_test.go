//go:build real

package server

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

// A diffConn is one of TestRealDifferential's connections to our server or to a real ZooKeeper. Unlike a
// rawClient, it returns errors instead of failing the test, because the two servers are driven from
// different goroutines.
type diffConn struct {
	conn net.Conn
	xid  int32 // of the last request

	// The server's response to the handshake.
	session int64
	passwd  []byte
	timeout int32 // in milliseconds
}

func (c *diffConn) writeFrame(frame []byte) error {
	c.conn.SetWriteDeadline(time.Now().Add(waitTimeout))
	_, err := c.conn.Write(withLength(frame))
	return err
}

func (c *diffConn) readFrame() ([]byte, error) {
	const minBytes, maxBytes = 0, 1 << 30
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	return readFrame(c.conn, nil, minBytes, maxBytes)
}

func (c *diffConn) send(op OpCode, body []byte) error {
	c.xid++
	return c.writeFrame(encodeRequest(c.xid, op, body))
}

func (c *diffConn) sendPing() error { return c.writeFrame(encodeRequest(xidPing, OpPing, nil)) }

// call sends a request and returns the next frame. The connection must have no watches.
func (c *diffConn) call(op OpCode, body []byte) (serverFrame, error) {
	if err := c.send(op, body); err != nil {
		return serverFrame{}, err
	}
	frame, err := c.readFrame()
	if err != nil {
		return serverFrame{}, err
	}
	if len(frame) < replyHeaderBytes {
		return serverFrame{}, fmt.Errorf("%v: the reply %x is too short", op, frame)
	}
	return decodeServerFrame(frame), nil
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// isClosed reports whether err means that the server has closed or reset the connection.
func isClosed(err error) bool {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return true
	}
	opErr, ok := errors.AsType[*net.OpError](err)
	return ok && !opErr.Timeout()
}
