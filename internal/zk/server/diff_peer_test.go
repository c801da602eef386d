//go:build real

package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// diffPeer is one of the two servers that the differential test compares, with the
// clients that a sequence has there. It turns everything that the clients receive into
// lines of text. The lines leave out what may differ: times, session ids and the order of
// children.
type diffPeer struct {
	name, addr string
	zxid       int64 // the highest seen so far
	admin      *diffConn
	clients    [diffClients]*diffConn
	sessions   map[int64]string // names for the session ids of this sequence, to compare ephemeralOwner
	lines      []string         // what was received in the current step
	dropped    bool             // somebody with a wrong password has made the client lose its connection
}

// diffConn is one connection, on which the test sends and reads single frames.
type diffConn struct {
	conn    net.Conn
	session int64
	passwd  []byte
	timeout int32
	xid     int32
}

func (p *diffPeer) record(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

// dial connects and sends the handshake. The password matters only with a session id.
// readOnly adds the optional last byte.
func (p *diffPeer) dial(id int64, passwd []byte, millis int32, readOnly bool) (*diffConn, error) {
	nc, err := net.Dial("tcp", p.addr)
	if err != nil {
		return nil, err
	}
	c := &diffConn{conn: nc}
	if passwd == nil {
		passwd = make([]byte, passwdLen)
	}
	hello := putBuffer(putInt64(putInt32(putInt64(putInt32(nil, 0), p.zxid), millis), id), passwd)
	if readOnly {
		hello = putBool(hello, false) // as Java does
	}
	if err := c.writeFrame(hello); err != nil {
		return nil, err
	}
	b, err := c.readFrame()
	if err != nil {
		return nil, err
	}
	d := jute.NewDecoder(b)
	version, timeout := d.Int32(), d.Int32()
	c.session, c.passwd, c.timeout = d.Int64(), d.Buffer(), timeout
	p.record("handshake: version %d timeout %d session %v password of %d, %d bytes, bad %v", version, timeout, c.session != 0, len(c.passwd), len(b), d.Err() != nil)
	return c, nil
}

func (c *diffConn) writeFrame(body []byte) error {
	c.conn.SetWriteDeadline(time.Now().Add(waitTimeout))
	_, err := c.conn.Write(append(putInt32(nil, int32(len(body))), body...))
	return err
}

func (c *diffConn) readFrame() ([]byte, error) {
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	return readFrame(c.conn, nil, 0, 1<<30)
}

func (c *diffConn) send(op OpCode, body []byte) error {
	c.xid++
	return c.writeFrame(append(putInt32(putInt32(nil, c.xid), int32(op)), body...))
}

// recordUntilReply reads frames until the reply to the last request arrives. If the answer to a
// later ping arrives first, there was no reply, and came is false.
func (p *diffPeer) recordUntilReply(c *diffConn, who string, op OpCode) (came bool, err error) {
	for {
		b, err := c.readFrame()
		if err != nil {
			return false, err
		}
		d := jute.NewDecoder(b)
		xid, zxid, code := d.Int32(), d.Int64(), Code(d.Int32())
		p.zxid = max(p.zxid, zxid)
		switch {
		case d.Err() != nil:
			p.record("%s: a frame of %d bytes: %x", who, len(b), b)
		case xid == -1:
			p.record("%s: event %v state %d %q, zxid %d code %d%s", who, model.WatchKind(d.Int32()), d.Int32(), d.NonNullText(), zxid, code, formatRest(d))
		case xid == -2:
			if op != OpPing {
				return false, nil
			}
			p.record("%s: pong at %d, code %d%s", who, zxid, code, formatRest(d))
			return true, nil
		default:
			if xid != c.xid {
				p.record("%s: xid %d after request %d", who, xid, c.xid)
			}
			if code == OK {
				p.record("%s: %v at %d: %s", who, op, zxid, p.formatResult(op, d)+formatRest(d))
			} else {
				p.record("%s: %v at %d: code %d%s", who, op, zxid, code, formatRest(d))
			}
			return true, nil
		}
	}
}

// sendsReadOnlyFlag reports whether a client sends the byte readOnly in its handshake.
func sendsReadOnlyFlag(client int) bool { return client == 1 }

// openSession connects a client with a new session.
func (p *diffPeer) openSession(client int, millis int32) error {
	c, err := p.dial(0, nil, millis, sendsReadOnlyFlag(client))
	if err != nil {
		return err
	}
	p.clients[client] = c
	p.sessions[c.session] = fmt.Sprintf("session-%d", len(p.sessions))
	return nil
}

// resumeSession connects a client again, in the session that it had.
func (p *diffPeer) resumeSession(client int) error {
	old := p.clients[client]
	c, err := p.dial(old.session, old.passwd, old.timeout, sendsReadOnlyFlag(client))
	if err != nil {
		return err
	}
	if c.session != old.session {
		return fmt.Errorf("%s: session 0x%x is not taken back", p.name, old.session)
	}
	p.clients[client] = c
	return nil
}

// waitForClose waits until the server closes the connection. A reset counts, too.
func (p *diffPeer) waitForClose(c *diffConn, who string) error {
	b, err := c.readFrame()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%s: the connection of %s stays open", p.name, who)
	}
	if err == nil {
		p.record("%s: %x instead of the end", who, b)
	}
	c.conn.Close()
	return nil
}

// runStep carries out a step, and then collects what the other clients have received.
func (p *diffPeer) runStep(s step, root string) (lines []string, err error) {
	p.lines, p.dropped = nil, false
	who := fmt.Sprintf("client %d", s.client)
	c := p.clients[s.client]
	switch s.kind {
	case stepReconnect:
		c.conn.Close()
		err = p.resumeSession(s.client)
	case stepMove:
		if err = p.resumeSession(s.client); err == nil {
			err = p.waitForClose(c, who)
		}
	case stepWrongPassword:
		err = p.tryWrongPassword(s.client)
	default:
		err = p.runRequest(c, s, root, who)
	}
	if err != nil {
		return p.lines, err
	}
	if s.op == OpCloseSession { // the znodes of a session may be deleted in any order
		slices.Sort(p.lines)
	}
	for i, other := range p.clients {
		if err := other.writeFrame(putInt32(putInt32(nil, -2), int32(OpPing))); err != nil {
			return p.lines, fmt.Errorf("%s: ping of client %d: %w", p.name, i, err)
		}
	}
	for i, other := range p.clients {
		before := len(p.lines)
		if _, err := p.recordUntilReply(other, fmt.Sprintf("client %d", i), OpPing); err != nil {
			return p.lines, fmt.Errorf("%s: pong of client %d: %w", p.name, i, err)
		}
		if s.op == OpCloseSession {
			slices.Sort(p.lines[before:])
		}
	}
	return p.lines, nil
}

func (p *diffPeer) runRequest(c *diffConn, s step, root, who string) error {
	if err := c.send(s.op, s.body(root, p.zxid)); err != nil {
		return err
	}
	if s.op == OpCheck { // ZooKeeper does not answer if it succeeds
		if err := c.writeFrame(putInt32(putInt32(nil, -2), int32(OpPing))); err != nil {
			return err
		}
	}
	came, err := p.recordUntilReply(c, who, s.op)
	switch {
	case err == nil && !came:
		p.record("%s: no reply to %v", who, s.op)
	case err == nil && s.op == OpCheck:
		_, err = p.recordUntilReply(c, who, OpCheck) // the pong
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%s: no answer to %v within %v", p.name, s, waitTimeout)
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) && !isReset(err) {
		return err
	}
	switch {
	case err != nil:
		p.record("%s: closed", who)
		c.conn.Close()
		return p.resumeSession(s.client)
	case !s.closesConnection():
		return nil
	}
	if err := p.waitForClose(c, who); err != nil {
		return err
	}
	if s.op == OpCloseSession {
		return p.openSession(s.client, s.timeoutMillis)
	}
	return p.resumeSession(s.client)
}

func isReset(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && !op.Timeout()
}

// tryWrongPassword connects to a client's session with a wrong password, and checks whether the
// client loses its connection.
func (p *diffPeer) tryWrongPassword(client int) error {
	own := p.clients[client]
	wrong := slices.Clone(own.passwd)
	wrong[0]++
	c, err := p.dial(own.session, wrong, 10_000, sendsReadOnlyFlag(client))
	if err != nil {
		return err
	}
	if err := p.waitForClose(c, "impostor"); err != nil {
		return err
	}
	err = own.writeFrame(putInt32(putInt32(nil, -2), int32(OpPing)))
	if err == nil {
		_, err = own.readFrame()
	}
	if p.dropped = err != nil; p.dropped && errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	own.conn.Close()
	return p.resumeSession(client)
}

// beginSequence creates a new root for a sequence and connects its clients.
func (p *diffPeer) beginSequence(root string) error {
	p.sessions = map[int64]string{}
	if err := p.adminCall(OpCreate, createBody(root, nil, 0)); err != nil {
		return err
	}
	for i := range p.clients {
		if err := p.openSession(i, 10_000); err != nil {
			return err
		}
	}
	return nil
}

// endSequence closes the clients' sessions and deletes the root with everything below it.
func (p *diffPeer) endSequence(root string) error {
	for i, c := range p.clients {
		if c == nil {
			continue
		}
		if err := c.send(OpCloseSession, nil); err == nil {
			_, err = p.recordUntilReply(c, fmt.Sprintf("client %d", i), OpCloseSession)
			if errors.Is(err, os.ErrDeadlineExceeded) {
				return err
			}
		}
		c.conn.Close()
	}
	for _, path := range []string{"/", "/zookeeper", "/zookeeper/quota"} { // the sequence may have changed their ACLs
		if err := p.adminCall(OpSetACL, setACLBody(path, OpenACL, AnyVersion)); err != nil {
			return err
		}
	}
	return p.deleteAll(root)
}

// deleteAll deletes a znode and everything below it. No ACL can prevent that, because the
// control connection belongs to the super user.
func (p *diffPeer) deleteAll(path string) error {
	if err := p.admin.send(OpGetChildren, readBody(path, false)); err != nil {
		return err
	}
	b, err := p.admin.readFrame()
	if err != nil {
		return err
	}
	switch code := Code(binary.BigEndian.Uint32(b[12:])); {
	case code == NoNode: // the sequence has deleted it
		return nil
	case code != OK:
		return fmt.Errorf("%s: children of %q: %v", p.name, path, code)
	}
	for _, name := range slices.Sorted(slices.Values(decodeTexts(jute.NewDecoder(b[16:])))) {
		if err := p.deleteAll(model.ChildPath(path, name)); err != nil {
			return err
		}
	}
	return p.adminCall(OpDelete, versionBody(path, AnyVersion))
}

// adminCall sends a request on the control connection. The request must succeed.
func (p *diffPeer) adminCall(op OpCode, body []byte) error {
	p.lines = nil
	if err := p.admin.send(op, body); err != nil {
		return err
	}
	b, err := p.admin.readFrame()
	if err != nil {
		return err
	}
	p.zxid = max(p.zxid, int64(binary.BigEndian.Uint64(b[4:])))
	if code := Code(binary.BigEndian.Uint32(b[12:])); code != OK {
		return fmt.Errorf("%s: %v of the test's own: %v", p.name, op, code)
	}
	return nil
}

// advanceZxid uses up zxids until the last one is the given one. That makes the two servers
// equal again after a sequence in which they differed.
func (p *diffPeer) advanceZxid(zxid int64) error {
	for p.zxid < zxid {
		if err := p.adminCall(OpSetData, setDataBody("/burnt", nil, AnyVersion)); err != nil {
			return err
		}
	}
	return nil
}
