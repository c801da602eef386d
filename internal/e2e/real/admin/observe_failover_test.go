//go:build real

package admin_test

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// "kstate observe" infers state transitions from ZooKeeper alone. Across controller failovers, it
// must report the same transitions as Kafka's controllers log, and each one equally often.
func TestRealObserveThroughFailovers(t *testing.T) {
	for _, version := range realkafka.FailoverVersions {
		t.Run(version, func(t *testing.T) { testObserveThroughFailovers(t, version) })
	}
}

func testObserveThroughFailovers(t *testing.T, version string) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{})
	observer := clitest.StartRedirected(t, "observe", "--headless", "--zookeeper", cluster.Connect(), "--state-change-log", "-")
	observer.AwaitStderr(clitest.Timeout, "kstate is following the controller")
	kafkaLog := realkafka.FollowLogs(cluster.LogPath(1), cluster.LogPath(2), cluster.LogPath(3))

	// Controllers before 2.4 take other steps than kstate shows (see docs/fidelity.md).
	onlyOnline := version < "2.4"

	// The counts accumulate over all steps, so a transition that is repeated late fails the next step.
	logged := transitionCounts{}
	inferred := transitionCounts{}
	countsAgree := func() bool {
		logged.add(mustReadTransitions(t, kafkaLog), onlyOnline)
		inferred.add(mustReadTransitions(t, observer.Log), onlyOnline)
		return len(logged) > 0 && maps.Equal(logged, inferred)
	}
	afterStep := func(_ int, step realkafka.Step) {
		if !wait.Within(clitest.Timeout, countsAgree) {
			t.Fatalf("%s: observe misses %v, and invents %v",
				step.Name, logged.moreFrequentThan(inferred), inferred.moreFrequentThan(logged))
		}
	}
	realkafka.Run(t, cluster, failoverScript(t), realkafka.RunOptions{After: afterStep})
	observer.Stop()

	output := string(clitest.MustReadFile(t, observer.Err)) + string(clitest.MustReadFile(t, observer.Out))
	for line := range strings.Lines(output) {
		if strings.Contains(line, "cannot follow") || strings.Contains(line, "NOAUTH") {
			t.Errorf("observe printed an unexpected warning: %s", line)
		}
	}
}

type transitionCounts map[realkafka.Transition]int

// add counts the transitions that change a state. With onlyOnline, it counts only those that bring
// a partition online.
func (c transitionCounts) add(transitions []realkafka.Transition, onlyOnline bool) {
	for _, transition := range transitions {
		if onlyOnline && transition.To != "OnlinePartition" {
			continue
		}
		if transition.From != transition.To {
			c[transition]++
		}
	}
}

// moreFrequentThan returns the transitions that have a higher count in c than in other.
func (c transitionCounts) moreFrequentThan(other transitionCounts) []realkafka.Transition {
	var transitions []realkafka.Transition
	for transition, count := range c {
		if count > other[transition] {
			transitions = append(transitions, transition)
		}
	}
	return transitions
}

// failoverScript changes the controller in three ways. Each broker has a partition to itself, so
// the loss of any controller leaves a partition without a leader.
func failoverScript(t *testing.T) []realkafka.Action {
	var stopped int32 // the controller that was stopped last

	createTopics := func(cluster *realkafka.Cluster) {
		cluster.CreateTopic("orders", [][]int32{{1, 2}, {2, 3}, {3, 1}}, nil)
		cluster.CreateTopic("single", [][]int32{{1}, {2}, {3}}, nil)
	}
	moveController := func(cluster *realkafka.Cluster) {
		if err := cluster.Conn.Delete(cluster.Chroot+"/controller", -1); err != nil {
			t.Fatal(err)
		}
	}
	killController := func(cluster *realkafka.Cluster) {
		stopped = cluster.ControllerID()
		cluster.KillBroker(stopped)
	}
	shutDownController := func(cluster *realkafka.Cluster) {
		stopped = cluster.ControllerID()
		cluster.TermBroker(stopped)
	}
	restartBroker := func(cluster *realkafka.Cluster) { cluster.StartBroker(stopped) }
	isReplaced := func(step realkafka.Step) bool {
		return step.Controller != nil && !slices.Contains(step.Brokers, strconv.Itoa(int(stopped)))
	}

	const limit = 3 * time.Minute
	return []realkafka.Action{
		{Name: "topics are created", Do: createTopics, Until: isHealthy, Limit: limit},
		{Name: "the controller moves", Do: moveController, Until: isHealthy, Limit: limit},
		{Name: "the controller dies", Do: killController, Until: isReplaced, Limit: limit},
		{Name: "it returns", Do: restartBroker, Until: isHealthy, Limit: limit},
		{Name: "the controller shuts down", Do: shutDownController, Until: isReplaced, Limit: limit},
		{Name: "it returns", Do: restartBroker, Until: isHealthy, Limit: limit},
	}
}

// isHealthy reports whether there is a controller, all three brokers are up, and all nine replicas
// of failoverScript are in sync with a leader.
func isHealthy(step realkafka.Step) bool {
	inSync := 0
	for _, partition := range step.Partitions {
		if partition.Leader > 0 {
			inSync += len(partition.ISR)
		}
	}
	return step.Controller != nil && len(step.Brokers) == 3 && inSync == 9
}
