package report

import (
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// StyleOf returns the style for messages of severity s.
func StyleOf(s finding.Severity) term.Style {
	switch s {
	case finding.SeverityError:
		return term.Bad
	case finding.SeverityWarning:
		return term.Warn
	}
	return term.Faint
}
