package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file tells whether a cause in "kstate why" accounts for a finding, which then needn't be shown as well.

// Explains reports whether the cause accounts for the finding f.
func Explains(cause *finding.Cause, f *finding.Finding) bool {
	if cause.Kind != string(f.Kind) {
		return causeCoversRule(cause, Of(f))
	}

	// Findings of one kind may be about different znodes, so the cause must cite the right one.
	citesZnode := len(cause.Evidence) > 0 && cause.Evidence[0].Path == f.Path
	return f.Path == "" || citesZnode
}

// causeCoversRule reports whether the cause makes the rule's findings redundant, because it is of their
// kind or describes them more precisely.
func causeCoversRule(cause *finding.Cause, rule *Rule) bool {
	return cause.Kind == string(rule.Kind) || (rule.CoveredBy != nil && rule.CoveredBy(cause))
}

// anyBlockingCause is the Rule.CoveredBy function for general findings, such as a blocked deletion, which
// any blocking cause describes more precisely.
func anyBlockingCause(cause *finding.Cause) bool { return cause.Blocking }

// causeKindIsOneOf returns a Rule.CoveredBy function that accepts causes of the given kinds. Use it when
// the cause's kind differs from the finding's.
func causeKindIsOneOf(kinds ...string) func(*finding.Cause) bool {
	return func(cause *finding.Cause) bool { return slices.Contains(kinds, cause.Kind) }
}
