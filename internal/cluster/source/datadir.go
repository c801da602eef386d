package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// DataDir is a cluster as ZooKeeper's own files show it, at one moment.
type DataDir struct {
	Dir       *datadir.Dir
	Moment    datadir.Moment
	Asked     time.Time         // the day that a time of day was taken for; zero if none was given
	Anomalies []datadir.Anomaly // what is wrong with the data; see Unsure

	Chroot string
	given  bool // the operator has named the chroot
	Roots  []string
	tree   *datadir.State
}

// OpenDataDir reads ZooKeeper's data directory; see datadir.Open. The tree is that of the moment
// at (see CheckMoment), or the last one if at is "". Without a chroot, the cluster is the
// only one in the tree.
func OpenDataDir(dirs []string, chroot, at string) (*DataDir, error) {
	dir, err := OpenData(dirs)
	if err != nil {
		return nil, err
	}
	p := &DataDir{Dir: dir, Chroot: strings.TrimRight(chroot, "/"), given: chroot != ""}
	if at == "" {
		p.tree, p.Anomalies, err = dir.AtEnd()
	} else {
		var m datadir.Moment
		if m, p.Asked, err = findMoment(dir, at); err != nil {
			return nil, err
		}
		p.tree, p.Anomalies, err = dir.At(m.Zxid)
	}
	if err != nil {
		return nil, Unknown(err)
	}
	p.Moment = datadir.Moment{Zxid: p.tree.Zxid, Time: p.tree.Time}
	p.Roots = clusterRoots(&p.tree.Tree)
	if !p.given && len(p.Roots) == 1 {
		p.Chroot = p.Roots[0]
	}
	if p.given && p.tree.Tree.Find(max(p.Chroot, "/")) == nil {
		return nil, fmt.Errorf("%s has no znode %s%s", p, p.Chroot, p.Elsewhere())
	}
	return p, nil
}

// OpenData opens ZooKeeper's data directory; see datadir.Open.
func OpenData(dirs []string) (*datadir.Dir, error) {
	dir, err := datadir.Open(dirs...)
	if errors.Is(err, fs.ErrPermission) {
		err = Unknown(err)
	}
	return dir, err
}

// Unsure lists why the tree may not be that of the cluster at the time. Then no answer about
// it is certain.
func (p *DataDir) Unsure() (why []string) {
	for _, d := range p.Anomalies {
		if d.AboutTree() {
			why = append(why, d.String())
		}
	}
	return why
}

func (p *DataDir) String() string { return fmt.Sprintf("%s at %s", p.Dir, p.Moment) }

// Elsewhere names the clusters in the tree, for an error about the chroot.
func (p *DataDir) Elsewhere() string {
	if len(p.Roots) == 0 {
		return ""
	}
	names := make([]string, len(p.Roots))
	for i, root := range p.Roots {
		names[i] = max(root, "/")
	}
	return "; there are Kafka trees under " + strings.Join(names, ", ")
}

// Survey implements Source.
func (p *DataDir) Survey(ctx context.Context) (*state.Cluster, error) {
	f, err := p.File(ctx, false)
	if err != nil {
		return nil, err
	}
	return state.ClusterOf(f), nil
}

// File implements Source. Without a chroot, all includes what other programs have in the
// tree. ZooKeeper's own znodes are left out.
func (p *DataDir) File(_ context.Context, all bool) (*state.File, error) {
	if !all && !slices.Contains(p.Roots, p.Chroot) && len(p.Roots) > 0 {
		return nil, fmt.Errorf("%s has no cluster under %s%s: give --chroot", p, max(p.Chroot, "/"), p.Elsewhere())
	}
	f := &state.File{Chroot: p.Chroot, Config: state.Infer(p.data())}
	from := "/"
	if p.given || !all {
		from = max(p.Chroot, "/")
	}
	p.tree.Tree.Walk(from, func(path string, n *znodes.Node) bool {
		if _, own := model.StripChroot("/zookeeper", path); !own {
			f.Znodes = append(f.Znodes, state.Znode{Path: path, Data: n.Data, Ephemeral: datadir.Session(n) != 0, Version: n.Version, Czxid: n.Czxid})
		}
		return true
	})
	slices.SortFunc(f.Znodes, func(a, b state.Znode) int { return strings.Compare(a.Path, b.Path) })
	return f, nil
}

// data yields the znodes of the cluster.
func (p *DataDir) data() iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		p.tree.Tree.Walk(max(p.Chroot, "/"), func(path string, n *znodes.Node) bool {
			path, _ = model.StripChroot(p.Chroot, path)
			return yield(path, n.Data)
		})
	}
}

// clusterRoots lists the chroots of the Kafka clusters in a tree; "" is none.
func clusterRoots(t *znodes.Tree) []string {
	var roots []string
	var look func(path string, n *znodes.Node)
	look = func(path string, n *znodes.Node) {
		if brokers := n.Child("brokers"); brokers != nil && (brokers.Child("ids") != nil || brokers.Child("topics") != nil) {
			roots = append(roots, path)
		}
		for name, child := range n.Children() {
			if child.Len() > 0 && (path != "" || name != "zookeeper") && name != "brokers" && name != "consumers" {
				look(path+"/"+name, child)
			}
		}
	}
	look("", t.Find("/"))
	return roots
}
