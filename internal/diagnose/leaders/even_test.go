package leaders

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
)

// testBrokers is the number of brokers in a random problem. Their IDs start at 0.
const testBrokers = 5

// On small random problems, choose must find leaders that cost no more than the best result of an
// exhaustive search.
func TestChooseMatchesExhaustiveSearch(t *testing.T) {
	for seed := range rounds.Of(400, 20_000) {
		choices, fixedLoads := randomProblem(rand.New(rand.NewPCG(uint64(seed), 0)))

		chosen := choose(choices, fixedLoads)

		for i, id := range chosen {
			if !slices.Contains(choices[i].candidates, id) {
				t.Fatalf("seed %d: got leader %d for partition %d, want one of %v", seed, id, i, choices[i].candidates)
			}
		}
		got := costOf(choices, fixedLoads, chosen)
		want := lowestCost(choices, fixedLoads, nil)
		if got != want {
			t.Fatalf("seed %d: choose(%+v, %v) = %v, which costs %+v; want %+v", seed, choices, fixedLoads, chosen, got, want)
		}
	}
}

// A leadersCost holds what choose must minimize, in order of importance.
type leadersCost struct {
	imbalance     int // the sum of the squares of the brokers' loads
	leaderChanges int
	reorders      int
}

func compareCosts(a, b leadersCost) int {
	return cmp.Or(a.imbalance-b.imbalance, a.leaderChanges-b.leaderChanges, a.reorders-b.reorders)
}

func costOf(choices []choice, fixedLoads map[int32]int, chosen []int32) leadersCost {
	var loads [testBrokers]int
	for id, load := range fixedLoads {
		loads[id] = load
	}

	var cost leadersCost
	for i, id := range chosen {
		loads[id]++
		if id != choices[i].leader {
			cost.leaderChanges++
		}
		if id != choices[i].first {
			cost.reorders++
		}
	}
	for _, load := range loads {
		cost.imbalance += load * load
	}
	return cost
}

// lowestCost tries every way to choose the remaining leaders, given those already chosen.
func lowestCost(choices []choice, fixedLoads map[int32]int, chosen []int32) leadersCost {
	if len(chosen) == len(choices) {
		return costOf(choices, fixedLoads, chosen)
	}

	var costs []leadersCost
	for _, id := range choices[len(chosen)].candidates {
		costs = append(costs, lowestCost(choices, fixedLoads, append(chosen, id)))
	}
	return slices.MinFunc(costs, compareCosts)
}

// randomProblem returns up to nine partitions, and one broker that may already lead some others.
func randomProblem(r *rand.Rand) (choices []choice, fixedLoads map[int32]int) {
	choices = make([]choice, 1+r.IntN(9))
	loadedBroker := r.Int32N(testBrokers)
	fixedLoads = map[int32]int{loadedBroker: r.IntN(4)}
	for i := range choices {
		choices[i] = randomChoice(r)
	}
	return choices, fixedLoads
}

func randomChoice(r *rand.Rand) choice {
	shuffled := r.Perm(testBrokers)
	candidates := sortedIDs(shuffled[:1+r.IntN(3)])

	c := choice{candidates: candidates, leader: candidates[0], first: r.Int32N(testBrokers)}
	if r.IntN(4) == 0 {
		c.leader = r.Int32N(testBrokers) // as in a drain, the current leader may not be a candidate
	}
	return c
}

func sortedIDs(numbers []int) []int32 {
	var ids []int32
	for _, n := range numbers {
		ids = append(ids, int32(n))
	}
	slices.Sort(ids)
	return ids
}

// BenchmarkChoosing balances 100,000 partitions. Each starts with its lowest broker ID as the leader,
// so that most leaders must move.
func BenchmarkChoosing(b *testing.B) {
	for _, brokers := range []int{30, 300} {
		r := rand.New(rand.NewPCG(1, 0))
		choices := make([]choice, 100_000)
		for i := range choices {
			replicas := sortedIDs(r.Perm(brokers)[:3])
			choices[i] = choice{leader: replicas[0], first: replicas[0], candidates: replicas}
		}

		b.Run(fmt.Sprint(brokers, " brokers"), func(b *testing.B) {
			for b.Loop() {
				choose(choices, nil)
			}
		})
	}
}
