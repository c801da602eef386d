package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// Retiring a broker means removing it for good after it has died. Most dead brokers do come back, so
// this file shortens that remedy to one line unless the operator asks about the broker itself.

// MentionRetirement shortens e's remedies that permanently remove dead brokers. It leaves at most
// a one-line summary, placed after the others. If e is about a broker, the full remedy is kept.
// The causes keep all their Fixes, because a retirement is never simulated.
func (rp *remedyPlanner) MentionRetirement(e *finding.Explanation) {
	if e.Subject.Kind == model.BrokerSubject {
		return
	}

	// A blocked deletion needs no summary, because it has a shorter remedy of its own.
	needsSummary := First(e.Problems, DeletionBlocked) == nil
	for i := range e.Causes {
		cause := &e.Causes[i]
		index := slices.IndexFunc(cause.Remedies, isRetirement)
		if index < 0 {
			continue
		}
		full := cause.Remedies[index]
		cause.Remedies = slices.DeleteFunc(cause.Remedies, isRetirement)

		// The summary goes to the first of these causes that is waiting for a dead broker.
		down := rp.downBrokers()
		blocksCause := func(id int32) bool { return slices.Contains(cause.BlockedBy, downBrokerRoot(id)) }
		awaited := slices.IndexFunc(down, blocksCause)
		if needsSummary && awaited >= 0 {
			summary := manualStep("%s", briefRetirement(&full, down[awaited])).withLowerRank()
			cause.Remedies = append(cause.Remedies, summary.Remedy(Target{}))
			needsSummary = false
		}
	}
}

// briefRetirement returns a one-line summary of r, a remedy that permanently removes dead brokers.
// The summary includes the worst data loss that r would cause.
func briefRetirement(r *finding.Remedy, broker int32) string {
	loss := ""
	if r.Worst() >= finding.LosesRecords && len(r.SideEffects) > 0 {
		loss = ". DATA LOSS: " + r.SideEffects[0]
	}

	how := "edit the replica lists in ZooKeeper"
	runsReassign := func(a finding.Action) bool { return a.Command.StartsWith("kstate", "reassign") }
	if slices.ContainsFunc(r.Order, runsReassign) {
		how = "reassign the replicas"
	}
	return fmt.Sprintf("%s, %s%s (see kstate why broker %d)", r.If, how, loss, broker)
}

func isRetirement(r finding.Remedy) bool { return r.Kind == RetireBroker }
