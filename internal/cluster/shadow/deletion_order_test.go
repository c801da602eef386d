package shadow

// A watch reports a znode's removal at once, but any other change only when the znode has been read.
// So the tracker may see a fast topic deletion out of order, or miss parts of it. These tests check
// that it still reports all the steps. The rig is explained in rig_test.go.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestDeletionIsFollowedIfRequestIsReadLate(t *testing.T) {
	requestPath := model.DeleteTopicPath("t")
	tests := []struct {
		name          string
		requestIsRead bool
	}{
		{name: "request is never read", requestIsRead: false},
		{name: "request is read after the topic has gone", requestIsRead: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := newRig(t, 1, 2, 3)
			rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
			rig.attachTracker()

			rig.checkFollows("t is deleted", func() {
				// The whole deletion happens before the watch reads anything.
				rig.watchPaused = true
				rig.requestDeletion("t")
				request := rig.read(requestPath)
				rig.runController()
				rig.watchPaused = false

				// The tracker gets the topic's changes first, and the request's removal last.
				rig.unreadPaths = slices.DeleteFunc(rig.unreadPaths, func(path string) bool { return path == requestPath })
				rig.deliverChanges()
				if tt.requestIsRead {
					rig.feed(Update{Znode: request})
				}
				rig.unreadPaths = []string{requestPath} // delivered while checkFollows lets the cluster settle
			})
		})
	}
}

// The tracker may see a blocked deletion finish before it sees the broker's return that unblocked it.
func TestDeletionIsFollowedIfBrokerReturnIsReadLate(t *testing.T) {
	for seed := range uint64(rounds.Of(50, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			rig := newRig(t, 1, 2, 3)
			topics := []string{"a", "b", "c"}
			for _, topic := range topics {
				rig.createTopic(topic, randomPrefix(random, [][]int32{{1, 2, 3}, {3, 2}, {3}})...)
			}
			rig.attachTracker()

			rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })
			for _, topic := range randomPrefix(random, topics) {
				rig.checkFollows("a deletion waits for broker 3", func() { rig.requestDeletion(topic) })
			}

			watch := startUnorderedWatch(rig, random)
			rig.checkFollows("broker 3 returns", func() {
				rig.startBroker(3)
				rig.runController()
				watch.readAll()
				rig.feed(watch.updates...)
			})
		})
	}
}

func TestDeletionHasAllStepsHoweverLateItIsSeen(t *testing.T) {
	for seed := range uint64(rounds.Of(100, 2000)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			rig := newRig(t, 1, 2, 3)
			assignment := randomPrefix(random, [][]int32{{1, 2, 3}, {2, 3}, {3}})
			rig.createTopic("t", assignment...)
			rig.attachTracker()
			watch := startUnorderedWatch(rig, random)

			deleteWithRandomComplications(rig, random, "t")
			watch.deliverWithPauses()

			checkPartitionsDeleted(t, rig.output.Records, assignment)
			checkReplicasDeleted(t, rig.output.Records, assignment)
			if t.Failed() {
				for _, record := range rig.output.Records {
					t.Log(record.At, record.Step)
				}
			}
		})
	}
}

// randomPrefix returns the first elements of list, at least one.
func randomPrefix[T any](random *rand.Rand, list []T) []T { return list[:1+random.IntN(len(list))] }

// deleteWithRandomComplications runs a topic's deletion to its end. Sometimes the deletion has to wait
// for broker 3, possibly across a controller failover. Sometimes the topic is recreated at once.
func deleteWithRandomComplications(rig *testRig, random *rand.Rand, topic string) {
	blocked := random.IntN(3) == 0
	if blocked {
		rig.killBroker(3)
		rig.runController()
	}

	rig.requestDeletion(topic)
	rig.runController()

	if blocked {
		if random.IntN(2) == 0 {
			rig.remove(model.ControllerPath)
			rig.runController()
		}
		rig.startBroker(3)
		rig.runController()
	}

	if random.IntN(4) == 0 {
		rig.createTopic(topic, []int32{1})
		rig.runController()
	}
}

// checkPartitionsDeleted checks that all partition transitions are valid, and that each partition of
// topic t reaches NonExistentPartition.
func checkPartitionsDeleted(t *testing.T, records []model.Record, assignment [][]int32) {
	t.Helper()
	deleted := map[model.TopicPartition]bool{}
	for _, record := range records {
		move, ok := record.Step.(*model.MovePartition)
		if !ok {
			continue
		}
		if !model.PartitionGraph.Allows(move.From, move.To) {
			t.Errorf("invalid transition: %s", move)
		}
		if move.To == model.NonExistentPartition {
			deleted[move.TopicPartition] = true
		}
	}

	for n := range assignment {
		if tp := model.TP("t", int32(n)); !deleted[tp] {
			t.Errorf("%s never reaches NonExistentPartition", tp)
		}
	}
}

// checkReplicasDeleted checks that all replica transitions are valid, and that each replica of topic t
// passes through the stages of a deletion in order and is removed only once.
func checkReplicasDeleted(t *testing.T, records []model.Record, assignment [][]int32) {
	t.Helper()
	stages := []model.ReplicaState{
		model.OfflineReplica,
		model.ReplicaDeletionStarted,
		model.ReplicaDeletionSuccessful,
		model.NonExistentReplica,
	}

	stagesReached := map[model.Replica]int{}
	for _, record := range records {
		move, ok := record.Step.(*model.MoveReplica)
		if !ok {
			continue
		}
		if !model.ReplicaGraph.Allows(move.From, move.To) {
			t.Errorf("invalid transition: %s", move)
		}

		reached := stagesReached[move.Replica]
		if reached == 0 && move.From == model.OfflineReplica {
			reached++ // it has been offline since before the deletion
		}
		switch {
		case reached < len(stages) && move.To == stages[reached]:
			reached++
		case reached == len(stages) && move.To == model.NonExistentReplica:
			t.Errorf("repeated transition: %s", move)
		}
		stagesReached[move.Replica] = reached
	}

	for n, brokers := range assignment {
		for _, broker := range brokers {
			replica := model.Replica{TopicPartition: model.TP("t", int32(n)), Broker: broker}
			if reached := stagesReached[replica]; reached < len(stages) {
				t.Errorf("%s never reaches %s", replica, stages[reached])
			}
		}
	}
}

// An unorderedWatch collects updates for the tracker. It adds a removal at once, and any other change
// when it gets around to reading the znode. A znode that is removed before then is never read.
type unorderedWatch struct {
	rig     *testRig
	random  *rand.Rand
	unread  []string
	updates []Update
}

// startUnorderedWatch replaces the rig's watch with one that reads znodes at random, between the
// controller's steps.
func startUnorderedWatch(rig *testRig, random *rand.Rand) *unorderedWatch {
	w := &unorderedWatch{rig: rig, random: random}
	rig.watchPaused = true
	rig.watch(w)

	stepsPerRead := 1 << random.IntN(9) // on average
	rig.pauseControllerIf = func() bool {
		if len(w.unread) > 0 && random.IntN(stepsPerRead) == 0 {
			w.read(random.IntN(len(w.unread)))
		}
		return false // this hook only serves to run between the steps
	}
	return w
}

// Notify implements server.Watcher.
func (w *unorderedWatch) Notify(e server.Event) {
	w.unread = slices.DeleteFunc(w.unread, func(path string) bool { return path == e.Path })
	if e.Type == model.NodeDeleted {
		w.updates = append(w.updates, Update{Znode: model.Znode{Path: e.Path, Missing: true}})
	} else {
		w.unread = append(w.unread, e.Path)
	}
}

// read turns w.unread[i] into an update.
func (w *unorderedWatch) read(i int) {
	w.updates = append(w.updates, Update{Znode: w.rig.read(w.unread[i])})
	w.unread = slices.Delete(w.unread, i, i+1)
}

func (w *unorderedWatch) readAll() {
	for len(w.unread) > 0 {
		w.read(0)
	}
}

// deliverWithPauses feeds all updates to the tracker, with random pauses, and lets it settle.
func (w *unorderedWatch) deliverWithPauses() {
	w.readAll()
	updatesPerPause := 1 + w.random.IntN(12) // on average
	for _, update := range w.updates {
		w.rig.feed(update)
		if w.random.IntN(updatesPerPause) == 0 {
			w.rig.elapse(pickOne[int64](w.random, 20, 140, 500, 6_000, 20_000))
		}
	}
	w.rig.elapse(20_000)
}
