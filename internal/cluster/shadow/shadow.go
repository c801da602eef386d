package shadow

import (
	"context"
	"sync"
	"time"
)

// idleSleep is how long Run sleeps if the tracker has no deadline. Feed wakes it sooner.
const idleSleep = time.Hour

// Options configures a Shadow. All fields may be nil.
type Options struct {
	// Bell is called when Take has something new to return. It must not block.
	Bell func()

	// Clock returns the time in Unix milliseconds. The default is the system clock.
	Clock func() int64

	// After delays the engine's initial load of the cluster, which is expensive, until the channel
	// is closed or the cluster changes.
	After <-chan struct{}

	// Started is called once, after the initial load or on finding that there is no controller.
	Started func()
}

// A Shadow follows a live cluster's controller in the background and infers the steps that it
// takes. Run does that work with a tracker, and Feed and Take never wait for it.
type Shadow struct {
	opt  Options
	wake chan struct{} // tells Run that the inbox has updates

	mu sync.Mutex // guards the fields below

	// Input for Run.
	inbox        []Update
	unresponsive bool // see SetUnresponsive

	// Output for Take.
	output Output
	status Status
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

	return &Shadow{
		opt:    opt,
		wake:   make(chan struct{}, 1),
		status: Status{Why: whyReading},
	}
}

// Feed queues znode changes, oldest first, for the shadow to process. The shadow takes ownership of
// the updates.
func (s *Shadow) Feed(list []Update) {
	if len(list) == 0 {
		return
	}

	s.mu.Lock()
	if n := len(s.inbox); n > 0 {
		s.inbox[n-1].View = nil // only the newest view is used, so release this one
	}
	s.inbox = append(s.inbox, list...)
	s.mu.Unlock()

	s.signal()
}

// SetUnresponsive tells the shadow whether the real controller appears to be unresponsive. The
// shadow waits longer for an unresponsive controller's writes.
func (s *Shadow) SetUnresponsive(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unresponsive = on
}

// signal wakes Run without blocking.
func (s *Shadow) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Take returns the output accumulated since the last call, along with the current status.
func (s *Shadow) Take() (Output, Status) {
	s.mu.Lock()
	defer s.mu.Unlock()

	output := s.output
	s.output = Output{}
	return output, s.status
}

// Run processes the changes passed to Feed until ctx is done.
func (s *Shadow) Run(ctx context.Context) {
	tr := newTracker()
	tr.traceCallStacks = true
	defer tr.stopEngine()

	timer := time.NewTimer(idleSleep)
	defer timer.Stop()

	started := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-timer.C:
		}
		s.drainInbox(tr)

		// The first advance on a complete set of znodes makes the engine load the cluster.
		isInitialLoad := tr.synced && !started
		if isInitialLoad {
			if ok := s.delayInitialLoad(ctx); !ok {
				return
			}
		}

		wakeAt := tr.advance(s.opt.Clock())
		s.publish(tr)
		if isInitialLoad {
			started = true
			s.opt.Started()
		}

		timer.Reset(s.timeUntil(wakeAt))
	}
}

// drainInbox passes the input from Feed and SetUnresponsive to the tracker.
func (s *Shadow) drainInbox(tr *tracker) {
	s.mu.Lock()
	updates := s.inbox
	s.inbox = nil
	tr.unresponsive = s.unresponsive
	s.mu.Unlock()

	tr.feed(updates, s.opt.Clock())
}

// timeUntil returns how long Run should sleep if the tracker must run again at wakeAt.
func (s *Shadow) timeUntil(wakeAt int64) time.Duration {
	if wakeAt == noWakeup {
		return idleSleep
	}
	return time.Duration(max(wakeAt-s.opt.Clock(), 1)) * time.Millisecond
}

// delayInitialLoad blocks until the Options.After channel is closed or a change arrives. It returns
// false if ctx is done first. The change stays queued, so the engine will start from the earlier
// state and handle the change normally.
func (s *Shadow) delayInitialLoad(ctx context.Context) bool {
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
			s.signal() // put back the wakeup, which was meant for Run's loop
			return true
		}
	}
}

// publish makes the tracker's output and status available to Take. It calls Options.Bell if there
// is new output or if Status.Following or Status.Why has changed.
func (s *Shadow) publish(tr *tracker) {
	status := tr.status()
	output := tr.out.take()

	s.mu.Lock()
	statusChanged := status.Following != s.status.Following || status.Why != s.status.Why
	s.status = status
	s.output.merge(output)
	s.mu.Unlock()

	if statusChanged || !output.isEmpty() {
		s.opt.Bell()
	}
}
