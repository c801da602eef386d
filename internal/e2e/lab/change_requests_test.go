package lab_test

import (
	"testing"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// With --bootstrap-server, a command sends its change as a request to the controller, here "kstate
// control". op.apply runs a command line with --yes and --json, requires the given exit code, and returns
// the decoded result.

// A requestCluster has brokers 1 to 3 and the topic t, with t-0 on brokers 1,2 and t-1 on brokers 2,3.
type requestCluster struct {
	store         *server.Store // ZooKeeper's data; the cluster is under /kafka
	brokers       *broker.Cluster
	op            operator
	viaController string // the --bootstrap-server flag, to append to a command line
}

func startRequestCluster(t *testing.T) requestCluster {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := startControl(t, zooKeeper.Addr()+"/kafka")
	controllerAddr := control.AwaitStderr(`id 1000, listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller, epoch 1`)

	const brokerCount = 3
	settings := broker.Settings{CatchUp: 50 * time.Millisecond, SessionTimeout: time.Second}
	brokers := newBrokers(t, zooKeeper.Addr(), "/kafka", brokerCount, settings)
	startBrokers(t, brokers)

	op := newOperator(t, zooKeeper.Addr()+"/kafka")
	op.apply(clitest.ExitOK, "topics create --topic t --replica-assignment 1:2,2:3")
	return requestCluster{
		store:         zooKeeper.Store(),
		brokers:       brokers,
		op:            op,
		viaController: " --bootstrap-server " + controllerAddr,
	}
}

// killPreferredLeaderOfT1 kills broker 2, and waits until broker 3 has taken over t-1.
func (c requestCluster) killPreferredLeaderOfT1(t *testing.T) {
	t.Helper()
	c.brokers.Broker(2).Kill()
	wait.For(t, "broker 2 is gone", func() bool { return !znodeExists(c.store, "/kafka/brokers/ids/2") })

	statePath := "/kafka" + znode.TopicPartitionStatePath(model.TP("t", 1))
	wait.For(t, "broker 3 leads t-1", func() bool {
		data, _, _ := c.store.Get(statePath)
		leadership, _, err := znode.DecodePartitionState(statePath, data)
		return err == nil && leadership.Leader == 3
	})
}

func TestChangesThroughControllerRequests(t *testing.T) {
	t.Parallel()
	cluster := startRequestCluster(t)

	// Each stage starts from the cluster that the previous one has left.
	reassignByRequest(t, cluster)
	requestNeedlessChanges(t, cluster)
	electDeadPreferredReplica(t, cluster)
	cancelSlowReassignment(t, cluster)
}

func reassignByRequest(t *testing.T, c requestCluster) {
	result := c.op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 3,2"+c.viaController)

	mustHaveOutcome(t, result, "done")
	if len(result.Plan.Writes) > 0 || len(result.Plan.Request) == 0 {
		t.Errorf("got the plan %+v, want a request and no writes", result.Plan)
	}
}

func requestNeedlessChanges(t *testing.T, c requestCluster) {
	cancellation := c.op.apply(clitest.ExitError, "reassign --topic t --partition 0 --cancel"+c.viaController)
	checkNotWritten(t, cancellation)
	checkContains(t, "the error", cancellation.Error, "t-0 is not being reassigned: it stays on 3,2")

	election := c.op.apply(clitest.ExitOK, "elect run --strategy unclean --all"+c.viaController)
	checkContains(t, "the plan", election.Plan.Nothing, "not needed")
}

func electDeadPreferredReplica(t *testing.T, c requestCluster) {
	c.killPreferredLeaderOfT1(t)

	// ExitFound means that the change needs action from the operator.
	result := c.op.apply(clitest.ExitFound, "elect run --strategy preferred --topic t --partition 1"+c.viaController)

	checkReportedLeader(t, result, "t-1", 3)
	const want = "PREFERRED_LEADER_NOT_AVAILABLE"
	got := result.Elections["t-1"].Error
	if got == nil {
		t.Fatalf("the election reports no error, want %s", want)
	}
	if *got != want {
		t.Errorf("the election reports the error %s, want %s", *got, want)
	}
}

func cancelSlowReassignment(t *testing.T, c requestCluster) {
	// Broker 4 is too slow to catch up, so the reassignment times out with ExitUnknown.
	if _, err := c.brokers.Add(4, broker.Settings{CatchUp: time.Hour}); err != nil {
		t.Fatal(err)
	}
	startBrokers(t, c.brokers, 4)
	c.op.apply(clitest.ExitUnknown, "reassign --topic t --partition 0 --replicas 4,3 --timeout 3000"+c.viaController)

	result := c.op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --cancel"+c.viaController)

	mustHaveOutcome(t, result, "done")
	out := runKstate(t, "reassign --topic t --partition 0 --replicas 3,2 --verify --zookeeper", c.op.Addr)
	checkStdout(t, out, clitest.ExitOK, "done")
}

func TestBootstrapServerMustBelongToSameClusterAsZooKeeper(t *testing.T) {
	t.Parallel()
	cluster := startRequestCluster(t)
	otherStore, otherOp := servePlainCluster(t) // otherOp passes another cluster's --zookeeper
	otherTopic, _ := clitest.PlainClusterTopic(t)
	zxidBefore := otherStore.Zxid()

	out := otherOp.run("elect run --strategy preferred --topic " + otherTopic + " --yes" + cluster.viaController)

	checkStderr(t, out, clitest.ExitError, "belongs to cluster")
	if n := otherStore.Zxid() - zxidBefore; n != 2 {
		t.Errorf("the other cluster has had %d transactions, want only the 2 that open and close a session", n)
	}
}

func TestUnreachableBootstrapServerIsNamed(t *testing.T) {
	t.Parallel()
	cluster := startRequestCluster(t)
	cluster.killPreferredLeaderOfT1(t) // gives the election something to request
	unreachable := system.ClosedAddress(t)

	out := cluster.op.run("elect run --strategy preferred --topic t --yes --timeout 1000 --bootstrap-server " + unreachable)

	checkStderr(t, out, clitest.ExitUnknown, unreachable)
}
