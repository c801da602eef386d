package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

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
	// String is the cluster's address, or the name of the file.
	String() string
	// Snapshot reads the cluster. Ask Unreadable whether that is enough.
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
	Given     *config.Broker // may be nil
	Brokers   *probe.Prober  // nil if they are not to be asked
	// OnUnasked is told if some brokers could not be asked. It must be set if Brokers is.
	OnUnasked func(why string)

	conn *zkwatch.Conn // for all reads; may be nil
}

// InOneSession returns a Source whose reads share one ZooKeeper connection, along with a function
// that closes the connection. Sources that need no connection are returned unchanged.
func InOneSession(ctx context.Context, from Source) (_ Source, end func(), err error) {
	l, live := from.(Live)
	if !live {
		return from, func() {}, nil
	}
	if l.conn, err = Connect(ctx, l.ZooKeeper); err != nil {
		return nil, nil, err
	}
	return l, l.conn.Close, nil
}

func (l Live) String() string {
	address, _ := zkwatch.ParseServers(l.ZooKeeper.Servers) // if that fails, so does each read
	return address.String()
}

const (
	// electionPause is how long elections are counted. If no controller can start, there are
	// up to 200 in a second.
	electionPause = 100 * time.Millisecond
	// settledAfter is the age from which a controller counts as one that could start.
	settledAfter = time.Minute
)

// elections returns the number of controller elections since s was read. Unless the controller has
// been in place for a while, it first waits briefly to detect an election loop.
func elections(ctx context.Context, conn *zkwatch.Conn, s *state.Cluster) (int, error) {
	role, held := s.Znode(model.ControllerPath)
	if !held || time.Since(time.UnixMilli(role.Stat.Ctime)) < settledAfter {
		sleep(ctx, electionPause)
	}
	before, there := s.Znode(model.ControllerEpochPath)
	now, err := stats(conn, "count elections", model.ControllerEpochPath)
	if err != nil || !there || now[0].Code != model.CodeOK {
		return 0, err
	}
	return int(now[0].Stat.Version - before.Stat.Version), nil
}

// stats returns the Stat of each path, with a code of OK, NONODE or NOAUTH. Any other code results
// in an UnknownError.
func stats(conn *zkwatch.Conn, purpose string, paths ...string) ([]model.OpResult, error) {
	call := &model.Call{Purpose: purpose}
	for _, path := range paths {
		call.Ops = append(call.Ops, model.Op{Kind: model.OpExists, Path: path})
	}
	results := conn.Do(call).Ops
	for i := range results {
		if code := results[i].Code; code != model.CodeOK && code != model.CodeNoNode && code != model.CodeNoAuth {
			return nil, Unknown(cmp.Or(conn.GaveUp(), fmt.Errorf("ZooKeeper %s: cannot read %s: %s", conn.Address(), paths[i], code)))
		}
	}
	return results, nil
}

// Snapshot implements Source.
func (l Live) Snapshot(ctx context.Context, extent Extent) (*state.Snapshot, error) {
	connect := Connect
	if extent.Scope != ScopeController {
		connect = Dial // somebody may want to save an empty cluster, too
	}
	if l.Brokers != nil { // what they say is held against all topics
		extent = Extent{Scope: extent.Scope}
	}
	defer progress.Begin(ctx, "reading the cluster", progress.Nothing).End() // between the parts that count
	conn := l.conn
	if conn == nil {
		var err error
		if conn, err = connect(ctx, l.ZooKeeper); err != nil {
			return nil, err
		}
		defer conn.Close()
	}
	if err := conn.Sync(ctx); err != nil { // even a new session may be behind, if it is a local one
		return nil, Unknown(err)
	}
	ensemble := askEnsemble(ctx, conn)
	snap, err := ReadSnapshot(ctx, conn, extent)
	if err != nil {
		return nil, err
	}
	if snap.Elections, err = elections(ctx, conn, controllerOf(snap)); err != nil {
		return nil, err
	}
	if err := ReadACLs(ctx, conn, snap); err != nil {
		return nil, err
	}
	snap.Ensemble = <-ensemble
	return l.askBrokers(ctx, conn, snap.With(l.Given))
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

// Dial connects to ZooKeeper, giving up after the session timeout. It returns an error if there is
// no Kafka cluster under the chroot.
func Dial(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	task, onState := progress.Begin(ctx, "connecting to ZooKeeper", progress.Nothing), opt.OnState
	defer task.End()
	opt.OnState = func(s zkwatch.State) {
		if s.Err != nil { // or a wrong port would look like a slow server until the time is up
			task.Rename("connecting to ZooKeeper; last attempt: " + model.Printable(rootCause(s.Err).Error()))
		}
		if onState != nil {
			onState(s)
		}
	}
	limited, cancel := context.WithTimeout(ctx, cmp.Or(opt.SessionTimeout, zkwatch.DefaultSessionTimeout))
	defer cancel()
	conn, err := zkwatch.Dial(limited, opt)
	if err != nil {
		return nil, DialError(err)
	}
	if err := conn.RequireKafka(ctx); err != nil {
		conn.Close()
		if _, ok := errors.AsType[*zkwatch.NoKafkaError](err); ok {
			return nil, err
		}
		return nil, Unknown(err)
	}
	return conn, nil
}

// Connect is like Dial but also checks for a wrong chroot, which would otherwise look like a
// healthy, empty cluster. It returns an error if the chroot has no brokers or topics and there is a
// Kafka cluster under another chroot.
func Connect(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	conn, err := Dial(ctx, opt)
	if err != nil {
		return nil, err
	}
	if err := NotElsewhere(ctx, conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// NotElsewhere checks that conn is using the right chroot. It returns an error matching ErrWrongChroot if the
// chroot has no brokers or topics and there is a Kafka cluster under another chroot.
func NotElsewhere(ctx context.Context, conn *zkwatch.Conn) error {
	parents, err := stats(conn, "look for a cluster", model.BrokerIDsPath, model.TopicsPath)
	if err != nil {
		return err
	}
	for i := range parents {
		if parents[i].Stat.NumChildren > 0 {
			return nil
		}
	}
	candidates, err := conn.FindChroots(ctx)
	if err != nil {
		return Unknown(err)
	}
	own := max(conn.Address().Chroot, "/") // FindChroots uses / for no chroot
	others := slices.DeleteFunc(candidates, func(c string) bool { return c == own })
	if len(others) == 0 {
		return nil
	}
	return Tag(ErrWrongChroot, fmt.Errorf("ZooKeeper %s has no brokers and no topics here, but there are Kafka trees under %s: is the chroot wrong?",
		conn.Address(), strings.Join(others, ", ")))
}

// Unreadable returns an UnknownError if kstate lacks permission to read essential znodes, or if any
// read failed for another reason. The source argument identifies the cluster in the error message.
func Unreadable(source string, s *state.Cluster) error {
	for _, t := range s.ZnodeErrors() {
		if t.Failed {
			return Unknown(fmt.Errorf("%s: %s, so the answer is incomplete", source, t.Err))
		}
	}
	if s.Refused() {
		return Unknown(Tag(ErrNoPermission, fmt.Errorf("%s: no permission to read anything; perhaps only the brokers may read it", source)))
	}
	if blind := s.Coverage().Paths(state.Listings); len(blind) > 0 {
		return Unknown(Tag(ErrNoPermission, fmt.Errorf("%s: no permission to read %s, so the answer is incomplete", source, strings.Join(blind, ", "))))
	}
	return nil
}

// Doubtful returns an UnknownError if the znodes can't be trusted to show the cluster's state,
// because they are unreadable or are no longer being updated.
func Doubtful(source string, s *state.Cluster) error {
	if err := Unreadable(source, s); err != nil {
		return err
	}
	if why := s.Outdated(); why != "" {
		return Unknown(fmt.Errorf("%s: %s. Ask the brokers: kstate migrate status --bootstrap-server ... says how far the migration is", source, why))
	}
	return nil
}
