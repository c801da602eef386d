package zkwatch

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/znode"
)

// On a server without recursive watches, a Mirror follows the tree with one-shot watches. Watch events
// and responses reach it through separate queues, so they can overtake each other in ways that a real
// connection shows once in a hundred runs. A oneShotSimulation (mirror_oneshot_sim_test.go) picks
// the order at random. When all is quiet, the mirror must be up to date and watching every znode.
func TestOneShotMirrorConvergesInAnyOrder(t *testing.T) {
	scenarios := oneShotScenarios()
	for seed := range uint64(rounds.Of(5_000, 100_000)) {
		scenario := scenarios[int(seed)%len(scenarios)]
		scenario.parentsHaveData = seed%2 == 1
		sim := startOneShotScenario(scenario)

		sim.run(rand.New(rand.NewPCG(seed, 0)), scenario.paths)

		sim.checkMirror(t, seed, scenario.paths)
	}
}

// oneShotPaths begins with the mirror's root. Topic a is listed twice so that it changes more often.
var oneShotPaths = []string{
	znode.TopicsPath,
	znode.TopicPath("a"),
	znode.TopicPath("a"),
	znode.TopicPartitionsPath("a"),
	znode.TopicPath("b"),
}

type oneShotScenario struct {
	paths           []string // the znodes that change; with fewer, the root comes and goes more often
	existing        []string // created before the mirror starts, or modified if listed again
	parentsHaveData bool     // even the znodes that Kafka uses only as parents have data
}

// oneShotScenarios combines each number of changing paths with each number of existing ones.
func oneShotScenarios() []oneShotScenario {
	var scenarios []oneShotScenario
	for changing := 1; changing <= len(oneShotPaths); changing++ {
		for existing := range len(oneShotPaths) {
			scenarios = append(scenarios, oneShotScenario{
				paths:    oneShotPaths[:changing],
				existing: oneShotPaths[:min(existing, changing)],
			})
		}
	}
	return scenarios
}

// startOneShotScenario returns a simulation whose mirror has queued its first reads, those of the root.
func startOneShotScenario(scenario oneShotScenario) *oneShotSimulation {
	root := scenario.paths[0]
	sim := newOneShotSimulation(root)
	sim.parentsHaveData = scenario.parentsHaveData
	for _, path := range scenario.existing {
		sim.change(path, preferSet) // creates the znode, or sets it if it exists
	}

	const notListed = 0 // no response has listed the root
	sim.mirror.visit(root, notListed)
	return sim
}

// checkMirror checks that the mirror has reported each znode's final Stat, and would notice its next change.
func (s *oneShotSimulation) checkMirror(t *testing.T, seed uint64, paths []string) {
	reported := map[string]model.Stat{}
	for _, change := range s.mirror.delivery.take() {
		reported[change.Path] = change.Stat
	}

	for _, path := range paths {
		want, exists := s.znodes[path]
		if got := reported[path]; got != want {
			t.Fatalf("seed %d: %s: got %+v, want %+v; watches %v", seed, path, got, want, s.watches)
		}
		if !exists {
			continue
		}
		if !s.watches.child[path] {
			t.Fatalf("seed %d: got watches %v, want a child watch on %s", seed, s.watches, path)
		}
		if kafkaKeepsDataIn(path) && !s.watches.data[path] {
			t.Fatalf("seed %d: got watches %v, want a data watch on %s", seed, s.watches, path)
		}
	}
}
