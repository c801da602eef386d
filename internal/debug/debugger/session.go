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
	endWork        func()         // see work; nil while the controller rests
	callIsWork     bool           // no fault holds up the call in flight
	inFlightAt     uint64         // number of that step in the journal
	journalFails   bool           // the operator knows that
	silent         map[int32]bool // brokers that do not answer, as reported
	taken          uint64         // steps settled
	positions      uint64         // records made
	recordedAt     int64          // when the last one was made
	history        *model.History
	ties           *ExternalState // nil if the history has no checkpoints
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
	resetting      bool
	resets         int
	gone           bool // the engine was closed, and there is no new one
	dirty          bool
	lastFrame      time.Time
	calls          chan callJob
	asideAt        map[uint64]model.Step // steps of admin requests that are being performed
	heldSince      int64                 // of a pause that has a time limit; 0 if there is none
	commandedAt    int64                 // when the operator last extended a pause
	continuedAt    int64                 // see model.Frame
	deferred       deferredPause
	deposed        bool   // see noteDeposition
	addsTopic      uint64 // the last event that was seen to add a topic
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
	s.start()
	if opt.Fork != nil {
		s.resume(opt.Fork)
	}
	return s
}

// start begins with a new engine and an empty history.
func (s *Session) start() {
	s.history, s.positions = model.NewHistory(s.opt.HistoryBytes), 0
	s.mode, s.stopReason, s.partitionMove, s.replicaMove, s.pace = running, "", nil, nil, 0
	if s.opt.Paused {
		s.mode, s.stopReason = paused, "started paused"
	}
	s.faults.clear(0)
	s.leaders = leaderMoves{}
	s.begin()
}

// begin begins with a new engine.
func (s *Session) begin() {
	s.inFlight, s.stepZnodes = nil, nil
	s.dirty = true // taken is not reset: a late command must not match a step of the new engine
	s.faults.mu.Lock()
	s.faults.lab = labOf(s.opt.Env)
	s.faults.release(model.AnyBroker)
	s.faults.mu.Unlock()
	if s.opt.HistoryBytes > 0 {
		s.opt.Engine.TraceOrigins()
		s.ties = NewExternalState()
	}
	s.asideAt = map[uint64]model.Step{}
	s.opt.Journal.Engine(s.opt.Clock(), Settings(s.opt.Engine.Config()))
	if s.opt.Begun {
		return
	}
	s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Started{Session: s.opt.Env.Connection().Session}})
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

// aside runs work outside the loop, and then done in the loop. done is left out if the
// engine was replaced meanwhile. Call it in the loop.
func (s *Session) aside(work, done func()) {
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
	defer s.rest()
	go s.callWorker(ctx)
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for ctx.Err() == nil {
		if s.endWork == nil {
			s.work()
		}
		s.drain(ctx)
		more := false
		for range stepsAtOnce {
			if more = s.takeAsides(ctx); !more {
				break
			}
		}
		for range stepsAtOnce {
			if !s.takeStep(ctx) {
				break
			}
		}

		s.deferPause()
		left, pause := s.deadMan(), s.nextBatchStep()
		wait := s.showFrame()
		if pause > 0 {
			wait = min(wait, pause)
		}
		if slow := s.paceWait(); slow > 0 {
			wait = min(wait, slow)
		}
		if left > 0 {
			wait = min(wait, left)
		}
		if more || s.mayTake() != nil || s.pending() {
			continue
		}
		if s.inFlight == nil || !s.callIsWork {
			s.rest()
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
		case <-s.wake:
		case <-timer.C:
		}
	}
}

// work tells a lab's clock that a piece of work begins, in place of the one before. Each event is one, and
// each call begins another: a controller that goes round in circles must not stop the time.
func (s *Session) work() {
	next := s.opt.LabClock.Work()
	s.rest()
	s.endWork = next
}

func (s *Session) rest() {
	if s.endWork != nil {
		s.endWork()
		s.endWork = nil
	}
}

func (s *Session) pending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.inputs)+len(s.jobs) > 0 || len(s.commands) > 0 && !s.resetting
}

// drain takes what has come from outside, inputs before the results of calls. Commands wait
// while the lab is being reset.
func (s *Session) drain(ctx context.Context) {
	s.mu.Lock()
	inputs, jobs := s.inputs, s.jobs
	s.inputs, s.jobs = nil, nil
	var commands []pendingCommand
	if !s.resetting {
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
		if s.resetting {
			s.mu.Lock()
			s.commands = append(commands[i:len(commands):len(commands)], s.commands...)
			s.mu.Unlock()
			break
		}
		s.command(ctx, c)
	}
}

// accept gives an input to the engine. If there is none, the input comes from an
// environment that is being closed, and is dropped.
func (s *Session) accept(in model.TimedInput) {
	if s.resetting || s.gone {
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
	at := s.mayTake()
	if at == nil {
		return false
	}
	return s.perform(ctx, at)
}

// perform performs the next step, after what faults want to be done before it; true if more
// may follow.
func (s *Session) perform(ctx context.Context, at model.Step) bool {
	switch at.(type) {
	case *model.Begin, *model.Call:
		s.work()
	}
	s.note(at)
	s.dirty, s.callIsWork = true, false
	if s.before(ctx, at) {
		return false
	}
	return s.performHeld(at)
}

// performHeld performs the next step. A call is performed outside the loop, and its result
// comes back as a job.
func (s *Session) performHeld(at model.Step) bool {
	if call, ok := at.(*model.Call); ok {
		s.inFlight = at
		s.inFlightAt = s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, at)
		hits := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
		s.callIsWork = len(hits) == 0
		s.calls <- callJob{call, s.opt.Env, s.generation, hits}
		return false
	}
	if link, ok := at.(*model.Link); ok && !link.Up {
		s.faults.mu.Lock()
		s.faults.release(link.Broker.ID) // nobody waits for its answers any more
		s.faults.mu.Unlock()
	}
	s.settle(at, s.performNow(at, s.opt.Engine.EventSeq(), 0))
	return true
}

// performNow performs a step that needs no waiting, of the event or of the admin request
// with that number, right after its record was made. The journal gets it first if something
// outside is done for it.
func (s *Session) performNow(at model.Step, event, aside uint64) model.Result {
	j := s.opt.Journal
	if !Performed(at) {
		r := model.Result{At: s.recordedAt}
		j.Taken(r.At, event, aside, at)
		return r
	}
	n := j.Step(s.opt.Clock(), event, aside, at)
	r := model.Result{At: s.opt.Clock()}
	if reply, ok := isOperators(at); ok {
		s.answered(reply)
	} else {
		r = s.opt.Env.Perform(at)
	}
	s.noteResult(n, at, r)
	return r
}

// Performed tells whether something outside is done for a step. The journal then has the
// step and its result apart.
func Performed(at model.Step) bool {
	_, local := at.(*model.Watch)
	return at.Grain() == model.IOGrain && !local
}

// takeAsides takes the steps of admin requests, which go on while the controller is paused.
// Each call is performed outside the loop, on its own. It takes one step of each request;
// true if more may follow.
func (s *Session) takeAsides(ctx context.Context) (more bool) {
	if s.resetting {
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
		s.callAside(ctx, a.ID, call)
	}
	return more
}

func (s *Session) callAside(ctx context.Context, id uint64, call *model.Call) {
	job := callJob{call, s.opt.Env, s.generation, s.faults.onCall(call, false)} // an admin request has no batch
	n := s.opt.Journal.Step(s.opt.Clock(), 0, id, call)
	go func() {
		r := s.performCall(ctx, job)
		s.inLoop(func() {
			if s.generation == job.generation {
				delete(s.asideAt, id)
				s.noteResult(n, call, r)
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
					s.noteResult(s.inFlightAt, job.call, r)
					s.settle(job.call, r)
				}
			})
		}
	}
}

func (s *Session) settle(at model.Step, r model.Result) {
	s.noteElection(at)
	s.opt.Engine.Settle(r)
	s.taken++
	s.ranDry = false
	end, ok := at.(*model.End)
	if !ok {
		return
	}
	if _, shut := end.Event.Event.(*model.ShutdownEventThread); shut && s.resigning && !s.gone {
		s.gone = true // it will not become the controller again
		close(s.resigned)
	}
	s.ranDry = s.mode == stepping && s.opt.Engine.At() == nil
	s.settleDeposition(end.Event.Event)
	s.noteTakeover()
	s.opt.Env.EventEnded(end.Event.Event, s.opt.Engine.View(), s.opt.Engine.IsActive())
}

// noteTakeover reports why the controller cannot start, once for each reason: it may be
// elected and fail hundreds of times a second.
func (s *Session) noteTakeover() {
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

// note records a step before it is performed, and shows its transition.
func (s *Session) note(at model.Step) {
	if r := s.record(model.Record{At: s.opt.Clock(), Step: at, Stop: s.next.Stop, Origin: s.opt.Engine.Origin(0)}); r.IsTransition() {
		s.phase, s.movedAt = r.Phase(), r.At
	}
	s.next = model.Record{}
	switch at.(type) {
	case *model.MovePartition, *model.RefusePartition:
		s.partitionMove = at
	case *model.MoveReplica, *model.RefuseReplica:
		s.replicaMove = at
	}
}

// noteResult records the result of the step that has that number in the journal.
func (s *Session) noteResult(n uint64, at model.Step, r model.Result) {
	s.opt.Journal.Settled(n, at, r)
	if hasResult(at) {
		s.history.SetResult(at, r)
	}
	if s.ties != nil {
		s.ties.Settled(at, &r)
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
	if s.ties != nil {
		if kept.Before != nil && s.inFlight == nil {
			s.ties.Checkpoint(kept.Before, s.opt.Engine)
		}
		s.ties.Take(&r, s.opt.Engine)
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
