package engine_test

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"kstate/engine"
	"kstate/internal/testkit/property"
)

// These tests check that forks of an engine are independent. A simulation first plays a random history (see
// histories_test.go), and records all inputs, steps and results on a tape (see fork_tape_test.go). An engine
// that replays the tape must take the same steps again. So must a fork of it, whatever the other forks do in
// the meantime.

func TestInterleavedForksAreIndependent(t *testing.T) {
	forkedWithQueuedEvents := false
	property.Check(t, func(t *rapid.T) {
		family := drawForkFamily(t)
		defer family.close()
		if _, queued := family.fork.engine.Queue(0); queued > 0 {
			forkedWithQueuedEvents = true
		}

		// The engines take turns, one tape entry each, until all tapes are used up.
		for !family.done() {
			for _, member := range family.members() {
				if member.done() {
					continue
				}
				if err := member.replayNext(); err != nil {
					t.Fatal(err)
				}
			}
		}
	})

	if !forkedWithQueuedEvents {
		t.Error("no engine was forked while events waited, want the histories to cover that")
	}
}

// Forks may run concurrently. This test is mainly for the race detector.
func TestForksInParallel(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		members := drawForkFamily(t).members()

		errs := make([]error, len(members))
		var group sync.WaitGroup
		for i, member := range members {
			group.Go(func() {
				errs[i] = member.replayAll()
				member.engine.Close()
			})
		}
		group.Wait()

		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	})
}

// A forkFamily is four engines that share memory. Each has the rest of a tape to replay.
type forkFamily struct {
	original      *replayer
	fork          *replayer // a fork of original, with the same future
	forkOfFork    *replayer // a fork of fork, with the same future
	divergingFork *replayer // a fork of fork, with another future
}

func (f forkFamily) members() []*replayer {
	return []*replayer{f.original, f.forkOfFork, f.divergingFork, f.fork}
}

func (f forkFamily) done() bool {
	return f.original.done() && f.fork.done() && f.forkOfFork.done() && f.divergingFork.done()
}

func (f forkFamily) close() {
	for _, member := range f.members() {
		member.engine.Close()
	}
}

// drawForkFamily records two histories that begin alike, and forks an engine somewhere in their common part.
func drawForkFamily(t *rapid.T) forkFamily {
	history := genHistory(withFaults).Draw(t, "history")
	otherEnding := genHistory(withFaults).Draw(t, "other ending").moves
	commonMoves := rapid.IntRange(0, len(history.moves)).Draw(t, "common moves")
	diverging := history
	diverging.moves = slices.Concat(history.moves[:commonMoves], otherEnding)

	config, mainTape := recordHistory(t, history)
	_, divergingTape := recordHistory(t, diverging)

	original := &replayer{engine: engine.New(config), remaining: mainTape}
	entries := rapid.IntRange(0, commonPrefixLength(mainTape, divergingTape)).Draw(t, "entries before the fork")
	fork, position := replayAndFork(t, original, entries)

	return forkFamily{
		original:      original,
		fork:          &replayer{engine: fork, remaining: mainTape[position:]},
		forkOfFork:    &replayer{engine: fork.Fork(), remaining: mainTape[position:]},
		divergingFork: &replayer{engine: fork.Fork(), remaining: divergingTape[position:]},
	}
}

// recordHistory plays a history, and returns the engine's initial config and the tape.
func recordHistory(t *rapid.T, history randomHistory) (engine.Config, tape) {
	s := playHistory(t, history)
	s.engine.Close()
	return s.initialConfig, s.tape
}

// replayAndFork replays some entries. An engine can't be forked during an event, so it returns the latest fork
// that was possible on the way, with its position on the tape.
func replayAndFork(t *rapid.T, r *replayer, entries int) (fork *engine.Engine, position int) {
	fork = r.engine.Fork()
	for replayed := 1; replayed <= entries; replayed++ {
		if err := r.replayNext(); err != nil {
			t.Fatalf("replaying on a new engine: %v", err)
		}
		if latest := r.engine.Fork(); latest != nil {
			fork = latest
			position = replayed
		}
	}
	return fork, position
}
