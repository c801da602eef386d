package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file gives remedies to the causes in an explanation, which is what "kstate why" prints.
//
// Remedies belong to findings, which the rules report for the whole cluster. A cause borrows the
// remedies of the findings that underlie it. For example, the cause "its only in-sync replica is down"
// shows the remedies of that broker's finding.

// AddRemediesToCauses adds remedies to each cause in e. It takes them from the findings that underlie the
// cause, searching both e.Problems and related.
func AddRemediesToCauses(e *finding.Explanation, related []finding.Finding) {
	if len(e.Causes) == 0 {
		return
	}
	findings := slices.Concat(findingsThatHaveRemedies(e.Problems), findingsThatHaveRemedies(related))

	// Match the findings to the causes.
	findingsByCause := make([][]*finding.Finding, len(e.Causes))
	matched := map[*finding.Finding]bool{}
	for i := range e.Causes {
		findingsByCause[i] = findingsUnderlying(&e.Causes[i], findings, e.Subject)
		for _, f := range findingsByCause[i] {
			matched[f] = true
		}
	}

	// Give the subject's unmatched findings to the first cause, so that their remedies are shown too.
	for _, f := range findings {
		if !matched[f] && hasMainSubject(f, e.Subject) {
			findingsByCause[0] = append(findingsByCause[0], f)
		}
	}

	for i := range e.Causes {
		cause := &e.Causes[i]
		borrowed := remediesToBorrow(findingsByCause[i], e.Subject)
		remedies := distinctRemedies(borrowed, cause.Remedies)
		SortRemedies(remedies)
		cause.Remedies = append(remedies, unsimulatedFallbacks(remedies)...)
	}
}

func findingsThatHaveRemedies(list []finding.Finding) []*finding.Finding {
	var found []*finding.Finding
	for i := range list {
		if list[i].Remedies != nil {
			found = append(found, &list[i])
		}
	}
	return found
}

// hasMainSubject reports whether f is about exactly this subject. It is stricter than isAbout, for which a
// finding about a partition is also about its topic.
func hasMainSubject(f *finding.Finding, subject model.Subject) bool { return f.About() == subject }

// findingsUnderlying returns the findings that a cause in the explanation of subject sums up, restates or
// is waiting for.
//
// A cause may be more specific than any finding, such as the reason why a partition is offline. It then
// restates none, and takes the subject's findings that it explains instead.
func findingsUnderlying(cause *finding.Cause, findings []*finding.Finding, subject model.Subject) []*finding.Finding {
	candidates := slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool {
		return isOfOtherPartition(f, cause)
	})
	restatesNone := !slices.ContainsFunc(candidates, func(f *finding.Finding) bool { return causeRestates(cause, f) })

	var underlying []*finding.Finding
	for _, f := range candidates {
		takenInstead := restatesNone && isAbout(f, subject) && Explains(cause, f)
		if takenInstead || causeSumsUp(cause, f) || causeRestates(cause, f) || causeWaitsFor(cause, f) {
			underlying = append(underlying, f)
		}
	}
	return underlying
}

// isOfOtherPartition reports whether the cause is limited to certain partitions and f is about another.
func isOfOtherPartition(f *finding.Finding, cause *finding.Cause) bool {
	if cause.Partitions == nil || f.Partition == "" {
		return false
	}
	_, found := slices.BinarySearch(cause.Partitions, partitionOf(f).Partition) // they are in ascending order
	return !found
}

// remediesToBorrow returns the findings' remedies. A subject such as a topic or a broker can have findings
// for many partitions, and of their remedies it returns only the best few.
func remediesToBorrow(findings []*finding.Finding, subject model.Subject) []finding.Remedy {
	var remedies []finding.Remedy
	var partitionFindings []*finding.Finding
	for _, f := range findings {
		if isAboutOneOfManyPartitions(f, subject) {
			partitionFindings = append(partitionFindings, f)
		} else {
			remedies = append(remedies, f.Remedies...)
		}
	}
	return append(remedies, fewestRemedies(partitionFindings).remedies...)
}

// isAboutOneOfManyPartitions reports whether f is about a partition, and subject is neither that partition nor a
// single replica.
func isAboutOneOfManyPartitions(f *finding.Finding, subject model.Subject) bool {
	return f.Partition != "" && !hasMainSubject(f, subject) && subject.Kind != model.ReplicaSubject
}

// unsimulatedFallbacks returns the fallbacks (Remedy.Else) of the remedies that weren't simulated.
// JSON output has only the text of such a remedy, so its fallbacks need entries of their own.
func unsimulatedFallbacks(remedies []finding.Remedy) []finding.Remedy {
	var fallbacks []finding.Remedy
	for _, r := range remedies {
		if r.Simulated {
			continue
		}
		for fallback := r.Else; fallback != nil; fallback = fallback.Else {
			fallbacks = append(fallbacks, *fallback)
		}
	}
	return fallbacks
}
