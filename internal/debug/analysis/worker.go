package analysis

import (
	"context"
	"slices"
	"sync"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	minRest   = 100 * time.Millisecond
	maxRest   = 2 * time.Second
	restShare = 3 // a rest is that many times as long as the work before it
)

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
	f.Attention, f.Explanation, f.Inspection, f.Preview = a.Attention, a.Explanation, a.Inspection, a.Preview
	f.LeaderPreview, f.Drop = a.Leaders, nil
	if a.Drop != nil && a.Drop.Command.Position == f.Position {
		f.Drop = a.Drop
	}
	f.Forecast = nil
	if a.Forecast != nil && a.Forecast.Step.Position == f.Position {
		f.Forecast = a.Forecast
	}
}

// A job holds the current requests to a Worker and the results computed so far.
type job struct {
	Subjects
	frame      *model.Frame
	generation int // one more for each frame that does not continue the one before
	election   *model.PreviewElection
	leaders    *model.PreviewLeaders
	drop       model.PreviewDrop
	grain      model.Grain // of the forecast; 0 for the default
	answers    Answers

	forecastBasis    forecastBasis // of answers.Forecast
	dropBasis        dropBasis     // of answers.Drop
	previewBrokersAt int64         // the time of the brokers' answers in answers.Preview
}

// A Worker analyses a sequence of frames in the background. Its methods never wait for the analysis
// to finish.
type Worker struct {
	snapshot func(*model.Frame) Snapshot
	spawn    func(trial func()) // starts a goroutine
	changed  signal
	lanes    [laneCount]*lane

	mu     sync.Mutex
	job    job
	trials int // that run beside the lanes
}

const (
	previewLane = iota
	diagnosisLane
	inspectionLane
	laneCount
)

// A lane holds the scheduling state of one of a Worker's goroutines.
type lane struct {
	due    signal // there is a newer job
	urgent signal // the operator waits for it
	done   bool   // it has finished the newest job; guarded by Worker.mu
}

// A signal wakes one goroutine. Multiple pending signals are coalesced into one.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

func (s signal) clear() {
	select {
	case <-s:
	default:
	}
}

// Start returns a new Worker that runs until ctx is done. The given function must return the
// cluster state for a frame and must be safe for concurrent use.
func Start(ctx context.Context, snapshot func(*model.Frame) Snapshot) *Worker {
	return start(ctx, snapshot, func(trial func()) { go trial() })
}

func start(ctx context.Context, snapshot func(*model.Frame) Snapshot, spawn func(func())) *Worker {
	w := &Worker{snapshot: snapshot, spawn: spawn, changed: newSignal()}
	d := &diagnosis{worker: w, findingsTrial: trial{worker: w}, explanationTrial: trial{worker: w}, stopTrial: trial{worker: w}}
	d.monitor.Timeouts = state.TimeoutsFrom(ctx)
	for i, work := range []func(*job){previewLane: w.updatePreviews, diagnosisLane: d.update, inspectionLane: w.updateInspection} {
		w.lanes[i] = &lane{due: newSignal(), urgent: newSignal(), done: true}
		go w.run(ctx, w.lanes[i], work)
	}
	return w
}

// Submit requests an analysis of frame f and subjects s, superseding the previous submission. The
// caller must not modify f afterwards.
func (w *Worker) Submit(f *model.Frame, s Subjects) {
	w.mu.Lock()
	defer w.mu.Unlock()
	j := &w.job
	urgent := s.Explain != j.Explain
	if !sameMoment(j.frame, f) {
		*j, urgent = job{generation: j.generation + 1}, true
	} else if hasReconnected(j.frame, f) { // the questions stand, but the answers are about the cluster before the gap
		j.generation++
		j.answers = Answers{}
		urgent = true
	}
	if s.Inspect != j.Inspect {
		j.answers.Inspection = nil
	}
	hasStepped := j.frame != nil && f.Run == model.Paused && f.Position != j.frame.Position
	if s.Inspect != j.Inspect || (s.Inspect.Tree && hasStepped) {
		w.lanes[inspectionLane].urgent.raise()
	}
	if s.Explain != j.Explain {
		j.answers.Explanation = nil
	}
	if isPausedAtStep(f) && f.Position != j.forecastBasis.step.Position {
		w.lanes[previewLane].urgent.raise() // the operator waits for the forecast, but not for new findings
	} else if f.Position != j.forecastBasis.step.Position {
		j.answers.Forecast = nil // it may be large
	}
	j.frame, j.Subjects = f, s
	w.wake(urgent)
}

// Preview requests a one-time preview of an election, based on the most recently submitted frame.
func (w *Worker) Preview(c model.PreviewElection) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.election, w.job.answers.Preview = &c, nil
	w.wake(true)
}

// PreviewLeaders requests a one-time preview of a leadership change, based on the most recently
// submitted frame.
func (w *Worker) PreviewLeaders(c model.PreviewLeaders) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.leaders, w.job.answers.Leaders = &c, nil
	w.wake(true)
}

// PreviewDrop requests a preview of dropping the pending step. The request stays in effect for as
// long as that step is pending.
func (w *Worker) PreviewDrop(c model.PreviewDrop) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.drop, w.job.answers.Drop = c, nil
	w.wake(true)
}

// Changed returns a channel that receives a value when Answers may have changed.
func (w *Worker) Changed() <-chan struct{} { return w.changed }

// Answers returns the results that are ready and reports whether all work on the current job has finished.
func (w *Worker) Answers() (a Answers, complete bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	isBusy := slices.ContainsFunc(w.lanes[:], func(l *lane) bool { return !l.done })
	return w.job.answers, !isBusy && w.trials == 0
}

func sameMoment(a, b *model.Frame) bool {
	switch {
	case a == nil || a.Resets != b.Resets:
		return false
	case a.Past == nil || b.Past == nil:
		return a.Past == b.Past
	}
	return a.Past.Record == b.Past.Record && a.Now == b.Now
}

// hasReconnected reports whether kstate reconnected to ZooKeeper between the two frames while it
// was observing a cluster. It compares connection times because the frames from the outage itself
// may have been dropped.
func hasReconnected(before, f *model.Frame) bool {
	return f.Mode.Beside() && f.Past == nil && f.Connection.Connected && f.Connection.Since != before.Connection.Since
}

// wake notifies every lane of a new job. The caller must hold w.mu.
func (w *Worker) wake(urgent bool) {
	for _, l := range w.lanes {
		l.done = false
		l.due.raise()
		if urgent {
			l.urgent.raise()
		}
	}
}

// resumeAfter arranges to wake the Worker's goroutines once the given channel is closed. Until
// then, Answers reports the results as incomplete.
func (w *Worker) resumeAfter(ended <-chan struct{}, urgent bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.trials++
	go func() {
		<-ended
		w.mu.Lock()
		defer w.mu.Unlock()
		w.trials--
		w.wake(urgent)
	}()
}

func (w *Worker) run(ctx context.Context, l *lane, work func(*job)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.due:
		}
		j, began := w.begin(l), time.Now()
		if j.frame != nil {
			work(&j)
		}
		w.finish(l)
		select {
		case <-ctx.Done():
			return
		case <-l.urgent:
		case <-time.After(min(max(minRest, restShare*time.Since(began)), maxRest)):
		}
	}
}

func (w *Worker) begin(l *lane) job {
	w.mu.Lock()
	defer w.mu.Unlock()
	l.due.clear()
	l.urgent.clear()
	return w.job
}

func (w *Worker) finish(l *lane) {
	w.mu.Lock()
	defer w.mu.Unlock()
	l.done = len(l.due) == 0
	if l.done && w.job.frame != nil && w.job.frame.Past != nil { // the screen holds a moment back until it is complete
		w.changed.raise()
	}
}

// publish calls set, with w.mu held, to store the results of j in the current job. It does nothing
// if the Worker has since moved to a different point in the history.
func (w *Worker) publish(j *job, set func(newest *job)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.job.generation == j.generation {
		set(&w.job)
		w.changed.raise()
	}
}

// isSuperseded reports whether j has been superseded by a job for a different point in the history.
func (w *Worker) isSuperseded(j *job) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.job.generation != j.generation
}
