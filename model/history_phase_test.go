package model

// A phase is the group of steps that the debugger runs for one keypress (see history_phase.go).

import "testing"

// Each case is a sequence of steps, grouped into the phases that the history must find in it.
func TestPhaseBoundaries(t *testing.T) {
	orders0 := TP("orders", 0)
	orders1 := TP("orders", 1)
	topicPath := TopicPath("orders")
	statePath := TopicPartitionStatePath(orders0)
	original := &ReplicaAssignment{Replicas: []int32{1, 2}}
	reordered := &ReplicaAssignment{Replicas: []int32{2, 1}}
	reassigned := original.ReassignTo([]int32{1, 3})

	var (
		// Request batches, requests and responses.
		openBatch             = &OpenBatch{Machine: ReplicaStateMachine}
		openControllerBatch   = &OpenBatch{Machine: ControllerItself}
		closeBatch            = &CloseBatch{}
		sendRequest           = &Send{Request: &StopReplicaRequest{}}
		replyToAlterPartition = &Reply{Response: &AlterPartitionResponse{}}
		replyToShutdown       = &Reply{Response: &ControlledShutdownResponse{}}
		endEvent              = &End{}

		// ZooKeeper calls.
		readState        = zooKeeperCall(OpGet, statePath)
		writeState       = zooKeeperCall(OpSet, statePath)
		writeAssignment  = zooKeeperCall(OpSet, topicPath)
		createPartition  = zooKeeperCall(OpCreate, TopicPartitionPath(orders0))
		createState      = zooKeeperCall(OpCreate, statePath)
		deleteTopicZnode = zooKeeperCall(OpDelete, topicPath)
		deleteMarker     = zooKeeperCall(OpDelete, DeleteTopicPath("orders"))
		deleteOtherTopic = zooKeeperCall(OpDelete, TopicPath("clicks"))

		// The writes of reassignments. A reorder is one that only changes the order of the replicas.
		reorderReplicas = writeWithIntent(topicPath, Intent{First: orders0, Was: original, Is: reordered})
		finishReorder   = writeWithIntent(topicPath, Intent{First: orders0, Was: reordered, Is: reordered})
		bumpEpoch       = writeWithIntent(statePath, Intent{First: orders0, RaisesEpoch: true})
		reassignOther   = writeWithIntent(topicPath, Intent{First: orders1, Was: original, Is: &reassigned})
		bumpOtherEpoch  = writeWithIntent(TopicPartitionStatePath(orders1), Intent{First: orders1, RaisesEpoch: true})

		// Elections and transitions.
		electLeader      = &Elect{}
		electNobody      = &Elect{Verdict: Verdict{Leader: NoLeader}}
		partitionOnline  = &MovePartition{To: OnlinePartition}
		partitionRemoved = &MovePartition{To: NonExistentPartition}
		rejectOnline     = &RefusePartition{To: OnlinePartition}
		replicaOffline   = &MoveReplica{To: OfflineReplica}
		startDeletion    = &MoveReplica{To: ReplicaDeletionStarted}
		rejectOffline    = &RefuseReplica{To: OfflineReplica}
	)

	tests := []struct {
		name   string
		leadIn []Step // the steps before the first phase
		phases [][]Step
	}{
		// Elections.
		{
			name:   "election",
			leadIn: []Step{openBatch, readState, electLeader, electLeader},
			phases: [][]Step{
				{writeState, rejectOnline, partitionOnline, closeBatch, sendRequest, sendRequest, endEvent},
			},
		},
		{
			name:   "no candidate",
			leadIn: []Step{openBatch, readState, electLeader},
			phases: [][]Step{
				{rejectOnline, closeBatch},
			},
		},
		{
			name:   "retried election",
			leadIn: []Step{openBatch, readState, electLeader},
			phases: [][]Step{
				{writeState, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
			},
		},
		{
			name:   "new partitions, then an election",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{createPartition, createState, partitionOnline, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
			},
		},

		// Replicas go offline.
		{
			name:   "one broker after another",
			leadIn: []Step{openBatch, readState},
			phases: [][]Step{
				{
					writeState, replicaOffline, replicaOffline, readState, writeState, replicaOffline,
					closeBatch, sendRequest,
				},
			},
		},
		{
			name:   "first broker needs no write",
			leadIn: []Step{openBatch, readState},
			phases: [][]Step{
				{replicaOffline, readState, writeState, replicaOffline, closeBatch, sendRequest},
			},
		},
		{
			name:   "retried ISR write",
			leadIn: []Step{openBatch, readState},
			phases: [][]Step{
				{writeState, readState},
				{writeState, replicaOffline, closeBatch, sendRequest},
			},
		},
		{
			name:   "unexpected rejection",
			leadIn: []Step{openBatch, readState},
			phases: [][]Step{
				{writeState},
				{rejectOffline},
				{replicaOffline, closeBatch, sendRequest},
			},
		},

		// Requests and responses.
		{
			name:   "requests after only rejections",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{rejectOffline, rejectOffline, closeBatch},
				{sendRequest},
			},
		},
		{
			name:   "new leader epoch",
			leadIn: []Step{readState},
			phases: [][]Step{
				{writeState, openControllerBatch, closeBatch, sendRequest, replyToAlterPartition},
				{writeAssignment, openControllerBatch, closeBatch},
				{sendRequest},
			},
		},
		{
			name:   "write after the requests",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{replicaOffline, closeBatch, sendRequest},
				{writeState},
			},
		},
		{
			name:   "controlled shutdown",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{replicaOffline, closeBatch, sendRequest},
				{replyToShutdown},
			},
		},

		// Topic deletion.
		{
			name:   "two batches of one kind",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{startDeletion, closeBatch, openBatch},
				{startDeletion, closeBatch, sendRequest},
			},
		},
		{
			name:   "removed partitions are announced",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{
					partitionRemoved, partitionRemoved, closeBatch, openControllerBatch, closeBatch,
					sendRequest, sendRequest, openControllerBatch, closeBatch,
				},
				{sendRequest},
			},
		},
		{
			name: "znodes of one topic",
			phases: [][]Step{
				{deleteTopicZnode, readState, deleteTopicZnode, deleteMarker},
				{deleteOtherTopic},
			},
		},

		// Reorders.
		{
			name: "reorders of one event",
			phases: [][]Step{
				{
					reorderReplicas, readState, bumpEpoch, openControllerBatch, closeBatch, sendRequest,
					finishReorder, openControllerBatch, closeBatch, sendRequest, reorderReplicas, bumpEpoch,
					endEvent,
				},
				{reorderReplicas},
			},
		},
		{
			name: "reorder without a leader",
			phases: [][]Step{
				{
					reorderReplicas, openBatch, readState, electNobody, rejectOnline, closeBatch,
					finishReorder, openControllerBatch, closeBatch, sendRequest, reorderReplicas,
				},
			},
		},
		{
			name: "reorder with an election",
			phases: [][]Step{
				{reorderReplicas, openBatch, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
				{finishReorder},
			},
		},
		{
			name: "other work after a reorder",
			phases: [][]Step{
				{reorderReplicas, bumpEpoch},
				{reassignOther},
				{reorderReplicas},
				{bumpOtherEpoch},
			},
		},

		{
			name:   "observed controller shows no batches",
			leadIn: []Step{electLeader},
			phases: [][]Step{
				{writeState, partitionOnline},
				{writeState, replicaOffline, sendRequest},
				{startDeletion, sendRequest},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := NewHistory(0)
			for _, step := range tt.leadIn {
				appendAndCheckPhase(t, h, step, beginsNoPhase)
			}
			for _, phase := range tt.phases {
				appendAndCheckPhase(t, h, phase[0], beginsNewPhase)
				for _, step := range phase[1:] {
					appendAndCheckPhase(t, h, step, beginsNoPhase)
				}
			}
		})
	}
}

const (
	beginsNewPhase = true
	beginsNoPhase  = false
)

// appendAndCheckPhase appends a step to h. It checks whether the step begins a phase, both as
// predicted beforehand and as recorded.
func appendAndCheckPhase(t *testing.T, h *History, step Step, want bool) {
	t.Helper()
	position := h.Snapshot().End()
	if got := h.Snapshot().BeginsPhase(step); got != want {
		t.Errorf("record %d (%T): predicted BeginsPhase = %t, want %t", position, step, got, want)
	}

	h.Append(Record{EventSeq: 1, Step: step})
	if got := lastRecordBeginsPhase(h); got != want {
		t.Errorf("record %d (%T): recorded BeginsPhase = %t, want %t", position, step, got, want)
	}

	// A write by an admin request outside the event queue must not affect the phases.
	const adminRequestID = 7
	h.Append(Record{EventSeq: 1, Aside: adminRequestID, Step: zooKeeperCall(OpSet, TopicPath("orders"))})
	if lastRecordBeginsPhase(h) {
		t.Errorf("after record %d (%T): an admin request's write begins a phase", position, step)
	}
}

func zooKeeperCall(kind OpKind, path string) Step {
	return &Call{Ops: []Op{{Kind: kind, Path: path}}}
}

func writeWithIntent(path string, intent Intent) Step {
	return &Call{Ops: []Op{{Kind: OpSet, Path: path}}, Intent: &intent}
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
