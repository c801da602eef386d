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

` + "`kstate audit`" + ` lists what is wrong with a cluster, and what is worth knowing. In its JSON, each finding has a ` + "`kind`" + ` from this table, a ` + "`severity`" + `, a ` + "`text`" + `, and its subject: ` + "`partition`, `topic`, `broker`, `path`" + ` or a similar field. ` + "`because`" + ` names the cause if that is a finding, too: ` + "`broker:3`" + ` is the finding that broker 3 is down.

| kind | severity | when |
|---|---|---|
`)
	seen := map[string]bool{}
	for _, k := range kinds {
		if seen[k.kind] {
			t.Errorf("%s is listed twice", k.kind)
		}
		seen[k.kind] = true
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", k.kind, k.severity, k.when)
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
