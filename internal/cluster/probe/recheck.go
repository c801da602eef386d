package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// recheck pauses and then runs the second pass of queries, which covers only what looked wrong in the
// first. Afterwards each broker has the responses of both passes, in b.first and b.current.
func (r *round) recheck(ctx context.Context, s *suspects) {
	// Give the brokers time to catch up. Slow followers may extend the pause.
	r.Clock.Sleep(ctx, r.pauseFor(s))
	r.watchFollowers(ctx)

	r.findLeadersBehind(ctx)
	topicsByBroker := r.topicsToAskAgain()
	r.eachBroker(func(b *broker) { r.recheckBroker(ctx, b, s, topicsByBroker[b.id]) })
	r.setAsideBusyBrokers(time.Now())
	r.dropTrackedTransactions(ctx)
	r.findDisputes()

	plan := r.newOffsetPlan()
	for _, tp := range sortedPartitions(s.partitions) {
		p := r.view.Partition(tp)
		decided := r.decidedState(tp, p)
		plan.addLeader(tp, decided.Leader, decided.Epoch)
		plan.addFollowers(tp, p.Assignment.Replicas, decided.Leader)
	}
	r.askOffsets(ctx, plan)
	r.measureFollowers(ctx, s)

	s.zombies, _ = r.askZombies(ctx, s.zombies)
}

// pauseFor returns how long to wait before rechecking the brokers. The wait is shorter if a broker
// timed out, because that broker isn't queried again and the others have already had time to catch
// up. A short wait is still needed to see whether high watermarks advance.
func (r *round) pauseFor(s *suspects) time.Duration {
	switch {
	case !r.needsPause(s):
		return 0
	case r.anyBrokerHas(state.Silent) || s.hung != nil:
		return r.shortPause()
	}
	return r.fullPause()
}

// recheckBroker starts b's second observation, and queries its metadata, log sizes and committed
// offsets again.
func (r *round) recheckBroker(ctx context.Context, b *broker, s *suspects, topics []string) {
	b.first = b.current
	b.current = newObservation()

	// A broker that refused kstate may have been starting, so begin again with it.
	if b.wasRefused {
		b.Gaps = nil
		b.Dirs = nil
		b.Logs = nil // its entries refer to b.Dirs by index
		b.hasFailedRequest = false
		r.contact(ctx, b)
		r.askMetadata(ctx, b, nil)
	}

	if len(topics) > 0 || b.first.otherController != nil {
		r.askMetadata(ctx, b, topics)
	}

	r.askNewLogs(ctx, b)
	stillExists := b.remeasureLogs(ctx, r.logsToMeasure(b, s))
	b.current.strays = slices.DeleteFunc(b.first.strays, func(tp model.TopicPartition) bool { return !stillExists[tp] })

	r.askCommitsAgain(ctx, b)
}

// extraWitnesses is how many brokers besides the controller are queried about all suspect topics, to
// find out who is right.
const extraWitnesses = 2

// topicsToAskAgain returns the topics to recheck on each broker. Each broker gets the topics for
// which its responses were unexpected. The controller and a few other brokers get all such topics,
// for comparison.
func (r *round) topicsToAskAgain() map[int32][]string {
	byBroker := map[int32][]string{}
	union := map[string]bool{}
	for _, b := range r.brokers {
		topics := b.current.suspectTopics()
		byBroker[b.id] = slices.Sorted(maps.Keys(topics))
		maps.Copy(union, topics)
	}
	allTopics := slices.Sorted(maps.Keys(union))

	// The brokers with the fewest unexpected responses are the most likely to be right.
	controller := r.cluster.Controller().ID
	candidates := slices.DeleteFunc(slices.Clone(r.brokers), func(b *broker) bool {
		return b.id == controller || b.Contact != state.Answered
	})
	slices.SortStableFunc(candidates, func(a, b *broker) int { return len(byBroker[a.id]) - len(byBroker[b.id]) })

	byBroker[controller] = allTopics
	for _, b := range candidates[:min(len(candidates), extraWitnesses)] {
		byBroker[b.id] = allTopics
	}
	return byBroker
}

// suspectTopics returns the topics for which the broker had unexpected metadata or refused to lead.
func (o *observation) suspectTopics() map[string]bool {
	topics := map[string]bool{}
	for tp := range o.mismatches {
		topics[tp.Topic] = true
	}
	for tp := range o.offlineReplicas {
		topics[tp.Topic] = true
	}
	for tp := range o.refusals {
		topics[tp.Topic] = true
	}
	return topics
}

// logsToMeasure returns the logs on b whose size should be measured again. These are its stray
// (unassigned) logs and the logs of partitions in which a replica is catching up.
func (r *round) logsToMeasure(b *broker, s *suspects) []model.TopicPartition {
	list := slices.Clone(b.first.strays)
	for tp := range s.catchingUp {
		if slices.Contains(r.view.Assignment(tp).Replicas, b.id) {
			list = append(list, tp)
		}
	}
	slices.SortFunc(list, model.TopicPartition.Compare)
	return list
}
