package sim

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/model"
	"kstate/model/frame"
)

// A failing seed can be investigated in two ways: by replaying a controller's journal, or by holding
// the controller shortly before the failure and continuing in a debugger. These tests plant a
// deliberate bug to get such a seed.

// findFailingSeed returns the options and the failure of the first seed that fails with a planted bug.
func findFailingSeed(t *testing.T, bug Plant) (Options, *Failure) {
	t.Helper()
	for seed := uint64(1); seed < 200; seed++ {
		opt := Options{Seed: seed, Plant: bug}
		if failure := Play(opt).Failure; failure != nil {
			return opt, failure
		}
	}
	t.Fatalf("no seed fails with %s", bug)
	return Options{}, nil
}

// The journal must replay to its end, even if the controller crashed and restarted along the way.
func TestFailingSeedLeavesReplayableJournal(t *testing.T) {
	opt, failure := findFailingSeed(t, BadVersionIgnored)
	path := filepath.Join(t.TempDir(), "seed.journal")
	header := journal.Header{Mode: frame.LabMode, Source: "a seed"}
	writer, err := journal.Create(journal.Options{Path: path, Header: header})
	if err != nil {
		t.Fatal(err)
	}

	// Play the seed again, recording the controller that failed.
	opt.Journal = writer
	opt.Of = failure.Controller
	Play(opt)
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}

	if got := countReplayedSteps(t, path); got < failure.Own {
		t.Errorf("replayed %d steps, want at least the %d that the controller took before failing", got, failure.Own)
	}
}

func countReplayedSteps(t *testing.T, path string) int {
	t.Helper()
	reader, err := journal.Open(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()

	steps := 0
	replay.Each = func(model.Step) { steps++ }
	for {
		_, err := replay.Next()
		if errors.Is(err, io.EOF) {
			return steps
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestHeldControllerReachesSameFailureInDebugger(t *testing.T) {
	// Hold the controller ten steps before it fails.
	opt, want := findFailingSeed(t, FenceSkipped)
	held, err := Hold(opt, want.Controller, max(1, want.Own-10))
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	firstFailure := make(chan string, 1)
	held.s.onFailure = func(what string) {
		select {
		case firstFailure <- what:
		default:
		}
	}

	// Let a debugger session run it from there.
	sessionOptions := held.Options()
	sessionOptions.Paused = false
	session := debugger.NewSession(sessionOptions)
	held.Attach(session.Input)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { session.Run(ctx) })
	running.Go(func() { passTimeWhenIdle(ctx, session, held) })

	select {
	case got := <-firstFailure:
		if got != want.What[0] {
			t.Errorf("failure in the debugger:\n got %s\nwant %s", got, want.What[0])
		}
	case <-ctx.Done():
		t.Errorf("got no failure in the debugger, want %s", want.What[0])
	}
}

// passTimeWhenIdle advances virtual time whenever the controller has nothing to do, until ctx ends.
func passTimeWhenIdle(ctx context.Context, session *debugger.Session, held *Held) {
	for {
		select {
		case <-ctx.Done():
			return
		case f := <-session.Frames():
			if f.PendingStep == nil && f.QueueLen == 0 {
				held.Pass()
			}
		}
	}
}
