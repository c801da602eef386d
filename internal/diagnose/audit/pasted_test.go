package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/paste"
)

// spokenOfPaste is spoken for a topic t with these settings and partitions.
func spokenOfPaste(t *testing.T, why, header string, partitions ...string) string {
	t.Helper()
	text := "Topic: t\t" + header + "\n"
	for _, p := range partitions {
		text += "\tTopic: t\t" + p + "\n"
	}
	result, err := paste.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return spoken(t, auditOf(t, result.Snapshot), why)
}

func TestAnExtraReplicaInAPasteMayBeAReassignment(t *testing.T) {
	const header, settled = "PartitionCount: 2\tReplicationFactor: 2\tConfigs: ", "Partition: 0\tLeader: 3\tReplicas: 3,1\tIsr: 3,1"
	const extra = "Partition: 1\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2"
	for _, why := range []string{"", "topic t", "partition t-1"} {
		says(t, spokenOfPaste(t, why, header, settled, extra), "reassignment", "Try: check whether a reassignment is running", "kstate reassign --list")
	}
	for name, text := range map[string]string{
		"one of the usual replicas": spokenOfPaste(t, "", header, settled, "Partition: 1\tLeader: 1\tReplicas: 1,3\tIsr: 1"),
		"a tool that shows moves":   spokenOfPaste(t, "", "TopicId: SiX7TQJGmcLYK70KZR63Zg\t"+header, settled, extra),
	} {
		if strings.Contains(text, "running") || strings.Contains(text, "reassign --list") {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

func TestAPasteShowsAnUncleanElectionThatIsDue(t *testing.T) {
	const header = "PartitionCount: 2\tReplicationFactor: 2\tConfigs: unclean.leader.election.enable="
	partitions := []string{"Partition: 0\tLeader: 4\tReplicas: 1,4\tIsr: 4,1", "Partition: 1\tLeader: -1\tReplicas: 4,5\tIsr: 5"}
	for _, why := range []string{"", "topic t", "partition t-1"} {
		says(t, spokenOfPaste(t, why, header+"true", partitions...), "the next election will make broker 4 the leader of t-1", "in effect")
		if text := spokenOfPaste(t, why, header+"false", partitions...); strings.Contains(text, "next election") {
			t.Errorf("although it is off:\n%s", text)
		}
	}
}

func TestAPasteGetsThePreferredElection(t *testing.T) {
	const header, command = "PartitionCount: 1\tReplicationFactor: 2\tConfigs: ", "kstate elect run --strategy preferred"
	for _, why := range []string{"", "leadership", "topic t", "partition t-0"} {
		says(t, spokenOfPaste(t, why, header, "Partition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1,2"), command)
		if text := spokenOfPaste(t, why, header, "Partition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1"); strings.Contains(text, command) {
			t.Errorf("although broker 2 is not in sync:\n%s", text)
		}
	}
}

func TestAPasteWithEmptyISRsGetsOnePlanWithTheElection(t *testing.T) {
	const online = "Partition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2"
	text := spokenOfPaste(t, "", "PartitionCount: 3\tConfigs:", online,
		"Partition: 1\tLeader: -1\tReplicas: 3,4\tIsr: ", "Partition: 2\tLeader: -1\tReplicas: 4,5\tIsr: ")
	says(t, text, "start brokers 3, 4 and 5", "elect the replica with the most records")
	if n := strings.Count(text, "Try:"); n != 1 {
		t.Errorf("%d plans:\n%s", n, text)
	}
	allUp := spokenOfPaste(t, "partition t-1", "PartitionCount: 2\tConfigs:", online, "Partition: 1\tLeader: -1\tReplicas: 1,2\tIsr: ")
	says(t, allUp, "elect the replica with the most records")
}

func TestAPasteSaysWhatUnfinishedWorkWaitsFor(t *testing.T) {
	const plain = "PartitionCount: 1\tConfigs:"
	const marked = plain + "\tMarkedForDeletion: true"
	const lacking = "Partition: 0\tLeader: 1\tReplicas: 3,1\tIsr: 1"
	const moving = "\tAdding Replicas: 3\tRemoving Replicas: 1"
	for _, why := range []string{"", "topic t"} {
		for _, text := range []string{spokenOfPaste(t, why, marked, lacking), spokenOfPaste(t, why, plain, lacking+moving)} {
			says(t, text, "is waiting for broker 3 if that broker is down", "start broker 3 if it is down")
			if strings.Count(text, "waiting for broker 3") != 1 {
				t.Errorf("the broker is not named once:\n%s", text)
			}
		}
		says(t, spokenOfPaste(t, why, marked, lacking+",3"+moving), "is waiting for the reassignment of t-0")
	}
}
