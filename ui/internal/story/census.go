package story

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/graph"
)

// A Census counts the partitions and replicas in each state, for a whole cluster or a single topic.
type Census struct {
	partitions [5]int // indexed by model.PartitionState
	replicas   [8]int // indexed by model.ReplicaState

	Known    bool // the counts are available; see also Knows
	Deleting bool // the topic is being deleted, so it is normal for it to be offline

	// hasUncertainDeletion is set if the counts include a topic that is being deleted and kstate
	// can't tell which brokers have responded (see model.View.DoubtedDeletions).
	hasUncertainDeletion bool
}

// Knows reports whether the count for state s is known.
func (c *Census) Knows(s graph.State) bool {
	isPartitionState := s.Replica == model.NoReplicaState
	if isPartitionState || !c.hasUncertainDeletion {
		return c.Known
	}
	if s.Replica == model.ReplicaDeletionStarted || s.Replica == model.ReplicaDeletionSuccessful {
		return false
	}

	// The other replica states are unknown for the topic itself. In a whole cluster, their counts
	// come mostly from other topics, so they are still worth showing.
	return c.Known && !c.Deleting
}

// countsFor returns the counts of the state machine that s belongs to, and the index of s in them.
func (c *Census) countsFor(s graph.State) (counts []int, index int) {
	if s.Replica != model.NoReplicaState {
		return c.replicas[:], int(s.Replica)
	}
	return c.partitions[:], int(s.Partition)
}

// Count returns the number of partitions or replicas in state s. It also returns the total number
// of partitions or replicas in any state.
func (c *Census) Count(s graph.State) (n, total int) {
	counts, i := c.countsFor(s)
	for _, count := range counts {
		total += max(count, 0)
	}
	return max(counts[i], 0), total
}

// Add adds n to the count for state s. The count for a NonExistent state may go negative, because
// the controller tracks only some of the partitions and replicas in that state.
func (c *Census) Add(s graph.State, n int) {
	counts, i := c.countsFor(s)
	counts[i] += n
}

// Undo adjusts the counts to reverse the given transitions.
func (c *Census) Undo(edges ...EdgeCount) {
	for _, e := range edges {
		c.Add(e.From, e.N)
		c.Add(e.To, -e.N)
	}
}

// Census returns the number of partitions and replicas in each state for topic, or for the whole
// cluster if topic is "".
func (ix *Index) Census(f *frame.Frame, topic string) Census {
	// A controller that isn't active has no in-memory state, but the findings include a view of the znodes.
	if observed := f.AsObserved(); observed != f {
		return censusOfZnodes(observed.View, topic)
	}
	if f.View == nil || f.HasNoControllerState() {
		return Census{}
	}
	if topic != "" {
		return ix.topicCensus(f, topic)
	}

	c := Census{partitions: f.View.PartitionCounts, replicas: f.View.ReplicaCounts, Known: true}
	c.hasUncertainDeletion = f.View.DoubtedDeletions.Len() > 0
	ix.undoStepsAhead(f, &ix.Cluster, &c)
	return c
}

// censusOfZnodes returns the census of topic, or of the whole cluster, in a view that was read from ZooKeeper.
func censusOfZnodes(v *model.View, topic string) Census {
	if topic == "" {
		return Census{partitions: v.PartitionCounts, replicas: v.ReplicaCounts, Known: true}
	}
	if t := v.Topic(topic); t != nil {
		return Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}
	}
	return Census{Known: true}
}

// topicCensus returns the census of one topic. f.View must not be nil.
func (ix *Index) topicCensus(f *frame.Frame, topic string) Census {
	// A deletion has its own counts. If those are unknown, a frame that was built from Kafka's logs
	// still has the states that were logged.
	isFromLogs := f.Past != nil && f.Past.NoZnodes
	if d, ok := ix.Deletion(f, topic); ok && (d.Census.Known || !isFromLogs) {
		return d.Census
	}
	if !f.View.KnowsTopic(topic) {
		return Census{Known: true}
	}

	t := f.View.Topic(topic)
	c := Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}
	if topic == ix.Topic() {
		ix.undoStepsAhead(f, &ix.topicPhaseLog, &c)
	}
	return c
}

// maxUndonePhases limits the work that undoStepsAhead does for one frame.
const maxUndonePhases = 1000

// undoStepsAhead removes from c the transitions in the phase log that come after the past frame f but are
// already visible in its znodes.
//
// When kstate observes another controller, it first sees a znode change and then infers the steps
// that caused it. In the history those steps follow the change, so a frame in the middle of them
// has znodes that show the result of them all.
func (ix *Index) undoStepsAhead(f *frame.Frame, phases *PhaseLog, c *Census) {
	if f.Past == nil || !f.Mode.Observes() || phases.znodeChanges == 0 || f.History.Record(f.Past.Record).Step == nil {
		return
	}

	// Undo the phases from f up to the next znode change that kstate observed.
	_, next := phases.Around(f)
	first := phases.PhasesDone(f)
	end := min(len(phases.Phases), first+maxUndonePhases)
	for i := first; i < end && phases.Phases[i].znodeChanges == phases.Phases[first].znodeChanges; i++ {
		p := &phases.Phases[i]
		if i == first {
			p = &next // only the part that comes after f
		}

		// For a topic that is being deleted, the view already has the states as of f.
		topic := p.FirstMember.Subject.Topic
		deletion := ix.deletions.byTopic[topic]
		isPartOfDeletion := deletion != nil && deletion.firstRecord <= p.First && p.First <= deletion.deletedRecord
		if !isPartOfDeletion && !f.View.InferredDeletions.Has(topic) {
			c.Undo(p.Edges...)
		}
	}
}
