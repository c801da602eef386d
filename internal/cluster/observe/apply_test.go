package observe

// These tests give znode changes directly to an Observer that is not running, so their order is
// exact. They start from testCluster (fixture_test.go). The last argument of created is the czxid.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// The czxids of the znodes in newLoadedObserver.
const (
	loadedCzxid  = 10 // all but broker 2's registration
	broker2Epoch = 20 // a broker's epoch is the czxid of its registration
)

// newLoadedObserver returns an Observer that has read testCluster, but is not running.
func newLoadedObserver(conn *zkwatch.Conn) *Observer {
	o := New(Options{Conn: conn, Config: state.DefaultConfig()})
	for path, data := range testCluster {
		applyChanges(o, created(path, data, loadedCzxid))
	}
	applyChanges(o, created(broker2Path, testCluster[broker2Path], broker2Epoch), synced)
	return o
}

// whileDisconnected returns changes as they arrive after a lost connection, when their real order
// is unknown.
func whileDisconnected(changes ...zkwatch.Change) []zkwatch.Change {
	return slices.Concat([]zkwatch.Change{{Mark: zkwatch.Lost}}, changes, []zkwatch.Change{synced})
}

func checkCzxids(t *testing.T, what string, got, want []int64) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got czxids %v, want %v", what, got, want)
	}
}

// A broker's departure shows only in the Pzxid of /brokers/ids. That must exceed the newest
// registration's czxid only if the departure is known to have come later.
func TestPzxidShowsWhetherBrokerLeftLast(t *testing.T) {
	conn := startObserver(t).conn
	const restartZxid = 30
	broker1Leaves := deleted(broker1Path)
	broker2Restarts := created(broker2Path, testCluster[broker2Path], restartZxid)

	tests := []struct {
		name         string
		changes      []zkwatch.Change
		wantLeftLast bool
	}{
		{name: "after the restart", changes: []zkwatch.Change{broker2Restarts, broker1Leaves}, wantLeftLast: true},
		{name: "before the restart", changes: []zkwatch.Change{broker1Leaves, broker2Restarts}},
		{name: "in an unknown order", changes: whileDisconnected(broker2Restarts, broker1Leaves)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(conn)

			o.apply(tt.changes)

			pzxid := o.tree.Find(model.BrokerIDsPath).Pzxid
			checkEqual(t, "Pzxid is later than the restart", pzxid > restartZxid, tt.wantLeftLast)
		})
	}
}

func TestObservedChangesRecordRemovedTopicsAndFailedDirs(t *testing.T) {
	conn := startObserver(t).conn
	const (
		dirEventPath     = "/log_dir_event_notification/log_dir_event_0000000000"
		broker2DirFailed = `{"version":1,"broker":2,"event":1}`
		// When a leader shrinks the ISR, the leader epoch stays the same. The controller increments it.
		shrunkByLeader = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	)
	controllerDropsBroker2 := created(state0Path, ledByBroker1Alone, loadedCzxid)
	leaderDropsBroker2 := created(state0Path, shrunkByLeader, loadedCzxid)

	tests := []struct {
		name              string
		changes           []zkwatch.Change
		wantRemovedTopics []int64
		wantFailedDirs    []int64
	}{
		{
			name:              "topic removed by hand",
			changes:           []zkwatch.Change{deleted(topicPath)},
			wantRemovedTopics: []int64{loadedCzxid},
		},
		{
			name:    "topic deleted on request",
			changes: []zkwatch.Change{created(deleteRequestPath, "", 30), deleted(topicPath)},
		},
		{
			name:    "topic gone after a lost connection",
			changes: whileDisconnected(deleted(topicPath)),
		},
		{
			name:           "log dir notification",
			changes:        []zkwatch.Change{created(dirEventPath, broker2DirFailed, 30), deleted(dirEventPath)},
			wantFailedDirs: []int64{broker2Epoch},
		},
		{
			name:    "notification from before the broker restarted",
			changes: []zkwatch.Change{created(dirEventPath, broker2DirFailed, broker2Epoch-5), deleted(dirEventPath)},
		},
		{
			name:           "unread notification, then the controller shrinks the ISR",
			changes:        []zkwatch.Change{deleted(dirEventPath), controllerDropsBroker2},
			wantFailedDirs: []int64{broker2Epoch},
		},
		{
			name:    "unread notification, then the leader drops a slow follower",
			changes: []zkwatch.Change{deleted(dirEventPath), leaderDropsBroker2},
		},
		{
			name:    "controlled shutdown",
			changes: []zkwatch.Change{controllerDropsBroker2},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(conn)

			o.apply(tt.changes)
			o.sendFrame() // publishes the observed changes

			got := o.ObservedChanges()
			checkCzxids(t, "RemovedTopics", got.RemovedTopics, tt.wantRemovedTopics)
			checkCzxids(t, "FailedDirs", got.FailedDirs, tt.wantFailedDirs)
		})
	}
}

func TestObservedChangesRecordHowDeletionEnded(t *testing.T) {
	conn := startObserver(t).conn
	const requestCzxid = 30
	request := created(deleteRequestPath, "", requestCzxid)

	tests := []struct {
		name         string
		changes      []zkwatch.Change
		wantDropped  []int64
		wantStranded []int64
	}{
		{
			name:    "finished",
			changes: []zkwatch.Change{request, deleted(topicPath), deleted(deleteRequestPath)},
		},
		{
			name:        "dropped",
			changes:     []zkwatch.Change{request, deleted(deleteRequestPath)},
			wantDropped: []int64{loadedCzxid},
		},
		{
			name:    "requested again",
			changes: []zkwatch.Change{request, deleted(deleteRequestPath), created(deleteRequestPath, "", 40)},
		},
		{
			name:         "removed while blocked",
			changes:      []zkwatch.Change{deleted(broker2Path), request, deleted(topicPath)},
			wantStranded: []int64{requestCzxid},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(conn)
			applyChanges(o, created("/controller", controllerIsBroker1, 25))

			o.apply(tt.changes)
			o.sendFrame() // publishes the observed changes

			got := o.ObservedChanges()
			checkCzxids(t, "DroppedDeletions", got.DroppedDeletions, tt.wantDropped)
			checkCzxids(t, "StrandedDeletions", got.StrandedDeletions, tt.wantStranded)
			if tt.wantStranded != nil {
				checkContains(t, "reason", o.deletions.followed["t"].Status().Why, "was blocked")
			}
		})
	}
}

// A fast deletion can finish before kstate reads its request, so that only the removals are seen.
func TestDeletionWithUnreadRequestIsReportedOnce(t *testing.T) {
	var states []string
	o := New(Options{Config: state.DefaultConfig(), Reported: func(e Event) {
		if e.Type == DeletionEvent {
			states = append(states, e.State)
		}
	}})
	topic := created(topicPath, `{"version":1,"partitions":{"0":[1]}}`, 5)
	topic.Stat.Mzxid = 5
	applyChanges(o, topic, synced)

	applyChanges(o, deleted(topicPath), deleted(deleteRequestPath), deleted(deleteRequestPath))

	if want := []string{"done"}; !slices.Equal(states, want) {
		t.Errorf("got deletion states %q, want %q", states, want)
	}
	checkEqual(t, "deletions still followed", len(o.deletions.followed), 0)
}
