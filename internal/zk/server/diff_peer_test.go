//go:build real

package server

import (
	"fmt"
	"slices"

	"kstate/internal/zk/jute"
)

// A diffPeer drives one of the two servers that TestRealDifferential compares. runStep executes a step
// (see diff_steps_test.go) and records what the clients received, as lines of text such as
//
//	client 0: sync at 17: "/s1"
//
// where 17 is the reply's zxid. The test compares the two servers' lines. Anything unexpected, such as a
// malformed frame, therefore becomes a line too. An error means that the step couldn't be completed.
type diffPeer struct {
	name  string
	addr  string
	admin *diffConn // sets up and cleans up each sequence
	zxid  int64     // the highest seen so far

	// The current sequence.
	clients  [diffClients]*diffConn
	sessions map[int64]string // for each session ID, a name that is the same on both servers

	// The outcome of the latest step.
	lines             []string // what the clients have received
	ownerDisconnected bool     // a wrong password has cost the session's owner its connection
}

func (p *diffPeer) record(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

// runStep executes a step in the sequence with the given root znode. Its outcome replaces that of the
// previous step.
func (p *diffPeer) runStep(s step, root string) error {
	p.lines = nil
	p.ownerDisconnected = false

	var err error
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
		return err
	}
	sortIfUnordered(s, p.lines)

	return p.collectEvents(s)
}

// collectEvents records the events that a step has caused. Each client pings the server, and the events
// arrive before the reply.
func (p *diffPeer) collectEvents(s step) error {
	for client, c := range p.clients {
		if err := c.sendPing(); err != nil {
			return fmt.Errorf("ping from client %d: %w", client, err)
		}
	}
	for client, c := range p.clients {
		firstNewLine := len(p.lines)
		if err := p.recordUntilReply(c, clientName(client), OpPing); err != nil {
			return fmt.Errorf("reply to the ping from client %d: %w", client, err)
		}
		sortIfUnordered(s, p.lines[firstNewLine:])
	}
	return nil
}

// sortIfUnordered sorts one client's lines if the step closes a session, because a server may delete
// the session's znodes in any order.
func sortIfUnordered(s step, lines []string) {
	if s.op == OpCloseSession {
		slices.Sort(lines)
	}
}

// runRequest sends a step's request and records the reply. If the server closes the connection, the
// client reconnects.
func (p *diffPeer) runRequest(s step, root string) error {
	c, who := p.clients[s.client], clientName(s.client)
	if err := c.send(s.op, s.body(root, p.zxid)); err != nil {
		return err
	}

	var err error
	if s.op == OpCheck {
		// ZooKeeper doesn't reply to a successful check, so send a ping to have something to wait for.
		if err := c.sendPing(); err != nil {
			return err
		}
		err = p.recordCheckAndPing(c, who)
	} else {
		err = p.recordUntilReply(c, who, s.op)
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
	case s.closesConnection():
		return p.reconnectAfter(s)
	}
	return nil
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

// recordUntilReply records frames up to and including the reply to the last request, whose opcode is op.
func (p *diffPeer) recordUntilReply(c *diffConn, who string, op OpCode) error {
	reply, err := p.awaitReply(c, who)
	if err != nil {
		return err
	}
	p.recordReply(c, who, op, reply)
	return nil
}

// recordCheckAndPing reads up to the reply to a ping that was sent after a check. It records the reply
// to the check, or that there was none.
func (p *diffPeer) recordCheckAndPing(c *diffConn, who string) error {
	first, err := p.awaitReply(c, who)
	if err != nil {
		return err
	}
	if first.xid == xidPing {
		p.record("%s: no reply to %v", who, OpCheck)
		return nil
	}
	p.recordReply(c, who, OpCheck, first)

	// Discard the reply to the ping. Anything else is unexpected, so record it.
	second, err := p.awaitReply(c, who)
	if err != nil {
		return err
	}
	if second.xid != xidPing {
		p.recordReply(c, who, OpCheck, second)
	}
	return nil
}

// awaitReply returns the next reply. It records the watch events and malformed frames that precede it.
func (p *diffPeer) awaitReply(c *diffConn, who string) (serverFrame, error) {
	for {
		raw, err := c.readFrame()
		if err != nil {
			return serverFrame{}, err
		}
		frame := decodeServerFrame(raw)
		p.zxid = max(p.zxid, frame.zxid)

		switch {
		case len(raw) < replyHeaderBytes:
			p.record("%s: a frame of %d bytes: %x", who, len(raw), raw)
		case frame.xid == xidWatchEvent:
			p.record("%s: %s", who, formatEvent(frame))
		default:
			return frame, nil
		}
	}
}

// recordReply records the reply to c's last request, whose opcode is op.
func (p *diffPeer) recordReply(c *diffConn, who string, op OpCode, reply serverFrame) {
	if reply.xid == xidPing {
		p.record("%s: pong at %d, code %d%s", who, reply.zxid, reply.code, formatRest(jute.NewDecoder(reply.body)))
		return
	}
	if reply.xid != c.xid {
		p.record("%s: xid %d after request %d", who, reply.xid, c.xid)
	}
	p.record("%s: %s", who, p.formatReply(op, reply))
}
