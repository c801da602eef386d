package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/paste"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/texttest"
	"kstate/model"
)

// These tests check the advice that kstate gives for pasted output of kafka-topics --describe. Such
// output doesn't show which brokers are up, and older versions don't show reassignments.

func mustParsePaste(t *testing.T, text string) *state.Snapshot {
	t.Helper()
	result, err := paste.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return result.Snapshot
}

// pastedTopic parses the description of a topic t. Each argument is a line without its "Topic: t".
func pastedTopic(t *testing.T, header string, partitions ...string) *state.Snapshot {
	t.Helper()
	text := "Topic: t\t" + header + "\n"
	for _, partition := range partitions {
		text += "\tTopic: t\t" + partition + "\n"
	}
	return mustParsePaste(t, text)
}

// pasteOf prints snap as kafka-topics --describe would, and parses that output. It returns nil if
// there are no partitions.
func pasteOf(snap *state.Snapshot) *state.Snapshot {
	const (
		topicFormat     = "Topic: %s\tPartitionCount: %d\tReplicationFactor: 2\tConfigs: %s\n"
		partitionFormat = "\tTopic: %s\tPartition: %d\tLeader: %d\tReplicas: %s\tIsr: %s\n"
	)
	decoded := state.ClusterOf(snap)

	var text strings.Builder
	for topic := range decoded.View().Topics() {
		configs := ""
		if unclean := decoded.Setting(model.UncleanSetting, topic.Name, decoded.Controller().ID); unclean.Missing == nil {
			configs = model.UncleanSetting + "=" + unclean.Value
		}
		fmt.Fprintf(&text, topicFormat, topic.Name, topic.PartitionCount(), configs)

		for n, p := range topic.Partitions() {
			leaderID := model.NoLeader
			if p.IsOnline() {
				leaderID = p.Leader()
			}
			fmt.Fprintf(&text, partitionFormat,
				topic.Name, n, leaderID, model.JoinIDs(p.Assignment.Replicas), model.JoinIDs(p.ISR()))
		}
	}

	result, err := paste.Read(strings.NewReader(text.String()))
	if err != nil {
		return nil
	}
	return result.Snapshot
}

func TestExtraReplicaInPasteMayBeReassignment(t *testing.T) {
	const (
		header       = "PartitionCount: 2\tReplicationFactor: 2\tConfigs: "
		healthyLine  = "Partition: 0\tLeader: 3\tReplicas: 3,1\tIsr: 3,1"
		extraReplica = "Partition: 1\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2"
	)
	for _, command := range []string{"audit", "why topic t", "why partition t-1"} {
		t.Run(command, func(t *testing.T) {
			text := commandText(t, pastedTopic(t, header, healthyLine, extraReplica), command)
			texttest.CheckInOrder(t, text,
				"reassignment", "Try: check whether a reassignment is running", "kstate reassign --list")
		})
	}

	t.Run("the lagging replica is not an extra one", func(t *testing.T) {
		snap := pastedTopic(t, header, healthyLine, "Partition: 1\tLeader: 1\tReplicas: 1,3\tIsr: 1")
		wantAbsent(t, commandText(t, snap, "audit"), "running", "reassign --list")
	})

	t.Run("a tool that prints topic IDs would show a reassignment", func(t *testing.T) {
		snap := pastedTopic(t, "TopicId: SiX7TQJGmcLYK70KZR63Zg\t"+header, healthyLine, extraReplica)
		wantAbsent(t, commandText(t, snap, "audit"), "running", "reassign --list")
	})
}

func TestPasteShowsPendingUncleanElection(t *testing.T) {
	topicWithUnclean := func(t *testing.T, enabled string) *state.Snapshot {
		return pastedTopic(t,
			"PartitionCount: 2\tReplicationFactor: 2\tConfigs: unclean.leader.election.enable="+enabled,
			"Partition: 0\tLeader: 4\tReplicas: 1,4\tIsr: 4,1", // so broker 4 is up
			"Partition: 1\tLeader: -1\tReplicas: 4,5\tIsr: 5")
	}

	for _, command := range []string{"audit", "why topic t", "why partition t-1"} {
		t.Run(command, func(t *testing.T) {
			texttest.CheckInOrder(t, commandText(t, topicWithUnclean(t, "true"), command),
				"the next election will make broker 4 the leader of t-1", "in effect")
			wantAbsent(t, commandText(t, topicWithUnclean(t, "false"), command), "next election")
		})
	}
}

func TestPasteGetsPreferredElectionIfReplicaIsInSync(t *testing.T) {
	const header = "PartitionCount: 1\tReplicationFactor: 2\tConfigs: "
	const election = "kstate elect run --strategy preferred"
	inSync := pastedTopic(t, header, "Partition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1,2")
	outOfSync := pastedTopic(t, header, "Partition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1")

	for _, command := range []string{"audit", "why leadership", "why topic t", "why partition t-0"} {
		t.Run(command, func(t *testing.T) {
			wantContains(t, commandText(t, inSync, command), election)
			wantAbsent(t, commandText(t, outOfSync, command), election)
		})
	}
}

func TestPasteWithEmptyISRsGetsOneRemedyEndingInElection(t *testing.T) {
	const online = "Partition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2" // so brokers 1 and 2 are up

	t.Run("the replicas may be down", func(t *testing.T) {
		snap := pastedTopic(t, "PartitionCount: 3\tConfigs:",
			online,
			"Partition: 1\tLeader: -1\tReplicas: 3,4\tIsr: ",
			"Partition: 2\tLeader: -1\tReplicas: 4,5\tIsr: ")

		text := commandText(t, snap, "audit")
		texttest.CheckInOrder(t, text, "start brokers 3, 4 and 5", "elect the replica with the most records")
		wantCount(t, text, "Try:", 1)
	})

	t.Run("the replicas are up", func(t *testing.T) {
		snap := pastedTopic(t, "PartitionCount: 2\tConfigs:", online, "Partition: 1\tLeader: -1\tReplicas: 1,2\tIsr: ")

		wantContains(t, whyText(t, snap, "partition t-1"), "elect the replica with the most records")
	})
}

func TestPasteShowsWhatPendingWorkWaitsFor(t *testing.T) {
	const (
		header          = "PartitionCount: 1\tConfigs:"
		marked          = "\tMarkedForDeletion: true"
		broker3Lags     = "Partition: 0\tLeader: 1\tReplicas: 3,1\tIsr: 1"
		allInSync       = "Partition: 0\tLeader: 1\tReplicas: 3,1\tIsr: 1,3"
		movingToBroker3 = "\tAdding Replicas: 3\tRemoving Replicas: 1"
	)
	deletion := pastedTopic(t, header+marked, broker3Lags)
	reassignment := pastedTopic(t, header, broker3Lags+movingToBroker3)
	deletionDuringReassignment := pastedTopic(t, header+marked, allInSync+movingToBroker3)

	for _, command := range []string{"audit", "why topic t"} {
		t.Run(command, func(t *testing.T) {
			for _, snap := range []*state.Snapshot{deletion, reassignment} {
				text := commandText(t, snap, command)
				texttest.CheckInOrder(t, text,
					"is waiting for broker 3 if that broker is down", "start broker 3 if it is down")
				wantCount(t, text, "waiting for broker 3", 1)
			}
			wantContains(t, commandText(t, deletionDuringReassignment, command), "is waiting for the reassignment of t-0")
		})
	}
}

func TestPasteAdviceCoversLostDisk(t *testing.T) {
	snap := mustParsePaste(t, "Topic: pay\tPartition: 0\tLeader: none\tReplicas: 1,2,3\tIsr: 3\n")

	for _, text := range []string{whyText(t, snap, "broker 3"), auditText(t, snap)} {
		texttest.CheckInOrder(t, text,
			"if broker 3 still has its data", "start broker 3", "If broker 3 has lost its disk", "do not start it yet")
	}
}

func TestPasteAdviceStartsBrokersInSafeOrder(t *testing.T) {
	c := clusterWith(withBroker3Down)
	wantContains(t, whyText(t, pasteOf(c.Snapshot), "broker 3"), "Try: start broker 3 if it is down\n")

	// Now broker 3 would be elected uncleanly if it started before broker 4.
	c.setTopic("payments", replicas(4, 3), noLeader, isr(4))
	c.setTopicConfig("payments", model.UncleanSetting, "true")
	texttest.CheckInOrder(t, whyText(t, pasteOf(c.Snapshot), "broker 3"),
		"if broker 4 still has its data", "1. start broker 4", "2. start broker 3", "do not start it yet")
}
