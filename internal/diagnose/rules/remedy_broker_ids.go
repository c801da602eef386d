package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the advice for brokers that may have come back with new ids.

// setBrokerID returns a manual plan that changes a stopped broker's ID to id. The broker will exit
// at startup if server.properties and meta.properties disagree.
// Kafka: KafkaServer.getOrGenerateBrokerId.
func setBrokerID(id int32) Plan {
	plan := byHand("set broker.id=%d in server.properties, and in meta.properties in each of its log.dirs", id)
	if id > lastStaticID { // Kafka rejects such an id while it generates them, and a missing one while it doesn't
		return plan.adding(", and set broker.id.generation.enable=false in server.properties")
	}
	return plan
}

// takeOverID returns a plan that gives a dead broker's ID to a new broker with an empty disk.
func (adv *adviser) takeOverID(newcomer, old int32) Plan {
	plan := then(stop(newcomer), setBrokerID(old), adv.replaceDisks([]int32{old}, []int32{old}))
	return plan.when(fmt.Sprintf("if broker %d replaces broker %d, whose data is gone", newcomer, old))
}

// restoreID returns plans that give a newly registered broker the ID of a dead one. The new broker
// has no replicas and registered while other brokers were down. It may be one of those brokers
// under a new ID, or a replacement for one.
func (adv *adviser) restoreID(newcomer int32) []Plan {
	ids, hasLogs := adv.formerIDs(newcomer)
	switch {
	case len(ids) == 1 && hasLogs:
		plan := then(stop(newcomer), setBrokerID(ids[0]), start(ids[0]))
		return []Plan{plan.when(fmt.Sprintf("if broker %d used to be broker %d, as its logs suggest", newcomer, ids[0]))}
	case len(ids) == 1:
		return []Plan{adv.takeOverID(newcomer, ids[0])}
	case !hasLogs && adv.answers().Knows(newcomer, state.AboutLogs): // with an old id, it could lead with empty logs
		return nil
	}
	find := look("find each new broker's old id in its older server.log files")
	restore := startByHand(adv.downBefore(newcomer), "stop each one, put its old id into server.properties and every meta.properties, and start it again").
		noting("if Kafka generated that id, also set broker.id.generation.enable=false")
	return []Plan{then(find, restore).when("if the brokers came back with new ids")}
}

// replacedBroker is a Proposer for dead brokers that may have come back under another ID. It
// considers brokers without replicas that have either a dead broker's logs or a generated ID.
func replacedBroker(adv *adviser, same []*model.Finding) (out []Proposal) {
	for _, id := range adv.idleBrokers() {
		former, hasLogs := adv.formerIDs(id)
		if !hasLogs && id <= lastStaticID {
			continue
		}
		for _, plan := range adv.restoreID(id) {
			for _, f := range same {
				if slices.Contains(former, *f.Broker) {
					out = append(out, Proposal{Plan: plan, For: f})
				}
			}
		}
	}
	return out
}
