package observe

// A gap is the time from the loss of the connection (zkwatch.Lost) until the missed changes have all
// been read (zkwatch.Synced). These tests check how an Observer presents those changes. They
// start from testCluster (fixture_test.go), where broker 1 leads t-0 and the controller epoch is 3.
// An episode is an entry in the dashboard's history: a cause, and the records of what followed from it.

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// Frames show the old cluster until all missed changes have been read. The history then sums them
// up in one episode.
func TestMissedChangesAreAppliedTogether(t *testing.T) {
	t.Parallel()
	tp := model.TP("t", 0)
	var events []Event
	o := New(Options{
		Conn:     newIdleConn(t),
		Config:   state.DefaultConfig(),
		Reported: func(e Event) { events = append(events, e) },
	})
	loadTestCluster(o)
	events = nil // ignore those of the first read

	// The connection is lost, a minute after ZooKeeper's last response.
	lastHeard := time.Now().Add(-time.Minute).UnixMilli()
	loseConnectionSince(o, lastHeard)

	// The first missed change arrives, but is not shown yet.
	applyChanges(o, updated(state0Path, ledByBroker2Alone))
	during := o.frame()
	checkEqual(t, "Connected during the gap", during.Connection.Connected, false)
	checkEqual(t, "Since during the gap", during.Connection.Since, lastHeard)
	checkEqual(t, "leader during the gap", during.View.Partition(tp).Leader(), 1)

	// The second one ends the gap.
	applyChanges(o, deleted(broker1Path), synced)
	after := o.frame()
	checkEqual(t, "Connected after the gap", after.Connection.Connected, true)
	checkEqual(t, "leader after the gap", after.View.Partition(tp).Leader(), 2)

	checkHistoryOfGap(t, &after, lastHeard)
	checkEventsOfGap(t, events, lastHeard)
}

// checkHistoryOfGap checks that the history has one episode for the loss of the connection, and one for
// the reconnection with both missed changes.
func checkHistoryOfGap(t *testing.T, f *frame.Frame, lastHeard int64) {
	episodes := f.History.Episodes
	if episodes.Len() != 2 {
		t.Fatalf("got %d episodes, want 2", episodes.Len())
	}
	checkEqual(t, "time of the loss", episodes.At(0).At, lastHeard)

	reconnection := episodes.At(1)
	records := reconnection.Last - reconnection.First + 1 // both ends are inclusive
	checkEqual(t, "records of the reconnection (the summary and both changes)", records, 3)
	const wantSummary = "broker 1 went down, the state of 1 partition changed"
	if got := reconnection.Input.String(); !strings.HasSuffix(got, wantSummary) {
		t.Errorf("got summary %q, want it to end with %q", got, wantSummary)
	}
}

// checkEventsOfGap checks that the gap and its changes are reported, and that no event claims an exact
// time: each may have happened at any point since lastHeard.
func checkEventsOfGap(t *testing.T, events []Event, lastHeard int64) {
	var reported []string
	for _, e := range events {
		checkEqual(t, "Since of the "+e.Type+" event", e.Since, lastHeard)
		reported = append(reported, e.Type+" "+e.What)
	}
	for _, want := range []string{"connection lost", "znode changed", "znode deleted", "connection synced"} {
		if !slices.Contains(reported, want) {
			t.Errorf("got events %q, want them to include %q", reported, want)
		}
	}
}

// loseConnectionSince begins a gap. ZooKeeper last responded at lastHeard, in Unix milliseconds.
func loseConnectionSince(o *Observer, lastHeard int64) {
	o.conn.heardAt = lastHeard
	applyChanges(o, connectionLost)
}

func TestHistorySummarizesMissedChanges(t *testing.T) {
	t.Parallel()
	live := startObserver(t)

	live.cutNetwork()
	live.delete(broker1Path)
	live.create("/brokers/topics/fresh", `{"version":1,"partitions":{"0":[2]}}`)
	live.restoreNetwork()

	const want = "broker 1 went down, topic fresh was created"
	live.waitForFrame("an episode ends with "+want, func(f *frame.Frame) bool { return hasEpisodeEndingWith(f, want) })
}

// hasEpisodeEndingWith reports whether the summary of any episode in the history ends with suffix.
func hasEpisodeEndingWith(f *frame.Frame, suffix string) bool {
	episodes := f.History.Episodes
	for i := range episodes.Len() {
		if input := episodes.At(i).Input; input != nil && strings.HasSuffix(input.String(), suffix) {
			return true
		}
	}
	return false
}

// The controller epoch only grows. If it vanishes or falls during a gap, ZooKeeper has lost data.
func TestLostControllerEpochIsNotDescribedAsElection(t *testing.T) {
	const (
		epochPath  = "/controller_epoch"
		otherCzxid = loadedCzxid - 5 // a ZooKeeper that has lost its data counts from the start again
	)
	o := newLoadedObserver(t)

	tests := []struct {
		name   string
		missed zkwatch.Change
		want   string
	}{
		{name: "deleted", missed: deleted(epochPath), want: "lost its data"},
		{name: "recreated with a lower epoch", missed: created(epochPath, "1", otherCzxid), want: "lost its data"},
		{name: "incremented", missed: updated(epochPath, "4"), want: "a controller was elected"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkContains(t, "description", o.describeMissed([]zkwatch.Change{tt.missed}), tt.want)
		})
	}
}
