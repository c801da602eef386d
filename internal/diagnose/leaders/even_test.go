package leaders

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
)

// costOf is what choose must make least, in this order: the sum of squares, changes of leader, reorders.
func costOf(choices []choice, fixed map[int32]int, chosen []int32) (cost [3]int) {
	var loads [5]int
	for id, n := range fixed {
		loads[id] = n
	}
	for i, id := range chosen {
		loads[id]++
		if id != choices[i].leader {
			cost[1]++
		}
		if id != choices[i].first {
			cost[2]++
		}
	}
	for _, n := range loads {
		cost[0] += n * n
	}
	return cost
}

// leastCost tries every way to choose.
func leastCost(choices []choice, fixed map[int32]int, chosen []int32) [3]int {
	if len(chosen) == len(choices) {
		return costOf(choices, fixed, chosen)
	}
	var costs [][3]int
	for _, id := range choices[len(chosen)].candidates {
		costs = append(costs, leastCost(choices, fixed, append(chosen, id)))
	}
	return slices.MinFunc(costs, func(a, b [3]int) int { return slices.Compare(a[:], b[:]) })
}

func TestTheChoiceIsTheBestOfAll(t *testing.T) {
	for seed := range rounds.Of(400, 20_000) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		choices, fixed := make([]choice, 1+r.IntN(9)), map[int32]int{r.Int32N(5): r.IntN(4)}
		for i := range choices {
			c := &choices[i]
			for _, id := range r.Perm(5)[:1+r.IntN(3)] {
				c.candidates = append(c.candidates, int32(id))
			}
			c.first = r.Int32N(5)
			slices.Sort(c.candidates)
			if c.leader = c.candidates[0]; r.IntN(4) == 0 { // as in a drain, it may be no candidate
				c.leader = r.Int32N(5)
			}
		}
		chosen := choose(choices, fixed)
		for i, id := range chosen {
			if !slices.Contains(choices[i].candidates, id) {
				t.Fatalf("seed %d: %d is not one of %v", seed, id, choices[i].candidates)
			}
		}
		if have, want := costOf(choices, fixed, chosen), leastCost(choices, fixed, nil); have != want {
			t.Fatalf("seed %d: %v costs %v, and the best %v; of %+v with %v", seed, chosen, have, want, choices, fixed)
		}
	}
}

// BenchmarkChoosing has the lowest id of each partition as its leader, so that most must move.
func BenchmarkChoosing(b *testing.B) {
	for _, brokers := range []int{30, 300} {
		r := rand.New(rand.NewPCG(1, 0))
		choices := make([]choice, 100_000)
		for i := range choices {
			ids := r.Perm(brokers)[:3]
			slices.Sort(ids)
			choices[i] = choice{int32(ids[0]), int32(ids[0]), []int32{int32(ids[0]), int32(ids[1]), int32(ids[2])}}
		}
		b.Run(fmt.Sprint(brokers, " brokers"), func(b *testing.B) {
			for b.Loop() {
				choose(choices, nil)
			}
		})
	}
}
