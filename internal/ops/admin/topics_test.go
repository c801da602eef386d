package admin

import (
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

func TestWhatKafkaRefusesForItsOwnTopics(t *testing.T) {
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		f := world(model.TopicPath(topic), `{"version":1,"partitions":{"0":[1]}}`)
		if p, _ := planner(f, Settings{}).AddPartitions(model.AddPartitions{Topic: topic, Total: 2}); !strings.Contains(p.Refused(), "cannot get more partitions") {
			t.Errorf("%s may grow: %q", topic, p.Refused())
		}
	}
	if p, _ := planner(world(), Settings{}).CreateTopic(model.CreateTopic{Topic: "__cluster_metadata", Partitions: 1, ReplicationFactor: 1}); !strings.Contains(p.Refused(), "KRaft") {
		t.Errorf("__cluster_metadata may be created: %q", p.Refused())
	}
}

func TestAPlanSaysThatTheBrokersRulesAreNotAsked(t *testing.T) {
	create := model.CreateTopic{Topic: "x", Partitions: 1, ReplicationFactor: 2}
	p, _ := planner(world(), Settings{}).CreateTopic(create)
	if notes := strings.Join(p.Notes, "\n"); len(p.Warnings) > 0 || !strings.Contains(notes, "bypasses the brokers' policies and Kafka's ACLs") {
		t.Errorf("warnings %q, notes %q", p.Warnings, notes)
	}
	p, _ = planner(world(), given(config.CreateTopicPolicy, "com.example.Rules")).CreateTopic(create)
	if warnings := strings.Join(p.Warnings, "\n"); !strings.Contains(warnings, "policy com.example.Rules") {
		t.Errorf("warnings %q", warnings)
	}
}

func TestMorePartitionsKeepForeignFields(t *testing.T) {
	f := world("/brokers/topics/u", `{"version":2,"partitions":{"0":[3]},"adding_replicas":{},"removing_replicas":{},"observers":{"0":[2]}}`)
	p, _ := planner(f, Settings{}).AddPartitions(model.AddPartitions{Topic: "u", Total: 2, Assignment: [][]int32{{1}}})
	const want = `{"version":2,"partitions":{"0":[3],"1":[1]},"adding_replicas":{},"removing_replicas":{},"observers":{"0":[2]}}`
	if !strings.Contains(written(p), want) || !strings.Contains(strings.Join(p.Warnings, "\n"), "observers") {
		t.Errorf("writes %s, warns of %q", written(p), p.Warnings)
	}
}

// Before Kafka 2.4, only the request shows a move.
func TestNoMorePartitionsWhileAMoveIsRequested(t *testing.T) {
	f := world("/brokers/topics/u", `{"version":1,"partitions":{"0":[1,3]}}`,
		model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`)
	if p, _ := planner(f, Settings{}).AddPartitions(model.AddPartitions{Topic: "u", Total: 2}); !strings.Contains(p.Refused(), "being reassigned") {
		t.Errorf("refused: %q", p.Refused())
	}
}

// The version of a topic znode is later read as a sign of the brokers' release.
func TestANewTopicClaimsNoNewerRelease(t *testing.T) {
	for protocol, want := range map[model.InterBrokerProtocol]string{model.IBP_2_3_IV1: `"version":1`, model.IBP_2_4_IV1: `"version":2`, model.IBP_2_7_IV2: `"version":2`, model.IBP_2_8_IV0: `"version":3`} {
		plan, err := planner(world(), given(config.Protocol, protocol.String())).CreateTopic(model.CreateTopic{Topic: "n", Partitions: 1, ReplicationFactor: 1})
		if err != nil {
			t.Fatal(err)
		}
		if topic := string(plan.Writes[len(plan.Writes)-2].Op.Data); !strings.Contains(topic, want) {
			t.Errorf("protocol %s: %s has no %s", protocol, topic, want)
		}
	}
}

func TestLinkedInsFlagWinsOverTheSetting(t *testing.T) {
	for flag, setting := range map[string]string{"false": "true", "true": "false"} {
		p, _ := planner(world(model.TopicDeletionFlagPath, flag), given(config.DeleteTopicEnable, setting)).DeleteTopic("t")
		if refused := p.Refused(); strings.Contains(refused, "/topic_deletion_flag is false") != (flag == "false") || flag == "true" && refused != "" {
			t.Errorf("flag %s: refused: %q", flag, refused)
		}
	}
}

func TestAMoveBefore24CannotBeCancelled(t *testing.T) {
	old := []string{model.ControllerPath, `{"version":1,"brokerid":1}`, "/brokers/topics/t", absent, "/brokers/topics/u", `{"version":1,"partitions":{"0":[1,3]}}`}
	for id := range int32(3) {
		old = append(old, model.BrokerIDPath(id+1), `{"version":2,"jmx_port":-1,"endpoints":["PLAINTEXT://h:1"]}`)
	}
	u := model.TP("u", 0)
	p, _ := planner(world(old...), Settings{}).Reassign([]model.PartitionReassignment{{TopicPartition: u, Replicas: []int32{2, 3}}})
	if !strings.Contains(strings.Join(p.Warnings, "\n"), "cannot cancel a reassignment, and yours is 0.11") {
		t.Errorf("warnings %q", p.Warnings)
	}
	moving := world(append(old, model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`)...)
	p, _ = planner(moving, Settings{}).AskReassignment([]model.ReassignmentTarget{{TopicPartition: u, Cancel: true}}, "")
	if !strings.Contains(p.Refused(), "cannot cancel a move") {
		t.Errorf("refused: %q", p.Refused())
	}
}
