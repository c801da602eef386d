package paste

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// A paste is often incomplete. Read must keep what it can be sure of, and warn about the rest in
// Result.Doubts. The samples, such as describeOutput, are in helpers_test.go.

func TestReadNamesLinesThatItCannotUse(t *testing.T) {
	// kcat names the topic only in a header, so its partition lines count only if they fit that header.
	kcatHeader := func(partitions int) string { return fmt.Sprintf("topic \"a\" with %d partitions:\n", partitions) }
	kcatPartitions := func(numbers ...int) (text string) {
		for _, n := range numbers {
			text += fmt.Sprintf("partition %d, leader 1, replicas: 1, isrs: 1\n", n)
		}
		return text
	}

	tests := []struct {
		name           string
		text           string
		wantPartitions int    // of the topic a
		wantDoubt      string // empty if there must be none
	}{
		{
			name:           "all partitions, out of order",
			text:           kcatHeader(2) + kcatPartitions(1, 0),
			wantPartitions: 2,
		},
		{
			name:           "one of two partitions",
			text:           kcatHeader(2) + kcatPartitions(1),
			wantPartitions: 1,
		},
		{
			name:           "next topic's header is missing",
			text:           kcatHeader(2) + kcatPartitions(0, 1, 0, 1, 2),
			wantPartitions: 2,
			wantDoubt:      "lines 4 to 6, whose topic is not clear",
		},
		{
			name:      "more partitions than the header announces",
			text:      kcatHeader(2) + kcatPartitions(0, 1, 2),
			wantDoubt: "lines 2 to 4, whose",
		},
		{
			name:      "same partition twice",
			text:      kcatHeader(2) + kcatPartitions(1, 1),
			wantDoubt: "lines 2 to 3, whose",
		},
		{
			name:      "some partitions, out of order",
			text:      kcatHeader(3) + kcatPartitions(1, 0),
			wantDoubt: "lines 2 to 3, whose",
		},
		{
			name:           "partition before the first header",
			text:           kcatPartitions(0) + kcatHeader(2) + kcatPartitions(0, 1),
			wantPartitions: 2,
			wantDoubt:      "line 1, whose",
		},
		{
			name:           "invalid config value",
			text:           strings.Replace(shortDescribeOutput, "=2", "=two", 1),
			wantPartitions: 2,
			wantDoubt:      "line 1 has min.insync.replicas=two, which is not valid",
		},
		{
			name:           "line lacks its end",
			text:           strings.TrimSpace(shortDescribeOutput) + "\tAdding Repli",
			wantPartitions: 1,
			wantDoubt:      "line 3 is cut off",
		},
		{
			name:           "line lacks its beginning",
			text:           strings.Replace(shortDescribeOutput, "\tTopic: a\tPartition: 1", "ic: a\tPartition: 1", 1),
			wantPartitions: 1,
			wantDoubt:      "line 3 is cut off",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := mustRead(t, tt.text)

			topic := state.ClusterOf(result.Snapshot).View().Topic("a")
			checkEqual(t, "number of partitions", topic.PartitionCount(), tt.wantPartitions)

			doubts := strings.Join(result.Doubts, "\n")
			if tt.wantDoubt == "" {
				checkEqual(t, "doubts", doubts, "")
			} else if !strings.Contains(doubts, tt.wantDoubt) {
				t.Errorf("got doubts %q, want %q among them", doubts, tt.wantDoubt)
			}
		})
	}
}

// kafka-topics --under-replicated-partitions prints partition lines without a header.
func TestPasteWithoutHeaderLacksConfigsAndOtherPartitions(t *testing.T) {
	result := mustRead(t, describeJobs0)

	want := state.Paste{Tool: describeTool, Settings: false, Partitions: false}
	checkEqual(t, "Paste", result.Snapshot.Config.Paste, want)
}

func TestTruncatedPasteLacksPartitions(t *testing.T) {
	result := mustRead(t, describeHeader+describeJobs0+describeJobs1[:40])

	checkEqual(t, "all partitions are known", result.Snapshot.Config.Paste.Partitions, false)
	checkOneDoubt(t, result, "line 3 is cut off")
}

func TestReadPrefersLaterLineForSamePartition(t *testing.T) {
	afterElection := strings.Replace(describeJobs1, "none", "13", 1)

	result := mustRead(t, describeOutput+afterElection)

	if got, want := summarize(result.Snapshot), "jobs-1 leader 13 "; !strings.Contains(got, want) {
		t.Errorf("got summary %q, want it to contain %q", got, want)
	}
	checkEqual(t, "number of notes", len(result.Notes), 1)
}

func TestReadWarnsThatOldBrokerOmitsReplica(t *testing.T) {
	checkEqual(t, "number of doubts", len(mustRead(t, oldKcatOutput).Doubts), 1)
}

// Asking for an unknown topic's metadata can make the brokers create it.
func TestReadWarnsThatKcatRequestedTopicCreation(t *testing.T) {
	result := mustRead(t, kcatOutput+`  topic "new" with 0 partitions: Broker: Leader not available (try again)`+"\n")

	doubts := strings.Join(result.Doubts, "\n")
	for _, want := range []string{"topic new: ", "requested its creation"} {
		if !strings.Contains(doubts, want) {
			t.Errorf("got doubts %q, want %q among them", doubts, want)
		}
	}
}

func TestReadWarnsAboutToolError(t *testing.T) {
	const text = "Topic: a Partition: 0 Leader: 1 Replicas: 1 Isr: 1\n" +
		"Error while executing topic command : Topic 'b' is marked for deletion.\n"

	checkOneDoubt(t, mustRead(t, text), "line 2 is an error of the tool")
}
