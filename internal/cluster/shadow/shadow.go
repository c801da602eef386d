package shadow

import (
	"context"
	"sync"
	"time"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Options configures a Shadow.
type Options struct {
	// Bell is called when there is something to take. It must not block.
	Bell  func()
	Clock func() int64 // ms since 1970; nil for the real time
	// After makes the first takeover, which is much work, wait until it is closed or the cluster changes.
	// It may be nil.
	After <-chan struct{}
	// Started is called once, after that takeover or if there is no controller. It may be nil.
	Started func()
}

// A Shadow follows a live cluster's controller in the background and infers the steps that it
// takes. Feed and Take never wait for that work.
type Shadow struct {
	opt  Options
	wake chan struct{}

	mu      sync.Mutex
	inbox   []Update
	suspect bool
	updates Updates
	status  Status
}

// Status describes whether a Shadow is able to follow the controller, and how accurately.
type Status struct {
	Following bool   // an engine follows the controller
	Why       string // why not
	Epoch     int32  // of the controller that is followed
	Diverged  []Divergence
	// Deleting counts the replicas of each topic that is being deleted, by state.
	Deleting map[string][8]int
}

// New returns a new Shadow. Call Run to start it.
func New(opt Options) *Shadow {
	if opt.Clock == nil {
		opt.Clock = func() int64 { return time.Now().UnixMilli() }
	}
	if opt.Bell == nil {
		opt.Bell = func() {}
	}
	if opt.Started == nil {
		opt.Started = func() {}
	}
	return &Shadow{opt: opt, wake: make(chan struct{}, 1), status: Status{Why: "the cluster is being read"}}
}

// Feed queues znode changes, oldest first, for the shadow to process. The shadow takes ownership of
// the updates.
func (s *Shadow) Feed(list []Update) {
	if len(list) == 0 {
		return
	}
	s.mu.Lock()
	if n := len(s.inbox); n > 0 {
		s.inbox[n-1].View = nil // only the newest is of use
	}
	s.inbox = append(s.inbox, list...)
	s.mu.Unlock()
	s.signal()
}

// Suspect tells the shadow whether the real controller appears to be unresponsive. The shadow waits
// longer for an unresponsive controller's writes.
func (s *Shadow) Suspect(on bool) {
	s.mu.Lock()
	s.suspect = on
	s.mu.Unlock()
}

func (s *Shadow) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Take returns the updates accumulated since the last call, along with the current status.
func (s *Shadow) Take() (Updates, Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.updates
	s.updates = Updates{}
	return n, s.status
}

// Run processes the changes passed to Feed until ctx is done.
func (s *Shadow) Run(ctx context.Context) {
	tr := newTracker()
	tr.traceOrigins = true
	defer func() { tr.stopEngine() }()
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for started := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-timer.C:
		}
		s.mu.Lock()
		list := s.inbox
		s.inbox, tr.unresponsive = nil, s.suspect
		s.mu.Unlock()
		tr.feed(list, s.opt.Clock())
		first := tr.synced && !started
		if first && !s.awaitTurn(ctx) {
			return
		}
		next := tr.advance(s.opt.Clock())
		s.publish(tr)
		if first {
			started = true
			s.opt.Started()
		}
		wait := time.Hour
		if next != 0 {
			wait = time.Duration(max(next-s.opt.Clock(), 1)) * time.Millisecond
		}
		timer.Reset(wait)
	}
}

// awaitTurn delays the engine's start until the Options.After channel is closed or a change
// arrives. It returns false if ctx is done first. The change stays queued, so the engine will start
// from the earlier state and handle the change normally.
func (s *Shadow) awaitTurn(ctx context.Context) bool {
	s.mu.Lock()
	s.status.Why = whyCatchingUp
	s.mu.Unlock()
	s.opt.Bell()
	if s.opt.After == nil {
		return true
	}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-s.opt.After:
			return true
		case <-s.wake:
		}
		s.mu.Lock()
		changed := len(s.inbox) > 0
		s.mu.Unlock()
		if changed {
			s.signal()
			return true
		}
	}
}

const whyCatchingUp = "kstate is still catching up"

// publish makes the tracker's output and status available to Take. It calls Options.Bell if there
// is new output or if Status.Following or Status.Why has changed.
func (s *Shadow) publish(tr *tracker) {
	st := tr.status()
	s.mu.Lock()
	n := tr.out.take()
	ring := len(n.Records)+len(n.Notices)+len(n.Divergences) > 0 || st.Following != s.status.Following || st.Why != s.status.Why
	s.updates.Records = append(s.updates.Records, n.Records...)
	s.updates.Notices = append(s.updates.Notices, n.Notices...)
	s.updates.Divergences = append(s.updates.Divergences, n.Divergences...)
	s.updates.BrokeOff = s.updates.BrokeOff || n.BrokeOff
	s.status = st
	s.mu.Unlock()
	if ring {
		s.opt.Bell()
	}
}

// status returns a summary of whether the tracker is following the controller and how far its topic
// deletions have progressed.
func (tr *tracker) status() Status {
	st := Status{Following: tr.run.engine != nil && !tr.run.catchingUp, Epoch: tr.epoch}
	_, _, elected := tr.controller()
	switch {
	case !tr.synced:
		st.Why = "the cluster is being read"
	case tr.obstacle.reason != "":
		st.Why = tr.obstacle.reason
	case tr.run.engine == nil && !elected:
		st.Why = "no broker is the controller"
	case tr.run.engine == nil, tr.run.catchingUp:
		st.Why = whyCatchingUp
	}
	st.Diverged = tr.out.divergences()
	if !st.Following {
		return st
	}
	v := tr.run.engine.View()
	for topic := range v.TopicsToBeDeleted.All() {
		if t := v.Topic(topic); t != nil {
			if st.Deleting == nil {
				st.Deleting = map[string][8]int{}
			}
			st.Deleting[topic] = t.ReplicaCounts
		}
	}
	return st
}

// A Trail infers a controller's steps from recorded znode changes. It is like a Shadow, but runs
// synchronously on a clock that the caller advances.
type Trail struct{ tr *tracker }

// NewTrail returns a Trail that starts from the znodes in t at the given time, in Unix
// milliseconds. It takes ownership of t. If origins is true, records include their call stacks,
// which doubles the work. The caller must close the Trail.
func NewTrail(t znodes.Tree, at int64, origins bool) Trail {
	tr := newTracker()
	tr.traceOrigins = origins
	tr.feed([]Update{{Mark: Synced, Tree: &t}}, at)
	tr.advance(at)
	return Trail{tr}
}

// Advance moves the clock forward to the given time and then queues the changes. It returns records
// of what the controller did before those changes.
func (t Trail) Advance(at int64, changes []Update) []model.Record {
	for t.tr.clock.wakeAt != 0 && t.tr.clock.wakeAt < at && t.tr.clock.now < at {
		t.tr.advance(max(t.tr.clock.wakeAt, t.tr.clock.now+1))
	}
	records := t.tr.out.take().Records
	t.tr.feed(changes, at)
	t.tr.clock.wakeBy(t.tr.clock.now)
	return records
}

// Close stops the Trail's engine.
func (t Trail) Close() { t.tr.stopEngine() }
