//go:build real

package admin_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// startProductionCluster starts three ZooKeeper servers, and three brokers of the given release
// that require a SASL login.
func startProductionCluster(t *testing.T, version string) *realkafka.Cluster {
	jars := realkafka.Require(t, version)
	ensemble := realkafka.StartSecured(t, jars, realkafka.Security{Servers: 3})
	servers := strings.TrimSuffix(ensemble.Connect, "/kafka")
	return realkafka.StartCluster(t, jars, realkafka.Options{Login: true, ZooKeeper: servers})
}

// brokerAddress returns the host:port of a broker. Brokers are numbered from 1.
func brokerAddress(cluster *realkafka.Cluster, id int32) string {
	return strings.Split(cluster.Bootstrap(), ",")[id-1]
}

// mustSnapshot reads the cluster's current state from ZooKeeper.
func mustSnapshot(t *testing.T, cluster *realkafka.Cluster) realkafka.Step {
	t.Helper()
	snapshot, err := realkafka.Snapshot(cluster.Conn, cluster.Chroot)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// mustReadTransitions returns the transitions that were added to log since the last call.
func mustReadTransitions(t *testing.T, log *realkafka.TransitionLog) []realkafka.Transition {
	t.Helper()
	transitions, err := log.Next()
	if err != nil {
		t.Fatal(err)
	}
	return transitions
}

// waitForScreen waits until a dashboard's screen meets a condition, and returns that screen.
func waitForScreen(dashboard *clitest.Pane, what string, condition func(screen string) bool) string {
	dashboard.T.Helper()
	var last string
	dashboard.Await(clitest.Timeout, what, func(screen string) bool {
		last = screen
		return condition(screen)
	})
	return last
}

// checkZnodeAbsent checks that there is no znode at path, which is relative to the chroot.
func checkZnodeAbsent(t *testing.T, cluster *realkafka.Cluster, path string) {
	t.Helper()
	exists, _, err := cluster.Conn.Exists(cluster.Chroot + path)
	if err != nil {
		t.Errorf("Exists(%s): %v", path, err)
	} else if exists {
		t.Errorf("znode %s exists, want it deleted", path)
	}
}

// checkContains checks that got, which is described by what, contains want.
func checkContains(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

// produceUntilTestEnds puts a light load on a topic. It ignores errors, because tests may delete
// the topic or stop its brokers.
func produceUntilTestEnds(t *testing.T, cluster *realkafka.Cluster, topic string) {
	producer := cluster.Client()
	go func() {
		for t.Context().Err() == nil {
			producer.ProduceSync(t.Context(), &kgo.Record{Topic: topic})
			time.Sleep(50 * time.Millisecond)
		}
	}()
}

// checkNoRecordLost checks that each acknowledged value can be read from the topic "kept", to which
// realtest.KeepProducing writes.
func checkNoRecordLost(t *testing.T, cluster *realkafka.Cluster, acknowledged map[string]bool) {
	countMissing := func(consumed map[string]int) int {
		missing := 0
		for value := range acknowledged {
			if consumed[value] == 0 {
				missing++
			}
		}
		return missing
	}

	servers := strings.Split(cluster.Bootstrap(), ",")
	consumer := realtest.DialKafka(t, servers[0], kgo.SeedBrokers(servers...),
		kgo.ConsumeTopics("kept"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	consumed := realtest.Consume(realtest.MinutesContext(t, 2), t, consumer, func(consumed map[string]int) bool {
		return countMissing(consumed) == 0
	})

	t.Logf("%d records acknowledged", len(acknowledged))
	if len(acknowledged) == 0 {
		t.Error("got no acknowledged records, want some")
	}
	if lost := countMissing(consumed); lost > 0 {
		t.Errorf("%d acknowledged records were lost, want 0", lost)
	}
}

// elapsed returns the time since start, rounded for the test's log.
func elapsed(start time.Time) time.Duration {
	return time.Since(start).Round(100 * time.Millisecond)
}
