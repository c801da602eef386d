package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// This file has the remedies for brokers that may have come back with new IDs. Replicas are assigned
// by ID, so the old broker then appears to be dead, and the new one has no replicas.

// setBrokerID returns a manual plan that changes a stopped broker's ID to id. The broker will exit
// at startup if server.properties and meta.properties disagree.
// Kafka: KafkaServer.getOrGenerateBrokerId.
func setBrokerID(id int32) Plan {
	plan := manualStep("set broker.id=%d in server.properties, and in meta.properties in each of its log.dirs", id)

	// Kafka rejects a configured ID in the generated range unless ID generation is off. With
	// generation off, it requires broker.id to be set.
	if id > lastStaticID {
		return plan.withTextAppended(", and set broker.id.generation.enable=false in server.properties")
	}
	return plan
}

// takeOverID returns a plan that gives a dead broker's ID to a new broker with an empty disk.
func (rp *remedyPlanner) takeOverID(newcomer, old int32) Plan {
	plan := sequence(stop(newcomer), setBrokerID(old), rp.startWithLostDisks([]int32{old}, []int32{old}))
	return plan.withCondition(fmt.Sprintf("if broker %d replaces broker %d, whose data is gone", newcomer, old))
}

// restoreID returns plans that give a newly registered broker the ID of a dead one. The new broker
// has no replicas and registered while other brokers were down. It may be one of those brokers
// under a new ID, or a replacement for one.
func (rp *remedyPlanner) restoreID(newcomer int32) []Plan {
	formerIDs, hasLogs := rp.formerIDs(newcomer)
	if len(formerIDs) == 1 {
		old := formerIDs[0]
		if !hasLogs {
			return []Plan{rp.takeOverID(newcomer, old)}
		}
		plan := sequence(stop(newcomer), setBrokerID(old), start(old))
		return []Plan{plan.withCondition(fmt.Sprintf("if broker %d used to be broker %d, as its logs suggest", newcomer, old))}
	}

	// A broker that is known to have no logs could lead with empty ones if it got an old ID.
	if !hasLogs && rp.answers().Knows(newcomer, state.AboutLogs) {
		return nil
	}

	// The old ID is unknown, so the operator has to look it up.
	find := inspectionStep("find each new broker's old id in its older server.log files")
	restore := manualStartStep(rp.downBefore(newcomer),
		"stop each one, put its old id into server.properties and every meta.properties, and start it again").
		withCaveat("if Kafka generated that id, also set broker.id.generation.enable=false")
	return []Plan{sequence(find, restore).withCondition("if the brokers came back with new ids")}
}

// restoreBrokerIDs is a Proposer for dead brokers that may have come back under another ID. It
// considers brokers without replicas that have either a dead broker's logs or a generated ID.
func restoreBrokerIDs(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, newcomer := range rp.idleBrokers() {
		formerIDs, hasLogs := rp.formerIDs(newcomer)
		hasGeneratedID := newcomer > lastStaticID
		if !hasLogs && !hasGeneratedID {
			continue
		}

		for _, plan := range rp.restoreID(newcomer) {
			for _, f := range findings {
				if slices.Contains(formerIDs, *f.Broker) {
					proposals = append(proposals, Proposal{Plan: plan, For: f})
				}
			}
		}
	}
	return proposals
}
