package probe

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// Read is a function that performs ZooKeeper reads, such as zkwatch.Conn.Do.
type Read func(*model.Call) model.Result

// Ask queries all registered brokers concurrently. The cluster must have been decoded from snap. If
// snap holds earlier responses, Ask uses them to locate brokers that have lost their registration
// and to avoid repeating log searches. It also looks for such brokers at the addresses in snap.LastSeen.
//
// An unresponsive broker is not an error. Ask fails if ZooKeeper can't be reread or ctx is cancelled.
// Unless p is Optional, it also fails if there is no usable listener, or if it needs the bootstrap
// servers and they don't respond or belong to another cluster.
//
// If snap leaves out topics, Ask either confirms that all is well, or returns ErrNeedsAllTopics.
func (p *Prober) Ask(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read Read,
) (state.BrokerAnswers, error) {
	if len(snap.Unread) > 0 {
		return p.runNarrowRound(ctx, snap, cluster, read)
	}
	return p.runRound(ctx, snap, cluster, read)
}

func (p *Prober) runRound(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read Read,
) (state.BrokerAnswers, error) {
	answers := state.BrokerAnswers{
		At:              time.Now().UnixMilli(),
		ControllerEpoch: cluster.View().Epoch,
		Brokers:         map[int32]*state.BrokerAnswer{},
	}
	r := &round{Prober: p, snap: snap, cluster: cluster, view: cluster.View(), byID: map[int32]*broker{}}

	// The brokers' addresses come from their registrations in ZooKeeper.
	if r.view.KRaft {
		return state.BrokerAnswers{}, nil
	}
	if len(r.view.Brokers()) == 0 {
		return r.askUnregistered(ctx, read, answers)
	}

	r.task = progress.Begin(ctx, "asking the brokers", progress.Brokers)
	defer r.task.End()

	listener, bootstrapped, err := r.chooseListener(ctx)
	if r.mayHaveHungBroker() {
		// The bootstrap server may be that broker, which is no reason to leave out the others.
		listener, err = r.listenerOfProtocol(noListener)
	}
	if err != nil && p.Optional {
		for _, registered := range r.view.Brokers() {
			answers.Brokers[registered.ID] = &state.BrokerAnswer{
				Epoch:   registered.Epoch,
				Contact: state.NoListener,
				Err:     err.Error(),
			}
		}
		return answers, nil
	}
	if err != nil {
		return state.BrokerAnswers{}, err
	}
	defer r.close()
	r.listener = listener
	answers.Bootstrapped = bootstrapped

	// Each broker's part of answers is filled in as that broker responds.
	for _, registered := range r.view.Brokers() {
		b := p.newBroker(&registered, listener)
		r.addBroker(b)
		answers.Brokers[b.id] = &b.BrokerAnswer
	}
	for t := range r.view.Topics() {
		answers.NewestTopic = max(answers.NewestTopic, cluster.TopicCzxid(t.Name))
	}

	if err := r.findProblems(ctx, read, &answers); err != nil {
		return state.BrokerAnswers{}, err
	}

	// Don't blame the brokers for a failure on kstate's side. After a cancellation, too, they would
	// appear to be silent.
	if r.hasLostNetwork(ctx) {
		answers.Symptoms = state.Symptoms{}
		answers.Bootstrapped = false
		for _, b := range r.brokers {
			b.dropAnswers("the brokers stopped answering while they were asked")
		}
	}
	if err := ctx.Err(); err != nil {
		return state.BrokerAnswers{}, err
	}

	if !answers.Reached() {
		r.suggestListeners()
	}
	return answers, nil
}

// findProblems queries the brokers and records the results in answers. Foreign brokers, empty starts
// and divergences are reported from the first pass of queries. The other symptoms must be confirmed
// by a fresh read of ZooKeeper and, except for unserved stray logs, by a second pass.
func (r *round) findProblems(ctx context.Context, read Read, answers *state.BrokerAnswers) error {
	topicsByBroker, sampled := r.sampleTopics(r.snap)
	answers.Sampled = sampled

	s := r.observe(ctx, topicsByBroker)
	if r.isNarrow() && !r.looksWell(s) {
		return ErrNeedsAllTopics
	}

	answers.Symptoms.ForeignBrokers = s.foreignBrokers
	answers.Symptoms.EmptyStarts = r.findEmptyStarts(ctx, s, read)
	answers.Symptoms.Divergences = r.findDivergences(ctx, s)
	if !s.needRecheck {
		return r.confirmUnservedStrays(s, read)
	}

	r.recheck(ctx, s)
	return r.confirm(ctx, s, read, answers)
}

// maxNetworkChecks is how many brokers hasLostNetwork tries before it blames the network.
const maxNetworkChecks = 2

// hasLostNetwork reports whether kstate's own network connection seems to have failed while it was
// querying the brokers. If any broker failed to respond, it retries some that responded earlier. If
// those are now silent too, the network is probably at fault.
func (r *round) hasLostNetwork(ctx context.Context) bool {
	var responded []*broker
	someFailed := false
	for _, b := range r.brokers {
		if b.Contact == state.Answered {
			responded = append(responded, b)
		}
		if b.Contact != state.Answered || b.hasFailedRequest {
			someFailed = true
		}
	}
	if !someFailed || len(responded) == 0 || len(r.brokers) == 1 {
		return false
	}

	toRetry := responded[:min(len(responded), maxNetworkChecks)]
	stillResponds := func(b *broker) bool {
		_, err := r.askVersions(ctx, b)
		return err == nil
	}
	return !slices.ContainsFunc(toRetry, stillResponds)
}
