package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/frame"
)

// These tests run the commands that change a cluster by writing znodes. The lab has a working controller,
// brokers 1 to 3, and a few default topics, such as orders with 3 partitions. op.apply runs a command line
// with --yes and --json, requires the given exit code, and returns the decoded result.

// Each kind of change can be made by writing znodes, and its command waits until it is done. The stages
// follow the topic "new" from its creation to its deletion.
func TestChangesThroughZooKeeper(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	op := newOperator(t, cluster.addr())

	createAndGrowTopic(t, cluster, op)
	reassignPartition(t, cluster, op)
	electFollower(t, cluster, op)
	moveController(t, cluster, op)
	deleteTopic(t, cluster, op)

	const changes = 7          // the stages' calls of mustComplete
	const recordsPerChange = 3 // its intent, its outcome and its end
	op.checkAuditRecords(changes * recordsPerChange)
}

// mustComplete runs a command that must write a change and see it done.
func mustComplete(t *testing.T, op operator, line string) clitest.ChangeOutput {
	t.Helper()
	result := op.apply(clitest.ExitOK, line)
	checkWritten(t, result)
	mustHaveOutcome(t, result, "done")
	return result
}

func createAndGrowTopic(t *testing.T, cluster labCluster, op operator) {
	waitForNewPartitions := func(count int) {
		const replicationFactor = 2
		cluster.AwaitOnline(defaultPartitions+count, defaultReplicas+count*replicationFactor)
	}

	mustComplete(t, op, "topics create --topic new --replica-assignment 1:2,2:3 --config retention.ms=5000")
	waitForNewPartitions(2)

	mustComplete(t, op, "topics alter --topic new --partitions 3")
	waitForNewPartitions(3)
}

func reassignPartition(t *testing.T, cluster labCluster, op operator) {
	new0 := model.TP("new", 0)

	mustComplete(t, op, "reassign --topic new --partition 0 --replicas 3,2")

	assignment := cluster.AwaitSettled().View.Assignment(new0)
	if !slices.Equal(assignment.Replicas, []int32{3, 2}) || assignment.IsBeingReassigned() {
		t.Errorf("new-0 has the assignment %+v, want a completed move to 3,2", assignment)
	}
	cluster.Await("new-0 is in sync", func(f *frame.Frame) bool {
		leadership := f.View.Leadership(new0)
		return leadership != nil && len(leadership.ISR) == 2
	})
}

// electFollower makes the follower of new-0, which is on brokers 2 and 3, its leader.
func electFollower(t *testing.T, cluster labCluster, op operator) {
	leader := cluster.AwaitSettled().View.Leadership(model.TP("new", 0)).Leader
	follower := int32(2)
	if leader == 2 {
		follower = 3
	}

	// Making the follower the preferred replica doesn't move the leader, but the election does.
	mustComplete(t, op, fmt.Sprintf("reassign --topic new --partition 0 --replicas %d,%d", follower, leader))
	elected := mustComplete(t, op, "elect run --strategy preferred --topic new --partition 0")
	checkReportedLeader(t, elected, "new-0", follower)
	election := elected.Elections["new-0"]
	if election.Error != nil {
		t.Errorf("the election failed with %q, want no error", *election.Error)
	}
	if len(election.ISR) != 2 {
		t.Errorf("after the election, the ISR is %v, want both replicas", election.ISR)
	}

	// Another election has nothing to do.
	repeated := op.apply(clitest.ExitOK, "elect run --strategy preferred --all")
	checkNotWritten(t, repeated)
	checkContains(t, "the plan", repeated.Plan.Nothing, "every partition is already led by its preferred replica")
}

// checkReportedLeader checks the leader that an election command reports for a partition.
func checkReportedLeader(t *testing.T, result clitest.ChangeOutput, partition string, want int32) {
	t.Helper()
	election := result.Elections[partition]
	if election == nil || election.Leader == nil {
		t.Fatalf("no leader is reported for %s: %+v", partition, election)
	}
	if *election.Leader != want {
		t.Errorf("%s: got leader %d, want %d", partition, *election.Leader, want)
	}
}

func moveController(t *testing.T, cluster labCluster, op operator) {
	oldEpoch := cluster.Frame().Controller.Epoch

	mustComplete(t, op, "controller move")

	cluster.Await("the controller epoch has increased", func(f *frame.Frame) bool {
		return f.Controller.Epoch == oldEpoch+1 && labtest.Idle(f)
	})
}

func deleteTopic(t *testing.T, cluster labCluster, op operator) {
	mustComplete(t, op, "topics delete --topic new")
	cluster.Await("the topic is gone", func(f *frame.Frame) bool { return !f.View.KnowsTopic("new") })

	repeated := op.apply(clitest.ExitError, "topics delete --topic new")
	checkNotWritten(t, repeated)
	checkContains(t, "the error", repeated.Error, "there is no topic new")
}

func TestImpossibleChangesAreRefused(t *testing.T) {
	t.Parallel()
	op := newOperator(t, startLab(t).addr())
	tests := []struct{ line, wantError string }{
		{"topics create --topic orders --partitions 1 --replication-factor 1", "topic orders already exists"},
		{"topics alter --topic orders --partitions 3", "already has 3 partitions"},
		{"reassign --topic orders --partition 0 --replicas 1,9", "broker 9 is down or does not exist; choose from 1,2,3"},
		{"elect run --strategy preferred --topic nosuch", "there is no topic nosuch"},
	}

	for _, tt := range tests {
		result := op.apply(clitest.ExitError, tt.line)
		checkNotWritten(t, result)
		checkContains(t, "the error of "+tt.line, result.Error, tt.wantError)
	}
	op.checkAuditRecords(0)
}

// A change that needs action from the operator ends with ExitFound.
func TestBlockedDeletionNamesDeadBroker(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	cluster.killBroker(3)
	op := newOperator(t, cluster.addr())

	// The command warns in advance, and says what it was waiting for when it times out.
	result := op.apply(clitest.ExitFound, "topics delete --topic orders --timeout 4000")
	checkWritten(t, result)
	mustHaveOutcome(t, result, "waiting")
	checkContains(t, "the outcome", result.Outcome.Text, "broker 3")
	warnings := strings.Join(result.Plan.Warnings, "\n")
	checkContains(t, "the warnings", warnings, "the deletion of orders is waiting for broker 3")

	// A second deletion is refused.
	result = op.apply(clitest.ExitError, "topics delete --topic orders")
	checkNotWritten(t, result)
	checkContains(t, "the error", result.Error, "topic orders is being deleted")
}

// A change that times out for no known reason ends with ExitUnknown.
func TestUnknownOutcomeSuggestsCommandToCheck(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	cluster.Pause() // the controller
	op := newOperator(t, cluster.addr())

	out := op.run("topics delete orders --yes --timeout 50ms")

	checkExit(t, out, clitest.ExitUnknown)
	want := "\n  kstate why topic orders --zookeeper " + op.Addr + "\n"
	if !strings.HasSuffix(out.Err, want) {
		t.Errorf("stderr does not end with %q:\n%s", want, out.Err)
	}
}
