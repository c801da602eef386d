//go:build real

package remedies_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/finding"
	"kstate/model/znode"
)

// To retire a broker is to remove it from all replica lists once it is gone for good. This test does so
// on a real cluster, using only the commands that kstate prints. op.ApplyAdvice(text) carries out the
// advice of kstate audit that begins with the text.

// Retiring a broker must make the cluster healthy, and lose no records from partitions that have
// another replica.
func TestRealBrokersAreRetired(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4})
	op := newOperator(t, cluster, jars)
	op.Tools = jars.StartToolbox(t)
	producers := []*realtest.Writer{
		createTopicWithProducer(op, "led", onBrokers(4, 1, 2)),
		createTopicWithProducer(op, "throttled", onBrokers(1, 4)),
	}
	wide := createWideTopic(op)
	wide.writeAndReadBack()

	retireBroker4(op)
	wide.writeAndReadBack()

	retireCrashedKstate(op)

	retireBroker3WithoutSpare(op)
	wide.writeAndReadBack()

	checkNoRecordsLost(producers)
}

// retireBroker4 kills broker 4. It moves the topic "throttled" off it with a saved plan, and the other
// topics with kstate.
func retireBroker4(op *realtest.Operator) {
	op.Cluster.KillBroker(4)
	waitForRetirementAdvice(op, 4)

	verifyCommand := startReplacingBroker4(op, "throttled")
	waitUntilVerified(op, verifyCommand)

	op.ApplyAdvice("if broker 4 is gone for good")
	waitUntilCheckPasses(op)
}

// retireCrashedKstate removes replicas on kstate's own broker ID, 1000. Brokers may assign those while
// kstate is the controller, and they remain if it crashes before it can repair them.
func retireCrashedKstate(op *realtest.Operator) {
	// In these partitions, kstate is the only replica, the preferred one, and the last of four.
	op.Cluster.Put(znode.TopicPath("auto"), `{"version":1,"partitions":{"0":[1000],"1":[1000,1],"2":[1,2,3,1000]}}`)

	// This topic's deletion waits for its replicas on kstate.
	op.Cluster.Put(znode.TopicPath("doomed"), `{"version":1,"partitions":{"0":[1,1000],"1":[1000]}}`)
	op.AwaitISR("doomed", 1)
	op.Cluster.Put(znode.DeleteTopicPath("doomed"), "")
	waitForRetirementAdvice(op, 1000)

	op.ApplyAdvice("if broker 1000 is gone for good, or was kstate")
	waitUntilCheckPasses(op)
}

// retireBroker3WithoutSpare kills broker 3. Too few brokers then remain for three replicas, and one
// partition has no other replica.
func retireBroker3WithoutSpare(op *realtest.Operator) {
	lone := createTopicWithProducer(op, "lone", onBrokers(3))
	op.Cluster.KillBroker(3)
	waitForRetirementAdvice(op, 3)

	op.ApplyAdvice("if broker 3 is gone for good")
	waitUntilCheckPasses(op)
	lone.AwaitWrites()
}

// waitForRetirementAdvice waits until kstate explains what to do if a broker is gone for good, and the
// controller has caught up.
func waitForRetirementAdvice(op *realtest.Operator, id int32) {
	broker := fmt.Sprint("broker ", id)
	wait.For(op.T, "the advice to retire "+broker, func() bool {
		return strings.Contains(op.Why(broker).Out, "gone for good")
	})
	op.AwaitController()
}

// waitUntilCheckPasses waits until kstate check finds the cluster healthy.
func waitUntilCheckPasses(op *realtest.Operator) {
	var last clitest.Output
	defer func() { op.T.Log(last.Out, last.Err) }() // also after a timeout
	wait.For(op.T, "a healthy cluster", func() bool {
		last = clitest.Kstate(op.T, "check", "--ask-brokers", "--zookeeper", op.Cluster.Connect())
		return last.Code == clitest.ExitOK
	})
}

func checkNoRecordsLost(producers []*realtest.Writer) {
	for _, producer := range producers {
		producer.AwaitWrites()
		producer.CheckLosses(&finding.Remedy{}) // a remedy that announces no loss
	}
}

const widePartitions = 100

// A wideTopic has many partitions, each with one replica on broker 4 and one on another broker.
type wideTopic struct {
	operator *realtest.Operator
	written  int // records so far
}

func createWideTopic(op *realtest.Operator) *wideTopic {
	var assignment [][]int32
	for partition := range int32(widePartitions) {
		replicas := []int32{4, 1 + partition%3}
		if partition%2 == 1 {
			slices.Reverse(replicas) // broker 4 leads only every other partition
		}
		assignment = append(assignment, replicas)
	}
	op.Cluster.CreateTopic("wide", assignment, nil)
	return &wideTopic{operator: op}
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
