//go:build real

package server

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// This file has the connections of TestRealDifferential, and the administration of a server between
// two sequences of steps.

// A diffConn is one connection to a server. Unlike a rawClient, it returns errors instead of failing
// the test, because the two servers are driven from different goroutines.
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
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	return readFrame(c.conn, nil, 0, 1<<30)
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

// scratchPath is the znode that advanceZxid writes to.
const scratchPath = "/scratch"

// connectAdmin opens the admin connection. It belongs to the super user, so no ACL restricts it.
func (p *diffPeer) connectAdmin() error {
	var err error
	p.admin, err = p.dial(connectRequest{timeout: 20 * time.Second})
	if err != nil {
		return err
	}
	if err := p.adminCall(OpAuth, authBody("digest", superCredential)); err != nil {
		return err
	}
	return p.adminCall(OpCreate, createBody(scratchPath, nil, Persistent))
}

// adminCall sends a request that must succeed on the admin connection.
func (p *diffPeer) adminCall(op OpCode, body []byte) error {
	reply, err := p.admin.call(op, body)
	if err != nil {
		return err
	}
	p.zxid = max(p.zxid, reply.zxid)
	if reply.code != OK {
		return fmt.Errorf("%v on the admin connection: %v", op, reply.code)
	}
	return nil
}

// beginSequence creates the root znode of a sequence and connects its clients.
func (p *diffPeer) beginSequence(root string) error {
	p.sessions = map[int64]string{}
	if err := p.adminCall(OpCreate, createBody(root, nil, Persistent)); err != nil {
		return err
	}
	for client := range p.clients {
		if err := p.openSession(client, 10_000); err != nil {
			return err
		}
	}
	return nil
}

// endSequence closes the clients' sessions and undoes the sequence's changes.
func (p *diffPeer) endSequence(root string) error {
	for client, c := range p.clients {
		if c == nil {
			continue
		}
		// After a failed step, the connection may be closed already.
		if err := c.send(OpCloseSession, nil); err == nil {
			if err := p.recordUntilReply(c, clientName(client), OpCloseSession); isTimeout(err) {
				return err
			}
		}
		c.conn.Close()
	}

	// The sequence may have changed the ACLs of the built-in znodes.
	for _, path := range []string{"/", "/zookeeper", "/zookeeper/quota"} {
		if err := p.adminCall(OpSetACL, setACLBody(path, OpenACL, AnyVersion)); err != nil {
			return err
		}
	}
	return p.deleteAll(root)
}

// deleteAll deletes a znode and its descendants, if it still exists.
func (p *diffPeer) deleteAll(path string) error {
	reply, err := p.admin.call(OpGetChildren, readBody(path, noWatch))
	switch {
	case err != nil:
		return err
	case reply.code == NoNode:
		return nil
	case reply.code != OK:
		return fmt.Errorf("children of %q: %v", path, reply.code)
	}

	for _, name := range decodeSortedTexts(jute.NewDecoder(reply.body)) {
		if err := p.deleteAll(model.ChildPath(path, name)); err != nil {
			return err
		}
	}
	return p.adminCall(OpDelete, versionBody(path, AnyVersion))
}

// advanceZxid writes until the server has reached the given zxid. This realigns the two servers after
// a sequence in which they differed.
func (p *diffPeer) advanceZxid(zxid int64) error {
	for p.zxid < zxid {
		if err := p.adminCall(OpSetData, setDataBody(scratchPath, nil, AnyVersion)); err != nil {
			return err
		}
	}
	return nil
}
