package server

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
)

// This file answers the requests that read the tree or the session. conn.dispatch calls read with the
// store's lock held, so a read and the watch that it sets are one atomic step.

func (c *conn) read(r *request) {
	s := c.store
	switch r.op {
	case OpMultiRead:
		body, code := c.multiRead(r.reads)
		c.reply(r.xid, s.zxid, code, func(b []byte) []byte { return append(b, body...) })
	case OpWhoAmI:
		c.reply(r.xid, s.zxid, OK, c.putIdentities)
	case OpGetEphemerals:
		paths := s.content.ephemeralsOf(c.caller.session)
		paths = slices.DeleteFunc(paths, func(p string) bool { return !strings.HasPrefix(p, r.path) })
		c.reply(r.xid, s.zxid, OK, func(b []byte) []byte { return putTexts(b, paths) })
	case OpSync:
		// A standalone server has no leader to catch up with.
		c.reply(r.xid, s.zxid, OK, func(b []byte) []byte { return putText(b, r.path) })
	case OpGetACL:
		c.getACL(r)
	default:
		c.readNode(r)
	}
}

// readNode answers a request for one znode's Stat, data or children. It sets the requested watch
// only if the read succeeds, or if it is an exists for a missing znode.
func (c *conn) readNode(r *request) {
	s := c.store
	n, code := s.read(c.caller, r.path)
	if r.op == OpExists && hasNUL(r.path) {
		code = BadArguments
	}

	watchable := code == OK || (code == NoNode && r.op == OpExists)
	if r.watch && watchable {
		bit := bitDataOnce
		if r.op == OpGetChildren || r.op == OpGetChildren2 {
			bit = bitChildOnce
		}
		if watchCode := s.addWatch(c, c.caller, r.path, bit); watchCode != OK {
			code = watchCode
		}
	}

	c.reply(r.xid, s.zxid, code, func(b []byte) []byte { return putNode(b, r.op, n) })
}

// putNode appends the result of reading n with the given operation.
func putNode(b []byte, op OpCode, n *znodes.Node) []byte {
	stat := statOf(n)
	switch op {
	case OpExists:
		return putStat(b, &stat)
	case OpGetData:
		return putStat(putBuffer(b, n.Data), &stat)
	case OpGetChildren:
		return putTexts(b, n.Names())
	case OpGetChildren2:
		return putStat(putTexts(b, n.Names()), &stat)
	case OpCountChildren:
		return putInt32(b, int32(n.Below()))
	}
	return b
}

func (c *conn) getACL(r *request) {
	s := c.store
	n := s.find(r.path)
	switch {
	case n == nil:
		c.reply(r.xid, s.zxid, NoNode, nil)
	case !s.may(c.caller, n.ACL, PermRead|PermAdmin):
		c.reply(r.xid, s.zxid, NoAuth, nil)
	default:
		entries := n.ACL.Entries
		stat := statOf(n)
		if !s.may(c.caller, n.ACL, PermAdmin) {
			entries = masked(entries)
		}
		c.reply(r.xid, s.zxid, OK, func(b []byte) []byte { return putStat(putACL(b, entries), &stat) })
	}
}

// multiRead returns the reply body for several reads from the same version of the tree. Each read
// can fail on its own, but the whole request is rejected if it exceeds one of the server's limits.
// ZooKeeper 3.8.8: FinalRequestProcessor.processRequest.
func (c *conn) multiRead(reads []readOp) ([]byte, Code) {
	if len(reads) > c.server.opt.MaxMultiReadOps {
		return nil, BadArguments
	}

	const typicalEntryBytes = 200 // a partition's state with its Stat
	b := make([]byte, 0, typicalEntryBytes*len(reads))
	resultBytes := 0
	for _, read := range reads {
		n, code := c.store.read(c.caller, read.path)
		if code != OK {
			b = putMultiError(b, code)
			continue
		}

		b = putMultiSuccess(b, read.op)
		start := len(b)
		b = putNode(b, read.op, n)

		// The limit counts the data, or else each name with its length.
		if read.op == OpGetData {
			resultBytes += len(n.Data)
		} else {
			const countBytes = 4
			resultBytes += len(b) - start - countBytes
		}
		if resultBytes > c.server.opt.MaxMultiReadBytes {
			return nil, BadArguments
		}
	}
	return putMultiEnd(b), OK
}

// putIdentities appends the reply to whoAmI, which omits the password hashes of digest identities.
func (c *conn) putIdentities(b []byte) []byte {
	b = putInt32(b, int32(len(c.caller.ids)))
	for _, id := range c.caller.ids {
		user := id.id
		if id.scheme == "digest" {
			user, _, _ = strings.Cut(user, ":")
		}
		b = putText(b, id.scheme)
		b = putText(b, user)
	}
	return b
}
