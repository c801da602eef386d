package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file decides when one remedy makes another redundant, so that a report needn't show both.
// A remedy's steps are in its Order field.

// makesRedundant reports whether an operator who applies r has no need for other.
func makesRedundant(r, other *finding.Remedy) bool {
	switch {
	case r.ID() == other.ID():
		return true
	case isSafeRemedy(r) && extendsRemedy(r, other): // r begins with all of other's steps
		return true
	case remedyOnlySavesLogs(other):
		return hasActionsOf(r, other)
	case onlyAwaitsCatchUp(r) && onlyAwaitsCatchUp(other):
		return awaitsAllBrokersOf(r, other)
	case remedyOnlyStartsBrokers(r) && remedyOnlyStartsBrokers(other):
		noMoreHarmful := r.Worst() <= other.Worst()
		return noMoreHarmful && startsAllBrokersOf(r, other)
	default:
		return false
	}
}

// isSafeRemedy reports whether r fixes a problem without losing records. It must not be a retreat
// either, which lowers durability or undoes the operator's work.
func isSafeRemedy(r *finding.Remedy) bool { return r.Worst() < finding.LosesRecords && !r.Retreat }

// remedyOnlySavesLogs reports whether r does nothing but back up a broker's logs.
func remedyOnlySavesLogs(r *finding.Remedy) bool {
	return len(r.Order) == 1 && r.Order[0].Kind == finding.ActionSaveLogs
}

// onlyAwaitsCatchUp reports whether r simply waits for the replicas on some brokers to catch up.
func onlyAwaitsCatchUp(r *finding.Remedy) bool { return awaitedBrokers(r) != nil }

// awaitedBrokers returns the brokers that r waits for, if r simply waits for replicas to catch up.
// Otherwise it returns nil.
func awaitedBrokers(r *finding.Remedy) []int32 {
	awaitsReplicas := r.Kind == AwaitReplica || r.Kind == AwaitMove
	if !awaitsReplicas || r.Order[0].Kind != finding.ActionWait {
		return nil
	}
	return r.Order[0].Brokers
}

// awaitsAllBrokersOf reports whether r waits for every broker that other does.
func awaitsAllBrokersOf(r, other *finding.Remedy) bool {
	notAwaited := model.Without(awaitedBrokers(other), awaitedBrokers(r))
	return len(notAwaited) == 0
}

// remedyOnlyStartsBrokers reports whether r does nothing but start brokers, possibly after saving their logs.
func remedyOnlyStartsBrokers(r *finding.Remedy) bool {
	if r.Kind == StartBroker {
		return true
	}
	return len(r.Order) == 2 && r.Order[0].Kind == finding.ActionSaveLogs && r.Order[1].Kind == finding.ActionStart
}

// startsAllBrokersOf reports whether r starts every broker that other does. It compares the dashboard
// commands that start them, and returns false if other has none.
func startsAllBrokersOf(r, other *finding.Remedy) bool {
	if len(other.DashboardCommands) == 0 {
		return false
	}
	for _, start := range other.DashboardCommands {
		if !slices.Contains(r.DashboardCommands, start) {
			return false
		}
	}
	return true
}
