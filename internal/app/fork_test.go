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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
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
	const everyOtherIncident = 2 // a thorough run plays them all
	for _, incident := range rounds.Sample(incidents, everyOtherIncident) {
		t.Run(incident.name, func(t *testing.T) {
			t.Parallel()
			testCopiesOfIncident(t, incident)
		})
	}
}

// testCopiesOfIncident plays an incident, and runs a subtest for each past frame that it makes a copy of.
func testCopiesOfIncident(t *testing.T, incident incident) {
	journalPath := filepath.Join(t.TempDir(), "journal")
	original := incident.play(t, journal.Options{Path: journalPath})
	opt := TimeOptions{HistoryBytes: 1 << 20, labOptions: original.lab.Cluster().OptionsForCopy}

	// With the original closed, a copy that used one of its addresses would get stuck.
	must(t, original.lab.Close())

	// A final frame carries the whole history: the one in memory, or the one from the journal.
	finalFrames := []*frame.Frame{&original.finalFrame}
	if !incident.skipJournal {
		finalFrames = append(finalFrames, loadJournal(t, journalPath))
	}

	for _, record := range chooseForkRecords(t, original, incident.wantEvent) {
		for _, final := range finalFrames {
			past := rewindTo(final, record)
			t.Run(fmt.Sprint(final.Mode, record), func(t *testing.T) {
				t.Parallel()
				testCopyOfPastFrame(t, past, opt, original.finalFrame.View)
			})
		}
	}
}

// rewindTo returns the frame that the operator sees just before a record of final's history.
func rewindTo(final *frame.Frame, record int) *frame.Frame {
	return timeline.FrameAt(final, final.History, record)
}

// testCopyOfPastFrame makes a copy, which must start like the past frame and end in wantFinal.
func testCopyOfPastFrame(t *testing.T, past *frame.Frame, opt TimeOptions, wantFinal *model.View) {
	prepared := mustPrepareCopy(t, past)
	checkForkStartsLike(t, prepared, past)

	copied, err := prepared.start(t.Context(), opt)
	must(t, err)
	t.Cleanup(func() { copied.Close() })
	copied.Session().Submit(command.WithoutReply(command.Continue{}))

	waitForState(t, copied, wantFinal)
}

// chooseForkRecords returns evenly spaced records of an incident, and one inside the given event.
func chooseForkRecords(t *testing.T, played playedIncident, event string) []int {
	const inNormalRun, inThoroughRun, inSweep = 1, 4, 25
	count := rounds.Tiered(inNormalRun, inThoroughRun, inSweep)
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
	records := played.finalFrame.History
	for n := played.firstRecord; n+1 < records.End(); n++ {
		begin, ok := records.Record(n).Step.(*model.Begin)
		if ok && strings.Contains(begin.String(), event) {
			return n + 1
		}
	}
	t.Fatalf("the history has no %s event", event)
	return 0
}

// checkForkStartsLike ends the test unless the prepared copy's controller has the state and the next
// step of the past frame.
func checkForkStartsLike(t *testing.T, prepared *forkPoint, past *frame.Frame) {
	wantNextStep := past.PendingStep // nil if the controller was idle
	if prepared.fork == nil {
		t.Fatalf("got no fork before step %v: %v", wantNextStep, prepared.forkErr)
	}
	controller := prepared.fork.Engine

	want := describeState(past.View)
	if got := describeState(controller.View()); got != want {
		t.Fatalf("state of the fork before step %v: got\n%swant\n%s", wantNextStep, got, want)
	}
	if nextStep := controller.At(); wantNextStep != nil && nextStep.String() != wantNextStep.String() {
		t.Fatalf("next step of the fork: got %v, want %v", nextStep, wantNextStep)
	}
}

// waitForState waits until a lab's controller has the wanted state and nothing left to do.
func waitForState(t *testing.T, l *Lab, wantView *model.View) {
	want := describeState(wantView)
	hasRequests := func(channel model.Channel) bool { return channel.Depth > 0 }
	timeout := time.After(time.Minute)

	for {
		f := currentFrame(t, l)
		got := describeState(f.View)
		hasNextStep := f.PendingStep != nil
		idle := !hasNextStep && !slices.ContainsFunc(f.Channels, hasRequests)
		if idle && got == want {
			return
		}

		select {
		case <-l.Session().Frames():
		case <-timeout:
			logFirstRecords(t, f.History)
			t.Fatalf("final state: got\n%swant\n%schannels: %+v", got, want, f.Channels)
		}
	}
}

func logFirstRecords(t *testing.T, records history.View) {
	for i := range min(records.N, 100) {
		if record := records.At(i); record.Step != nil {
			t.Log(record.Step)
		} else {
			t.Log(record.Input)
		}
	}
}
