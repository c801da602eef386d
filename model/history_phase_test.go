package model

import (
	"strings"
	"testing"
)

func TestWhereAPhaseBegins(t *testing.T) {
	tp := TP("orders", 0)
	write := func(kind OpKind, path string) Step { return &Call{Ops: []Op{{Kind: kind, Path: path}}} }
	intent := func(path string, x Intent) Step { return &Call{Ops: []Op{{Kind: OpSet, Path: path}}, Intent: &x} }
	was, is := &ReplicaAssignment{Replicas: []int32{1, 2}}, &ReplicaAssignment{Replicas: []int32{2, 1}}
	other := TP("orders", 1)
	steps := map[string]Step{
		"batch": &OpenBatch{Machine: ReplicaStateMachine}, "own": &OpenBatch{Machine: ControllerItself}, "close": &CloseBatch{}, "end": &End{},
		"read": write(OpGet, TopicPartitionStatePath(tp)), "elect": &Elect{}, "send": &Send{Request: &StopReplicaRequest{}},
		"state": write(OpSet, TopicPartitionStatePath(tp)), "assign": write(OpSet, TopicPath("orders")),
		"mkdir": write(OpCreate, TopicPartitionPath(tp)), "create": write(OpCreate, TopicPartitionStatePath(tp)),
		"rm": write(OpDelete, TopicPath("orders")), "rm-request": write(OpDelete, DeleteTopicPath("orders")), "rm-other": write(OpDelete, TopicPath("clicks")),
		"online": &MovePartition{To: OnlinePartition}, "gone": &MovePartition{To: NonExistentPartition}, "fail": &RefusePartition{To: OnlinePartition},
		"offline": &MoveReplica{To: OfflineReplica}, "deleting": &MoveReplica{To: ReplicaDeletionStarted}, "refuse": &RefuseReplica{To: OfflineReplica},
		"reorder":     intent(TopicPath("orders"), Intent{First: tp, Was: was, Is: is}),
		"final":       intent(TopicPath("orders"), Intent{First: tp, Was: is, Is: is}),
		"epoch":       intent(TopicPartitionStatePath(tp), Intent{First: tp, RaisesEpoch: true}),
		"epoch-other": intent(TopicPartitionStatePath(other), Intent{First: other, RaisesEpoch: true}),
		"move":        intent(TopicPath("orders"), Intent{First: other, Was: was, Is: new(was.ReassignTo([]int32{1, 3}))}),
		"nobody":      &Elect{Verdict: Verdict{Leader: NoLeader}},
		"answer":      &Reply{Response: &AlterPartitionResponse{}}, "may-stop": &Reply{Response: &ControlledShutdownResponse{}},
	}
	// A | stands before each step that begins a phase.
	for name, text := range map[string]string{
		"an election":                        "batch read elect elect |state fail online close send send end",
		"no candidate":                       "batch read elect |fail close",
		"the retry of an election":           "batch read elect |state read elect |state online close send",
		"new partitions, then an election":   "batch |mkdir create online read elect |state online close send",
		"replicas, broker by broker":         "batch read |state offline offline read state offline close send",
		"a first broker without a write":     "batch read |offline read state offline close send",
		"the retry of an ISR":                "batch read |state read |state offline close send",
		"an unforeseen refusal":              "batch read |state |refuse |offline close send",
		"requests after nothing but refusal": "batch |refuse refuse close |send",
		"two batches of one kind":            "batch |deleting close batch |deleting close send",
		"removed partitions are announced":   "batch |gone gone close own close send send own close |send",
		"a new leader epoch":                 "read |state own close send answer |assign own close |send",
		"a write after the requests":         "batch |offline close send |state",
		"the znodes of one topic":            "|rm read rm rm-request |rm-other",
		"a broker may stop":                  "batch |offline close send |may-stop",
		"reorders":                           "|reorder read epoch own close send final own close send reorder epoch end |reorder",
		"a reorder without a leader":         "|reorder batch read nobody fail close final own close send reorder",
		"a reorder that elects":              "|reorder batch read elect |state online close send |final",
		"other work after a reorder":         "|reorder epoch |move |reorder |epoch-other",
		"another controller has no batches":  "elect |state online |state offline send |deleting send",
	} {
		h, got := NewHistory(0), []string{}
		for word := range strings.FieldsSeq(strings.ReplaceAll(text, "|", "")) {
			foreseen := h.Snapshot().BeginsPhase(steps[word])
			h.Append(Record{EventSeq: 1, Step: steps[word]})
			h.Append(Record{EventSeq: 1, Aside: 7, Step: steps["assign"]})
			v := h.Snapshot()
			if v.Record(v.End() - 2).BeginsPhase {
				word = "|" + word
			}
			if foreseen != strings.HasPrefix(word, "|") || v.Record(v.End()-1).BeginsPhase {
				t.Errorf("%s: %s was foreseen to begin a phase: %v", name, word, foreseen)
			}
			got = append(got, word)
		}
		if strings.Join(got, " ") != text {
			t.Errorf("%s:\n got %s\nwant %s", name, strings.Join(got, " "), text)
		}
	}
}

// Kafka's state-change.log does not show where an event ends.
func TestWithoutEventsAPauseEndsAPhase(t *testing.T) {
	for _, c := range []struct {
		event  uint64
		pause  int64
		begins bool
	}{{0, 50, false}, {0, 6000, true}, {1, 6000, false}} {
		h := NewHistory(0)
		h.Append(Record{EventSeq: c.event, At: 1000, Step: &MovePartition{To: OnlinePartition}})
		h.Append(Record{EventSeq: c.event, At: 1000 + c.pause, Step: &MovePartition{To: OnlinePartition}})
		if v := h.Snapshot(); v.Record(v.End()-1).BeginsPhase != c.begins {
			t.Errorf("%+v", c)
		}
	}
}
