//go:build real

package admin_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/znode"
)

// A deletion is blocked by a dead broker, inherited by a new controller, cancelled and requested
// again. At each stage, the dashboard must show the states that Kafka's controller has logged.
func TestRealAdminFollowsAnInterruptedDeletion(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.6.3"} {
		t.Run(version, func(t *testing.T) { testInterruptedDeletion(t, version) })
	}
}

func testInterruptedDeletion(t *testing.T, version string) {
	cluster := startProductionCluster(t, version)
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	realtest.AwaitFullISRs(t, cluster, "orders")
	produceUntilTestEnds(t, cluster, "orders")
	cluster.TermBroker(3)
	cluster.WaitBrokers(1, 2)

	logged := &loggedStates{
		t:      t,
		log:    realkafka.FollowLogs(cluster.LogPath(1), cluster.LogPath(2)),
		states: map[string]string{},
	}
	t.Cleanup(func() { t.Log("the controller has logged", logged.states) })

	dashboard := clitest.OpenPane(t, 120, 36, "admin", "--zookeeper", cluster.Connect())
	dashboard.Await(clitest.Timeout, "the controller", clitest.ContainsAll("is following the controller"))
	dashboard.Keys("4") // the Step view, which has the state graphs

	waitForStage := func(stage deletionStage) {
		t.Helper()
		dashboard.Await(clitest.Timeout, stage.name, func(screen string) bool {
			logged.update()
			return logged.matchesGraphs(screen) && stage.matches(screen)
		})
	}
	kstate := func(args ...string) {
		t.Helper()
		clitest.Kstate(t, append(args, "--zookeeper", cluster.Connect(), "--yes")...).Check(t, clitest.ExitOK, "", "")
	}

	// Read the logs so far now, so that an earlier controller's lines can't overwrite later states.
	logged.update()

	// The dashboard infers ("~") that six of the nine replicas are deleted.
	cluster.Put(znode.DeleteTopicPath("orders"), "")
	waitForStage(deletionStage{
		name:       "the blocked deletion",
		want:       []string{"~ 6 of 9", "broker 3", "topicsWithDeletionStarted"},
		wantAbsent: "? of 9",
	})

	// Under a new controller, the progress is unknown ("?").
	logged.resetForNewController()
	kstate("controller", "move", "--accept-data-loss")
	waitForStage(deletionStage{
		name:       "the inherited deletion",
		want:       []string{"? of 9", "broker 3", "topicsIneligibleForDeletion"},
		wantAbsent: "topicsWithDeletionStarted",
	})

	// Cancelling a deletion also moves the controller.
	logged.resetForNewController()
	kstate("topics", "delete", "orders", "--cancel", "--accept-data-loss", "--zookeeper-only") // kstate has no login
	waitForStage(deletionStage{name: "the cancellation", wantAbsent: "topicsToBeDeleted"})

	cluster.Put(znode.DeleteTopicPath("orders"), "")
	waitForStage(deletionStage{
		name:       "the second deletion",
		want:       []string{"~ 6 of 9", "broker 3", "topicsWithDeletionStarted"},
		wantAbsent: "? of 9",
	})
}

// A deletionStage lists the texts that the dashboard must and must not show.
type deletionStage struct {
	name       string
	want       []string
	wantAbsent string
}

func (s deletionStage) matches(screen string) bool {
	return clitest.ContainsAll(s.want...)(screen) && !strings.Contains(screen, s.wantAbsent)
}

// The size of the topic "orders".
const (
	ordersPartitions = 3
	ordersReplicas   = 9
)

// loggedStates tracks the states of "orders" according to the controllers' logs.
type loggedStates struct {
	t      *testing.T
	log    *realkafka.TransitionLog
	states map[string]string // the latest state of each partition and replica
}

func (l *loggedStates) update() {
	for _, transition := range mustReadTransitions(l.t, l.log) {
		l.states[transition.Subject] = transition.To
	}
}

// resetForNewController forgets the old controller's states. A new controller finds the partitions
// offline, and logs no transition for that.
func (l *loggedStates) resetForNewController() {
	clear(l.states)
	for n := range ordersPartitions {
		l.states[fmt.Sprint("orders-", n)] = model.OfflinePartition.String()
	}
}

// matchesGraphs reports whether all states have been logged, and the graphs on the screen show the
// same count for each.
func (l *loggedStates) matchesGraphs(screen string) bool {
	want := map[string]int{}
	for _, state := range l.states {
		want[state]++
	}
	got := clitest.GraphCounts(screen)
	maps.DeleteFunc(got, func(_ string, count int) bool { return count == 0 })
	return len(l.states) == ordersPartitions+ordersReplicas && maps.Equal(got, want)
}
