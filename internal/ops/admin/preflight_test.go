package admin_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/model"
)

// The present controller survives such a request, but no other one starts while it is there.
func TestAWriteThatStopsTheNextControllerIsRefused(t *testing.T) {
	znodes := []string{
		`{"path":"/controller","ephemeral":true,"data":"{\"version\":1,\"brokerid\":1,\"timestamp\":\"1\"}"}`,
		`{"path":"/controller_epoch","data":"1"}`, `{"path":"/admin/delete_topics"}`,
		fmt.Sprintf(`{"path":"/brokers/ids/1","ephemeral":true,"data":%q}`, model.EncodeBroker(&model.Broker{ID: 1,
			Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}}}, 5, -1, 1)),
		`{"path":"/brokers/topics/z-later","data":"{\"version\":1,\"partitions\":{\"0\":[3]}}"}`,
	}
	plan := &admin.Plan{}
	var list []model.TopicPartition
	for i := range 150 { // the harmful one comes last of many
		topic := fmt.Sprintf("t%03d", i)
		znodes = append(znodes, `{"path":"/brokers/topics/`+topic+`","data":"{\"version\":1,\"partitions\":{\"0\":[1]}}"}`,
			`{"path":"/brokers/topics/`+topic+`/partitions/0/state","data":"{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":0,\"isr\":[1]}"}`)
		plan.Topics, list = append(plan.Topics, topic), append(list, model.TP(topic, 0))
	}
	plan.Topics, list = append(plan.Topics, "z-later"), append(list, model.TP("z-later", 0))
	plan.Writes = []model.PlannedWrite{{Op: model.Op{Kind: model.OpCreate, Path: model.PreferredReplicaElectionPath, Data: model.EncodePreferredReplicaElection(list)}}}
	f, err := state.ReadSnapshot(strings.NewReader(`{"format":1,"znodes":[` + strings.Join(znodes, ",") + `]}`))
	if err != nil {
		t.Fatal(err)
	}
	a := &admin.Administrator{Ctx: context.Background(), Saved: f, Planner: &admin.Planner{Source: admin.OfSnapshot(f)}}
	if _, err := a.Prepare(func(*admin.Planner) (*admin.Plan, error) { return plan, nil }); err != nil {
		t.Fatal(err)
	}
	if why := plan.Refused(); !strings.Contains(why, "no broker could become the controller") || plan.Writes != nil {
		t.Errorf("refused: %q; %d writes", why, len(plan.Writes))
	}
}
