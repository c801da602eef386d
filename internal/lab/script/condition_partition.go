package script

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// This file has the conditions on partitions, replicas and topics, as the controller sees them.

// partitionIs is written like "partition orders-0 Online".
type partitionIs struct {
	tp    model.TopicPartition
	state model.PartitionState
}

func parsePartitionIs(t *tokens) Condition {
	tp := t.partition()
	return partitionIs{tp: tp, state: parseChoice(t, model.PartitionStates, partitionStateName)}
}

func (c partitionIs) String() string {
	return "partition " + command.QuoteWord(c.tp.String()) + " " + partitionStateName(c.state)
}

func (c partitionIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	s := f.View.PartitionState(c.tp)
	if s == model.NoPartitionState { // the controller does not know this partition
		return c.state == model.NonExistentPartition, "no such partition"
	}
	return s == c.state, partitionStateName(s)
}

// partitionStateName returns a state's name in scripts, such as Online for OnlinePartition.
func partitionStateName(s model.PartitionState) string {
	return strings.TrimSuffix(s.String(), "Partition")
}

// replicaIs asserts the state of a replica in the replica state machine.
type replicaIs struct {
	replica model.Replica
	state   model.ReplicaState
}

func parseReplicaIs(t *tokens) Condition {
	replica := t.replica()
	return replicaIs{replica: replica, state: parseChoice(t, model.ReplicaStates, replicaStateName)}
}

func (c replicaIs) String() string {
	return "replica " + command.QuoteWord(c.replica.String()) + " " + replicaStateName(c.state)
}

func (c replicaIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	s := f.View.ReplicaState(c.replica)
	if s == model.NoReplicaState {
		return c.state == model.NonExistentReplica, "no such replica"
	}
	return s == c.state, replicaStateName(s)
}

// replicaStateName returns a state's name in scripts, such as Online for OnlineReplica. A name such as
// ReplicaDeletionStarted stays as it is.
func replicaStateName(s model.ReplicaState) string { return strings.TrimSuffix(s.String(), "Replica") }

// leaderIs is written like "leader orders-0 2" or "leader orders-0 none".
type leaderIs struct {
	tp     model.TopicPartition
	leader int32
}

func parseLeaderIs(t *tokens) Condition {
	c := leaderIs{tp: t.partition(), leader: model.NoLeader}
	if !t.accept("none") {
		c.leader = t.brokerID()
	}
	return c
}

func (c leaderIs) String() string {
	return "leader " + command.QuoteWord(c.tp.String()) + " " + model.LeaderName(c.leader)
}

func (c leaderIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	l := f.View.Leadership(c.tp)
	if l == nil {
		return false, "no leadership known"
	}
	return l.Leader == c.leader, model.LeaderName(l.Leader)
}

// isrIs is written like "isr orders-0 1,2" or "isr orders-0 none". The order doesn't matter.
type isrIs struct {
	tp  model.TopicPartition
	isr []int32
}

func parseISRIs(t *tokens) Condition {
	c := isrIs{tp: t.partition()}
	if !t.accept("none") {
		c.isr = t.brokerIDs()
	}
	return c
}

func (c isrIs) String() string {
	return "isr " + command.QuoteWord(c.tp.String()) + " " + model.IDsOrNone(c.isr)
}

func (c isrIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	l := f.View.Leadership(c.tp)
	if l == nil {
		return false, "no leadership known"
	}
	got := slices.Sorted(slices.Values(l.ISR))
	want := slices.Sorted(slices.Values(c.isr))
	return slices.Equal(got, want), model.IDsOrNone(l.ISR)
}

// replicasAre is written like "replicas orders-0 1,2,3". The order matters.
type replicasAre struct {
	tp       model.TopicPartition
	replicas []int32
}

func (c replicasAre) String() string {
	return "replicas " + command.QuoteWord(c.tp.String()) + " " + model.JoinIDs(c.replicas)
}

func (c replicasAre) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	a := f.View.Assignment(c.tp)
	return slices.Equal(a.Replicas, c.replicas), model.IDsOrNone(a.Replicas)
}

// reassigning asserts that a partition is being reassigned.
type reassigning struct{ tp model.TopicPartition }

func (c reassigning) String() string { return "reassigning " + command.QuoteWord(c.tp.String()) }

func (c reassigning) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	a := f.View.Assignment(c.tp)
	if !a.IsBeingReassigned() && !f.View.IsBeingReassigned(c.tp) {
		return false, "not reassigned"
	}
	return true, fmt.Sprintf("adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
}

// topicIs asserts that the controller knows a topic, or that it doesn't.
type topicIs struct {
	topic  string
	exists bool
}

func parseTopicIs(t *tokens) Condition {
	topic := t.topic()
	return topicIs{topic: topic, exists: t.oneOf("exists", "absent") == "exists"}
}

func (c topicIs) String() string {
	return "topic " + command.QuoteWord(c.topic) + " " + existsOrAbsent(c.exists)
}

func (c topicIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	known := f.View.KnowsTopic(c.topic)
	return known == c.exists, existsOrAbsent(known)
}

func existsOrAbsent(exists bool) string {
	if exists {
		return "exists"
	}
	return "absent"
}

// deletionIs is written like "deletion orders waiting because offline-replica".
type deletionIs struct {
	topic   string
	state   string
	because model.IneligibleReason // "" matches any reason
}

var waitingReasons = []model.IneligibleReason{
	model.OfflineReplicas, model.ReassignmentInProgress, model.ReplicaDeletionFailed,
}

func parseDeletionIs(t *tokens) Condition {
	c := deletionIs{topic: t.topic()}
	c.state = t.oneOf("queued", "running", "waiting", "done")
	if c.state == "waiting" && t.accept("because") {
		reason := t.oneOf(toStrings(waitingReasons)...)
		c.because = model.IneligibleReason(reason)
	}
	return c
}

func (c deletionIs) String() string {
	s := "deletion " + command.QuoteWord(c.topic) + " " + c.state
	if c.because != "" {
		s += " because " + string(c.because)
	}
	return s
}

func (c deletionIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	state, reason := deletionState(f.View, c.topic)
	found := state
	if reason != "" {
		found += " because " + string(reason)
	}
	reasonMatches := c.because == "" || c.because == reason
	return state == c.state && reasonMatches, found
}

// deletionState returns how far a topic's deletion has come, and the reason if it is waiting.
func deletionState(v *model.View, topic string) (string, model.IneligibleReason) {
	queued := v.IsQueued(topic)
	switch {
	case !queued && v.KnowsTopic(topic):
		return "not being deleted", ""
	case !queued:
		return "done", ""
	case v.TopicsIneligibleForDeletion.Has(topic):
		return "waiting", v.IneligibleReason(topic)
	case v.TopicsWithDeletionStarted.Has(topic):
		return "running", ""
	}
	return "queued", ""
}
