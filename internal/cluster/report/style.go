package report

import (
	"kstate/internal/util/term"
	"kstate/model"
)

// StyleOf returns the style for messages of severity s.
func StyleOf(s model.Severity) term.Style {
	switch s {
	case model.SeverityError:
		return term.Bad
	case model.SeverityWarning:
		return term.Warn
	}
	return term.Faint
}
