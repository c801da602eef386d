package debugger_test

import "math/rand/v2"

// This file has the random choices of the twin test (see twin_test.go). They follow from the round's seed.

func (tw *twin) coinFlip() bool { return tw.oneIn(2) }

// upTo returns a number from 0 to most, inclusive.
func (tw *twin) upTo(most int) int { return tw.random.IntN(most + 1) }

// fewBelow returns a random number below limit, and favors small ones.
func (tw *twin) fewBelow(limit int) int {
	return tw.random.IntN(1 + tw.random.IntN(limit))
}

func (tw *twin) oneIn(n int) bool { return tw.random.IntN(n) == 0 }

// randomArgs favors the operation's partition and its brokers.
func (tw *twin) randomArgs() changeArgs {
	args := changeArgs{random: tw.random, replicas: randomReplicas(tw.random)}

	anyPartition := pick(tw.random, tw.cluster.partitions...)
	args.tp = pick(tw.random, tw.partition, anyPartition)

	replica := pick(tw.random, tw.originalReplicas...)
	anyBroker := tw.random.Int32N(twinBrokers)
	args.broker = pick(tw.random, replica, anyBroker)
	return args
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// randomReplicas returns one to three different brokers.
func randomReplicas(random *rand.Rand) (ids []int32) {
	shuffled := random.Perm(twinBrokers)
	for _, id := range shuffled[:1+random.IntN(3)] {
		ids = append(ids, int32(id))
	}
	return ids
}
