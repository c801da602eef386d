package script

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Stage is the lab and controller on which a scenario runs.
type Stage interface {
	// Execute runs a command to completion and returns a description of what it did.
	Execute(ctx context.Context, c command.Command) (string, error)
	// Frame returns the current frame.
	Frame(ctx context.Context) (frame.Frame, error)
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
	Clock    *clock.Clock  // the lab's clock, which measures Patience and all waits
	Patience time.Duration // how long a line may wait for a condition, a pause or an idle lab

	Begin func(Line)    // called before each line; may be nil
	Tell  func(Outcome) // called after each line; may be nil
}

const (
	pollInterval = 10 * time.Millisecond  // between two checks of a condition that a line waits for
	quietTime    = 200 * time.Millisecond // how long nothing must happen before the lab counts as idle
)

// Run runs lines in order and returns the number of failed expectations, which don't stop the run. It stops
// with an error if ctx is done or a line can't be executed, because later lines depend on earlier ones.
func (r *Runner) Run(ctx context.Context, lines []Line) (failed int, err error) {
	task := progress.Begin(ctx, "playing the scenario", "line")
	defer task.End()

	for i, line := range lines {
		task.Set(i, len(lines))
		if r.Begin != nil {
			r.Begin(line)
		}

		outcome, err := r.runStatement(ctx, line.Do)
		if err != nil {
			outcome = Outcome{Text: err.Error(), Failed: true}
		}
		outcome.Line = line
		if r.Tell != nil && ctx.Err() == nil {
			r.Tell(outcome)
		}

		if err != nil {
			return failed, fmt.Errorf("line %d: %s: %w", line.Number, line.Do, err)
		}
		if outcome.Failed {
			failed++
		}
	}
	return failed, nil
}

// runStatement runs a statement. It leaves the outcome's Line for the caller to set.
func (r *Runner) runStatement(ctx context.Context, statement Statement) (Outcome, error) {
	switch statement := statement.(type) {
	case *Say:
		return Outcome{}, nil
	case *Wait:
		return Outcome{}, r.wait(ctx, statement)
	case *Expect:
		return r.expect(ctx, statement)
	case *Act:
		text, err := r.act(ctx, statement.Command)
		return Outcome{Text: text}, err
	}
	return Outcome{}, fmt.Errorf("a script has no %T", statement)
}

// act executes a command and returns a description of what it did. If the command ends with the
// controller paused, act waits for that and returns no description.
func (r *Runner) act(ctx context.Context, cmd command.Command) (string, error) {
	switch cmd := cmd.(type) {
	case command.StepBy:
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return "", err
		}
		if f.Run != frame.Paused {
			return "", errors.New("the controller is not paused: write pause or until first")
		}
		cmd.Position = f.Position
		return r.executeUntilPaused(ctx, cmd)
	case command.Pause, command.RunUntil:
		return r.executeUntilPaused(ctx, cmd)
	}
	return r.Stage.Execute(ctx, cmd)
}

func (r *Runner) executeUntilPaused(ctx context.Context, cmd command.Command) (string, error) {
	if text, err := r.Stage.Execute(ctx, cmd); err != nil {
		return text, err
	}

	lastStatus := ""
	err := r.await(ctx, func(f *frame.Frame) bool {
		lastStatus = "it is " + f.Run.String()
		if f.PendingStep != nil {
			lastStatus += " at " + f.PendingStep.String()
		}
		return f.Run == frame.Paused
	})
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, lastStatus)
	}
	return "", nil
}

// expect checks an expectation. One that doesn't hold is a failed outcome, not an error.
func (r *Runner) expect(ctx context.Context, e *Expect) (Outcome, error) {
	if !e.Eventually {
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return Outcome{}, err
		}
		holds, found := e.Check(&f, r.See)
		return Outcome{Text: found, Failed: !holds}, nil
	}

	lastFound := ""
	err := r.await(ctx, func(f *frame.Frame) bool {
		holds, found := e.Check(f, r.See)
		lastFound = found
		return holds
	})
	switch {
	case err == nil:
		return Outcome{Text: lastFound}, nil
	case ctx.Err() != nil:
		return Outcome{}, err
	default:
		return Outcome{Text: lastFound + ", " + err.Error(), Failed: true}, nil
	}
}

func (r *Runner) wait(ctx context.Context, w *Wait) error {
	if w.Idle {
		detector := idleDetector{clock: r.Clock}
		return r.await(ctx, detector.observe)
	}
	r.Clock.Sleep(ctx, w.For)
	return ctx.Err()
}

// await polls the current frame until done returns true. It returns an error if that takes longer
// than r.Patience.
func (r *Runner) await(ctx context.Context, done func(*frame.Frame) bool) error {
	deadline := r.Clock.Now().Add(r.Patience)
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		// Read the clock first, so that the last frame to be checked is from after the deadline.
		timedOut := r.Clock.Now().After(deadline)
		f, err := r.Stage.Frame(ctx)
		if err != nil {
			return err
		}
		if done(&f) {
			return nil
		}
		if timedOut {
			return fmt.Errorf("timed out after %s", r.Patience)
		}

		timer.Reset(pollInterval)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		}
	}
}

// An idleDetector finds out from successive frames when the lab has been idle for quietTime.
type idleDetector struct {
	clock      *clock.Clock
	lastActive time.Time

	// The progress in the previous frame. A change reveals activity between two frames.
	position uint64
	records  int
}

// observe records a frame and reports whether the lab has been idle for long enough.
func (d *idleDetector) observe(f *frame.Frame) bool {
	records := f.History.First + f.History.N
	if isIdle(f) && f.Position == d.position && records == d.records {
		return d.clock.Now().Sub(d.lastActive) >= quietTime
	}

	d.lastActive = d.clock.Now()
	d.position = f.Position
	d.records = records
	return false
}

// isIdle reports whether the controller has nothing to do and is not waiting for any healthy broker.
func isIdle(f *frame.Frame) bool {
	if f.PendingStep != nil || f.QueueLen > 0 || f.Run == frame.Waiting {
		return false
	}

	unhealthy := map[int32]bool{}
	for i := range f.Brokers {
		if b := &f.Brokers[i]; b.Behavior != "" || b.State != history.BrokerLive {
			unhealthy[b.ID] = true
		}
	}
	for _, response := range f.Held {
		unhealthy[response.Broker] = true
	}

	for i := range f.Channels {
		if c := &f.Channels[i]; c.Depth > 0 && !unhealthy[c.Broker] {
			return false
		}
	}
	return true
}
