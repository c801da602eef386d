package admin

import (
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A Watcher follows a plan after it has been written. It keeps an up-to-date view of the znodes that
// the plan changes, from which a Follower works out how far the change has got.
type Watcher struct {
	mirror  *zkwatch.Mirror // watches the znodes, and delivers their changes
	cluster *state.Cluster  // the result of the changes delivered so far
}

// alwaysWatched lists the znodes that are watched for any plan, because a state.Cluster treats a
// znode that it has never received as missing.
var alwaysWatched = []string{
	znode.ControllerPath, znode.ControllerEpochPath, znode.BrokerIDsPath, znode.DeleteTopicsPath,
}

// Watch starts watching the znodes that p affects. No other mirror may be open on conn.
func Watch(conn *zkwatch.Conn, p *Plan) (*Watcher, error) {
	mirror, err := conn.Mirror(zkwatch.MirrorOptions{Paths: slices.Concat(alwaysWatched, p.WatchedSubtrees)})
	if err != nil {
		return nil, err
	}
	return &Watcher{mirror: mirror, cluster: state.NewCluster(state.DefaultConfig())}, nil
}

// Close stops watching.
func (w *Watcher) Close() { w.mirror.Close() }

// followerPollInterval is how often a Follower is polled when no znode has changed.
const followerPollInterval = 100 * time.Millisecond

// Follow polls f until the change has ended or stop is closed, calling report whenever the
// progress changes. It returns the latest progress.
func (w *Watcher) Follow(f Follower, stop <-chan struct{}, report func(Progress)) (Progress, error) {
	ticker := time.NewTicker(followerPollInterval)
	defer ticker.Stop()

	last := Progress{State: "written", Text: "no effect yet"}
	synced := false // the mirror has caught up with ZooKeeper
	for {
		select {
		case <-stop:
			return last, nil
		case changes, ok := <-w.mirror.Changes():
			if !ok {
				return last, w.mirror.Err()
			}
			synced = w.applyChanges(changes, synced)
		case <-ticker.C:
		}
		if !synced {
			continue // w.cluster may be incomplete or stale
		}

		current := f.Poll(w.cluster, time.Now())
		if current.State != last.State || current.Text != last.Text {
			report(current)
		}
		if hasEnded := current.Result != Ongoing; hasEnded {
			return current, nil
		}
		last = current
	}
}

// applyChanges applies the mirror's changes to w.cluster, and reports whether the mirror is in sync
// with ZooKeeper after them. Each change holds either a znode or a new sync status.
func (w *Watcher) applyChanges(changes []zkwatch.Change, wasSynced bool) (synced bool) {
	synced = wasSynced
	for i := range changes {
		change := &changes[i]
		if change.SyncStatus == zkwatch.NoSyncStatus {
			w.cluster.Apply(change.Znode())
		} else {
			synced = change.SyncStatus == zkwatch.Synced
		}
	}
	return synced
}
