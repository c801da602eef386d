package analysis

import "kstate/model"

// Subjects holds the items that the operator has selected for inspection and explanation. The zero
// value requests only findings.
type Subjects struct {
	Inspect model.Inspect
	Explain model.Subject
}

// Answers holds a Worker's results for the most recently submitted point in time and Subjects. Each
// field is nil until its result is ready. Successive live frames count as the same point in time,
// so a result may come from an earlier frame (see Attach).
type Answers struct {
	Attention   *model.Attention
	Explanation *model.Explanation
	Inspection  *model.Inspection
	Preview     *model.ElectionPreview
	Leaders     *model.LeaderPlan
	Drop        *model.DropPlan
	Forecast    *model.Forecast
}

// Attach copies the results into f. It omits the drop plan and the forecast if they were computed
// for a different step.
func (a Answers) Attach(f *model.Frame) {
	f.Attention = a.Attention
	f.Explanation = a.Explanation
	f.Inspection = a.Inspection
	f.Preview = a.Preview
	f.LeaderPreview = a.Leaders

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
	frame *model.Frame

	// generation increases with each frame that doesn't continue the previous one. Results for an
	// older generation are discarded.
	generation int

	// What the operator has asked for.
	Subjects
	election *model.PreviewElection
	leaders  *model.PreviewLeaders
	drop     model.PreviewDrop
	grain    model.Grain // the step size to forecast; 0 for the default

	answers Answers

	// The inputs of some answers, kept to avoid computing them again.
	forecastBasis    forecastBasis // for answers.Forecast
	dropBasis        dropBasis     // for answers.Drop
	previewBrokersAt int64         // for answers.Preview: the timestamp of the brokers' responses
}

// sameMoment reports whether frame f shows the same point in time as the previous one, which may be
// nil. Successive frames of the present count as the same.
func sameMoment(previous, f *model.Frame) bool {
	switch {
	case previous == nil || previous.Resets != f.Resets:
		return false
	case previous.Past == nil || f.Past == nil:
		return previous.Past == nil && f.Past == nil
	}
	return previous.Past.Record == f.Past.Record && previous.Now == f.Now
}

// hasReconnected reports whether kstate reconnected to ZooKeeper between the two frames while it
// was observing a cluster. It compares connection times because the frames from the outage itself
// may have been dropped.
func hasReconnected(previous, f *model.Frame) bool {
	isObservingLive := f.Mode.Beside() && f.Past == nil
	return isObservingLive && f.Connection.Connected && f.Connection.Since != previous.Connection.Since
}
