package migrate

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// The way back is refused while it would do harm.
func TestTheWayBack(t *testing.T) {
	data, err := os.ReadFile("testdata/migrations.json")
	if err != nil {
		t.Fatal(err)
	}
	var steps []recordedStep
	if err := json.Unmarshal(data, &steps); err != nil {
		t.Fatal(err)
	}
	for step, want := range map[string]struct {
		against string // or empty
		highest int32
	}{
		"forward: controller provisioned":        {"", 1}, // no broker knows the controllers yet
		"forward: dual write":                    {"a KRaft controller is running", 3},
		"forward: broker 1 in KRaft mode":        {"a KRaft controller is running", 1},
		"forward: controller down in dual write": {"restart brokers 1, 2, 3 in ZooKeeper mode first", 1},
		"forward: finalized":                     {"the migration is finalized", 2},
		"back: dual write":                       {"a KRaft controller is running", 41},
		"back: KRaft controller stopped":         {"", 41},
		"back: znodes deleted":                   {"", 41},
		"brokers-die: brokers 1 and 2 died":      {"a KRaft controller is running", 1},
		"missing-broker: waits for broker 7":     {"a KRaft controller is running", 2},
	} {
		found := false
		for i := range steps {
			if s := &steps[i]; s.Step == step {
				found = true
				m := Back(s.observation())
				if (m.Obstacle == "") != (want.against == "") || !strings.HasPrefix(m.Obstacle, want.against) || m.HighestEpoch != want.highest {
					t.Errorf("%s: %+v, want %+v", step, m, want)
				}
			}
		}
		if !found {
			t.Errorf("there is no step %s", step)
		}
	}
}

// Without answers from the brokers, nobody knows whether one that is not registered is down or
// runs in KRaft mode.
func TestTheWayBackWithoutAnswers(t *testing.T) {
	s := recordedStep{Znodes: map[string][2]any{
		"/controller":       {`{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":4}`, nil},
		"/controller_epoch": {"7", nil},
		"/brokers/ids/1":    {`{"version":5,"endpoints":["PLAINTEXT://a:1"],"jmx_port":-1,"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`, true},
		"/brokers/topics/t": {`{"version":3,"partitions":{"0":[1,2]},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`, nil},
	}}
	if m := Back(s.observation()); !strings.Contains(m.Obstacle, "broker 2. Pass --bootstrap-server") {
		t.Errorf("%+v", m)
	}
}

// What a new controller must not be elected with.
func TestTheWayBackDoesNoHarm(t *testing.T) {
	const other = ` {"version":3,"partitions":{"0":[1]},"topic_id":"XGuufBb9nPswqkTkkkw5pg"}`
	for name, c := range map[string]struct {
		changes      []string
		lost, hidden string
	}{
		"KRaft was in charge":            {[]string{kraft, wrote, noID}, "t", ""},
		"its epochs are left":            {[]string{"/controller_epoch 1", noID}, "t", ""},
		"another topic has an id":        {[]string{noID, "/brokers/topics/u" + other}, "t", ""},
		"the cluster may never have any": {[]string{noID}, "", ""},
		"it is being deleted":            {[]string{kraft, wrote, noID, "/admin/delete_topics/t"}, "", ""},
		"a state is hidden":              {[]string{kraft, wrote, "?/brokers/topics/t/partitions/0/state"}, "", "/brokers/topics/t/partitions/0/state"},
		"a topic is hidden":              {[]string{kraft, wrote, "?/brokers/topics/t"}, "", "/brokers/topics/t"},
	} {
		if m := Back(watched(t, c.changes...)); strings.Join(m.TopicsWithoutID, ",") != c.lost || m.UnreadablePath != c.hidden {
			t.Errorf("%s: %+v, want %+v", name, m, c)
		}
	}
}

// If the status says that there is a way back, the plan doesn't refuse it once the KRaft
// controllers are stopped.
func TestStatusAndPlanAgree(t *testing.T) {
	data, err := os.ReadFile("testdata/migrations.json")
	if err != nil {
		t.Fatal(err)
	}
	var steps []recordedStep
	if err := json.Unmarshal(data, &steps); err != nil {
		t.Fatal(err)
	}
	for i := range steps {
		for _, asked := range []bool{true, false} {
			seen := steps[i].observation()
			seen.Quorum = Quorum{}
			seen.Cluster.SetDualWrite(false)
			if !asked {
				seen.Nodes = nil
			}
			st, m := StatusOf(seen), Back(seen)
			firstStep, _, _ := strings.Cut(st.Back.Reason, ", with the migration flag")
			if st.Back.Safe != nil && *st.Back.Safe && !strings.HasPrefix(m.Obstacle, firstStep) && m.Obstacle != "" {
				t.Errorf("%s: %s\nbut %s", steps[i].Step, st.Back.Reason, m.Obstacle)
			}
		}
	}
}
