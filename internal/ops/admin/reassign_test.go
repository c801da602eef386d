package admin

import (
	"strings"
	"testing"

	"kstate/model"
)

// TestMovesAreJudgedAlikeBothWays plans the same moves as a znode and as a request.
func TestMovesAreJudgedAlikeBothWays(t *testing.T) {
	const moving = `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`
	for _, x := range []struct {
		name    string
		other   string // the znode of the topic u
		targets [][]int32
		refused bool
		says    string
	}{
		{"a partition twice", absent, [][]int32{{2, 3}, {3, 1}}, true, "t-0 is listed twice"},
		{"fewer replicas", absent, [][]int32{{3}}, false, "t-0 has 2 replicas and will have 1"},
		{"another move runs", moving, [][]int32{{2, 3}}, false, "will add to the load: u-0"},
		{"another topic is closed", "NOAUTH", [][]int32{{2, 3}}, false, "cannot read them: u"},
	} {
		var list []model.PartitionReassignment
		var asked []model.ReassignmentTarget
		for _, to := range x.targets {
			list = append(list, model.PartitionReassignment{TopicPartition: model.TP("t", 0), Replicas: to})
			asked = append(asked, model.ReassignmentTarget{TopicPartition: model.TP("t", 0), Target: to})
		}
		p := planner(world("/brokers/topics/u", x.other), Settings{})
		for way, plan := range map[string]func() (*Plan, error){
			"znode":   func() (*Plan, error) { return p.Reassign(list) },
			"request": func() (*Plan, error) { return p.AskReassignment(asked, "a broker") },
		} {
			got, err := plan()
			if err != nil {
				t.Fatalf("%s, %s: %v", x.name, way, err)
			}
			said := got.Refused() + strings.Join(got.Warnings, "\n") + strings.Join(got.Notes, "\n")
			if (got.Refused() != "") != x.refused || !strings.Contains(said, x.says) {
				t.Errorf("%s, %s: want %q, have %q", x.name, way, x.says, said)
			}
		}
	}
}

func TestOnlyTheOrderMayChangeWhileABrokerIsDown(t *testing.T) {
	for refused, target := range map[bool][]int32{false: {2, 1}, true: {3, 1}} {
		asked := []model.ReassignmentTarget{{TopicPartition: model.TP("t", 0), Target: target}}
		plan, err := planner(world("/brokers/ids/1", absent), Settings{}).AskReassignment(asked, "a broker")
		if err != nil || (plan.Refused() != "") != refused {
			t.Errorf("to %v: %+v, %v", target, plan, err)
		}
	}
}

func TestAnElectionThatFailsIsWarnedOf(t *testing.T) {
	plan, err := planner(world("/brokers/ids/1", absent), Settings{}).Elect(model.PreferredStrategy, "t", nil, "")
	if err != nil || !strings.Contains(strings.Join(plan.Warnings, "\n"), "no new leader can be elected right now for 1 partition: t-0") {
		t.Errorf("%+v, %v", plan, err)
	}
}
