package probe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// suspects holds the partitions and brokers that looked wrong in the first pass of queries and may
// need to be rechecked.
type suspects struct {
	partitions     map[model.TopicPartition]bool // that have a state
	catchingUp     map[model.TopicPartition]bool // those of them whose logs are measured again
	foreignBrokers []state.ForeignBroker
	zombies        []state.Zombie

	needRecheck              bool
	offline, underReplicated []model.TopicPartition // these need no recheck
}

// offsetQuestions lists the offsets to request from one broker. The ends field lists partitions
// whose log end offset is needed, and the leads field lists those whose high watermark is needed.
type offsetQuestions struct{ ends, leads []partitionQuery }

// addQuestions adds the offset queries for tp to the given map, which is keyed by broker ID. The
// queries check that the leader is actually leading and find its log end offset. If followers is
// true, the other replicas are also queried for their log end offsets.
func (r *round) addQuestions(to map[int32]*offsetQuestions, tp model.TopicPartition, p *model.Partition, followers bool) {
	decided := r.decidedState(tp, p)
	if q := to[decided.Leader]; q != nil {
		q.ends, q.leads = append(q.ends, partitionQuery{tp, decided.Epoch}), append(q.leads, partitionQuery{tp, decided.Epoch})
	}
	if !followers {
		return
	}
	for _, id := range model.Distinct(p.Assignment.Replicas) {
		if q := to[id]; q != nil && id != decided.Leader {
			q.ends = append(q.ends, partitionQuery{TopicPartition: tp})
		}
	}
}

func (r *round) newQuestions() map[int32]*offsetQuestions {
	questions := map[int32]*offsetQuestions{}
	for _, b := range r.brokers {
		questions[b.id] = &offsetQuestions{}
	}
	return questions
}

func (r *round) askOffsets(ctx context.Context, questions map[int32]*offsetQuestions) {
	r.eachBroker(func(b *broker) {
		b.askLogEnds(ctx, questions[b.id].ends)
		b.current.endsKnownAt = r.Clock.Now()
		b.askHighWatermarks(ctx, b.askStableOffsets(ctx, questions[b.id].leads))
	})
}

// observe runs the first pass of queries and returns the discrepancies that it finds. It queries each broker
// about its own state, the partitions that it leads and the topics listed for it in the given map.
func (r *round) observe(ctx context.Context, topics map[int32][]string) *suspects {
	r.eachBroker(func(b *broker) {
		r.contact(ctx, b)
		r.askMetadata(ctx, b, topics[b.id])
		r.askCommits(ctx, b)
	})
	r.findDisputes()
	s := &suspects{partitions: map[model.TopicPartition]bool{}, catchingUp: map[model.TopicPartition]bool{}}
	questions := r.newQuestions()
	for t := range r.view.Topics() {
		if !r.isComparable(t) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Leadership == nil {
				continue
			}
			tp, outOfSync := model.TP(t.Name, n), slices.DeleteFunc(slices.Clone(model.Without(p.Assignment.Replicas, p.ISR())), p.IsObserver)
			r.addQuestions(questions, tp, p, !p.IsOnline() || len(outOfSync) > 0)
			switch {
			case !p.IsOnline():
				s.offline = append(s.offline, tp)
			case len(model.Without(outOfSync, p.Assignment.Adding)) > 0:
				s.underReplicated = append(s.underReplicated, tp)
			}
			if p.IsOnline() && slices.ContainsFunc(outOfSync, r.view.IsLive) {
				s.partitions[tp], s.catchingUp[tp] = true, true
			}
		}
	}
	r.askOffsets(ctx, questions)
	r.measureFollowers(ctx, s)
	r.eachBroker(func(b *broker) {
		r.recordPositions(b, questions[b.id].leads)
		r.askProducers(ctx, b)
	})
	s.zombies, s.foreignBrokers = r.findZombies(ctx)
	needed := s.zombies != nil
	someAnswer := slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.Contact == state.Answered })
	for _, b := range r.brokers {
		b.wasRefused = b.wasRefused || someAnswer && b.Contact == state.Rejected
		b.current.strays = b.strayLogs(r.cluster)
		needed = needed || b.hasTransientProblem() || b.Contact == state.Silent || b.Contact == state.Unreachable
		addPartitions(s.partitions, b.current.mismatches)
		addPartitions(s.partitions, b.current.offlineReplicas)
		addPartitions(s.partitions, b.current.refusals)
		addPartitions(s.partitions, b.current.uncommittedEnds)
		addPartitions(s.partitions, b.current.oldTransactions)
		r.keepOverruns(b)
		addPartitions(s.partitions, b.current.commits)
	}
	s.needRecheck = needed || len(s.partitions) > 0
	return s
}

// hasTransientProblem reports whether b has a broker-level problem that may clear up after a pause.
func (b *broker) hasTransientProblem() bool {
	return b.wasRefused || len(b.current.strays) > 0 || b.current.otherController != nil
}

// pause returns how long to wait before rechecking the brokers. The wait is shorter if a broker
// timed out, because that broker isn't queried again and the others have already had time to catch
// up. A short wait is still needed to see whether high watermarks advance.
func (r *round) pause(s *suspects) time.Duration {
	pause := cmp.Or(r.Pause, defaultPause)
	switch {
	case len(s.partitions) == 0 && s.zombies == nil && !slices.ContainsFunc(r.brokers, (*broker).hasTransientProblem):
		return 0
	case slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.Contact == state.Silent }):
		return pause / 3
	}
	return pause
}

// recheck pauses and then repeats the queries about the suspects in s.
func (r *round) recheck(ctx context.Context, s *suspects) {
	r.Clock.Sleep(ctx, r.pause(s))
	r.watchFollowers(ctx)
	r.awaitNewReplicas(ctx)
	r.findLeadersBehind(ctx)
	list, topics := sortedPartitions(s.partitions), r.topicsToAskAgain()
	r.eachBroker(func(b *broker) {
		b.first, b.current = b.current, newObservation()
		if b.wasRefused { // it may have been starting
			b.Gaps, b.Dirs, b.hasFailedRequest = nil, nil, false
			b.Logs = nil // they refer to Dirs
			r.contact(ctx, b)
			r.askMetadata(ctx, b, nil)
		}
		if len(topics[b.id]) > 0 || b.first.otherController != nil {
			r.askMetadata(ctx, b, topics[b.id])
		}
		there := b.remeasureLogs(ctx, r.logsToMeasure(b, s))
		b.current.strays = slices.DeleteFunc(b.first.strays, func(tp model.TopicPartition) bool { return !there[tp] })
		r.askCommitsAgain(ctx, b)
	})
	r.dropTrackedTransactions(ctx)
	r.findDisputes()
	questions := r.newQuestions()
	for _, tp := range list {
		r.addQuestions(questions, tp, r.view.Partition(tp), true)
	}
	r.askOffsets(ctx, questions)
	r.measureFollowers(ctx, s)
	s.zombies = r.askZombies(ctx, s.zombies)
}

// witnesses is how many brokers are asked about all suspects, to tell who is right. The controller is one.
const witnesses = 3

// topicsToAskAgain returns the topics to recheck on each broker. Each broker gets the topics for
// which its responses were unexpected. The controller and a few other brokers get all such topics,
// for comparison.
func (r *round) topicsToAskAgain() map[int32][]string {
	byBroker, all := map[int32][]string{}, map[string]bool{}
	for _, b := range r.brokers {
		unusual, own := map[model.TopicPartition]bool{}, map[string]bool{}
		addPartitions(unusual, b.current.mismatches)
		addPartitions(unusual, b.current.offlineReplicas)
		addPartitions(unusual, b.current.refusals)
		for tp := range unusual {
			own[tp.Topic], all[tp.Topic] = true, true
		}
		byBroker[b.id] = slices.Sorted(maps.Keys(own))
	}
	everything := slices.Sorted(maps.Keys(all))
	controller := r.cluster.Controller().ID
	others := slices.DeleteFunc(slices.Clone(r.brokers), func(b *broker) bool { return b.id == controller || b.Contact != state.Answered })
	// Those that have said the least are the likeliest to be right.
	slices.SortStableFunc(others, func(a, b *broker) int { return len(byBroker[a.id]) - len(byBroker[b.id]) })
	for _, b := range others[:min(len(others), witnesses-1)] {
		byBroker[b.id] = everything
	}
	byBroker[controller] = everything
	return byBroker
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
