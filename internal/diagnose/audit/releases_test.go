package audit

import (
	"testing"

	"kstate/internal/config"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check that the advice fits the Kafka release. kstate often knows only a range of possible
// releases, which c.setRelease sets. The clusters derive from healthyCluster (cluster_test.go), where
// brokers 1 to 3 all hold t-0, led by broker 1, and u-0, led by broker 2.

// Older controllers suspend automatic leader balancing while any partition is being reassigned.
func TestLeaderBalancingDuringReassignmentDependsOnRelease(t *testing.T) {
	// t-0 is not led by its preferred replica, and u-0 is being reassigned.
	reassigningOn := func(oldest, newest model.InterBrokerProtocol) func(*cluster) {
		return func(c *cluster) {
			c.setRelease(oldest, newest)
			c.setState("t-0", leader(2), isr(1, 2, 3))
			c.putTopicJSON("u", `"partitions":{"0":[2,3,1]},"adding_replicas":{"0":[1]}`)
			c.setState("u-0", leader(2), isr(2, 3))
		}
	}
	before34 := reassigningOn(model.IBP_2_8_IV0, model.IBP_3_3_IV0)
	since34 := reassigningOn(model.IBP_3_4_IV0, model.LatestIBP)
	either := reassigningOn(model.IBP_2_8_IV0, model.LatestIBP)
	balancingDisabled := func(c *cluster) {
		c.Config.Settings = config.OfFile("a file", map[string]string{
			"broker.id":                    "1",
			"auto.leader.rebalance.enable": "false",
		})
	}

	runOutputTests(t, []outputTest{
		{
			name: "before 3.4", change: before34, command: "why leadership",
			want:     []string{"is suspended while u-0 is being reassigned", "elects 0 of 1"},
			dontWant: []string{"every 300 s"},
		},
		{
			name: "before 3.4, why partition", change: before34, command: "why partition t-0",
			want:     []string{"while u-0 is being reassigned"},
			dontWant: []string{"wait for automatic balancing"},
		},
		{
			name: "since 3.4", change: since34, command: "why leadership",
			want:     []string{"every 300 s", "elects 1 of 1"},
			dontWant: []string{"u-0"},
		},
		{
			name: "release is unknown", change: either, command: "why leadership",
			want: []string{"u-0 is being reassigned", "from 2.8 to 3.9"},
		},
		{
			name: "balancing is disabled", change: allOf(before34, balancingDisabled), command: "why leadership",
			want:     []string{"is off"},
			dontWant: []string{"u-0", "every 300 s", "whether automatic"},
		},
	})
}

func TestReassignmentBefore24CannotBeCancelled(t *testing.T) {
	// t-0 is being reassigned from brokers 1 and 2, in the znode format from before Kafka 2.4.
	reassigningTo := func(target string) func(*cluster) {
		return func(c *cluster) {
			c.put("/brokers/topics/t", `{"version":1,"partitions":{"0":[`+target+`,2]}}`)
			c.put("/brokers/topics/u", `{"version":1,"partitions":{"0":[2,3,1]}}`)
			c.setState("t-0", leader(1), isr(1, 2))
			c.put("/admin/reassign_partitions",
				`{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[`+target+`]}]}`)
		}
	}
	running := reassigningTo("1,3")
	stuck := reassigningTo("1,4") // broker 4 is down
	cannotCancel := []string{"cannot cancel a reassignment"}
	cancellation := []string{"--cancel", "adding_replicas"}

	runOutputTests(t, []outputTest{
		{
			name: "running, audit", change: running, command: "audit",
			want:     []string{"t-0 is being reassigned to brokers 1 and 3"},
			dontWant: []string{"warning", "not started"},
		},
		{
			name: "running, why", change: running, command: "why partition t-0",
			want: cannotCancel, dontWant: cancellation,
		},
		{
			name: "stuck, audit", change: stuck, command: "audit",
			want:     []string{"cannot be reassigned to broker 4"},
			dontWant: cancellation,
		},
		{name: "stuck, why", change: stuck, command: "why partition t-0", want: cannotCancel, dontWant: cancellation},
		{
			name: "blocking a deletion", change: allOf(running, withDeletionOf("t")), command: "why topic t",
			want:     cannotCancel,
			dontWant: cancellation,
		},
	})
}

// Before Kafka 2.4, there is no request for an unclean election, so the topic config has to trigger it.
func TestUncleanElectionAdviceDependsOnRelease(t *testing.T) {
	const (
		byRequest = "--strategy unclean"
		byConfig  = "set unclean.leader.election.enable=true for t"
		caveat    = "before Kafka 2.4"
	)
	offlineOn := func(oldest, newest model.InterBrokerProtocol) func(*cluster) {
		return func(c *cluster) {
			c.setRelease(oldest, newest)
			c.removeBrokers(3)
			c.setState("t-0", noLeader, isr(3))
		}
	}
	before24 := offlineOn(model.IBP_1_1_IV0, model.IBP_2_3_IV0)

	runOutputTests(t, []outputTest{
		{
			name: "before 2.4", change: before24, command: "why partition t-0",
			want:     []string{byConfig},
			dontWant: []string{byRequest},
		},
		{name: "before 2.4, audit", change: before24, command: "audit", dontWant: []string{byRequest}},
		{
			name: "2.6 at most", change: offlineOn(model.IBP_1_1_IV0, model.IBP_2_6_IV0), command: "why partition t-0",
			want:     []string{byConfig, "kafka-configs.sh --zookeeper", "move the controller"},
			dontWant: []string{byRequest},
		},
		{
			name: "any release", change: offlineOn(model.IBP_1_1_IV0, model.LatestIBP), command: "why partition t-0",
			want: []string{byRequest, caveat},
		},
		{
			name: "since 2.4", change: offlineOn(model.IBP_2_4_IV0, model.LatestIBP), command: "why partition t-0",
			want:     []string{byRequest},
			dontWant: []string{byConfig, caveat},
		},
	})
}

// With all brokers down, nothing shows whether they are old. An old zookeeper-shell.sh would fail on
// "set -v", but still exit with status 0.
func TestUnknownReleaseGetsCommandsThatWorkOnAllReleases(t *testing.T) {
	c := outageCluster(1, allBrokersDown.hasFailed)
	topic, _ := assignmentIn(c.Znodes.Znode(znode.TopicPath("t0")))
	oldFormat := znode.TopicAssignment{Version: 1, Partitions: topic.Partitions}
	c.put(znode.TopicPath("t0"), string(znode.EncodeTopic(oldFormat)))

	texttest.CheckInOrder(t, auditText(t, c.Snapshot), ` set /config/topics/t0 '`, "only if you pass it with -v")
}
