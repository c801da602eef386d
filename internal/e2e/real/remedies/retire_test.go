//go:build real

package remedies_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// These tests retire dead brokers from a real cluster, using only the commands that kstate prints.
// p.CreateTopicWithWriter(name, config, replicas...) creates a topic of one partition, and keeps producing to it.

// Retiring a broker must make the cluster healthy, and lose no records from partitions that have
// another replica.
func TestRealBrokersAreRetired(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4})
	p := newOperator(t, c, jars)
	p.Tools = jars.StartToolbox(t)
	producers := []*realtest.Writer{p.CreateTopicWithWriter("led", nil, 4, 1, 2), p.CreateTopicWithWriter("throttled", nil, 1, 4)}
	wide := createWideTopic(p)
	wide.writeAndReadBack()

	// Broker 4 dies. Move one topic off it with Kafka's tool, and the others with kstate.
	c.KillBroker(4)
	waitForRetirementAdvice(p, 4)
	verifyCommand := startReplacingBroker4(p, "throttled")
	waitUntilVerified(p, verifyCommand)
	p.ApplyAdvice("if broker 4 is gone for good")
	waitUntilCheckPasses(p)
	wide.writeAndReadBack()

	// While kstate is the controller, brokers may assign replicas to its ID, 1000. Those remain if
	// kstate crashes before it can repair them.
	c.Put(model.TopicPath("auto"), `{"version":1,"partitions":{"0":[1000],"1":[1000,1],"2":[1,2,3,1000]}}`)
	c.Put(model.TopicPath("doomed"), `{"version":1,"partitions":{"0":[1,1000],"1":[1000]}}`)
	p.AwaitISR("doomed", 1)
	c.Put(model.DeleteTopicPath("doomed"), "")
	waitForRetirementAdvice(p, 1000)
	p.ApplyAdvice("if broker 1000 is gone for good, or was kstate")
	waitUntilCheckPasses(p)

	// Broker 3 dies. Too few brokers remain for three replicas, and one partition has no other replica.
	lone := p.CreateTopicWithWriter("lone", nil, 3)
	c.KillBroker(3)
	waitForRetirementAdvice(p, 3)
	p.ApplyAdvice("if broker 3 is gone for good")
	waitUntilCheckPasses(p)
	lone.AwaitWrites()

	wide.writeAndReadBack()
	checkNoRecordsLost(producers)
}

// Replacing a broker with a throttled reassignment must keep the replication factor, even while a
// lagging follower holds things up. Afterwards no throttle may remain.
func TestRealBrokersAreRetiredWithAThrottle(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers:    4,
		Links:      true,
		BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "12000"},
	})
	p := newOperator(t, c, jars)
	p.Tools = jars.StartToolbox(t)
	producers := []*realtest.Writer{
		p.CreateTopicWithWriter("lagging", nil, 2, 3, 4),
		p.CreateTopicWithWriter("moving", nil, 2, 4),
		p.CreateTopicWithWriter("plain", nil, 1, 4),
	}
	c.KillBroker(4)
	waitForRetirementAdvice(p, 4)

	// The topic itself has a lagging replica.
	stallBroker3(p)
	checkThrottledReplacement(p, "lagging", 3)

	// The topic is fine, but another topic's reassignment is waiting for broker 3.
	stallBroker3(p)
	changer := clitest.NewChanger(t, c.Connect())
	changer.RunJSON(clitest.ExitOK, "reassign --topic moving --partition 0 --replicas 2,3 --timeout 0")
	p.AwaitReplicas("moving", 2, 3, 4)
	checkThrottledReplacement(p, "plain", 2)

	waitUntilCheckPasses(p)
	checkNoRecordsLost(producers)
}

// stallBroker3 stops broker 3 from fetching from broker 2, and waits until it has left the ISR of "lagging".
func stallBroker3(p *realtest.Operator) {
	p.Cluster.Link(2).CutFollower(3)
	others := model.Without(liveReplicas(p, "lagging"), []int32{3})
	p.AwaitISR("lagging", others...)
}

// checkThrottledReplacement starts to replace broker 4 in a topic while broker 3 is stalled. It then
// lets broker 3 fetch again, and checks the result.
func checkThrottledReplacement(p *realtest.Operator, topic string, wantFactor int) {
	t := p.T
	verifyCommand := startReplacingBroker4(p, topic)
	if got := throttledZnodes(p); len(got) < 3 {
		t.Fatalf("while replacing in %s: got throttles in %v, want them in at least 3 znodes", topic, got)
	}
	if got := liveReplicas(p, topic); len(got) != wantFactor {
		t.Fatalf("while replacing in %s: got live replicas %v, want %d", topic, got, wantFactor)
	}

	p.Cluster.Link(2).Repair()
	waitUntilVerified(p, verifyCommand)

	if _, isr, replicas := p.Partition0(topic); len(replicas) != wantFactor || len(isr) != wantFactor {
		t.Fatalf("after replacing in %s: got replicas %v and ISR %v, want %d in each", topic, replicas, isr, wantFactor)
	}
	if got := throttledZnodes(p); len(got) > 0 {
		t.Fatalf("after replacing in %s: got throttles in %v, want none", topic, got)
	}
}

// liveReplicas returns the sorted replicas of a topic's partition 0 whose brokers are running.
func liveReplicas(p *realtest.Operator, topic string) []int32 {
	_, _, replicas := p.Partition0(topic)
	slices.Sort(replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !p.Cluster.IsRunning(id) })
}

// throttledZnodes returns the paths of the broker and topic configs that have a throttle.
func throttledZnodes(p *realtest.Operator) (paths []string) {
	tree, err := realkafka.ReadTree(p.Cluster.Conn, p.Cluster.Chroot)
	must(p.T, err)
	for path, znode := range tree {
		if strings.Contains(znode.Data, ".throttled.") {
			paths = append(paths, path)
		}
	}
	return paths
}

// waitForRetirementAdvice waits until kstate explains what to do if a broker is gone for good, and the
// controller has caught up.
func waitForRetirementAdvice(p *realtest.Operator, id int32) {
	broker := fmt.Sprint("broker ", id)
	wait.For(p.T, "the advice to retire "+broker, func() bool {
		return strings.Contains(p.Why(broker).Out, "gone for good")
	})
	p.AwaitController()
}

func waitUntilCheckPasses(p *realtest.Operator) {
	var last clitest.Output
	defer func() { p.T.Log(last.Out, last.Err) }() // also after a timeout
	wait.For(p.T, "a healthy cluster", func() bool {
		last = clitest.Kstate(p.T, "check", "--ask-brokers", "--zookeeper", p.Cluster.Connect())
		return last.Code == clitest.ExitOK
	})
}

func checkNoRecordsLost(producers []*realtest.Writer) {
	for _, producer := range producers {
		producer.AwaitWrites()
		producer.CheckLosses(&model.Remedy{}) // a remedy that announces no loss
	}
}

// toolClasses has the main class of each Kafka script that a saved plan uses.
var toolClasses = map[string]string{
	"kafka-reassign-partitions.sh": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
	"kafka-configs.sh":             "kafka.admin.ConfigCommand",
}

// startReplacingBroker4 has kstate save a reassignment plan for Kafka's own tools. It runs the printed
// commands up to the one with --verify, which it returns.
func startReplacingBroker4(p *realtest.Operator, topic string) (verifyCommand []string) {
	planFile := filepath.Join(p.T.TempDir(), "plan.json")
	result := clitest.Kstate(p.T, "reassign", "--replace-broker", "4", "--topic", topic,
		"--out", planFile, "--zookeeper", p.Cluster.Connect())
	p.T.Log(result.Out, result.Err)

	for line := range strings.Lines(result.Out) {
		argv := strings.Fields(strings.ReplaceAll(line, "'", ""))
		if len(argv) == 0 || toolClasses[argv[0]] == "" {
			continue // not a command
		}
		if slices.Contains(argv, "--verify") {
			return argv
		}
		runKafkaTool(p, argv)
	}
	p.T.Fatal("kstate printed no command with --verify")
	return nil
}

// waitUntilVerified repeats the --verify command until it removes the throttles.
func waitUntilVerified(p *realtest.Operator, verifyCommand []string) {
	wait.For(p.T, "--verify to clear the throttles", func() bool {
		return strings.Contains(runKafkaTool(p, verifyCommand), "Clearing")
	})
}

func runKafkaTool(p *realtest.Operator, argv []string) (output string) {
	code, output := p.Tools.Run(toolClasses[argv[0]], argv[1:]...)
	if code != 0 {
		p.T.Fatalf("%s: exit code %d, want 0\n%s", argv, code, output)
	}
	return output
}

const widePartitions = 100

// A wideTopic has many partitions, each with one replica on broker 4 and one on another broker.
type wideTopic struct {
	operator *realtest.Operator
	written  int // records so far
}

func createWideTopic(p *realtest.Operator) *wideTopic {
	var assignment [][]int32
	for partition := range int32(widePartitions) {
		replicas := []int32{4, 1 + partition%3}
		if partition%2 == 1 {
			slices.Reverse(replicas) // broker 4 leads only every other partition
		}
		assignment = append(assignment, replicas)
	}
	p.Cluster.CreateTopic("wide", assignment, nil)
	return &wideTopic{operator: p}
}

// writeAndReadBack adds a record to each partition, reads all records ever written, and waits until the
// cluster is healthy.
func (w *wideTopic) writeAndReadBack() {
	t := w.operator.T
	broker1, _, _ := strings.Cut(w.operator.Cluster.Bootstrap(), ",")
	client, err := kgo.NewClient(
		kgo.SeedBrokers(broker1),
		kgo.ConsumeTopics("wide"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
	)
	must(t, err)
	defer client.Close()

	var records []*kgo.Record
	for partition := range int32(widePartitions) {
		records = append(records, &kgo.Record{Topic: "wide", Partition: partition, Value: fmt.Append(nil, w.written)})
		w.written++
	}
	must(t, client.ProduceSync(clitest.TimeoutContext(t), records...).FirstErr())

	realtest.Consume(clitest.TimeoutContext(t), t, client, func(seen map[string]int) bool { return len(seen) == w.written })
	waitUntilCheckPasses(w.operator)
}
