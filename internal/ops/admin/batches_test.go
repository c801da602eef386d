package admin

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Kafka's controller can elect a leader and still answer REQUEST_TIMED_OUT, if its own
// metadata cache is late. If ZooKeeper shows the leader, the election counts as done.
func TestTheZnodesDecideHowAnElectionHasEnded(t *testing.T) {
	v := state.ClusterOf(world("/brokers/ids/1", absent).Snapshot()).View()
	t0, t1 := model.TP("t", 0), model.TP("t", 1)
	for _, c := range []struct {
		tp   model.TopicPartition
		said model.KafkaError
		want string
	}{
		{t0, model.ErrNone, "leader 2 isr [1 2] PREFERRED_LEADER_NOT_AVAILABLE broker 1 is down"},
		{t0, model.ErrRequestTimedOut, "leader 2 isr [1 2] REQUEST_TIMED_OUT broker 1 is down"},
		{t1, model.ErrNone, "leader 2 isr [2 3]  "},
		{t1, model.ErrRequestTimedOut, "leader 2 isr [2 3]  according to the state znode; the controller did not respond in time"},
		{model.TP("x", 0), model.ErrNone, "leader -1 isr [] UNKNOWN_TOPIC_OR_PARTITION deleted"},
	} {
		r := &batchRun{rollout: leaders.NewRollout("", nil), electionResults: map[model.TopicPartition]model.ElectionResult{c.tp: {Error: c.said}}}
		replicas := v.Assignment(c.tp).Replicas
		o := r.outcomeOf(v, &model.LeaderChange{TopicPartition: c.tp, From: replicas, To: replicas, Election: model.PreferredStrategy})
		if have := fmt.Sprintf("leader %d isr %v %s %s", o.Leader, o.ISR, o.Error, o.Why); have != c.want {
			t.Errorf("%s: %s\nwant %s", c.tp, have, c.want)
		}
	}
}

func TestAReorderFailsIfItsTopicHasChanged(t *testing.T) {
	const want = `check /brokers/topics/t v4 v4 
create /admin/reassign_partitions v0 {"version":1,"partitions":[{"topic":"t","partition":1,"replicas":[3,2]}]}
check /controller_epoch v4 v4 
`
	f := world("/brokers/ids/3", absent)
	if p, err := moves(to("t", 1, 3, 2))(planner(f, Settings{})); err != nil || written(p) != want {
		t.Errorf("%v %s writes\n%s", err, p.Refused(), written(p))
	}
	old := world("/brokers/ids/3", absent, "/brokers/topics/u", absent, "/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2],"1":[2,3]}}`,
		"/controller", `{"version":1,"brokerid":1,"timestamp":"1"}`, "/brokers/ids/1", absent, "/brokers/ids/2", `{"version":2,"host":"h","port":1,"endpoints":["PLAINTEXT://h:1"],"jmx_port":-1,"timestamp":"1"}`)
	if p, err := moves(to("t", 1, 3, 2))(planner(old, Settings{})); err != nil || !strings.Contains(p.Refused(), "broker 3 is down") {
		t.Errorf("before Kafka 2.4, a reorder with a dead replica is not refused: %v %s", err, written(p))
	}
}

func TestTheCopyHasEveryUncleanChange(t *testing.T) {
	changes := slices.Repeat([]model.LeaderChange{{From: []int32{1, 2}, To: []int32{2, 1}}}, leaders.ReorderBatch+2)
	changes[len(changes)-1].Unclean = true
	tried := (&draft{lastSurvey: surveyResult{cluster: state.ClusterOf(world().Snapshot())}}).changesToSimulate(changes)
	if len(tried) != leaders.ReorderBatch+1 || !tried[len(tried)-1].Unclean {
		t.Errorf("%d are tried, the last one is %+v", len(tried), tried[len(tried)-1])
	}
}

// A request does not pass Execute, which refuses the write of such a step.
func TestARefusedStepSendsNoRequest(t *testing.T) {
	r := newConfirmedRun(t, world(), elects("t"))
	run := r.operation.newRun(t.Context(), r.options)
	run.workCtx = t.Context()
	run.batches.via = "a broker"
	r.apply(server.Set(model.ControllerPath, []byte(kraftOwner), -1))
	err := run.sendStep(run.newStep(), func() (string, error) { return "sent", nil })
	wantError(t, err, "KRaft controller 3000", false)
}

// No controller runs here. In each row, something happens just before each of kstate's writes.
func TestAStepOfABatchFails(t *testing.T) {
	touch := func(path string) func(*stage) {
		return func(s *stage) {
			data, _, _ := s.store.Get(path)
			s.apply(server.Set(path, data, -1))
		}
	}
	for name, c := range map[string]struct {
		plan   planning
		before func(*stage)
		tries  int
		want   string
	}{
		"the controller does nothing": {elects("t"), func(*stage) {}, 1, "the controller has not finished"},
		"the controller has changed":  {elects("t"), touch(model.ControllerEpochPath), 1, "someone else changed it"},
		"the topic keeps changing":    {moves(to("t", 0, 2, 1)), touch(model.TopicPath("t")), reorderTries, "someone else changed it"},
		"another request comes first": {moves(to("t", 0, 2, 1)), func(s *stage) {
			s.store.Apply(0, server.Create(model.ReassignPartitionsPath, nil, 0))
		}, 1, "someone else created it"},
	} {
		r := newConfirmedRun(t, world(), c.plan)
		r.options.Timeout = time.Millisecond
		r.onWrite.Store(new(func() server.Verdict {
			c.before(r.stage)
			return server.Verdict{}
		}))
		_, err := r.operation.Run(r.options)
		intents := slices.DeleteFunc(r.records(), func(x auditRecord) bool { return x.Stage != "intent" })
		if !strings.Contains(fmt.Sprint(err), c.want) || len(intents) != c.tries {
			t.Errorf("%s: after %d tries: %v", name, len(intents), err)
		}
	}
}

// A lost answer is reported for the first operation, which is a check. That must not pass for a changed topic.
func TestAReorderThatMayHaveBeenWrittenIsNotRepeated(t *testing.T) {
	r := newConfirmedRun(t, world(), moves(to("t", 0, 2, 1)))
	r.cut.Store(int32(server.CutAfter))
	r.then.Store(new(func() { r.apply(server.Delete(model.ReassignPartitionsPath, -1)) }))
	_, err := r.operation.Run(r.options)
	wantError(t, err, "the cluster does not show whether", true)
	if r.there(model.ReassignPartitionsPath) {
		t.Error("the request was written again")
	}
}

func TestARefusedPlanAnnouncesNoElections(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	for refused, tree := range map[bool]*state.File{
		false: world(),
		true:  world(model.PreferredReplicaElectionPath, `{"version":1,"partitions":[]}`),
	} {
		p, err := drains(2, "")(planner(tree, Settings{}))
		if err != nil {
			t.Fatal(err)
		}
		announced := strings.Contains(fmt.Sprint(p.Notes), "the elections will run")
		if (p.Refused() != "") != refused || announced == refused {
			t.Errorf("refusal: %q; notes: %q", p.Refused(), p.Notes)
		}
	}
}

// A drain names no topic, so only its batches tell which topics the operator has confirmed.
func TestADrainNoticesATopicThatWasCreatedAgain(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	drain := func(tree *state.File) *Plan {
		p, err := drains(2, "")(planner(tree, Settings{}))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	later := world()
	topic := slices.IndexFunc(later.Znodes, func(z state.Znode) bool { return z.Path == model.TopicPath("t") })
	later.Znodes[topic].Czxid++
	if have := whatChanged(drain(world()), drain(later)); have != "topic t was deleted and recreated" {
		t.Errorf("the change is %q", have)
	}
}
