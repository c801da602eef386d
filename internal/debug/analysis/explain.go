package analysis

import (
	"errors"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

const (
	explainPeriod = 500 * time.Millisecond // the shortest time between two explanations of a subject
	explainShare  = 10                     // that time is at least so many times as long as the last one took
	// explainMaxAge is in ms. A controller's memory has waiting times, which grow while nothing happens.
	explainMaxAge = 3000
)

// explained records the state on which the last explanation was based, to help decide when to refresh it.
type explained struct {
	records  int   // the end of the history
	now      int64 // of the frame
	outdated bool  // the znodes or the findings have changed since
	untried  bool  // it still needs its trial, because another one was running
	next     time.Time
}

// due reports whether j needs a new explanation.
func (e *explained) due(j *job) bool {
	f := j.frame
	switch {
	case j.Explain.Kind == model.NoSubject:
		return false
	case j.answers.Explanation == nil, e.untried:
		return true
	case f.Past != nil || time.Now().Before(e.next):
		return false
	case f.Mode.Beside():
		return e.outdated
	}
	return e.outdated || f.History.End() != e.records || f.Now-e.now >= explainMaxAge
}

func (d *diagnosis) updateExplanation(j *job, s *Snapshot) {
	f := j.frame
	if f.Mode.Beside() && errors.Is(s.Err, ErrLoading) {
		return
	}
	var untried *model.Explanation
	if j.answers.Explanation == nil {
		untried = d.explain(f, s, j.Explain, false)
	}
	publish := func(e *model.Explanation) {
		d.worker.publish(j, func(newest *job) {
			if newest.Explain == j.Explain {
				newest.answers.Explanation = e
			}
		})
	}
	inTime := false
	if d.explanationTrial.running() {
		d.explained.untried = d.explained.untried || untried != nil
	} else {
		inTime = d.tryExplanation(j, s, publish)
	}
	if !inTime && untried != nil {
		publish(untried)
	}
}

// tryExplanation computes the explanation that j requests and passes it to the callback. The work
// includes simulating the suggested remedies and runs in the background. tryExplanation waits
// briefly for it and reports whether it finished in time (see trial.start).
func (d *diagnosis) tryExplanation(j *job, s *Snapshot, publish func(*model.Explanation)) (inTime bool) {
	f, began := j.frame, time.Now()
	d.explained = explained{records: f.History.End(), now: f.Now}
	fork := Auditor{*d.monitor.Fork()}
	var tried *model.Explanation
	var next time.Time
	try := func() {
		tried = fork.explain(f, s, j.Explain, true)
		next = time.Now().Add(max(explainPeriod, explainShare*time.Since(began)))
	}
	return d.explanationTrial.start(f, try, func() {
		publish(tried)
		d.explained.next = next
	})
}

// explain returns an explanation of the given subject. It uses the in-memory state of kstate's own
// controller if possible, and the znodes otherwise. If the last argument is true, it also simulates
// the suggested remedies. Unless s.Err is set, a.monitor must already have checked f and s.
func (a *Auditor) explain(f *model.Frame, s *Snapshot, subject model.Subject, try bool) *model.Explanation {
	var e *model.Explanation
	var err error
	switch {
	case errors.Is(s.Err, ErrNoZnodes):
		return model.NoExplanation(subject, "Unknown: "+s.Err.Error()+". The log (v) shows what the controller wrote about it.")
	case !f.Mode.Beside() && s.Err != nil:
		e, err = rules.OfMemory(controllerMemory(f, s)).Explain(subject)
	case !f.Mode.Beside() && f.Registered == nil: // otherwise that memory is wrong about which brokers are up
		e, err = a.monitor.ExplainBy(rules.OfMemory(controllerMemory(f, s)), subject, try)
	case s.Err != nil:
		return model.NoExplanation(subject, "Unknown: "+s.Err.Error()+".")
	default:
		e, err = a.monitor.Explain(subject, try)
	}
	if err != nil {
		e = model.NoExplanation(subject, err.Error())
		e.Memory = !f.Mode.Beside()
	}
	return e
}

// controllerMemory returns the in-memory state of kstate's own controller at frame f.
func controllerMemory(f *model.Frame, s *Snapshot) rules.Memory {
	m := rules.Memory{View: f.View, Controller: f.Controller, Config: s.Controller, Settings: s.Config.Settings, Channels: f.Channels, Now: f.Now, Queued: f.QueueLen, Peek: s.reader(f)}
	if f.Event != nil {
		m.Queued++
	}
	return m
}
