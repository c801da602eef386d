package migrate

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the table in docs/migration.md")

// docs/migration.md explains each kind of finding.
func TestTheFindingsAreDocumented(t *testing.T) {
	const (
		path  = "../../../docs/migration.md"
		start = "<!-- Made by go test ./internal/ops/migrate -update -->\n"
		end   = "<!-- End -->\n"
	)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(data), start)
	_, after, closed := strings.Cut(rest, end)
	if !ok || !closed {
		t.Fatalf("%s has no place for the table", path)
	}
	want := before + start + table() + end + after
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != string(data) {
		t.Errorf("the table in %s is not up to date: go test ./internal/ops/migrate -update", path)
	}
}

func table() string {
	var b strings.Builder
	b.WriteString("| kind | subject | severity | what happens | what to do first |\n|---|---|---|---|---|\n")
	for _, r := range kinds {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s |\n", r.kind, r.subject, r.severity, r.then, r.first)
	}
	return b.String()
}
