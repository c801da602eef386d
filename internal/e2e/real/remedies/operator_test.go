//go:build real

package remedies_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// newOperator returns a stand-in for an operator who does to the cluster exactly what kstate prints.
// To run Kafka's command-line tools, it also needs its Tools field.
func newOperator(t *testing.T, c *realkafka.Cluster, jars *realkafka.Jars) *realtest.Operator {
	return &realtest.Operator{
		T:       t,
		Cluster: c,
		Jars:    jars,
		Admin:   kadm.NewClient(c.Client()),
		Down:    map[int32]bool{},
	}
}

// createTopicWithProducer creates a topic of one partition, and keeps producing to it until the test
// ends. Each config has the form "name=value".
func createTopicWithProducer(op *realtest.Operator, topic string, replicas []int32, configs ...string) *realtest.Writer {
	op.T.Helper()
	settings := map[string]string{}
	for _, config := range configs {
		name, value, _ := strings.Cut(config, "=")
		settings[name] = value
	}
	return op.CreateTopicWithWriter(topic, settings, replicas...)
}

func onBrokers(ids ...int32) []int32 { return ids }

// kstate takes a state znode for the original if it was created within 10 s of its topic. A test that
// wants one recognized as recreated must let the topic reach this age first.
const minAgeForRecreatedState = 11 * time.Second

// raiseLeaderEpoch takes a topic's leader epoch above what a recreated state znode, which starts at 0,
// reaches during a remedy's restarts.
func raiseLeaderEpoch(op *realtest.Operator, topic string) {
	const leaderChanges = 4
	for range leaderChanges {
		op.ChangeLeader(topic)
	}
}

// anyVersion makes a write to ZooKeeper unconditional.
const anyVersion = -1

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
