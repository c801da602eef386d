package observe

// This file builds an Observer that has read testCluster (fixture_test.go), but whose event loop is
// not running. A test hands it changes with applyChanges, and so decides their exact order.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// A czxid is the ID of the transaction that created a znode. These are the ones in loadTestCluster.
const (
	loadedCzxid  = 10 // all but broker 2's registration
	broker2Epoch = 20 // a broker's epoch is the czxid of its registration
)

// connectionLost is the change with which a connection reports that it has begun to miss changes.
var connectionLost = zkwatch.Change{SyncStatus: zkwatch.Lost}

// newLoadedObserver returns an Observer that has read testCluster, but is not running.
func newLoadedObserver(t *testing.T) *Observer {
	t.Helper()
	o := New(Options{Conn: newIdleConn(t), Config: state.DefaultConfig()})
	loadTestCluster(o)
	return o
}

// newIdleConn returns a connection from which nothing is read. An Observer needs one to show its
// status in a frame.
func newIdleConn(t *testing.T) *zkwatch.Conn {
	t.Helper()
	live := &liveObserver{t: t}
	live.startServer(nil)
	live.connect()
	return live.conn
}

// loadTestCluster gives o the znodes of testCluster as its initial read.
func loadTestCluster(o *Observer) {
	for path, data := range testCluster {
		applyChanges(o, created(path, data, loadedCzxid))
	}
	applyChanges(o, created(broker2Path, testCluster[broker2Path], broker2Epoch), synced)
}

// updated returns the change that delivers new data for a znode that has kept its loadedCzxid.
func updated(path, data string) zkwatch.Change {
	stat := model.Stat{Czxid: loadedCzxid, Mzxid: broker2Epoch + 1, Version: 1}
	return zkwatch.Change{Path: path, Data: []byte(data), Stat: stat}
}

// whileDisconnected returns changes as they arrive after a lost connection, when their real order
// is unknown.
func whileDisconnected(changes ...zkwatch.Change) []zkwatch.Change {
	return slices.Concat([]zkwatch.Change{connectionLost}, changes, []zkwatch.Change{synced})
}
