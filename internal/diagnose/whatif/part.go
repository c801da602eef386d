package whatif

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Question describes the purpose of a simulation, so that PartFor can select the topics that it needs.
type Question struct {
	Required []string // topics without which there is no answer
	About    []string // topics of which a sample will do, worst first; they may repeat
	Brokers  []int32  // each gets a topic that shows how it is doing
	// Repaired are znodes that keep every controller from starting, and that the question takes to be out of the way.
	Repaired []string
}

// A Part is the subset of a cluster that is needed to simulate one Question.
type Part struct {
	Snapshot *state.Snapshot
	// Unchecked counts the partitions that are at risk and did not fit. Unless it is 0, the copy does not prove
	// that a change is harmless.
	Unchecked int
	// Missing is set if a topic is left out because it could not be read. It may be at risk, too.
	Missing *state.MissingFacts
}

// PartFor selects the topics to copy in order to simulate q. It takes one sample of the topics that
// q is about, and another of the topics that a change could harm as a side effect. Each sample
// stops growing once it reaches maxPartitions. The cluster must have been decoded from snap.
//
// The selection needn't include every partition that could lose records in an election, because a
// Copy tracks those separately (see omittedPartition).
func PartFor(q Question, snap *state.Snapshot, whole *state.Cluster, maxPartitions int) Part {
	s := &sample{whole: whole, topics: Requested(whole)}
	for _, topic := range slices.Concat(q.Required, brokerHealthTopics(whole, q.Brokers), internalAtRisk(whole)) {
		s.topics[topic] = true
	}
	s.room = maxPartitions
	for _, topic := range q.About {
		s.add(topic)
	}
	if s.room > 0 {
		s.addEachClass(func(_ model.TopicPartition, p *model.Partition) bool { return !p.IsOnline() || p.Reassigning })
	}
	s.room = maxPartitions
	unchecked := s.addEachClass(func(tp model.TopicPartition, p *model.Partition) bool {
		return p.Leadership == nil && (whole.Leftover(tp) != state.NoLeftover || whole.MayReplaceEarlierTopic(tp))
	})
	for _, path := range q.Repaired {
		if ref := model.ParsePath(path); ref.Kind == model.TopicZnode {
			delete(s.topics, ref.Topic)
		}
	}
	known := whole.Coverage()
	maps.DeleteFunc(s.topics, func(topic string, _ bool) bool { return known.CheckTopicFacts(topic, state.States) != nil })
	part := onlyTopics(snap, s.topics, omittedPartitions(whole, func(topic string) bool { return s.topics[topic] }))
	for _, path := range q.Repaired {
		if ref := model.ParsePath(path); ref.Kind == model.BrokerZnode && whole.View().IsLive(ref.Broker) {
			z := snap.Znodes.Znode(path) // without a registration, the copy would take it for dead
			z.Data = []byte(`{"version":1,"jmx_port":-1,"host":"unknown","port":0}`)
			part.Apply(z)
			continue
		}
		part.Znodes.Remove(path)
	}
	return Part{Snapshot: part, Unchecked: unchecked, Missing: known.CheckFacts(state.States)}
}

// onlyTopics returns a copy of snap that holds only the given topics. It also keeps the topic configs of the
// omitted partitions, because a remedy may enable or disable unclean elections for them.
func onlyTopics(snap *state.Snapshot, topics map[string]bool, omitted []omittedPartition) *state.Snapshot {
	configured := map[string]bool{}
	for _, o := range omitted {
		configured[o.Topic] = true
	}
	part := snap.OnlyTopics(func(topic string) bool { return topics[topic] || configured[topic] })
	part.Znodes.KeepChildren(func(topic string) bool { return topics[topic] }, model.TopicsPath)
	return part
}

// A sample is a set of topics with a budget for the number of partitions that can still be added.
type sample struct {
	whole  *state.Cluster
	topics map[string]bool
	room   int // in partitions
}

// add adds topic to the sample if there is room and reports whether the sample now contains it. A
// topic without partitions always fits.
func (s *sample) add(topic string) bool {
	switch t := s.whole.View().Topic(topic); {
	case t == nil || t.PartitionCount() == 0:
		s.topics[topic] = true
	case !s.topics[topic] && s.room > 0:
		s.topics[topic] = true
		s.room -= t.PartitionCount()
	}
	return s.topics[topic]
}

// addEachClass adds topics to the sample until it represents every partition that matches the
// filter. One partition can stand for all equivalent ones (see classOf). It returns the number of
// partitions that didn't fit.
func (s *sample) addEachClass(wanted PartitionFilter) (left int) {
	v, seen := s.whole.View(), map[string]bool{}
	for _, sampled := range []bool{true, false} { // what the sample has already may stand for the others
		for t := range v.Topics() {
			if s.topics[t.Name] != sampled || v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				tp := model.TP(t.Name, n)
				if !wanted(tp, p) {
					continue
				}
				if class := classOf(s.whole, tp, p); seen[class] || s.add(t.Name) {
					seen[class] = true
				} else {
					left++
				}
			}
		}
	}
	return left
}

// classOf returns a key that is equal for partitions that the controller and brokers would treat identically.
func classOf(s *state.Cluster, tp model.TopicPartition, p *model.Partition) string {
	return fmt.Sprint(*p.Assignment, p.Leader(), p.ISR(), s.Leftover(tp), string(s.SettingsData(tp.Topic)))
}

// internalAtRisk returns Kafka's internal topics that have an offline partition or are queued for deletion.
func internalAtRisk(s *state.Cluster) (topics []string) {
	for t := range s.View().Topics() {
		if model.IsInternalTopic(t.Name) && (t.PartitionCounts[model.OfflinePartition] > 0 || s.View().IsQueued(t.Name)) {
			topics = append(topics, t.Name)
		}
	}
	return topics
}

// brokerHealthTopics returns the topics that a partial copy needs in order to reflect the brokers' health.
// Without them, the given brokers would appear to be in no ISR, and brokers with stale metadata
// would appear healthy.
func brokerHealthTopics(s *state.Cluster, brokers []int32) (topics []string) {
	for _, id := range model.Distinct(brokers) {
		topics = append(topics, inSyncTopic(s, id))
	}
	for _, id := range s.BrokerAnswers().IDs() {
		if stale := s.StaleOn(id); len(stale) > 0 {
			topics = append(topics, stale[0].Topic)
		}
	}
	return topics
}

// inSyncTopic returns a topic in which the given broker shares an ISR with another broker. Failing
// that, it returns any topic that has a replica on the broker, or "" if there is none.
func inSyncTopic(s *state.Cluster, broker int32) (hosted string) {
	for t := range s.View().Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil && len(p.Leadership.ISR) > 1 && slices.Contains(p.Leadership.ISR, broker) {
				return t.Name
			}
			if hosted == "" && slices.Contains(p.Assignment.Replicas, broker) {
				hosted = t.Name
			}
		}
	}
	return hosted
}

// Doubtful returns the sorted names of the topics that might prevent a controller from starting.
func Doubtful(s *state.Cluster) (topics []string) {
	named := Requested(s)
	for _, name := range slices.Concat(s.SharedIDs()...) {
		named[name] = true
	}
	for status := range s.Topics() {
		t := s.View().Topic(status.Name)
		if !healthy(t, status) || named[status.Name] || ofLaterEpoch(t, s.View().Epoch) {
			topics = append(topics, status.Name)
		}
	}
	return topics
}

// healthy reports whether a topic is well formed and not being deleted, so that a starting
// controller can load it safely. A leaderless partition doesn't make a topic unhealthy, because the
// controller merely tries to elect a leader.
func healthy(t *model.Topic, status state.TopicStatus) bool {
	if !status.Exists || status.Deleting || status.Why != "" || t.PartitionCount() == 0 {
		return false
	}
	for _, p := range t.Partitions() {
		if p.Leadership == nil || len(p.Assignment.Target()) == 0 || model.Repeats(p.Assignment.Replicas) {
			return false
		}
	}
	return true
}

// ofLaterEpoch reports whether any of t's partition states was written with a controller epoch
// higher than epoch.
func ofLaterEpoch(t *model.Topic, epoch int32) bool {
	for _, p := range t.Partitions() {
		if p.Leadership != nil && p.Leadership.ControllerEpoch > epoch {
			return true
		}
	}
	return false
}

// Requested returns the topics named in a pending reassignment or preferred election request under /admin.
func Requested(s *state.Cluster) map[string]bool {
	moves, _ := s.Znode(model.ReassignPartitionsPath)
	elections, _ := s.Znode(model.PreferredReplicaElectionPath)
	return state.RequestedTopics(moves, elections)
}

// Unsettled returns the topics that a new controller would act on. For all other topics, it would
// only send the current leaders to the brokers.
func Unsettled(s *state.Cluster) map[string]bool {
	out := Requested(s)
	for status := range s.Topics() {
		if t := s.View().Topic(status.Name); !healthy(t, status) || t.PartitionCounts[model.OfflinePartition]+t.Reassigning > 0 {
			out[status.Name] = true
		}
	}
	return out
}
