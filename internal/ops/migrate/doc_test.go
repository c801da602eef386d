package migrate

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the tables in docs/migration-*.md")

func TestGeneratedDocTablesAreUpToDate(t *testing.T) {
	checkDocTable(t, "migration-reference.md", settingsTable())
	checkDocTable(t, "migration-findings.md", findingsTable())
}

// checkDocTable checks that a page in docs has table between its markers. With -update, it writes
// the table there instead.
func checkDocTable(t *testing.T, page, table string) {
	t.Helper()
	const (
		startMarker = "<!-- Made by go test ./internal/ops/migrate -update -->\n"
		endMarker   = "<!-- End -->\n"
	)
	path := "../../../docs/" + page
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(data), startMarker)
	if !found {
		t.Fatalf("%s lacks the marker %q", path, startMarker)
	}
	_, after, _ := strings.Cut(rest, endMarker)
	want := before + startMarker + table + endMarker + after

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if string(data) != want {
		t.Errorf("the table in %s is not up to date: go test ./internal/ops/migrate -update", path)
	}
}

func settingsTable() string {
	neededBy := map[readers]string{byControllers: "controllers", byKRaftBrokers: "brokers", byBoth: "both"}

	var b strings.Builder
	b.WriteString("| setting | Kafka's default | needed by | controls |\n|---|---|---|---|\n")
	for _, s := range carriedSettings {
		kafkaDefault := "none"
		if s.kafkaDefault != "" {
			withoutJavaPackage := s.kafkaDefault[strings.LastIndex(s.kafkaDefault, ".")+1:]
			kafkaDefault = "`" + withoutJavaPackage + "`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", s.name, kafkaDefault, neededBy[s.readers], s.effect)
	}
	return b.String()
}

func findingsTable() string {
	var b strings.Builder
	b.WriteString("| kind | subject | severity | what happens | what to do first |\n|---|---|---|---|---|\n")
	for _, r := range kinds {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s |\n", r.kind, r.subject, r.severity, r.effect, r.fix)
	}
	return b.String()
}
