package whatif

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// To save time, a simulation leaves out bystanders: partitions that can't affect the answer. These tests
// run the same simulation on such a reduced Copy and on a full one, and compare the results as text.
// If a Copy can't be made, its result is the error, which must be the same for both.
//
// anyCluster (see random_cluster_test.go) returns a random cluster. rounds.Of(few, all) says how many to
// try: normally few, and all with KSTATE_SWEEP=1.

// randomClusterController is the broker that is the controller in every result of anyCluster.
const randomClusterController = 1

func toJSON(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

func TestReducedCopyPredictsSameBrokerStops(t *testing.T) {
	var totalPartitions, copiedPartitions int
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		snap := anyCluster(r)
		cluster := state.ClusterOf(snap)
		stopped := oneOrTwoLiveBrokers(r, cluster)

		full, fullErr := Adopt(snap, state.ClusterOf(snap))
		reduced, reducedErr := AdoptFor(t.Context(), OnBrokers(stopped), snap, cluster)
		if fmt.Sprint(reducedErr) != fmt.Sprint(fullErr) {
			t.Fatalf("seed %d: making the reduced copy: got the error %v, want %v", seed, reducedErr, fullErr)
		}
		if fullErr != nil {
			continue
		}
		totalPartitions += cluster.View().PartitionCount()
		copiedPartitions += reduced.engine.View().PartitionCount()

		want := effectOfStopping(full, stopped)
		got := effectOfStopping(reduced, stopped)
		full.Close()
		reduced.Close()

		if got != want {
			t.Fatalf("seed %d: stopping brokers %v in the reduced copy:\n got %s\nwant %s", seed, stopped, got, want)
		}
	}

	const maxCopiedPercent = 80
	if copiedPartitions > totalPartitions*maxCopiedPercent/100 {
		t.Errorf("reduced copies kept %d of %d partitions, want at most %d%% for a meaningful comparison",
			copiedPartitions, totalPartitions, maxCopiedPercent)
	}
}

func oneOrTwoLiveBrokers(r *rand.Rand, cluster *state.Cluster) []int32 {
	ids := cluster.View().Live()
	r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	count := 1 + r.IntN(2)
	return ids[:min(len(ids), count)]
}

// effectOfStopping stops the given brokers in a fork of before, and describes what changes.
func effectOfStopping(before *Copy, ids []int32) string {
	after := before.Fork()
	defer after.Close()

	var steps []finding.Change
	for _, id := range ids {
		steps = append(steps, brokerDown(id))
	}
	if slices.Contains(ids, randomClusterController) {
		steps = append(steps, controllerFailover)
	}

	err := after.Change(steps...)
	diff := Compare(before, after)
	return fmt.Sprintf("error: %v; controller's error: %v; changes: %s", err, diff.NoController, toJSON(diff))
}

// Electing in batches on a reduced copy must match electing one partition at a time on a full copy.
func TestReducedCopyElectsSameLeaders(t *testing.T) {
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		snap := anyCluster(r)
		if state.ClusterOf(snap).CheckFacts(ControllerReads) != nil {
			continue // a znode that the controller needs is unreadable
		}
		election := anyElection(r)

		want, err := election.onFullCopy(t.Context(), snap)
		if err != nil {
			t.Fatalf("seed %d: full copy: %v", seed, err)
		}
		got, err := election.onReducedCopy(t.Context(), snap)
		if err != nil {
			t.Fatalf("seed %d: reduced copy: %v", seed, err)
		}

		if got != want {
			t.Fatalf("seed %d: %s election of topic %q in the reduced copy:\n got %s\nwant %s",
				seed, election.strategy, election.topic, got, want)
		}
	}
}

// A randomElection is held by a controller that has just taken over.
type randomElection struct {
	strategy model.Strategy
	topic    string          // empty for all topics
	filter   PartitionFilter // matches the same partitions
}

// anyElection favors the two common strategies, and usually elects in a single topic.
func anyElection(r *rand.Rand) randomElection {
	anyStrategy := pickOne(r, model.Strategies...)
	strategy := pickOne(r, model.PreferredStrategy, model.OfflineUncleanStrategy, anyStrategy)
	if inAllTopics := r.IntN(3) == 0; inAllTopics {
		return randomElection{strategy: strategy, filter: Everything}
	}
	topic := fmt.Sprint("t", r.IntN(randomTopics))
	return randomElection{strategy: strategy, topic: topic, filter: InTopics(map[string]bool{topic: true})}
}

func (e randomElection) onFullCopy(ctx context.Context, snap *state.Snapshot) (string, error) {
	c, err := NewFailover(snap)
	if err != nil {
		return "", err
	}
	defer c.Close()
	takeover := c.Start()

	const batchSize = 1
	results, err := e.hold(ctx, c, batchSize)
	return toJSON(takeover) + results, err
}

func (e randomElection) onReducedCopy(ctx context.Context, snap *state.Snapshot) (string, error) {
	c, takeover, err := StartFor(ctx, e.filter, snap, state.ClusterOf(snap))
	if err != nil {
		return "", err
	}
	defer c.Close()

	results, err := e.hold(ctx, c, electionBatchSize)
	return toJSON(takeover) + results, err
}

// hold holds the election in c, and returns a line for each partition.
func (e randomElection) hold(ctx context.Context, c *Copy, batchSize int) (string, error) {
	var lines strings.Builder
	for batch := range slices.Chunk(c.Partitions(e.topic), batchSize) {
		results, err := c.Elect(ctx, e.strategy, batch)
		if err != nil {
			return "", fmt.Errorf("Elect(%s, %v): %w", e.strategy, batch, err)
		}
		for _, result := range results {
			fmt.Fprintf(&lines, "\n%s: %s, reason: %s", result.Partition, toJSON(&result), result.Reason)
		}
	}
	return lines.String(), nil
}

// anyChange returns a random change to one of anyCluster's partitions, or to a broker other than 1.
func anyChange(r *rand.Rand) finding.Change {
	const ledByBroker1 = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	tp := model.TP(fmt.Sprint("t", r.IntN(randomTopics)), 0)
	otherBroker := func() int32 { return 2 + r.Int32N(randomBrokers-1) } // from 2 to randomBrokers
	return pickOne(r,
		brokerUp(otherBroker()),
		brokerDown(otherBroker()),
		loseDisk(otherBroker()),
		finding.Change{Do: "elect", Strategy: "unclean", Partition: tp.String()},
		finding.Change{Do: "delete", Path: znode.TopicPartitionStatePath(tp)},
		finding.Change{Do: "set", Path: znode.TopicPartitionStatePath(tp), Data: new(ledByBroker1)},
	)
}

// Up to three random steps change a cluster. A failover is then simulated twice from that same state.
func TestReducedCopyPredictsSameFailover(t *testing.T) {
	for seed := range uint64(rounds.Of(100, 5000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		snap := anyCluster(r)
		original := state.ClusterOf(snap)
		var steps []finding.Change
		for range r.IntN(4) {
			steps = append(steps, anyChange(r))
		}

		c, err := anyFullCopy(r, snap, original)
		if err != nil {
			continue // this cluster can't be simulated
		}
		applyPossibleSteps(c, steps)
		changed := state.ClusterOf(c.Snapshot())

		reduced, err := c.NextController(changed)
		got := effectOfFailover(original, reduced, err)
		full, err := c.nextController(Everything, changed)
		want := effectOfFailover(original, full, err)
		c.Close()

		if got != want {
			t.Fatalf("seed %d: failover after %s in the reduced copy:\n got %s\nwant %s",
				seed, toJSON(steps), got, want)
		}
	}
}

// anyFullCopy returns a full Copy of snap. One time in three, no controller runs in it.
func anyFullCopy(r *rand.Rand, snap *state.Snapshot, cluster *state.Cluster) (*Copy, error) {
	if r.IntN(3) == 0 {
		return Unattended(snap, cluster, nil)
	}
	return Adopt(snap, state.ClusterOf(snap))
}

// applyPossibleSteps applies the steps to c, ignoring errors: a step that is impossible changes nothing.
// Without an active controller, it applies only the steps that edit a znode.
func applyPossibleSteps(c *Copy, steps []finding.Change) {
	for i := range steps {
		editsZnode := steps[i].Path != ""
		if c.Active() {
			_ = c.Change(steps[i])
		} else if editsZnode {
			_ = c.applyStep(&steps[i], &After{})
		}
	}
}

// effectOfFailover describes how next, the result of a failover, differs from the original cluster, and
// closes next. If the failover has failed, it returns the text of its error.
func effectOfFailover(original *state.Cluster, next *Copy, failoverErr error) string {
	if failoverErr != nil {
		return failoverErr.Error()
	}
	defer next.Close()

	diff := next.Since(original)
	diff.Gone = nil // topics left out of a reduced copy would appear to be deleted
	return toJSON(diff)
}
