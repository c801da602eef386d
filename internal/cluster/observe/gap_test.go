package observe

// A gap is the time from the loss of the connection (zkwatch.Lost) until the missed changes have all
// been read (zkwatch.Synced). These tests check how an Observer presents those changes.

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// Frames show the old cluster until all missed changes have been read. The history then sums them
// up in one episode.
func TestMissedChangesAreAppliedTogether(t *testing.T) {
	t.Parallel()
	const (
		ledBy1 = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`
		ledBy2 = `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":1,"isr":[2]}`
	)
	tp := model.TP("t", 0)

	var events []Event
	o := New(Options{
		Conn:     startObserver(t).conn,
		Config:   state.DefaultConfig(),
		Reported: func(e Event) { events = append(events, e) },
	})
	applyChanges(o,
		zkwatch.Change{Path: "/brokers/ids"},
		created(broker1Path, string(model.EncodeBroker(&model.Broker{}, 5, -1, 0)), 1),
		created(topicPath, `{"version":1,"partitions":{"0":[1,2]}}`, 2),
		created(state0Path, ledBy1, 3),
		synced,
	)
	lastHeard := time.Now().Add(-time.Minute).UnixMilli()
	o.conn.heardAt = lastHeard
	events = nil

	// The first missed change arrives, but is not shown yet.
	applyChanges(o,
		zkwatch.Change{Mark: zkwatch.Lost},
		zkwatch.Change{Path: state0Path, Data: []byte(ledBy2), Stat: model.Stat{Czxid: 3, Mzxid: 9, Version: 1}},
	)
	during := o.frame()
	checkEqual(t, "Connected during the gap", during.Connection.Connected, false)
	checkEqual(t, "Since during the gap", during.Connection.Since, lastHeard)
	checkEqual(t, "leader during the gap", during.View.Partition(tp).Leader(), 1)

	// The second one ends the gap.
	applyChanges(o, deleted(broker1Path), synced)
	after := o.frame()
	checkEqual(t, "Connected after the gap", after.Connection.Connected, true)
	checkEqual(t, "leader after the gap", after.View.Partition(tp).Leader(), 2)

	// The history has one episode for the loss, and one for the reconnection with both changes.
	episodes := after.History.Episodes
	if episodes.Len() != 2 {
		t.Fatalf("got %d episodes, want 2", episodes.Len())
	}
	checkEqual(t, "time of the loss", episodes.At(0).At, lastHeard)
	reconnection := episodes.At(1)
	checkEqual(t, "records after the reconnection's first", reconnection.Last-reconnection.First, 2)
	const wantSummary = "broker 1 went down, the state of 1 partition changed"
	if got := reconnection.Input.String(); !strings.HasSuffix(got, wantSummary) {
		t.Errorf("got summary %q, want it to end with %q", got, wantSummary)
	}

	// No event claims an exact time: each may have happened at any point in the gap.
	if len(events) < 4 {
		t.Errorf("got events %+v, want at least 4", events)
	}
	for _, e := range events {
		checkEqual(t, "Since of the "+e.Type+" event", e.Since, lastHeard)
	}
}

func TestHistorySummarizesMissedChanges(t *testing.T) {
	t.Parallel()
	live := startObserver(t)

	live.cutNetwork()
	live.delete(broker1Path)
	live.create("/brokers/topics/fresh", `{"version":1,"partitions":{"0":[2]}}`)
	live.restoreNetwork()

	const want = "broker 1 went down, topic fresh was created"
	live.waitForFrame("an episode ends with "+want, func(f *model.Frame) bool {
		episodes := f.History.Episodes
		for i := range episodes.Len() {
			if input := episodes.At(i).Input; input != nil && strings.HasSuffix(input.String(), want) {
				return true
			}
		}
		return false
	})
}

// The controller epoch only grows. If it vanishes or falls during a gap, ZooKeeper has lost data.
func TestLostControllerEpochIsNotDescribedAsElection(t *testing.T) {
	o := newLoadedObserver(startObserver(t).conn) // the epoch is 3

	tests := []struct {
		name   string
		missed zkwatch.Change
		want   string
	}{
		{name: "deleted", missed: deleted("/controller_epoch"), want: "lost its data"},
		{name: "recreated with a lower epoch", missed: created("/controller_epoch", "1", 5), want: "lost its data"},
		{name: "incremented", missed: created("/controller_epoch", "4", loadedCzxid), want: "a controller was elected"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkContains(t, "description", o.describeMissed([]zkwatch.Change{tt.missed}), tt.want)
		})
	}
}
