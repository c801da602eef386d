package paste

import (
	"bytes"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests read the output of kafka-topics --describe and of kcat -L. The samples, such as
// describeOutput and kcatOutput, are in helpers_test.go. Most show one topic, jobs, with two partitions.

func TestReadAcceptsVariantsOfDescribeOutput(t *testing.T) {
	const elrFields = "\tElr: N/A\tLastKnownElr: N/A"
	replace := func(oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(describeOutput) }

	tests := []struct{ name, text string }{
		{"Kafka 3.9", describeOutput},
		{"Kafka 0.11", replace(
			"Topic: jobs\tTopicId: CMydjVrd-2_uEnnB2QA5CQ", "Topic:jobs",
			"Count: ", "Count:",
			"Factor: ", "Factor:",
			"Configs: ", "Configs:",
			"none", "-1",
			elrFields, "",
		)},
		{"Confluent", replace(elrFields, "\tOffline: 13\tObservers: \tLiveObservers: ")},
		{"kstate", replace(
			"none", "13",
			"13"+elrFields, "13\tState: OfflinePartition (its leader is down)",
			elrFields, "\tState: OnlinePartition",
		)},
		{"terminal with prompts", "[ops@k1 ~]$ kafka-topics.sh --describe \\\n> --zookeeper zk:2181\n" +
			"OpenJDK 64-Bit Server VM warning: none\n" + tabsToSpaces(describeOutput) + "[ops@k1 ~]$ "},
		{"quoted in a mail", "Hello,\n\n" + prefixLines("> ", tabsToSpaces(describeOutput)) + "\n\nThanks"},
		{"joined into one line", "```" + joinIntoOneLine(describeOutput) + "```"},
		{"no-break spaces from a browser", replace("\t", "\u00a0\u00a0")},
		{"remarks after the lines", replace(elrFields, "   <-- here")},
		{"command run twice", describeOutput + "$ !!\n" + describeOutput},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := mustRead(t, tt.text)
			s := state.ClusterOf(result.Snapshot)

			checkEqual(t, "summary", summarize(result.Snapshot), summaryWithoutBrokers)
			checkEqual(t, "cleanup.policy", s.Configs("jobs")["cleanup.policy"], "compact,delete")
			checkEqual(t, "min.insync.replicas", s.Configs("jobs")["min.insync.replicas"], "2")
			checkEqual(t, "Paste", s.Config().Paste, state.Paste{Tool: describeTool, Settings: true, Partitions: true})
			if result.Notes != nil || result.Doubts != nil {
				t.Errorf("got notes %q and doubts %q, want none", result.Notes, result.Doubts)
			}
		})
	}
}

func TestReadAcceptsVariantsOfKcatOutput(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"plain", kcatOutput, summaryWithBrokers},
		{"with a container's name on each line", prefixLines("k1 | ", kcatOutput), summaryWithBrokers},
		{"JSON", kcatJSONOutput, summaryWithBrokers},
		{"JSON between prompts", "$ kcat -L -J\n" + kcatJSONOutput + "\n$ ", summaryWithBrokers},
		{"JSON on several lines", strings.ReplaceAll(kcatJSONOutput, "{", "{\n  "), summaryWithBrokers},
		{
			name: "controller is not marked",
			text: strings.Replace(kcatOutput, " (controller)", "", 1),
			want: jobsPartitions + "11 live; 12 live; 13 dead; controller unknown -1",
		},
		{
			name: "broker list is shortened",
			text: strings.Replace(kcatOutput, "broker 12 at b:9092", "...", 1),
			want: summaryWithoutBrokers,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := mustRead(t, tt.text).Snapshot

			checkEqual(t, "summary", summarize(snap), tt.want)
			checkEqual(t, "topic configs are known", snap.Config.Paste.Settings, false)
		})
	}
}

func TestReadRecognizesReassignmentsObserversAndDeletions(t *testing.T) {
	const text = "Topic:old\tPartitionCount:1\tReplicationFactor:1\tConfigs:\tMarkedForDeletion:true\n" +
		"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,3,2\tIsr: 1,2\t" +
		"Adding Replicas: 3\tRemoving Replicas: 2\tMarkedForDeletion: false\n" +
		"\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1,2,3,4\tIsr: 1,2\tOffline: \tObservers: 3,4\n"

	view := state.ClusterOf(mustRead(t, text).Snapshot).View()

	checkEqual(t, "old is queued for deletion", view.IsQueued("old"), true)
	checkEqual(t, "a is queued for deletion", view.IsQueued("a"), false)

	moving := view.Partition(model.TP("a", 0))
	checkEqual(t, "target replicas of a-0", model.JoinIDs(moving.Assignment.Target()), "1,3")
	checkEqual(t, "a-0 is under-replicated", moving.IsUnderReplicated(), false)

	withObservers := view.Partition(model.TP("a", 1))
	checkEqual(t, "broker 4 is an observer of a-1", withObservers.IsObserver(4), true)
	checkEqual(t, "a-1 is under-replicated", withObservers.IsUnderReplicated(), false)
}

// This is the output of kafka-topics --list. A mail client has quoted the last line and changed its dash.
func TestReadRecognizesDeletionsInTopicList(t *testing.T) {
	const text = "kept\nold-1 - marked for deletion\n> old.2 – marked for deletion\n"

	view := state.ClusterOf(mustRead(t, text).Snapshot).View()

	checkEqual(t, "kept is queued for deletion", view.IsQueued("kept"), false)
	checkEqual(t, "old-1 is queued for deletion", view.IsQueued("old-1"), true)
	checkEqual(t, "old.2 is queued for deletion", view.IsQueued("old.2"), true)
}

func TestReadExplainsUnusableInput(t *testing.T) {
	tests := []struct{ name, text, wantErr string }{
		{"blank", "\n", "it is empty"},
		{"prose", "hello", "not a tree file from kstate export, nor"},
		{"huge line", strings.Repeat("x", 5<<20), "line 1: too large"},
		{"znode from zkCli", "WATCHER::\n{\"controller_epoch\":1,\"leader\":1}\ncZxid = 0x1", "one znode"},
		{"reassignment plan", `{"version":1,"partitions":[{"topic":"t","partition":0}]}`, "this is a plan"},
		{"damaged kcat JSON", strings.Replace(kcatJSONOutput, `[{"id":13}]`, "[13,null]", 1), "is damaged"},
		{"truncated kcat JSON", kcatJSONOutput[:200], "cut off"},
		{"incomplete tree file", `{"format": 1}`, "the field znodes is missing"},
		{"invalid topic name", "Topic: a/b Partition: 0 Leader: 1 Replicas: 1 Isr: 1", "no readable partitions: line 1"},
		{
			name:    "too many replicas",
			text:    "Topic: a Partition: 0 Leader: 1 Isr: 1 Replicas: 1" + strings.Repeat(",1", 1000),
			wantErr: "partition a-0: too large",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { checkReadFails(t, tt.text, tt.wantErr) })
	}
}

// Any paste that Read accepts must yield valid znodes. Exporting them to a tree file and reading that
// must neither lose nor add information.
func FuzzRead(f *testing.F) {
	f.Add(describeOutput)
	f.Add(kcatOutput)
	f.Add(kcatJSONOutput)
	f.Add(joinIntoOneLine(describeOutput))
	f.Add("Topic: a Partition: 0 Leader: 1 Replicas: 1,3,2 Isr: 1,2 " +
		"Adding Replicas: 3 Removing Replicas: 2 Offline: 3 Observers: 2 MarkedForDeletion: true")

	f.Fuzz(func(t *testing.T, text string) {
		result, err := Read(strings.NewReader(strings.ToValidUTF8(text, "?")))
		if err != nil || !result.Snapshot.Config.Pasted() {
			return
		}
		pasted := result.Snapshot
		if invalid := state.ClusterOf(pasted).ZnodeErrors(); len(invalid) > 0 {
			t.Fatalf("invalid znode: %s", invalid[0].Err)
		}

		var file bytes.Buffer
		if err := state.Write(&file, pasted.File()); err != nil {
			t.Fatal(err)
		}
		exported := mustRead(t, file.String()).Snapshot
		checkEqual(t, "summary after the export", summarize(exported), summarize(pasted))
		checkEqual(t, "Paste after the export", exported.Config.Paste, pasted.Config.Paste)
		checkEqual(t, "release after the export", exported.Config.Releases(), model.ReleaseRange{})

		Staged(pasted) // must not panic
	})
}
