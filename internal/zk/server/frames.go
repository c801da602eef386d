package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Client and server exchange frames, each of which starts with its length as an int32. This file
// reads the client's frames, and queues the server's replies and watch events.

// The smallest and largest frames that the server accepts, in bytes. maxFrame is the default of
// ZooKeeper's jute.maxbuffer.
const (
	minFrame     = 8 // xid and operation
	maxFrame     = 0xfffff
	minHandshake = 28 // a connectRequest with an empty password
	maxHandshake = 1024
)

// Special values in the headers of replies and watch events.
const (
	xidWatchEvent = -1
	xidPing       = -2
	noZxid        = -1

	stateSyncConnected = 3 // the session state that a watch event reports
)

// frameBuffered reports whether the whole of the next request has already arrived.
func (c *conn) frameBuffered() bool {
	if c.in.Buffered() < lengthBytes {
		return false
	}
	head, _ := c.in.Peek(lengthBytes)
	length := int(int32(binary.BigEndian.Uint32(head)))
	return length >= minFrame && c.in.Buffered()-lengthBytes >= length
}

// readFrame reads a length and then that many bytes, reusing buf. The buffer grows only as bytes
// arrive, so a client can't make the server allocate memory by claiming a large length.
func readFrame(in io.Reader, buf []byte, minLength, maxLength int) ([]byte, error) {
	var head [lengthBytes]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return nil, err
	}
	length := int(int32(binary.BigEndian.Uint32(head[:])))
	if length < minLength || length > maxLength {
		return nil, fmt.Errorf("frame length %d is not between %d and %d", length, minLength, maxLength)
	}

	// Each step reads as many bytes as have arrived so far, or minStep if that is more.
	const minStep = 32 << 10
	buf = buf[:0]
	for len(buf) < length {
		have := len(buf)
		want := min(length, have+max(minStep, have))
		if cap(buf) < want {
			buf = append(make([]byte, 0, want), buf...)
		}
		buf = buf[:want]
		if _, err := io.ReadFull(in, buf[have:]); err != nil {
			return nil, errors.Join(io.ErrUnexpectedEOF, err)
		}
	}
	return buf, nil
}

// Notify queues a watch event for the client. The caller must hold the store's lock.
func (c *conn) Notify(e Event) {
	b := putReplyHeader(c.scratch[:0], xidWatchEvent, noZxid, OK)
	b = putInt32(b, int32(e.Type))
	b = putInt32(b, stateSyncConnected)
	b = putText(b, e.Path)
	c.scratch = b

	c.enqueue(b, uncountedFrame)
	if !c.executing {
		c.out.wakeWriter()
	}
}

// reply queues the reply to a request. If code is OK, it calls putBody to append the body; nil means
// that there is none. The caller must hold the store's lock.
func (c *conn) reply(xid int32, zxid int64, code Code, putBody func([]byte) []byte) {
	if c.dropReply {
		return
	}
	b := putReplyHeader(c.scratch[:0], xid, zxid, code)
	if code == OK && putBody != nil {
		b = putBody(b)
	}
	c.scratch = b
	if cap(b) > maxReusedBuffer {
		c.scratch = nil
	}

	kind := uncountedFrame
	if xid > 0 {
		kind = replyFrame
	}
	c.enqueue(b, kind)
}

// enqueue queues a frame, or closes the connection if the client has fallen too far behind.
func (c *conn) enqueue(b []byte, kind frameKind) {
	c.stats.sent.Add(1)
	c.server.stats.sent.Add(1)
	if err := c.out.add(b, kind); err != nil {
		c.closeNow("%v", err)
	}
}
