package engine_test

import (
	"maps"
	"slices"

	"pgregory.net/rapid"

	"kstate/engine"
	"kstate/model"
)

// This file generates the random histories that histories_test.go and fork_test.go play on a simulation (see
// simulation_test.go). A history is a config and a list of moves, such as "kill broker" or "create topic".
// What each kind of move does is in histories_moves_test.go.

type randomHistory struct {
	config    string // a key of historyConfigs
	hasFaults bool   // whether moves may be among faultMoves
	moves     []move
}

var historyConfigs = map[string]func(*engine.Config){
	"defaults":          defaultConfig,
	"protocol 2.6":      withIBP26,
	"protocol 1.0":      func(cfg *engine.Config) { cfg.IBP = model.IBP_1_0_IV0 },
	"deletion disabled": func(cfg *engine.Config) { cfg.DeleteTopicEnable = false },
	"balancer":          withAutoRebalance,
	"not a broker":      runningAsBrokerless,
}

// A history has these brokers and topics, with the partitions 0 to 2.
var (
	historyBrokers = []int32{1, 2, 3, 4}
	historyTopics  = []string{"topic-0", "topic-1", "topic-2", "topic-3"}
)

// A move is one action in a history. It has arguments for all kinds of moves, and each kind uses a few.
type move struct {
	kind     string // a key of ordinaryMoves or faultMoves
	runAfter bool   // whether the controller finishes its work before the next move

	broker                  int32
	tp                      model.TopicPartition
	replicas, otherReplicas []int32
	callNumber              int  // which of the controller's next ZooKeeper calls fails
	roll, otherRoll         roll // for any other choice
}

// Values for the argument of genHistory.
const (
	withFaults    = true
	withoutFaults = false
)

// genHistory returns a generator of histories. It draws configs and moves by their sorted names, so renaming
// one can change the histories of a given seed.
func genHistory(faults bool) *rapid.Generator[randomHistory] {
	// The order of the kinds means nothing, but it too determines the histories of a seed.
	kinds := slices.Concat(sortedNames(ordinaryMoves), repeatKinds(frequentMoves))
	if faults {
		faultKinds := slices.Concat(sortedNames(faultMoves), repeatKinds(frequentFaultMoves))
		slices.Sort(faultKinds)
		kinds = append(kinds, faultKinds...)
	}
	moves := genMove(kinds)

	return rapid.Custom(func(t *rapid.T) randomHistory {
		const maxMoves = 80
		config := rapid.SampledFrom(sortedNames(historyConfigs)).Draw(t, "config")
		minMoves := rapid.SampledFrom([]int{1, 30}).Draw(t, "minimum number of moves") // rapid favors short lists
		return randomHistory{
			config:    config,
			hasFaults: faults,
			moves:     rapid.SliceOfN(moves, minMoves, maxMoves).Draw(t, "moves"),
		}
	})
}

// Each kind of move has one chance of being drawn. A frequentMove has more.
type frequentMove struct {
	kind         string
	extraChances int
}

var (
	frequentMoves = []frequentMove{
		{"create topic", 2},
		{"kill broker", 1},
		{"start broker", 1},
		{"release a response", 1},
		{"mark for deletion", 1},
		{"catch up all replicas", 1},
		{"reassign by request", 1},
	}
	frequentFaultMoves = []frequentMove{{"call fails", 1}}
)

// repeatKinds lists each move's kind once for each of its extra chances.
func repeatKinds(moves []frequentMove) []string {
	var kinds []string
	for _, m := range moves {
		kinds = append(kinds, slices.Repeat([]string{m.kind}, m.extraChances)...)
	}
	return kinds
}

// genMove returns a generator of moves. All arguments of a move derive from three rolls. Those that share a
// roll are related, but few kinds of moves use two of them.
func genMove(kinds []string) *rapid.Generator[move] {
	rolls := rapid.IntRange(0, 999)
	return rapid.Custom(func(t *rapid.T) move {
		kind := rapid.SampledFrom(kinds).Draw(t, "kind")
		first := roll(rolls.Draw(t, "first roll"))
		second := roll(rolls.Draw(t, "second roll"))
		third := roll(rolls.Draw(t, "third roll"))
		return move{
			kind:          kind,
			runAfter:      rapid.Bool().Draw(t, "run after"),
			broker:        pick(first, historyBrokers),
			tp:            model.TP(pick(second, historyTopics), int32(third.between(0, 2))),
			replicas:      first.replicas(),
			otherReplicas: (first + third).replicas(), // the sum serves as a fourth roll
			callNumber:    second.between(1, 12),
			roll:          first,
			otherRoll:     third,
		}
	})
}

// A roll is a random number that decides a choice. It lets a move choose among things, such as a partition's
// replicas, that aren't known until the history is played.
type roll int

// between returns a number from low to high, inclusive.
func (r roll) between(low, high int) int { return low + int(r)%(high-low+1) }

// oneIn reports true for one in n rolls.
func (r roll) oneIn(n int) bool { return int(r)%n == 0 }

// coin returns the result of the roll's ith coin toss, which is true if its ith bit is 0.
func (r roll) coin(i int) bool { return (r >> i).oneIn(2) }

func pick[T any](r roll, choices []T) T { return choices[r.between(0, len(choices)-1)] }

// replicas returns a list of one to four distinct brokers.
func (r roll) replicas() []int32 {
	// Read the roll as digits: one in base 4 for the count, and then one in base 5 for each broker.
	const countBase, brokerBase = 4, 5
	count := r.between(1, countBase)
	r /= countBase

	free := slices.Clone(historyBrokers)
	var chosen []int32
	for range count {
		i := r.between(0, len(free)-1)
		r /= brokerBase
		chosen = append(chosen, free[i])
		free = slices.Delete(free, i, i+1)
	}
	return chosen
}

func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
