package rules

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// docs/findings.md explains each kind.
func TestTheKindsAreDocumented(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Findings

<!-- Made by go test ./internal/diagnose/rules -update -->

` + "`kstate audit`" + ` lists what is wrong with a cluster, and what is worth knowing. In its JSON, each finding has a ` + "`kind`" + ` from this table, a ` + "`severity`" + `, a ` + "`text`" + `, and its subject: ` + "`partition`, `topic`, `broker`, `path`" + ` or a similar field. ` + "`because`" + ` names the cause if that is a finding, too: ` + "`broker:3`" + ` is the finding that broker 3 is down. ` + "`since`" + ` is when it was there at the latest, in ms since 1970, if the times of the znodes prove that. ` + "`kstate why --json`" + ` has the findings about its subject in ` + "`problems`" + `.

| kind | severity | when |
|---|---|---|
`)
	seen := map[Kind]bool{}
	for _, k := range all {
		if seen[k.Kind] {
			t.Errorf("%s is listed twice", k.Kind)
		}
		seen[k.Kind] = true
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", k.Kind, k.Severity, k.Means)
	}
	const path = "../../../docs/findings.md"
	if *update {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if have, err := os.ReadFile(path); err != nil || string(have) != b.String() {
		t.Errorf("docs/findings.md is not what the table says (%v): go test ./internal/diagnose/rules -update", err)
	}
}
