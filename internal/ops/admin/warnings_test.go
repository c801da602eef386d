package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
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
		"a deletion": {PlanFunc(deletes("t")), []string{"all records of the topic are lost", "a migration", "delete.topic.enable", "auto.create.topics.enable"}},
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

// idleEngine is enough of an Engine to plan a takeover.
type idleEngine struct{ Engine }

func (idleEngine) ID() int32                                        { return 1000 }
func (idleEngine) Settings() *config.Broker                         { return nil }
func (idleEngine) Terms() (notes, warnings []string, refusal error) { return nil, nil, nil }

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
