package report

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// These tests format the saved clusters in package state's testdata. A golden file is named for the
// number of its cluster.

func TestTextMatchesGoldenFiles(t *testing.T) {
	tests := []struct{ tree, golden string }{
		{"04-delete-decommissioned-broker.json", "04.txt"},
		{"20-isr-only-member-dead.json", "20.txt"},
		{"56-topic-znode-malformed-json.json", "56.txt"},
		{"74-wrong-chroot.json", "74.txt"},
	}
	for _, tt := range tests {
		t.Run(tt.tree, func(t *testing.T) {
			s := mustLoadCluster(t, tt.tree)

			var out strings.Builder
			out.WriteString(mustWriteText(t, BuildState(s, "tree", tt.tree), noLimit))
			out.WriteString("\n--- topics list\n")
			if err := WriteTopicList(&out, TopicList(s, TopicFilter{})); err != nil {
				t.Fatal(err)
			}
			out.WriteString("\n--- topics describe\n")
			out.WriteString(mustDescribeTopics(t, s))

			checkGolden(t, tt.golden, out.String())
		})
	}
}

func TestJSONMatchesGoldenFiles(t *testing.T) {
	s := mustLoadCluster(t, "20-isr-only-member-dead.json")
	checkGolden(t, "20-state.json", mustWriteJSON(t, BuildState(s, "tree", "20.json")))

	var described strings.Builder
	if _, err := DescribeTopicsJSON(&described, s, TopicFilter{}); err != nil {
		t.Fatal(err)
	}
	checkGolden(t, "20-describe.json", described.String())
}

// The cluster has 40 partitions that are not online, and more than 10 others that are under-replicated.
func TestTextCountsPartitionsBeyondLimit(t *testing.T) {
	s := mustLoadCluster(t, "45-wide-cluster-counts.json")

	// A limit of 50 cuts off the second list.
	text := mustWriteText(t, BuildState(s, "tree", "45.json"), 50)
	checkContains(t, text,
		"partitions not online: 40\n",
		"partitions online but under-replicated: ",
		" more: --limit 0 shows all")

	// A limit of 7 cuts off the first list, and that is said only once.
	text = mustWriteText(t, BuildState(s, "tree", "45.json"), 7)
	checkContains(t, text, "... and 33 more")
	checkEqual(t, "notes about omitted partitions", strings.Count(text, " more: "), 1)
}

// Names come from ZooKeeper or the command line, and must not be able to control the terminal.
func TestTextEscapesControlCharacters(t *testing.T) {
	file := state.File{Config: state.DefaultConfig(), Znodes: []state.Znode{
		{Path: "/brokers/topics/a\x1b[2Jb", Data: []byte(`{"partitions":{"0":[1]}}`)},
		{Path: "/admin/delete_topics/c\nd"},
	}}
	s := state.ClusterOf(file.Snapshot())

	text := mustWriteText(t, BuildState(s, "tree", "f\x07"), noLimit) + mustDescribeTopics(t, s)

	if strings.ContainsAny(text, "\x1b\x07") {
		t.Errorf("got %q, want no control characters", text)
	}
	checkContains(t, text, `a\x1b[2Jb`, `c\nd`)
}

func TestTopicFilters(t *testing.T) {
	s := mustLoadCluster(t, "20-isr-only-member-dead.json")
	tests := []struct {
		name   string
		filter TopicFilter
		want   []string
	}{
		{"all", TopicFilter{}, []string{"payments-0", "payments-1", "payments-2"}},
		{"unavailable", TopicFilter{Unavailable: true}, []string{"payments-0", "payments-2"}},
		{"under-replicated", TopicFilter{UnderReplicated: true}, []string{"payments-0"}},
		{"no match", TopicFilter{Match: func(string) bool { return false }}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var out strings.Builder
			topicCount, err := DescribeTopicsJSON(&out, s, tt.filter)
			if err != nil {
				t.Fatal(err)
			}

			var described struct {
				Topics []struct {
					Topic      string
					Partitions []struct{ Partition json.Number }
				}
			}
			mustUnmarshal(t, out.String(), &described)
			var got []string
			for _, topic := range described.Topics {
				for _, p := range topic.Partitions {
					got = append(got, fmt.Sprintf("%s-%s", topic.Topic, p.Partition))
				}
			}

			checkEqual(t, "partitions", got, tt.want)
			checkEqual(t, "returned number of topics", topicCount, len(described.Topics))
		})
	}
}

func TestSummaryLineIncludesBrokerResponses(t *testing.T) {
	st := BuildState(mustLoadCluster(t, "20-isr-only-member-dead.json"), "tree", "20.json")
	st.Brokers[0].Answer = &BrokerAnswer{Contact: state.Silent}
	st.Brokers[2].Answer = &BrokerAnswer{Contact: state.Answered, Dirs: []LogDir{{Path: "/a", Failed: true}}}

	got, _, _ := strings.Cut(mustWriteText(t, st, noLimit), "\n")

	const want = "2 partitions offline, 1 broker with a failed log directory, 1 of 3 brokers down, no response from 1 broker"
	checkEqual(t, "first line", got, want)
}

func TestRunningBrokerIsNotCalledDown(t *testing.T) {
	s := mustLoadCluster(t, "20-isr-only-member-dead.json")
	var hung []state.HungBroker
	for _, b := range BuildState(s, "tree", "20.json").Brokers {
		if b.isDown() {
			hung = append(hung, state.HungBroker{Broker: b.ID, Address: "a:1"})
		}
	}
	s.SetBrokerAnswers(state.BrokerAnswers{Symptoms: state.Symptoms{Hung: hung}})

	text := mustWriteText(t, BuildState(s, "tree", "20.json"), noLimit) + mustDescribeTopics(t, s)

	checkContains(t, text, "brokers not registered", "all in-sync replicas are offline")
	if strings.Contains(text, "down") {
		t.Errorf("a running broker is called down:\n%s", text)
	}
}
