package remedytest

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
)

// Text returns a remedy's condition, steps, commands and side effects on one line.
func Text(r *finding.Remedy) string {
	actions := r.Actions()

	// If there are commands, a semicolon shows more clearly than a comma where each one ends.
	separator := ", then "
	if slices.ContainsFunc(actions, func(a finding.Action) bool { return a.Command != nil }) {
		separator = "; then "
	}

	var steps []string
	for _, action := range actions {
		step := action.Do
		if action.Command != nil {
			step += ": " + action.Command.String()
		}
		steps = append(steps, step)
	}

	line := strings.Join(steps, separator)
	if r.If != "" {
		line = r.If + ", " + line
	}
	for _, clauses := range []finding.Clauses{r.StatedSideEffects(), r.Caveat} {
		if len(clauses) > 0 {
			line += "; " + clauses.String()
		}
	}
	return text.Printable(line)
}
