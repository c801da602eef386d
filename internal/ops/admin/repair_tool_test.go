package admin

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/diagnose/placement"
	"kstate/model"
)

func TestAThrottleLeavesOutDeadBrokers(t *testing.T) {
	const (
		offDead   = `{"partitions":{"0":[1,3,4]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[4]},"version":3}`
		sameTopic = `{"partitions":{"0":[1,2],"1":[3,1,2]},"adding_replicas":{"1":[1]},"removing_replicas":{"1":[2]},"version":3}`
	)
	plain := Throttle{[]int32{1, 2, 3}, []TopicThrottle{{"t", []string{"0:1", "0:2"}, []string{"0:3"}}}}
	for name, c := range map[string]struct {
		changes []string
		replace int32
		byTool  bool
		want    Throttle
	}{
		"all are up":                 {nil, 1, true, plain},
		"the broker is down":         {[]string{"/brokers/ids/1", absent}, 1, false, Throttle{[]int32{2, 3}, plain.Topics}},
		"another move is off a dead": {[]string{"/brokers/topics/u", offDead, "/admin/reassign_partitions", `{"version":1,"partitions":[]}`}, 1, false, plain},
		"a move of the same topic": {[]string{"/brokers/topics/t", sameTopic}, 2, true,
			Throttle{[]int32{1, 2, 3}, []TopicThrottle{{"t", []string{"0:1", "0:2", "1:3", "1:2"}, []string{"0:3", "1:1"}}}}},
	} {
		p, err := planner(world(c.changes...), Settings{}).Repair(placement.Goal{Topic: "t", Replace: []int32{c.replace}}, viaTool)
		if err != nil || p.Refused() != "" {
			t.Fatal(name, p, err)
		}
		if byTool, have := p.reassignment.repair.ToolCanThrottle(), p.reassignment.repair.Throttle(); byTool != c.byTool || !reflect.DeepEqual(have, c.want) {
			t.Errorf("%s: by the tool: %v; %+v, want %+v", name, byTool, have, c.want)
		}
	}
}

func TestALargeRepairIsJudgedByWhatCarriesItOut(t *testing.T) {
	topic := strings.Repeat("n", 240)
	var lists, changes []string
	for n := range 4000 {
		lists = append(lists, fmt.Sprintf(`"%d":[1,2]`, n))
		changes = append(changes, model.TopicPartitionStatePath(model.TP(topic, int32(n))), `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[1,2]}`)
	}
	p := planner(world(append(changes, model.TopicPath(topic), `{"version":3,"partitions":{`+strings.Join(lists, ",")+`}}`)...), Settings{})
	goal := placement.Goal{Replace: []int32{1}}
	if plan, err := p.Repair(goal, ""); err != nil || !strings.Contains(plan.Refused(), "--bootstrap-server") || !strings.Contains(plan.Refused(), "--topic") {
		t.Errorf("by a znode: %q, %v", plan.Refused(), err)
	}
	if plan, err := p.repairByTool(goal, ""); err != nil || plan.Refused() != "" {
		t.Errorf("by the tool: %q, %v", plan.Refused(), err)
	}
}
