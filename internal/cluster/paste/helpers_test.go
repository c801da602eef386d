package paste

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// One cluster in three output formats. Its topic jobs has two partitions, of which jobs-1 has no
// leader. Broker 11 is the controller, and broker 13 is down.
const (
	// kafka-topics --describe, from Kafka 3.9.
	describeHeader = "Topic: jobs\tTopicId: CMydjVrd-2_uEnnB2QA5CQ\tPartitionCount: 2\tReplicationFactor: 2\t" +
		"Configs: cleanup.policy=compact,delete,min.insync.replicas=2\n"
	describeJobs0  = "\tTopic: jobs\tPartition: 0\tLeader: 11\tReplicas: 11,12,13\tIsr: 11,12\tElr: N/A\tLastKnownElr: N/A\n"
	describeJobs1  = "\tTopic: jobs\tPartition: 1\tLeader: none\tReplicas: 13,11\tIsr: 13\tElr: N/A\tLastKnownElr: N/A\n"
	describeOutput = describeHeader + describeJobs0 + describeJobs1

	// kcat -L
	kcatOutput = `Metadata for all topics (from broker 11: a:9092/11):
 2 brokers:
  broker 12 at b:9092
  broker 11 at a:9092 (controller)
 1 topics:
  topic "jobs" with 2 partitions:
    partition 0, leader 11, replicas: 11,12,13, isrs: 11,12
    partition 1, leader -1, replicas: 13,11, isrs: 13, Broker: Leader not available
`

	// kcat -L -J
	kcatJSONOutput = `{"originating_broker":{"id":11,"name":"a:9092/11"},"query":{"topic":"*"},"controllerid":11,` +
		`"brokers":[{"id":12,"name":"b:9092"},{"id":11,"name":"a:9092"}],"topics":[{"topic":"jobs","partitions":[` +
		`{"partition":0,"leader":11,"replicas":[{"id":11},{"id":12},{"id":13}],"isrs":[{"id":11},{"id":12}]},` +
		`{"partition":1,"error":"Broker: Leader not available","leader":-1,` +
		`"replicas":[{"id":13},{"id":11}],"isrs":[{"id":13}]}]}]}`
)

// oldKcatOutput is like kcatOutput, but from an old broker, which leaves out a replica that is down.
var oldKcatOutput = strings.Replace(kcatOutput,
	"11,12,13, isrs: 11,12", "11,12, isrs: 11,12, Broker: Replica not available", 1)

// What summarize returns for that cluster. Only kcat lists the brokers and the controller.
const (
	jobsPartitions = "jobs-0 leader 11 replicas [11 12 13] isr [11 12]; jobs-1 leader -1 replicas [13 11] isr [13]; "

	summaryWithoutBrokers = jobsPartitions + "11 live; 12 live; 13 unknown; controller unknown -1"
	summaryWithBrokers    = jobsPartitions + "11 live; 12 live; 13 dead; controller active 11"
)

// shortDescribeOutput is from an older kafka-topics, whose lines end with the ISR.
const shortDescribeOutput = "Topic:a\tPartitionCount:2\tReplicationFactor:2\tConfigs:min.insync.replicas=2\n" +
	"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,23\tIsr: 1,2\n" +
	"\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n"

func mustRead(t *testing.T, text string) *Result {
	t.Helper()
	result, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatalf("Read: %v, in\n%s", err, text)
	}
	return result
}

// summarize describes the partitions, the brokers and the controller of a snapshot in one line.
func summarize(snap *state.Snapshot) string {
	var b strings.Builder
	s := state.ClusterOf(snap)
	for topic := range s.View().Topics() {
		for n, p := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			fmt.Fprintf(&b, "%s leader %d replicas %v isr %v; ", tp, p.Leader(), p.Assignment.Replicas, p.ISR())
		}
	}
	for _, broker := range s.Brokers() {
		fmt.Fprintf(&b, "%d %s; ", broker.ID, broker.State)
	}
	fmt.Fprintf(&b, "controller %s %d", s.Controller().Status, s.Controller().ID)
	return b.String()
}

// readAndDump reads text and prints the result, including configs, reassignments, notes and warnings.
// Tests use it to check that two texts are read alike.
func readAndDump(t *testing.T, text string) string {
	t.Helper()
	result := mustRead(t, text)
	s := state.ClusterOf(result.Snapshot)

	var b strings.Builder
	for topic := range s.View().Topics() {
		fmt.Fprintln(&b, s.Configs(topic.Name), s.View().IsQueued(topic.Name))
		for _, p := range topic.Partitions() {
			fmt.Fprintln(&b, p.Assignment)
		}
	}
	fmt.Fprintln(&b, summarize(result.Snapshot), result.Snapshot.Config.Paste, result.Notes, result.Doubts)
	return b.String()
}

// checkDump checks that readAndDump returns want for text.
func checkDump(t *testing.T, text, want string) {
	t.Helper()
	if got := readAndDump(t, text); got != want {
		t.Errorf("reading\n%s\ngot\n%s\nwant\n%s", text, got, want)
	}
}

// checkOneDoubt checks that the result has exactly one warning, and that it contains want.
func checkOneDoubt(t *testing.T, result *Result, want string) {
	t.Helper()
	if len(result.Doubts) != 1 || !strings.Contains(result.Doubts[0], want) {
		t.Errorf("got doubts %q, want one containing %q", result.Doubts, want)
	}
}

func checkReadFails(t *testing.T, text, wantErr string) {
	t.Helper()
	if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), wantErr) {
		t.Errorf("Read(%.80q): got error %v, want one containing %q", text, err, wantErr)
	}
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func tabsToSpaces(text string) string { return strings.ReplaceAll(text, "\t", "  ") }

func joinIntoOneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func prefixLines(prefix, text string) string {
	return prefix + strings.ReplaceAll(text, "\n", "\n"+prefix)
}
