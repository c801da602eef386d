package migrate

import (
	"strings"
	"testing"
	"time"
)

// reportText returns the report as it is printed.
func reportText(t *testing.T, r *Report) string {
	t.Helper()
	var b strings.Builder
	if err := r.WriteText(&b, 0); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// statusOnOneLine returns the status as it is printed, with each run of white space reduced to a space.
func statusOnOneLine(t *testing.T, status *Status) string {
	t.Helper()
	var b strings.Builder
	if err := status.WriteText(&b, time.UnixMilli(0)); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

// findingNames returns "KIND SUBJECT" for each finding in the report.
func findingNames(r *Report) []string {
	var names []string
	for _, f := range r.Findings {
		names = append(names, f.Kind+" "+f.Subject)
	}
	return names
}

func checkContains(t *testing.T, text, phrase string) {
	t.Helper()
	if !strings.Contains(text, phrase) {
		t.Errorf("%q is missing in:\n%s", phrase, text)
	}
}

// checkAbsent checks that text contains none of the phrases.
func checkAbsent(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(text, phrase) {
			t.Errorf("unwanted %q in:\n%s", phrase, text)
		}
	}
}
