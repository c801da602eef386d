package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// Retiring a broker means removing it for good after it has died. Most dead brokers do come back, so
// this file shortens that remedy to one line unless the operator asks about the broker itself.

// ShortenRetirements removes the retirement remedies from e's causes. The first of these causes that is
// waiting for a dead broker gets a one-line summary instead, after its other remedies. An explanation
// of a broker is left unchanged.
//
// The fixes that JSON output lists for a cause are unaffected, because a retirement is never simulated
// and so isn't one of them.
func (rp *remedyPlanner) ShortenRetirements(e *finding.Explanation) {
	if e.Subject.Kind == model.BrokerSubject {
		return
	}

	// A blocked deletion needs no summary, because it has a shorter remedy of its own.
	needsSummary := First(e.Problems, DeletionBlocked) == nil
	for i := range e.Causes {
		cause := &e.Causes[i]
		retirement, removed := removeRetirements(cause)
		if !removed {
			continue
		}

		broker, isBlocked := rp.downBrokerBlocking(cause)
		if isBlocked && needsSummary {
			summary := manualStep("%s", briefRetirement(&retirement, broker)).withLowerRank()
			cause.Remedies = append(cause.Remedies, summary.Remedy(Target{})) // no command, so no target cluster
			needsSummary = false
		}
	}
}

// removeRetirements removes all retirements from the cause's remedies, and returns the first.
func removeRetirements(cause *finding.Cause) (first finding.Remedy, ok bool) {
	i := slices.IndexFunc(cause.Remedies, isRetirement)
	if i < 0 {
		return finding.Remedy{}, false
	}
	first = cause.Remedies[i]
	cause.Remedies = slices.DeleteFunc(cause.Remedies, isRetirement)
	return first, true
}

func isRetirement(r finding.Remedy) bool { return r.Kind == RetireBroker }

// downBrokerBlocking returns the first dead broker that the cause is waiting for.
func (rp *remedyPlanner) downBrokerBlocking(cause *finding.Cause) (broker int32, ok bool) {
	for _, id := range rp.downBrokers() {
		if slices.Contains(cause.BlockedBy, downBrokerCauseID(id)) {
			return id, true
		}
	}
	return 0, false
}

// briefRetirement returns a one-line summary of the retirement r, including its worst data loss, if any:
//
//	if broker 3 is gone for good, reassign the replicas (see kstate why broker 3)
func briefRetirement(r *finding.Remedy, broker int32) string {
	instruction := "edit the replica lists in ZooKeeper"
	runsReassign := func(step finding.Action) bool { return step.Command.StartsWith("kstate", "reassign") }
	if slices.ContainsFunc(r.Order, runsReassign) {
		instruction = "reassign the replicas"
	}

	condition := r.If
	if r.Worst() >= finding.LosesRecords && len(r.SideEffects) > 0 {
		worstLoss := r.SideEffects[0]
		return fmt.Sprintf("%s, %s. DATA LOSS: %s (see kstate why broker %d)",
			condition, instruction, worstLoss, broker)
	}
	return fmt.Sprintf("%s, %s (see kstate why broker %d)", condition, instruction, broker)
}
