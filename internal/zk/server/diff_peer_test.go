//go:build real

package server

import (
	"fmt"
	"net"
	"slices"
	"time"

	"kstate/internal/zk/jute"
)

// A diffPeer drives one of the two servers that TestRealDifferential compares. runStep executes a step
// (see diff_steps_test.go) and returns what the clients received, as lines of text.
type diffPeer struct {
	name  string
	addr  string
	admin *diffConn // sets up and cleans up each sequence
	zxid  int64     // the highest seen so far

	// The current sequence.
	clients  [diffClients]*diffConn
	sessions map[int64]string // for each session ID, a name that is the same on both servers

	// The current step.
	lines   []string // what the clients have received
	dropped bool     // a wrong password has cost the session's owner its connection
}

func (p *diffPeer) record(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

// runStep executes a step in the sequence with the given root znode.
func (p *diffPeer) runStep(s step, root string) (lines []string, err error) {
	p.lines = nil
	p.dropped = false

	switch s.kind {
	case stepRequest:
		err = p.runRequest(s, root)
	case stepReconnect:
		p.clients[s.client].conn.Close()
		err = p.resumeSession(s.client)
	case stepMove:
		err = p.moveSession(s.client)
	case stepWrongPassword:
		err = p.tryWrongPassword(s.client)
	}
	if err != nil {
		return p.lines, err
	}

	// A closed session's znodes may be deleted in any order.
	unordered := s.op == OpCloseSession
	if unordered {
		slices.Sort(p.lines)
	}
	err = p.collectEvents(unordered)
	return p.lines, err
}

// collectEvents pings the server from each client and records the events that precede the reply.
// If unordered is true, it sorts each client's lines.
func (p *diffPeer) collectEvents(unordered bool) error {
	for client, c := range p.clients {
		if err := c.sendPing(); err != nil {
			return fmt.Errorf("ping from client %d: %w", client, err)
		}
	}
	for client, c := range p.clients {
		start := len(p.lines)
		if _, err := p.recordUntilReply(c, clientName(client), OpPing); err != nil {
			return fmt.Errorf("reply to the ping from client %d: %w", client, err)
		}
		if unordered {
			slices.Sort(p.lines[start:])
		}
	}
	return nil
}

// runRequest sends a step's request and records the reply. If the server closes the connection, the
// client reconnects.
func (p *diffPeer) runRequest(s step, root string) error {
	c := p.clients[s.client]
	who := clientName(s.client)
	if err := c.send(s.op, s.body(root, p.zxid)); err != nil {
		return err
	}

	// ZooKeeper doesn't reply to a successful check, so follow it with a ping to have something to wait for.
	if s.op == OpCheck {
		if err := c.sendPing(); err != nil {
			return err
		}
	}
	replied, err := p.recordUntilReply(c, who, s.op)
	if err == nil {
		if !replied {
			p.record("%s: no reply to %v", who, s.op)
		} else if s.op == OpCheck {
			_, err = p.recordUntilReply(c, who, OpCheck) // consumes the reply to the ping
		}
	}

	switch {
	case isTimeout(err):
		return fmt.Errorf("no reply to %v within %v", s, waitTimeout)
	case isClosed(err):
		p.record("%s: closed", who)
		c.conn.Close()
		return p.resumeSession(s.client)
	case err != nil:
		return err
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

// recordUntilReply records frames up to and including the reply to the last request, whose opcode is
// op. If the reply to a later ping comes first, the request got no reply, and it returns false.
func (p *diffPeer) recordUntilReply(c *diffConn, who string, op OpCode) (replied bool, err error) {
	for {
		raw, err := c.readFrame()
		if err != nil {
			return false, err
		}
		frame := decodeServerFrame(raw)
		p.zxid = max(p.zxid, frame.zxid)

		switch {
		case len(raw) < replyHeaderBytes:
			p.record("%s: a frame of %d bytes: %x", who, len(raw), raw)
		case frame.xid == xidWatchEvent:
			p.record("%s: %s", who, formatEvent(frame))
		case frame.xid == xidPing && op != OpPing:
			return false, nil
		case frame.xid == xidPing:
			p.record("%s: pong at %d, code %d%s", who, frame.zxid, frame.code, formatRest(jute.NewDecoder(frame.body)))
			return true, nil
		default:
			if frame.xid != c.xid {
				p.record("%s: xid %d after request %d", who, frame.xid, c.xid)
			}
			p.record("%s: %s", who, p.formatReply(op, frame))
			return true, nil
		}
	}
}

// waitForClose waits until the server closes or resets the connection.
func (p *diffPeer) waitForClose(c *diffConn, who string) error {
	frame, err := c.readFrame()
	if isTimeout(err) {
		return fmt.Errorf("the connection of %s stays open", who)
	}
	if err == nil {
		p.record("%s: %x instead of the end", who, frame)
	}
	c.conn.Close()
	return nil
}

// dial connects, sends the handshake and records the response. It fills in the request's last zxid.
func (p *diffPeer) dial(request connectRequest) (*diffConn, error) {
	conn, err := net.Dial("tcp", p.addr)
	if err != nil {
		return nil, err
	}
	c := &diffConn{conn: conn}

	request.lastZxid = p.zxid
	if request.passwd == nil {
		request.passwd = make([]byte, passwdLen)
	}
	if err := c.writeFrame(encodeConnect(request)); err != nil {
		return nil, err
	}
	response, err := c.readFrame()
	if err != nil {
		return nil, err
	}

	d := jute.NewDecoder(response)
	protocolVersion := d.Int32()
	c.timeout = d.Int32()
	c.session = d.Int64()
	c.passwd = d.Buffer()
	p.record("handshake: version %d timeout %d session %v password of %d, %d bytes, bad %v",
		protocolVersion, c.timeout, c.session != noSession, len(c.passwd), len(response), d.Err() != nil)
	return c, nil
}

// dialClient is like dial. Client 1 sends the optional read-only flag, as Java clients do.
func (p *diffPeer) dialClient(client int, session int64, passwd []byte, timeoutMillis int32) (*diffConn, error) {
	return p.dial(connectRequest{
		timeout:     time.Duration(timeoutMillis) * time.Millisecond,
		session:     session,
		passwd:      passwd,
		hasReadOnly: client == 1,
	})
}

// openSession connects a client with a new session.
func (p *diffPeer) openSession(client int, timeoutMillis int32) error {
	c, err := p.dialClient(client, noSession, nil, timeoutMillis)
	if err != nil {
		return err
	}
	p.clients[client] = c
	p.sessions[c.session] = fmt.Sprintf("session-%d", len(p.sessions))
	return nil
}

// resumeSession gives a client a new connection in the same session.
func (p *diffPeer) resumeSession(client int) error {
	old := p.clients[client]
	c, err := p.dialClient(client, old.session, old.passwd, old.timeout)
	if err != nil {
		return err
	}
	if c.session != old.session {
		return fmt.Errorf("session 0x%x could not be resumed", old.session)
	}
	p.clients[client] = c
	return nil
}

// moveSession resumes a client's session and expects the server to close the old connection.
func (p *diffPeer) moveSession(client int) error {
	old := p.clients[client]
	if err := p.resumeSession(client); err != nil {
		return err
	}
	return p.waitForClose(old, clientName(client))
}

// tryWrongPassword tries to resume a client's session with a wrong password, and sets p.dropped if
// that costs the client its connection.
func (p *diffPeer) tryWrongPassword(client int) error {
	owner := p.clients[client]
	wrongPasswd := slices.Clone(owner.passwd)
	wrongPasswd[0]++
	c, err := p.dialClient(client, owner.session, wrongPasswd, 10_000)
	if err != nil {
		return err
	}
	if err := p.waitForClose(c, "wrong password"); err != nil {
		return err
	}

	err = owner.sendPing()
	if err == nil {
		_, err = owner.readFrame()
	}
	p.dropped = err != nil
	if isTimeout(err) {
		return err
	}

	// Reconnect in either case, so that both servers continue from the same state.
	owner.conn.Close()
	return p.resumeSession(client)
}
