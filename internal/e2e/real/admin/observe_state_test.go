//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// This part of TestRealObserveAndStateBesideKafka converts the report of "kstate state" to a
// realkafka.Step, the format in which a recording holds a cluster's state.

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
			// The partition has no readable state znode. A recording marks that with an Error of any text.
			step.Partitions[name] = realkafka.Partition{Error: p.State}
		} else {
			step.Partitions[name] = realkafka.Partition{Leader: *p.Leader, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR}
		}
	}
	return step
}
