package source

import (
	"context"
	"errors"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// A Source provides snapshots of a cluster from a live ZooKeeper, a tree file or ZooKeeper's data
// directory. The snapshots include any broker config that the operator supplied.
type Source interface {
	// String returns the cluster's address, or the name of the file.
	String() string
	// Snapshot reads the cluster. Use Unreadable to check whether the result is complete enough.
	Snapshot(context.Context, Extent) (*state.Snapshot, error)
}

// A File is a Source for a saved snapshot, such as one written by kstate export.
type File struct{ Saved *state.Snapshot }

func (s File) String() string { return s.Saved.Source }

// Snapshot implements Source. It returns the whole file, regardless of the extent.
func (s File) Snapshot(context.Context, Extent) (*state.Snapshot, error) { return s.Saved, nil }

// Live is a Source for a cluster whose ZooKeeper is running. Each snapshot opens its own connection
// unless the source comes from InOneSession.
type Live struct {
	ZooKeeper zkwatch.Options
	Given     *config.Broker // the broker config that the operator supplied; may be nil

	// Brokers, if set, queries the brokers for each snapshot.
	Brokers *probe.Prober
	// OnUnasked is called if some brokers could not be queried. It must be set if Brokers is.
	OnUnasked func(why string)
	// OmitFruitless leaves the responses out of a snapshot if they show nothing. A file that is saved from
	// it is then like one of ZooKeeper alone.
	OmitFruitless bool
	// CallsRoll makes Brokers test that every broker responds if a KRaft controller is in charge. Without it,
	// the brokers of such a cluster aren't queried.
	CallsRoll bool

	sharedConn *zkwatch.Conn // set by InOneSession
}

// InOneSession returns a Source whose reads share one ZooKeeper connection, along with a function
// that closes the connection. Sources that need no connection are returned unchanged.
func InOneSession(ctx context.Context, from Source) (_ Source, end func(), err error) {
	live, ok := from.(Live)
	if !ok {
		return from, func() {}, nil
	}

	conn, err := Connect(ctx, live.ZooKeeper)
	if err != nil {
		return nil, nil, err
	}
	live.sharedConn = conn
	return live, conn.Close, nil
}

func (l Live) String() string {
	// An invalid address is reported by each attempt to read.
	address, _ := zkwatch.ParseServers(l.ZooKeeper.Servers)
	return address.String()
}

// Snapshot implements Source. If the brokers' responses about some topics raise a suspicion, it returns all topics.
func (l Live) Snapshot(ctx context.Context, extent Extent) (*state.Snapshot, error) {
	if l.Brokers != nil {
		extent = extent.ForQueries()
	}

	snap, err := l.read(ctx, extent)
	if errors.Is(err, probe.ErrNeedsAllTopics) {
		return l.read(ctx, Extent{Scope: extent.Scope})
	}
	return snap, err
}

func (l Live) read(ctx context.Context, extent Extent) (*state.Snapshot, error) {
	// This task is shown between the steps that report their own progress.
	task := progress.Begin(ctx, "reading the cluster", progress.Nothing)
	defer task.End()

	conn := l.sharedConn
	if conn == nil {
		var err error
		conn, err = l.connect(ctx, extent.Scope)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
	}

	// Even a new session may lag behind the leader, if it is one of ZooKeeper's local sessions.
	if err := conn.Sync(ctx); err != nil {
		return nil, Unknown(err)
	}

	ensemble := askEnsemble(ctx, conn)
	snap, err := ReadSnapshot(ctx, conn, extent)
	if err != nil {
		return nil, err
	}
	snap.Elections, err = countElections(ctx, conn, controllerOf(snap))
	if err != nil {
		return nil, err
	}
	if err := ReadACLs(ctx, conn, snap); err != nil {
		return nil, err
	}
	snap.Ensemble = <-ensemble

	return l.askBrokers(ctx, conn, snap.With(l.Given))
}

// connect opens a connection for one snapshot. The wider scope skips Connect's check for a wrong
// chroot, because somebody may want to export an empty cluster.
func (l Live) connect(ctx context.Context, scope Scope) (*zkwatch.Conn, error) {
	if scope == ScopeController {
		return Connect(ctx, l.ZooKeeper)
	}
	return Dial(ctx, l.ZooKeeper)
}

// askEnsemble queries the ZooKeeper servers in the background and returns a channel for the result.
// For a single server the channel yields nil, because granting a session already shows that the
// server is working.
func askEnsemble(ctx context.Context, conn *zkwatch.Conn) <-chan *model.Ensemble {
	answer := make(chan *model.Ensemble, 1)
	if conn.HasOtherServers() {
		go func() { answer <- conn.AskServers(ctx) }()
	} else {
		close(answer)
	}
	return answer
}
