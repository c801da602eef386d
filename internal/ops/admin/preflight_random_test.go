package admin

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
)

// A plan must never look safer because kstate knows less. This test plans several kinds of change for the
// saved clusters of package state. It then compares each plan with one made with unclean elections
// enabled, and with plans made while a random znode is unreadable.
func TestPlanWithLessKnowledgePromisesNoMore(t *testing.T) {
	files, _ := filepath.Glob("../../cluster/state/testdata/reports/*.json") // the pattern is valid
	if len(files) == 0 {
		t.Fatal("found no saved clusters")
	}

	for seed, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			snap := mustReadSnapshot(t, file)
			var paths []string
			for znode := range snap.All {
				paths = append(paths, znode.Path)
			}

			for _, change := range randomChanges(state.ClusterOf(snap).View(), random) {
				baseline, err := prepare(t, snap, change)
				if err != nil {
					continue // there is no plan to compare with
				}

				checkHoldsWithUncleanElection(t, snap, change, baseline)
				for range rounds.Tiered(1, 2, 40) {
					path := paths[1+random.IntN(len(paths)-1)] // any but the first
					checkNoSaferWithUnreadableZnode(t, snap, path, change, baseline)
				}
			}
		})
	}
}

// checkHoldsWithUncleanElection checks that a promise of no data loss doesn't rest on the default of
// unclean.leader.election.enable, unless that config is known.
func checkHoldsWithUncleanElection(t *testing.T, snap *state.Snapshot, change PlanFunc, baseline *command.Plan) {
	t.Helper()
	plan, err := prepare(t, withUncleanElection(snap, "true"), change)
	_, isKnown := snap.Config.Settings.Lookup(model.UncleanSetting)
	if err != nil || isKnown {
		return
	}

	if baseline.Risk == command.NoDataLoss && plan.Risk != command.NoDataLoss {
		t.Errorf("%s: promises no data loss, but the risk with unclean elections is %q", baseline.What, plan.Risk)
	}
}

// checkNoSaferWithUnreadableZnode plans the change again with path unreadable. Planning may fail for
// lack of information. Otherwise the plan must be refused exactly if the baseline is, and may promise
// no data loss only if the baseline does.
func checkNoSaferWithUnreadableZnode(t *testing.T, snap *state.Snapshot, path string, change PlanFunc, baseline *command.Plan) {
	t.Helper()
	partial := snap.Fork()
	partial.Znodes.Remove(path)
	partial.Apply(model.Znode{Path: path, Err: "NoAuth", Code: model.CodeNoAuth})

	plan, err := prepare(t, partial, change)
	if _, lacksFacts := errors.AsType[*state.MissingFacts](err); lacksFacts || isUnknownError(err) {
		return
	}
	if err != nil {
		t.Errorf("%s, without %s: got error %v, want MissingFacts or an UnknownError", baseline.What, path, err)
		return
	}

	refusalDiffers := (plan.Refused() == "") != (baseline.Refused() == "")
	looksSafer := plan.Risk == command.NoDataLoss && baseline.Risk != command.NoDataLoss
	if refusalDiffers || looksSafer {
		t.Errorf("without %s, got\n%v\nbut with it\n%v", path, plan.Summary(), baseline.Summary())
	}
}

// randomChanges returns several kinds of change, for a random topic and broker. It returns nil if the
// cluster is large, or has no topic or no live broker.
func randomChanges(view *model.View, random *rand.Rand) []PlanFunc {
	var topics []string
	for topic := range view.Topics() {
		topics = append(topics, topic.Name)
	}
	live := view.Live()
	if len(topics) == 0 || len(live) == 0 || view.PartitionCount() > 100 {
		return nil
	}

	topic := topics[random.IntN(len(topics))]
	broker := live[random.IntN(len(live))]
	return []PlanFunc{
		planControllerMove,
		planElection(""),
		planDrain(broker, byZnode),
		planDeletion(topic),
		planReassignment(moveTo(topic+"-0", broker)),
		planAddPartitions(topic, 20),
		planCancelDeletion(topic),
	}
}

func mustReadSnapshot(t *testing.T, path string) *state.Snapshot {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	snap, err := state.ReadSnapshot(file)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}
