package server

import (
	"testing"

	"kstate/internal/zk/jute"
)

// These tests check how clients set, restore and remove watches, and when their events arrive.
// They use the raw client of client_test.go, whose mustCall fails if an event precedes the reply.

// A client must not be able to read a change before it gets the event for that change.
func TestEventPrecedesReplyThatShowsChange(t *testing.T) {
	_, addr := startServer(t)
	writer := newClient(t, addr)
	reader := newClient(t, addr)
	reader.mustCall(OpCreate, createBody("/n", nil, Persistent))

	// In each round, a write races with a read.
	for oldVersion := range int32(200) {
		reader.mustCall(OpGetData, readBody("/n", withWatch))
		writeXid := writer.send(OpSetData, setDataBody("/n", nil, AnyVersion))
		readXid := reader.send(OpGetData, readBody("/n", noWatch))

		first := reader.receive()
		if first.xid == readXid {
			d := jute.NewDecoder(first.body)
			d.Buffer() // data
			if got := decodeStat(d).Version; got != oldVersion {
				t.Fatalf("read version %d before the event, want %d", got, oldVersion)
			}
			reader.wantEvents("NodeDataChanged /n")
		} else {
			checkEqual(t, "event before the reply", reader.decodeEvent(first), "NodeDataChanged /n")
			reader.wantReply(readXid)
		}
		writer.wantReply(writeXid)
	}
}

func TestExistsWatchesMissingZnodeButOtherReadsDoNot(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	client.wantError(NoNode, OpGetData, readBody("/n", withWatch))
	client.wantError(NoNode, OpGetChildren2, readBody("/n", withWatch))
	client.mustCall(OpCreate, createBody("/n", nil, Persistent))
	client.mustCall(OpDelete, versionBody("/n", AnyVersion))

	client.wantError(NoNode, OpExists, readBody("/n", withWatch))
	xid := client.send(OpCreate, createBody("/n", nil, Persistent))
	client.wantEvents("NodeCreated /n")
	client.wantReply(xid)
}

func TestSetWatchesSendsMissedEvents(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	for _, path := range []string{"/same", "/changed", "/gone", "/kids", "/kids-same", "/kids-gone"} {
		client.mustCall(OpCreate, createBody(path, nil, Persistent))
	}
	lastSeenZxid := client.call(OpPing, nil).zxid

	// The client will claim to have missed these changes.
	client.mustCall(OpSetData, setDataBody("/changed", nil, AnyVersion))
	client.mustCall(OpDelete, versionBody("/gone", AnyVersion))
	client.mustCall(OpDelete, versionBody("/kids-gone", AnyVersion))
	client.mustCall(OpCreate, createBody("/kids/k", nil, Persistent))
	client.mustCall(OpCreate, createBody("/appeared", nil, Persistent))

	client = client.reconnect(addr)
	dataWatches := []string{"/same", "/changed", "/gone"}
	existsWatches := []string{"/appeared", "/missing"}
	childWatches := []string{"/kids", "/kids-same", "/kids-gone"}
	xid := client.send(OpSetWatches, setWatchesBody(lastSeenZxid, dataWatches, existsWatches, childWatches))
	client.wantEvents(
		"NodeDataChanged /changed", "NodeDeleted /gone",
		"NodeCreated /appeared",
		"NodeChildrenChanged /kids", "NodeDeleted /kids-gone",
	)
	client.wantReply(xid)

	// The watches that missed nothing are set again. The one on /changed has been used up.
	xid = client.send(OpMulti, multiBody(
		rawRequest{OpSetData, setDataBody("/same", nil, AnyVersion)},
		rawRequest{OpCreate, createBody("/missing", nil, Persistent)},
		rawRequest{OpCreate, createBody("/kids-same/k", nil, Persistent)},
		rawRequest{OpSetData, setDataBody("/changed", nil, AnyVersion)},
	))
	client.wantEvents("NodeDataChanged /same", "NodeCreated /missing", "NodeChildrenChanged /kids-same")
	client.wantReply(xid)
	client.wantNoEvents()
}

func TestSetWatches2RestoresPersistentWatchesWithoutReplay(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpAddWatch, addWatchBody("/p", modePersistent))
	client.mustCall(OpAddWatch, addWatchBody("/r", modeRecursive))
	client = client.reconnect(addr)
	client.mustCall(OpCreate, createBody("/p", nil, Persistent))
	client.mustCall(OpCreate, createBody("/r", nil, Persistent))

	// No events come for the two creates.
	persistentWatches := []string{"/p"}
	recursiveWatches := []string{"/r"}
	client.mustCall(OpSetWatches2, setWatchesBody(0, nil, nil, nil, persistentWatches, recursiveWatches))

	xid := client.send(OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/p/k", nil, Persistent)},
		rawRequest{OpCreate, createBody("/r/k", nil, Persistent)},
	))
	client.wantEvents("NodeChildrenChanged /p", "NodeCreated /r/k")
	client.wantReply(xid)
}

func TestRemoveAndCheckWatches(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/n", nil, Persistent))
	childWatch := watcherTypeBody("/n", watcherTypeChildren)
	dataWatch := watcherTypeBody("/n", watcherTypeData)
	anyType := watcherTypeBody("/n", watcherTypeAny)
	client.wantError(NoWatcher, OpRemoveWatches, anyType)

	// Removing the child watch leaves the data watch.
	client.mustCall(OpGetData, readBody("/n", withWatch))
	client.mustCall(OpGetChildren, readBody("/n", withWatch))
	client.mustCall(OpCheckWatches, childWatch)
	client.mustCall(OpRemoveWatches, childWatch)
	client.wantError(NoWatcher, OpCheckWatches, childWatch)
	client.mustCall(OpCheckWatches, anyType)

	// Once the data watch is removed too, a write causes no event.
	client.mustCall(OpRemoveWatches, dataWatch)
	client.wantError(NoWatcher, OpCheckWatches, anyType)
	client.mustCall(OpSetData, setDataBody("/n", nil, AnyVersion))

	// A recursive watch can be removed in the same way.
	client.mustCall(OpAddWatch, addWatchBody("/n", modeRecursive))
	client.mustCall(OpRemoveWatches, anyType)
	client.mustCall(OpSetData, setDataBody("/n", nil, AnyVersion))
}

// As in ZooKeeper 3.8, checkWatches sees the watches of other clients, but removeWatches doesn't.
func TestCheckWatchesSeesOtherClients(t *testing.T) {
	const path = "/\x00" // none of these requests validates its path
	_, addr := startServer(t)
	newClient(t, addr).mustCall(OpAddWatch, addWatchBody(path, modeRecursive))

	other := newClient(t, addr)
	other.mustCall(OpCheckWatches, watcherTypeBody(path, watcherTypeAny))
	other.wantError(NoWatcher, OpRemoveWatches, watcherTypeBody(path, watcherTypeAny))
}

func TestWatchesEndWithTheirConnection(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpAddWatch, addWatchBody("/", modeRecursive))
	client.mustCall(OpGetChildren, readBody("/", withWatch))

	client = client.reconnect(addr)

	client.mustCall(OpCreate, createBody("/x", nil, Persistent))
	client.wantNoEvents()
	checkEqual(t, "watches", server.Store().stats().watches, 0)
}
