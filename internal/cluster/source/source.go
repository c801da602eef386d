package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// Source is a cluster that can be read: a live one, a tree file, or one from ZooKeeper's
// data directory. What it returns has the settings that the operator has given.
type Source interface {
	// String is the cluster's address, or the name of the file.
	String() string
	// Snapshot reads the cluster. Ask Unreadable whether that is enough.
	Snapshot(context.Context, Extent) (*state.Snapshot, error)
	// Cluster is state.ClusterOf(Snapshot) for those who need no copy and no access control lists. It
	// may need less memory.
	Cluster(context.Context) (*state.Cluster, error)
}

// Extent says which znodes a snapshot must have.
type Extent uint8

const (
	ControllerZnodes Extent = iota // those that a controller needs
	AllZnodes
)

// File is a cluster that was saved, for example by kstate export.
type File struct{ Saved *state.Snapshot }

func (s File) String() string { return s.Saved.Source }

// Snapshot implements Source. It always has the whole file.
func (s File) Snapshot(context.Context, Extent) (*state.Snapshot, error) { return s.Saved, nil }

// Cluster implements Source.
func (s File) Cluster(context.Context) (*state.Cluster, error) { return state.ClusterOf(s.Saved), nil }

// Live is a cluster whose ZooKeeper is running. Each read has a connection of its own.
type Live struct {
	ZooKeeper zkwatch.Options
	Given     *config.Broker // may be nil
	Brokers   *probe.Prober  // nil if they are not to be asked
	// OnUnasked is told if some brokers could not be asked. It must be set if Brokers is.
	OnUnasked func(why string)
}

func (l Live) String() string {
	address, _ := zkwatch.ParseServers(l.ZooKeeper.Servers) // if that fails, so does each read
	return address.String()
}

// Cluster implements Source.
func (l Live) Cluster(ctx context.Context) (*state.Cluster, error) {
	if l.Brokers != nil {
		snap, err := l.Snapshot(ctx, ControllerZnodes)
		if err != nil {
			return nil, err
		}
		return state.ClusterOf(snap), nil
	}
	conn, err := Connect(ctx, l.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	s, err := ReadCluster(ctx, conn, l.Given)
	if err != nil {
		return nil, err
	}
	elected, err := elections(ctx, conn, s)
	if err != nil {
		return nil, err
	}
	s.NoteElections(elected)
	return s, nil
}

// ReadCluster reads the znodes that a controller needs, without building a tree of them. given may
// be nil.
func ReadCluster(ctx context.Context, conn *zkwatch.Conn, given *config.Broker) (*state.Cluster, error) {
	znodes, err := conn.ReadTree(ctx, zkwatch.DefaultPaths(), nil)
	if err != nil {
		return nil, Unknown(err)
	}
	s := state.NewCluster(state.Infer(dataOf(znodes)).With(given))
	for i := range znodes {
		s.Apply(znodes[i].Model())
	}
	dual, err := DetectDualWrite(ctx, conn, s)
	if err != nil {
		return nil, Unknown(err)
	}
	s.SetDualWrite(dual)
	return s, nil
}

const (
	// electionPause is how long elections are counted. If no controller can start, there are
	// up to 200 in a second.
	electionPause = 100 * time.Millisecond
	// settledAfter is the age from which a controller counts as one that could start.
	settledAfter = time.Minute
)

// elections counts the controllers that were elected since the tree was read. Unless there is
// an old one, it waits a moment for more.
func elections(ctx context.Context, conn *zkwatch.Conn, s *state.Cluster) (int, error) {
	role, held := s.Znode(model.ControllerPath)
	if !held || time.Since(time.UnixMilli(role.Stat.Ctime)) < settledAfter {
		select {
		case <-ctx.Done():
		case <-time.After(electionPause):
		}
	}
	before, there := s.Znode(model.ControllerEpochPath)
	now, err := stats(conn, "count elections", model.ControllerEpochPath)
	if err != nil || !there || now[0].Code != model.CodeOK {
		return 0, err
	}
	return int(now[0].Stat.Version - before.Stat.Version), nil
}

// stats reads the Stat of znodes. Each code is OK, NONODE or NOAUTH: any other one is an
// UnknownError.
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
	connect, paths := Connect, zkwatch.DefaultPaths()
	if extent == AllZnodes {
		connect, paths = Dial, nil // somebody may want to save an empty cluster, too
	}
	conn, err := connect(ctx, l.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	snap, err := ReadSnapshot(ctx, conn, paths, nil)
	if err != nil {
		return nil, err
	}
	if snap.Elections, err = elections(ctx, conn, controllerOf(snap)); err != nil {
		return nil, err
	}
	if err := ReadACLs(ctx, conn, snap); err != nil {
		return nil, err
	}
	return l.askBrokers(ctx, conn, snap.With(l.Given))
}

// maxGuarded is for how many partitions without a leader the access control lists are read.
const maxGuarded = 100

// guardedParents are the znodes below which changes create others, with the same list.
var guardedParents = []string{model.AdminPath, model.DeleteTopicsPath, model.TopicsPath, model.ConfigTopicsPath}

// ReadACLs reads who may write the states of partitions without a leader (perhaps the controller
// may not), /controller, and the guardedParents. It leaves out lists that allow everything.
func ReadACLs(ctx context.Context, conn *zkwatch.Conn, snap *state.Snapshot) error {
	for _, path := range slices.Concat(guardedParents, []string{model.ControllerPath}, leaderless(snap)) {
		if snap.Znodes.Find(path) == nil {
			continue
		}
		grants, err := conn.Grants(ctx, path)
		if err != nil {
			return Unknown(err)
		}
		if slices.Equal(grants, []zkwatch.Grant{{Scheme: "world", ID: "anyone", Perms: "rwcda"}}) {
			continue
		}
		var list []state.ACL
		for _, g := range grants {
			list = append(list, state.ACL(g))
		}
		snap.SetACL(path, list)
	}
	return nil
}

// leaderless lists the state znodes of the first maxGuarded partitions whose leader is not registered.
func leaderless(snap *state.Snapshot) (paths []string) {
	for z := range snap.Below(model.TopicsPath) {
		if model.ParsePath(z.Path).Kind != model.PartitionStateZnode {
			continue
		}
		l, present, err := model.DecodePartitionState(z.Path, z.Data)
		if !present || err != nil || snap.Znodes.Find(model.BrokerIDPath(l.Leader)) != nil {
			continue
		}
		if paths = append(paths, z.Path); len(paths) == maxGuarded {
			break
		}
	}
	return paths
}

// ReadSnapshot reads the subtrees at paths, or everything below the chroot if paths is nil.
// progress may be nil.
func ReadSnapshot(ctx context.Context, conn *zkwatch.Conn, paths []string, progress func(zkwatch.Progress)) (*state.Snapshot, error) {
	znodes, err := conn.ReadTree(ctx, paths, progress)
	if err != nil {
		return nil, Unknown(err)
	}
	snap := state.NewSnapshot(conn.Address().Chroot)
	for i := range znodes {
		z := znodes[i].Model()
		if z.Err == model.CodeNoAuth.String() {
			z.Err = "NoAuth" // tree files spell it this way
		}
		snap.Apply(z)
	}
	snap.Source, snap.Config = conn.Address().String(), state.InferTree(&snap.Znodes)
	if snap.Config.DualWrite, err = DetectDualWrite(ctx, conn, controllerOf(snap)); err != nil {
		return nil, Unknown(err)
	}
	return snap, nil
}

// controllerOf is a cluster that only knows the controller and its epoch.
func controllerOf(snap *state.Snapshot) *state.Cluster {
	s := state.NewCluster(snap.Config)
	s.Apply(snap.Znodes.Znode(model.ControllerPath))
	s.Apply(snap.Znodes.Znode(model.ControllerEpochPath))
	return s
}

// dataOf yields the paths and the data of znodes.
func dataOf(znodes []zkwatch.Znode) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for i := range znodes {
			if !yield(znodes[i].Path, znodes[i].Data) {
				return
			}
		}
	}
}

// Dial connects to a cluster, and gives up after the session timeout. It returns an error
// if there is no cluster under the chroot.
func Dial(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	defer progress.Begin(ctx, "connecting to ZooKeeper", progress.Nothing).End()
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

// Connect connects to a live cluster. If that has no brokers and no topics, but there are
// Kafka clusters under other chroots, it returns an error: otherwise a wrong chroot would
// look like a healthy, empty cluster.
func Connect(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	conn, err := Dial(ctx, opt)
	if err != nil {
		return nil, err
	}
	if err := notElsewhere(ctx, conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

func notElsewhere(ctx context.Context, conn *zkwatch.Conn) error {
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
	return fmt.Errorf("ZooKeeper %s has no brokers and no topics here, but there are Kafka trees under %s: is the chroot wrong?",
		conn.Address(), strings.Join(others, ", "))
}

// Unreadable returns an UnknownError if kstate has no permission to read what every answer
// needs, or if any read has failed for another reason. source is the name of the cluster.
func Unreadable(source string, s *state.Cluster) error {
	for _, t := range s.ZnodeErrors() {
		if t.Failed {
			return Unknown(fmt.Errorf("%s: %s, so the answer is incomplete", source, t.Err))
		}
	}
	if s.Refused() {
		return Unknown(fmt.Errorf("%s: no permission to read anything; perhaps only the brokers may read it", source))
	}
	if blind := s.UnreadableRoots(); len(blind) > 0 {
		return Unknown(fmt.Errorf("%s: no permission to read %s, so the answer is incomplete", source, strings.Join(blind, ", ")))
	}
	return nil
}

// Doubtful returns an UnknownError if the znodes don't show how the cluster is: kstate may not
// read them, or nobody keeps them up to date.
func Doubtful(source string, s *state.Cluster) error {
	if err := Unreadable(source, s); err != nil {
		return err
	}
	if why := s.Outdated(); why != "" {
		return Unknown(fmt.Errorf("%s: %s. Ask the brokers: kstate migrate status --bootstrap-server ... says how far the migration is", source, why))
	}
	return nil
}
