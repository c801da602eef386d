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
	// Even a dependable remedy may have to wait long for a dead broker, whereas cancelling a reassignment
	// to that broker takes seconds.
	bestCancellations := fewestRemedies(withOnlyCancellations(findings, chosen)).remedies
	if isDependableRemedy(chosen) {
		return bestCancellations
	}

	// Otherwise the cancellations compete for room with the other remedies, least harmful first.
	var alternatives []finding.Remedy
	for _, r := range remediesByHarm(findings) {
		hasRoom := len(alternatives) < alternativesLimitFor(&r)
		if hasRoom && isAlternativeTo(&r, chosen) && !isInferiorCancellation(&r, bestCancellations) {
			alternatives = append(alternatives, r)
		}
	}
	return alternatives
}

// isDependableRemedy reports whether r is known to work without waiting for new replicas, or comes with a
// fallback of its own.
func isDependableRemedy(r *finding.Remedy) bool {
	hasFallback := r.Else != nil
	return hasFallback || (r.Tested && r.Kind != AddReplicas)
}

// alternativesLimitFor returns how many alternatives there may be once r is added. Lowering min.insync.replicas
// gets an extra place: it sorts after the remedies that preserve durability, but only it helps at once.
func alternativesLimitFor(r *finding.Remedy) int {
	if r.Kind == LowerMinISR {
		return maxAlternativeRemedies + 1
	}
	return maxAlternativeRemedies
}

// isAlternativeTo reports whether r offers another way out than chosen. Removing a broker for good doesn't
// count, because the report shows it separately.
func isAlternativeTo(r, chosen *finding.Remedy) bool {
	return !makesRedundant(chosen, r) && goesBeyondLooking(r) && r.Kind != RetireBroker
}

// goesBeyondLooking reports whether any of r's steps does more than tell the operator to look at something.
func goesBeyondLooking(r *finding.Remedy) bool {
	return slices.ContainsFunc(r.Order, func(step finding.Action) bool { return step.Kind != finding.ActionLook })
}

// withOnlyCancellations returns copies of the findings about reassignments to dead brokers. Each keeps only the
// remedies that cancel its reassignment and that chosen doesn't make redundant. A finding with none is left out.
func withOnlyCancellations(findings []*finding.Finding, chosen *finding.Remedy) []*finding.Finding {
	var cancellable []*finding.Finding
	for _, f := range findings {
		if !f.Is(ReassignmentTargetMissing) {
			continue
		}

		var cancellations []finding.Remedy
		for i := range f.Remedies {
			if r := &f.Remedies[i]; r.Kind == CancelMove && !makesRedundant(chosen, r) {
				cancellations = append(cancellations, *r)
			}
		}
		if len(cancellations) > 0 {
			copied := *f
			copied.Remedies = cancellations
			cancellable = append(cancellable, &copied)
		}
	}
	return cancellable
}

// isInferiorCancellation reports whether r cancels a reassignment, but other cancellations were found to be
// the best. Typically r is for a single partition, and they are for several.
func isInferiorCancellation(r *finding.Remedy, best []finding.Remedy) bool {
	if r.Kind != CancelMove || len(best) == 0 {
		return false
	}
	return !slices.ContainsFunc(best, func(other finding.Remedy) bool { return other.ID() == r.ID() })
}
