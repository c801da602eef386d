package admin

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// confirmedPlan has something of all that whatChanged compares.
func confirmedPlan() *Plan {
	p := &Plan{effects: newEffects(), auditRequest: []string{"t-0"}}
	p.ClusterID = "one"
	p.Risk = model.NoDataLoss
	p.Writes = []model.PlannedWrite{{
		Op:     model.Op{Kind: model.OpSet, Path: "/a", Data: []byte("new")},
		Before: model.Znode{Data: []byte("old"), Stat: model.Stat{Czxid: 5}},
	}}
	p.effects.topics["t"] = 5
	p.effects.partitions[model.TP("t", 0)] = effect{from: []int32{1}, to: []int32{2}}
	p.effects.erased = []string{"old"}
	p.effects.atRisk = []model.TopicPartition{model.TP("t", 0)}
	return p
}

func TestWhatChanged(t *testing.T) {
	first, second := model.TP("t", 0), model.TP("t", 1)
	becomes := func(e effect) func(*Plan) {
		e.from = []int32{1}
		e.to = []int32{2}
		return func(p *Plan) { p.effects.partitions[first] = e }
	}
	for i, row := range []struct {
		change func(now *Plan)
		want   string
	}{
		{func(*Plan) {}, ""},
		{func(p *Plan) { p.Writes[0].Before.Stat.Version++ }, ""},
		{func(p *Plan) { p.effects.atRisk = nil }, ""},
		{func(p *Plan) { p.ClusterID = "two" }, "this is now cluster two"},
		{func(p *Plan) { p.ClusterID = "" }, "this is now cluster without an id"},
		{func(p *Plan) { p.Checks = []model.PlanCheck{{Saw: "there is no topic t"}} }, "there is no topic t"},
		{func(p *Plan) { p.Nothing = "it is done already" }, "it is done already"},
		{func(p *Plan) { p.effects.topics["t"]++ }, "topic t was deleted and recreated"},
		{func(p *Plan) { p.effects.topics["t"]-- }, "topic t was deleted and recreated"},
		{becomes(effect{leader: new(int32(2))}), "now it would be replicas 1 -> 2 with leader 2"},
		{becomes(effect{losesRecords: true}), "losing records"},
		{becomes(effect{rejectsWrites: true}), "rejecting acks=all"},
		{becomes(effect{deleted: true}), "the loss of all records"},
		{func(p *Plan) { clear(p.effects.partitions) }, "now it would be no change"},
		{func(p *Plan) { p.effects.partitions = map[model.TopicPartition]effect{second: {deleted: true}} }, "also differs for t-1"},
		{func(p *Plan) { p.effects.gone = []string{"old"} }, "the deletion of old would now finish"},
		{func(p *Plan) { p.effects.erased = nil }, "the deletion of old would now make no progress"},
		{func(p *Plan) { p.effects.erased = []string{"old", "u"} }, "the deletion of u would now delete records"},
		{func(p *Plan) { p.auditRequest = []string{"t-1"} }, "the request to the controller would be different"},
		{func(p *Plan) { p.Writes[0].Op.Path = "/b" }, "/b would be written too"},
		{func(p *Plan) { p.Writes[0].Before.Stat.Czxid++ }, "/a has changed"},
		{func(p *Plan) { p.Writes[0].Before.Data = nil }, "/a has changed"},
		{func(p *Plan) { p.Writes[0].Op.Kind = model.OpDelete }, "/a would get different data"},
		{func(p *Plan) { p.Writes[0].Op.Data = nil }, "/a would get different data"},
		{func(p *Plan) { p.Writes[0].ACL = "world:anyone:r" }, "/a would get different data or permissions"},
		{func(p *Plan) { p.Writes = nil }, "/a would no longer be written"},
		{func(p *Plan) { p.effects.lost = []model.TopicPartition{second} }, "t-1 could now lose records"},
		{func(p *Plan) { p.effects.atRisk = []model.TopicPartition{first, second} }, "t-1 could now lose records"},
		{func(p *Plan) { p.Assumed = []string{"it is off"} }, "assumes that it is off"},
	} {
		now := confirmedPlan()
		row.change(now)
		have := whatChanged(confirmedPlan(), now)
		if !strings.Contains(have, row.want) || row.want == "" && have != "" {
			t.Errorf("row %d: %q, want %q", i, have, row.want)
		}
	}
}

// Only what is among a plan's effects is compared after the confirmation.
func TestTheEffectsOfATrial(t *testing.T) {
	t0 := []model.TopicPartition{model.TP("t", 0)}
	shrunk := world(stateOfT0, ledBy(2, "2"))
	for name, c := range map[string]struct {
		after *state.File
		trial whatif.Difference
		want  string
	}{
		"a smaller ISR":    {shrunk, whatif.Difference{}, ""},
		"too small an ISR": {shrunk, whatif.Difference{Refusing: t0}, "rejecting acks=all"},
		"another leader":   {world(stateOfT0, ledBy(1, "1,2")), whatif.Difference{}, "with leader 1"},
		"other replicas":   {world("/brokers/topics/u", `{"version":2,"partitions":{"0":[3,1]}}`), whatif.Difference{}, "replicas 3 -> 3,1"},
		"lost records":     {world(), whatif.Difference{Lost: t0}, "t-0 could now lose records"},
		"a guessed leader": {world(), whatif.Difference{Guessed: t0}, "t-0 could now lose records"},
		"a deletion":       {world(), whatif.Difference{Gone: []string{"u"}}, "the deletion of u would now finish"},
	} {
		now := &Plan{effects: newEffects()}
		now.effects.addTrial(&c.trial, state.ClusterOf(world().Snapshot()).View(), state.ClusterOf(c.after.Snapshot()).View())
		have := whatChanged(&Plan{effects: newEffects()}, now)
		if !strings.Contains(have, c.want) || c.want == "" && have != "" {
			t.Errorf("%s: %q, want %q", name, have, c.want)
		}
	}
}

// The copy does not get all partitions of a large plan, so the planner has to note their effects itself.
func TestBatchesHaveEffectsBeforeTheirTrial(t *testing.T) {
	p, err := elects("t")(planner(world(), Settings{}))
	if err != nil {
		t.Fatal(err)
	}
	if have := fmt.Sprint(p.effects.partitions[model.TP("t", 0)]); have != "replicas 1,2 with leader 1" || p.effects.topics["t"] == 0 {
		t.Errorf("%s; topics: %v", have, p.effects.topics)
	}
}

func TestWhenRunChecksAPlanAgain(t *testing.T) {
	const fresh, old = -time.Hour, time.Hour // a plan from the future stays fresh on a slow machine
	agree := func(word string) (string, error) { return word, nil }
	for _, row := range []struct {
		age   time.Duration
		ask   func(string) (string, error)
		again bool
	}{{fresh, nil, false}, {fresh, agree, true}, {old, nil, true}, {old, agree, true}} {
		s := newStage(t, world())
		plan := s.plan(creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}}))
		change := &Operation{
			admin:     &Administrator{Ctx: context.Background(), Conn: s.conn, Planner: s.planner, Audit: s.audit},
			plan:      plan,
			plannedAt: time.Now().Add(-row.age),
			planFunc:  func(*Planner) (*Plan, error) { return nil, context.DeadlineExceeded },
		}
		_, err := change.Run(RunOptions{Show: func(*model.Plan) error { return nil }, Ask: row.ask, Wrote: func() {}, Report: func(Progress) {}})
		checked := err != nil && strings.Contains(err.Error(), "could not be checked again")
		if written := s.there(model.TopicPath("new")); checked != row.again || written == row.again {
			t.Errorf("at the age of %v, asked: %t, written: %t: %v", row.age, row.ask != nil, written, err)
		}
	}
}

// The znodes may name other blockers than the controller has, and the dashboard's findings know better.
func TestDashboardLeavesTheBlockersOfADeletionToTheFindings(t *testing.T) {
	plan := &Plan{}
	plan.Erases = true
	change := &Operation{admin: &Administrator{}, plan: plan, follower: &deletionFollower{topic: "t", czxid: 9}}
	blocked := state.ClusterOf(world("/admin/delete_topics/t", "", "/brokers/ids/1", absent).Snapshot())
	if word, line, done := change.Poll(blocked, time.Now()); word != "waiting" || done || strings.Contains(line.Text, "broker 1") {
		t.Errorf("%s: %s", word, line.Text)
	}
}
