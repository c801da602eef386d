package app

import (
	"context"
	"fmt"
	"sync/atomic"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/zkwatch"
)

// snapshot returns a cluster as it is now. It reads nothing from ZooKeeper. With an error, the snapshot
// is nil or incomplete.
type snapshot func(context.Context) (*state.Snapshot, error)

// mirrored keeps a copy of a cluster's znodes until ctx ends. It has a read-only connection of its own,
// so that it never delays a controller.
func mirrored(ctx context.Context, opt zkwatch.Options, settings *config.Broker) (snapshot, func() model.Znodes) {
	type picture struct {
		tree  znodes.Tree
		state error
	}
	var last atomic.Pointer[picture]
	t, current := znodes.New(), analysis.ErrLoading
	take := func(changes ...zkwatch.Change) {
		defer func() { last.Store(&picture{t.Fork(), current}) }()
		for i := range changes {
			switch c := &changes[i]; c.Mark {
			case zkwatch.Synced:
				current = nil
			case zkwatch.Lost:
				current = fmt.Errorf("kstate is missing changes: %v", c.Err)
			default:
				t.Apply(new(c.Znode()))
			}
		}
	}
	take()
	go func() { take(zkwatch.Change{Mark: zkwatch.Lost, Err: mirror(ctx, opt, take)}) }()
	return func(context.Context) (*state.Snapshot, error) {
			p := *last.Load()
			return state.SnapshotOf(p.tree, settings), p.state
		}, func() model.Znodes {
			if p := last.Load(); p.state == nil {
				return &p.tree
			}
			return nil
		}
}

// mirror passes on the changes of a cluster, and returns why that has ended.
func mirror(ctx context.Context, opt zkwatch.Options, take func(...zkwatch.Change)) error {
	opt.Gate = zkwatch.ReadOnly()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	m, err := conn.Mirror(zkwatch.MirrorOptions{})
	if err != nil {
		return err
	}
	defer m.Close()
	for changes := range m.Changes() {
		take(changes...)
	}
	return m.Err()
}
