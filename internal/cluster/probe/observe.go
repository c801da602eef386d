package probe

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// suspects holds the partitions and brokers that looked wrong in the first pass of queries. A broker
// may merely be lagging behind ZooKeeper, so most suspects must be rechecked before they are reported.
type suspects struct {
	needRecheck bool

	// These are rechecked. Each of the partitions has a state znode.
	partitions map[model.TopicPartition]bool
	catchingUp map[model.TopicPartition]bool // the subset that is online and has a live, out-of-sync follower
	zombies    []state.Zombie                // brokers that respond although they aren't registered

	// These need no recheck.
	hung            []state.HungBroker
	foreignBrokers  []state.ForeignBroker // missing brokers that have joined another cluster
	offline         []model.TopicPartition
	underReplicated []model.TopicPartition
}

// observe runs the first pass of queries and returns the discrepancies that it finds. It queries each
// broker about its own state, the partitions that it leads and its topics in topicsByBroker.
func (r *round) observe(ctx context.Context, topicsByBroker map[int32][]string) *suspects {
	r.eachBroker(func(b *broker) {
		r.contact(ctx, b)
		r.askFirstMetadata(ctx, b, topicsByBroker[b.id])
		r.askCommits(ctx, b)
	})
	r.askAboutOmittedTopics(ctx)
	for _, b := range r.brokers {
		b.markIfAllIsDenied()
	}

	// The metadata must be compared first, because it can change who is expected to lead.
	r.findDisputes()
	s, plan := r.scanPartitions()

	r.askOffsets(ctx, plan)
	r.measureFollowers(ctx, s)
	r.eachBroker(func(b *broker) {
		r.recordPositions(b, plan[b.id].highWatermarks)
		r.askProducers(ctx, b)
	})
	r.findUnregistered(ctx, s)

	r.collectSuspects(s)
	s.needRecheck = r.needsPause(s) || s.hung != nil || r.anyBrokerHas(state.Silent) || r.anyBrokerHas(state.Unreachable)
	return s
}

// scanPartitions returns the partitions that are unhealthy according to ZooKeeper, and the offsets to
// request from each broker. Followers are queried only about unhealthy partitions.
func (r *round) scanPartitions() (*suspects, offsetPlan) {
	s := &suspects{partitions: map[model.TopicPartition]bool{}, catchingUp: map[model.TopicPartition]bool{}}
	plan := r.newOffsetPlan()

	for t := range r.view.Topics() {
		if !r.isComparable(t) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Leadership == nil {
				continue
			}
			tp := model.TP(t.Name, n)
			outOfSync := slices.DeleteFunc(model.Without(p.Assignment.Replicas, p.ISR()), p.IsObserver)

			decided := r.decidedState(tp, p)
			plan.addLeader(tp, decided.Leader, decided.Epoch)
			if !p.IsOnline() || len(outOfSync) > 0 {
				plan.addFollowers(tp, p.Assignment.Replicas, decided.Leader)
			}

			if !p.IsOnline() {
				s.offline = append(s.offline, tp)
				continue
			}
			if len(model.Without(outOfSync, p.Assignment.Adding)) > 0 {
				s.underReplicated = append(s.underReplicated, tp)
			}
			if slices.ContainsFunc(outOfSync, r.view.IsLive) {
				s.partitions[tp] = true
				s.catchingUp[tp] = true
			}
		}
	}
	return s, plan
}

// collectSuspects completes each broker's observation, and adds the partitions for which it gave an
// unexpected response to s.
func (r *round) collectSuspects(s *suspects) {
	someResponded := r.anyBrokerHas(state.Answered)
	for _, b := range r.brokers {
		// If others accept kstate's credentials, a new broker that rejects them may still be starting.
		if someResponded && b.Contact == state.Rejected && b.startedRecently {
			b.wasRefused = true
			b.refused.login = ""
		}
		b.current.strays = b.strayLogs(r.cluster)
		r.keepOverruns(b)

		addPartitions(s.partitions, b.current.mismatches)
		addPartitions(s.partitions, b.current.offlineReplicas)
		addPartitions(s.partitions, b.current.refusals)
		addPartitions(s.partitions, b.current.uncommittedEnds)
		addPartitions(s.partitions, b.current.oldTransactions)
		addPartitions(s.partitions, b.current.commits)
	}
}

// needsPause reports whether the first pass found a problem that may clear up by itself.
func (r *round) needsPause(s *suspects) bool {
	return len(s.partitions) > 0 || s.zombies != nil || slices.ContainsFunc(r.brokers, (*broker).hasTransientProblem)
}

// hasTransientProblem reports whether b has a broker-level problem that may clear up after a pause.
func (b *broker) hasTransientProblem() bool {
	return b.wasRefused || b.servesStray() || b.current.otherController != nil
}
