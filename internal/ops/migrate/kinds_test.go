package migrate

import (
	"slices"
	"strings"
	"testing"
)

func TestFindingKindsAreComplete(t *testing.T) {
	severities := []Severity{Error, Warning, Note}
	listed := map[string]bool{}
	for _, r := range kinds {
		if listed[r.kind] {
			t.Errorf("%s is listed twice", r.kind)
		}
		listed[r.kind] = true

		if !slices.Contains(severities, r.severity) {
			t.Errorf("%s: severity = %q, want one of %q", r.kind, r.severity, severities)
		}
		if r.effect == "" {
			t.Errorf("%s has no effect", r.kind)
		}
		if wantFix := r.severity != Note; (r.fix != "") != wantFix {
			t.Errorf("%s: severity %s with fix %q; want a fix for everything but notes", r.kind, r.severity, r.fix)
		}
		if r.textForMany != "" && !strings.Contains(r.textForMany, "%s") {
			t.Errorf("%s: textForMany = %q, want a %%s for the subjects", r.kind, r.textForMany)
		}
		if affectsOutcome := r.stage != harmless; affectsOutcome != (r.severity == Error) {
			t.Errorf("%s: severity %s at stage %d; want a stage for errors and nothing else", r.kind, r.severity, r.stage)
		}
	}
}
