//go:build real

package remedies_test

import (
	"encoding/json"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// In these incidents, an obvious remedy does harm. The operator does only the first thing that audit prints, and the
// producer must lose nothing.

// Upgrading a second broker would leave one replica in sync, which is too few.
func TestRealFirstRemedyAfterUnpinnedUpgrade(t *testing.T) {
	oldJars := realkafka.Require(t, "2.8.2")
	newJars := realkafka.Require(t, "3.9.2")
	op := newOperator(t, realkafka.StartCluster(t, oldJars, realkafka.Options{}), oldJars)
	producer := createTopicWithProducer(op, "orders", onBrokers(1, 2, 3), "min.insync.replicas=2")
	restartBroker3 := func(conf map[string]string) {
		op.Stop(3)
		producer.AwaitWrites()
		op.Cluster.Install(3, newJars, conf)
		op.Start(3)
	}
	restartBroker3(nil)

	remedy := awaitFirstRemedy(op)
	setting, isRestart := strings.CutPrefix(remedy.Do, "restart broker 3 with ")
	if !isRestart {
		t.Fatalf("the first remedy is: %s", remedytest.Text(&remedy))
	}
	name, value, _ := strings.Cut(setting, "=")
	restartBroker3(map[string]string{name: value})

	op.AwaitISR("orders", 1, 2, 3)
	producer.AwaitWrites()
	producer.CheckLosses(&remedy)
}

// Broker 3 has the only copy. The last in-sync replica is down too, with an intact disk from which the log is gone.
func TestRealFirstRemedyForHalfDeletedTopicWithTwoBrokersDown(t *testing.T) {
	const maxRemedies = 4
	jars := realkafka.Require(t, "3.9.2")
	op := newOperator(t, realkafka.StartCluster(t, jars, realkafka.Options{}), jars)
	producer := startBlockedDeletion(op)

	_, isr, _ := op.Partition0(producer.Topic)
	op.Stop(isr[0])
	op.AwaitController()
	op.RemoveTree(znode.DeleteTopicPath(producer.Topic))

	for range maxRemedies {
		if leader, _, _ := op.Partition0(producer.Topic); leader != model.NoLeader {
			break
		}
		op.ApplyAdvice(awaitFirstRemedy(op).Do, "--ask-brokers")
	}

	op.AwaitISR(producer.Topic, 1, 2, 3)
	producer.AwaitWrites()
	producer.CheckLosses(&finding.Remedy{}) // no announcement excuses a loss
}

// awaitFirstRemedy returns audit's first remedy, once that is more than to wait.
func awaitFirstRemedy(op *realtest.Operator) finding.Remedy {
	var report struct{ Advice []finding.Remedy }
	wait.For(op.T, "a remedy", func() bool {
		report.Advice = nil
		output := clitest.Kstate(op.T, "audit", "--json", "--ask-brokers", "--zookeeper", op.Cluster.Connect())
		must(op.T, json.Unmarshal([]byte(output.Out), &report))
		return len(report.Advice) > 0 && report.Advice[0].Order[0].Kind != finding.ActionWait
	})
	return report.Advice[0]
}
