//go:build real

package remedies_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// "kstate reassign --replace-broker --out FILE" saves a plan, and prints the command that carries it out with a
// throttle. The test in this file runs that command on a real cluster, and lets Kafka's tool remove the throttle.

// Replacing a broker with a throttled reassignment must keep the replication factor, even while a
// lagging follower holds things up. Afterwards no throttle may remain.
func TestRealBrokersAreRetiredWithAThrottle(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers: 4,
		Links:   true, // puts proxies between the brokers, which stallBroker3 cuts

		BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "12000"}, // twice StartCluster's default
	})
	op := newOperator(t, cluster, jars)
	op.Tools = jars.StartToolbox(t)
	producers := []*realtest.Writer{
		createTopicWithProducer(op, "lagging", onBrokers(2, 3, 4)),
		createTopicWithProducer(op, "moving", onBrokers(2, 4)),
		createTopicWithProducer(op, "plain", onBrokers(1, 4)),
	}
	const factorOfLagging, factorOfPlain = 3, 2
	cluster.KillBroker(4)
	waitForRetirementAdvice(op, 4)

	// The topic itself has a lagging replica.
	stallBroker3(op)
	replaceBroker4DuringStall(op, "lagging", factorOfLagging)
	checkNoThrottles(op)

	// The topic is fine, but another topic's reassignment is waiting for broker 3.
	stallBroker3(op)
	changer := clitest.NewChanger(t, cluster.Connect())
	changer.RunJSON(clitest.ExitOK, "reassign --topic moving --partition 0 --replicas 2,3 --timeout 0")
	op.AwaitReplicas("moving", 2, 3, 4)
	replaceBroker4DuringStall(op, "plain", factorOfPlain)

	// The throttle has also covered the other reassignment, whose topic Kafka's tool doesn't clear.
	changer.RunJSON(clitest.ExitOK, "reassign --throttle none --topic moving")
	checkNoThrottles(op)

	waitUntilCheckPasses(op)
	checkNoRecordsLost(producers)
}

// stallBroker3 stops broker 3 from fetching from broker 2, and waits until it has left the ISR of "lagging".
func stallBroker3(op *realtest.Operator) {
	op.Cluster.Link(2).CutFollower(3)
	others := model.Without(liveReplicas(op, "lagging"), []int32{3})
	op.AwaitISR("lagging", others...)
}

// replaceBroker4DuringStall starts to replace broker 4 in a topic while broker 3 is stalled, and then
// lets broker 3 fetch again. The topic must keep its replication factor.
func replaceBroker4DuringStall(op *realtest.Operator, topic string, wantFactor int) {
	t := op.T
	verifyCommand := startReplacingBroker4(op, topic)
	const minThrottled = 3 // the configs of the topic, its leader and the new replica's broker
	if got := throttledZnodes(op); len(got) < minThrottled {
		t.Fatalf("while replacing in %s: got throttles in %v, want them in at least %d znodes", topic, got, minThrottled)
	}
	if got := liveReplicas(op, topic); len(got) != wantFactor {
		t.Fatalf("while replacing in %s: got live replicas %v, want %d", topic, got, wantFactor)
	}

	op.Cluster.Link(2).Repair()
	waitUntilVerified(op, verifyCommand)

	if _, isr, replicas := op.Partition0(topic); len(replicas) != wantFactor || len(isr) != wantFactor {
		t.Fatalf("after replacing in %s: got replicas %v and ISR %v, want %d in each", topic, replicas, isr, wantFactor)
	}
}

func checkNoThrottles(op *realtest.Operator) {
	op.T.Helper()
	if got := throttledZnodes(op); len(got) > 0 {
		op.T.Fatalf("got throttles in %v, want none", got)
	}
}

// liveReplicas returns the sorted replicas of a topic's partition 0 whose brokers are running.
func liveReplicas(op *realtest.Operator, topic string) []int32 {
	_, _, replicas := op.Partition0(topic)
	slices.Sort(replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !op.Cluster.IsRunning(id) })
}

// throttledZnodes returns the paths of the broker and topic configs that have a throttle.
func throttledZnodes(op *realtest.Operator) (paths []string) {
	tree, err := realkafka.ReadTree(op.Cluster.Conn, op.Cluster.Chroot)
	must(op.T, err)
	for path, znode := range tree {
		if strings.Contains(znode.Data, ".throttled.") {
			paths = append(paths, path)
		}
	}
	return paths
}

// startReplacingBroker4 has kstate save a reassignment plan, and runs the printed command without waiting for its
// end. It returns the command with which Kafka's tool verifies the plan.
func startReplacingBroker4(op *realtest.Operator, topic string) (verifyCommand []string) {
	planFile := filepath.Join(op.T.TempDir(), "plan.json")
	saved := clitest.Kstate(op.T, "reassign", "--replace-broker", "4", "--topic", topic,
		"--out", planFile, "--zookeeper", op.Cluster.Connect())
	op.T.Log(saved.Out, saved.Err)

	_, printed, _ := strings.Cut(strings.ReplaceAll(saved.Out, "'", ""), "To start it:\n  kstate ")
	started := clitest.Kstate(op.T, strings.Fields(printed+" --yes --timeout 0 --bootstrap-server "+op.Cluster.Bootstrap())...)
	if started.Code != clitest.ExitOK {
		op.T.Fatalf("%s: exit code %d, want 0\n%s%s", printed, started.Code, started.Out, started.Err)
	}
	return strings.Fields("--verify --bootstrap-server " + op.Cluster.Bootstrap() + " --reassignment-json-file " + planFile)
}

// waitUntilVerified repeats the --verify command until it removes the throttles.
func waitUntilVerified(op *realtest.Operator, verifyCommand []string) {
	wait.For(op.T, "--verify to clear the throttles", func() bool {
		return strings.Contains(runReassignTool(op, verifyCommand), "Clearing")
	})
}

func runReassignTool(op *realtest.Operator, argv []string) (output string) {
	code, output := op.Tools.Run("org.apache.kafka.tools.reassign.ReassignPartitionsCommand", argv...)
	if code != 0 {
		op.T.Fatalf("%s: exit code %d, want 0\n%s", argv, code, output)
	}
	return output
}
