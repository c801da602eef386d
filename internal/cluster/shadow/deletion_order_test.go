package shadow

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model/znode"
)

// A watch reports a znode's removal at once, but any other change only when the znode has been read.
// So the tracker may see a fast topic deletion out of order, or miss parts of it. These tests check
// that it still reports all the steps. The rig is explained in rig_test.go.
// Its checkFollows runs an action, and compares the tracker's transitions with the controller's.
//
// The seeded tests use an unorderedWatch (unordered_watch_test.go). It reads the changed znodes at
// random moments and in random order, and holds the results until the test delivers them.

func TestDeletionIsFollowedIfRequestIsReadLate(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.attachTracker()

	rig.checkFollows("t is deleted", func() {
		request := rig.deleteUnseen("t")
		rig.deliverChanges() // all but the request's
		rig.deliverLate(request)
		rig.deliverRemoval(request.Path)
	})
}

func TestDeletionIsFollowedIfRequestIsNeverRead(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.attachTracker()

	rig.checkFollows("t is deleted", func() {
		request := rig.deleteUnseen("t")
		rig.deliverChanges() // all but the request's
		rig.deliverRemoval(request.Path)
	})
}

// The tracker may see a blocked deletion finish before it sees the broker's return that unblocked it.
func TestDeletionIsFollowedIfBrokerReturnIsReadLate(t *testing.T) {
	for seed := range uint64(rounds.Of(50, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			rig := newRig(t, 1, 2, 3)
			topics := []string{"a", "b", "c"}
			for _, topic := range topics {
				assignment := randomPrefix(random, [][]int32{{1, 2, 3}, {3, 2}, {3}})
				rig.createTopic(topic, assignment...)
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
				watch.deliverAtOnce()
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
	blocked := oneIn(random, 3)
	if blocked {
		rig.killBroker(3)
		rig.runController()
	}

	rig.requestDeletion(topic)
	rig.runController()

	if blocked {
		failsOver := oneIn(random, 2)
		if failsOver {
			rig.remove(znode.ControllerPath)
			rig.runController()
		}
		rig.startBroker(3)
		rig.runController()
	}

	recreated := oneIn(random, 4)
	if recreated {
		rig.createTopic(topic, []int32{1})
		rig.runController()
	}
}
