//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// The "tour" (realkafka.Tour) is a script of broker failures, deletions, elections and a
// reassignment. Its golden recording holds the znodes and state transitions that Kafka's own
// controller produced at each step.

// This test runs the tour under Kafka's controller while kstate watches. The dashboard must keep up
// with ZooKeeper, and both "kstate state" and "kstate observe" must match the recording after each
// step. The test then reuses the cluster for controller failures and for admin commands.
func TestRealObserveAndStateBesideKafka(t *testing.T) {
	const sessionTimeout = 6 * time.Second
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Debuggable: true})
	golden := realkafka.Golden(t, "3.9.2")

	// Observe the cluster in three ways: through the Go API, in a terminal, and headless.
	watcher := realtest.Watch(t, cluster.Connect(), sessionTimeout)
	dashboard := clitest.OpenPane(t, 160, 50, "observe", "--zookeeper", cluster.Connect())
	watcher.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	dashboard.AwaitHome()
	dashboard.Await(clitest.Timeout, "the dashboard",
		clitest.ContainsAll("OBSERVE", "READ-ONLY", "connected", "State machines", "Deletion queue"))
	observer := clitest.StartRedirected(t, "observe", "--headless", "--zookeeper", cluster.Connect(), "--state-change-log", "-")
	observer.AwaitStderr(clitest.Timeout, "kstate is following the controller")

	// Run the tour, and record what each command reports after each step.
	checker := startScreenChecker(t, cluster, watcher, dashboard)
	var fromState, fromObserve realkafka.Recording
	afterStep := func(i int, step realkafka.Step) {
		checker.waitUntilCaughtUp()

		reported := runKstateState(t, cluster)
		reported.Name = step.Name
		if i < len(golden) { // kstate state doesn't show these fields
			reported.Transitions = golden[i].Transitions
			reported.Reassign = golden[i].Reassign
			reported.Preferred = golden[i].Preferred
		}
		fromState = append(fromState, reported)

		step.Transitions = observer.Transitions(step.Transitions)
		fromObserve = append(fromObserve, step)
	}
	realkafka.Run(t, cluster, realkafka.Tour(), realkafka.RunOptions{After: afterStep})
	checker.stopAndReport()

	// An observer can miss some transitions (see docs/fidelity.md), so one step may differ.
	observeDiffs := realkafka.Compare(golden, fromObserve)
	for _, diff := range observeDiffs {
		t.Logf("kstate observe differs from the recording: %v", diff)
	}
	if len(observeDiffs) > 1 {
		t.Errorf("kstate observe differs in %d of %d steps, want at most 1", len(observeDiffs), len(golden))
	}
	for _, line := range observer.UnmarkedInferences() {
		t.Errorf("not marked as inferred: %s", line)
	}
	t.Logf("kstate observe: %d of %d steps as recorded", len(golden)-len(observeDiffs), len(golden))

	stateDiffs := realkafka.Compare(golden, fromState)
	for _, diff := range stateDiffs {
		t.Errorf("kstate state differs from the recording: %v", diff)
	}
	t.Logf("kstate state: %d of %d steps as recorded", len(golden)-len(stateDiffs), len(golden))

	checkUnresponsiveController(t, cluster, dashboard, observer)
	checkControllerShutdown(t, cluster, observer)
	observer.Stop()
	checkAdminChanges(t, cluster)
}

// stateReport is the part of "kstate state --json" that is compared with the recording.
type stateReport struct {
	Controller struct {
		ID     *int32
		Epoch  int32
		Status string
	}
	Brokers []struct {
		ID    int32
		State string
	}
	Partitions []struct {
		Topic       string
		Partition   int32
		State       string
		Leader      *int32
		LeaderEpoch int32 `json:"leader_epoch"`
		ISR         []int32
		Replicas    []int32
	}
	Replicas []struct {
		Topic             string
		Partition, Broker int32
	}
	Deletion struct{ Queued []string }
}

// runKstateState runs "kstate state", checks that its report is consistent, and returns the report
// in the format of the recording.
func runKstateState(t *testing.T, cluster *realkafka.Cluster) realkafka.Step {
	t.Helper()
	output := clitest.Kstate(t, "state", "--json", "--zookeeper", cluster.Connect())
	output.Check(t, clitest.ExitOK, `"mode": "observe"`, "")
	var report stateReport
	if err := json.Unmarshal([]byte(output.Out), &report); err != nil {
		t.Fatalf("kstate state --json: %v in\n%s", err, output.Out)
	}

	if got := report.Controller.Status; got != "active" {
		t.Errorf("got controller status %q, want active", got)
	}
	report.checkReplicaList(t)
	return report.toStep()
}

// checkReplicaList checks that the list of all replicas agrees with each partition's own replicas.
func (r *stateReport) checkReplicaList(t *testing.T) {
	t.Helper()
	listed := map[model.TopicPartition][]int32{}
	for _, replica := range r.Replicas {
		tp := model.TP(replica.Topic, replica.Partition)
		listed[tp] = append(listed[tp], replica.Broker)
	}

	for _, partition := range r.Partitions {
		tp := model.TP(partition.Topic, partition.Partition)
		got := slices.Sorted(slices.Values(listed[tp]))
		want := slices.Sorted(slices.Values(partition.Replicas))
		if !slices.Equal(got, want) {
			t.Errorf("%s: the list of replicas has brokers %v, want %v", tp, got, want)
		}
	}
}

func (r *stateReport) toStep() realkafka.Step {
	step := realkafka.Step{
		Controller:      r.Controller.ID,
		ControllerEpoch: r.Controller.Epoch,
		DeleteTopics:    r.Deletion.Queued,
		Topics:          map[string]realkafka.Topic{},
		Partitions:      map[string]realkafka.Partition{},
	}
	for _, broker := range r.Brokers {
		if broker.State == "live" {
			step.Brokers = append(step.Brokers, strconv.Itoa(int(broker.ID)))
		}
	}

	for _, p := range r.Partitions {
		if step.Topics[p.Topic].Partitions == nil {
			step.Topics[p.Topic] = realkafka.Topic{Partitions: map[string][]int32{}}
		}
		step.Topics[p.Topic].Partitions[strconv.Itoa(int(p.Partition))] = p.Replicas

		name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		if p.Leader == nil {
			step.Partitions[name] = realkafka.Partition{Error: p.State}
		} else {
			step.Partitions[name] = realkafka.Partition{Leader: *p.Leader, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR}
		}
	}
	return step
}
