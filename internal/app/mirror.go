package app

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model/history"
	"kstate/zkwatch"
)

// A snapshotFunc returns the cluster's current state without reading from ZooKeeper. If it returns
// an error, the state is nil or incomplete.
type snapshotFunc func(context.Context) (*state.Snapshot, error)

// controllerPaths makes startMirror follow the znodes that a controller reads, which is the default
// of zkwatch.MirrorOptions.
var controllerPaths []string

// A mirror is a continuously updated in-memory copy of the znodes of a cluster that kstate controls.
// After each batch of changes, it publishes an immutable state that can be read without the lock.
type mirror struct {
	settings  func() *config.Broker
	published atomic.Pointer[mirrorState]

	mu       sync.Mutex
	working  mirrorState    // the state that changes are applied to
	decoded  *state.Cluster // the same znodes in decoded form
	lastZxid int64          // of the newest change to them
}

type mirrorState struct {
	tree znodes.Tree
	err  error // why tree is out of date; nil if it is current
}

// startMirror follows the znodes under paths until ctx ends. It has a read-only connection of its
// own, so that it never delays a controller.
func startMirror(ctx context.Context, opt zkwatch.Options, paths []string, settings func() *config.Broker) *mirror {
	m := &mirror{
		settings: settings,
		working:  mirrorState{tree: znodes.New(), err: analysis.ErrLoading},
		decoded:  state.NewCluster(state.DefaultConfig()),
	}
	m.apply() // publishes the empty tree

	go func() {
		err := m.watch(ctx, opt, paths)
		m.apply(zkwatch.Change{SyncStatus: zkwatch.Lost, Err: err})
	}()
	return m
}

// watch applies the cluster's changes for as long as they arrive, and returns why they have stopped.
func (m *mirror) watch(ctx context.Context, opt zkwatch.Options, paths []string) error {
	opt.Gate = zkwatch.ReadOnly()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })

	watcher, err := conn.Mirror(zkwatch.MirrorOptions{Paths: paths})
	if err != nil {
		return err
	}
	defer watcher.Close()
	for changes := range watcher.Changes() {
		m.apply(changes...)
	}
	return watcher.Err()
}

// apply applies a batch of changes and publishes the result.
func (m *mirror) apply(changes ...zkwatch.Change) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for i := range changes {
		change := &changes[i]
		switch change.SyncStatus {
		case zkwatch.Synced:
			m.working.err = nil
		case zkwatch.Lost:
			m.working.err = fmt.Errorf("kstate is missing changes: %v", change.Err)
		default:
			m.lastZxid = max(m.lastZxid, change.Stat.Mzxid)
			inOrder := m.working.err == nil
			m.working.tree.ApplyWatched(new(change.Znode()), inOrder)
			m.decoded.Apply(change.Znode())
		}
	}
	m.publish()
}

// publish makes the working state available to readers. The caller must hold m.mu.
func (m *mirror) publish() {
	m.published.Store(&mirrorState{tree: m.working.tree.Fork(), err: m.working.err})
}

// snapshot is the mirror's snapshotFunc.
func (m *mirror) snapshot(context.Context) (*state.Snapshot, error) {
	latest := *m.published.Load()
	return state.SnapshotOf(latest.tree, m.settings()), latest.err
}

// znodes returns the znodes, or nil if they are out of date.
func (m *mirror) znodes() history.Znodes {
	if latest := m.published.Load(); latest.err == nil {
		return &latest.tree
	}
	return nil
}

// currentCluster returns the decoded cluster, or nil if it is out of date. The caller must hold m.mu.
func (m *mirror) currentCluster() *state.Cluster {
	if m.published.Load().err != nil {
		return nil
	}
	return m.decoded
}
