package admin

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// prepared makes a plan for a saved cluster, and tests it on a copy.
func prepared(t *testing.T, snap *state.Snapshot, plan planning) (*model.Plan, error) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	a := &Administrator{Ctx: t.Context(), Saved: snap, Planner: &Planner{Source: OfSnapshot(snap)}}
	change, err := a.Prepare(PlanFunc(plan))
	if err != nil {
		return nil, err
	}
	return change.Plan(), nil
}

// answering is a cluster whose brokers are well, and have a log of t-0, until edit says otherwise.
func answering(f *state.File, edit func(*state.BrokerAnswers)) *state.Snapshot {
	a := state.BrokerAnswers{ControllerEpoch: 7, Brokers: map[int32]*state.BrokerAnswer{}}
	for _, b := range state.ClusterOf(f.Snapshot()).View().Brokers() {
		a.Brokers[b.ID] = &state.BrokerAnswer{Epoch: b.Epoch, Contact: state.Answered, Dirs: []state.LogDir{{Path: "/d"}},
			Logs: map[string][]state.Log{"t": {{Bytes: 5, End: state.Unknown}}}}
	}
	edit(&a)
	return f.Snapshot().WithAnswers(a)
}

func drains(id int32, via string) planning {
	return func(p *Planner) (*Plan, error) {
		return p.MoveLeaders(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{id}}, via, "")
	}
}

func TestAPlanKnowsWhatAuditKnows(t *testing.T) {
	const listed, rate = `{"version":1,"config":{"follower.replication.throttled.replicas":"*"}}`, `{"version":1,"config":{"follower.replication.throttled.rate":"1024"}}`
	t0 := state.Observed{Topic: "t", Version: 4}
	stall := func(a *state.BrokerAnswers) {
		a.Brokers[2].Stalls = []state.Stall{{Observed: t0, End: 9, Followers: []int32{1}}}
	}
	stalled := answering(world(), stall)
	stalledInMove := answering(world("/brokers/topics/t", `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[2,3,1],"1":[2,3]},"adding_replicas":{"0":[2,3]},"removing_replicas":{"0":[1]}}`), stall)
	cancel := func(p *Planner) (*Plan, error) {
		return p.AskReassignment([]model.ReassignmentTarget{{TopicPartition: t0.TopicPartition(), Cancel: true}}, "a broker")
	}
	rejecting := answering(world(), func(a *state.BrokerAnswers) { a.Brokers[3].Contact = state.Rejected })
	edited := answering(world(), func(a *state.BrokerAnswers) {
		a.Disputes = []state.ReportedPartition{{Observed: t0, Leader: 2, Replicas: []int32{2, 3}, ISR: []int32{2}}}
	})
	strangerInISR := world("/brokers/topics/t/partitions/0/state", `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[3,2]}`).Snapshot()
	old := answering(world(), func(a *state.BrokerAnswers) {
		a.Brokers[1].Oldest, a.Brokers[1].Newest = model.IBP_2_3_IV0, model.IBP_2_3_IV1
	})
	for name, c := range map[string]struct {
		snap       *state.Snapshot
		plan       planning
		has, lacks string
	}{
		"election, stalled":  {stalled, elects("t"), "Not possible", "no data loss"},
		"drain, stalled":     {stalled, drains(2, ""), "t-1: leader 2 -> 3", "t-0: leader"},
		"cancel, stalled":    {stalledInMove, cancel, "This can cause data loss", "no data loss"},
		"drain, rejecting":   {rejecting, drains(2, ""), "t-0: leader 2 -> 1", "t-1: leader"},
		"move, rejecting":    {rejecting, moves(to("t", 0, 3)), "broker 3 must not become the leader", "no data loss"},
		"topic, rejecting":   {rejecting, creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{3, 1}}}), "broker 3 must not become the leader", "no data loss"},
		"reorder, edited":    {edited, moves(to("t", 0, 2, 1)), "could move its data", "no data loss"},
		"move, edited":       {edited, moves(to("t", 0, 2, 3)), "Not tested", "no data loss"},
		"controller, edited": {edited, (*Planner).MoveController, "Not tested", "no data loss"},
		"reorder, odd ISR":   {strangerInISR, moves(to("t", 0, 2, 1)), "broker 3 is in the ISR without being a replica", "no data loss"},
		"request, Kafka 2.3": {old, drains(2, "a broker"), "Kafka before 2.4 has no request", "no data loss"},
		"no throttle":        {world().Snapshot(), moves(to("t", 0, 2, 3)), "full speed", "an existing throttle"},
		"nothing to copy":    {world().Snapshot(), moves(to("t", 0, 2)), "no data loss", "full speed"},
		"throttle":           {world("/config/topics/t", listed, "/config/brokers/3", rate).Snapshot(), moves(to("t", 0, 2, 3)), "at most 1024 bytes", "full speed"},
		"hidden throttle":    {world("/config/topics/t", listed, "/config/brokers", "NOAUTH").Snapshot(), moves(to("t", 0, 2, 3)), "kstate can't tell whether a throttle", "full speed"},
		"stuck deletion": {answering(world("/brokers/ids/3", absent), func(*state.BrokerAnswers) {}), deletes("t"),
			"deleted immediately on brokers 1 and 2, and on broker 3 when it is back", "still on"},
	} {
		p, err := prepared(t, c.snap, c.plan)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if text := fmt.Sprint(p.Summary()); !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s: want %q, and not %q: %s", name, c.has, c.lacks, text)
		}
	}
}

func TestVerifyNamesAThrottleThatIsLeft(t *testing.T) {
	s := state.ClusterOf(world("/config/topics/t", `{"version":1,"config":{"leader.replication.throttled.replicas":"0:1"}}`).Snapshot())
	done, _ := VerifyMoves(s.View(), []model.PartitionReassignment{to("t", 0, 1, 2), to("u", 0, 3)})
	if topics := StillThrottled(done, s); fmt.Sprint(topics) != "[t]" {
		t.Error(topics)
	}
}

func TestTheCopyHasEveryUnusualPartition(t *testing.T) {
	const ofEpoch = `{"controller_epoch":%d,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`
	var znodes []string
	for i := range 202 {
		tp := model.TP(fmt.Sprintf("m%03d", i), 0)
		znodes = append(znodes, model.TopicPath(tp.Topic), `{"version":2,"partitions":{"0":[1,2]}}`, model.TopicPartitionStatePath(tp), fmt.Sprintf(ofEpoch, 7))
	}
	znodes[len(znodes)-1] = fmt.Sprintf(ofEpoch, 9)
	if p, err := prepared(t, world(znodes...).Snapshot(), drains(1, "")); err != nil || p.Refused() == "" {
		t.Errorf("a state of a later controller is not noticed: %v", err)
	}
}

func TestDeletionPlansSayHowMuchTheyErase(t *testing.T) {
	asIs := func(*state.BrokerAnswers) {}
	noLogs := func(a *state.BrokerAnswers) {
		for _, b := range a.Brokers {
			b.Logs = nil
			b.Gaps = []state.Gap{{About: state.AboutLogs, Why: "this requires Kafka 1.0"}}
		}
	}
	for want, snap := range map[string]*state.Snapshot{
		"on brokers 1, 2 and 3.":                          world().Snapshot(),
		"It will erase 10 B across all replicas.":         answering(world(), asIs),
		"It will erase at least 5 B across all replicas.": answering(world("/brokers/ids/1", absent), asIs),
		"The topic's size is unknown.":                    answering(world(), noLogs),
	} {
		p, err := prepared(t, snap, deletes("t"))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(p.Outcome, want) {
			t.Errorf("%q should end with %q", p.Outcome, want)
		}
	}
}

func TestDeletionPlansMentionTieredStorage(t *testing.T) {
	for config, want := range map[string]bool{
		`{"version":1,"config":{"remote.storage.enable":"true"}}`:  true,
		`{"version":1,"config":{"remote.storage.enable":"false"}}`: false,
		absent: false,
	} {
		p, err := prepared(t, world("/config/topics/t", config).Snapshot(), deletes("t"))
		if err != nil {
			t.Fatal(err)
		}

		if got := strings.Contains(p.Outcome, "tiered storage will be erased"); got != want {
			t.Errorf("with config %s, got %q, want tiered storage mentioned: %t", config, p.Outcome, want)
		}
	}
}
