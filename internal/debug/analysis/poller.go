package analysis

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"sync"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/model"
)

const (
	// maxTraffic is how many bytes a second go to and from one broker, on average.
	maxTraffic = 80_000
	// decodeShare: the rest between two rounds is that many times as long as decoding the znodes took.
	decodeShare = 20
	// loadingRest is how long to wait before rechecking a snapshot that is still loading.
	loadingRest = 200 * time.Millisecond
)

// An Asker runs one round of broker queries. It is implemented by probe.Prober.
type Asker interface {
	Ask(context.Context, *state.Snapshot, *state.Cluster, probe.Read) (state.BrokerAnswers, error)
}

// A Poller queries the brokers periodically while it is switched on. Only Run waits for brokers to respond.
type Poller struct {
	Decode Decoder // may be set before Run

	asker   Asker
	period  time.Duration
	restart signal
	changed signal

	mu        sync.Mutex
	status    model.Asking
	answers   state.BrokerAnswers
	cancel    context.CancelFunc // of the present round
	resets    int                // of the last frame
	reached   bool               // the goal of the last frame's scenario
	cutOff    bool               // the last frame is stale, so newer answers would not fit its screen
	unsettled bool               // of the last frame; see isUnsettled
	disturbed bool               // a frame of the present round was unsettled
}

// NewPoller returns a Poller that waits for at least the given period between rounds of queries. It
// sends no queries until Run is called.
func NewPoller(asker Asker, period time.Duration, on bool) *Poller {
	return &Poller{asker: asker, period: period, restart: newSignal(), changed: newSignal(), status: model.Asking{On: on}, cancel: func() {}}
}

// Changed returns a channel that receives a value when Status or Answers may have changed.
func (p *Poller) Changed() <-chan struct{} { return p.changed }

// Status returns the current polling status, for model.Frame.Asking.
func (p *Poller) Status() model.Asking {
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
	p.begin(on)
}

// See notifies p of a new frame. It must be called with every live frame.
func (p *Poller) See(f *model.Frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cutOff = f.Mode.Beside() && !f.Connection.Connected
	p.unsettled = isUnsettled(f)
	p.disturbed = p.disturbed || p.unsettled
	if f.Resets != p.resets { // these are other brokers, with the same ids and epochs
		p.resets = f.Resets
		p.begin(p.status.On)
	}
	reached := f.Scenario != nil && f.Scenario.Reached
	if reached && !p.reached { // older answers would contradict the goal on the screen
		p.begin(p.status.On)
	}
	p.reached = reached
}

// isUnsettled reports whether the brokers may disagree with the znodes for a long time even though
// nothing is wrong. This can happen while ZooKeeper is disconnected. It can also happen while
// kstate's own controller is paused or slowed, because it may have written to ZooKeeper without
// notifying the brokers yet.
func isUnsettled(f *model.Frame) bool {
	return !f.Connection.Connected || !f.Mode.Beside() && f.Event != nil && (f.Run == model.Paused || f.Pace != 0)
}

// begin cancels the current round, discards the responses and switches polling on or off. The
// caller must hold p.mu.
func (p *Poller) begin(on bool) {
	p.cancel()
	p.status, p.answers = model.Asking{On: on}, state.BrokerAnswers{}
	p.restart.raise()
	p.changed.raise()
}

// Run polls the brokers until ctx is done. The given function must return a snapshot of the current
// cluster without broker responses.
func (p *Poller) Run(ctx context.Context, now func() (*state.Snapshot, error)) {
	for ctx.Err() == nil {
		p.restart.clear()
		var next <-chan time.Time // none while it is switched off
		if p.Status().On {
			owed, rest := p.round(ctx, now)
			next = time.After(rest)
			select { // not even the operator can hurry this
			case <-ctx.Done():
			case <-time.After(owed):
			}
		}
		select {
		case <-ctx.Done():
		case <-p.restart:
		case <-next:
		}
	}
}

// errKRaft is why a round has no answers during a migration: the brokers' registrations are incomplete.
var errKRaft = errors.New("a KRaft controller is in charge")

// round queries the brokers once and returns two delays to apply before the next round. The first
// delay enforces the traffic limit and is mandatory. The second is the normal polling interval and
// may be cut short.
func (p *Poller) round(ctx context.Context, now func() (*state.Snapshot, error)) (owed, rest time.Duration) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p.mu.Lock()
	p.cancel, p.disturbed = cancel, p.unsettled
	on := p.status.On && !p.cutOff
	p.mu.Unlock()
	snap, err := now()
	if err != nil || !on {
		return 0, loadingRest
	}
	began := time.Now()
	cluster := p.Decode.clusterOf(snap)
	rest = max(p.period, decodeShare*time.Since(began))
	snap = snap.Fork()
	snap.Brokers = p.Answers() // for the addresses of brokers that have lost their registration
	answers, err := p.asker.Ask(ctx, snap, cluster, func(c *model.Call) model.Result {
		again, err := now()
		if err != nil {
			return model.Result{Code: model.CodeConnectionLoss}
		}
		return admin.OfSnapshot(again).Do(c)
	})
	for _, b := range answers.Brokers {
		owed = max(owed, time.Duration(b.Traffic)*time.Second/maxTraffic)
		b.Traffic = 0 // so that it makes no two rounds differ
	}
	if err == nil && cluster.View().KRaft {
		err = errKRaft
	}
	p.take(ctx, answers, err)
	return owed, rest
}

// take stores the result of a round of queries, unless the round was cancelled or couldn't reread the znodes.
func (p *Poller) take(round context.Context, a state.BrokerAnswers, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if round.Err() != nil || errors.Is(err, probe.ErrNoSecondRead) {
		return
	}
	maps.DeleteFunc(a.Brokers, func(_ int32, b *state.BrokerAnswer) bool { return b.Contact == state.Left }) // the next round has them
	if p.disturbed {
		keepComparisons(&a, p.answers)
	}
	switch p.status.At, p.status.Problem = a.At, a.Unasked(); {
	case errors.Is(err, errKRaft):
		p.status.Problem = "the brokers are not queried about partitions: " + err.Error()
	case err != nil:
		p.status.Problem = "the brokers could not be queried: " + err.Error()
	case !a.Asked():
		p.status.Problem = "the brokers could not be queried: none is registered in ZooKeeper"
	}
	same := a
	if same.At = p.answers.At; !reflect.DeepEqual(same, p.answers) {
		p.answers = a
	}
	p.changed.raise()
}

// keepComparisons replaces the results in a that come from comparing the brokers with the znodes. It uses the
// previous round's results instead. Those apply only as long as the znodes involved are unchanged.
func keepComparisons(a *state.BrokerAnswers, before state.BrokerAnswers) {
	a.Disputes, a.Symptoms = before.Disputes, before.Symptoms
	for id, b := range a.Brokers {
		was := before.Brokers[id]
		if was == nil || was.Epoch != b.Epoch {
			was = &state.BrokerAnswer{}
		}
		b.Stale, b.Refusals, b.Stalls, b.Strays = was.Stale, was.Refusals, was.Stalls, was.Strays
	}
}
