package rules

// BlockersOf works out what a topic deletion is waiting for, from both the znodes and the controller's
// in-memory state. These tests take the two from a controllerRig (controller_rig_test.go), and
// always delete topic t.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// deletionZnodes returns a cluster with the brokers' registrations, topic t and its deletion request.
func (r *controllerRig) deletionZnodes() *state.Cluster {
	cluster := newCluster()
	for id := range r.sessions {
		cluster.Apply(r.readZnode(model.BrokerIDPath(id)))
	}
	cluster.Apply(r.readZnode(model.TopicPath("t")))
	cluster.Apply(r.readZnode(model.DeleteTopicPath("t")))
	return cluster
}

// frame puts all pending inputs into the controller's event queue, and returns a frame that shows it.
func (r *controllerRig) frame() *model.Frame {
	for input, ok := r.world.Next(); ok; input, ok = r.world.Next() {
		r.engine.Accept(input)
	}

	memory := r.memory()
	frame := &model.Frame{View: memory.View, Controller: memory.Controller, Event: r.engine.Current()}
	frame.Queue, frame.QueueLen = r.engine.Queue(100)
	return frame
}

// Broker 2 dies after each step of a deletion in turn. BlockersOf must predict whether the controller
// can still finish the deletion.
func TestBlockersPredictWhetherDeletionFinishes(t *testing.T) {
	requestPath := model.DeleteTopicPath("t")
	predictions := map[bool]int{}
	for _, broker2Response := range []model.KafkaError{model.ErrNone, model.ErrUnknownServerError} {
		for steps := 1; ; steps++ {
			rig := newControllerRig(t, 1, 2, 3)
			rig.createTopic("t", 1, 2, 3)
			rig.deletionError[2] = broker2Response
			rig.createZnode(requestPath, nil)

			var lastStep model.Step
			for range steps {
				lastStep = rig.step()
			}
			if lastStep == nil || !rig.exists(model.TopicPath("t")) {
				break // the deletion has no more steps
			}

			// Broker 2 dies, but the controller has not handled that yet.
			rig.store.Expire(rig.sessions[2])
			blockers := BlockersOf(rig.deletionZnodes(), rig.frame(), nil)["t"].list
			predictsFinish := len(blockers) == 0
			predictions[predictsFinish]++

			rig.run()
			if finished := !rig.exists(requestPath); finished != predictsFinish {
				t.Errorf("broker 2 responds %v and dies after %v: got blockers %v, but finished = %t",
					broker2Response, lastStep, blockers, finished)
			}
		}
	}

	if len(predictions) != 2 {
		t.Errorf("got predictions %v, want both outcomes to occur", predictions)
	}
}

// Broker 3 dies only after deleting its replica, so it blocks nothing. That must not hide the failed
// log directory of broker 2, which has not deleted its own.
func TestDeletionPastDeadBrokerStillWaitsForFailedLogDir(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	rig.holdsResponse[2] = true
	rig.deleteTopic("t")
	rig.killBroker(3)

	storageError := model.PartitionError{TopicPartition: model.TP("t", 0), Error: model.ErrKafkaStorageError}
	rig.world.Push(&model.Responded{
		Broker:   2,
		Request:  &model.LeaderAndIsrRequest{},
		Response: model.ControlResponse{Partitions: []model.PartitionError{storageError}},
	})
	rig.run()

	checker := rig.checker().WithBlockers(BlockersOf(rig.deletionZnodes(), rig.frame(), nil))
	checkList(t, "BlockedBy", mustExplain(t, checker, model.TopicSubject, "t").BlockedBy, logDirRoot(2))
}

// The controller keeps a deletion queued after its request is removed, and finishes it when the dead
// broker returns. The znodes look like any other outage.
func TestStartingBrokerOfWithdrawnDeletionLosesRecords(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	rig.killBroker(3)
	rig.deleteTopic("t")

	offline := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{3}}}
	cluster := rig.deletionZnodes()
	cluster.Apply(model.Znode{Path: model.DeleteTopicPath("t"), Missing: true})
	cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)), Data: model.EncodePartitionState(offline)})
	checker := OfCluster(cluster).WithBlockers(BlockersOf(cluster, rig.frame(), nil))

	plan := checker.withCostOfQueuedDeletions(checker.bringBack([]int32{3}))

	if plan.harm < model.LosesRecords {
		t.Errorf("%s: got harm %d, want at least LosesRecords (%d)", plan.Words(), plan.harm, model.LosesRecords)
	}
}

// The znodes show a broker's return before the controller has handled it.
func TestDeletionIsNotStuckWhileItsBrokerRegisters(t *testing.T) {
	rig := newControllerRig(t, 1, 2, 3)
	rig.createTopic("t", 1, 2, 3)
	registration := rig.readZnode(model.BrokerIDPath(3))
	rig.killBroker(3)
	rig.deleteTopic("t")

	cluster := rig.deletionZnodes()
	whileDown := BlockersOf(cluster, rig.frame(), nil)
	cluster.Apply(registration)
	afterReturn := BlockersOf(cluster, rig.frame(), whileDown)

	checkEqual(t, "blockers while broker 3 is down", len(whileDown["t"].list), 1)
	checkEqual(t, "blockers once it has registered", len(afterReturn["t"].list), 0)
}

// A reassignment doesn't block a deletion that has begun, until the request is overdue.
func TestRequestOfUnknownAgeIsNotOverdue(t *testing.T) {
	const (
		now         = 3_600_000
		reassigning = `{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`
	)
	tests := []struct {
		name         string
		requestCtime int64
		wantBlockers int
	}{
		{name: "unknown age", requestCtime: 0, wantBlockers: 0},
		{name: "an hour old", requestCtime: 1, wantBlockers: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newControllerRig(t, 1, 2).deletionZnodes()
			cluster.Apply(persistentZnode(model.TopicPath("t"), reassigning))
			cluster.Apply(model.Znode{Path: model.DeleteTopicPath("t"), Stat: model.Stat{Ctime: tt.requestCtime}})

			checkEqual(t, "blockers", len(OfCluster(cluster).blockersOnceBegun("t", now)), tt.wantBlockers)
		})
	}
}
