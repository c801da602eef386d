package zkwatch

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// On a server without recursive watches, a Mirror follows the tree with one-shot watches. Watch events
// and responses reach it through separate queues, so they can overtake each other in ways that a real
// connection shows once in a hundred runs. A oneShotSimulation (mirror_oneshot_sim_test.go) picks
// the order at random. When all is quiet, the mirror must be up to date and watching every znode.
func TestOneShotMirrorConvergesInAnyOrder(t *testing.T) {
	for seed := range uint64(rounds.Of(5_000, 100_000)) {
		scenario := oneShotScenarioFor(seed)
		root := scenario.paths[0]
		sim := newOneShotSimulation(root)
		sim.parentsHaveData = scenario.parentsHaveData
		for _, znode := range scenario.changedBeforeStart {
			sim.change(znode, preferSet)
		}

		sim.mirror.visit(root, 0)
		sim.run(rand.New(rand.NewPCG(seed, 0)), scenario.paths)

		sim.checkMirror(t, seed, scenario.paths)
	}
}

// oneShotPaths begins with the mirror's root. Topic a is listed twice so that it changes more often.
var oneShotPaths = []string{
	model.TopicsPath,
	model.TopicPath("a"),
	model.TopicPath("a"),
	model.TopicPartitionsPath("a"),
	model.TopicPath("b"),
}

type oneShotScenario struct {
	paths              []string // the znodes that change; with fewer, the root comes and goes more often
	changedBeforeStart []string
	parentsHaveData    bool
}

// oneShotScenarioFor cycles through the combinations of the three fields as the seed grows.
func oneShotScenarioFor(seed uint64) oneShotScenario {
	n := len(oneShotPaths)
	pathCount := 1 + int(seed)/n%n
	changedCount := min(int(seed)%n, pathCount)
	return oneShotScenario{
		paths:              oneShotPaths[:pathCount],
		changedBeforeStart: oneShotPaths[:changedCount],
		parentsHaveData:    seed%2 == 1,
	}
}

// checkMirror checks that the mirror has reported each znode's final Stat, and would notice its next change.
func (s *oneShotSimulation) checkMirror(t *testing.T, seed uint64, paths []string) {
	reported := map[string]model.Stat{}
	for _, change := range s.mirror.delivery.take() {
		reported[change.Path] = change.Stat
	}

	for _, znode := range paths {
		want, exists := s.znodes[znode]
		if got := reported[znode]; got != want {
			t.Fatalf("seed %d: %s: got %+v, want %+v; watches %v", seed, znode, got, want, s.watches)
		}
		if !exists {
			continue
		}
		if !s.watches.child[znode] {
			t.Fatalf("seed %d: got watches %v, want a child watch on %s", seed, s.watches, znode)
		}
		if holdsData, _ := expectedContent(znode); holdsData && !s.watches.data[znode] {
			t.Fatalf("seed %d: got watches %v, want a data watch on %s", seed, s.watches, znode)
		}
	}
}
