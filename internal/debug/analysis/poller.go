package analysis

import (
	"context"
	"sync"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/frame"
)

// An Asker runs one round of broker queries. It is implemented by probe.Prober.
type Asker interface {
	Ask(context.Context, *state.Snapshot, *state.Cluster, probe.Read) (state.BrokerAnswers, error)
	// Forget makes the next round repeat the logins and requests that the brokers have refused.
	Forget()
}

// A Poller queries the brokers periodically while it is switched on. Run does the querying, in
// rounds. The other methods never wait for a broker.
type Poller struct {
	Decode Decoder // may be set before Run

	asker   Asker
	period  time.Duration
	restart signal // tells Run to stop resting, because polling was switched or reset
	changed signal

	mu         sync.Mutex
	status     frame.Asking
	switchedOn bool // see WasSwitchedOn
	isFresh    bool // no round has begun since the last reset
	answers    state.BrokerAnswers
	lastFrame  frameSummary
	departed   map[int32]finding.Departure // see finding.Attention.Departed

	// The current round.
	cancelRound    context.CancelFunc
	roundUnsettled bool // a frame was unsettled at some time during the round
}

// A frameSummary holds the facts about a frame that affect polling.
type frameSummary struct {
	resets      int  // see frame.Frame.Resets
	goalReached bool // the goal of the lab's scenario has been reached
	stale       bool // the frame is out of date, so newer responses wouldn't match the screen
	unsettled   bool // see isUnsettled
}

// NewPoller returns a Poller that waits for at least the given period between rounds of queries. It
// sends no queries until Run is called.
func NewPoller(asker Asker, period time.Duration, on bool) *Poller {
	return &Poller{
		asker:       asker,
		period:      period,
		restart:     newSignal(),
		changed:     newSignal(),
		status:      frame.Asking{On: on},
		cancelRound: func() {},
	}
}

// Changed returns a channel that receives a value when Status or Answers may have changed.
func (p *Poller) Changed() <-chan struct{} { return p.changed }

// Status returns the current polling status, for frame.Frame.Asking.
func (p *Poller) Status() frame.Asking {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

// Answers returns the brokers' latest responses. Their timestamp advances only when their content changes.
func (p *Poller) Answers() state.BrokerAnswers {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.answers
}

// Switch turns polling on or off. Either way, it discards the responses collected so far.
func (p *Poller) Switch(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.On = on
	p.switchedOn = on
	p.reset()
}

// WasSwitchedOn reports whether polling is on because the operator has turned it on.
func (p *Poller) WasSwitchedOn() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.switchedOn
}

// See notifies p of a new frame. It must be called with every live frame.
func (p *Poller) See(f *frame.Frame) {
	p.mu.Lock()
	defer p.mu.Unlock()

	previous := p.lastFrame
	p.lastFrame = frameSummary{
		resets:      f.Resets,
		goalReached: f.Scenario != nil && f.Scenario.Reached,
		stale:       f.Mode.Observes() && !f.Connection.Connected,
		unsettled:   isUnsettled(f),
	}
	if p.lastFrame.unsettled {
		p.roundUnsettled = true
	}

	// After the lab is reset, the brokers are different ones, although they have the same IDs and epochs.
	// And once a scenario's goal is reached, older responses would contradict what the screen says.
	wasReset := p.lastFrame.resets != previous.resets
	justReachedGoal := p.lastFrame.goalReached && !previous.goalReached
	if wasReset || justReachedGoal {
		p.reset()
	}
}

// SeeFindings notifies p of the latest findings about the live cluster, which may be nil. They have the
// addresses of brokers that have lost their registration, but may still be running.
func (p *Poller) SeeFindings(a *finding.Attention) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.departed = nil
	if a != nil {
		p.departed = a.Departed
	}
}

// isUnsettled reports whether the brokers may disagree with the znodes for a long time even though
// nothing is wrong. This can happen while ZooKeeper is disconnected. It can also happen while
// kstate's own controller is paused or slowed, because it may have written to ZooKeeper without
// notifying the brokers yet.
func isUnsettled(f *frame.Frame) bool {
	isInOwnEvent := !f.Mode.Observes() && f.Event != nil
	isPausedOrSlowed := f.Run == frame.Paused || f.Pace != 0
	return !f.Connection.Connected || (isInOwnEvent && isPausedOrSlowed)
}

// reset cancels the current round and discards the responses. The caller must hold p.mu.
func (p *Poller) reset() {
	p.cancelRound()
	p.status = frame.Asking{On: p.status.On}
	p.answers = state.BrokerAnswers{}
	p.isFresh = true
	p.restart.raise()
	p.changed.raise()
}

// Run polls the brokers until ctx is done. The given function must return a snapshot of the current
// cluster without broker responses.
func (p *Poller) Run(ctx context.Context, snapshot func() (*state.Snapshot, error)) {
	for ctx.Err() == nil {
		p.restart.clear()

		// While polling is off, this channel stays nil, so only a restart ends the wait below.
		var restEnded <-chan time.Time
		if p.Status().On {
			delay := p.runRound(ctx, snapshot)
			restEnded = time.After(delay.rest)

			// Not even a restart may cut this wait short.
			select {
			case <-ctx.Done():
			case <-time.After(delay.throttle):
			}
		}

		select {
		case <-ctx.Done():
		case <-p.restart:
		case <-restEnded:
		}
	}
}
