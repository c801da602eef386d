//go:build real

package server

import (
	"fmt"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model/znode"
)

// TestRealDifferential runs many sequences of random steps on our server and on a real ZooKeeper, each
// through a diffPeer. These methods prepare a server for a sequence and clean up afterwards, so that
// both servers start the next one with the same znodes and the same zxid.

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
	const sessionTimeoutMillis = 10_000
	p.sessions = map[int64]string{}
	if err := p.adminCall(OpCreate, createBody(root, nil, Persistent)); err != nil {
		return err
	}
	for client := range p.clients {
		if err := p.openSession(client, sessionTimeoutMillis); err != nil {
			return err
		}
	}
	return nil
}

// endSequence closes the clients' sessions and undoes the sequence's changes.
func (p *diffPeer) endSequence(root string) error {
	for client := range p.clients {
		if err := p.closeClient(client); err != nil {
			return err
		}
	}

	// The sequence may have changed the ACLs of the built-in znodes.
	for _, path := range []string{"/", "/zookeeper", "/zookeeper/quota"} {
		if err := p.adminCall(OpSetACL, setACLBody(path, OpenACL, AnyVersion)); err != nil {
			return err
		}
	}
	return p.deleteAll(root)
}

// closeClient closes a client's session and connection. After a failed step, the connection may be
// missing or closed already, so only a server that doesn't reply in time counts as an error.
func (p *diffPeer) closeClient(client int) error {
	c := p.clients[client]
	if c == nil {
		return nil
	}
	defer c.conn.Close()

	if c.send(OpCloseSession, nil) != nil {
		return nil
	}
	if err := p.recordUntilReply(c, clientName(client), OpCloseSession); isTimeout(err) {
		return err
	}
	return nil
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
		if err := p.deleteAll(znode.ChildPath(path, name)); err != nil {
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
