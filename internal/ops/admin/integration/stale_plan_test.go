package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// In these tests, someone else changes the cluster after a plan has been made.

func TestPreflightRefusesPlanWhoseZnodeHasAppeared(t *testing.T) {
	cluster := labtest.Start(t, lab.Options{Brokers: 1, Topics: []command.CreateTopic{{Topic: "t", Assignment: [][]int32{{1}}}}})
	cluster.AwaitOnline(1, 1) // partitions, replicas
	administrator := connect(t, zkwatch.Options{Servers: cluster.Cluster().Addr()})
	creation := command.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}}
	stalePlan, err := administrator.Planner.CreateTopic(creation)
	if err != nil {
		t.Fatal(err)
	}

	cluster.Do(creation)
	cluster.AwaitOnline(2, 2)
	operation := mustPrepare(t, administrator, func(*admin.Planner) (*admin.Plan, error) { return stalePlan, nil })

	const want = "/topics/new changed during planning; try again"
	if got := operation.Plan().Refused(); !strings.HasSuffix(got, want) {
		t.Errorf("got the refusal %q, want it to end with %q", got, want)
	}
}

func TestDashboardRechecksPlanBeforeWriting(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	topic := command.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}}}
	commands := []command.Command{command.Reassign{TopicPartition: t0, Target: []int32{1, 3}}, drainBroker1}

	for _, cmd := range commands {
		t.Run(fmt.Sprintf("%T", cmd), func(t *testing.T) {
			cluster := labtest.Start(t, lab.Options{Brokers: 3, Topics: []command.CreateTopic{topic}})
			cluster.AwaitOnline(1, 2) // partitions, replicas
			operation := mustPlan(t, connect(t, zkwatch.Options{Servers: cluster.Cluster().Addr()}), cmd)

			cluster.Do(command.Reassign{TopicPartition: t0, Target: []int32{1, 2, 3}})
			cluster.Await("t-0 has three replicas", func(f *frame.Frame) bool {
				return len(f.View.Partition(t0).ISR()) == 3 && !f.View.IsBeingReassigned(t0) && labtest.Idle(f)
			})
			_, err := operation.Write()

			checkError(t, err, "for t-0 you confirmed replicas 1,2 -> ")
		})
	}
}
