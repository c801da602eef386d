package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests run the commands that change a cluster against a working controller. op.apply runs a
// command line with --yes and --json, requires the given exit code, and returns the decoded result.

// Each kind of change can be made by writing znodes, and its command waits until it is done.
func TestChangesThroughZooKeeper(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	op := newOperator(t, cluster.addr())
	mustComplete := func(line string) clitest.ChangeOutput {
		t.Helper()
		result := op.apply(clitest.ExitOK, line)
		checkWritten(t, result)
		mustHaveOutcome(t, result, "done")
		return result
	}
	new0 := model.TP("new", 0)

	// Create a topic and add a partition.
	mustComplete("topics create --topic new --replica-assignment 1:2,2:3 --config retention.ms=5000")
	cluster.AwaitOnline(defaultPartitions+2, defaultReplicas+4)
	mustComplete("topics alter --topic new --partitions 3")
	cluster.AwaitOnline(defaultPartitions+3, defaultReplicas+6)

	// Reassign a partition.
	mustComplete("reassign --topic new --partition 0 --replicas 3,2")
	assignment := cluster.AwaitSettled().View.Assignment(new0)
	if !slices.Equal(assignment.Replicas, []int32{3, 2}) || assignment.IsBeingReassigned() {
		t.Errorf("new-0 has the assignment %+v, want a completed move to 3,2", assignment)
	}
	cluster.Await("new-0 is in sync", func(f *model.Frame) bool {
		leadership := f.View.Leadership(new0)
		return leadership != nil && len(leadership.ISR) == 2
	})

	// Make its follower the preferred replica, which doesn't move the leader, and then elect it.
	leader := cluster.AwaitSettled().View.Leadership(new0).Leader
	follower := model.Without([]int32{2, 3}, []int32{leader})[0]
	mustComplete(fmt.Sprintf("reassign --topic new --partition 0 --replicas %d,%d", follower, leader))
	result := mustComplete("elect run --strategy preferred --topic new --partition 0")
	checkElection(t, result, "new-0", follower, "")
	if isr := result.Elections["new-0"].ISR; len(isr) != 2 {
		t.Errorf("after the election, the ISR is %v, want both replicas", isr)
	}

	// Another election has nothing to do.
	result = op.apply(clitest.ExitOK, "elect run --strategy preferred --all")
	checkNotWritten(t, result)
	checkContains(t, "the plan", result.Plan.Nothing, "every partition is already led by its preferred replica")

	// Move the controller.
	oldEpoch := cluster.Frame().Controller.Epoch
	mustComplete("controller move")
	cluster.Await("the controller epoch has increased", func(f *model.Frame) bool {
		return f.Controller.Epoch == oldEpoch+1 && labtest.Idle(f)
	})

	// Delete the topic.
	mustComplete("topics delete --topic new")
	cluster.Await("the topic is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("new") })

	// Impossible changes are refused.
	refusals := []struct{ line, wantError string }{
		{"topics delete --topic new", "there is no topic new"},
		{"topics create --topic orders --partitions 1 --replication-factor 1", "topic orders already exists"},
		{"topics alter --topic orders --partitions 3", "already has 3 partitions"},
		{"reassign --topic orders --partition 0 --replicas 1,9", "broker 9 is down or does not exist; choose from 1,2,3"},
		{"elect run --strategy preferred --topic nosuch", "there is no topic nosuch"},
	}
	for _, tt := range refusals {
		result := op.apply(clitest.ExitError, tt.line)
		checkNotWritten(t, result)
		checkContains(t, "the error of "+tt.line, result.Error, tt.wantError)
	}

	if n := op.AuditRecordCount(); n%3 != 0 || n < 15 {
		t.Errorf("the audit log has %d records, want three (intent, outcome, end) for each of at least five changes", n)
	}
}

// checkElection checks the leader and the Kafka error, if any, that a command reports for a partition.
func checkElection(t *testing.T, result clitest.ChangeOutput, partition string, wantLeader int32, wantError string) {
	t.Helper()
	election := result.Elections[partition]
	if election == nil || election.Leader == nil {
		t.Fatalf("no leader is reported for %s: %+v", partition, election)
	}
	if *election.Leader != wantLeader {
		t.Errorf("%s: got leader %d, want %d", partition, *election.Leader, wantLeader)
	}
	switch {
	case election.Error == nil && wantError != "":
		t.Errorf("%s: got no error, want %s", partition, wantError)
	case election.Error != nil && (wantError == "" || *election.Error != wantError):
		t.Errorf("%s: got error %q, want %q", partition, *election.Error, wantError)
	}
}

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

// With --bootstrap-server, changes are sent as requests to the controller, here "kstate control".
func TestChangesThroughControllerRequests(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := startControl(t, zooKeeper.Addr()+"/kafka")
	controllerAddr := control.AwaitStderr(`id 1000, listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller, epoch 1`)
	settings := broker.Settings{CatchUp: 50 * time.Millisecond, SessionTimeout: time.Second}
	brokers := newBrokers(t, zooKeeper.Addr(), "/kafka", 3, settings)
	startBrokers(t, brokers)
	op := newOperator(t, zooKeeper.Addr()+"/kafka")
	op.apply(clitest.ExitOK, "topics create --topic t --replica-assignment 1:2,2:3")
	viaController := " --bootstrap-server " + controllerAddr

	// A reassignment is a request, and writes no znodes itself.
	result := op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 3,2"+viaController)
	mustHaveOutcome(t, result, "done")
	if len(result.Plan.Writes) > 0 || len(result.Plan.Request) == 0 {
		t.Errorf("got the plan %+v, want a request and no writes", result.Plan)
	}

	// Now there is nothing to cancel, and no leader to elect.
	result = op.apply(clitest.ExitError, "reassign --topic t --partition 0 --cancel"+viaController)
	checkNotWritten(t, result)
	checkContains(t, "the error", result.Error, "t-0 is not being reassigned: it stays on 3,2")
	result = op.apply(clitest.ExitOK, "elect run --strategy unclean --all"+viaController)
	checkContains(t, "the plan", result.Plan.Nothing, "not needed")

	// An election whose preferred replica is down reports Kafka's error.
	brokers.Broker(2).Kill()
	wait.For(t, "broker 2 is gone", func() bool { return !znodeExists(zooKeeper.Store(), "/kafka/brokers/ids/2") })
	waitForLeaderInZnode(t, zooKeeper.Store(), "/kafka"+model.TopicPartitionStatePath(model.TP("t", 1)), 3)
	result = op.apply(clitest.ExitFound, "elect run --strategy preferred --topic t --partition 1"+viaController)
	checkElection(t, result, "t-1", 3, "PREFERRED_LEADER_NOT_AVAILABLE")

	// A reassignment to a broker that doesn't catch up can be cancelled.
	if _, err := brokers.Add(4, broker.Settings{CatchUp: time.Hour}); err != nil {
		t.Fatal(err)
	}
	startBrokers(t, brokers, 4)
	op.apply(clitest.ExitUnknown, "reassign --topic t --partition 0 --replicas 4,3 --timeout 3000"+viaController)
	result = op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --cancel"+viaController)
	mustHaveOutcome(t, result, "done")
	out := runKstate(t, "reassign --topic t --partition 0 --replicas 3,2 --verify --zookeeper", op.Addr)
	checkStdout(t, out, clitest.ExitOK, "done")

	// --bootstrap-server and --zookeeper must name the same cluster.
	otherStore, otherOp := servePlainCluster(t)
	otherTopic, _ := clitest.PlainClusterTopic(t)
	zxidBefore := otherStore.Zxid()
	out = otherOp.run("elect run --strategy preferred --topic " + otherTopic + " --yes" + viaController)
	checkStderr(t, out, clitest.ExitError, "belongs to cluster")
	if n := otherStore.Zxid() - zxidBefore; n != 2 {
		t.Errorf("the other cluster has had %d transactions, want only the 2 that open and close a session", n)
	}

	// An unreachable bootstrap server is named.
	out = op.run("elect run --strategy preferred --topic t --yes --timeout 1000 --bootstrap-server 127.0.0.1:1")
	checkStderr(t, out, clitest.ExitUnknown, "127.0.0.1:1")
}

func waitForLeaderInZnode(t *testing.T, store *server.Store, statePath string, leader int32) {
	t.Helper()
	wait.For(t, fmt.Sprintf("leader %d in %s", leader, statePath), func() bool {
		data, _, _ := store.Get(statePath)
		leadership, _, err := model.DecodePartitionState(statePath, data)
		return err == nil && leadership.Leader == leader
	})
}
