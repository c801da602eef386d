package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/command"
)

// Once the operator has confirmed a plan, kstate plans the change again. whatChanged compares the
// writes and predicted effects of the two plans, and describes a difference that must stop the change.

// newConfirmedPlan returns a plan that has a write, a request and several kinds of effect.
func newConfirmedPlan() *Plan {
	p := &Plan{effects: newEffects(), auditRequest: []string{"t-0"}}
	p.ClusterID = "one"
	p.Risk = command.NoDataLoss
	p.Writes = []command.PlannedWrite{{
		Op:     model.Op{Kind: model.OpSet, Path: "/a", Data: []byte("new")},
		Before: model.Znode{Data: []byte("old"), Stat: model.Stat{Czxid: 5}},
	}}
	p.effects.topics["t"] = 5 // its czxid
	p.effects.partitions[model.TP("t", 0)] = effect{from: []int32{1}, to: []int32{2}}
	p.effects.erasedTopics = []string{"old"}
	p.effects.atRiskPartitions = []model.TopicPartition{model.TP("t", 0)}
	return p
}

// checkWhatChanged checks that the difference between two plans contains want, or that there is none
// if want is empty.
func checkWhatChanged(t *testing.T, confirmed, rechecked *Plan, want string) {
	t.Helper()
	got := whatChanged(confirmed, rechecked)
	if want == "" && got != "" {
		t.Errorf("whatChanged = %q, want no difference", got)
	}
	checkContains(t, "whatChanged", got, want)
}

func TestWhatChanged(t *testing.T) {
	t0, t1 := model.TP("t", 0), model.TP("t", 1)

	// addEffect keeps the confirmed move of t-0, and gives it further effects.
	addEffect := func(e effect) func(*Plan) {
		e.from = []int32{1}
		e.to = []int32{2}
		return func(p *Plan) { p.effects.partitions[t0] = e }
	}
	tests := []struct {
		name string
		edit func(rechecked *Plan)
		want string
	}{
		// Harmless differences.
		{"same plan", func(*Plan) {}, ""},
		{"newer znode with the same data", func(p *Plan) { p.Writes[0].Before.Stat.Version++ }, ""},
		{"fewer partitions at risk", func(p *Plan) { p.effects.atRiskPartitions = nil }, ""},

		// The plan as a whole.
		{"other cluster", func(p *Plan) { p.ClusterID = "two" }, "this is now cluster two"},
		{"no cluster ID", func(p *Plan) { p.ClusterID = "" }, "this is now cluster without an id"},
		{"refused", func(p *Plan) { p.Checks = []command.PlanCheck{{Saw: "there is no topic t"}} }, "there is no topic t"},
		{"nothing to do", func(p *Plan) { p.Nothing = "it is done already" }, "it is done already"},

		// Topics and partitions.
		{"newer topic", func(p *Plan) { p.effects.topics["t"]++ }, "topic t was deleted and recreated"},
		{"older topic", func(p *Plan) { p.effects.topics["t"]-- }, "topic t was deleted and recreated"},
		{"new leader", addEffect(effect{leader: new(int32(2))}), "now it would be replicas 1 -> 2 with leader 2"},
		{"partition loses records", addEffect(effect{losesRecords: true}), "losing records"},
		{"partition rejects writes", addEffect(effect{rejectsWrites: true}), "rejecting acks=all"},
		{"partition is deleted", addEffect(effect{deleted: true}), "the loss of all records"},
		{"partition is unaffected", func(p *Plan) { clear(p.effects.partitions) }, "now it would be no change"},
		{
			"two partitions differ",
			func(p *Plan) { p.effects.partitions = map[model.TopicPartition]effect{t1: {deleted: true}} },
			"also differs for t-1",
		},

		// Pending deletions.
		{"deletion finishes", func(p *Plan) { p.effects.deletedTopics = []string{"old"} }, "the deletion of old would now finish"},
		{"deletion stalls", func(p *Plan) { p.effects.erasedTopics = nil }, "the deletion of old would now make no progress"},
		{
			"another deletion starts",
			func(p *Plan) { p.effects.erasedTopics = []string{"old", "u"} },
			"the deletion of u would now delete records",
		},

		// The request and the writes.
		{"other request", func(p *Plan) { p.auditRequest = []string{"t-1"} }, "the request to the controller would be different"},
		{"other path", func(p *Plan) { p.Writes[0].Op.Path = "/b" }, "/b would be written too"},
		{"znode was recreated", func(p *Plan) { p.Writes[0].Before.Stat.Czxid++ }, "/a has changed"},
		{"znode was modified", func(p *Plan) { p.Writes[0].Before.Data = nil }, "/a has changed"},
		{"other operation", func(p *Plan) { p.Writes[0].Op.Kind = model.OpDelete }, "/a would get different data"},
		{"other data", func(p *Plan) { p.Writes[0].Op.Data = nil }, "/a would get different data"},
		{"other ACL", func(p *Plan) { p.Writes[0].ACL = "world:anyone:r" }, "/a would get different data or permissions"},
		{"no writes", func(p *Plan) { p.Writes = nil }, "/a would no longer be written"},

		// The risk.
		{"new loss", func(p *Plan) { p.effects.lostPartitions = []model.TopicPartition{t1} }, "t-1 could now lose records"},
		{"new risk", func(p *Plan) { p.effects.atRiskPartitions = []model.TopicPartition{t0, t1} }, "t-1 could now lose records"},
		{"new assumption", func(p *Plan) { p.Assumed = []string{"it is off"} }, "assumes that it is off"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rechecked := newConfirmedPlan()
			tt.edit(rechecked)

			checkWhatChanged(t, newConfirmedPlan(), rechecked, tt.want)
		})
	}
}

// The recheck can notice a result of the preflight only if addSimulation records it as an effect. Each case
// simulates a change to testCluster (see cluster_test.go), and compares it with a plan without effects.
func TestPreflightResultsBecomeEffects(t *testing.T) {
	t0 := []model.TopicPartition{model.TP("t", 0)}
	smallerISR := testCluster(znodes{stateOfT0: partitionState(2, "2")})
	tests := []struct {
		name  string
		after *state.File
		diff  whatif.Difference
		want  string
	}{
		{name: "smaller ISR", after: smallerISR, want: ""},
		{name: "ISR below the minimum", after: smallerISR, diff: whatif.Difference{Refusing: t0}, want: "rejecting acks=all"},
		{name: "new leader", after: testCluster(znodes{stateOfT0: partitionState(1, "1,2")}), want: "with leader 1"},
		{
			name:  "new replica",
			after: testCluster(znodes{"/brokers/topics/u": `{"version":2,"partitions":{"0":[3,1]}}`}),
			want:  "replicas 3 -> 3,1",
		},
		{name: "lost records", after: testCluster(), diff: whatif.Difference{Lost: t0}, want: "t-0 could now lose records"},
		{name: "guessed leader", after: testCluster(), diff: whatif.Difference{Guessed: t0}, want: "t-0 could now lose records"},
		{
			name:  "deleted topic",
			after: testCluster(),
			diff:  whatif.Difference{Gone: []string{"u"}},
			want:  "the deletion of u would now finish",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rechecked := &Plan{effects: newEffects()}

			rechecked.effects.addSimulation(&tt.diff, clusterOf(testCluster()).View(), clusterOf(tt.after).View())

			checkWhatChanged(t, &Plan{effects: newEffects()}, rechecked, tt.want)
		})
	}
}

// The preflight may simulate only a sample of a batched plan, so the planner itself records the effects.
func TestBatchedPlanHasEffectsBeforePreflight(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster()), planElection("t"))

	if got, want := plan.effects.partitions[model.TP("t", 0)].String(), "replicas 1,2 with leader 1"; got != want {
		t.Errorf("got the effect %q on t-0, want %q", got, want)
	}
	if got := plan.effects.topics["t"]; got != testCzxid {
		t.Errorf("got the czxid %d for topic t, want %d", got, testCzxid)
	}
}
