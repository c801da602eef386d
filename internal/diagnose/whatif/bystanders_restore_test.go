package whatif

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Reassigning partitions on a reduced Copy and restoring the bystanders must give the same cluster as
// reassigning them on a full one.
func TestReducedCopyPredictsSameReassignments(t *testing.T) {
	reducedCopies := 0
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		snap := anyCluster(r)
		cluster := state.ClusterOf(snap)

		var moved []model.TopicPartition
		request := &model.AlterPartitionReassignments{}
		for _, tp := range engine.PartitionsOf(cluster.View(), model.Subject{}) {
			if r.IntN(5) == 0 {
				moved = append(moved, tp)
				target := model.ReassignmentTarget{TopicPartition: tp, Target: oneOrTwoLiveBrokers(r, cluster)}
				request.Partitions = append(request.Partitions, target)
			}
		}

		resultWith := func(filter PartitionFilter) string {
			before, err := AdoptFor(t.Context(), filter, snap, cluster)
			if err != nil {
				return err.Error()
			}
			defer before.Close()
			if before.Origin() != snap {
				reducedCopies++
			}

			after := before.Fork()
			defer after.Close()
			after.Ask(request)
			return toJSON(Compare(before, after)) + describePartitions(WithChanges(snap, before, after))
		}

		if got, want := resultWith(Among(moved)), resultWith(Everything); got != want {
			t.Fatalf("seed %d: reassigning %v in the reduced copy:\n got %s\nwant %s", seed, moved, got, want)
		}
	}

	if reducedCopies == 0 {
		t.Error("no copy was reduced")
	}
}

func describePartitions(snap *state.Snapshot) (text string) {
	for t := range state.ClusterOf(snap).View().Topics() {
		for n, p := range t.Partitions() {
			text += fmt.Sprintf("\n%s-%d %s %s %s", t.Name, n, t.ID, toJSON(p.Assignment), toJSON(p.Leadership))
		}
	}
	return text
}
