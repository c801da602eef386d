package migrate

import (
	"slices"
	"strings"
	"testing"
)

// These tests check the facts that RollbackFacts gathers for planning a rollback. Some replay the steps of real
// migrations (see recorded_helpers_test.go). Others change the znodes of a healthy cluster with one
// topic, t, by giving "PATH DATA" (see znode_helpers_test.go).

// RollbackFacts reports two things here. Obstacle says why the rollback can't start yet. HighestEpoch is the
// epoch that the next ZooKeeper controller must exceed: the highest controller epoch in the partition states,
// or the KRaft epoch if that is higher. The wanted epochs are those in the recorded znodes. In the migration
// named "back", the KRaft quorum had epoch 41, far above ZooKeeper's.
func TestBackAtRecordedSteps(t *testing.T) {
	steps := mustReadRecordedSteps(t)
	tests := []struct {
		step             string
		wantObstacle     string // how it starts, or "" if the rollback may go ahead
		wantHighestEpoch int32
	}{
		{"forward: controller provisioned", "", 1}, // no broker knows the controllers yet
		{"forward: dual write", "a KRaft controller is running", 3},
		{"forward: broker 1 in KRaft mode", "broker 1 still runs in KRaft mode", 1},
		{"forward: controller down in dual write", "brokers 1, 2 and 3 still run in KRaft mode", 1},
		{"forward: finalized", "the migration is finalized", 2},
		{"back: dual write", "a KRaft controller is running", 41},
		{"back: KRaft controller stopped", "", 41},
		{"back: znodes deleted", "", 41},
		{"brokers-die: brokers 1 and 2 died", "broker 3 still runs in KRaft mode", 1},
		{"missing-broker: waits for broker 7", "a KRaft controller is running", 2},
	}
	for _, tt := range tests {
		t.Run(tt.step, func(t *testing.T) {
			seen := mustFindStep(t, steps, tt.step).observation()

			got := RollbackFacts(seen)

			if tt.wantObstacle == "" && got.Obstacle != "" {
				t.Errorf("Obstacle = %q, want none", got.Obstacle)
			}
			if !strings.HasPrefix(got.Obstacle, tt.wantObstacle) {
				t.Errorf("Obstacle = %q, want it to start with %q", got.Obstacle, tt.wantObstacle)
			}
			if got.HighestEpoch != tt.wantHighestEpoch {
				t.Errorf("HighestEpoch = %d, want %d", got.HighestEpoch, tt.wantHighestEpoch)
			}
		})
	}
}

func mustFindStep(t *testing.T, steps []recordedStep, name string) *recordedStep {
	t.Helper()
	i := slices.IndexFunc(steps, func(s recordedStep) bool { return s.Step == name })
	if i < 0 {
		t.Fatalf("no step named %q is recorded", name)
	}
	return &steps[i]
}

// Broker 2 has a replica but isn't registered. Only the brokers can tell whether it is down or runs
// in KRaft mode.
func TestBackNeedsBrokerResponsesIfBrokerIsUnregistered(t *testing.T) {
	znodes := map[string]string{
		"/controller":       `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":4}`,
		"/controller_epoch": "7",
		"/brokers/ids/1":    `{"version":5,"endpoints":["PLAINTEXT://a:1"],"jmx_port":-1,"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`,
		"/brokers/topics/t": `{"version":3,"partitions":{"0":[1,2]},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`,
	}
	ephemeralPath := "/brokers/ids/1"
	seen := observationOfOnly(znodes, ephemeralPath)

	checkContains(t, RollbackFacts(seen).Obstacle, "either down or in KRaft mode: broker 2. Pass --bootstrap-server")
}

// A rollback elects a new controller, which would empty a topic that has lost its ID. RollbackFacts must
// report such topics, and any znode that it would have to read to rule them out.
func TestBackReportsLostTopicIDsAndUnreadableZnodes(t *testing.T) {
	const otherTopicWithID = `/brokers/topics/u {"version":3,"partitions":{"0":[1]},"topic_id":"XGuufBb9nPswqkTkkkw5pg"}`
	tests := []struct {
		name           string
		changes        []string
		wantWithoutID  []string
		wantUnreadable string
	}{
		{
			name:          "no ID after KRaft has taken over",
			changes:       []string{kraftController, copyDone, topicWithoutID},
			wantWithoutID: []string{"t"},
		},
		{
			// The partitions have controller epoch 7. Only a KRaft controller can have left such a gap.
			name:          "no ID, and partition epochs above the controller's",
			changes:       []string{"/controller_epoch 1", topicWithoutID},
			wantWithoutID: []string{"t"},
		},
		{
			name:          "no ID while another topic has one",
			changes:       []string{topicWithoutID, otherTopicWithID},
			wantWithoutID: []string{"t"},
		},
		{
			name:    "no ID in a cluster that may never have had IDs",
			changes: []string{topicWithoutID},
		},
		{
			name:    "no ID on a topic that is being deleted",
			changes: []string{kraftController, copyDone, topicWithoutID, "/admin/delete_topics/t"},
		},
		{
			name:           "unreadable partition state",
			changes:        []string{kraftController, copyDone, unreadable("/brokers/topics/t/partitions/0/state")},
			wantUnreadable: "/brokers/topics/t/partitions/0/state",
		},
		{
			name:           "unreadable topic",
			changes:        []string{kraftController, copyDone, unreadable("/brokers/topics/t")},
			wantUnreadable: "/brokers/topics/t",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := RollbackFacts(observationWith(t, tt.changes...))

			if !slices.Equal(got.TopicsWithoutID, tt.wantWithoutID) {
				t.Errorf("TopicsWithoutID = %q, want %q", got.TopicsWithoutID, tt.wantWithoutID)
			}
			if got.UnreadablePath != tt.wantUnreadable {
				t.Errorf("UnreadablePath = %q, want %q", got.UnreadablePath, tt.wantUnreadable)
			}
		})
	}
}

// The status gives a verdict on a rollback, and RollbackFacts decides whether one may start. Once the KRaft
// controllers are stopped, RollbackFacts must not refuse what the status calls safe, except to ask for the
// same first step.
func TestBackAgreesWithStatus(t *testing.T) {
	for _, step := range mustReadRecordedSteps(t) {
		t.Run(step.Step, func(t *testing.T) {
			checkBackAgreesWithStatus(t, withControllersStopped(step.observation()))
		})
		t.Run(step.Step+", brokers not queried", func(t *testing.T) {
			seen := withControllersStopped(step.observation())
			seen.Nodes = nil
			checkBackAgreesWithStatus(t, seen)
		})
	}
}

// withControllersStopped removes both signs of a running KRaft controller: its responses, and its writes
// to ZooKeeper.
func withControllersStopped(seen Observation) Observation {
	seen.Quorum = Quorum{}
	seen.Cluster.SetDualWrite(false)
	return seen
}

func checkBackAgreesWithStatus(t *testing.T, seen Observation) {
	t.Helper()
	verdict := StatusOf(seen).Back
	obstacle := RollbackFacts(seen).Obstacle

	calledSafe := verdict.Safe != nil && *verdict.Safe
	if !calledSafe || obstacle == "" {
		return // only refusing a safe rollback can be a contradiction
	}
	if want := capitalize(verdict.Reason); !strings.HasSuffix(obstacle, want) {
		t.Errorf("the status calls the rollback safe: got Obstacle = %q, want none or %q", obstacle, want)
	}
}
