package whatif

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// To save time, a Copy leaves out bystanders: partitions that can't affect the answer. These tests
// check on random clusters that such a reduced copy gives the same results as a full one.
// anyCluster, which generates them, is in random_cluster_test.go.

// toJSON formats values for comparison and for failure messages.
func toJSON(values ...any) string {
	text, _ := json.Marshal(values)
	return string(text)
}

// effectOfStopping stops the given brokers in a fork of before and describes what changes. Stopping
// broker 1 also causes a controller failover. It closes before.
func effectOfStopping(before *Copy, ids []int32) string {
	defer before.Close()
	after := before.Fork()
	defer after.Close()

	var steps []model.Change
	for _, id := range ids {
		steps = append(steps, model.Change{Do: "broker_down", Broker: id})
	}
	if slices.Contains(ids, 1) {
		steps = append(steps, model.Change{Do: "delete", Path: model.ControllerPath})
	}

	err := after.Change(steps...)
	diff := Compare(before, after)
	return toJSON(fmt.Sprint(err, diff.NoController), diff)
}

func TestReducedCopyPredictsSameBrokerStops(t *testing.T) {
	var totalPartitions, copiedPartitions int
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		snap := anyCluster(r)
		whole := state.ClusterOf(snap)

		// Stop one or two brokers.
		ids := whole.View().Live()
		r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		ids = ids[:min(len(ids), 1+r.IntN(2))]

		// If the cluster can't be copied, both copies must fail with the same error.
		var got, want string
		if full, err := Adopt(snap, state.ClusterOf(snap)); err != nil {
			want = err.Error()
		} else {
			want = effectOfStopping(full, ids)
		}
		if reduced, err := AdoptFor(t.Context(), OnBrokers(ids), snap, whole); err != nil {
			got = err.Error()
		} else {
			totalPartitions += whole.View().PartitionCount()
			copiedPartitions += reduced.engine.View().PartitionCount()
			got = effectOfStopping(reduced, ids)
		}

		if got != want {
			t.Fatalf("seed %d: stopping brokers %v in the reduced copy:\n got %s\nwant %s", seed, ids, got, want)
		}
	}

	if copiedPartitions > totalPartitions*4/5 {
		t.Errorf("reduced copies kept %d of %d partitions, want at most 80%% for a meaningful comparison",
			copiedPartitions, totalPartitions)
	}
}

// Electing in batches on a reduced copy must match electing one partition at a time on a full copy.
func TestReducedCopyElectsSameLeaders(t *testing.T) {
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		snap := anyCluster(r)
		if state.ClusterOf(snap).CheckFacts(ControllerReads) != nil {
			continue // a znode that the controller needs is unreadable
		}

		// Favor the two common strategies, and usually elect in a single topic.
		anyStrategy := pickOne(r, model.Strategies...)
		strategy := pickOne(r, model.PreferredStrategy, model.OfflineUncleanStrategy, anyStrategy)
		filter := PartitionFilter(Everything)
		topic := ""
		if r.IntN(3) > 0 {
			topic = fmt.Sprint("t", r.IntN(randomTopics))
			filter = InTopics(map[string]bool{topic: true})
		}

		elect := func(c *Copy, takeover *Takeover, batchSize int) string {
			defer c.Close()
			var all []Election
			for batch := range slices.Chunk(c.Partitions(topic), batchSize) {
				elections, err := c.Elect(t.Context(), strategy, batch)
				if err != nil {
					t.Fatalf("seed %d: Elect(%s, %v): %v", seed, strategy, batch, err)
				}
				all = append(all, elections...)
			}
			for i := range all {
				all[i].Why += "; " + all[i].Reason // Reason isn't in the JSON, but must match too
			}
			return toJSON(takeover, ByName(all))
		}

		full, _ := NewFailover(snap)
		takeover, _ := full.Start()
		want := elect(full, takeover, 1)

		reduced, takeover, err := StartFor(t.Context(), filter, snap, state.ClusterOf(snap))
		if err != nil {
			t.Fatalf("seed %d: StartFor: %v", seed, err)
		}
		if got := elect(reduced, takeover, electionBatchSize); got != want {
			t.Fatalf("seed %d: %s election of topic %q in the reduced copy:\n got %s\nwant %s",
				seed, strategy, topic, got, want)
		}
	}
}

// anyChange returns a random change to one of anyCluster's partitions, or to a broker other than 1.
func anyChange(r *rand.Rand) model.Change {
	const ledByBroker1 = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	tp := model.TP(fmt.Sprint("t", r.IntN(randomTopics)), 0)
	otherBroker := func() int32 { return 2 + r.Int32N(randomBrokers-1) }
	return pickOne(r,
		model.Change{Do: "broker_up", Broker: otherBroker()},
		model.Change{Do: "broker_down", Broker: otherBroker()},
		model.Change{Do: "lose_disk", Broker: otherBroker()},
		model.Change{Do: "elect", Strategy: "unclean", Partition: tp.String()},
		model.Change{Do: "delete", Path: model.TopicPartitionStatePath(tp)},
		model.Change{Do: "set", Path: model.TopicPartitionStatePath(tp), Data: new(ledByBroker1)},
	)
}

func TestReducedCopyPredictsSameFailover(t *testing.T) {
	for seed := range uint64(rounds.Of(100, 5000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		snap := anyCluster(r)
		whole := state.ClusterOf(snap)
		var steps []model.Change
		for range r.IntN(4) {
			steps = append(steps, anyChange(r))
		}

		// Apply the steps, in a third of the rounds with no controller running.
		c, err := Adopt(snap, state.ClusterOf(snap))
		if r.IntN(3) == 0 {
			c, err = Unattended(snap, whole, nil)
		}
		if err != nil {
			continue
		}
		applyPossibleSteps(c, steps)

		changed := state.ClusterOf(c.Snapshot())
		reduced, err := c.NextController(changed)
		got := effectOfFailover(whole, reduced, err)
		full, err := c.nextController(Everything, changed)
		want := effectOfFailover(whole, full, err)
		if got != want {
			t.Fatalf("seed %d: failover after %s in the reduced copy:\n got %s\nwant %s",
				seed, toJSON(steps), got, want)
		}
		c.Close()
	}
}

// applyPossibleSteps applies the steps to c, ignoring errors: a step that is impossible changes nothing.
// Without an active controller, it applies only the steps that edit a znode.
func applyPossibleSteps(c *Copy, steps []model.Change) {
	for i := range steps {
		if c.Active() {
			_ = c.Change(steps[i])
		} else if steps[i].Path != "" {
			_ = c.applyStep(&steps[i], &After{})
		}
	}
}

// effectOfFailover describes how the next controller's cluster differs from the original one, or the
// error that kept it from starting. It closes next.
func effectOfFailover(original *state.Cluster, next *Copy, startErr error) string {
	if startErr != nil {
		return startErr.Error()
	}
	defer next.Close()
	diff := next.Since(original)
	diff.Gone = nil // topics left out of a reduced copy would appear to be deleted
	return toJSON(diff)
}
