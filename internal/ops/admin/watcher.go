package admin

import (
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A Watcher maintains an up-to-date view of the znodes that a plan changes.
type Watcher struct {
	mirror  *zkwatch.Mirror
	cluster *state.Cluster
}

// alwaysWatched lists the znodes that are watched for any plan, because a state.Cluster treats a
// znode that it has never received as missing.
var alwaysWatched = []string{
	znode.ControllerPath, znode.ControllerEpochPath, znode.BrokerIDsPath, znode.DeleteTopicsPath,
}

// Watch starts watching the znodes that p affects. No other mirror may be open on conn.
func Watch(conn *zkwatch.Conn, p *Plan) (*Watcher, error) {
	mirror, err := conn.Mirror(zkwatch.MirrorOptions{Paths: slices.Concat(alwaysWatched, p.Watch)})
	if err != nil {
		return nil, err
	}
	return &Watcher{mirror: mirror, cluster: state.NewCluster(state.DefaultConfig())}, nil
}

// Close stops watching.
func (w *Watcher) Close() { w.mirror.Close() }

// followerPollInterval is how often a Follower is polled when no znode has changed.
const followerPollInterval = 100 * time.Millisecond

// Follow polls f until the change has a result or stop is closed, calling report whenever the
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
		case changes, open := <-w.mirror.Changes():
			if !open {
				return last, w.mirror.Err()
			}
			for i := range changes {
				if change := &changes[i]; change.SyncStatus == zkwatch.NoSyncStatus {
					w.cluster.Apply(change.Znode())
				} else {
					synced = change.SyncStatus == zkwatch.Synced
				}
			}
		case <-ticker.C:
		}
		if !synced {
			continue
		}

		current := f.Poll(w.cluster, time.Now())
		if current.State != last.State || current.Text != last.Text {
			report(current)
		}
		if current.Result != Open {
			return current, nil
		}
		last = current
	}
}
