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
// and to avoid repeating log searches.
//
// An unresponsive broker is not an error. Ask fails if there is no usable listener, ZooKeeper can't
// be reread or ctx is cancelled. It also fails if it needs the bootstrap servers and they don't
// respond or belong to another cluster.
func (p *Prober) Ask(ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read Read) (state.BrokerAnswers, error) {
	answers := state.BrokerAnswers{At: time.Now().UnixMilli(), ControllerEpoch: cluster.View().Epoch, Brokers: map[int32]*state.BrokerAnswer{}}
	r := &round{Prober: p, snap: snap, cluster: cluster, view: cluster.View(), byID: map[int32]*broker{}}
	if r.view.KRaft || len(r.view.Brokers()) == 0 { // there are no registrations to go by
		return state.BrokerAnswers{}, nil
	}
	r.task = progress.Begin(ctx, "asking the brokers", progress.Brokers)
	defer r.task.End()
	listener, bootstrapped, err := r.chooseListener(ctx)
	if err != nil {
		return state.BrokerAnswers{}, err
	}
	defer r.close()
	answers.Bootstrapped = bootstrapped
	for _, registered := range r.view.Brokers() {
		b := p.newBroker(&registered, listener)
		r.brokers, r.byID[b.id], answers.Brokers[b.id] = append(r.brokers, b), b, &b.BrokerAnswer
	}
	for t := range r.view.Topics() {
		answers.NewestTopic = max(answers.NewestTopic, cluster.TopicCzxid(t.Name))
	}
	var topics map[int32][]string
	topics, answers.Sampled = r.sampleTopics(snap)
	s := r.observe(ctx, topics)
	answers.Symptoms.ForeignBrokers = s.foreignBrokers
	answers.Symptoms.EmptyStarts = r.findEmptyStarts(ctx, s, read)
	answers.Symptoms.Divergences = r.findDivergences(ctx, s)
	if s.needRecheck {
		r.recheck(ctx, s)
		if err := r.confirm(ctx, s, read, &answers); err != nil {
			return state.BrokerAnswers{}, err
		}
	}
	if r.hasLostNetwork(ctx) {
		answers.Symptoms = state.Symptoms{}
		answers.Bootstrapped = false
		for _, b := range r.brokers {
			b.dropAnswers("the brokers stopped answering while they were asked")
		}
	}
	if err := ctx.Err(); err != nil { // the brokers would seem to be silent
		return state.BrokerAnswers{}, err
	}
	if !answers.Reached() {
		r.suggestListeners()
	}
	return answers, nil
}

// hasLostNetwork reports whether kstate's own network connection seems to have failed while it was
// querying the brokers. If any broker failed to respond, it retries some that responded earlier. If
// those are now silent too, the network is probably at fault.
func (r *round) hasLostNetwork(ctx context.Context) bool {
	const witnesses = 2
	answered := slices.DeleteFunc(slices.Clone(r.brokers), func(b *broker) bool { return b.Contact != state.Answered })
	someFailed := len(answered) < len(r.brokers) || slices.ContainsFunc(answered, func(b *broker) bool { return b.hasFailedRequest })
	if !someFailed || len(answered) == 0 || len(r.brokers) == 1 {
		return false
	}
	return !slices.ContainsFunc(answered[:min(len(answered), witnesses)], func(b *broker) bool {
		limited, cancel := r.Clock.WithTimeout(ctx, r.contactTimeout())
		defer cancel()
		_, err := b.node.APIVersions(limited)
		return err == nil
	})
}
