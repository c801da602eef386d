//go:build real

package remedies_test

import (
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the cases of TestRealRemediesSurviveRestarts for damaged or outdated state znodes.
// They run in order on one cluster. Each has a topic of its own, r.topic, which already has records.
// Unless assignment says otherwise, that has one partition on brokers 3, 2 and 1, so broker 3 leads.
//
// r.applyRemedy(phrase, values...) waits until kstate audit offers a remedy that contains the phrase,
// fills its placeholders with the values, and carries it out. proposedBy names the functions in package
// rules that the case exercises. See repairs_test.go.

const malformedState = `{"version":1}`

var stateRepairs = []repairCase{
	{
		// ZooKeeper says that broker 1 leads, but the brokers know that broker 3 does.
		name:       "edited-state",
		proposedBy: []string{"writeReportedState"},
		run: func(r *repairer) {
			r.overwriteZnode(r.statePath(0), r.encodeState(model.LeaderAndIsr{Leader: 1, ISR: []int32{1}}))
			r.applyRemedy("write the brokers' view of the leader and ISR")
		},
	},
	{
		// With an empty ISR, a new controller has nobody to elect.
		name:       "empty-isr",
		proposedBy: []string{"forceElection"},
		run: func(r *repairer) {
			emptyISR := model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 1}
			r.overwriteZnode(r.statePath(0), r.encodeState(emptyISR))
			r.moveController()

			onlyBroker3 := model.LeaderAndIsr{Leader: 3, LeaderEpoch: 2, ISR: []int32{3}}
			r.applyRemedy("make the replica with the most records the only ISR member", r.encodeState(onlyBroker3))
		},
	},
	{
		name:       "broken-states",
		proposedBy: []string{"correctBlockers", "writeLastState"},
		assignment: [][]int32{{3, 2, 1}, {3, 2, 1}},
		run: func(r *repairer) {
			r.overwriteZnode(r.statePath(0), malformedState)
			r.overwriteZnode(r.statePath(1), malformedState)

			// Repair each partition with a different remedy.
			lastState := model.LeaderAndIsr{Leader: 3, LeaderEpoch: 1, ISR: []int32{3, 2, 1}}
			r.applyRemedy("correct "+r.statePath(0), r.encodeState(lastState))
			r.applyRemedy("write its last leader and ISR", r.encodeState(lastState))
		},
	},
	{
		// The operator doesn't know the last state, and deletes the znode instead.
		name:       "given-up-state",
		proposedBy: []string{"removeState"},
		assignment: [][]int32{{3, 2}},
		run: func(r *repairer) {
			r.overwriteZnode(r.statePath(0), malformedState)
			r.applyRemedy("delete " + r.statePath(0))
		},
	},
	{
		// A recreated state znode has a lower leader epoch than the brokers' logs.
		name:       "low-leader-epoch",
		proposedBy: []string{"raiseLeaderEpochs"},
		minVersion: "2.8",
		assignment: [][]int32{{3, 2}},
		run: func(r *repairer) {
			raiseLeaderEpoch(r.Operator, r.topic)
			r.writeRecords()
			time.Sleep(minAgeForRecreatedState)
			r.RemoveTree(znode.ParentPath(r.statePath(0)))

			r.applyRemedy("to clear the old leader epoch")
			waitUntilOtherTopicsAreInSync(r)
			r.applyRemedy("raise the leader epoch")
		},
	},
	{
		// The brokers still serve a topic whose znodes are gone.
		name:       "missing-topic",
		proposedBy: []string{"createZnodesOf"},
		run: func(r *repairer) {
			configData := r.readZnode(znode.TopicConfigPath(r.topic))
			topicData := r.readZnode(znode.TopicPath(r.topic))
			r.RemoveTree(znode.TopicPath(r.topic))
			r.RemoveTree(znode.TopicConfigPath(r.topic))

			const advisedEpoch = 1_000_000 // as the remedy says, so that it is above any in the brokers' logs
			stateData := r.encodeState(model.LeaderAndIsr{Leader: 3, LeaderEpoch: advisedEpoch, ISR: []int32{3, 2, 1}})
			r.applyRemedy("create "+znode.TopicPath(r.topic), configData, topicData, stateData)
		},
	},
	{
		// ZooKeeper is restored from a backup that predates a reassignment.
		name:       "restored",
		proposedBy: []string{"fenceController", "writeMovedReplicas"},
		assignment: [][]int32{{1, 2}},
		run: func(r *repairer) {
			reassignAndRestoreZnodes(r)
			r.applyRemedy("write the brokers' replica lists to")
			r.applyRemedy("so that they accept the restored znodes")
		},
	},
	{
		// A broker stops after the restore, so the controller acts on the outdated znodes.
		name:       "restored-and-changed",
		proposedBy: []string{"writeLargestLog"},
		assignment: [][]int32{{1, 2}},
		run: func(r *repairer) {
			moveControllerOffBroker3(r) // so that stopping it causes no failover
			reassignAndRestoreZnodes(r)
			r.Stop(3)

			r.applyRemedy("which has the largest log")
			r.applyRemedy("so that they accept the restored znodes")
			r.applyRemedy("start broker 3")
		},
	},
}

// waitUntilOtherTopicsAreInSync keeps other topics out of the next remedy, which covers every recreated
// state znode whose partition is out of sync. The case "given-up-state" leaves one, on brokers 2 and 3.
func waitUntilOtherTopicsAreInSync(r *repairer) {
	exceptTopic := r.topic
	wait.For(r.T, "the other topics to be in sync", func() bool {
		return r.InSyncEverywhere(2, exceptTopic) && r.InSyncEverywhere(3, exceptTopic)
	})
}

// moveControllerOffBroker3 repeats the controller election until another broker wins it.
func moveControllerOffBroker3(r *repairer) {
	for r.Cluster.ControllerID() == 3 {
		r.moveController()
	}
}

// reassignAndRestoreZnodes moves the topic to brokers 3 and 2, and then rolls its znodes back, as
// restoring a backup of ZooKeeper would.
func reassignAndRestoreZnodes(r *repairer) {
	oldTopic := r.readZnode(znode.TopicPath(r.topic))
	oldState := r.readZnode(r.statePath(0))

	r.Reassign(r.topic, 3, 2)
	r.AwaitReplicas(r.topic, 3, 2)
	r.writeRecords()
	if r.Jars.Version < "2.7" {
		// The leader announces the ISR change up to 7.5 s later. The controller would then read the
		// state in the middle of the repair, and send it to the brokers.
		// Kafka: ReplicaManager.maybePropagateIsrChanges.
		time.Sleep(10 * time.Second)
	}

	r.overwriteZnode(znode.TopicPath(r.topic), oldTopic)
	r.recreateZnode(r.statePath(0), oldState)
}
