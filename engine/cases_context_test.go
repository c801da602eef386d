package engine

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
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

// topicOrPartitionName matches a topic such as "A" or a partition such as "A-0".
var topicOrPartitionName = regexp.MustCompile(`\b[A-Z](-\d+)?\b`)

// applyContextChange makes a change that a case describes in words. Each branch has a sample.
func applyContextChange(f *fixture, change string) {
	names := topicOrPartitionName.FindAllString(change, -1)
	setLeader := func(leader int32) {
		tp := f.parsePartition(names[0])
		f.setLeader(tp, leader, f.ctx.Assignment(tp).Replicas)
	}

	switch {
	case strings.HasPrefix(change, "assign "): // assign A-0 and B-0 to [1,2,3]
		var assignment model.ReplicaAssignment
		_, list, _ := strings.Cut(change, " to ")
		mustReadCase(f.t, json.Unmarshal, []byte(list), &assignment.Replicas)
		for _, tp := range f.parsePartitions(names) {
			f.setAssignment(tp, assignment)
		}
	case strings.HasPrefix(change, "leader "): // leader of A-0 is 1
		_, id, _ := strings.Cut(change, " is ")
		setLeader(int32(mustParse(f.t, strconv.Atoi, id)))
	case strings.HasSuffix(change, " has no leader"): // A-0 has no leader
		setLeader(model.NoLeader)
	case strings.HasPrefix(change, "queue "): // queue A and B for deletion
		for _, topic := range names {
			f.ctx.QueueTopicDeletion(topic)
		}
	case strings.HasPrefix(change, "remove "): // remove A, then B
		for _, topic := range names {
			f.ctx.RemoveTopic(topic)
		}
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
