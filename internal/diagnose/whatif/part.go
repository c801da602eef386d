package whatif

import (
	"maps"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

// Simulating a large cluster in full is slow, so a Copy usually holds only some of its topics. The
// caller states a Question, and PartFor picks the topics that are needed to answer it.

// A Question describes the purpose of a simulation, so that PartFor can select the topics that it needs.
type Question struct {
	Required []string // topics that must be copied
	About    []string // topics of which a sample is enough, worst first; may contain duplicates
	Brokers  []int32  // brokers whose health matters; each adds a topic that shows it

	// Repaired lists znodes that keep every controller from starting, but that the simulation should
	// treat as already repaired.
	Repaired []string
}

// A Part is the subset of a cluster that is needed to simulate one Question.
type Part struct {
	Snapshot *state.Snapshot

	// Unchecked counts the partitions that are at risk but didn't fit. Unless it is 0, the simulation
	// doesn't prove that a change is harmless.
	Unchecked int
	// Missing is set if a topic was left out because it could not be read. It may be at risk, too.
	Missing *state.MissingFacts
}

// PartFor selects the topics to copy in order to simulate q. It takes one sample of the topics that
// q is about, and another of the topics that a change could harm as a side effect. Each sample
// stops growing once it reaches maxPartitions. The cluster must have been decoded from snap.
//
// The selection needn't include every partition that could lose records in an election, because a
// Copy tracks those separately (see omittedPartition).
func PartFor(q Question, snap *state.Snapshot, whole *state.Cluster, maxPartitions int) Part {
	topics, unchecked := sampleTopics(q, whole, maxPartitions)

	// Drop the topics that are broken or unreadable, because they would keep the Copy from starting.
	for _, path := range q.Repaired {
		if ref := znode.ParsePath(path); ref.Kind == znode.TopicKind {
			delete(topics, ref.Topic)
		}
	}
	coverage := whole.Coverage()
	maps.DeleteFunc(topics, func(topic string, _ bool) bool {
		return coverage.CheckTopicFacts(topic, state.States) != nil
	})

	omitted := omittedPartitions(whole, func(topic string) bool { return topics[topic] })
	part := onlyTopics(snap, topics, omitted)

	// Remove the repaired znodes. A live broker keeps a valid registration, or it would appear dead.
	for _, path := range q.Repaired {
		ref := znode.ParsePath(path)
		if ref.Kind == znode.BrokerKind && whole.View().IsLive(ref.Broker) {
			registration := snap.Znodes.Znode(path)
			registration.Data = []byte(placeholderRegistration)
			part.Apply(registration)
		} else {
			part.Znodes.Remove(path)
		}
	}

	return Part{Snapshot: part, Unchecked: unchecked, Missing: coverage.CheckFacts(state.States)}
}

// placeholderRegistration replaces the data of a broker's znode that a controller can't parse.
const placeholderRegistration = `{"version":1,"jmx_port":-1,"host":"unknown","port":0}`

// onlyTopics returns a copy of snap that holds only the given topics. It also keeps the topic
// configs of the omitted partitions, because a remedy may enable or disable unclean elections for them.
func onlyTopics(snap *state.Snapshot, topics map[string]bool, omitted []omittedPartition) *state.Snapshot {
	needsConfig := map[string]bool{}
	for _, o := range omitted {
		needsConfig[o.Topic] = true
	}

	part := snap.OnlyTopics(func(topic string) bool { return topics[topic] || needsConfig[topic] })
	part.Znodes.KeepChildren(func(topic string) bool { return topics[topic] }, znode.TopicsPath)
	return part
}
