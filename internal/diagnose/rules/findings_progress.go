package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// progressNote returns a one-line summary of findings about work in progress. It groups them by
// type of work and formats each group with the given function.
func progressNote(list []*model.Finding, word func(bundle) string) string {
	var sorts []bundle
	moving := slices.ContainsFunc(list, func(f *model.Finding) bool { return f.Is(ReassignmentInProgress, ReassignmentCompleteInISR) })
	electing := slices.ContainsFunc(list, func(f *model.Finding) bool { return f.Is(ElectionPending) })
	said := map[string]bool{}
	for _, f := range list {
		implied := moving && f.Is(ReassignmentZnodePresent, ReassignmentEntryStale) || electing && f.Is(LeaderNotPreferred)
		if implied || said[f.Text] {
			continue
		}
		said[f.Text] = true
		many := Of(f).ManyInProgress
		i := slices.IndexFunc(sorts, func(b bundle) bool { return many != "" && b.rule.Many == many })
		if i < 0 {
			i = len(sorts)
			sorts = append(sorts, bundle{rule: &Rule{Many: many}})
		}
		sorts[i].findings = append(sorts[i].findings, f)
	}
	var parts, throttles []string
	for _, b := range sorts {
		if b.findings[0].Is(ReassignmentThrottled, LeftoverThrottle) {
			throttles = append(throttles, word(b))
		} else {
			parts = append(parts, word(b))
		}
	}
	return strings.Join(append(parts, throttles...), "; ")
}

// totalCopiedSuffix returns the findings' combined replication progress as a suffix of the form " (X of Y
// copied)". It returns "" if there is only one finding or the progress of any is unknown.
func totalCopiedSuffix(list []*model.Finding) string {
	var copied, total int64
	for _, f := range list {
		if len(list) == 1 || f.Reported == nil || f.CopyProgress == nil {
			return ""
		}
		copied += f.BytesCopied
		total += f.BytesTotal
	}
	return fmt.Sprintf(" (%s of %s copied)", model.ByteSize(copied), model.ByteSize(total))
}
