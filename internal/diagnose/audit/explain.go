package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// Explain returns an explanation of what is wrong with subject, including remedies. If the subject
// doesn't exist, the error is a *rules.UnknownError.
func (a *Audit) Explain(subject model.Subject) (*finding.Explanation, error) {
	e, err := a.checker.ExplainWith(subject, a.checker, nil, a.Target)
	if err == nil {
		a.addRemediesTo(e, nil)
	}
	return e, err
}

// addRemediesTo adds remedies to e, both for its own problems and for related findings, such as the
// dead broker behind an offline partition. frameFindings are the findings that the dashboard has
// derived from its current frame instead of the znodes. Other callers pass nil.
func (a *Audit) addRemediesTo(e *finding.Explanation, frameFindings []finding.Finding) {
	findings := slices.Concat(e.Problems, a.checker.RelatedFindings(e, frameFindings))
	a.AddRemedies(findings)
	findings = rules.AddPauseCause(e, findings, frameFindings)

	// The list starts with copies of e's own problems, which now have their remedies.
	ownCount := copy(e.Problems, findings)
	related := findings[ownCount:]
	rules.AddRemediesToCauses(e, related)
	a.checker.ShortenRetirements(e)
}
