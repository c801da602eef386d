package analysis

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
)

// The dashboard shows a series of frames, each a picture of the cluster in the present or at a point
// in its history. A Worker analyses them in the background. This file defines what the Worker is
// asked for (Subjects), what it returns (Answers) and its record of both (job).

// Subjects holds the items that the operator has selected for inspection and explanation. The zero
// value requests only findings.
type Subjects struct {
	Inspect command.Inspect
	Explain model.Subject
}

// Answers holds a Worker's results for the most recently submitted point in time and Subjects. Each
// field is nil until its result is ready. Successive live frames count as the same point in time,
// so a result may come from an earlier frame (see Attach).
type Answers struct {
	// These are computed for each submitted frame.
	Attention   *finding.Attention   // the findings that need the operator's attention
	Explanation *finding.Explanation // for Subjects.Explain
	Inspection  *frame.Inspection    // for Subjects.Inspect

	// These predict the effects of a command.
	Preview  *model.ElectionPreview // of an election or a broker's stop; see Worker.Preview
	Leaders  *command.LeaderPlan    // of moving leaders; see Worker.PreviewLeaders
	Drop     *frame.DropPlan        // of dropping a paused controller's next step; see Worker.PreviewDrop
	Forecast *frame.Forecast        // of taking that step

	// The requests that Preview and Leaders answer, or will answer.
	PreviewRequest, LeadersRequest command.RequestID
}

// Attach copies the results into f. The drop plan and the forecast are valid for only one step of the
// controller, so it omits them if f's next step is a different one.
func (a Answers) Attach(f *frame.Frame) {
	f.Attention = a.Attention
	f.Explanation = a.Explanation
	f.Inspection = a.Inspection
	f.Preview = a.Preview
	f.PreviewRequest = a.PreviewRequest
	f.LeaderPreview = a.Leaders
	f.LeaderPreviewRequest = a.LeadersRequest

	f.Drop = nil
	if a.Drop != nil && a.Drop.Command.Position == f.Position {
		f.Drop = a.Drop
	}

	f.Forecast = nil
	if a.Forecast != nil && a.Forecast.Step.Position == f.Position {
		f.Forecast = a.Forecast
	}
}

// A job holds the current requests to a Worker and the results computed so far. Each of the Worker's
// goroutines works on a copy of the job, and stores its results with Worker.publish.
type job struct {
	frame *frame.Frame // the most recently submitted frame; nil before the first

	// generation increases whenever the results in progress become useless: when a frame shows another
	// moment (sameMoment), and after a reconnection (hasReconnected). Worker.publish discards results
	// that were computed from a copy with an older generation.
	generation int

	// What the operator has asked for. Each field has its zero value until there is a request.
	Subjects
	election *command.PreviewElection // for answers.Preview
	leaders  *command.PreviewLeaders  // for answers.Leaders
	drop     command.PreviewDrop      // for answers.Drop
	grain    model.Grain              // for answers.Forecast: the size of the step, if not the default

	answers Answers

	// Some answers are slow to compute. These fields hold the inputs from which they were last
	// computed, so that the work is repeated only when an input changes.
	forecastBasis    forecastBasis // for answers.Forecast
	dropBasis        dropBasis     // for answers.Drop
	previewBrokersAt int64         // for answers.Preview: when the brokers were queried, in Unix milliseconds
}

// sameMoment reports whether frame f shows the same point in time as the previous one, which may be
// nil. Successive frames of the present count as the same, unless the history was reset in between.
func sameMoment(previous, f *frame.Frame) bool {
	if previous == nil || previous.Resets != f.Resets {
		return false
	}

	wasPresent := previous.Past == nil
	isPresent := f.Past == nil
	if wasPresent || isPresent {
		return wasPresent && isPresent
	}
	return previous.Past.Record == f.Past.Record && previous.Now == f.Now
}

// hasReconnected reports whether kstate reconnected to ZooKeeper between the two frames while it
// was observing a cluster. It compares connection times because the frames from the outage itself
// may have been dropped.
func hasReconnected(previous, f *frame.Frame) bool {
	onlyObserves := f.Mode.Observes()
	isPresent := f.Past == nil
	hasNewConnection := f.Connection.Connected && f.Connection.Since != previous.Connection.Since
	return onlyObserves && isPresent && hasNewConnection
}
