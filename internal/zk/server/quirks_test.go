package server

import (
	"testing"

	"kstate/internal/util/cow"
	"kstate/internal/zk/jute"
)

// ZooKeeper 3.8.4 handles some unusual requests in surprising ways, and the server must do the same.
// TestRealDifferential compares the two directly. These tests need no real ZooKeeper, and use the
// raw client of client_test.go.

// countSweepable returns the number of containers and TTL znodes.
func countSweepable(server *Server) int { return cow.Len(&server.Store().content.sweepable) }

func TestCreateContainerIgnoresEphemeralFlag(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)

	client.mustCall(OpCreateContainer, createBody("/c", nil, Ephemeral))

	stat, code := server.Store().Exists("/c")
	checkEqual(t, "code of Exists", code, OK)
	checkEqual(t, "ephemeral owner", stat.EphemeralOwner, noSession)
	checkEqual(t, "containers", countSweepable(server), 1)

	// A TTL flag, however, is an error.
	client.wantError(BadArguments, OpCreateContainer, createBody("/c2", nil, PersistentTTL))
}

// In a multi, both the opcode and the flags of a create decide what kind of znode it makes.
func TestCreateInMultiWithMismatchedFlags(t *testing.T) {
	tests := []struct {
		name          string
		request       rawRequest
		wantReplyOp   OpCode
		wantSweepable int
	}{
		{
			name:          "create with container flag makes container",
			request:       rawRequest{OpCreate, createBody("/m4", nil, Container)},
			wantReplyOp:   OpCreate2,
			wantSweepable: 1,
		},
		{
			name:          "createContainer without flag makes container",
			request:       rawRequest{OpCreateContainer, createBody("/m0", nil, Persistent)},
			wantReplyOp:   OpCreate2,
			wantSweepable: 1,
		},
		{
			name:          "createTTL without flag makes ordinary znode",
			request:       rawRequest{OpCreateTTL, createTTLBody("/m1", Persistent, 1000)},
			wantReplyOp:   OpCreate,
			wantSweepable: 0,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			server, addr := startServer(t)

			reply := newClient(t, addr).mustCall(OpMulti, multiBody(tt.request))

			op, _ := decodeMultiHeader(jute.NewDecoder(reply.body))
			checkEqual(t, "opcode of the reply's entry", op, tt.wantReplyOp)
			checkEqual(t, "containers and TTL znodes", countSweepable(server), tt.wantSweepable)
		})
	}
}

func TestCreateInMultiWithInvalidFlags(t *testing.T) {
	const unknownFlags = 7
	_, addr := startServer(t)
	client := newClient(t, addr)

	// For a create, the whole multi is malformed. PersistentTTL is invalid because there is no TTL.
	for _, flags := range []int32{-1, unknownFlags, PersistentTTL} {
		client.wantError(MarshallingError, OpMulti, multiBody(rawRequest{OpCreate, createBody("/m", nil, flags)}))
	}

	// For a createTTL, the error is in its entry.
	reply := client.mustCall(OpMulti, multiBody(rawRequest{OpCreateTTL, createTTLBody("/m", unknownFlags, 1000)}))
	checkHex(t, "reply to createTTL", reply.body, hexBadArgumentsEntry+hexMultiEnd)
}

func TestExistsRejectsNULInPathButOtherReadsDoNot(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	client.wantError(BadArguments, OpExists, readBody("/\x00", noWatch))
	client.wantError(NoNode, OpGetData, readBody("/\x00", noWatch))
	client.wantError(NoNode, OpGetACL, pathBody("/\x00"))
	client.mustCall(OpSync, pathBody("/\x00"))
}

// Other malformed writes do consume a zxid.
func TestMalformedReconfigConsumesNoZxid(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)
	zxidBefore := server.Store().Zxid()

	reply := client.wantError(MarshallingError, OpReconfig, nil)

	checkEqual(t, "zxid of the reply", reply.zxid, zxidBefore)
}

func TestSASLReplyHasZxidZero(t *testing.T) {
	_, addr := startServer(t)

	reply := newClient(t, addr).mustCall(OpSASL, saslBody([]byte("token")))

	checkEqual(t, "zxid of the reply", reply.zxid, 0)
}

func TestSetWatchesIgnoresACLs(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)
	lastSeenZxid := server.Store().Zxid()
	client.mustCall(OpCreate, createACLBody("/secret", aclOf(PermAll, "ip", "10.0.0.1")))
	client.wantError(NoAuth, OpGetData, readBody("/secret", noWatch))

	paths := []string{"/secret"}
	xid := client.send(OpSetWatches, setWatchesBody(lastSeenZxid, paths, paths, paths))

	client.wantEvents("NodeDataChanged /secret", "NodeCreated /secret", "NodeChildrenChanged /secret")
	client.wantReply(xid)
}

// A recursive watch consists of a data watch and a child watch, which can be removed separately.
func TestRemovingHalfOfRecursiveWatch(t *testing.T) {
	_, addr := startServer(t)
	writer := newClient(t, addr)
	watcher := newClient(t, addr)
	watcher.mustCall(OpAddWatch, addWatchBody("/a", modeRecursive))

	// While any recursive watch exists, checkWatches visits ancestors and fails on a relative path.
	watcher.wantError(MarshallingError, OpCheckWatches, watcherTypeBody("a", watcherTypeAny))
	watcher.wantError(NoWatcher, OpCheckWatches, watcherTypeBody("", watcherTypeAny))

	// Without the data half, only deletions are reported.
	watcher.mustCall(OpRemoveWatches, watcherTypeBody("/a", watcherTypeData))
	writer.mustCall(OpCreate, createBody("/a", nil, Persistent))
	writer.mustCall(OpCreate, createBody("/a/b", nil, Persistent))
	writer.mustCall(OpSetData, setDataBody("/a/b", nil, AnyVersion))
	watcher.wantNoEvents()
	writer.mustCall(OpDelete, versionBody("/a/b", AnyVersion))
	watcher.wantEvents("NodeDeleted /a/b")

	// Without the child half too, no recursive watch is left, so the relative path is accepted.
	watcher.mustCall(OpRemoveWatches, watcherTypeBody("/a", watcherTypeChildren))
	watcher.wantError(NoWatcher, OpCheckWatches, watcherTypeBody("a", watcherTypeAny))
}
