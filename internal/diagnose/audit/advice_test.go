package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func why(t *testing.T, snap *state.Snapshot, kind model.SubjectKind, name string) (e *model.Explanation, text string) {
	t.Helper()
	subject, _ := model.ParseSubject(kind, name)
	e, err := auditOf(t, snap).Explain(subject)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := rules.WriteText(&b, e, 0); err != nil {
		t.Fatal(err)
	}
	return e, b.String()
}

// says checks that a text has these parts, in this order.
func says(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing, or out of order, in\n%s", part, text)
		}
	}
}
