package debugger

import (
	"cmp"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"kstate/engine"
	"kstate/internal/clock"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// Options of a Session. Engine, Env and Mode are required.
type Options struct {
	Engine  *engine.Engine
	Env     Environment // a Lab, if the operator can do something to the cluster
	Mode    model.Mode
	Source  string            // the cluster's name on the screen
	Context string            // see model.Frame
	ForkOf  *model.ForkOrigin // see model.Frame
	Address string            // see model.Frame

	Recorded       []func(model.Record) // get every record, in order, from the loop
	StateChangeLog io.Writer            // gets the transitions; may be nil
	Journal        *journal.Writer      // may be nil; who opened it closes it

	Breakpoints  *Breakpoints // may be nil
	HistoryBytes int64        // the memory for looking back; with 0, the history has no moments
	// Znodes forks the cluster's znodes, or returns nil. It must be quick. HistoryBytes needs it.
	Znodes func() model.Znodes

	Scenarios []model.Scenario // that a lab can start

	NoFaults string        // why no faults may be injected; empty if they may
	DeadMan  time.Duration // how long a pause may last without a command; 0 for no limit
	Clock    func() int64  // ms since 1970; nil for the real time
	LabClock *clock.Clock  // is told when the controller works; nil outside a lab
	Paused   bool          // pause at the first step; in control mode, after the takeover
	Begun    bool          // the engine has already had its Started input
	Fork     *Fork         // if the engine is that of a fork; it needs Begun

	ResumeOnLeaderDeath bool // a pause ends when a broker that leads partitions dies
}

const (
	momentShown  = 12  // events and entries in a moment of the past
	queueShown   = 200 // events of the queue in a frame
	batchShown   = 200 // entries of the open batch in a frame
	framesPerSec = 30  // at most
	znodesPeeked = 32  // znodes read for the next step
	stepsAtOnce  = 256 // before inputs and commands are taken again
)

// Session runs the loop of one engine. It sends frames, of which only the newest is kept,
// and takes commands and inputs.
type Session struct {
	opt    Options // the loop's
	clock  func() int64
	log    *StateChangeLog // nil if nobody wants it
	frames chan model.Frame
	wake   chan struct{}

	mu       sync.Mutex
	inputs   []model.TimedInput
	commands []pendingCommand
	jobs     []func()      // what the loop has to run, such as results of work outside it
	config   engine.Config // at the newest frame

	// only for the loop
	mode           runMode
	grain          model.Grain
	atEffect       bool // the step by that grain was taken at an effect
	pace           model.Pace
	next           model.Record  // the next step, once the breakpoints have seen it
	phase          model.Phase   // of the last transition
	movedAt        int64         // its time
	until          model.Pattern // of seeking
	heldAt         uint64        // the step at which the controller last paused; 0 if none
	faults         faultTable
	stopReason     string
	inFlight       model.Step
	workDone       func()         // see work; nil while the controller rests
	callIsWork     bool           // no fault holds up the call in flight
	inFlightAt     uint64         // number of that step in the journal
	journalFails   bool           // the operator knows that
	silent         map[int32]bool // brokers that do not answer, as reported
	stepsTaken     uint64         // steps settled
	positions      uint64         // records made
	recordedAt     int64          // when the last one was made
	history        *model.History
	external       *ExternalState // nil if the history has no checkpoints
	partitionMove  model.Step     // the last one
	replicaMove    model.Step     // the last one
	notices        model.Notices
	asked          uint64                           // requests of the operator
	awaited        map[uint64]chan<- model.Response // see Ask
	awaitsElection chan<- model.Response            // is closed at the end of an OperatorElection; may be nil
	takeoverFailed string                           // why the last takeover failed, as reported
	stepZnodes     *model.StepZnodes
	beforeElection *model.View // while an election of the operator runs
	leaders        leaderMoves
	replacing      bool
	resets         int
	stopped        bool // the engine was closed, and there is no new one
	dirty          bool
	lastFrame      time.Time
	calls          chan callJob
	asideAt        map[uint64]model.Step // steps of admin requests that are being performed
	heldSince      int64                 // of a pause that has a time limit; 0 if there is none
	commandedAt    int64                 // when the operator last extended a pause
	continuedAt    int64                 // see model.Frame
	deferred       deferredPause
	deposed        bool   // see noteDeposition
	newTopicEvent  uint64 // the last event that was seen to add a topic
	ranDry         bool   // the step under way has emptied the event queue
	resigning      bool
	resigned       chan struct{}
	generation     int // one more with each reset, so that late results of an old engine are dropped

	continuedBecause string // see model.Frame
}

// callJob is a call to perform outside the loop, for the engine of one generation.
type callJob struct {
	call       *model.Call
	env        Environment
	generation int
	hits       []opHit
}

type runMode uint8

const (
	running runMode = iota
	paused
	stepping // until the next step of the grain
	seeking  // until a step that contains the pattern
)

// NewSession makes a session; Run starts it.
func NewSession(opt Options) *Session {
	if opt.Clock == nil {
		opt.Clock = func() int64 { return time.Now().UnixMilli() }
	}
	opt.Breakpoints = cmp.Or(opt.Breakpoints, &Breakpoints{})
	s := &Session{opt: opt, clock: opt.Clock, frames: make(chan model.Frame, 1), wake: make(chan struct{}, 1), calls: make(chan callJob, 1), resigned: make(chan struct{})}
	s.awaited = map[uint64]chan<- model.Response{}
	if opt.StateChangeLog != nil {
		s.log = &StateChangeLog{W: opt.StateChangeLog}
	}
	s.resetState()
	if opt.Fork != nil {
		s.adoptFork(opt.Fork)
	}
	return s
}

// resetState begins with a new engine and an empty history.
func (s *Session) resetState() {
	s.history, s.positions = model.NewHistory(s.opt.HistoryBytes), 0
	s.mode, s.stopReason, s.partitionMove, s.replicaMove, s.pace = running, "", nil, nil, 0
	if s.opt.Paused {
		s.mode, s.stopReason = paused, "started paused"
	}
	s.faults.clear(0)
	s.leaders = leaderMoves{}
	s.attachEngine()
}

// attachEngine begins with a new engine.
func (s *Session) attachEngine() {
	s.inFlight, s.stepZnodes = nil, nil
	s.dirty = true // taken is not reset: a late command must not match a step of the new engine
	s.faults.mu.Lock()
	s.faults.lab = labOf(s.opt.Env)
	s.faults.release(model.AnyBroker)
	s.faults.mu.Unlock()
	if s.opt.HistoryBytes > 0 {
		s.opt.Engine.TraceOrigins()
		s.external = NewExternalState()
	}
	s.asideAt = map[uint64]model.Step{}
	s.opt.Journal.Engine(s.opt.Clock(), Settings(s.opt.Engine.Config()))
	if s.opt.Begun {
		return
	}
	s.acceptNow(&model.Started{Session: s.opt.Env.Connection().Session})
}

// Frames sends the newest frame; older ones that nobody took are dropped.
func (s *Session) Frames() <-chan model.Frame { return s.frames }

// Do gives a command. It never blocks.
func (s *Session) Do(c model.Command) {
	s.mu.Lock()
	s.commands = append(s.commands, pendingCommand{command: c})
	s.mu.Unlock()
	s.signal()
}

// Input gives an input, from any goroutine. It never blocks. Inputs that come before the
// result of a call also reach the engine before it.
func (s *Session) Input(st model.Input) {
	in := model.TimedInput{At: s.clock(), Of: st}
	s.mu.Lock()
	s.inputs = append(s.inputs, in)
	s.mu.Unlock()
	s.signal()
}

// inLoop runs f in the loop.
func (s *Session) inLoop(f func()) {
	s.mu.Lock()
	s.jobs = append(s.jobs, f)
	s.mu.Unlock()
	s.signal()
}

// inBackground runs work outside the loop, and then done in the loop. done is left out if the
// engine was replaced meanwhile. Call it in the loop.
func (s *Session) inBackground(work, done func()) {
	generation := s.generation
	go func() {
		work()
		s.inLoop(func() {
			if s.generation == generation {
				done()
			}
		})
	}()
}

func (s *Session) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Run is the loop. When ctx ends, it closes the engine and returns.
func (s *Session) Run(ctx context.Context) {
	defer func() { s.opt.Engine.Close() }()
	defer s.endWork()
	go s.callWorker(ctx)
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for ctx.Err() == nil {
		if s.workDone == nil {
			s.beginWork()
		}
		s.drainInbox(ctx)
		more := false
		for range stepsAtOnce {
			if more = s.takeAdminSteps(ctx); !more {
				break
			}
		}
		for range stepsAtOnce {
			if !s.takeStep(ctx) {
				break
			}
		}

		s.deferPause()
		left, pause := s.enforcePauseLimit(), s.advanceLeaderMove()
		wait := s.publishFrame()
		if pause > 0 {
			wait = min(wait, pause)
		}
		if slow := s.paceWait(); slow > 0 {
			wait = min(wait, slow)
		}
		if left > 0 {
			wait = min(wait, left)
		}
		if more || s.runnableStep() != nil || s.pending() {
			continue
		}
		if s.inFlight == nil || !s.callIsWork {
			s.endWork()
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
		case <-s.wake:
		case <-timer.C:
		}
	}
}

// beginWork tells a lab's clock that a piece of work begins, in place of the one before. Each event is one, and
// each call begins another: a controller that goes round in circles must not stop the time.
func (s *Session) beginWork() {
	next := s.opt.LabClock.Work()
	s.endWork()
	s.workDone = next
}

func (s *Session) endWork() {
	if s.workDone != nil {
		s.workDone()
		s.workDone = nil
	}
}

func (s *Session) pending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.inputs)+len(s.jobs) > 0 || len(s.commands) > 0 && !s.replacing
}

// drainInbox takes what has come from outside, inputs before the results of calls. Commands wait
// while the lab is being reset.
func (s *Session) drainInbox(ctx context.Context) {
	s.mu.Lock()
	inputs, jobs := s.inputs, s.jobs
	s.inputs, s.jobs = nil, nil
	var commands []pendingCommand
	if !s.replacing {
		commands, s.commands = s.commands, nil
	}
	s.mu.Unlock()
	s.dirty = s.dirty || len(inputs)+len(jobs)+len(commands) > 0
	for _, in := range inputs {
		s.accept(in)
	}
	for _, f := range jobs {
		f()
	}
	for i, c := range commands {
		if s.replacing {
			s.mu.Lock()
			s.commands = append(commands[i:len(commands):len(commands)], s.commands...)
			s.mu.Unlock()
			break
		}
		s.handleCommand(ctx, c)
	}
}

// accept gives an input to the engine. If there is none, the input comes from an
// environment that is being closed, and is dropped.
func (s *Session) accept(in model.TimedInput) {
	if !s.hasEngine() {
		return
	}
	s.opt.Journal.Input(in)
	if _, remark := in.Of.(*model.Remarked); remark {
		s.record(model.Record{At: in.At, Input: in.Of})
		return
	}
	r := s.record(model.Record{At: in.At, Input: in.Of})
	s.noteDeposition(in.Of)
	s.resumeIfLeaderDied(in.Of)
	s.opt.Engine.Accept(in)
	s.checkBreakpoints(&r)
}

// takeStep takes the next step if it may be taken; true if more may follow.
func (s *Session) takeStep(ctx context.Context) bool {
	step := s.runnableStep()
	if step == nil {
		return false
	}
	return s.perform(ctx, step)
}

// perform performs the next step, after what faults want to be done before it; true if more
// may follow.
func (s *Session) perform(ctx context.Context, step model.Step) bool {
	switch step.(type) {
	case *model.Begin, *model.Call:
		s.beginWork()
	}
	s.recordStep(step)
	s.dirty, s.callIsWork = true, false
	if s.injectBeforeStep(ctx, step) {
		return false
	}
	return s.dispatch(step)
}

// dispatch performs the next step. A call is performed outside the loop, and its result
// comes back as a job.
func (s *Session) dispatch(step model.Step) bool {
	if call, ok := step.(*model.Call); ok {
		s.inFlight = step
		s.inFlightAt = s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, step)
		hits := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
		s.callIsWork = len(hits) == 0
		s.calls <- callJob{call, s.opt.Env, s.generation, hits}
		return false
	}
	if link, ok := step.(*model.Link); ok && !link.Up {
		s.faults.mu.Lock()
		s.faults.release(link.Broker.ID) // nobody waits for its answers any more
		s.faults.mu.Unlock()
	}
	s.settle(step, s.performNow(step, s.opt.Engine.EventSeq(), 0))
	return true
}

// performNow performs a step that needs no waiting, of the event or of the admin request
// with that number, right after its record was made. The journal gets it first if something
// outside is done for it.
func (s *Session) performNow(step model.Step, event, aside uint64) model.Result {
	j := s.opt.Journal
	if !Performed(step) {
		r := model.Result{At: s.recordedAt}
		j.Taken(r.At, event, aside, step)
		return r
	}
	n := j.Step(s.opt.Clock(), event, aside, step)
	r := model.Result{At: s.opt.Clock()}
	if reply, ok := replyToOperator(step); ok {
		s.handleReply(reply)
	} else {
		r = s.opt.Env.Perform(step)
	}
	s.recordResult(n, step, r)
	return r
}

// Performed tells whether something outside is done for a step. The journal then has the
// step and its result apart.
func Performed(step model.Step) bool {
	_, local := step.(*model.Watch)
	return step.Grain() == model.IOGrain && !local
}

// takeAdminSteps takes the steps of admin requests, which go on while the controller is paused.
// Each call is performed outside the loop, on its own. It takes one step of each request;
// true if more may follow.
func (s *Session) takeAdminSteps(ctx context.Context) (more bool) {
	if s.replacing {
		return false
	}
	for _, a := range s.opt.Engine.Asides() {
		if s.asideAt[a.ID] == a.Step {
			continue
		}
		s.checkBreakpoints(new(s.record(model.Record{At: s.opt.Clock(), Step: a.Step, Aside: a.ID, Origin: s.opt.Engine.Origin(a.ID)})))
		s.dirty = true
		call, ok := a.Step.(*model.Call)
		if !ok {
			s.opt.Engine.SettleAside(a.ID, s.performNow(a.Step, 0, a.ID))
			more = true
			continue
		}
		s.asideAt[a.ID] = a.Step
		s.startAdminCall(ctx, a.ID, call)
	}
	return more
}

func (s *Session) startAdminCall(ctx context.Context, id uint64, call *model.Call) {
	job := callJob{call, s.opt.Env, s.generation, s.faults.onCall(call, false)} // an admin request has no batch
	n := s.opt.Journal.Step(s.opt.Clock(), 0, id, call)
	go func() {
		r := s.performCall(ctx, job)
		s.inLoop(func() {
			if s.generation == job.generation {
				delete(s.asideAt, id)
				s.recordResult(n, call, r)
				s.opt.Engine.SettleAside(id, r)
			}
		})
	}()
}

// callWorker performs calls one at a time.
func (s *Session) callWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-s.calls:
			r := s.performCall(ctx, job)
			s.inLoop(func() {
				if s.generation == job.generation {
					s.inFlight = nil
					s.recordResult(s.inFlightAt, job.call, r)
					s.settle(job.call, r)
				}
			})
		}
	}
}

func (s *Session) settle(step model.Step, r model.Result) {
	s.trackElection(step)
	s.opt.Engine.Settle(r)
	s.stepsTaken++
	s.ranDry = false
	end, ok := step.(*model.End)
	if !ok {
		return
	}
	if _, shut := end.Event.Event.(*model.ShutdownEventThread); shut && s.resigning && !s.stopped {
		s.stopped = true // it will not become the controller again
		close(s.resigned)
	}
	s.ranDry = s.mode == stepping && s.opt.Engine.At() == nil
	s.settleDeposition(end.Event.Event)
	s.reportTakeoverFailure()
	s.opt.Env.EventEnded(end.Event.Event, s.opt.Engine.View(), s.opt.Engine.IsActive())
}

// reportTakeoverFailure reports why the controller cannot start, once for each reason: it may be
// elected and fail hundreds of times a second.
func (s *Session) reportTakeoverFailure() {
	why := ""
	err := s.opt.Engine.TakeoverError()
	if err != nil {
		why = err.Error()
	}
	switch {
	case why == s.takeoverFailed || why == "":
	case errors.Is(err, engine.ErrControllerMoved): // normal when several brokers try at once
		s.notice(model.Warn, "another broker became the controller first")
	default:
		s.notice(model.Error, "this process was elected as the controller, but could not start and resigned: "+why)
	}
	s.takeoverFailed = why
}

// recordStep records a step before it is performed, and shows its transition.
func (s *Session) recordStep(step model.Step) {
	if r := s.record(model.Record{At: s.opt.Clock(), Step: step, Stop: s.next.Stop, Origin: s.opt.Engine.Origin(0)}); r.IsTransition() {
		s.phase, s.movedAt = r.Phase(), r.At
	}
	s.next = model.Record{}
	switch step.(type) {
	case *model.MovePartition, *model.RefusePartition:
		s.partitionMove = step
	case *model.MoveReplica, *model.RefuseReplica:
		s.replicaMove = step
	}
}

// recordResult records the result of the step that has that number in the journal.
func (s *Session) recordResult(n uint64, step model.Step, r model.Result) {
	s.opt.Journal.Settled(n, step, r)
	if hasResult(step) {
		s.history.SetResult(step, r)
	}
	if s.external != nil {
		s.external.Settled(step, &r)
	}
}

func (s *Session) record(r model.Record) model.Record {
	s.positions++
	r.Position, r.EventSeq = s.positions, s.opt.Engine.EventSeq()
	s.recordedAt = r.At
	kept := r
	if s.opt.HistoryBytes > 0 {
		if kept.Digest = s.opt.Engine.Digest(); s.history.NeedsMoment(&r) {
			m := MomentOf(s.opt.Engine)
			m.Znodes, m.Brokers, m.Channels = s.opt.Znodes(), s.opt.Env.Brokers(m.View), s.opt.Env.Channels()
			kept.Before = m
		}
	}
	if s.external != nil {
		if kept.Before != nil && s.inFlight == nil {
			s.external.Checkpoint(kept.Before, s.opt.Engine)
		}
		s.external.Take(&r, s.opt.Engine)
	}
	s.history.Append(kept)
	if s.log != nil {
		s.log.Record(s.opt.Engine.Config().ID, s.opt.Engine.Epoch(), r)
	}
	for _, tell := range s.opt.Recorded {
		tell(r)
	}
	return r
}

func (s *Session) notice(l model.Level, text string) {
	s.opt.Journal.Notice(s.opt.Clock(), l, text)
	s.notices.Add(s.opt.Clock(), l, text)
	s.dirty = true
}

// position returns the number of the engine's next step, counted from 1. Frames show it, and a command
// quotes it to say which step the operator saw.
func (s *Session) position() uint64 { return s.stepsTaken + 1 }

// hasEngine reports whether there is an engine that can take inputs and steps.
func (s *Session) hasEngine() bool { return !s.replacing && !s.stopped }

// acceptNow is accept for an input that arises in the loop itself, at the current time.
func (s *Session) acceptNow(in model.Input) { s.accept(model.TimedInput{At: s.opt.Clock(), Of: in}) }
