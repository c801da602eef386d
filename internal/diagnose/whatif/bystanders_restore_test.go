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
			return toJSON(Compare(before, after)) + describePartitions(WithChanges(snap, before, after), cluster)
		}

		if got, want := resultWith(Among(moved)), resultWith(Everything); got != want {
			t.Fatalf("seed %d: reassigning %v in the reduced copy:\n got %s\nwant %s", seed, moved, got, want)
		}
	}

	if reducedCopies == 0 {
		t.Error("no copy was reduced")
	}
}

// describePartitions omits the IDs that the controller has drawn for topics of original that had none.
// They depend on how many other topics needed one.
func describePartitions(snap *state.Snapshot, original *state.Cluster) (text string) {
	for t := range state.ClusterOf(snap).View().Topics() {
		id := t.ID.String()
		if old := original.View().Topic(t.Name); old != nil && old.ID.IsZero() && !t.ID.IsZero() {
			id = "drawn"
		}

		for n, p := range t.Partitions() {
			text += fmt.Sprintf("\n%s-%d %s %s %s", t.Name, n, id, toJSON(p.Assignment), toJSON(p.Leadership))
		}
	}
	return text
}
