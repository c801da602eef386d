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
	"kstate/model"
)

// A DataDir is a Source that reconstructs a cluster at one point in time from ZooKeeper's snapshots
// and transaction logs.
type DataDir struct {
	Dir       *datadir.Dir
	Moment    datadir.Moment
	Asked     time.Time         // the day that a time of day was taken for; zero if none was given
	Anomalies []datadir.Anomaly // what is wrong with the data; see Unsure

	Given *config.Broker // may be nil

	Chroot string
	named  bool // the operator has named the chroot
	Roots  []string
	tree   *datadir.State
}

// OpenDataDir reads ZooKeeper's data directory (see datadir.Open) and reconstructs the tree as of
// the given zxid or time (see CheckMoment). An empty string selects the latest tree. If chroot is
// empty and the tree contains exactly one Kafka cluster, that cluster is used.
func OpenDataDir(dirs []userfile.Source, chroot, at string) (*DataDir, error) {
	dir, err := OpenData(dirs)
	if err != nil {
		return nil, err
	}
	p := &DataDir{Dir: dir, Chroot: strings.TrimRight(chroot, "/"), named: chroot != ""}
	if at == "" {
		p.tree, p.Anomalies, err = dir.AtEnd()
	} else {
		var m datadir.Moment
		if m, p.Asked, err = findMoment(dir, at); err != nil {
			return nil, err
		}
		p.tree, p.Anomalies, err = dir.At(m.Zxid)
	}
	if limit.Passed(err) {
		return nil, err
	} else if err != nil {
		return nil, Unknown(err)
	}
	p.tree.Tree.Walk("/", func(path string, n *znodes.Node) bool {
		err = cmp.Or(err, state.CheckLimits(path, n.Data))
		return err == nil
	})
	if err != nil {
		return nil, err
	}
	p.Moment = datadir.Moment{Zxid: p.tree.Zxid, Time: p.tree.Time}
	p.Roots = state.FindChroots(&p.tree.Tree)
	if strings.HasPrefix(p.Chroot, model.LabChrootPrefix) && p.tree.Tree.Find(p.Chroot) != nil { // the search skips labs
		p.Roots = append(p.Roots, p.Chroot)
	}
	if !p.named && len(p.Roots) == 1 {
		p.Chroot = p.Roots[0]
	}
	if p.named && p.tree.Tree.Find(max(p.Chroot, "/")) == nil {
		return nil, fmt.Errorf("%s has no znode %s%s", p, p.Chroot, p.Elsewhere())
	}
	return p, nil
}

// OpenData is like datadir.Open but wraps permission errors in an UnknownError.
func OpenData(dirs []userfile.Source) (*datadir.Dir, error) {
	dir, err := datadir.Open(dirs...)
	if errors.Is(err, fs.ErrPermission) {
		err = Unknown(err)
	}
	return dir, err
}

// Unsure returns the reasons that the reconstructed tree may differ from the cluster's actual state
// at the time. If there are any, no conclusion drawn from the tree is certain.
func (p *DataDir) Unsure() (why []string) {
	for _, d := range p.Anomalies {
		if d.AboutTree() {
			why = append(why, d.String())
		}
	}
	return why
}

func (p *DataDir) String() string { return fmt.Sprintf("%s at %s", p.Dir, p.Moment) }

// Elsewhere returns a suffix for chroot error messages that lists the Kafka clusters in the tree,
// or "" if there are none.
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

// Snapshot implements Source. If the extent is AllZnodes and the operator didn't specify a chroot,
// the snapshot includes other applications' znodes. ZooKeeper's own znodes are always omitted.
func (p *DataDir) Snapshot(_ context.Context, extent Extent) (*state.Snapshot, error) {
	if extent.Scope == ScopeController && !slices.Contains(p.Roots, p.Chroot) && len(p.Roots) > 0 {
		return nil, fmt.Errorf("%s has no cluster under %s%s: pass --chroot", p, max(p.Chroot, "/"), p.Elsewhere())
	}
	snap := state.SnapshotAt(asClientsSee(&p.tree.Tree), p.Chroot)
	if snap.Source = p.String(); p.named || extent.Scope != ScopeAll {
		snap.Outside = nil
	}
	// All these times come from the same clock, and there is no recheck to wait for.
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: p.Moment.Time, Watched: true}
	return snap.With(p.Given), nil
}

// asClientsSee returns a copy of stored without the data that only the server should see, namely
// ZooKeeper's own znodes, container markers and the password hashes in ACLs.
func asClientsSee(stored *znodes.Tree) znodes.Tree {
	t := stored.Fork()
	lists := map[*znodes.ACL]*znodes.ACL{}
	stored.Walk("/", func(path string, n *znodes.Node) bool {
		if lists[n.ACL] == nil {
			lists[n.ACL] = withoutHashes(n.ACL)
		}
		if owner, acl := datadir.Session(n), lists[n.ACL]; owner != n.Owner || acl != n.ACL {
			own := t.Edit(path)
			own.Owner, own.ACL = owner, acl
		}
		return true
	})
	t.Remove("/zookeeper")
	return t
}

// withoutHashes returns list with the password hashes removed from its digest entries. It returns
// list itself if there are none.
func withoutHashes(list *znodes.ACL) *znodes.ACL {
	isDigest := func(p znodes.Permission) bool { return p.Scheme == "digest" }
	if list == nil || !slices.ContainsFunc(list.Entries, isDigest) {
		return list
	}
	clean := &znodes.ACL{Entries: slices.Clone(list.Entries)}
	for i, p := range clean.Entries {
		if isDigest(p) {
			clean.Entries[i].ID, _, _ = strings.Cut(p.ID, ":")
		}
	}
	return clean
}
