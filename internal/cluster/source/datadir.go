package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// A DataDir is a Source that reconstructs a cluster at one point in time from ZooKeeper's snapshots
// and transaction logs.
type DataDir struct {
	Dir          *datadir.Dir
	Moment       datadir.Moment    // the last transaction that the tree includes
	ResolvedTime time.Time         // the full time, if the operator gave only a time of day; otherwise zero
	Anomalies    []datadir.Anomaly // what is wrong with the data; see Caveats

	Given *config.Broker // the broker config that the operator supplied; may be nil

	Chroot      string   // the chroot of the selected cluster; "" for ZooKeeper's root
	chrootGiven bool     // the operator specified Chroot
	Roots       []string // the chroots of the Kafka clusters in the tree

	rebuilt *datadir.State // ZooKeeper's state at Moment
	asked   Moment         // the operator's --at; the zero value for the end of the logs
}

// OpenDataDir reads ZooKeeper's data directory (see datadir.Open) and reconstructs the tree as of
// the given zxid or time (see CheckMoment). An empty string selects the latest tree. If chroot is
// empty and the tree contains exactly one Kafka cluster, that cluster is used.
func OpenDataDir(dirs []userfile.Source, chroot, at string) (*DataDir, error) {
	dir, err := OpenData(dirs)
	if err != nil {
		return nil, err
	}

	p := &DataDir{Dir: dir, Chroot: strings.TrimRight(chroot, "/"), chrootGiven: chroot != ""}
	if err := p.rebuild(at); err != nil {
		return nil, err
	}
	if err := checkLimits(&p.rebuilt.Tree); err != nil {
		return nil, err
	}
	if err := p.selectCluster(); err != nil {
		return nil, err
	}
	return p, nil
}

// rebuild reconstructs ZooKeeper's state as of the given zxid or time, or its latest state if at is
// empty.
func (p *DataDir) rebuild(at string) error {
	var err error
	if at == "" {
		p.rebuilt, p.Anomalies, err = p.Dir.AtEnd()
	} else {
		var target datadir.Moment
		target, p.asked, err = findMoment(p.Dir, at)
		if err != nil {
			return err
		}
		if p.asked.Daily {
			p.ResolvedTime = p.asked.Time
		}
		p.rebuilt, p.Anomalies, err = p.Dir.At(target.Zxid)
	}

	// Exceeding one of kstate's limits is a definite error. Any other leaves the state unknown.
	if limit.Exceeded(err) {
		return err
	}
	if err != nil {
		return Unknown(err)
	}

	p.Moment = datadir.Moment{Zxid: p.rebuilt.Zxid, Time: p.rebuilt.Time}
	return nil
}

// checkLimits returns an error for the first znode in tree that exceeds kstate's limits.
func checkLimits(tree *znodes.Tree) error {
	var firstErr error
	tree.Walk("/", func(path string, n *znodes.Node) bool {
		firstErr = cmp.Or(firstErr, state.CheckLimits(path, n.Data))
		return firstErr == nil
	})
	return firstErr
}

// selectCluster finds the Kafka clusters in the tree. If the operator specified a chroot, it checks
// that the znode exists. Otherwise it selects the only cluster, if there is just one.
func (p *DataDir) selectCluster() error {
	tree := &p.rebuilt.Tree
	p.Roots = state.FindChroots(tree)

	// FindChroots skips kstate's own lab clusters, but the operator may ask for one by name.
	if strings.HasPrefix(p.Chroot, znode.LabChrootPrefix) && tree.Find(p.Chroot) != nil {
		p.Roots = append(p.Roots, p.Chroot)
	}

	if !p.chrootGiven && len(p.Roots) == 1 {
		p.Chroot = p.Roots[0]
	}
	if p.chrootGiven && tree.Find(chrootPath(p.Chroot)) == nil {
		return fmt.Errorf("%s has no znode %s%s", p, p.Chroot, p.ChrootHint())
	}
	return nil
}

// OpenData is like datadir.Open but wraps permission errors in an UnknownError.
func OpenData(dirs []userfile.Source) (*datadir.Dir, error) {
	dir, err := datadir.Open(dirs...)
	if errors.Is(err, fs.ErrPermission) {
		err = Unknown(err)
	}
	return dir, err
}

// Caveats returns the reasons that the reconstructed tree may differ from the cluster's actual state
// at the time. If there are any, no conclusion drawn from the tree is certain.
func (p *DataDir) Caveats() (why []string) {
	for _, anomaly := range p.Anomalies {
		if anomaly.AboutTree() {
			why = append(why, anomaly.String())
		}
	}
	return why
}

func (p *DataDir) String() string { return fmt.Sprintf("%s at %s", p.Dir, p.Moment) }

// ChrootHint returns a suffix for chroot error messages that lists the Kafka clusters in the tree,
// or "" if there are none.
func (p *DataDir) ChrootHint() string {
	if len(p.Roots) == 0 {
		return ""
	}

	names := make([]string, len(p.Roots))
	for i, root := range p.Roots {
		names[i] = chrootPath(root)
	}
	return "; there are Kafka trees under " + strings.Join(names, ", ")
}

// Snapshot implements Source. It returns everything under the chroot, regardless of the extent,
// except ZooKeeper's own znodes.
func (p *DataDir) Snapshot(context.Context, Extent) (*state.Snapshot, error) {
	clusterIsElsewhere := len(p.Roots) > 0 && !slices.Contains(p.Roots, p.Chroot)
	if clusterIsElsewhere {
		return nil, fmt.Errorf("%s has no cluster under %s%s: pass --chroot", p, chrootPath(p.Chroot), p.ChrootHint())
	}

	snap := state.SnapshotAt(asClientsSee(&p.rebuilt.Tree), p.Chroot)
	snap.Source = p.String()
	snap.Outside = nil
	snap.Timing = p.timing()
	return snap.With(p.Given), nil
}

// timing returns the Timing at the moment in question. Its times and those of the znodes all come from
// ZooKeeper's clock, so the age of pending work is known without watching the cluster.
func (p *DataDir) timing() state.Timing {
	t := state.Timing{Timeouts: state.DefaultTimeouts, Now: p.Moment.Time, Watched: true}
	if !p.asked.IsZxid {
		// The logs don't show how long ZooKeeper stayed as they leave it, so a broker's failure at
		// their end may be of any age.
		if p.Moment.Zxid >= p.Dir.Last.Zxid {
			return t
		}
		t.Now = max(t.Now, p.asked.Time.UnixMilli())
	}

	t.Departed = map[int32]int64{}
	for path, at := range p.rebuilt.Unregistered {
		inCluster, ok := znode.StripChroot(p.Chroot, path)
		ref := znode.ParsePath(inCluster)
		if ok && ref.Kind == znode.BrokerKind && p.rebuilt.Tree.Find(path) == nil {
			t.Departed[ref.Broker] = at
		}
	}
	return t
}
