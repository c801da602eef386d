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

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// Source is a cluster that can be read: a live one, a saved tree, or one from ZooKeeper's
// data directory.
type Source interface {
	// String is the cluster's address, or the name of the file.
	String() string
	// Survey reads what a Survey shows. Ask Unreadable whether that is enough.
	Survey(context.Context) (*state.Cluster, error)
	// File reads the znodes that a controller needs or, with all, every znode.
	File(ctx context.Context, all bool) (*state.File, error)
}

// File is a tree that was saved, for example by kstate export.
type File struct {
	Name string
	Tree *state.File
}

func (s File) String() string { return s.Name }

// Survey implements Source.
func (s File) Survey(context.Context) (*state.Cluster, error) { return state.ClusterOf(s.Tree), nil }

// File implements Source. It always returns the whole file.
func (s File) File(context.Context, bool) (*state.File, error) { return s.Tree, nil }

// Live is a cluster whose ZooKeeper is running. Each read has a connection of its own.
type Live struct{ ZooKeeper zkwatch.Options }

func (l Live) String() string {
	address, _ := zkwatch.ParseServers(l.ZooKeeper.Servers) // if that fails, so does each read
	return address.String()
}

// Survey implements Source.
func (l Live) Survey(ctx context.Context) (*state.Cluster, error) {
	conn, err := Connect(ctx, l.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	znodes, err := conn.ReadTree(ctx, zkwatch.DefaultPaths(), nil)
	if err != nil {
		return nil, Unknown(err)
	}
	survey := state.NewCluster(state.Infer(dataOf(znodes)))
	for i := range znodes {
		survey.Apply(znodes[i].Model())
	}
	dual, err := DetectDualWrite(ctx, conn, survey)
	if err != nil {
		return nil, Unknown(err)
	}
	survey.SetDualWrite(dual)
	elected, err := elections(ctx, conn, survey)
	if err != nil {
		return nil, err
	}
	survey.NoteElections(elected)
	return survey, nil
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

// File implements Source.
func (l Live) File(ctx context.Context, all bool) (*state.File, error) {
	connect, paths := Connect, zkwatch.DefaultPaths()
	if all {
		connect, paths = Dial, nil // somebody may want to save an empty cluster, too
	}
	conn, err := connect(ctx, l.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	f, err := ReadFile(ctx, conn, paths, nil)
	if err == nil {
		err = ReadACLs(ctx, conn, f)
	}
	return f, err
}

// maxGuarded is for how many partitions without a leader the access control lists are read.
const maxGuarded = 100

// guardedParents are the znodes below which changes create others, with the same list.
var guardedParents = []string{model.AdminPath, model.DeleteTopicsPath, model.TopicsPath, model.ConfigTopicsPath}

// ReadACLs reads who may write the states of partitions without a leader (perhaps the controller
// may not), /controller, and the guardedParents. It leaves out lists that allow everything.
func ReadACLs(ctx context.Context, conn *zkwatch.Conn, f *state.File) error {
	up := map[int32]bool{}
	for i := range f.Znodes {
		if path, _ := model.StripChroot(f.Chroot, f.Znodes[i].Path); model.ParsePath(path).Kind == model.BrokerZnode {
			up[model.ParsePath(path).Broker] = true
		}
	}
	left := maxGuarded
	for i := range f.Znodes {
		z := &f.Znodes[i]
		path, _ := model.StripChroot(f.Chroot, z.Path)
		if kind := model.ParsePath(path).Kind; kind == model.PartitionStateZnode {
			l, present, err := model.DecodePartitionState(path, z.Data)
			if !present || err != nil || up[l.Leader] || left == 0 {
				continue
			}
			left--
		} else if kind != model.ControllerZnode && !slices.Contains(guardedParents, path) {
			continue
		}
		grants, err := conn.Grants(ctx, path)
		if err != nil {
			return Unknown(err)
		}
		if slices.Equal(grants, []zkwatch.Grant{{Scheme: "world", ID: "anyone", Perms: "rwcda"}}) {
			continue
		}
		for _, g := range grants {
			z.ACL = append(z.ACL, state.ACL{Scheme: g.Scheme, ID: g.ID, Perms: g.Perms})
		}
	}
	return nil
}

// ReadFile reads the subtrees at paths, or everything below the chroot if paths is nil.
// progress may be nil.
func ReadFile(ctx context.Context, conn *zkwatch.Conn, paths []string, progress func(zkwatch.Progress)) (*state.File, error) {
	znodes, err := conn.ReadTree(ctx, paths, progress)
	if err != nil {
		return nil, Unknown(err)
	}
	chroot := conn.Address().Chroot
	f := &state.File{Chroot: chroot, Config: state.Infer(dataOf(znodes)), Znodes: make([]state.Znode, len(znodes))}
	for i := range znodes {
		z := znodes[i].Model()
		f.Znodes[i] = state.Znode{Path: model.JoinChroot(chroot, z.Path), Data: z.Data, Ephemeral: z.Stat.EphemeralOwner != 0,
			Version: z.Stat.Version, Czxid: z.Stat.Czxid, Error: z.Err}
		if z.Err == model.CodeNoAuth.String() {
			f.Znodes[i].Error = "NoAuth" // tree files spell it this way
		}
	}
	if f.Config.DualWrite, err = DetectDualWrite(ctx, conn, controllerOf(znodes)); err != nil {
		return nil, Unknown(err)
	}
	return f, nil
}

// controllerOf is a survey that only knows the controller.
func controllerOf(znodes []zkwatch.Znode) *state.Cluster {
	s := state.NewCluster(state.DefaultConfig())
	for i := range znodes {
		if znodes[i].Path == model.ControllerPath {
			s.Apply(znodes[i].Model())
		}
	}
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
	limited, cancel := context.WithTimeout(ctx, cmp.Or(opt.SessionTimeout, zkwatch.DefaultSessionTimeout))
	defer cancel()
	conn, err := zkwatch.Dial(limited, opt)
	if err != nil {
		return nil, Unknown(err)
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
