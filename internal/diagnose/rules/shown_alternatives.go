package rules

import (
	"slices"

	"kstate/model/finding"
)

// If one remedy covers a whole group of findings, the audit report may offer a few others that the
// operator can use instead. This file selects these alternatives.

// maxAlternativeRemedies leaves room for the chosen remedy among those shown for the group.
const maxAlternativeRemedies = maxRemediesPerGroup - 1

// alternativesTo returns a few of the findings' remedies that may be used instead of chosen.
func alternativesTo(chosen *finding.Remedy, findings []*finding.Finding) []finding.Remedy {
	// Cancelling a reassignment to a dead broker is always worth offering. It takes seconds, whereas
	// the broker may not be back for a long time.
	cancellations := cancellationsBesides(chosen, findings)

	// Nothing else is needed if chosen is known to work and doesn't have to wait for new replicas,
	// or if it comes with a fallback of its own.
	isQuickFix := chosen.Tested && chosen.Kind != AddReplicas
	if isQuickFix || chosen.Else != nil {
		return cancellations
	}

	var alternatives []finding.Remedy
	for _, r := range distinctRemedies(findings) { // least harmful first
		// Lowering min.insync.replicas may exceed the limit by one. It sorts after the remedies that
		// preserve durability, but it is the only one that helps at once.
		limit := maxAlternativeRemedies
		if r.Kind == LowerMinISR {
			limit++
		}
		if len(alternatives) >= limit {
			continue
		}

		if makesRedundant(chosen, &r) || onlyInspects(&r) || isRetirement(r) {
			continue
		}
		if isSupersededCancellation(&r, cancellations) {
			continue
		}
		alternatives = append(alternatives, r)
	}
	return alternatives
}

// cancellationsBesides returns a few remedies that cancel the findings' reassignments to dead brokers,
// unless chosen makes them redundant. It prefers those that cancel several reassignments at once.
func cancellationsBesides(chosen *finding.Remedy, findings []*finding.Finding) []finding.Remedy {
	// fewestRemedies picks from the findings' remedies, so give it copies that have only the cancellations.
	var cancellable []*finding.Finding
	for _, f := range findings {
		if !f.Is(ReassignmentTargetMissing) {
			continue
		}

		copied := *f
		copied.Remedies = slices.DeleteFunc(slices.Clone(f.Remedies), func(r finding.Remedy) bool {
			return r.Kind != CancelMove || makesRedundant(chosen, &r)
		})
		if len(copied.Remedies) > 0 {
			cancellable = append(cancellable, &copied)
		}
	}

	cancellations, _ := fewestRemedies(cancellable)
	return cancellations
}

// isSupersededCancellation reports whether r cancels a reassignment, but other cancellations are
// preferred to it. Typically r is for a single partition, and they are for several.
func isSupersededCancellation(r *finding.Remedy, preferred []finding.Remedy) bool {
	if r.Kind != CancelMove || len(preferred) == 0 {
		return false
	}
	return !slices.ContainsFunc(preferred, func(other finding.Remedy) bool { return other.ID() == r.ID() })
}

// onlyInspects reports whether r merely tells the operator to look at something.
func onlyInspects(r *finding.Remedy) bool {
	return !slices.ContainsFunc(r.Order, func(step finding.Action) bool { return step.Kind != finding.ActionLook })
}
