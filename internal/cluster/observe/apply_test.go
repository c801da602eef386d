package observe

// Some events leave little or no trace in the znodes, so an Observer must note them as they happen.
// These tests hand changes to an Observer that has read testCluster: brokers 1 and 2, and a topic t on
// both (see loaded_observer_test.go).
//
// ObservedChanges identifies a topic, a broker or a request by the czxid of its znode, the transaction
// that created it. Unlike a name, a czxid is never reused.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// The czxids of the znodes that the tests refer to or create, oldest first.
const (
	topicCzxid      = loadedCzxid
	controllerCzxid = broker2Epoch + 5
	requestCzxid    = broker2Epoch + 10 // to delete t
	newRequestCzxid = broker2Epoch + 20
)

// The steps of a deletion of t.
var (
	deletionRequested = created(deleteRequestPath, "", requestCzxid)
	topicRemoved      = deleted(topicPath)
	requestRemoved    = deleted(deleteRequestPath)
)

func checkCzxids(t *testing.T, what string, got, want []int64) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got czxids %v, want %v", what, got, want)
	}
}

// A broker's departure shows only in the Pzxid of /brokers/ids, the last change to its children. That
// must exceed the newest registration's czxid only if the departure is known to have come later.
func TestPzxidShowsWhetherBrokerLeftLast(t *testing.T) {
	const restartZxid = broker2Epoch + 10
	broker1Leaves := deleted(broker1Path)
	broker2Restarts := created(broker2Path, testCluster[broker2Path], restartZxid)

	tests := []struct {
		name         string
		changes      []zkwatch.Change
		wantLeftLast bool
	}{
		{name: "after the restart", changes: []zkwatch.Change{broker2Restarts, broker1Leaves}, wantLeftLast: true},
		{name: "before the restart", changes: []zkwatch.Change{broker1Leaves, broker2Restarts}, wantLeftLast: false},
		{name: "in an unknown order", changes: whileDisconnected(broker2Restarts, broker1Leaves), wantLeftLast: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(t)

			applyChanges(o, tt.changes...)

			pzxid := o.tree.Find(znode.BrokerIDsPath).Pzxid
			checkEqual(t, "Pzxid is later than the restart", pzxid > restartZxid, tt.wantLeftLast)
		})
	}
}

func TestObservedChangesRecordRemovedTopicsAndFailedDirs(t *testing.T) {
	// Broker 2 reports a failed log directory in a notification, which the controller removes. If that
	// happens before kstate has read the notification, kstate sees only the removal.
	const (
		notificationPath = "/log_dir_event_notification/log_dir_event_0000000000"
		broker2DirFailed = `{"version":1,"broker":2,"event":1}`
	)
	notifiedSinceRestart := created(notificationPath, broker2DirFailed, broker2Epoch+10)
	notifiedBeforeRestart := created(notificationPath, broker2DirFailed, broker2Epoch-5)
	notificationRemoved := deleted(notificationPath)

	// When a leader shrinks the ISR, the leader epoch stays the same. The controller increments it.
	const shrunkByLeader = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	leaderDropsBroker2 := updated(state0Path, shrunkByLeader)
	controllerDropsBroker2 := updated(state0Path, ledByBroker1Alone)

	tests := []struct {
		name              string
		changes           []zkwatch.Change
		wantRemovedTopics []int64
		wantFailedDirs    []int64
	}{
		{
			name:              "topic removed by hand",
			changes:           []zkwatch.Change{topicRemoved},
			wantRemovedTopics: []int64{topicCzxid},
		},
		{
			name:    "topic deleted on request",
			changes: []zkwatch.Change{deletionRequested, topicRemoved},
		},
		{
			name:    "topic gone after a lost connection",
			changes: whileDisconnected(topicRemoved),
		},
		{
			name:           "log dir notification",
			changes:        []zkwatch.Change{notifiedSinceRestart, notificationRemoved},
			wantFailedDirs: []int64{broker2Epoch},
		},
		{
			name:    "notification from before the broker restarted",
			changes: []zkwatch.Change{notifiedBeforeRestart, notificationRemoved},
		},
		{
			name:           "unread notification, then the controller shrinks the ISR",
			changes:        []zkwatch.Change{notificationRemoved, controllerDropsBroker2},
			wantFailedDirs: []int64{broker2Epoch},
		},
		{
			name:    "unread notification, then the leader drops a slow follower",
			changes: []zkwatch.Change{notificationRemoved, leaderDropsBroker2},
		},
		{
			name:    "controlled shutdown",
			changes: []zkwatch.Change{controllerDropsBroker2},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(t)

			applyChanges(o, tt.changes...)
			o.sendFrame() // publishes the observed changes

			got := o.ObservedChanges()
			checkCzxids(t, "RemovedTopics", got.RemovedTopics, tt.wantRemovedTopics)
			checkCzxids(t, "FailedDirs", got.FailedDirs, tt.wantFailedDirs)
		})
	}
}

// A deletion is dropped if its request disappears at once, while the topic stays. Its request is
// stranded if somebody removes the topic by hand while the deletion is blocked.
func TestObservedChangesRecordHowDeletionEnded(t *testing.T) {
	requestedAgain := created(deleteRequestPath, "", newRequestCzxid)
	broker2Dies := deleted(broker2Path)

	tests := []struct {
		name         string
		changes      []zkwatch.Change
		wantDropped  []int64
		wantStranded []int64
	}{
		{
			name:    "finished",
			changes: []zkwatch.Change{deletionRequested, topicRemoved, requestRemoved},
		},
		{
			name:        "dropped",
			changes:     []zkwatch.Change{deletionRequested, requestRemoved},
			wantDropped: []int64{topicCzxid},
		},
		{
			name:    "requested again",
			changes: []zkwatch.Change{deletionRequested, requestRemoved, requestedAgain},
		},
		{
			name:         "removed while blocked",
			changes:      []zkwatch.Change{broker2Dies, deletionRequested, topicRemoved},
			wantStranded: []int64{requestCzxid},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := newLoadedObserver(t)
			applyChanges(o, created("/controller", controllerIsBroker1, controllerCzxid))

			applyChanges(o, tt.changes...)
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
	loadTestCluster(o)

	// A repetition must not count as another deletion, whether in the same batch or a later one.
	applyChanges(o, topicRemoved, requestRemoved, requestRemoved)
	applyChanges(o, requestRemoved)

	if want := []string{"done"}; !slices.Equal(states, want) {
		t.Errorf("got deletion states %q, want %q", states, want)
	}
	checkEqual(t, "deletions still followed", len(o.deletions.followed), 0)
}
