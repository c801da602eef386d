package model

// A phase is the group of steps that the debugger runs for one keypress. The general rules are:
//
//   - A phase begins with a step that changes something. Reading, deciding an election, and opening or
//     closing a batch of requests change nothing.
//   - A phase does one kind of work, and then sends the requests that tell the brokers about it.
//   - Deciding an election or opening a new batch ends the phase, so the next change begins another.

// A phaseCase is a sequence of steps, grouped into the phases that the history must find in it.
// TestPhaseBoundaries (history_phase_test.go) appends the steps in order. The first step of each group
// must begin a phase, and no other step may.
type phaseCase struct {
	name   string
	leadIn []Step // the steps before the first phase, which change nothing
	phases [][]Step
}

func phaseCases() []phaseCase {
	orders0 := TP("orders", 0)
	orders1 := TP("orders", 1)
	topicPath := TopicPath("orders")
	statePath := TopicPartitionStatePath(orders0)
	original := &ReplicaAssignment{Replicas: []int32{1, 2}}
	reordered := &ReplicaAssignment{Replicas: []int32{2, 1}}
	reassigned := original.ReassignTo([]int32{1, 3})

	var (
		// Request batches, requests and responses. A batch collects requests to brokers. It is opened by
		// a state machine, or by the controller itself.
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

	return []phaseCase{
		// An election's phase holds its write, and the partitions that go online or find no leader.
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

		// Replicas go offline one broker at a time, so writes may alternate with transitions. A write
		// that directly follows another is a retry, and begins a phase.
		{
			name:   "one broker after another",
			leadIn: []Step{openBatch, readState},
			phases: [][]Step{
				{
					writeState, replicaOffline, replicaOffline, // the first broker
					readState, writeState, replicaOffline, // the second broker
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

		// Requests end the phase that they announce. Anything else after them begins a new one.
		{
			// Rejections have nothing to announce, so the request is about something else.
			name:   "requests after only rejections",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{rejectOffline, rejectOffline, closeBatch},
				{sendRequest},
			},
		},
		{
			// A batch of the controller's own belongs to the phase of a lone write to a state znode, and so do
			// its requests. After any other write, such a batch ends the phase, so its request begins a new one.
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
			// This response changes something, because the broker stops when it arrives.
			name:   "controlled shutdown",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{replicaOffline, closeBatch, sendRequest},
				{replyToShutdown},
			},
		},

		// Each stage of a topic deletion is a phase.
		{
			name:   "two batches of one kind",
			leadIn: []Step{openBatch},
			phases: [][]Step{
				{startDeletion, closeBatch, openBatch},
				{startDeletion, closeBatch, sendRequest},
			},
		},
		{
			// The requests of the first openControllerBatch tell the brokers about the removal, so they belong
			// to its phase. The second openControllerBatch ends that phase.
			name:   "removed partitions are announced",
			leadIn: []Step{openBatch},
			phases: [][]Step{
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
			phases: [][]Step{
				{deleteTopicZnode, readState, deleteTopicZnode, deleteMarker},
				{deleteOtherTopic},
			},
		},

		// One phase holds all the reorders of an event, with their batches, unless other work intervenes.
		{
			name: "reorders of one event",
			phases: [][]Step{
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
			phases: [][]Step{
				{
					reorderReplicas, openBatch, readState, electNobody, rejectOnline, closeBatch,
					finishReorder, openControllerBatch, closeBatch, sendRequest,
					reorderReplicas, // a second reorder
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
			// Without batches, the boundaries follow from the kinds of work alone.
			name:   "observed controller shows no batches",
			leadIn: []Step{electLeader},
			phases: [][]Step{
				{writeState, partitionOnline},
				{writeState, replicaOffline, sendRequest},
				{startDeletion, sendRequest},
			},
		},
	}
}

func zooKeeperCall(kind OpKind, path string) Step {
	return &Call{Ops: []Op{{Kind: kind, Path: path}}}
}

func writeWithIntent(path string, intent Intent) Step {
	return &Call{Ops: []Op{{Kind: OpSet, Path: path}}, Intent: &intent}
}
