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
	"kstate/model"
	"kstate/zkwatch"
)

// A snapshotFunc function returns the cluster's current state without reading from ZooKeeper. If it
// returns an error, the state is nil or incomplete.
type snapshotFunc func(context.Context) (*state.Snapshot, error)

// A mirror is a continuously updated in-memory copy of the znodes of a cluster that kstate controls.
type mirror struct {
	settings func() *config.Broker
	last     atomic.Pointer[mirrorState]

	mu      sync.Mutex
	decoded *state.Cluster
}

type mirrorState struct {
	tree znodes.Tree
	err  error // why it is not current
}

// startMirror follows a cluster until ctx ends. It has a read-only connection of its own, so that it never delays
// a controller. Without paths, it follows those that a controller reads.
func startMirror(ctx context.Context, opt zkwatch.Options, paths []string, settings func() *config.Broker) *mirror {
	m := &mirror{settings: settings, decoded: state.NewCluster(state.DefaultConfig())}
	t, stale := znodes.New(), analysis.ErrLoading
	apply := func(changes ...zkwatch.Change) {
		m.mu.Lock()
		defer m.mu.Unlock()
		for i := range changes {
			switch c := &changes[i]; c.Mark {
			case zkwatch.Synced:
				stale = nil
			case zkwatch.Lost:
				stale = fmt.Errorf("kstate is missing changes: %v", c.Err)
			default:
				t.ApplyWatched(new(c.Znode()), stale == nil)
				m.decoded.Apply(c.Znode())
			}
		}
		m.last.Store(&mirrorState{t.Fork(), stale})
	}
	apply()
	go func() { apply(zkwatch.Change{Mark: zkwatch.Lost, Err: watchChanges(ctx, opt, paths, apply)}) }()
	return m
}

func (m *mirror) snapshot(context.Context) (*state.Snapshot, error) {
	p := *m.last.Load()
	return state.SnapshotOf(p.tree, m.settings()), p.err
}

// znodes is nil unless they are current.
func (m *mirror) znodes() model.Znodes {
	if p := m.last.Load(); p.err == nil {
		return &p.tree
	}
	return nil
}

// currentCluster is nil unless it is current. The caller holds mu.
func (m *mirror) currentCluster() *state.Cluster {
	if m.last.Load().err != nil {
		return nil
	}
	return m.decoded
}

// watchChanges passes on the changes of a cluster, and returns why that has ended.
func watchChanges(ctx context.Context, opt zkwatch.Options, paths []string, take func(...zkwatch.Change)) error {
	opt.Gate = zkwatch.ReadOnly()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	m, err := conn.Mirror(zkwatch.MirrorOptions{Paths: paths})
	if err != nil {
		return err
	}
	defer m.Close()
	for changes := range m.Changes() {
		take(changes...)
	}
	return m.Err()
}
