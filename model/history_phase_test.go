package model

// A phase is the group of steps that the debugger runs for one keypress (see history_phase.go).
//
// These tests write a sequence of steps as words, which stepsByWord defines, with a "|" before each
// step that should begin a phase. For example, "read elect |writeState online" means that writing
// the state znode begins a phase, and that the transition to OnlinePartition belongs to it.

import (
	"strings"
	"testing"
)

func stepsByWord() map[string]Step {
	orders0 := TP("orders", 0)
	orders1 := TP("orders", 1)
	topicPath := TopicPath("orders")
	statePath := TopicPartitionStatePath(orders0)
	original := &ReplicaAssignment{Replicas: []int32{1, 2}}
	reordered := &ReplicaAssignment{Replicas: []int32{2, 1}}
	reassigned := original.ReassignTo([]int32{1, 3})

	call := func(kind OpKind, path string) Step { return &Call{Ops: []Op{{Kind: kind, Path: path}}} }
	writeWithIntent := func(path string, intent Intent) Step {
		return &Call{Ops: []Op{{Kind: OpSet, Path: path}}, Intent: &intent}
	}

	return map[string]Step{
		// Request batches, requests and responses.
		"open":            &OpenBatch{Machine: ReplicaStateMachine},
		"openOwn":         &OpenBatch{Machine: ControllerItself},
		"close":           &CloseBatch{},
		"send":            &Send{Request: &StopReplicaRequest{}},
		"replyToAlter":    &Reply{Response: &AlterPartitionResponse{}},
		"replyToShutdown": &Reply{Response: &ControlledShutdownResponse{}},
		"end":             &End{},

		// ZooKeeper calls.
		"read":             call(OpGet, statePath),
		"writeState":       call(OpSet, statePath),
		"writeTopic":       call(OpSet, topicPath),
		"createPartition":  call(OpCreate, TopicPartitionPath(orders0)),
		"createState":      call(OpCreate, statePath),
		"deleteTopic":      call(OpDelete, topicPath),
		"deleteMarker":     call(OpDelete, DeleteTopicPath("orders")),
		"deleteOtherTopic": call(OpDelete, TopicPath("clicks")),

		// The writes of reassignments. A reorder is one that only changes the order of the replicas.
		"reorder":        writeWithIntent(topicPath, Intent{First: orders0, Was: original, Is: reordered}),
		"finishReorder":  writeWithIntent(topicPath, Intent{First: orders0, Was: reordered, Is: reordered}),
		"bumpEpoch":      writeWithIntent(statePath, Intent{First: orders0, RaisesEpoch: true}),
		"reassignOther":  writeWithIntent(topicPath, Intent{First: orders1, Was: original, Is: &reassigned}),
		"bumpOtherEpoch": writeWithIntent(TopicPartitionStatePath(orders1), Intent{First: orders1, RaisesEpoch: true}),

		// Elections and transitions.
		"elect":         &Elect{},
		"electNobody":   &Elect{Verdict: Verdict{Leader: NoLeader}},
		"online":        &MovePartition{To: OnlinePartition},
		"nonExistent":   &MovePartition{To: NonExistentPartition},
		"rejectOnline":  &RefusePartition{To: OnlinePartition},
		"offline":       &MoveReplica{To: OfflineReplica},
		"startDeletion": &MoveReplica{To: ReplicaDeletionStarted},
		"rejectOffline": &RefuseReplica{To: OfflineReplica},
	}
}

func TestPhaseBoundaries(t *testing.T) {
	tests := []struct{ name, script string }{
		// Elections.
		{"election", "open read elect elect |writeState rejectOnline online close send send end"},
		{"no candidate", "open read elect |rejectOnline close"},
		{"retried election", "open read elect |writeState read elect |writeState online close send"},
		{"new partitions, then an election",
			"open |createPartition createState online read elect |writeState online close send"},

		// Replicas go offline.
		{"one broker after another", "open read |writeState offline offline read writeState offline close send"},
		{"first broker needs no write", "open read |offline read writeState offline close send"},
		{"retried ISR write", "open read |writeState read |writeState offline close send"},
		{"unexpected rejection", "open read |writeState |rejectOffline |offline close send"},

		// Requests and responses.
		{"requests after only rejections", "open |rejectOffline rejectOffline close |send"},
		{"new leader epoch", "read |writeState openOwn close send replyToAlter |writeTopic openOwn close |send"},
		{"write after the requests", "open |offline close send |writeState"},
		{"controlled shutdown", "open |offline close send |replyToShutdown"},

		// Topic deletion.
		{"two batches of one kind", "open |startDeletion close open |startDeletion close send"},
		{"removed partitions are announced",
			"open |nonExistent nonExistent close openOwn close send send openOwn close |send"},
		{"znodes of one topic", "|deleteTopic read deleteTopic deleteMarker |deleteOtherTopic"},

		// Reorders.
		{"reorders of one event",
			"|reorder read bumpEpoch openOwn close send finishReorder openOwn close send reorder bumpEpoch end |reorder"},
		{"reorder without a leader",
			"|reorder open read electNobody rejectOnline close finishReorder openOwn close send reorder"},
		{"reorder with an election", "|reorder open read elect |writeState online close send |finishReorder"},
		{"other work after a reorder", "|reorder bumpEpoch |reassignOther |reorder |bumpOtherEpoch"},

		{"observed controller shows no batches", "elect |writeState online |writeState offline send |startDeletion send"},
	}
	steps := stepsByWord()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := NewHistory(0)
			for i, word := range strings.Fields(tt.script) {
				name, want := strings.CutPrefix(word, "|")
				step, ok := steps[name]
				if !ok {
					t.Fatalf("unknown step %q", name)
				}

				if got := h.Snapshot().BeginsPhase(step); got != want {
					t.Errorf("step %d (%s): predicted BeginsPhase = %t, want %t", i, name, got, want)
				}
				h.Append(Record{EventSeq: 1, Step: step})
				if got := lastRecordBeginsPhase(h); got != want {
					t.Errorf("step %d (%s): recorded BeginsPhase = %t, want %t", i, name, got, want)
				}

				// A write by an admin request outside the event queue must not affect the phases.
				h.Append(Record{EventSeq: 1, Aside: 7, Step: steps["writeTopic"]})
				if lastRecordBeginsPhase(h) {
					t.Errorf("after step %d (%s): an admin request's write begins a phase", i, name)
				}
			}
		})
	}
}

// Kafka's state-change.log doesn't show where an event ends, so a pause has to end the phase.
func TestPauseEndsPhaseIfEventsAreUnknown(t *testing.T) {
	tests := []struct {
		name         string
		eventSeq     uint64 // 0 if the event is unknown
		pauseMillis  int64
		wantNewPhase bool
	}{
		{name: "short pause", pauseMillis: 50},
		{name: "long pause", pauseMillis: 6000, wantNewPhase: true},
		{name: "long pause within a known event", eventSeq: 1, pauseMillis: 6000},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := NewHistory(0)

			h.Append(Record{EventSeq: tt.eventSeq, At: 1000, Step: &MovePartition{To: OnlinePartition}})
			h.Append(Record{EventSeq: tt.eventSeq, At: 1000 + tt.pauseMillis, Step: &MovePartition{To: OnlinePartition}})

			checkEqual(t, "second step begins a phase", lastRecordBeginsPhase(h), tt.wantNewPhase)
		})
	}
}

func lastRecordBeginsPhase(h *History) bool {
	snapshot := h.Snapshot()
	return snapshot.Record(snapshot.End() - 1).BeginsPhase
}
