package hold_test

import (
	"kstate/model"
)

// This file has the requests and the states of a cluster that many tests begin with.

var (
	t1 = model.TP("t", 1)
	u0 = model.TP("u", 0)
)

// create adds a topic with one partition, and lets the controller run.
func (r *rig) create(topic string, replicas ...int32) {
	a := model.TopicAssignment{Version: 3, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}}}}
	copy(a.ID[:], topic)
	r.put(model.TopicPath(topic), model.EncodeTopic(a))
	r.run()
}

// mark asks for deletions as somebody other than the operator.
func (r *rig) mark(topics ...string) {
	for _, topic := range topics {
		r.put(model.DeleteTopicPath(topic), nil)
	}
}

func (r *rig) markStepped(topic string) {
	r.OperatorWrites([]string{model.DeleteTopicPath(topic)}, true)
	r.mark(topic)
}

func (r *rig) elect(id uint64, kind model.ElectionType, partitions ...model.TopicPartition) {
	r.ask(id, &model.ElectLeaders{Type: kind, Partitions: partitions})
}

func (r *rig) electByZnode() {
	r.put(model.PreferredReplicaElectionPath, []byte(`{"version":1,"partitions":[{"topic":"t","partition":0}]}`))
}

func (r *rig) moveByZnode(target ...int32) {
	r.put(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: t0, Replicas: target}}))
}

func moveTo(tp model.TopicPartition, target ...int32) model.ReassignmentTarget {
	return model.ReassignmentTarget{TopicPartition: tp, Target: target}
}

func (r *rig) moveAll(id uint64, targets ...model.ReassignmentTarget) {
	r.ask(id, &model.AlterPartitionReassignments{Partitions: targets})
}

// preferFollower makes broker 2 the preferred replica of t-0. Broker 1 still leads.
func (r *rig) preferFollower() {
	r.move(8, 2, 1, 3)
	r.run()
}

// loseISR takes t-0 offline: broker 1 is down, and the others are up but out of sync.
func (r *rig) loseISR() {
	r.isolateLeader()
	r.kill(1)
	r.run()
}

// usurp makes broker 2 the controller.
func (r *rig) usurp() {
	r.put(model.ControllerPath, model.EncodeController(1, 2, 1, -1))
	r.put(model.ControllerEpochPath, model.EncodeControllerEpoch(9))
}

// Each of these leaves the controller with one event to handle.

func askPreferred(r *rig) {
	r.preferFollower()
	r.elect(1, model.PreferredElection, t0)
}

func askPreferredByZnode(r *rig) {
	r.preferFollower()
	r.electByZnode()
}

func askUnclean(r *rig) {
	r.loseISR()
	r.elect(1, model.UncleanElection, t0)
}

func askMove(r *rig)        { r.move(1, 4, 2) }
func askMoveByZnode(r *rig) { r.moveByZnode(4, 2) }
func askDeletion(r *rig)    { r.mark("t") }
func killLeader(r *rig)     { r.kill(1) }

func killLastInSync(r *rig) {
	r.configure(model.UncleanSetting, "true")
	r.isolateLeader()
	r.kill(1)
}

func completeMove(r *rig) {
	r.move(1, 1, 4)
	r.run()
	r.admit(1, 2, 3, 4)
}
