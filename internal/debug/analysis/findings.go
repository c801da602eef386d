package analysis

import (
	"errors"
	"time"

	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/migrate"
	"kstate/model"
)

// An Auditor computes the findings for cluster snapshots, decoding only the znodes that changed
// since the previous snapshot. The zero value is ready to use. An Auditor is not safe for
// concurrent use.
type Auditor struct {
	monitor audit.Monitor
}

// At returns the findings for frame f and snapshot s. Successive calls need not be in chronological
// order. At doesn't simulate remedies.
func (a *Auditor) At(f *model.Frame, s Snapshot) *model.Attention {
	a.monitor.Jump()
	return a.check(f, &s)
}

// check returns the findings for f, which must be a continuation of the previous frame. It returns
// nil if there is nothing new.
func (a *Auditor) check(f *model.Frame, s *Snapshot) *model.Attention {
	switch {
	case errors.Is(s.Err, ErrLoading):
		return nil
	case errors.Is(s.Err, ErrNoZnodes):
		found := rules.OfTransitions(f)
		if !f.Mode.Beside() {
			found.Unknown = s.Err.Error()
		}
		return found
	case s.Err != nil:
		a.monitor = audit.Monitor{Timeouts: a.monitor.Timeouts}
		return &model.Attention{Unknown: s.Err.Error()}
	}
	a.monitor.Migration, a.monitor.Decode = migrate.SummaryByZnodes, s.Decode
	return a.monitor.Check(s.Fork(), f)
}

// diagnosis holds the state of the Worker goroutine that runs the diagnostic rules.
type diagnosis struct {
	Auditor
	worker     *Worker
	generation int // of the last job
	explained  explained
	untried    time.Time // since when the findings wait for their remedies; zero if they don't

	findingsTrial, explanationTrial, stopTrial trial
}

// busyTimeout is how long remedies wait for a controller that is at work. Trying them takes long, and
// its next steps put an end to most findings.
const busyTimeout = 2 * time.Second

func isBusy(f *model.Frame) bool {
	return f.Past == nil && f.Run != model.Paused && f.Pace == 0 && !f.Mode.Beside() && (f.At != nil || f.QueueLen > 0)
}

func (d *diagnosis) update(j *job) {
	if j.frame.Progress != nil {
		return
	}
	if j.generation != d.generation {
		d.generation = j.generation
		d.monitor.Jump()
	}
	d.findingsTrial.collect()
	d.explanationTrial.collect()
	s := d.worker.snapshot(j.frame)
	found := d.check(j.frame, &s)
	d.explained.outdated = d.explained.outdated || found != nil
	if found != nil || !d.untried.IsZero() {
		d.publishFindings(j, &s, found)
	}
	d.updateStopPreview(j, &s)
	if d.explained.due(j) && !d.worker.isSuperseded(j) {
		d.updateExplanation(j, &s)
	}
}

// publishFindings publishes the given findings and arranges for their remedies to be simulated.
// Pass nil if the findings haven't changed but their remedies have yet to be simulated.
func (d *diagnosis) publishFindings(j *job, s *Snapshot, found *model.Attention) {
	publish := func(a *model.Attention) {
		if a != nil {
			d.worker.publish(j, func(newest *job) { newest.answers.Attention = a })
		}
	}
	since := d.untried
	if d.untried = (time.Time{}); since.IsZero() {
		since = time.Now()
	}
	switch {
	case s.Err != nil || d.worker.isSuperseded(j):
		publish(found)
	case d.findingsTrial.running(), isBusy(j.frame) && time.Since(since) < busyTimeout:
		d.untried = since
		publish(found)
	default:
		fork := d.monitor.Fork()
		adopt := func() {
			if d.generation == j.generation {
				publish(d.monitor.Adopt(fork))
			}
		}
		if !d.findingsTrial.start(j.frame, func() { fork.Try() }, adopt) {
			publish(found)
		}
	}
}
