package admin

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

func repairs(goal placement.Goal) planning {
	return func(p *Planner) (*Plan, error) { return p.Repair(goal, "") }
}

func asks(list ...model.PartitionReassignment) planning {
	return func(p *Planner) (*Plan, error) { return p.AskReassignment(Targets(list, false), "a broker") }
}

// request23 is u-0 on its way from broker 3 to these, as a controller before Kafka 2.4 shows it.
func request23(replicas, target string) *state.File {
	return world("/brokers/topics/t", absent, "/brokers/topics/t/partitions/0/state", absent, "/brokers/topics/t/partitions/1/state", absent,
		"/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`, "/brokers/ids/1", registration23, "/brokers/ids/2", registration23, "/brokers/ids/3", registration23,
		"/brokers/topics/u", `{"version":1,"partitions":{"0":[`+replicas+`]}}`,
		"/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[`+target+`]}]}`)
}

const registration23 = `{"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://h:1"],"jmx_port":-1,"port":1,"host":"h","version":4,"timestamp":"1"}`

func TestRequestedIsNotDone(t *testing.T) {
	replaced := world("/brokers/topics/u", `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`)
	grown := world("/brokers/topics/u", `{"partitions":{"0":[3,1]},"adding_replicas":{"0":[1]},"removing_replicas":{},"version":2}`)
	replace, grow := repairs(placement.Goal{Topic: "u", Replace: []int32{3}}), repairs(placement.Goal{Topic: "u", Factor: 2})
	back := func(p *Planner) (*Plan, error) { return p.TakeBack(Migration{HighestEpoch: 7}, false) }
	for name, c := range map[string]struct {
		tree     *state.File
		plan     planning
		underWay bool
	}{
		"a broker is replaced":           {replaced, replace, true},
		"the same, before 2.4":           {request23("3,1", "1"), replace, true},
		"the same, by its replicas":      {replaced, moves(to("u", 0, 1), to("t", 0, 1, 2)), true},
		"the same, through the brokers":  {replaced, asks(to("u", 0, 1)), true},
		"a replica is added":             {grown, grow, true},
		"it is added before 2.4":         {request23("3,1", "3,1"), grow, true},
		"it is added by name before 2.4": {request23("3,1", "3,1"), moves(to("u", 0, 3, 1)), true},
		"nobody is the controller yet":   {world("/controller", absent), back, true},
		"the move is not for this goal":  {replaced, repairs(placement.Goal{Topic: "u", Factor: 1}), false},
		"the move is off another broker": {replaced, repairs(placement.Goal{Topic: "u", Replace: []int32{2}}), false},
		"the brokers are in charge":      {world(), back, false},
	} {
		op, err := onSaved(t, c.tree.Snapshot()).Prepare(PlanFunc(c.plan))
		if err != nil {
			t.Fatal(name, err)
		}
		opt := RunOptions{DryRun: true, Timeout: time.Minute, Show: func(*model.Plan) error { return nil }, Report: func(Progress) {}}
		_, err = op.Run(opt)
		_, unfinished := errors.AsType[*source.UnknownError](err)
		if p := op.Plan(); p.Nothing == "" || UnderWay(p) != c.underWay || unfinished != c.underWay {
			t.Errorf("%s: nothing %q, refused %q, error %v", name, p.Nothing, p.Refused(), err)
		}
		opt.Timeout = 0
		if _, err = op.Run(opt); err != nil {
			t.Errorf("%s, told not to wait: %v", name, err)
		}
	}
}

// The znodes of the topics do not show a reassignment that the controller has not begun.
func TestAGoalIsNotReachedWhileAQueuedMoveMayUndoIt(t *testing.T) {
	leaders := func(c model.MoveLeaders) planning {
		c.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: "u"}
		return func(p *Planner) (*Plan, error) { return p.MoveLeaders(c, "", "") }
	}
	queued := func(move model.PartitionReassignment) *state.File {
		return world(model.ReassignPartitionsPath, string(model.EncodeReassignPartitions([]model.PartitionReassignment{move})))
	}
	for name, plan := range map[string]planning{
		"a replacement":  repairs(placement.Goal{Topic: "u", Replace: []int32{1}}),
		"a named leader": leaders(model.MoveLeaders{Goal: model.NamedLeader, Leader: 3}),
		"a drain":        leaders(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}),
	} {
		p, err := plan(planner(queued(to("u", 0, 1, 3)), Settings{}))
		if err != nil || p.Nothing != "" || !strings.Contains(p.Refused(), "u-0 has been requested, but the controller has not started it") {
			t.Errorf("%s: %+v, %v", name, p, err)
		}
		for _, harmless := range []model.PartitionReassignment{to("u", 0, 3), to("t", 0, 1, 3), to("gone", 0, 1)} {
			if p, err = plan(planner(queued(harmless), Settings{})); err != nil || p.Nothing == "" {
				t.Errorf("%s, beside %v: %+v, %v", name, harmless, p, err)
			}
		}
	}
	p, err := planner(queued(to("u", 0, 1, 3)), Settings{}).AskReassignment(Targets([]model.PartitionReassignment{to("u", 0)}, true), "a broker")
	if err != nil || !strings.Contains(p.Refused(), "has not started it") {
		t.Errorf("a cancellation: %+v, %v", p, err)
	}
}

func TestTheDashboardRefusesAMoveThatRuns(t *testing.T) {
	moving := world("/brokers/topics/u", `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`)
	op, err := onSaved(t, moving.Snapshot()).Plan(model.Reassign{TopicPartition: model.TP("u", 0), Target: []int32{1}})
	if err != nil || !strings.Contains(op.Plan().Refused(), "is still running: u-0") {
		t.Errorf("%+v, %v", op, err)
	}
}

// The second half of a replacement is done only with the first.
func TestARepairAlsoWaitsForItsRunningMoves(t *testing.T) {
	const running = `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`
	p, err := repairs(placement.Goal{Replace: []int32{3}})(planner(world("/brokers/topics/u", running), Settings{}))
	if err != nil || len(p.Writes) == 0 {
		t.Fatal(p, err)
	}
	later := world("/brokers/topics/u", running, "/brokers/topics/t", `{"partitions":{"0":[1,2],"1":[2,1]},"version":2}`)
	if o := p.Follower().Poll(state.ClusterOf(later.Snapshot()), time.Now()); o.Result != Open || !strings.Contains(o.Text, "1 of 2 partitions moved; u-0") {
		t.Errorf("%+v", o)
	}
}
