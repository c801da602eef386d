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
		applyContextChange(f, step.Change)
		wantEqual(t, "imbalanced partitions after "+step.Change, f.ctx.PreferredReplicaImbalanceCount, step.Count)
	}
}

// applyContextChange makes a change that a case describes in words.
func applyContextChange(f *fixture, change string) {
	a0, a1, b0 := model.TP("A", 0), model.TP("A", 1), model.TP("B", 0)
	assign := func(replicas []int32, tps ...model.TopicPartition) {
		for _, tp := range tps {
			f.setAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
		}
	}
	setLeader := func(tp model.TopicPartition, leader int32) {
		f.setLeader(tp, leader, f.ctx.Assignment(tp).Replicas)
	}

	switch change {
	case "assign A-0, A-1, B-0 to [1,2,3]":
		assign(onBrokers(1, 2, 3), a0, a1, b0)
	case "assign A-0 and B-0 to [1,2,3]":
		assign(onBrokers(1, 2, 3), a0, b0)
	case "assign A-0 and A-1 to [2,3,1]":
		assign(onBrokers(2, 3, 1), a0, a1)

	case "leader of A-0 is 1":
		setLeader(a0, 1)
	case "leader of A-1 is 2":
		setLeader(a1, 2)
	case "leader of B-0 is 1":
		setLeader(b0, 1)
	case "leader of B-0 is 3":
		setLeader(b0, 3)
	case "A-0 has no leader":
		setLeader(a0, model.NoLeader)

	case "queue A":
		f.ctx.QueueTopicDeletion("A")
	case "queue B for deletion":
		f.ctx.QueueTopicDeletion("B")
	case "queue A and B":
		f.ctx.QueueTopicDeletion("A")
		f.ctx.QueueTopicDeletion("B")
	case "remove A, then B":
		f.ctx.RemoveTopic("A")
		f.ctx.RemoveTopic("B")

	default:
		f.t.Fatalf("unknown change %q", change)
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

// A lookupFact gives the result of looking up assignments in a context that has only the partition A-0. The
// query is a topic, or a list of partitions that each have the expected assignment:
//
//	"query": "NONEXISTENT", "expect": {}
//	"query": ["NONEXISTENT-0", "A-100"], "expect": {"replicas": [], "adding": [], "removing": []}
type lookupFact struct {
	factHeader
	Query  any    `json:"query"`
	Expect Object `json:"expect"`
}

func (c *lookupFact) check(t *testing.T) {
	f := newEventFixture(t)
	f.setAssignment(model.TP("A", 0), model.ReplicaAssignment{Replicas: []int32{1, 2}})

	switch query := c.Query.(type) {
	case string:
		got := Object{}
		for number := range f.ctx.Topic(query).Partitions() {
			tp := model.TP(query, number)
			got[tp.String()] = AssignmentObject(f.ctx.Assignment(tp))
		}
		wantJSON(t, query, got, c.Expect)
	case []any:
		for _, name := range query {
			tp := f.parsePartition(name.(string))
			wantJSON(t, tp.String(), AssignmentObject(f.ctx.Assignment(tp)), c.Expect)
		}
	default:
		t.Fatalf("got the query %v, want a topic or a list of partitions", query)
	}
}
