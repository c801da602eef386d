package state

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests replay histories like those in losses_forgotten_test.go. In each, t-0 ends up without a leader, and
// with only broker 2, which is down, in its ISR.

func broker2DiesLastInSync(tree *testTree) {
	tree.killBroker(2)
	tree.noteChildChange(znode.BrokerIDsPath)
	tree.setStateAtEpoch("t", 3, model.NoLeader, "2")
	tree.setStateAtEpoch("u", 2, 1, "1")
}

func brokerStarts(id int32) treeChange {
	return func(tree *testTree) {
		tree.registerBroker(id)
		tree.Znodes.Edit(znode.BrokerIDsPath).Pzxid = tree.lastZxid
	}
}

// brokersReportSizes queries the brokers. Those in sizes have a log of that many bytes for t-0.
func brokersReportSizes(sizes map[int32]int64) treeChange {
	return func(tree *testTree) {
		tree.queryBrokers()
		for id, bytes := range sizes {
			tree.answer(id).Logs = map[string][]Log{"t": {{Bytes: bytes}}}
		}
	}
}

func brokersForgetT0(tree *testTree) {
	tree.Brokers.ControllerEpoch = 1
	observed := Observed{Topic: "t", Version: 3}
	tree.Brokers.Disputes = []ReportedPartition{{Observed: observed, Missing: true}}
}

// withMoreOfflineTopics creates topics on brokers 2 and 3 before a history, and takes them offline after it.
func withMoreOfflineTopics(count int, history treeChange) treeChange {
	return func(tree *testTree) {
		for i := range count {
			tree.assign(fmt.Sprint("w", i), `"0":[2,3]`)
			tree.Znodes.Edit(znode.TopicsPath).Pzxid = tree.lastZxid
			tree.setStateAtEpoch(fmt.Sprint("w", i), 0, 2, "2,3")
		}

		history(tree)

		for i := range count {
			tree.setStateAtEpoch(fmt.Sprint("w", i), 2, model.NoLeader, "2")
		}
	}
}

func TestDoubtfulOutages(t *testing.T) {
	var (
		outage     = inOrder(broker3Dies, broker2DiesLastInSync)
		forgotten  = inOrder(requestIsRemoved, controllerChanges)
		hasRecords = brokersReportSizes(map[int32]int64{1: 10})
		isEmpty    = brokersReportSizes(map[int32]int64{1: 0})
	)
	addPartitionLedSinceBefore := func(tree *testTree) {
		tree.assign("t", `"0":[1,2,3],"1":[1]`)
		tree.put(znode.TopicPartitionStatePath(model.TP("t", 1)),
			`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)
	}

	tests := []struct {
		name    string
		history treeChange
		want    string
	}{
		{"an ordinary outage", inOrder(topicIsCreated, outage, controllerChanges, isEmpty), "[]"},
		{"a topic was deleted before it", inOrder(topicIsDeleted, forgotten, outage, isEmpty), "[]"},
		{"a topic was deleted during it", inOrder(outage, topicIsDeleted, forgotten, hasRecords), "[]"},

		{"during the outage, and no topic was deleted", inOrder(topicIsDeleted, outage, forgotten, hasRecords), "[t]"},
		{"during the outage, and a replica is empty", inOrder(outage, topicIsDeleted, forgotten, isEmpty), "[t]"},
		{"during the outage, and a replica has been up all along", inOrder(outage, topicIsDeleted, forgotten), "[t]"},
		{"no topic was deleted", inOrder(topicIsCreated, forgotten, outage, hasRecords), "[t]"},
		{
			"no topic was deleted, but that fits too many",
			withMoreOfflineTopics(maxTopicsOnOneSign, inOrder(forgotten, outage, hasRecords)), "[]",
		},

		{"a registered broker may have hung", inOrder(topicIsCreated, broker2DiesLastInSync, forgotten), "[t]"},
		{"none has, as their logs show", inOrder(topicIsCreated, broker2DiesLastInSync, forgotten, isEmpty), "[]"},

		{"broker 3 is back", inOrder(topicIsCreated, outage, forgotten, brokerStarts(3)), "[t]"},
		{
			"broker 3 is back with records",
			inOrder(topicIsCreated, outage, forgotten, brokerStarts(3), brokersReportSizes(map[int32]int64{3: 10})), "[t]",
		},
		{"no other replica has records", inOrder(topicIsCreated, outage, forgotten, brokerStarts(3), isEmpty), "[]"},
		{"the in-sync replica is back", inOrder(topicIsCreated, outage, forgotten, brokerStarts(2)), "[]"},
		{"another partition kept its leader", inOrder(topicIsCreated, addPartitionLedSinceBefore, outage, forgotten), "[]"},
		{"it is being deleted", inOrder(topicIsCreated, outage, requestIsMadeFor("t"), forgotten), "[]"},

		{"the controller remains", inOrder(topicIsCreated, outage, requestIsRemoved), "[t]"},
		{"it remains, and the brokers know t", inOrder(topicIsCreated, outage, requestIsRemoved, isEmpty), "[]"},
		{"it remains, and they don't", inOrder(topicIsCreated, outage, requestIsRemoved, isEmpty, brokersForgetT0), "[t]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tt.history(tree)

			checkEqual(t, "doubtful topics", fmt.Sprint(DoubtfulOutages(tree.Snapshot, tree.cluster())), tt.want)
		})
	}
}

func TestLiveHoldersAreTheReplicasThatHaveNotShownAnEmptyLog(t *testing.T) {
	only3HasRecords := brokersReportSizes(map[int32]int64{1: 0, 3: 10})
	bothHaveRecords := brokersReportSizes(map[int32]int64{1: 10, 3: 10})
	broker1IsSilent := func(tree *testTree) { tree.answer(1).Contact = Silent }
	broker1HasFailedDir := func(tree *testTree) { tree.answer(1).Dirs[0].Failed = true }

	tests := []struct {
		name    string
		history treeChange
		want    string
	}{
		{"broker 3 has records", only3HasRecords, "[3]"},
		{"broker 1 is silent too", inOrder(only3HasRecords, broker1IsSilent), "[1 3]"},
		{"both may yet delete them", inOrder(requestIsMadeFor("t"), bothHaveRecords), "[]"},
		{"only broker 1 has obeyed", inOrder(requestIsMadeFor("t"), only3HasRecords), "[3]"},
		{"broker 1 can't obey", inOrder(requestIsMadeFor("t"), bothHaveRecords, broker1IsSilent), "[1]"},
		{"broker 1 has a failed directory", inOrder(requestIsMadeFor("t"), bothHaveRecords, broker1HasFailedDir), "[1]"},
		{"brokers were not queried", nil, "[]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(broker2DiesLastInSync, tt.history)

			checkEqual(t, "holders", fmt.Sprint(s.LiveHolders(t0)), tt.want)
		})
	}
}
