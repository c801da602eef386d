package timeline

import (
	"cmp"

	"kstate/internal/debug/analysis"
	"kstate/model"
	"kstate/model/frame"
)

// This file keeps the live frame up to date and has it analysed. That goes on while the dashboard
// shows the past. The analysis adds findings, which are problems that kstate has diagnosed, and a
// forecast of what a paused controller's next step will do.

// setPresent handles a new live frame.
func (t *timeline) setPresent(f frame.Frame) {
	previous := t.present

	// Carry the findings over, so that attachPresentAnalysis can tell which of the next ones are new.
	f.Attention = previous.Attention
	if t.Brokers != nil {
		t.Brokers.See(&f)
		f.Asking = cmp.Or(previous.Asking, new(t.Brokers.Status()))
	}
	t.present = f
	t.notices.Take(f.Notices, &t.lastLiveNotice)
	t.followHistory(&previous)

	// A replay has no present to show.
	if f.Mode.Replays() {
		t.lookAt(t.Start)
		return
	}

	// kstate's own controller checks its records against the breakpoints, but an observer doesn't.
	if f.Mode.Observes() {
		t.checkNewRecords(previous.History.End())
	}
	t.analysePresent()

	pausedAtNewStep := f.Run == frame.Paused && f.PendingStep != nil && f.Position != previous.Position
	if pausedAtNewStep && t.showsPresent() && t.present.Forecast == nil {
		t.delayRedraw()
	}
}

// followHistory switches to the history of the new live frame, unless that has discarded the moment
// on the screen. If the history has been reset since the previous frame, it also leaves the past.
func (t *timeline) followHistory(previous *frame.Frame) {
	if t.present.Resets != previous.Resets {
		t.past = nil
		t.playTimer.stop()
	}
	if t.showsPresent() || t.position() >= t.present.History.First {
		t.history = t.present.History
	}
}

// handleBrokerResponses updates the broker polling status and resubmits the present for analysis
// with the brokers' latest responses.
func (t *timeline) handleBrokerResponses() {
	status := t.Brokers.Status()

	// Home always shows the problem, so the notice is only for an operator who has just asked for the
	// queries. In the lab, the operator has caused the problem.
	hasNewProblem := status.Problem != "" && status.Problem != t.present.Asking.Problem
	if hasNewProblem && t.Brokers.WasSwitchedOn() && t.present.Mode != frame.LabMode {
		t.notify(model.Warn, status.Problem)
	}

	t.present.Asking = &status
	t.analysePresent()
}

// analysePresent submits the latest live frame for analysis. While the dashboard shows the past, it
// requests only findings, not inspections or explanations.
func (t *timeline) analysePresent() {
	if t.present.Mode.Replays() {
		return
	}

	subjects := t.subjects
	if t.showsPast() {
		subjects = analysis.Subjects{}
	}
	t.presentWorker.Submit(new(t.present), subjects)
	t.attachPresentAnalysis()
}

// attachPresentAnalysis attaches the worker's results to the live frame and checks new findings
// against the breakpoints.
func (t *timeline) attachPresentAnalysis() {
	oldFindings := t.present.Attention
	results, _ := t.presentWorker.Answers()
	results.Attach(&t.present)
	if t.Brokers != nil {
		t.Brokers.SeeFindings(t.present.Attention)
	}

	if oldFindings != nil && results.Attention != oldFindings {
		t.checkNewFindings(oldFindings, results.Attention)
	}
}
