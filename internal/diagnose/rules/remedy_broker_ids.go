package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// This file has the remedies for a broker that may have come back with a new ID. Replicas are assigned
// by ID, so the old broker then appears to be dead, and the new one, the newcomer, is idle: it has no replicas.

// proposeOldBrokerIDs is a Proposer for findings about dead brokers. It looks for newcomers that have
// either a dead broker's logs or an ID that Kafka generated.
func proposeOldBrokerIDs(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, newcomer := range rp.idleBrokers() {
		oldIDs, hasOldLogs := rp.possibleOldIDs(newcomer)
		hasGeneratedID := newcomer > lastStaticID
		if !hasOldLogs && !hasGeneratedID {
			continue
		}
		plan, safe := rp.chooseIDChange(newcomer, oldIDs, hasOldLogs)
		if !safe {
			continue
		}

		for _, f := range findings {
			if slices.Contains(oldIDs, *f.Broker) {
				proposals = append(proposals, Proposal{Plan: plan, For: f})
			}
		}
	}
	return proposals
}

// plansToRestoreID returns the remedies for a finding about the newcomer itself. There are none if
// changing its ID isn't safe.
func (rp *remedyPlanner) plansToRestoreID(newcomer int32) []Plan {
	oldIDs, hasOldLogs := rp.possibleOldIDs(newcomer)
	if plan, safe := rp.chooseIDChange(newcomer, oldIDs, hasOldLogs); safe {
		return []Plan{plan}
	}
	return nil
}

// chooseIDChange returns a plan that gives newcomer one of oldIDs, the brokers that were down when it
// registered. Unless there is exactly one, the plan has the operator look the ID up.
func (rp *remedyPlanner) chooseIDChange(newcomer int32, oldIDs []int32, hasOldLogs bool) (plan Plan, safe bool) {
	switch {
	case len(oldIDs) == 1 && hasOldLogs:
		return returnToOldID(newcomer, oldIDs[0]), true
	case len(oldIDs) == 1:
		return rp.replaceLostBroker(newcomer, oldIDs[0]), true
	case !hasOldLogs && rp.answers().Knows(newcomer, state.AboutLogs):
		// The newcomer has confirmed that it has no logs. Under an old ID, it could lead with empty ones.
		return Plan{}, false
	default:
		return rp.lookUpOldIDs(newcomer), true
	}
}

// returnToOldID returns the plan for a newcomer that still has the logs of broker oldID.
func returnToOldID(newcomer, oldID int32) Plan {
	condition := fmt.Sprintf("if broker %d used to be broker %d, as its logs suggest", newcomer, oldID)
	return sequence(stop(newcomer), setBrokerID(oldID), start(oldID)).withCondition(condition)
}

// replaceLostBroker returns the plan for a newcomer that takes the place of broker oldID with an empty disk.
func (rp *remedyPlanner) replaceLostBroker(newcomer, oldID int32) Plan {
	condition := fmt.Sprintf("if broker %d replaces broker %d, whose data is gone", newcomer, oldID)
	return sequence(stop(newcomer), setBrokerID(oldID), rp.startAllWithLostDisks(oldID)).withCondition(condition)
}

// lookUpOldIDs returns the plan for a newcomer whose old ID only the operator can find out.
func (rp *remedyPlanner) lookUpOldIDs(newcomer int32) Plan {
	find := inspectionStep("find each new broker's old id in its older server.log files")
	restore := manualStartStep(rp.downBeforeNewcomer(newcomer),
		"stop each one, put its old id into server.properties and every meta.properties, and start it again").
		withCaveat("if Kafka generated that id, also set broker.id.generation.enable=false")
	return sequence(find, restore).withCondition("if the brokers came back with new ids")
}

// setBrokerID returns a manual plan that changes a stopped broker's ID to id. The broker will exit
// at startup if server.properties and meta.properties disagree.
// Kafka: KafkaServer.getOrGenerateBrokerId.
func setBrokerID(id int32) Plan {
	plan := manualStep("set broker.id=%d in server.properties, and in meta.properties in each of its log.dirs", id)

	// Kafka generates the IDs above reserved.broker.max.id, and rejects one in broker.id unless
	// generation is off. With generation off, it requires broker.id to be set.
	if id > lastStaticID {
		return plan.withTextAppended(", and set broker.id.generation.enable=false in server.properties")
	}
	return plan
}
