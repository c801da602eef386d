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

// Subjects are what the operator has chosen. The zero value asks only for findings.
type Subjects struct {
	Inspect model.Inspect
	Explain model.Subject
}

// Answers belong to the moment and the subjects that were submitted last. Each is nil until it is ready.
type Answers struct {
	Attention   *model.Attention
	Explanation *model.Explanation
	Inspection  *model.Inspection
	Preview     *model.ElectionPreview
	Leaders     *model.LeaderPlan
	Drop        *model.DropPlan
	Forecast    *model.Forecast
}

// Attach puts the answers into a frame.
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

// job is what is asked of a Worker, and what it has answered so far.
type job struct {
	Subjects
	frame    *model.Frame
	moment   int // one more for each frame that does not continue the one before
	election *model.PreviewElection
	leaders  *model.PreviewLeaders
	drop     model.PreviewDrop
	grain    model.Grain // of the forecast; 0 for the default
	answers  Answers

	forecastBasis forecastBasis // of answers.Forecast
	dropBasis     dropBasis     // of answers.Drop
	previewedWith int64         // the time of the brokers' answers in answers.Preview
}

// Worker answers for one series of frames. Its methods never wait for its work.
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
	lookupLane = iota
	diagnosisLane
	inspectionLane
	laneCount
)

// lane is one goroutine of a Worker.
type lane struct {
	due    signal // there is a newer job
	urgent signal // the operator waits for it
	done   bool   // it has finished the newest job; guarded by Worker.mu
}

// signal wakes one goroutine. Signals that it has not taken yet count as one.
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

// Start starts a Worker, which ends with ctx. snapshot returns the cluster of a frame; several
// goroutines call it.
func Start(ctx context.Context, snapshot func(*model.Frame) Snapshot) *Worker {
	return start(ctx, snapshot, func(trial func()) { go trial() })
}

func start(ctx context.Context, snapshot func(*model.Frame) Snapshot, spawn func(func())) *Worker {
	w := &Worker{snapshot: snapshot, spawn: spawn, changed: newSignal()}
	d := &diagnosis{worker: w, ofFindings: trial{worker: w}, ofExplanation: trial{worker: w}, ofStop: trial{worker: w}}
	d.monitor.Timeouts = state.TimeoutsFrom(ctx)
	for i, work := range []func(*job){lookupLane: w.lookUp, diagnosisLane: d.update, inspectionLane: w.updateInspection} {
		w.lanes[i] = &lane{due: newSignal(), urgent: newSignal(), done: true}
		go w.run(ctx, w.lanes[i], work)
	}
	return w
}

// Submit asks about a frame, in place of all that was asked before. The frame must not change afterwards.
func (w *Worker) Submit(f *model.Frame, s Subjects) {
	w.mu.Lock()
	defer w.mu.Unlock()
	j := &w.job
	urgent := s.Explain != j.Explain
	if !sameMoment(j.frame, f) {
		*j, urgent = job{moment: j.moment + 1}, true
	} else if hasReconnected(j.frame, f) { // the questions stand, but the answers are about the cluster before the gap
		j.moment++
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
	if holdsStep(f) && f.Position != j.forecastBasis.step.Position {
		w.lanes[lookupLane].urgent.raise() // the operator waits for the forecast, but not for new findings
	} else if f.Position != j.forecastBasis.step.Position {
		j.answers.Forecast = nil // it may be large
	}
	j.frame, j.Subjects = f, s
	w.wake(urgent)
}

// Preview asks once for the result of an election, at the moment that was submitted last.
func (w *Worker) Preview(c model.PreviewElection) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.election, w.job.answers.Preview = &c, nil
	w.wake(true)
}

// PreviewLeaders is the same for a change of leaders.
func (w *Worker) PreviewLeaders(c model.PreviewLeaders) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.leaders, w.job.answers.Leaders = &c, nil
	w.wake(true)
}

// PreviewDrop asks what a DropStep would do, for as long as its step is held.
func (w *Worker) PreviewDrop(c model.PreviewDrop) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.drop, w.job.answers.Drop = c, nil
	w.wake(true)
}

// Changed tells that Answers has something new.
func (w *Worker) Changed() <-chan struct{} { return w.changed }

// Answers returns what is ready, and whether that is all that will come.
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

// hasReconnected reports whether an observer has caught up after a lost connection. The frames of the gap itself may
// have been dropped.
func hasReconnected(before, f *model.Frame) bool {
	return f.Mode.Beside() && f.Past == nil && f.Connection.Connected && f.Connection.Since != before.Connection.Since
}

// wake tells the lanes of a new job. The caller holds mu.
func (w *Worker) wake(urgent bool) {
	for _, l := range w.lanes {
		l.done = false
		l.due.raise()
		if urgent {
			l.urgent.raise()
		}
	}
}

// resumeAfter wakes the lanes when a trial has ended. Until then, the answers are not complete.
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

// publish lets set change the answers of the newest job, unless that is about another moment than j.
func (w *Worker) publish(j *job, set func(newest *job)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.job.moment == j.moment {
		set(&w.job)
		w.changed.raise()
	}
}

// abandoned tells that the screen has left the moment of a job.
func (w *Worker) abandoned(j *job) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.job.moment != j.moment
}
