package rules

// BlockersOf works out a topic deletion's blockers, which are what it is waiting for. It uses both the
// znodes and the controller's in-memory state. These tests take the two from a controllerRig
// (controller_rig_test.go): a controller that runs step by step, with simulated brokers.
// The topic being deleted is always t.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// deletionZnodes returns a cluster with the brokers' registrations, topic t and its deletion request.
func (r *controllerRig) deletionZnodes() *state.Cluster {
	cluster := newCluster()
	for id := range r.sessions {
		cluster.Apply(r.readZnode(znode.BrokerIDPath(id)))
	}
	cluster.Apply(r.readZnode(znode.TopicPath("t")))
	cluster.Apply(r.readZnode(znode.DeleteTopicPath("t")))
	return cluster
}

// currentFrame returns the controller's in-memory state, with its current and queued events.
func (r *controllerRig) currentFrame() *frame.Frame {
	const maxEvents = 100
	memory := r.memory()
	f := &frame.Frame{View: memory.View, Controller: memory.Controller, Event: r.engine.Current()}
	f.Queue, f.QueueLen = r.engine.Queue(maxEvents)
	return f
}

// queuePendingInputs puts all watch notifications and responses into the controller's event queue.
// The controller doesn't handle them yet.
func (r *controllerRig) queuePendingInputs() {
	for input, ok := r.world.Next(); ok; input, ok = r.world.Next() {
		r.engine.Accept(input)
	}
}

// reportFailedLogDir tells the controller that a broker has its replica of tp in a failed log directory.
// A broker does that by an error in its response to LeaderAndIsr.
func (r *controllerRig) reportFailedLogDir(broker int32, tp model.TopicPartition) {
	storageError := model.PartitionError{TopicPartition: tp, Error: model.ErrKafkaStorageError}
	r.world.Push(&model.Responded{
		Broker:   broker,
		Request:  &model.LeaderAndIsrRequest{},
		Response: model.ControlResponse{Partitions: []model.PartitionError{storageError}},
	})
	r.run()
}

// noEarlierBlockers is the last argument of BlockersOf if there is no earlier result to build on.
var noEarlierBlockers Blockers

// currentBlockers returns the blockers of each deletion, by topic.
func (r *controllerRig) currentBlockers() Blockers {
	return BlockersOf(r.deletionZnodes(), r.currentFrame(), noEarlierBlockers)
}

// Broker 2 dies after the first step of a deletion, then in a new cluster after the second, and so on.
// Each time, the controller must finish the deletion if, and only if, BlockersOf has found no blockers.
func TestBlockersPredictWhetherDeletionFinishes(t *testing.T) {
	var sawBlocked, sawUnblocked bool
	for _, broker2Response := range []model.KafkaError{model.ErrNone, model.ErrUnknownServerError} {
		for steps := 1; ; steps++ {
			rig, underWay := startDeletionForSteps(t, steps, broker2Response)
			if !underWay {
				break // every step has been tried
			}
			rig.store.Expire(rig.sessions[2]) // broker 2 dies
			rig.queuePendingInputs()

			blockers := rig.currentBlockers()["t"].list
			rig.run()

			predictedStuck := len(blockers) > 0
			stuck := rig.exists(znode.DeleteTopicPath("t"))
			if stuck != predictedStuck {
				t.Errorf("broker 2 responds %v and dies after %d steps: got blockers %v, but the deletion is stuck: %t",
					broker2Response, steps, blockers, stuck)
			}
			if predictedStuck {
				sawBlocked = true
			} else {
				sawUnblocked = true
			}
		}
	}

	checkEqual(t, "some deletion was blocked", sawBlocked, true)
	checkEqual(t, "some deletion was not blocked", sawUnblocked, true)
}

// startDeletionForSteps requests the deletion of t in a new cluster, and lets the controller take that many
// steps. underWay is false if the controller has run out of steps, or has already removed the topic.
func startDeletionForSteps(t *testing.T, steps int, broker2Response model.KafkaError) (rig *controllerRig, underWay bool) {
	rig = newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	rig.deletionError[2] = broker2Response
	rig.createZnode(znode.DeleteTopicPath("t"), nil)

	var lastStep model.Step
	for range steps {
		lastStep = rig.step()
	}
	return rig, lastStep != nil && rig.exists(znode.TopicPath("t"))
}

// Broker 3 dies only after deleting its replica, so it blocks nothing. That must not hide the failed
// log directory of broker 2, which has not deleted its own.
func TestDeletionPastDeadBrokerStillWaitsForFailedLogDir(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	rig.holdsResponse[2] = true // broker 2 doesn't confirm the deletion
	rig.deleteTopic("t")
	rig.killBroker(3)
	rig.reportFailedLogDir(2, model.TP("t", 0))

	blockers := rig.currentBlockers()

	checker := rig.checker().WithBlockers(blockers)
	explanation := mustExplain(t, checker, model.TopicSubject, "t")
	checkList(t, "BlockedBy", explanation.BlockedBy, failedLogDirCauseID(2))
}

// Broker 2 is named long before model.SilentAfter, but doesn't count as a blocker until then.
func TestDeletionNamesAwaitedBrokerAtOnce(t *testing.T) {
	rig := newControllerRig(t, 1, 2)
	rig.createTopic("t", 1, 2)
	rig.holdsResponse[2] = true
	rig.deleteTopic("t")

	const sentAt = 1000
	shown := rig.currentFrame()
	shown.Now = sentAt
	shown.Channels = []model.Channel{
		{Broker: 1, Connected: true, Depth: 1, HeadSince: sentAt}, // a request about something else
		{Broker: 2, Connected: true, Depth: 1, HeadSince: sentAt},
	}

	blockers := BlockersOf(rig.deletionZnodes(), shown, noEarlierBlockers)

	checkList(t, "awaited brokers", blockers["t"].yetToRespond, 2)
	checkEqual(t, "blockers", len(blockers["t"].list), 0)
	explanation := mustExplain(t, rig.checker().WithBlockers(blockers), model.TopicSubject, "t")
	checkFound(t, explanation, false)
	texttest.CheckInOrder(t, explanation.Answer, "waiting for broker 2 to respond")
}

// The controller keeps a deletion queued after its request is removed, and finishes it when the dead
// broker returns. The znodes look like any other outage, whose remedy is to start that broker. So that
// remedy must query the brokers first, and any other plan to start it must warn that records will be lost.
func TestStartingBrokerOfWithdrawnDeletionLosesRecords(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	rig.killBroker(3)
	rig.deleteTopic("t")

	// In the znodes, the request is gone, and t-0 is offline with only broker 3 in its ISR.
	offline := model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{3}}
	cluster := rig.deletionZnodes()
	cluster.Apply(model.Znode{Path: znode.DeleteTopicPath("t"), Missing: true})
	cluster.Apply(model.Znode{
		Path: znode.TopicPartitionStatePath(model.TP("t", 0)),
		Data: znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: offline}),
	})
	checker := OfCluster(cluster).WithBlockers(BlockersOf(cluster, rig.currentFrame(), noEarlierBlockers))
	checkList(t, "brokers whose start awaits a query", checker.startSafely([]int32{3}).postponedStarts, 3)

	// This adds the harm of any deletion that the plan would let the controller finish.
	plan := checker.withQueuedDeletionPrecautions(start(3))

	if plan.harm < finding.LosesRecords {
		t.Errorf("%s: got harm %d, want at least LosesRecords (%d)", plan.Sentence(), plan.harm, finding.LosesRecords)
	}
}

// The znodes show a broker's return before the controller has handled it. Although the controller still
// takes the broker for dead, it no longer counts as a blocker.
func TestDeletionIsNotStuckWhileItsBrokerRegisters(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	registration := rig.readZnode(znode.BrokerIDPath(3))
	rig.killBroker(3)
	rig.deleteTopic("t")

	cluster := rig.deletionZnodes()
	whileDown := BlockersOf(cluster, rig.currentFrame(), noEarlierBlockers)
	cluster.Apply(registration)
	afterReturn := BlockersOf(cluster, rig.currentFrame(), whileDown)

	checkEqual(t, "blockers while broker 3 is down", len(whileDown["t"].list), 1)
	checkEqual(t, "blockers once it has registered", len(afterReturn["t"].list), 0)
}

// A reassignment doesn't block a deletion that has already begun. But if such a deletion is overdue,
// something unseen must be blocking it. The request's age comes from its znode's ctime, which is 0 if unknown.
func TestRequestOfUnknownAgeIsNotOverdue(t *testing.T) {
	const (
		hour        = 3_600_000 // in milliseconds
		now         = 2 * hour
		reassigning = `{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`
	)
	tests := []struct {
		name         string
		requestCtime int64
		wantBlockers int
	}{
		{name: "unknown age", requestCtime: 0, wantBlockers: 0},
		{name: "an hour old", requestCtime: now - hour, wantBlockers: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newControllerRig(t, 1, 2).deletionZnodes()
			cluster.Apply(persistentZnode(znode.TopicPath("t"), reassigning))
			cluster.Apply(model.Znode{Path: znode.DeleteTopicPath("t"), Stat: model.Stat{Ctime: tt.requestCtime}})

			blockers := OfCluster(cluster).blockersOnceBegun("t", now)

			checkEqual(t, "blockers", len(blockers), tt.wantBlockers)
		})
	}
}
