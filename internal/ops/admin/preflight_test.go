package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// An election request may name a partition that has no state znode. The current controller survives
// that, but no other controller can start while the request exists. The preflight must notice such a
// partition even if it is the last of many.
func TestPreflightRefusesWriteThatStopsNextController(t *testing.T) {
	broker := &model.Broker{
		ID:        1,
		Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}},
	}
	znodes := []string{
		ephemeralZnode("/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`),
		ephemeralZnode("/brokers/ids/1", string(znode.EncodeBroker(broker, 5, -1, 1))),
		persistentZnode("/controller_epoch", "1"),
		`{"path":"/admin/delete_topics"}`,
	}

	// Add many healthy topics, and then one whose partition has no state.
	const healthyState = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	var topics []string
	for i := range 150 {
		topic := fmt.Sprintf("t%03d", i)
		topics = append(topics, topic)
		znodes = append(znodes,
			persistentZnode(znode.TopicPath(topic), `{"version":1,"partitions":{"0":[1]}}`),
			persistentZnode(znode.TopicPartitionStatePath(model.TP(topic, 0)), healthyState))
	}
	topics = append(topics, "z-later")
	znodes = append(znodes, persistentZnode("/brokers/topics/z-later", `{"version":1,"partitions":{"0":[3]}}`))

	snap, err := state.ReadSnapshot(strings.NewReader(`{"format":1,"znodes":[` + strings.Join(znodes, ",") + `]}`))
	if err != nil {
		t.Fatal(err)
	}
	administrator := &admin.Administrator{Ctx: t.Context(), SavedSnapshot: snap, Planner: &admin.Planner{Znodes: admin.NewSnapshotSource(snap)}}
	plan := uncheckedElection(topics)

	if _, err := administrator.Prepare(func(*admin.Planner) (*admin.Plan, error) { return plan, nil }); err != nil {
		t.Fatal(err)
	}

	if got, want := plan.Refused(), "no broker could become the controller"; !strings.Contains(got, want) {
		t.Errorf("got the refusal %q, want it to contain %q", got, want)
	}
	if plan.Writes != nil {
		t.Errorf("got %d writes, want none", len(plan.Writes))
	}
}

// uncheckedElection returns a plan for a preferred election of partition 0 of each topic. It bypasses
// the planner, which would leave out a partition without a state.
func uncheckedElection(topics []string) *admin.Plan {
	var partitions []model.TopicPartition
	for _, topic := range topics {
		partitions = append(partitions, model.TP(topic, 0))
	}
	request := model.Op{
		Kind: model.OpCreate,
		Path: znode.PreferredReplicaElectionPath,
		Data: znode.EncodePreferredReplicaElection(partitions),
	}
	return &admin.Plan{Plan: command.Plan{Writes: []command.PlannedWrite{{Op: request}}}, Topics: topics}
}

// persistentZnode and ephemeralZnode return entries of a snapshot file.

func persistentZnode(path, data string) string {
	return fmt.Sprintf(`{"path":%q,"data":%q}`, path, data)
}

func ephemeralZnode(path, data string) string {
	return fmt.Sprintf(`{"path":%q,"ephemeral":true,"data":%q}`, path, data)
}
