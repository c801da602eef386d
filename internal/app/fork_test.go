package app

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/journal"
	"kstate/internal/debug/timeline"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// A controller's history is a list of records, one for each step or input. The operator can pick any
// record and continue from there in a "copy": a new simulated cluster. The copy's controller is a "fork",
// which starts with the in-memory state that the original controller had at that record.
//
// The histories come from incidents such as a broker's death (fork_incidents_test.go).

// A copy that starts anywhere in an incident must reach the same final state as the original,
// whether it is made from the original's history in memory or from its journal file.
func TestUndisturbedCopyEndsLikeOriginal(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	const everySecond = 2 // a thorough run plays all incidents
	for _, incident := range rounds.Sample(incidents, everySecond) {
		t.Run(incident.name, func(t *testing.T) {
			t.Parallel()
			journalPath := filepath.Join(t.TempDir(), "journal")
			original := incident.play(t, journal.Options{Path: journalPath})
			opt := TimeOptions{HistoryBytes: 1 << 20, labOptions: original.lab.Cluster().OptionsForCopy}

			// With the original closed, a copy that used one of its addresses would get stuck.
			must(t, original.lab.Close())
			sources := []*model.Frame{&original.finalFrame}
			if !incident.skipJournal {
				sources = append(sources, loadJournal(t, journalPath))
			}

			for _, record := range chooseForkRecords(t, original, incident.wantEvent) {
				for _, source := range sources {
					past := timeline.FrameAt(source, source.History, record)
					t.Run(fmt.Sprint(source.Mode, record), func(t *testing.T) {
						t.Parallel()
						copied := startCopyFrom(t, past, opt)

						copied.Session().Do(model.Continue{})

						waitForState(t, copied, original.finalFrame.View)
					})
				}
			}
		})
	}
}

// chooseForkRecords returns evenly spaced records of an incident, and one inside the given event.
func chooseForkRecords(t *testing.T, played playedIncident, event string) []int {
	count := rounds.Tiered(1, 4, 25) // in a normal run, a thorough run and a sweep
	end := played.finalFrame.History.End()
	stride := max(1, (end-played.firstRecord)/count)

	records := []int{firstRecordInside(t, played, event)}
	for n := played.firstRecord; n < end; n += stride {
		records = append(records, n)
	}
	slices.Sort(records)
	return slices.Compact(records)
}

// firstRecordInside returns the record that follows the first beginning of the given event.
func firstRecordInside(t *testing.T, played playedIncident, event string) int {
	history := played.finalFrame.History
	for n := played.firstRecord; n+1 < history.End(); n++ {
		begin, ok := history.Record(n).Step.(*model.Begin)
		if ok && strings.Contains(begin.String(), event) {
			return n + 1
		}
	}
	t.Fatalf("the history has no %s event", event)
	return 0
}

// startCopyFrom starts a copy of the cluster in a past frame. The test ends unless the fork has
// that frame's state and next step (Frame.At).
func startCopyFrom(t *testing.T, past *model.Frame, opt TimeOptions) *Lab {
	point := mustPrepareCopy(t, past)
	if point.fork == nil {
		t.Fatalf("got no fork before step %v: %v", past.At, point.forkErr)
	}

	fork := point.fork.Engine
	want := describeState(past.View)
	if got := describeState(fork.View()); got != want {
		t.Fatalf("state of the fork before step %v: got\n%swant\n%s", past.At, got, want)
	}
	if past.At != nil && fork.At().String() != past.At.String() {
		t.Fatalf("next step of the fork: got %v, want %v", fork.At(), past.At)
	}

	l, err := point.start(t.Context(), opt)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

// waitForState waits until a lab's controller has the wanted state and nothing left to do.
func waitForState(t *testing.T, l *Lab, wantView *model.View) {
	want := describeState(wantView)
	hasRequests := func(channel model.Channel) bool { return channel.Depth > 0 }
	timeout := time.After(time.Minute)

	for {
		frame := currentFrame(t, l)
		got := describeState(frame.View)
		idle := frame.At == nil && !slices.ContainsFunc(frame.Channels, hasRequests)
		if idle && got == want {
			return
		}

		select {
		case <-l.Session().Frames():
		case <-timeout:
			logFirstRecords(t, frame.History)
			t.Fatalf("final state: got\n%swant\n%schannels: %+v", got, want, frame.Channels)
		}
	}
}

func logFirstRecords(t *testing.T, history model.HistoryView) {
	for i := range min(history.N, 100) {
		if record := history.At(i); record.Step != nil {
			t.Log(record.Step)
		} else {
			t.Log(record.Input)
		}
	}
}
