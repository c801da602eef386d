package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// onSaved plans changes of a cluster that is not live, and tries them on a copy.
func onSaved(t *testing.T, snap *state.Snapshot) *Administrator {
	return &Administrator{Ctx: t.Context(), Saved: snap, Planner: &Planner{Source: OfSnapshot(snap), Name: "a tree"}}
}

func TestTheWorstWarningComesFirst(t *testing.T) {
	for name, c := range map[string]struct {
		plan PlanFunc
		want []string // in this order
	}{
		"a deletion": {PlanFunc(deletes("t")), []string{"all records in the topic will be lost", "a migration", "delete.topic.enable", "auto.create.topics.enable"}},
		"a move":     {PlanFunc(moves(to("t", 0, 3))), []string{"has 2 replicas and will have 1", "a migration", "full speed"}},
	} {
		op, err := onSaved(t, world("/migration", "{}").Snapshot()).Prepare(c.plan)
		if err != nil {
			t.Fatal(err)
		}
		warnings := op.Plan().Warnings
		var places []int
		for _, part := range c.want {
			places = append(places, slices.IndexFunc(warnings, func(w string) bool { return strings.Contains(w, part) }))
		}
		if places[0] != 0 || !slices.IsSorted(places) {
			t.Errorf("%s: want %q in this order, have\n%s", name, c.want, strings.Join(warnings, "\n"))
		}
	}
}

func TestMoreReplicasAreNoRisk(t *testing.T) {
	p, err := planner(world(), Settings{}).Reassign([]model.PartitionReassignment{to("t", 0, 1, 2, 3), to("t", 1, 2)})
	if want := []string{"t-1 has 2 replicas and will have 1"}; err != nil || !slices.Equal(p.Warnings, want) {
		t.Errorf("warnings %q, %v; want %q", p.Warnings, err, want)
	}
}

func TestWhatAReassignmentWarnsOf(t *testing.T) {
	emptying3 := world("/brokers/topics/u", `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`,
		"/brokers/topics/t", `{"partitions":{"0":[1,2]},"version":2}`, "/brokers/topics/t/partitions/1/state", absent)
	lagging1 := world("/brokers/topics/t/partitions/0/state", `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[2]}`)
	threeReplicas := world("/brokers/topics/t", `{"partitions":{"0":[1,2],"1":[2,3,1]},"version":2}`)
	for _, c := range []struct {
		tree  *state.File
		plan  planning
		first string
	}{
		{emptying3, repairs(placement.Goal{Topic: "t", Replace: []int32{2}}),
			"running reassignments are moving every replica off broker 3, but this will put new ones there. To avoid that, pass --replace-broker 2,3"},
		{emptying3, asks(to("u", 0, 2)), "this will replace the running reassignment of u-0 (to 1)"},
		{lagging1, moves(to("t", 0, 1, 2, 3)), "the reassignment of t-0 will wait for the out-of-sync replicas on broker 1"},
		{threeReplicas, moves(to("t", 0, 2), to("t", 1, 2)), "t-1 has 3 replicas and will have 1"},
	} {
		op, err := onSaved(t, c.tree.Snapshot()).Prepare(PlanFunc(c.plan))
		if err != nil {
			t.Fatal(err)
		}
		if p := op.Plan(); len(p.Warnings) == 0 || p.Warnings[0] != c.first {
			t.Errorf("want first %q, have %q; refused: %q", c.first, p.Warnings, p.Refused())
		}
	}
}

// Whether or not the deletion can end, the next controller has the brokers delete their logs.
func TestAFailoverNamesTheLossOfAPendingDeletion(t *testing.T) {
	pending := func() *state.File { return world(model.DeleteTopicPath("t"), "") }
	silent := answering(pending(), func(a *state.BrokerAnswers) {
		for _, b := range a.Brokers {
			b.Contact = state.Silent
		}
	})
	for name, snap := range map[string]*state.Snapshot{
		"all brokers are up": pending().Snapshot(),
		"one is silent":      answering(pending(), func(a *state.BrokerAnswers) { a.Brokers[3].Contact = state.Silent }),
		"none answers":       silent,
	} {
		op, err := onSaved(t, snap).Prepare((*Planner).MoveController)
		if err != nil {
			t.Fatal(name, err)
		}
		if p := op.Plan(); p.Risk != model.MayLoseData || !strings.Contains(strings.Join(p.Warnings, "\n"), "deletion") {
			t.Errorf("%s: %s %q", name, p.Risk, p.Warnings)
		}
	}
}

func TestAnUnevenCopyNamesItsBusiestBroker(t *testing.T) {
	for want, brokers := range map[string][]int32{"": {1, 1, 2, 3}, " (3 of them to broker 2)": {1, 2, 2, 2, 3}} {
		var copied replicaTally
		copied.add(brokers)
		if have := copied.largestShare(); have != want {
			t.Errorf("%v: %q", brokers, have)
		}
	}
}

func TestATakeoverKeepsTheIdentityOfTheBrokers(t *testing.T) {
	snap := world().Snapshot()
	for _, path := range []string{model.ControllerPath, model.DeleteTopicsPath} {
		snap.SetACL(path, []state.ACL{{Scheme: "sasl", ID: "kafka", Perms: "cdrwa"}, {Scheme: "world", ID: "anyone", Perms: "r"}})
	}
	a := onSaved(t, snap)
	a.Engine = idleEngine{}
	op, err := a.TakeOver()
	if err != nil {
		t.Fatal(err)
	}
	if p := op.Plan(); p.Risk != model.NoDataLoss || strings.Contains(strings.Join(p.Warnings, "\n"), "sasl:kafka") {
		t.Errorf("%s %q", p.Risk, p.Warnings)
	}
}
