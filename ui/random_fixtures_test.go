package ui

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"kstate/model"
)

// This file has generators that several seeded tests share.

func pickOne[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

// randomReplicas returns n different broker IDs from 1 to brokers.
func randomReplicas(r *rand.Rand, brokers, n int) []int32 {
	var ids []int32
	for _, i := range r.Perm(brokers)[:n] {
		ids = append(ids, int32(i+1))
	}
	return ids
}

// randomScenarioBrokers is the number of brokers in a randomScenario.
const randomScenarioBrokers = 4

// randomScenario returns the scenario of a healthy lab with two or three topics: t0, t1 and t2. Each has
// one to three partitions and replicas, and may allow unclean elections.
func randomScenario(r *rand.Rand) string {
	text := fmt.Sprintf("brokers %d\n", randomScenarioBrokers)
	for topic := range 2 + r.IntN(2) {
		replicationFactor := 1 + r.IntN(3)
		var partitions []string
		for range 1 + r.IntN(3) {
			partitions = append(partitions, model.JoinIDs(randomReplicas(r, randomScenarioBrokers, replicationFactor)))
		}
		assignment := strings.Join(partitions, ";")
		allowsUnclean := r.IntN(3) == 0
		text += fmt.Sprintf("topic t%d assignment %s config %s=%t\n", topic, assignment, model.UncleanSetting, allowsUnclean)
	}
	return text + "start:\n wait idle\n"
}
