package integration_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model/command"
)

// If kstate queries the brokers, the plan for a deletion says how many bytes it will erase. The lab from
// startCluster has one topic, t, which is empty.

func TestDeletionSizeCostsNoExtraRequest(t *testing.T) {
	cluster, administrator := startCluster(t)
	cluster.AwaitSettled()

	// plan returns the predicted outcome of a command, and how many DescribeLogDirs requests that took.
	plan := func(cmd command.Command) (outcome string, requests int) {
		before := cluster.Received(kmsg.DescribeLogDirs)
		outcome = mustPlan(t, administrator, cmd).Plan().Outcome
		return outcome, cluster.Received(kmsg.DescribeLogDirs) - before
	}

	outcome, requests := plan(command.DeleteTopic{Topic: "t"})
	if requests > 0 {
		t.Errorf("with queries off: got %d requests, want none", requests)
	}
	if strings.Contains(outcome, "erase") {
		t.Errorf("with queries off: got the outcome %q, want no size", outcome)
	}

	administrator.Probe = newProber()
	_, usualRequests := plan(command.AddPartitions{Topic: "t", Total: 3})
	if usualRequests == 0 {
		t.Error("with queries on: got no requests for adding partitions, want some")
	}
	outcome, requests = plan(command.DeleteTopic{Topic: "t"})
	if requests != usualRequests {
		t.Errorf("with queries on: got %d requests, want %d as for adding partitions", requests, usualRequests)
	}
	if want := "erase 0 B"; !strings.Contains(outcome, want) {
		t.Errorf("with queries on: got the outcome %q, want it to contain %q", outcome, want)
	}
}

// A topic that is in use grows all the time. That must not make the recheck stop its deletion.
func TestDeletionSizeMayChangeBeforeConfirmation(t *testing.T) {
	cluster, administrator := startCluster(t)
	cluster.AwaitSettled()
	administrator.Probe = newProber()
	operation := mustPrepare(t, administrator, planDeletion("t"))
	shown := operation.Plan().Outcome

	options := newRunOptions(t)
	options.Timeout = 0 // don't wait for the deletion
	options.Ask = func(string) (string, error) {
		cluster.Do(command.Produce{TopicPartition: t0, Records: 5, Size: 10})
		return "t", nil
	}
	if _, err := operation.Run(options); err != nil {
		t.Fatal(err)
	}

	if rechecked := operation.Plan().Outcome; rechecked == shown {
		t.Errorf("the outcome is still %q, want it to show the new size", shown)
	}
}
