package state

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests replay histories on a testTree (see fixture_test.go), one write at a time, and check whether the order
// of the writes suggests that a deletion has emptied t. Broker 3 is the one that goes down.

// noteChildChange gives a parent the next zxid as its Pzxid, as ZooKeeper does when a child comes or goes.
func (tree *testTree) noteChildChange(parent string) {
	tree.Znodes.Edit(parent).Pzxid = tree.nextStat().Czxid
}

// setStateAtEpoch writes the state of a topic's partition 0 as a controller does: the version rises with the epoch.
func (tree *testTree) setStateAtEpoch(topic string, leaderEpoch, leader int32, isr string) {
	const format = `{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":%d,"isr":[%s]}`
	path := znode.TopicPartitionStatePath(model.TP(topic, 0))
	tree.put(path, fmt.Sprintf(format, leader, leaderEpoch, isr))
	tree.Znodes.Edit(path).Version = leaderEpoch
}

// The events of a history.

func topicIsCreated(tree *testTree) {
	tree.assign("v", `"0":[1]`)
	tree.Znodes.Edit(znode.TopicsPath).Pzxid = tree.lastZxid
}

func topicIsDeleted(tree *testTree) { tree.noteChildChange(znode.TopicsPath) }

func requestIsRemoved(tree *testTree) { tree.noteChildChange(znode.DeleteTopicsPath) }

func requestIsMadeFor(topic string) treeChange {
	return func(tree *testTree) {
		tree.markForDeletion(topic)
		tree.Znodes.Edit(znode.DeleteTopicsPath).Pzxid = tree.lastZxid
	}
}

func broker3Dies(tree *testTree) {
	tree.killBroker(3)
	tree.noteChildChange(znode.BrokerIDsPath)
	tree.setStateAtEpoch("t", 1, 1, "1,2")
	tree.setStateAtEpoch("u", 1, 1, "1,2")
}

func broker2Restarts(tree *testTree) {
	tree.registerBroker(2)
	tree.Znodes.Edit(znode.BrokerIDsPath).Pzxid = tree.lastZxid
}

func controllerChanges(tree *testTree) { tree.failOver() }

func stateChanges(topic string, leaderEpoch, leader int32, isr string) treeChange {
	return func(tree *testTree) { tree.setStateAtEpoch(topic, leaderEpoch, leader, isr) }
}

// tGetsLeader elects broker 1, which then adds broker 2 to the ISR.
func tGetsLeader(tree *testTree) {
	tree.setStateAtEpoch("t", 3, 1, "1,2")
	tree.Znodes.Edit(t0StatePath).Version++
}

func leaderOfTReportsEnd(end int64) treeChange {
	return func(tree *testTree) {
		tree.queryBrokers()
		tree.answer(1).Logs = map[string][]Log{"t": {{End: end}}}
	}
}

// gainsLedPartition gives a topic a partition 1, for which broker 1 has just been elected.
func gainsLedPartition(topic string) treeChange {
	return func(tree *testTree) {
		path := znode.TopicPartitionStatePath(model.TP(topic, 1))
		tree.assign(topic, `"0":[1,2,3],"1":[1]`)
		tree.put(path, `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":2,"isr":[1]}`)
		tree.Znodes.Edit(path).Version = 2
	}
}

func onlyT0IsEmpty(tree *testTree) {
	tree.queryBrokers()
	tree.answer(1).Logs = map[string][]Log{"t": {{End: 0}, {Partition: 1, End: 10}}}
}

// inOrder combines events into one.
func inOrder(events ...treeChange) treeChange {
	return func(tree *testTree) {
		for _, event := range events {
			event(tree)
		}
	}
}

// suspectedAfter returns the partitions that ForgottenDeletions suspects after a history, each with its holders.
func suspectedAfter(history treeChange) string {
	tree := newTestTree()
	history(tree)

	var suspected string
	for _, loss := range ForgottenDeletions(tree.Snapshot, tree.cluster()) {
		suspected += fmt.Sprint(loss.TopicPartition, loss.Holders)
	}
	return suspected
}

func TestForgottenDeletionNeedsTwoSigns(t *testing.T) {
	var (
		forgotten    = inOrder(requestIsRemoved, controllerChanges, tGetsLeader)
		tIsEmpty     = leaderOfTReportsEnd(0)
		tHasRecords  = leaderOfTReportsEnd(10)
		uIsRewritten = stateChanges("u", 1, 1, "1,2")
	)
	const suspected = "t-0 [3]"

	tests := []struct {
		name    string
		history treeChange
		want    string
	}{
		{
			name:    "during the outage, and no topic was deleted",
			history: inOrder(topicIsDeleted, broker3Dies, forgotten, tHasRecords),
			want:    suspected,
		},
		{
			name:    "a topic was created in between",
			history: inOrder(broker3Dies, topicIsCreated, forgotten),
			want:    suspected,
		},
		{
			name:    "only the list of brokers dates the outage",
			history: inOrder(topicIsDeleted, broker3Dies, forgotten, uIsRewritten),
			want:    suspected,
		},
		{
			name:    "only another topic dates the outage",
			history: inOrder(topicIsDeleted, broker3Dies, forgotten, broker2Restarts),
			want:    suspected,
		},
		{
			name:    "only one partition of another topic dates the outage",
			history: inOrder(topicIsDeleted, broker3Dies, forgotten, broker2Restarts, gainsLedPartition("u")),
			want:    suspected,
		},
		{
			name: "no topic was deleted, and a producer has filled only another partition",
			history: inOrder(topicIsCreated, broker3Dies, forgotten, broker2Restarts, uIsRewritten,
				gainsLedPartition("t"), onlyT0IsEmpty),
			want: suspected,
		},
		{
			name:    "during the outage, and only one partition is empty",
			history: inOrder(broker3Dies, topicIsDeleted, forgotten, gainsLedPartition("t"), onlyT0IsEmpty),
		},
		{
			name:    "during the outage, and the topic is empty",
			history: inOrder(broker3Dies, forgotten, topicIsCreated, tIsEmpty),
			want:    suspected,
		},
		{
			name:    "no topic was deleted, and the topic is empty",
			history: inOrder(topicIsCreated, broker3Dies, forgotten, broker2Restarts, uIsRewritten, tIsEmpty),
			want:    suspected,
		},
		{
			name:    "only during the outage",
			history: inOrder(broker3Dies, topicIsDeleted, forgotten, tHasRecords),
		},
		{
			name:    "a topic may have been deleted before another was created",
			history: inOrder(broker3Dies, forgotten, topicIsCreated),
		},
		{
			name:    "only no topic was deleted",
			history: inOrder(topicIsCreated, requestIsRemoved, controllerChanges, broker3Dies, tGetsLeader),
		},
		{
			name:    "only the topic is empty",
			history: inOrder(topicIsDeleted, requestIsRemoved, controllerChanges, broker3Dies, tGetsLeader, tIsEmpty),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "suspected partitions", suspectedAfter(tt.history), tt.want)
		})
	}
}

// Each history begins with broker 3 dying after the last change to the list of topics, which makes two signs.
func TestForgottenDeletionNeedsAnElectionAfterTheRemoval(t *testing.T) {
	forgotten := inOrder(requestIsRemoved, controllerChanges)
	createPartitionsOfT := func(tree *testTree) { tree.put(znode.TopicPartitionsPath("t"), "") }

	tests := []struct {
		name    string
		history treeChange
		want    string
	}{
		{"it has a new leader", inOrder(forgotten, tGetsLeader), "t-0 [3]"},
		{"it has lost that leader again", inOrder(forgotten, stateChanges("t", 4, model.NoLeader, "1")), "t-0 [3]"},
		{"no request was ever removed", inOrder(controllerChanges, tGetsLeader), ""},
		{"a request was only made", inOrder(requestIsMadeFor("u"), controllerChanges, tGetsLeader), ""},
		{"the controller is the same", inOrder(requestIsRemoved, tGetsLeader), ""},
		{"its state is older", inOrder(tGetsLeader, forgotten), ""},
		{"another partition kept its leader", inOrder(gainsLedPartition("t"), forgotten, tGetsLeader), ""},
		{"it is newer than the removal", inOrder(forgotten, createPartitionsOfT, tGetsLeader), ""},
		{"its leader epoch is too low", inOrder(forgotten, stateChanges("t", 1, 1, "1")), ""},
		{"its leader has added no follower", inOrder(forgotten, stateChanges("t", 3, 1, "1,2")), ""},
		{"it is being deleted", inOrder(requestIsMadeFor("t"), forgotten, tGetsLeader), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			history := inOrder(topicIsCreated, broker3Dies, tt.history)

			checkEqual(t, "suspected partitions", suspectedAfter(history), tt.want)
		})
	}
}

func TestTreeFileKeepsTheSignsOnlyIfTheyLeadToAWarning(t *testing.T) {
	save := func(history treeChange) (*Snapshot, int) {
		tree := newTestTree()
		history(tree)
		file := tree.File()
		return file.Snapshot(), file.lowestFormat(false)
	}
	forgotten := inOrder(broker3Dies, requestIsRemoved, controllerChanges, tGetsLeader, leaderOfTReportsEnd(0))

	saved, format := save(forgotten)
	checkEqual(t, "suspected losses", len(ForgottenDeletions(saved, ClusterOf(saved))), 1)
	checkEqual(t, "format with a warning", format, hungFormat)

	_, format = save(inOrder(topicIsDeleted, requestIsRemoved))
	checkEqual(t, "format after an ordinary deletion", format, firstFormat)
}
