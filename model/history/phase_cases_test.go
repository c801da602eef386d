package history

import (
	"kstate/model"
	"kstate/model/znode"
)

// A phase is the group of steps that the debugger runs for one keypress. The general rules are:
//
//   - A phase begins with a step that changes something. Reading, deciding an election, and opening or
//     closing a batch of requests change nothing.
//   - A phase does one kind of work, and then sends the requests that tell the brokers about it.
//   - Deciding an election or opening a new batch ends the phase, so the next change begins another.

// A phaseCase is a sequence of steps, grouped into the phases that the history must find in it.
// TestPhaseBoundaries (phase_test.go) appends the steps in order. The first step of each group
// must begin a phase, and no other step may.
type phaseCase struct {
	name   string
	leadIn []model.Step // the steps before the first phase, which change nothing
	phases [][]model.Step
}

func phaseCases() []phaseCase {
	orders0 := model.TP("orders", 0)
	orders1 := model.TP("orders", 1)
	topicPath := znode.TopicPath("orders")
	statePath := znode.TopicPartitionStatePath(orders0)
	original := &model.ReplicaAssignment{Replicas: []int32{1, 2}}
	reordered := &model.ReplicaAssignment{Replicas: []int32{2, 1}}
	reassigned := original.ReassignTo([]int32{1, 3})

	var (
		// Request batches, requests and responses. A batch collects requests to brokers. It is opened by
		// a state machine, or by the controller itself.
		openBatch             = &model.OpenBatch{Machine: model.ReplicaStateMachine}
		openControllerBatch   = &model.OpenBatch{Machine: model.ControllerItself}
		closeBatch            = &model.CloseBatch{}
		sendRequest           = &model.Send{Request: &model.StopReplicaRequest{}}
		replyToAlterPartition = &model.Reply{Response: &model.AlterPartitionResponse{}}
		replyToShutdown       = &model.Reply{Response: &model.ControlledShutdownResponse{}}
		endEvent              = &model.End{}

		// ZooKeeper calls.
		readState        = zooKeeperCall(model.OpGet, statePath)
		writeState       = zooKeeperCall(model.OpSet, statePath)
		writeAssignment  = zooKeeperCall(model.OpSet, topicPath)
		createPartition  = zooKeeperCall(model.OpCreate, znode.TopicPartitionPath(orders0))
		createState      = zooKeeperCall(model.OpCreate, statePath)
		deleteTopicZnode = zooKeeperCall(model.OpDelete, topicPath)
		deleteMarker     = zooKeeperCall(model.OpDelete, znode.DeleteTopicPath("orders"))
		deleteOtherTopic = zooKeeperCall(model.OpDelete, znode.TopicPath("clicks"))

		// The writes of reassignments. A reorder is one that only changes the order of the replicas.
		reorderReplicas = writeWithIntent(topicPath, model.Intent{First: orders0, Was: original, Is: reordered})
		finishReorder   = writeWithIntent(topicPath, model.Intent{First: orders0, Was: reordered, Is: reordered})
		bumpEpoch       = writeWithIntent(statePath, model.Intent{First: orders0, RaisesEpoch: true})
		reassignOther   = writeWithIntent(topicPath, model.Intent{First: orders1, Was: original, Is: &reassigned})
		otherStatePath  = znode.TopicPartitionStatePath(orders1)
		bumpOtherEpoch  = writeWithIntent(otherStatePath, model.Intent{First: orders1, RaisesEpoch: true})

		// Elections and transitions.
		electLeader      = &model.Elect{}
		electNobody      = &model.Elect{Verdict: model.Verdict{Leader: model.NoLeader}}
		partitionOnline  = &model.MovePartition{To: model.OnlinePartition}
		partitionRemoved = &model.MovePartition{To: model.NonExistentPartition}
		rejectOnline     = &model.RefusePartition{To: model.OnlinePartition}
		replicaOffline   = &model.MoveReplica{To: model.OfflineReplica}
		startDeletion    = &model.MoveReplica{To: model.ReplicaDeletionStarted}
		rejectOffline    = &model.RefuseReplica{To: model.OfflineReplica}
	)

	return []phaseCase{
		// An election's phase holds its write, and the partitions that go online or find no leader.
		{
			name:   "election",
			leadIn: []model.Step{openBatch, readState, electLeader, electLeader},
			phases: [][]model.Step{
				{writeState, rejectOnline, partitionOnline, closeBatch, sendRequest, sendRequest, endEvent},
			},
		},
		{
			name:   "no candidate",
			leadIn: []model.Step{openBatch, readState, electLeader},
			phases: [][]model.Step{
				{rejectOnline, closeBatch},
			},
		},
		{
			name:   "retried election",
			leadIn: []model.Step{openBatch, readState, electLeader},
			phases: [][]model.Step{
				{writeState, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
			},
		},
		{
			name:   "new partitions, then an election",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{createPartition, createState, partitionOnline, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
			},
		},

		// Replicas go offline one broker at a time, so writes may alternate with transitions. A write
		// that directly follows another is a retry, and begins a phase.
		{
			name:   "one broker after another",
			leadIn: []model.Step{openBatch, readState},
			phases: [][]model.Step{
				{
					writeState, replicaOffline, replicaOffline, // the first broker
					readState, writeState, replicaOffline, // the second broker
					closeBatch, sendRequest,
				},
			},
		},
		{
			name:   "first broker needs no write",
			leadIn: []model.Step{openBatch, readState},
			phases: [][]model.Step{
				{replicaOffline, readState, writeState, replicaOffline, closeBatch, sendRequest},
			},
		},
		{
			name:   "retried ISR write",
			leadIn: []model.Step{openBatch, readState},
			phases: [][]model.Step{
				{writeState, readState},
				{writeState, replicaOffline, closeBatch, sendRequest},
			},
		},
		{
			name:   "unexpected rejection",
			leadIn: []model.Step{openBatch, readState},
			phases: [][]model.Step{
				{writeState},
				{rejectOffline},
				{replicaOffline, closeBatch, sendRequest},
			},
		},

		// Requests end the phase that they announce. Anything else after them begins a new one.
		{
			// Rejections have nothing to announce, so the request is about something else.
			name:   "requests after only rejections",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{rejectOffline, rejectOffline, closeBatch},
				{sendRequest},
			},
		},
		{
			// A batch of the controller's own belongs to the phase of a lone write to a state znode, and so do
			// its requests. After any other write, such a batch ends the phase, so its request begins a new one.
			name:   "new leader epoch",
			leadIn: []model.Step{readState},
			phases: [][]model.Step{
				{writeState, openControllerBatch, closeBatch, sendRequest, replyToAlterPartition},
				{writeAssignment, openControllerBatch, closeBatch},
				{sendRequest},
			},
		},
		{
			name:   "write after the requests",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{replicaOffline, closeBatch, sendRequest},
				{writeState},
			},
		},
		{
			// This response changes something, because the broker stops when it arrives.
			name:   "controlled shutdown",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{replicaOffline, closeBatch, sendRequest},
				{replyToShutdown},
			},
		},

		// Each stage of a topic deletion is a phase.
		{
			name:   "two batches of one kind",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{startDeletion, closeBatch, openBatch},
				{startDeletion, closeBatch, sendRequest},
			},
		},
		{
			// The requests of the first openControllerBatch tell the brokers about the removal, so they belong
			// to its phase. The second openControllerBatch ends that phase.
			name:   "removed partitions are announced",
			leadIn: []model.Step{openBatch},
			phases: [][]model.Step{
				{
					partitionRemoved, partitionRemoved, closeBatch,
					openControllerBatch, closeBatch, sendRequest, sendRequest,
					openControllerBatch, closeBatch,
				},
				{sendRequest},
			},
		},
		{
			name: "znodes of one topic",
			phases: [][]model.Step{
				{deleteTopicZnode, readState, deleteTopicZnode, deleteMarker},
				{deleteOtherTopic},
			},
		},

		// One phase holds all the reorders of an event, with their batches, unless other work intervenes.
		{
			name: "reorders of one event",
			phases: [][]model.Step{
				{
					reorderReplicas, readState, bumpEpoch, openControllerBatch, closeBatch, sendRequest,
					finishReorder, openControllerBatch, closeBatch, sendRequest,
					reorderReplicas, bumpEpoch, // a second reorder
					endEvent,
				},
				{reorderReplicas},
			},
		},
		{
			name: "reorder without a leader",
			phases: [][]model.Step{
				{
					reorderReplicas, openBatch, readState, electNobody, rejectOnline, closeBatch,
					finishReorder, openControllerBatch, closeBatch, sendRequest,
					reorderReplicas, // a second reorder
				},
			},
		},
		{
			name: "reorder with an election",
			phases: [][]model.Step{
				{reorderReplicas, openBatch, readState, electLeader},
				{writeState, partitionOnline, closeBatch, sendRequest},
				{finishReorder},
			},
		},
		{
			name: "other work after a reorder",
			phases: [][]model.Step{
				{reorderReplicas, bumpEpoch},
				{reassignOther},
				{reorderReplicas},
				{bumpOtherEpoch},
			},
		},

		{
			// Without batches, the boundaries follow from the kinds of work alone.
			name:   "observed controller shows no batches",
			leadIn: []model.Step{electLeader},
			phases: [][]model.Step{
				{writeState, partitionOnline},
				{writeState, replicaOffline, sendRequest},
				{startDeletion, sendRequest},
			},
		},
	}
}

func zooKeeperCall(kind model.OpKind, path string) model.Step {
	return &model.Call{Ops: []model.Op{{Kind: kind, Path: path}}}
}

func writeWithIntent(path string, intent model.Intent) model.Step {
	return &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: path}}, Intent: &intent}
}
