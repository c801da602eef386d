package engine

import (
	"fmt"
	"testing"

	"kstate/model"
)

// This file checks the cases of kind "context" in testdata/scenarios/engine_facts.json, which are about Kafka's
// ControllerContext, the controller's in-memory state (f.ctx). There is a type for each, with a sample in its
// comment. cases_facts_test.go loads them. For the fixture, see fixture_test.go.

// An imbalanceCountFact gives the number of partitions without their preferred leader, after each of some changes:
//
//	"steps": [{"change": "assign A-0 and B-0 to [1,2,3]", "count": 0}, ...]
type imbalanceCountFact struct {
	factHeader
	Steps []struct {
		Change string `json:"change"`
		Count  int    `json:"count"`
	} `json:"steps"`
}

func (c *imbalanceCountFact) check(t *testing.T) {
	f := newEventFixture(t)
	for _, step := range c.Steps {
		parseContextChange(t, step.Change).apply(f)
		wantEqual(t, "imbalanced partitions after "+step.Change, f.ctx.PreferredReplicaImbalanceCount, step.Count)
	}
}

// A contextChange is one change to the context. The cases give it in words, which parseContextChange reads
// (see cases_context_parse_test.go).
type contextChange struct {
	kind     contextChangeKind
	names    []string // of the partitions or topics that change
	replicas []int32  // for assignReplicas
	leader   int32    // for changeLeader
}

type contextChangeKind int

const (
	assignReplicas contextChangeKind = iota
	changeLeader
	queueForDeletion
	removeTopics
)

func (c contextChange) apply(f *fixture) {
	switch c.kind {
	case assignReplicas:
		for _, tp := range f.parsePartitions(c.names) {
			f.setAssignment(tp, model.ReplicaAssignment{Replicas: c.replicas})
		}
	case changeLeader:
		tp := f.parsePartition(c.names[0])
		f.setLeader(tp, c.leader, f.ctx.Assignment(tp).Replicas)
	case queueForDeletion:
		for _, topic := range c.names {
			f.ctx.QueueTopicDeletion(topic)
		}
	case removeTopics:
		for _, topic := range c.names {
			f.ctx.RemoveTopic(topic)
		}
	}
}

// An imbalancedPartitionsFact says of single partitions whether they count as imbalanced:
//
//	"cases": [{"replicas": [4, 1], "adding": [4], "isr": [1], "leader": 1, "imbalanced": false}, ...]
type imbalancedPartitionsFact struct {
	factHeader
	Cases []struct {
		model.ReplicaAssignment
		ISR        []int32 `json:"isr"`
		Leader     int32   `json:"leader"`
		Imbalanced bool    `json:"imbalanced"`
	} `json:"cases"`
}

func (c *imbalancedPartitionsFact) check(t *testing.T) {
	f := newEventFixture(t)
	for i, partition := range c.Cases {
		tp := model.TP(fmt.Sprintf("case%d", i), 0)
		before := f.ctx.PreferredReplicaImbalanceCount

		f.setAssignment(tp, partition.ReplicaAssignment)
		f.setLeader(tp, partition.Leader, partition.ISR)

		counted := f.ctx.PreferredReplicaImbalanceCount > before
		wantEqual(t, fmt.Sprintf("%+v counts as imbalanced", partition), counted, partition.Imbalanced)
	}
}

// An assignmentUpdatesFact gives a partition's assignment after successive updates:
//
//	"updates": [{"replicas": [4]}, {"replicas": [3]}], "expect": {"replicas": [3], "adding": [], "removing": []}
type assignmentUpdatesFact struct {
	factHeader
	Updates []model.ReplicaAssignment `json:"updates"`
	Expect  Object                    `json:"expect"`
}

func (c *assignmentUpdatesFact) check(t *testing.T) {
	f := newEventFixture(t)
	tp := model.TP("updated", 0)

	for _, assignment := range c.Updates {
		f.setAssignment(tp, assignment)
	}

	wantJSON(t, "after the updates", AssignmentObject(f.ctx.Assignment(tp)), c.Expect)
}

// newLookupFixture returns a fixture whose context has only the partition A-0.
func newLookupFixture(t *testing.T) *fixture {
	f := newEventFixture(t)
	f.setAssignment(model.TP("A", 0), model.ReplicaAssignment{Replicas: []int32{1, 2}})
	return f
}

// A topicLookupFact gives the assignments of a topic, by partition name:
//
//	"query": "NONEXISTENT", "expect": {}
type topicLookupFact struct {
	factHeader
	Topic  string `json:"query"`
	Expect Object `json:"expect"`
}

func (c *topicLookupFact) check(t *testing.T) {
	f := newLookupFixture(t)

	got := Object{}
	for number := range f.ctx.Topic(c.Topic).Partitions() {
		tp := model.TP(c.Topic, number)
		got[tp.String()] = AssignmentObject(f.ctx.Assignment(tp))
	}

	wantJSON(t, c.Topic, got, c.Expect)
}

// A partitionLookupFact gives the assignment that each of some partitions has:
//
//	"query": ["NONEXISTENT-0", "A-100"], "expect": {"replicas": [], "adding": [], "removing": []}
type partitionLookupFact struct {
	factHeader
	Partitions []string `json:"query"`
	Expect     Object   `json:"expect"`
}

func (c *partitionLookupFact) check(t *testing.T) {
	f := newLookupFixture(t)
	if c.Partitions == nil {
		t.Fatal("the query is null, want a topic or a list of partitions")
	}
	for _, tp := range f.parsePartitions(c.Partitions) {
		wantJSON(t, tp.String(), AssignmentObject(f.ctx.Assignment(tp)), c.Expect)
	}
}
