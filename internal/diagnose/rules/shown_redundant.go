package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file decides when one remedy makes another redundant, so that a report needn't show both.

// makesRedundant reports whether r makes other redundant. For example, r may be identical to other, begin
// with all of its actions, or start all of the same brokers.
func makesRedundant(r, other *finding.Remedy) bool {
	if r.ID() == other.ID() || (isFullRemedy(r) && extendsRemedy(r, other)) {
		return true
	}

	// A remedy that only saves logs is covered by any that contains the same step.
	if len(other.Order) == 1 && other.Order[0].Kind == finding.ActionSaveLogs {
		return hasActionsOf(r, other)
	}

	// If both wait for replicas, r must wait for all of other's brokers.
	if awaitedBrokers(r) != nil && awaitedBrokers(other) != nil {
		return len(model.Without(awaitedBrokers(other), awaitedBrokers(r))) == 0
	}

	// If both start brokers, r must start all of other's brokers and do no more harm.
	if !onlyStarts(r) || !onlyStarts(other) || len(other.DashboardCommands) == 0 || r.Worst() > other.Worst() {
		return false
	}
	for _, start := range other.DashboardCommands {
		if !slices.Contains(r.DashboardCommands, start) {
			return false
		}
	}
	return true
}

// isFullRemedy reports whether r fixes a problem without losing records, lowering durability or
// undoing the operator's work.
func isFullRemedy(r *finding.Remedy) bool { return !r.Retreat && r.Worst() < finding.LosesRecords }

// onlyStarts reports whether r does nothing but start brokers, possibly after saving their logs.
func onlyStarts(r *finding.Remedy) bool {
	if r.Kind == StartBroker {
		return true
	}
	return len(r.Order) == 2 && r.Order[0].Kind == finding.ActionSaveLogs && r.Order[1].Kind == finding.ActionStart
}

// awaitedBrokers returns the brokers that r waits for, if r simply waits for replicas to catch up.
// Otherwise it returns nil.
func awaitedBrokers(r *finding.Remedy) []int32 {
	awaitsReplicas := r.Kind == AwaitReplica || r.Kind == AwaitMove
	if !awaitsReplicas || r.Order[0].Kind != finding.ActionWait {
		return nil
	}
	return r.Order[0].Brokers
}
