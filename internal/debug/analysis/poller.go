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
	// loadingRest is the time between two looks at a snapshot that is not complete yet.
	loadingRest = 200 * time.Millisecond
)

// Asker is a probe.Prober.
type Asker interface {
	Ask(context.Context, *state.Snapshot, *state.Cluster, probe.Read) (state.BrokerAnswers, error)
}

// Poller asks the brokers round after round, while it is switched on. Its methods never wait for a broker.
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

// NewPoller returns one that rests at least for period between two rounds. It asks nothing before Run.
func NewPoller(asker Asker, period time.Duration, on bool) *Poller {
	return &Poller{asker: asker, period: period, restart: newSignal(), changed: newSignal(), status: model.Asking{On: on}, cancel: func() {}}
}

// Changed tells that Status or Answers has something new.
func (p *Poller) Changed() <-chan struct{} { return p.changed }

// Status is for model.Frame.Asking.
func (p *Poller) Status() model.Asking {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

// Answers are the newest. Their time changes only if they do.
func (p *Poller) Answers() state.BrokerAnswers {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.answers
}

// Switch starts or stops the asking. Both forget the answers so far.
func (p *Poller) Switch(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.begin(on)
}

// See takes each frame of the present.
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

// isUnsettled tells that brokers and znodes may differ for long without a fault: kstate's own controller
// is held between a write and its requests, or the znodes are not kept up to date.
func isUnsettled(f *model.Frame) bool {
	return !f.Connection.Connected || !f.Mode.Beside() && f.Event != nil && (f.Run == model.Paused || f.Pace != 0)
}

// begin drops the answers and the present round. The caller holds mu.
func (p *Poller) begin(on bool) {
	p.cancel()
	p.status, p.answers = model.Asking{On: on}, state.BrokerAnswers{}
	p.restart.raise()
	p.changed.raise()
}

// Run works until ctx ends. now returns the present cluster, without answers.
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

// round asks once. owed is how long the brokers must be left alone then, and rest how long they should be.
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

// take keeps the result of a round, unless that was dropped.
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

// keepComparisons replaces all that a round has found by comparing the brokers with the znodes by what
// the round before had found. That counts only as long as those znodes have not changed.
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
