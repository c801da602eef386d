package admin

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// In these clusters, broker 1 is being added to t-1 and to u-0, and has not caught up.
var (
	t1IsMoving = znodes{"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAg",` +
		`"adding_replicas":{"1":[1]},"removing_replicas":{},"version":3}`}
	u0IsMoving = znodes{"/brokers/topics/u": `{"partitions":{"0":[3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw",` +
		`"adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`}
)

func planCancelRunning(topic string) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.CancelReassignments(topic, byRequest) }
}

// cancelledBy returns the partitions whose reassignments a plan cancels.
func cancelledBy(plan *Plan) string {
	var partitions []model.TopicPartition
	if request, ok := plan.ControllerRequest.(*model.AlterPartitionReassignments); ok {
		for _, target := range request.Partitions {
			if target.Cancel {
				partitions = append(partitions, target.TopicPartition)
			}
		}
	}
	return fmt.Sprint(partitions)
}

func TestRunningReassignmentsAreCancelledTogether(t *testing.T) {
	uIsMarked := znodes{znode.DeleteTopicPath("u"): ""}
	t0IsRequested := znodes{znode.ReassignPartitionsPath: `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[3]}]}`}
	tests := []struct {
		name, topic string
		cluster     []znodes
		want        string
		wantSaid    string // as a refusal, as the reason for doing nothing, or as what is skipped
	}{
		{name: "all", cluster: []znodes{t1IsMoving, u0IsMoving}, want: "[t-1 u-0]"},
		{name: "one topic", topic: "t", cluster: []znodes{t1IsMoving, u0IsMoving, t0IsRequested}, want: "[t-1]", wantSaid: "t-0, because"},
		{name: "other topic", topic: "u", cluster: []znodes{t1IsMoving}, want: "[]", wantSaid: "no partition of topic u"},
		{name: "none", want: "[]", wantSaid: "no partition is being reassigned"},
		{name: "unknown topic", topic: "x", cluster: []znodes{t1IsMoving}, want: "[]", wantSaid: "there is no topic x"},
		{name: "being deleted", cluster: []znodes{t1IsMoving, u0IsMoving, uIsMarked}, want: "[t-1]", wantSaid: "skipped: u-0"},
		{name: "not started", cluster: []znodes{t0IsRequested}, want: "[]", wantSaid: "has not started"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlan(t, newPlanner(testCluster(tt.cluster...)), planCancelRunning(tt.topic))

			if got := cancelledBy(plan); got != tt.want {
				t.Errorf("got cancellations for %s, want %s", got, tt.want)
			}
			checkContains(t, "plan", plan.Refused()+plan.Nothing+plan.reassignment.shortfall, tt.wantSaid)
		})
	}
}

func TestRecheckCancelsOnlyConfirmedReassignments(t *testing.T) {
	recheck := func(t *testing.T, atPlan, atConfirmation []znodes) (*Plan, error) {
		useTempStateDir(t)
		admin := newOfflineAdmin(t, testCluster(atPlan...).Snapshot())
		operation, err := admin.Prepare(planCancelRunning(""))
		if err != nil {
			t.Fatal(err)
		}

		admin.SavedSnapshot = testCluster(atConfirmation...).Snapshot()
		admin.Planner.Znodes = NewSnapshotSource(admin.SavedSnapshot)
		err = operation.recheck()
		return operation.plan, err
	}

	t.Run("one has ended", func(t *testing.T) {
		plan, err := recheck(t, []znodes{t1IsMoving, u0IsMoving}, []znodes{u0IsMoving})
		if err != nil {
			t.Fatal(err)
		}
		checkContains(t, "cancellations", cancelledBy(plan), "[u-0]")
		checkContains(t, "shortfall", plan.reassignment.shortfall, "t-1, because the reassignment ended")
	})

	t.Run("one has ended and another has begun", func(t *testing.T) {
		_, err := recheck(t, []znodes{t1IsMoving}, []znodes{u0IsMoving})
		checkError(t, err, "nothing was written")
	})
}

func TestCancelledReassignmentIsNotCalledMoved(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster(t1IsMoving)), planCancelRunning("t"))

	progress := plan.NewFollower().Poll(clusterOf(testCluster()), time.Now())

	if want := "1 of 1 reassignment cancelled"; progress.Result != Done || progress.Text != want {
		t.Errorf("got %+v, want it done with the text %q", progress, want)
	}
}
