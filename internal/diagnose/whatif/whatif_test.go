package whatif

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func copyOf(t *testing.T, text string) *Copy {
	t.Helper()
	f, err := state.ReadSnapshot(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c, err := NewFailover(f)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func broker(id string) string {
	return `{"path":"/kafka/brokers/ids/` + id + `","ephemeral":true,"data":"{\"version\":5,\"endpoints\":[\"PLAINTEXT://h:` + id + `\"],\"listener_security_protocol_map\":{\"PLAINTEXT\":\"PLAINTEXT\"},\"features\":{},\"host\":\"h\",\"port\":` + id + `,\"jmx_port\":-1,\"timestamp\":\"1\"}"}`
}

const topicT = `{"path":"/kafka/brokers/topics/t","data":"{\"version\":3,\"partitions\":{\"0\":[1,2]},\"adding_replicas\":{},\"removing_replicas\":{}}"}`

func treeOf(znodes ...string) string {
	return `{"format":1,"chroot":"/kafka","znodes":[` + strings.Join(znodes, ",") + `]}`
}

// TestTakeOverBelowAChroot checks that paths in results have no chroot, and that a topic
// id which the controller has drawn is "*".
func TestTakeOverBelowAChroot(t *testing.T) {
	c := copyOf(t, treeOf(broker("1"), broker("2"), topicT))
	got, err := c.TakeOver()
	if err != nil {
		t.Fatal(err)
	}
	if !got.Starts || got.Epoch != 1 || got.Partitions["t-0"].State != "OnlinePartition" {
		t.Fatalf("%+v", got)
	}
	var changed struct {
		ID string `json:"topic_id"`
	}
	if err := json.Unmarshal(got.Znodes.Changed["/brokers/topics/t"], &changed); err != nil || changed.ID != "*" {
		t.Errorf("changed %s: %v", got.Znodes.Changed["/brokers/topics/t"], err)
	}
	if len(got.Znodes.Created) != 3 || got.Znodes.Created[2] != "/brokers/topics/t/partitions/0/state" {
		t.Errorf("created %v", got.Znodes.Created)
	}
	if len(got.Requests) == 0 || got.Requests[0].Request != "UpdateMetadata" {
		t.Errorf("requests %v", got.Requests)
	}
	for _, step := range []model.Change{{Do: "delete", Path: "/kafka/brokers/ids/1"}, {Do: "broker_down", Broker: 2}} {
		if _, err := c.Do(step); err != nil {
			t.Fatal(err)
		}
	}
	after, err := c.Do(model.Change{Do: "broker_up", Broker: 2})
	if err != nil || !after.Active || *after.Partitions["t-0"].Leader != 2 {
		t.Errorf("after %+v: %v", after, err)
	}
	if _, err := c.Do(model.Change{Do: "broker_down", Broker: 9}); err == nil || !strings.Contains(err.Error(), "NONODE") {
		t.Errorf("a broker that is not there goes down: %v", err)
	}
	if _, err := c.Do(model.Change{Do: "dance"}); err == nil {
		t.Error("an unknown step is done")
	}
}

func TestThereIsNoCopyWithoutAZnodeThatTheControllerReads(t *testing.T) {
	for path, needed := range map[string]bool{"/brokers/topics/t": true, "/admin/delete_topics": true, "/config/users": false, "/config/topics": false} {
		snap := state.NewSnapshot("")
		snap.Apply(model.Znode{Path: path, Err: "NoAuth"})
		c, err := NewFailover(snap)
		if missing, lacks := errors.AsType[*state.MissingFacts](err); lacks != needed || lacks && missing.Path != path {
			t.Errorf("%s: %v", path, err)
		}
		if err == nil {
			c.Close()
		}
	}
}

// TestElectByEveryStrategy also checks that each result has the candidates.
func TestElectByEveryStrategy(t *testing.T) {
	state := `{"path":"/kafka/brokers/topics/t/partitions/0/state","data":"{\"controller_epoch\":0,\"leader\":2,\"version\":1,\"leader_epoch\":4,\"isr\":[2]}"}`
	for s, want := range map[model.Strategy]string{model.PreferredStrategy: "PREFERRED_LEADER_NOT_AVAILABLE", model.OfflineUncleanStrategy: "ELECTION_NOT_NEEDED",
		model.OfflineStrategy: "", model.ReassignStrategy: "", model.ControlledShutdownStrategy: ""} {
		c := copyOf(t, treeOf(broker("1"), broker("2"), topicT, state))
		if _, err := c.TakeOver(); err != nil {
			t.Fatal(err)
		}
		got, err := c.Elect(t.Context(), s, append(c.Partitions("t"), model.TP("nope", 3)))
		if err != nil {
			t.Fatal(err)
		}
		e := ByName(got)["t-0"]
		switch {
		case want == "" && (e.Error != nil || *e.Leader != 2 || len(e.ISR) != 1):
			t.Errorf("%s: %+v", s, e)
		case want != "" && (e.Error == nil || *e.Error != want || e.Leader != nil):
			t.Errorf("%s: %+v", s, e)
		case len(e.Candidates) == 0 || e.Candidates[0].Candidate != (model.Candidate{Broker: 1, Registered: true, Online: true}):
			t.Errorf("%s: candidates %+v", s, e.Candidates)
		}
		if nope := ByName(got)["nope-3"]; nope.Error == nil || *nope.Error != "UNKNOWN_TOPIC_OR_PARTITION" {
			t.Errorf("%s: an unknown partition: %+v", s, nope)
		}
	}
}
