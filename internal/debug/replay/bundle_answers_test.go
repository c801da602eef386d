package replay

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// answersWithSecretNames returns broker responses in which the names of hosts, topics and so on all
// contain "secret". Each kind of symptom occurs once.
func answersWithSecretNames() state.BrokerAnswers {
	observed := state.Observed{Topic: "secret-topic"}
	partitions := map[string][]int32{"secret-topic": {0}}
	broker := &state.BrokerAnswer{
		Listener: "secret-site",
		Address:  "secret-host:9092",
		Err:      "TLS with secret-host",
		Gaps:     []state.Gap{{Why: "secret-host hung up"}},
		Settings: map[string]string{"create.topic.policy.class.name": "com.secret.Policy", "min.insync.replicas": "2"},
		Dirs:     []state.LogDir{{Path: "/mnt/secret-host"}},
		Logs:     map[string][]state.Log{"secret-topic": {{Bytes: 77}}},
		Stale:    []state.ReportedPartition{{Observed: observed}},
		Refusals: []state.Refusal{{Observed: observed}},
		Stalls:   []state.Stall{{Observed: observed}},
		Offline:  partitions,
		Strays:   map[string][]int32{"secret-old": {0}},
	}
	return state.BrokerAnswers{
		Brokers:  map[int32]*state.BrokerAnswer{1: broker},
		Disputes: []state.ReportedPartition{{Observed: observed}},
		Symptoms: state.Symptoms{
			Zombies:          []state.Zombie{{Address: "secret-host:9092", Leads: partitions}},
			Hung:             []state.HungBroker{{Address: "secret-host:9093"}},
			MissingTopics:    []string{"secret-new"},
			StalledFollowers: []state.StalledFollower{{Observed: observed}},
			Divergences:      []state.Divergence{{Observed: observed}},
			EmptyStarts:      []state.Observed{observed},
			Overruns:         []state.Overrun{{Observed: observed, Group: "secret-group"}},
			Hanging:          []state.Transaction{{Observed: observed}},
			ForeignBrokers:   []state.ForeignBroker{{Address: "secret-host:9092", ClusterID: "secret-cluster"}},
		},
	}
}

func TestMaskHidesNamesInBrokerResponses(t *testing.T) {
	answers := answersWithSecretNames()
	before, _ := json.Marshal(answers)

	masked := newMasker([]string{"hosts", "topics"}).maskAnswers(answers)

	if text, _ := json.Marshal(masked); strings.Contains(string(text), "secret") {
		t.Errorf("got %s, want no secret name", text)
	}

	// Everything else must survive, and a topic must have the same alias everywhere.
	broker := masked.Brokers[1]
	topicAlias := masked.Disputes[0].Topic
	if got := broker.Logs[topicAlias][0].Bytes; got != 77 {
		t.Errorf("got a log of %d bytes, want 77", got)
	}
	if got := broker.Settings["min.insync.replicas"]; got != "2" {
		t.Errorf("got min.insync.replicas=%s, want 2", got)
	}
	for field, symptoms := range reflect.ValueOf(masked.Symptoms).Fields() {
		if symptoms.Len() != 1 {
			t.Errorf("%s has %d entries after masking, want 1", field.Name, symptoms.Len())
		}
	}

	if after, _ := json.Marshal(answers); string(after) != string(before) {
		t.Errorf("masking changed the original:\n got %s\nwant %s", after, before)
	}
}

func TestMaskHidesMalformedBrokerAddress(t *testing.T) {
	tests := []struct{ address, want string }{
		{"", ""},
		{"secret-host", maskedText},
		{"2001:db8::1:9092", maskedText},
		{"[secret-host:9092", maskedText},
	}
	for _, tt := range tests {
		if got := newMasker([]string{"hosts"}).maskAddress(tt.address); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt.address, got, tt.want)
		}
	}
}
