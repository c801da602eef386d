package replay

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

func TestAMaskHidesEveryNameInTheBrokersAnswers(t *testing.T) {
	at := state.Observed{Topic: "secret-topic"}
	answers := state.BrokerAnswers{Disputes: []state.ReportedPartition{{Observed: at}}, Brokers: map[int32]*state.BrokerAnswer{1: {
		Listener: "secret-site", Address: "secret-host:9092", Err: "TLS with secret-host", Gaps: []state.Gap{{Why: "secret-host hung up"}},
		Settings: map[string]string{"create.topic.policy.class.name": "com.secret.Policy", "min.insync.replicas": "2"},
		Dirs:     []state.LogDir{{Path: "/mnt/secret-host"}}, Logs: map[string][]state.Log{"secret-topic": {{Bytes: 77}}},
		Stale: []state.ReportedPartition{{Observed: at}}, Refusals: []state.Refusal{{Observed: at}}, Stalls: []state.Stall{{Observed: at}},
		Offline: map[string][]int32{"secret-topic": {0}}, Strays: map[string][]int32{"secret-old": {0}},
	}}}
	answers.Symptoms = state.Symptoms{
		Zombies: []state.Zombie{{Address: "secret-host:9092", Leads: map[string][]int32{"secret-topic": {0}}}}, MissingTopics: []string{"secret-new"},
		StalledFollowers: []state.StalledFollower{{Observed: at}}, Divergences: []state.Divergence{{Observed: at}}, EmptyStarts: []state.Observed{at},
		Overruns: []state.Overrun{{Observed: at, Group: "secret-group"}}, Hanging: []state.Transaction{{Observed: at}},
		ForeignBrokers: []state.ForeignBroker{{Address: "secret-host:9092", ClusterID: "secret-cluster"}},
	}
	before, _ := json.Marshal(answers)
	masked := newMask([]string{"hosts", "topics"}).answers(answers)
	text, _ := json.Marshal(masked)
	b := masked.Brokers[1]
	if strings.Contains(string(text), "secret") || b.Logs[masked.Disputes[0].Topic][0].Bytes != 77 || b.Settings["min.insync.replicas"] != "2" {
		t.Errorf("%s", text)
	}
	for field, symptoms := range reflect.ValueOf(masked.Symptoms).Fields() {
		if symptoms.Len() != 1 {
			t.Errorf("%s has %d entries after masking, want 1", field.Name, symptoms.Len())
		}
	}
	if after, _ := json.Marshal(answers); string(after) != string(before) {
		t.Errorf("the original has changed: %s", after)
	}
}

func TestMaskHidesAMalformedBrokerAddress(t *testing.T) {
	for address, want := range map[string]string{
		"":                  "",
		"secret-host":       maskedText,
		"2001:db8::1:9092":  maskedText,
		"[secret-host:9092": maskedText,
	} {
		if got := newMask([]string{"hosts"}).brokerAddress(address); got != want {
			t.Errorf("%q: got %q, want %q", address, got, want)
		}
	}
}
