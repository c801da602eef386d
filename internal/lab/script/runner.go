package script

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/model"
)

// A Stage is the lab and controller on which a scenario runs.
type Stage interface {
	// Execute waits until a command has been carried out. The error says why it could not
	// be.
	Execute(ctx context.Context, c model.Command) (string, error)
	// Frame returns the current frame.
	Frame(ctx context.Context) (model.Frame, error)
}

// An Outcome is the result of running one line of a scenario.
type Outcome struct {
	Line   Line
	Text   string // what an action did, or what an expectation found
	Failed bool   // the expectation does not hold, or the line could not be carried out
}

// A Runner runs a scenario's lines on a Stage.
type Runner struct {
	Stage    Stage
	See      Surroundings
	Clock    *clock.Clock // of the lab, for Patience and all waits
	Patience time.Duration
	Begin    func(Line)    // called before each line; may be nil
	Tell     func(Outcome) // called after each line; may be nil
}

// lookPeriod is how often Run checks a condition that it waits for.
const lookPeriod = 10 * time.Millisecond

// quiet is how long nothing must happen before the lab counts as idle.
const quiet = 200 * time.Millisecond

// Run runs lines in order and returns the number of failed expectations, which don't stop the run. It stops
// with an error if ctx is done or a line can't be executed, because later lines depend on earlier ones.
func (r *Runner) Run(ctx context.Context, lines []Line) (failed int, err error) {
	task := progress.Begin(ctx, "playing the scenario", "line")
	defer task.End()
	for i, l := range lines {
		task.Set(i, len(lines))
		if r.Begin != nil {
			r.Begin(l)
		}
		o := Outcome{Line: l}
		o.Text, o.Failed, err = r.line(ctx, l)
		if err != nil {
			o.Text, o.Failed = err.Error(), true
			err = fmt.Errorf("line %d: %s: %w", l.Number, l.Do, err)
		}
		if r.Tell != nil && ctx.Err() == nil {
			r.Tell(o)
		}
		if err != nil {
			return failed, err
		}
		if o.Failed {
			failed++
		}
	}
	return failed, nil
}

func (r *Runner) line(ctx context.Context, l Line) (text string, failed bool, err error) {
	switch do := l.Do.(type) {
	case *Say:
		return "", false, nil
	case *Wait:
		return "", false, r.wait(ctx, do)
	case *Expect:
		return r.expect(ctx, do)
	case *Act:
		text, err = r.act(ctx, do.Command)
		return text, false, err
	}
	return "", false, fmt.Errorf("a script has no %T", l.Do)
}

// act carries out a command. If the command runs until the controller is paused, act
// waits for that.
func (r *Runner) act(ctx context.Context, c model.Command) (string, error) {
	held := false
	switch x := c.(type) {
	case model.StepBy:
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return "", err
		}
		if f.Run != model.Paused {
			return "", errors.New("the controller is not paused: write pause or until first")
		}
		x.Position = f.Position
		c, held = x, true
	case model.Pause, model.RunUntil:
		held = true
	}
	text, err := r.Stage.Execute(ctx, c)
	if err != nil || !held {
		return text, err
	}
	last := ""
	err = r.await(ctx, func(f *model.Frame) bool {
		last = "it is " + f.Run.String()
		if f.At != nil {
			last += " at " + f.At.String()
		}
		return f.Run == model.Paused
	})
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, last)
	}
	return "", nil
}

// await polls the current frame until holds returns true. It returns an error if that takes longer
// than r.Patience.
func (r *Runner) await(ctx context.Context, holds func(*model.Frame) bool) error {
	limit := r.Clock.Now().Add(r.Patience)
	pause := time.NewTimer(0)
	defer pause.Stop()
	for {
		last := r.Clock.Now().After(limit)
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return err
		}
		if holds(&f) {
			return nil
		}
		if last {
			return fmt.Errorf("timed out after %s", r.Patience)
		}
		pause.Reset(lookPeriod)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-pause.C:
		}
	}
}

func (r *Runner) expect(ctx context.Context, e *Expect) (found string, failed bool, err error) {
	check := func(f *model.Frame) bool {
		holds, text := e.Check(f, r.See)
		found = text
		return holds
	}
	if !e.Eventually {
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return "", true, err
		}
		return found, !check(&f), nil
	}
	err = r.await(ctx, check)
	if err != nil && ctx.Err() != nil {
		return found, true, err
	}
	if err != nil {
		found += ", " + err.Error()
	}
	return found, err != nil, nil
}

func (r *Runner) wait(ctx context.Context, w *Wait) error {
	if !w.Idle {
		r.Clock.Sleep(ctx, w.For)
		return ctx.Err()
	}
	var since time.Time
	position, records := uint64(0), 0
	return r.await(ctx, func(f *model.Frame) bool {
		n := f.History.First + f.History.N
		if !idle(f) || f.Position != position || n != records {
			since, position, records = r.Clock.Now(), f.Position, n
			return false
		}
		return r.Clock.Now().Sub(since) >= quiet
	})
}

// idle reports whether the controller has nothing to do and is not waiting for any
// healthy broker.
func idle(f *model.Frame) bool {
	if f.At != nil || f.QueueLen > 0 || f.Run == model.Waiting {
		return false
	}
	ill := map[int32]bool{}
	for i := range f.Brokers {
		if b := &f.Brokers[i]; b.Behavior != "" || b.State != model.BrokerLive {
			ill[b.ID] = true
		}
	}
	for _, h := range f.Held {
		ill[h.Broker] = true
	}
	for i := range f.Channels {
		if c := &f.Channels[i]; c.Depth > 0 && !ill[c.Broker] {
			return false
		}
	}
	return true
}
