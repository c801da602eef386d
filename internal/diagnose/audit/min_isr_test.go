package audit

import (
	"slices"
	"testing"

	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
)

// These tests check the advice for partitions below min.insync.replicas. Lowering the minimum reduces
// durability, so it comes after the other remedies. They use the incidents in testdata/advice, or
// healthyCluster (cluster_test.go), where broker 1 leads t-0 and broker 2 leads u-0.

func TestAddingReplicasComesBeforeLoweringMinISR(t *testing.T) {
	offsets := loadIncident(t, "offsets-below-the-minimum-on-kafka-1").With(override(config.MinISR, "2"))
	texttest.CheckInOrder(t, auditText(t, offsets),
		"Fix: ", "raise the replication factor", "Or:  set min.insync.replicas=1", "kafka-configs.sh --zookeeper")
}

func TestLoweringMinISRIsFirstFixIfThereIsOnlyOneBroker(t *testing.T) {
	transactions := loadIncident(t, "transactions-below-the-minimum-on-kafka-2-4")
	texttest.CheckInOrder(t, auditText(t, transactions),
		"Fix: set min.insync.replicas=1", "kafka-configs.sh --zookeeper")
}

func TestMoreReplicasAreOfferedWhileTheirBrokerIsDown(t *testing.T) {
	c := clusterWith(withBroker3Down, withReplicas("t", replicas(1, 2)), withMinISR("t", "3"))

	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		"at least 3 as soon as 3 brokers are up", "set min.insync.replicas=2")
}

func TestRestoringISRComesBeforeLoweringMinISR(t *testing.T) {
	c := clusterWith(withState("t-0", leader(1), isr(1)), withMinISR("t", "2"))

	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		"examine the leader", "wait for brokers 2 and 3", "restart broker 2", "set min.insync.replicas=1")
}

func TestWhyBelowMinISRNamesStalledFollower(t *testing.T) {
	c := clusterWith(damage[rules.FollowerNotFetching], withMinISR("u", "3"))

	texttest.CheckInOrder(t, runWhy(t, c.Snapshot, "partition u-0").Answer, "acks=all", "too slowly or not at all")
}

func TestTopicBelowMinISRGetsOneCountAndOneCommand(t *testing.T) {
	c := clusterWith(withBroker1Leading12Partitions, withBroker(4), withMinISR("t", "4"))

	wantContains(t, auditText(t, c.Snapshot), "kstate reassign --topic t --replication-factor 4")

	const limit = 5
	wantContains(t, resultText(t, runRules(t, c.Snapshot), limit), "min.insync.replicas: 12 in t")
}

func TestEachLeaderHasItsOwnMinISR(t *testing.T) {
	c := healthyCluster()
	c.setState("t-0", leader(1), isr(1))
	c.setState("u-0", leader(2), isr(2))
	c.response(1).Settings = map[string]string{config.MinISR: "1"}
	c.response(2).Settings = map[string]string{config.MinISR: "2"}

	tests := []struct {
		name    string
		configs *config.Broker
		want    []string // the partitions below the minimum
	}{
		{"brokers win over a file", config.OfFile("a file", map[string]string{"broker.id": "1"}), []string{"u-0"}},
		{"--override wins over brokers", override(config.MinISR, "1"), nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, finding := range runRules(t, c.With(tt.configs).WithAnswers(c.Brokers)).Findings {
				if finding.Is(rules.UnderMinISR) {
					got = append(got, finding.Partition)
				}
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("got %q below min.insync.replicas, want %q", got, tt.want)
			}
		})
	}
}
