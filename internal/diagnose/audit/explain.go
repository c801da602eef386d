package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// Explain returns an explanation of what is wrong with subject, including remedies. If the subject
// doesn't exist, the error is a *rules.UnknownError.
func (a *Audit) Explain(subject model.Subject) (*model.Explanation, error) {
	e, err := a.checker.ExplainWith(subject, a.checker, nil, a.Target)
	if err == nil {
		a.addRemediesTo(e, nil)
	}
	return e, err
}

func (a *Audit) addRemediesTo(e *model.Explanation, ofFrame []model.Finding) {
	list := slices.Concat(e.Problems, a.checker.Related(e, ofFrame))
	a.AddRemedies(list)
	list = rules.BlamePause(e, list, ofFrame)
	own := copy(e.Problems, list)
	rules.ShowRemedies(e, list[own:])
	a.checker.MentionRetirement(e)
}
