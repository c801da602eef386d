//go:build real

package server

import (
	"fmt"
	"slices"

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
	lines             []string // what the clients have received
	ownerDisconnected bool     // a wrong password has cost the session's owner its connection
}

func (p *diffPeer) record(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

// runStep executes a step in the sequence with the given root znode.
func (p *diffPeer) runStep(s step, root string) (lines []string, err error) {
	p.lines = nil
	p.ownerDisconnected = false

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
	if err := p.sendRequest(s, root); err != nil {
		return err
	}

	err := p.recordReply(s)
	switch {
	case isTimeout(err):
		return fmt.Errorf("no reply to %v within %v", s, waitTimeout)
	case isClosed(err):
		p.record("%s: closed", clientName(s.client))
		c.conn.Close()
		return p.resumeSession(s.client)
	case err != nil:
		return err
	case s.closesConnection():
		return p.reconnectAfter(s)
	}
	return nil
}

// sendRequest sends a step's request. ZooKeeper doesn't reply to a successful check, so a check is
// followed by a ping to have something to wait for.
func (p *diffPeer) sendRequest(s step, root string) error {
	c := p.clients[s.client]
	if err := c.send(s.op, s.body(root, p.zxid)); err != nil {
		return err
	}
	if s.op == OpCheck {
		return c.sendPing()
	}
	return nil
}

// recordReply records the reply to what sendRequest sent, or that there was none.
func (p *diffPeer) recordReply(s step) error {
	c := p.clients[s.client]
	who := clientName(s.client)
	replied, err := p.recordUntilReply(c, who, s.op)
	if err != nil {
		return err
	}
	if !replied {
		p.record("%s: no reply to %v", who, s.op)
		return nil
	}

	if s.op == OpCheck {
		_, err = p.recordUntilReply(c, who, OpCheck) // consumes the reply to the ping
	}
	return err
}

// reconnectAfter gives the client a new connection after a request that ends the old one.
func (p *diffPeer) reconnectAfter(s step) error {
	if err := p.waitForClose(p.clients[s.client], clientName(s.client)); err != nil {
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
