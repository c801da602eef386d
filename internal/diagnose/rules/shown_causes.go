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

// ShowRemedies adds remedies to each cause in e. It takes them from the findings that underlie the
// cause, searching both e.Problems and related.
func ShowRemedies(e *finding.Explanation, related []finding.Finding) {
	var withRemedies []*finding.Finding
	for _, list := range [][]finding.Finding{e.Problems, related} {
		for i := range list {
			if list[i].Remedies != nil {
				withRemedies = append(withRemedies, &list[i])
			}
		}
	}

	// Match the findings to the causes.
	underlying := make([][]*finding.Finding, len(e.Causes))
	matched := map[*finding.Finding]bool{}
	for i := range e.Causes {
		underlying[i] = findingsBehind(&e.Causes[i], withRemedies, e.Subject)
		for _, f := range underlying[i] {
			matched[f] = true
		}
	}

	// Give the subject's unmatched findings to the first cause, so that their remedies are shown too.
	for _, f := range withRemedies {
		if !matched[f] && len(e.Causes) > 0 && f.About() == e.Subject {
			underlying[0] = append(underlying[0], f)
		}
	}

	for i := range e.Causes {
		attachRemedies(&e.Causes[i], underlying[i], e.Subject)
	}
}

// findingsBehind returns the findings that underlie a cause in the explanation of subject.
func findingsBehind(cause *finding.Cause, findings []*finding.Finding, subject model.Subject) []*finding.Finding {
	candidates := slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool {
		return isOfOtherPartition(f, cause)
	})
	hasOwnFinding := slices.ContainsFunc(candidates, func(f *finding.Finding) bool { return isCause(f, cause) })

	var underlying []*finding.Finding
	for _, f := range candidates {
		// A cause with no finding of its own stands in for the more general findings that it explains.
		standsIn := !hasOwnFinding && isAbout(f, subject) && Explains(cause, f)
		if standsIn || f.Is(summarizedKinds[cause.Kind]...) || isCause(f, cause) || isBlockerOfCause(f, cause) {
			underlying = append(underlying, f)
		}
	}
	return underlying
}

// isOfOtherPartition reports whether f is about a partition outside cause.Partitions. It returns
// false if cause.Partitions is nil.
func isOfOtherPartition(f *finding.Finding, cause *finding.Cause) bool {
	if cause.Partitions == nil || f.Partition == "" {
		return false
	}
	_, found := slices.BinarySearch(cause.Partitions, partitionOf(f).Partition)
	return !found
}

// attachRemedies adds the remedies for the given findings to the cause. A subject such as a topic can
// have findings for many partitions, so only the best few remedies for those findings are added.
func attachRemedies(cause *finding.Cause, findings []*finding.Finding, subject model.Subject) {
	var direct []finding.Remedy
	var partitionFindings []*finding.Finding
	for _, f := range findings {
		if f.Partition == "" || f.About() == subject || subject.Kind == model.ReplicaSubject {
			direct = append(direct, f.Remedies...)
		} else {
			partitionFindings = append(partitionFindings, f)
		}
	}
	forPartitions, _ := fewestRemedies(partitionFindings)

	// Merge them with the cause's own remedies.
	var merged []finding.Remedy
	for _, r := range slices.Concat(direct, forPartitions, cause.Remedies) {
		isDuplicate := slices.ContainsFunc(merged, func(earlier finding.Remedy) bool { return earlier.ID() == r.ID() })
		if !isDuplicate {
			merged = append(merged, r)
		}
	}
	SortRemedies(merged)
	cause.Remedies = merged

	// JSON output has only the text of a remedy that wasn't simulated. Its Else cases would be lost,
	// so they get entries of their own.
	for i := range merged {
		if merged[i].Simulated {
			continue
		}
		for other := merged[i].Else; other != nil; other = other.Else {
			cause.Remedies = append(cause.Remedies, *other)
		}
	}
}
