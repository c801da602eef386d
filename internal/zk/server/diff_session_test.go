//go:build real

package server

import (
	"fmt"
	"net"
	"slices"
	"time"

	"kstate/internal/zk/jute"
)

// These methods of diffPeer (diff_peer_test.go) open and resume the clients' sessions. What they
// record is compared between our server and a real ZooKeeper.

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
	p.record("handshake: version %d, timeout %d, has session %v, password length %d, length %d, malformed %v",
		protocolVersion, c.timeout, c.session != noSession, len(c.passwd), len(response), d.Err() != nil)
	return c, nil
}

// javaLikeClient is the client whose handshake has the optional read-only flag, as a Java client's does.
const javaLikeClient = 1

// dialClient is like dial, for one of the sequence's clients.
func (p *diffPeer) dialClient(client int, session int64, passwd []byte, timeoutMillis int32) (*diffConn, error) {
	return p.dial(connectRequest{
		timeout:     time.Duration(timeoutMillis) * time.Millisecond,
		session:     session,
		passwd:      passwd,
		hasReadOnly: client == javaLikeClient,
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

// tryWrongPassword tries to resume a client's session with a wrong password, and sets
// p.ownerDisconnected if that costs the client its connection.
func (p *diffPeer) tryWrongPassword(client int) error {
	owner := p.clients[client]
	wrongPasswd := slices.Clone(owner.passwd)
	wrongPasswd[0]++
	const timeoutMillis = 10_000
	c, err := p.dialClient(client, owner.session, wrongPasswd, timeoutMillis)
	if err != nil {
		return err
	}
	if err := p.waitForClose(c, "wrong password"); err != nil {
		return err
	}

	// A ping shows whether the owner still has its connection.
	err = owner.sendPing()
	if err == nil {
		_, err = owner.readFrame()
	}
	p.ownerDisconnected = err != nil
	if isTimeout(err) {
		return err
	}

	// Reconnect in either case, so that both servers continue from the same state.
	owner.conn.Close()
	return p.resumeSession(client)
}
