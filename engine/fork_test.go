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

// Here, random histories are played on a stage first, and their inputs and results are kept
// on a tape. An engine that gets what is on the tape must take the same steps again. So
// must a fork of it, whatever the other forks do in the meantime.

// tapeEntry is an input, or a step with its result.
type tapeEntry struct {
	input  model.TimedInput
	aside  uint64 // the admin request of the step, or 0
	step   model.Step
	result model.Result
}

type tape []tapeEntry

// replayer is an engine that gets what is on a tape.
type replayer struct {
	*engine.Engine
	tape tape // the rest of it
}

// replayNext gives the engine the next input or result. The error says where it does something
// else than on the tape.
func (p *replayer) replayNext() error {
	x := p.tape[0]
	p.tape = p.tape[1:]
	at := p.At()
	switch {
	case x.step == nil:
		p.Accept(x.input)
		return nil
	case x.aside > 0:
		at = nil
		for _, a := range p.Asides() {
			if a.ID == x.aside {
				at = a.Step
			}
		}
	}
	if at == nil || describeFully(at) != describeFully(x.step) {
		return fmt.Errorf("%d before the end: %v, want %s", len(p.tape), at, describeFully(x.step))
	}
	if x.aside > 0 {
		p.SettleAside(x.aside, x.result)
	} else {
		p.Settle(x.result)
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

// drawForks plays two histories that begin alike. It returns an engine somewhere in the common
// part, and three forks from the last moment between two events, each with the rest of a
// tape. The last fork goes the other way.
func drawForks(t *rapid.T) []*replayer {
	one, other := genHistory(true).Draw(t, "history"), genHistory(true).Draw(t, "other")
	common := rapid.IntRange(0, len(one.moves)).Draw(t, "common moves")
	other = randomHistory{one.config, slices.Concat(one.moves[:common], other.moves)}
	a, b := playHistory(t, one, true, nil), playHistory(t, other, true, nil)
	a.engine.Close()
	b.engine.Close()
	same := 0
	for same < min(len(a.tape), len(b.tape)) && a.tape[same].String() == b.tape[same].String() {
		same++
	}
	p := &replayer{engine.New(a.initialConfig), a.tape}
	fork, at := p.Fork(), 0
	for n := range rapid.IntRange(0, same).Draw(t, "steps before the forks") {
		if err := p.replayNext(); err != nil {
			t.Fatalf("the same engine again: %v", err)
		}
		if f := p.Fork(); f != nil {
			fork, at = f, n+1
		}
	}
	return []*replayer{p, {fork.Fork(), a.tape[at:]}, {fork.Fork(), b.tape[at:]}, {fork, a.tape[at:]}}
}

func (x tapeEntry) String() string {
	if x.step == nil {
		return x.input.Of.String()
	}
	return fmt.Sprint(x.aside, describeFully(x.step), x.result.Ops)
}

func TestForksGoTheirOwnWay(t *testing.T) {
	waiting := 0
	property.Check(t, func(t *rapid.T) {
		players := drawForks(t)
		if _, n := players[1].Queue(0); n > 0 {
			waiting++
		}
		for i := 0; len(players) > 0; i++ {
			p := players[i%len(players)]
			if len(p.tape) == 0 {
				p.Close()
				players = slices.Delete(players, i%len(players), i%len(players)+1)
				continue
			}
			if err := p.replayNext(); err != nil {
				t.Fatal(err)
			}
		}
	})
	if waiting == 0 {
		t.Error("no engine was forked while events waited")
	}
}

// This is for the race detector.
func TestForksInParallel(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		players := drawForks(t)
		errs := make([]error, len(players))
		var group sync.WaitGroup
		for i, p := range players {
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
