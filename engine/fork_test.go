package engine_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"kstate/engine"
	"kstate/internal/testkit/property"
	"kstate/model"
)

// These tests check that forks of an engine are independent. A simulation first plays a random history (see
// histories_test.go), and records all inputs, steps and results on a tape. An engine that replays the tape must
// take the same steps again. So must a fork of it, whatever the other forks do in the meantime.

// tapeEntry is an input, or a step with its result.
type tapeEntry struct {
	input  model.TimedInput
	aside  uint64 // the admin request of the step, or 0
	step   model.Step
	result model.Result
}

// A tape records all that an engine received and did, in order.
type tape []tapeEntry

// replayer is an engine that gets what is on a tape.
type replayer struct {
	*engine.Engine
	tape tape // the rest of it
}

// replayNext gives the engine the next input or result. The error says where it does something
// else than on the tape.
func (p *replayer) replayNext() error {
	entry := p.tape[0]
	p.tape = p.tape[1:]
	at := p.At()
	switch {
	case entry.step == nil:
		p.Accept(entry.input)
		return nil
	case entry.aside > 0:
		at = nil
		for _, a := range p.Asides() {
			if a.ID == entry.aside {
				at = a.Step
			}
		}
	}
	if at == nil || describeFully(at) != describeFully(entry.step) {
		return fmt.Errorf("%d before the end: %v, want %s", len(p.tape), at, describeFully(entry.step))
	}
	if entry.aside > 0 {
		p.SettleAside(entry.aside, entry.result)
	} else {
		p.Settle(entry.result)
	}
	return nil
}

func (p *replayer) replayAll() error {
	for len(p.tape) > 0 {
		if err := p.replayNext(); err != nil {
			return err
		}
	}
	return nil
}

// drawForks records two histories with a common beginning. It returns an engine somewhere in that common part,
// and three forks from its last moment between two events. One fork replays the second history.
func drawForks(t *rapid.T) []*replayer {
	first := genHistory(withFaults).Draw(t, "history")
	second := genHistory(withFaults).Draw(t, "other")
	commonMoves := rapid.IntRange(0, len(first.moves)).Draw(t, "common moves")
	second = randomHistory{config: first.config, moves: slices.Concat(first.moves[:commonMoves], second.moves)}

	firstRun := playHistory(t, first, withFaults, nil)
	secondRun := playHistory(t, second, withFaults, nil)
	firstRun.engine.Close()
	secondRun.engine.Close()
	common := commonPrefixLength(firstRun.tape, secondRun.tape)

	// Replay some of the common part, and keep the latest fork. Fork returns nil during an event.
	original := &replayer{Engine: engine.New(firstRun.initialConfig), tape: firstRun.tape}
	fork := original.Fork()
	forkedAt := 0
	for i := range rapid.IntRange(0, common).Draw(t, "steps before the forks") {
		if err := original.replayNext(); err != nil {
			t.Fatalf("replaying on a new engine: %v", err)
		}
		if latest := original.Fork(); latest != nil {
			fork = latest
			forkedAt = i + 1
		}
	}

	return []*replayer{
		original,
		{Engine: fork.Fork(), tape: firstRun.tape[forkedAt:]},
		{Engine: fork.Fork(), tape: secondRun.tape[forkedAt:]},
		{Engine: fork, tape: firstRun.tape[forkedAt:]},
	}
}

func commonPrefixLength(a, b tape) int {
	n := 0
	for n < min(len(a), len(b)) && a[n].String() == b[n].String() {
		n++
	}
	return n
}

func (entry tapeEntry) String() string {
	if entry.step == nil {
		return entry.input.Of.String()
	}
	return fmt.Sprint(entry.aside, describeFully(entry.step), entry.result.Ops)
}

func TestInterleavedForksAreIndependent(t *testing.T) {
	forkedWithQueue := 0
	property.Check(t, func(t *rapid.T) {
		replayers := drawForks(t)
		if _, n := replayers[1].Queue(0); n > 0 {
			forkedWithQueue++
		}

		// The engines take turns, one tape entry each, until all tapes are used up.
		for i := 0; len(replayers) > 0; i++ {
			p := replayers[i%len(replayers)]
			if len(p.tape) == 0 {
				p.Close()
				replayers = slices.Delete(replayers, i%len(replayers), i%len(replayers)+1)
				continue
			}
			if err := p.replayNext(); err != nil {
				t.Fatal(err)
			}
		}
	})
	if forkedWithQueue == 0 {
		t.Error("no engine was forked while events waited")
	}
}

// Forks may run concurrently. This test is mainly for the race detector.
func TestForksInParallel(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		replayers := drawForks(t)
		errs := make([]error, len(replayers))
		var group sync.WaitGroup
		for i, p := range replayers {
			group.Go(func() {
				errs[i] = p.replayAll()
				p.Close()
			})
		}
		group.Wait()
		for _, err := range errs {
			if err != nil {
				t.Fatal(err)
			}
		}
	})
}
