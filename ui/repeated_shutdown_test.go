package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// A broker repeats its request to shut down while the controller is paused. By then its replicas have left
// their ISRs, so the second request writes nothing.
func TestRepeatedShutdownAnnouncesNoWrite(t *testing.T) {
	const partitions = model.MembersKept + 1 // more than a step lists individually
	cluster := newOrdersCluster(slices.Repeat([][]int32{{1, 2, 3}}, partitions)...)
	defer cluster.engine.Close()
	cluster.requestShutdown(3)
	cluster.runUntilIdle()

	cluster.requestShutdown(3)
	cluster.runUntil(func(next model.Step) bool {
		_, movesReplica := next.(*model.MoveReplica)
		return movesReplica
	})

	s := newScreen(cluster.frame(), 80, 24).openPage("Step")
	const announcedWrite = "in ZooKeeper;" // as in "Drops broker 3 from 2 ISRs in ZooKeeper; ..."
	checkContains(t, "the step that takes the replicas offline", s.text(), nextStepLabel+"Take")
	checkOmits(t, "the Step view", s.text(), announcedWrite)
}
