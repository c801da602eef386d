package analysis

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/frame"
)

const (
	// maxBytesPerSecond limits the average traffic to and from one broker.
	maxBytesPerSecond = 80_000

	// decodeRestFactor limits the CPU load. The rest after a round is at least this many times as long
	// as decoding the znodes took.
	decodeRestFactor = 20

	// retryDelay is the rest after a round that couldn't begin, for example because the snapshot is
	// still loading.
	retryDelay = 200 * time.Millisecond
)

// A roundDelay holds the two waits before a Poller's next round. They run at the same time.
type roundDelay struct {
	throttle time.Duration // enforces the traffic limit, and is mandatory
	rest     time.Duration // is the normal polling interval, and may be cut short
}

// runRound queries the brokers once and stores their responses.
func (p *Poller) runRound(ctx context.Context, snapshot func() (*state.Snapshot, error)) roundDelay {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	p.mu.Lock()
	p.cancelRound = cancel
	p.roundUnsettled = p.lastFrame.unsettled
	departed := p.departed
	mayQuery := p.status.On && !p.lastFrame.stale
	if p.isFresh { // only now is a cancelled round sure to have ended
		p.asker.Forget()
		p.isFresh = false
	}
	p.mu.Unlock()

	snap, err := snapshot()
	if err != nil || !mayQuery {
		return roundDelay{rest: retryDelay}
	}

	began := time.Now()
	cluster := p.Decode.clusterOf(snap)
	delay := roundDelay{rest: max(p.period, decodeRestFactor*time.Since(began))}

	// These have the addresses of brokers that have lost their registration.
	snap = snap.Fork()
	snap.Brokers = p.Answers()
	for _, id := range slices.Sorted(maps.Keys(departed)) {
		snap.LastSeen = append(snap.LastSeen, departed[id].Broker)
	}

	answers, err := p.asker.Ask(ctx, snap, cluster, readFromLatest(snapshot))

	for _, b := range answers.Brokers {
		delay.throttle = max(delay.throttle, time.Duration(b.Traffic)*time.Second/maxBytesPerSecond)
		b.Traffic = 0 // Otherwise, two rounds with the same content would compare as different.
	}
	p.storeRound(ctx, cluster.View(), answers, err)
	return delay
}

// readFromLatest returns a function with which an Asker rereads znodes. It serves each call from a
// new snapshot instead of from ZooKeeper.
func readFromLatest(snapshot func() (*state.Snapshot, error)) probe.Read {
	return func(c *model.Call) model.Result {
		latest, err := snapshot()
		if err != nil {
			return model.Result{Code: model.CodeConnectionLoss}
		}
		return admin.NewSnapshotSource(latest).Do(c)
	}
}

// storeRound stores the result of a round, unless the round was cancelled or couldn't reread the znodes.
func (p *Poller) storeRound(round context.Context, view *model.View, answers state.BrokerAnswers, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if round.Err() != nil || errors.Is(err, probe.ErrNoSecondRead) {
		return
	}

	// Leave the brokers that stopped or restarted during the round to the next one.
	maps.DeleteFunc(answers.Brokers, func(_ int32, b *state.BrokerAnswer) bool { return b.Contact == state.Left })
	if p.roundUnsettled {
		keepComparisons(&answers, p.answers)
	}

	failure := probe.FailureOf(answers, err)
	p.status = frame.Asking{On: p.status.On, At: answers.At, Problem: failure.String(), Failed: failure.Total}
	if err == nil && !answers.Asked() {
		p.status.Skipped = whySkipped(view)
	}
	if !equalExceptTime(answers, p.answers) {
		p.answers = answers
	}
	p.changed.raise()
}

// whySkipped says why a round had nobody to query. That is no failure.
func whySkipped(view *model.View) string {
	if view.KRaft { // during a migration, the brokers' registrations are incomplete
		return "brokers are not queried while KRaft is the controller"
	}
	return "no broker is registered"
}

func equalExceptTime(a, b state.BrokerAnswers) bool {
	a.At = b.At
	return reflect.DeepEqual(a, b)
}

// keepComparisons replaces the results that come from comparing the brokers with the znodes, which
// are unreliable in an unsettled round (see isUnsettled). It uses the previous round's results
// instead. Those apply only as long as the znodes involved are unchanged.
func keepComparisons(answers *state.BrokerAnswers, previous state.BrokerAnswers) {
	answers.Disputes = previous.Disputes
	answers.Symptoms = previous.Symptoms

	for id, b := range answers.Brokers {
		old := previous.Brokers[id]
		if old == nil || old.Epoch != b.Epoch { // The broker is new or has restarted.
			old = &state.BrokerAnswer{}
		}
		b.Stale = old.Stale
		b.Refusals = old.Refusals
		b.Stalls = old.Stalls
		b.Strays = old.Strays
	}
}
