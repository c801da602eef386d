package audit

import (
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// Explain returns an explanation of what is wrong with subject, based on the znodes from the last
// Check. If withRemedies is true, it also simulates and includes the remedies.
func (m *Monitor) Explain(subject model.Subject, withRemedies bool) (*finding.Explanation, error) {
	return m.ExplainBy(m.audit.checker, subject, withRemedies)
}

// ExplainBy is like Explain but takes the subject's state from c. For example, c may reflect a
// controller's in-memory state instead of the znodes.
func (m *Monitor) ExplainBy(c *rules.Checker, subject model.Subject, withRemedies bool) (*finding.Explanation, error) {
	e, err := c.WithBlockers(m.deletionBlockers).ExplainWith(subject, m.audit.checker, m.frameFindings, m.audit.Target)
	if err == nil && withRemedies {
		m.audit.addRemediesTo(e, m.frameFindings)
	}
	return e, err
}
