package engine_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file turns the controller's steps into the traces of worked_traces_test.go. A trace has a line for each
// state transition, write of a state znode, and request. Consecutive steps that differ only in their broker
// share a line:
//
//	partition: Online
//	replica 1,2,3: Online
//	state znode: leader 1, ISR [1,2,3], leader epoch 0
//	UpdateMetadata to 1,2,3: leader 1

// wantTrace checks the invariants, and compares the recorded steps with a trace, whose indentation doesn't matter.
func (s *simulation) wantTrace(indented string) {
	s.t.Helper()
	s.checkInvariants("at the end of the trace")

	var want []string
	for line := range strings.Lines(strings.TrimSpace(indented)) {
		want = append(want, strings.TrimSpace(line))
	}
	if got := traceOf(s.steps); !slices.Equal(got, want) {
		s.t.Errorf("got the trace\n%s\n\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// A traceLine reads "<subject> <brokers>: <detail>".
type traceLine struct {
	subject string
	brokers []int32 // ascending; empty for the partition and its znode
	detail  string
}

func (l traceLine) String() string {
	if len(l.brokers) == 0 {
		return l.subject + ": " + l.detail
	}
	return l.subject + " " + model.JoinIDs(l.brokers) + ": " + l.detail
}

// continues reports whether l says the same as previous, for a broker with a higher ID.
func (l traceLine) continues(previous traceLine) bool {
	if l.subject != previous.subject || l.detail != previous.detail || len(l.brokers) == 0 {
		return false
	}
	return l.brokers[0] > slices.Max(previous.brokers)
}

func traceOf(steps []model.Step) []string {
	var lines []traceLine
	for _, step := range steps {
		for _, line := range traceLines(step) {
			if last := len(lines) - 1; last >= 0 && line.continues(lines[last]) {
				lines[last].brokers = append(lines[last].brokers, line.brokers...)
			} else {
				lines = append(lines, line)
			}
		}
	}

	var texts []string
	for _, line := range lines {
		texts = append(texts, line.String())
	}
	return texts
}

// traceLines returns the lines for one step. Most kinds of steps have none.
func traceLines(step model.Step) []traceLine {
	switch step := step.(type) {
	case *model.MovePartition:
		return []traceLine{{subject: "partition", detail: engine.ShortState(step.To)}}
	case *model.MoveReplica:
		state := strings.TrimPrefix(engine.ShortState(step.To), "Replica")
		return []traceLine{{subject: "replica", brokers: []int32{step.Broker}, detail: state}}
	case *model.Send:
		api, entries := summarizeRequest(step.Request)
		detail := cmp.Or(strings.Join(entries, "; "), "no partitions")
		return []traceLine{{subject: api + " to", brokers: []int32{step.Broker}, detail: detail}}
	case *model.Call:
		if step.Purpose == "create_state" || step.Purpose == "update_state" {
			return stateWriteLines(step.Ops)
		}
	}
	return nil
}

func stateWriteLines(writes []model.Op) []traceLine {
	var lines []traceLine
	for _, write := range writes {
		state, _, _ := znode.DecodePartitionState(write.Path, write.Data)
		detail := fmt.Sprintf("leader %d, ISR [%s], leader epoch %d",
			state.Leader, model.JoinIDs(state.ISR), state.LeaderEpoch)
		if state.Recovery == model.Recovering {
			detail += ", recovering"
		}
		lines = append(lines, traceLine{subject: "state znode", detail: detail})
	}
	return lines
}

// summarizeRequest returns the name of a request's API, and a description of each of its partitions.
func summarizeRequest(request model.ControlRequest) (api string, entries []string) {
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		api = "LeaderAndIsr"
		for _, entry := range request.Entries {
			text := fmt.Sprintf("leader %d, leader epoch %d", entry.Leadership.Leader, entry.Leadership.LeaderEpoch)
			if entry.IsNew {
				text += ", new"
			}
			entries = append(entries, text)
		}
	case *model.StopReplicaRequest:
		api = "StopReplica"
		for _, entry := range request.Entries {
			text := fmt.Sprintf("leader epoch %d", entry.LeaderEpoch)
			if entry.Delete {
				text += ", delete"
			}
			entries = append(entries, text)
		}
	case *model.UpdateMetadataRequest:
		api = "UpdateMetadata"
		for _, entry := range request.Entries {
			entries = append(entries, fmt.Sprintf("leader %d", entry.Leadership.Leader))
		}
	}
	return api, entries
}
