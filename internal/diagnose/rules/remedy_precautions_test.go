package rules

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// WithPrecautions can't see a start that only words describe.
func TestNoStartHidesInWords(t *testing.T) {
	hidden := regexp.MustCompile(`(\bbyHand\(|\bwait\(|\badvise\(|Advice: +)\s*(fmt\.Sprintf\(\s*)?"[^"]*\b(re)?start (it|them|(\w+ )?brokers?)\b`)
	joint := regexp.MustCompile(`"\s*\+\s*"`) // between the parts of a text that is wrapped

	files, _ := filepath.Glob("*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, words := range hidden.FindAll(joint.ReplaceAll(source, nil), -1) {
			t.Errorf("%s: use start, restart or startByHand: %s", file, words)
		}
	}
}

// withOnlyReplicaOn2 is a cluster whose controller is broker 1. Broker 2 leads t-0, and is down if it has no registration.
func withOnlyReplicaOn2(registration string) *state.Cluster {
	s := state.NewCluster(state.DefaultConfig())
	ephemeral := model.Stat{EphemeralOwner: 1}
	for _, z := range []model.Znode{
		{Path: model.ControllerPath, Data: model.EncodeController(2, 1, 1, -1), Stat: ephemeral},
		{Path: model.BrokerIDPath(1), Data: []byte(validRegistration), Stat: ephemeral},
		{Path: model.BrokerIDPath(2), Data: []byte(registration), Stat: ephemeral, Missing: registration == ""},
		{Path: model.TopicPath("t"), Data: []byte(`{"partitions":{"0":[2]}}`)},
		{Path: model.TopicPartitionStatePath(model.TP("t", 0)), Data: []byte(`{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`)},
	} {
		s.Apply(z)
	}
	return s
}

const validRegistration = `{"version":1,"host":"h","port":1,"jmx_port":-1}`

func TestAPlanThatOnlyStopsABrokerHasAPrice(t *testing.T) {
	plan := OfCluster(withOnlyReplicaOn2(validRegistration)).WithPrecautions(stop(2))
	if plan.harm != model.HarmsWrites || plan.sideEffects != "t-0 will be offline while broker 2 is stopped" {
		t.Errorf("it costs %q, harm %d", plan.sideEffects, plan.harm)
	}
}

// Broker 3 has no replica, so nothing but its registration shows that it runs.
func TestABrokerWithAnInvalidRegistrationCountsAsRunning(t *testing.T) {
	s := withOnlyReplicaOn2("")
	s.Apply(model.Znode{Path: model.BrokerIDPath(3), Data: []byte("{"), Stat: model.Stat{EphemeralOwner: 1}})
	if stopped := OfCluster(s).stoppedBy(then(stop(2), stop(3))); !slices.Equal(stopped, []int32{3}) {
		t.Errorf("the plan stops %v, want only broker 3", stopped)
	}
}
