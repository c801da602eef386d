package whatif

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Question tells PartFor what a copy is for.
type Question struct {
	Required []string // topics without which there is no answer
	About    []string // topics of which a sample will do, worst first; they may repeat
	Brokers  []int32  // each gets a topic that shows how it is doing
	// Repaired are znodes that keep every controller from starting, and that the question takes to be out of the way.
	Repaired []string
}

// Part is what a copy needs of a cluster to answer one question.
type Part struct {
	Snapshot *state.Snapshot
	// Unchecked counts the partitions that are at risk and did not fit. Unless it is 0, the copy does not prove
	// that a change is harmless.
	Unchecked int
	// Missing is set if a topic is left out because it could not be read. It may be at risk, too.
	Missing *state.MissingFacts
}

// PartFor chooses the topics for a copy: those of the question, and those that a change for their sake can harm.
// Each of the two groups ends with the topic that reaches maxPartitions. Partitions that can lose records by an
// election need not fit, because a copy follows these by their ISRs: see outsider. whole is what follows from snap.
func PartFor(q Question, snap *state.Snapshot, whole *state.Cluster, maxPartitions int) Part {
	s := &sample{whole: whole, topics: Requested(whole)}
	for _, topic := range slices.Concat(q.Required, witnesses(whole, q.Brokers), internalAtRisk(whole)) {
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

// onlyTopics keeps the settings of outsiders too: a remedy may change whether they allow an unclean election.
func onlyTopics(snap *state.Snapshot, topics map[string]bool, omitted []omittedPartition) *state.Snapshot {
	configured := map[string]bool{}
	for _, o := range omitted {
		configured[o.Topic] = true
	}
	part := snap.OnlyTopics(func(topic string) bool { return topics[topic] || configured[topic] })
	part.Znodes.KeepChildren(func(topic string) bool { return topics[topic] }, model.TopicsPath)
	return part
}

// sample is a set of topics that grows while there is room.
type sample struct {
	whole  *state.Cluster
	topics map[string]bool
	room   int // in partitions
}

// add tells whether the sample has the topic afterwards. A name without partitions always fits.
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

// addEachClass adds topics until each wanted partition is in the sample, or one of its class. It returns for how
// many there was no room.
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

// classOf is the same for partitions that a controller and its brokers treat alike.
func classOf(s *state.Cluster, tp model.TopicPartition, p *model.Partition) string {
	return fmt.Sprint(*p.Assignment, p.Leader(), p.ISR(), s.Leftover(tp), string(s.SettingsData(tp.Topic)))
}

// internalAtRisk lists Kafka's own topics if they lack a leader, or wait for their deletion.
func internalAtRisk(s *state.Cluster) (topics []string) {
	for t := range s.View().Topics() {
		if model.IsInternalTopic(t.Name) && (t.PartitionCounts[model.OfflinePartition] > 0 || s.View().IsQueued(t.Name)) {
			topics = append(topics, t.Name)
		}
	}
	return topics
}

// witnesses are topics without which brokers would look different on a copy: these ones in sync with nobody, and
// those that do not hear the controller fit.
func witnesses(s *state.Cluster, brokers []int32) (topics []string) {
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

// inSyncTopic finds a topic for which the broker is in sync with another one, or else any that
// has a replica on it.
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

// Doubtful are the topics that may keep a controller from starting, by name.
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

// healthy topics are of no interest to a controller that starts. Partitions without a leader
// are: it only tries to elect one.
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

// ofLaterEpoch tells whether a controller with a higher epoch has written a partition's state.
func ofLaterEpoch(t *model.Topic, epoch int32) bool {
	for _, p := range t.Partitions() {
		if p.Leadership != nil && p.Leadership.ControllerEpoch > epoch {
			return true
		}
	}
	return false
}

// Requested are the topics of which a request in /admin moves or elects partitions.
func Requested(s *state.Cluster) map[string]bool {
	moves, _ := s.Znode(model.ReassignPartitionsPath)
	elections, _ := s.Znode(model.PreferredReplicaElectionPath)
	return state.RequestedTopics(moves, elections)
}

// Unsettled tells which topics a new controller does something about. For the others, it only
// tells the brokers who leads them.
func Unsettled(s *state.Cluster) map[string]bool {
	out := Requested(s)
	for status := range s.Topics() {
		if t := s.View().Topic(status.Name); !healthy(t, status) || t.PartitionCounts[model.OfflinePartition]+t.Reassigning > 0 {
			out[status.Name] = true
		}
	}
	return out
}
