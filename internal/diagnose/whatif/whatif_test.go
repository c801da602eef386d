package whatif

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// These tests cover the basics of NewFailover: a new controller takes over a saved cluster, and then handles
// steps and elections.

// brokerRegistration returns the data of a broker's znode.
func brokerRegistration(id int) string {
	const format = `{"version":5,"endpoints":["PLAINTEXT://h:%[1]d"],` +
		`"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"features":{},` +
		`"host":"h","port":%[1]d,"jmx_port":-1,"timestamp":"1"}`
	return fmt.Sprintf(format, id)
}

// topicWithoutID assigns one partition to brokers 1 and 2.
const topicWithoutID = `{"version":3,"partitions":{"0":[1,2]},"adding_replicas":{},"removing_replicas":{}}`

// treeFile returns a saved cluster below the chroot /kafka, with brokers 1 and 2 and the partition t-0.
// If partitionState is empty, t-0 has no state znode.
func treeFile(partitionState string) string {
	znodes := []string{
		fmt.Sprintf(`{"path":"/kafka/brokers/ids/1","ephemeral":true,"data":%q}`, brokerRegistration(1)),
		fmt.Sprintf(`{"path":"/kafka/brokers/ids/2","ephemeral":true,"data":%q}`, brokerRegistration(2)),
		fmt.Sprintf(`{"path":"/kafka/brokers/topics/t","data":%q}`, topicWithoutID),
	}
	if partitionState != "" {
		znodes = append(znodes, fmt.Sprintf(`{"path":"/kafka/brokers/topics/t/partitions/0/state","data":%q}`, partitionState))
	}
	return `{"format":1,"chroot":"/kafka","znodes":[` + strings.Join(znodes, ",") + `]}`
}

// mustTakeOver lets a new controller take over the cluster in a tree file. The Copy is closed when the test ends.
func mustTakeOver(t *testing.T, tree string) (*Copy, *Takeover) {
	t.Helper()
	snap, err := state.ReadSnapshot(strings.NewReader(tree))
	if err != nil {
		t.Fatal(err)
	}
	c, err := NewFailover(snap)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)

	return c, c.TakeOver()
}

func mustDo(t *testing.T, c *Copy, step finding.Change) *After {
	t.Helper()
	after, err := c.Do(step)
	if err != nil {
		t.Fatalf("Do(%+v): %v", step, err)
	}
	return after
}

func TestTakeOverBelowChroot(t *testing.T) {
	_, got := mustTakeOver(t, treeFile(""))

	if !got.Starts || got.Epoch != 1 {
		t.Fatalf("got %+v, want a controller that starts in epoch 1", got)
	}
	if partition := got.Partitions["t-0"]; partition.State != "OnlinePartition" {
		t.Errorf("t-0 is %s, want OnlinePartition", partition.State)
	}
	if len(got.Requests) == 0 || got.Requests[0].Request != "UpdateMetadata" {
		t.Errorf("got the requests %v, want UpdateMetadata first", got.Requests)
	}

	// Paths in the result have no chroot.
	const statePath = "/brokers/topics/t/partitions/0/state"
	if created := got.Znodes.Created; len(created) != 3 || created[2] != statePath {
		t.Errorf("got the new znodes %q, want two parents and %s", created, statePath)
	}

	// The controller gives the topic a random ID, which the result shows as "*".
	var topic struct {
		ID string `json:"topic_id"`
	}
	if err := json.Unmarshal(got.Znodes.Changed["/brokers/topics/t"], &topic); err != nil {
		t.Fatalf("the topic's new data: %v", err)
	}
	if topic.ID != "*" {
		t.Errorf("got the topic ID %q, want *", topic.ID)
	}
}

func TestDoAppliesStepsBelowChroot(t *testing.T) {
	c, _ := mustTakeOver(t, treeFile(""))

	// Stop both brokers, one of them by a path that includes the chroot. Then start broker 2 again.
	mustDo(t, c, finding.Change{Do: "delete", Path: "/kafka/brokers/ids/1"})
	mustDo(t, c, brokerDown(2))
	after := mustDo(t, c, brokerUp(2))

	if !after.Active {
		t.Fatal("the controller has resigned, want it active")
	}
	if got := *after.Partitions["t-0"].Leader; got != 2 {
		t.Errorf("got leader %d, want 2", got)
	}
}

func TestDoRejectsImpossibleSteps(t *testing.T) {
	c, _ := mustTakeOver(t, treeFile(""))

	if _, err := c.Do(brokerDown(9)); err == nil || !strings.Contains(err.Error(), "NONODE") {
		t.Errorf("stopping an unknown broker: got the error %v, want NONODE", err)
	}
	if _, err := c.Do(finding.Change{Do: "dance"}); err == nil {
		t.Error("an unknown step succeeded, want an error")
	}
}

func TestNewFailoverFailsIfControllerNeedsUnreadableZnode(t *testing.T) {
	tests := []struct {
		unreadable  string
		wantMissing bool
	}{
		{unreadable: "/brokers/topics/t", wantMissing: true},
		{unreadable: "/admin/delete_topics", wantMissing: true},
		{unreadable: "/config/users"},
		{unreadable: "/config/topics"},
	}
	for _, tt := range tests {
		snap := state.NewSnapshot("")
		snap.Apply(model.Znode{Path: tt.unreadable, Err: "NoAuth", Code: model.CodeNoAuth})

		c, err := NewFailover(snap)
		if err == nil {
			c.Close()
		}

		missing, isMissing := errors.AsType[*state.MissingFacts](err)
		if isMissing != tt.wantMissing {
			t.Errorf("%s: got the error %v, want MissingFacts: %t", tt.unreadable, err, tt.wantMissing)
		}
		if isMissing && missing.Path != tt.unreadable {
			t.Errorf("got an error about %s, want one about %s", missing.Path, tt.unreadable)
		}
	}
}

func TestElectByEveryStrategy(t *testing.T) {
	// Broker 2 leads t-0. Broker 1, the preferred replica, is up but out of sync.
	tree := treeFile(`{"controller_epoch":0,"leader":2,"version":1,"leader_epoch":4,"isr":[2]}`)
	tests := []struct {
		strategy model.Strategy
		wantErr  string // empty if broker 2 is elected again
	}{
		{strategy: model.PreferredStrategy, wantErr: "PREFERRED_LEADER_NOT_AVAILABLE"},
		{strategy: model.OfflineUncleanStrategy, wantErr: "ELECTION_NOT_NEEDED"},
		{strategy: model.OfflineStrategy},
		{strategy: model.ReassignStrategy},
		{strategy: model.ControlledShutdownStrategy},
	}
	for _, tt := range tests {
		t.Run(tt.strategy.String(), func(t *testing.T) {
			c, _ := mustTakeOver(t, tree)

			elections, err := c.Elect(t.Context(), tt.strategy, append(c.Partitions("t"), model.TP("nope", 3)))
			if err != nil {
				t.Fatal(err)
			}

			got := ByName(elections)["t-0"]
			if tt.wantErr != "" {
				checkElectionFails(t, got, tt.wantErr)
			} else if got.Error != nil || *got.Leader != 2 || len(got.ISR) != 1 {
				t.Errorf("got %+v, want broker 2 as the leader and only ISR member", got)
			}

			// Even a failed election lists its candidates.
			wantFirst := model.Candidate{Broker: 1, Registered: true, Online: true}
			if len(got.Candidates) == 0 || got.Candidates[0].Candidate != wantFirst {
				t.Errorf("got the candidates %+v, want %+v first", got.Candidates, wantFirst)
			}

			checkElectionFails(t, ByName(elections)["nope-3"], "UNKNOWN_TOPIC_OR_PARTITION")
		})
	}
}

func checkElectionFails(t *testing.T, got *Election, wantErr string) {
	t.Helper()
	if got.Error == nil || *got.Error != wantErr || got.Leader != nil {
		t.Errorf("got %+v, want the error %s and no leader", got, wantErr)
	}
}
