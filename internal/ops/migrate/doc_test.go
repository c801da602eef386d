package migrate

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the tables in docs/migration-reference.md")

func TestGeneratedDocTablesAreUpToDate(t *testing.T) {
	checkDocTable(t, "Settings", settingsTable())
	checkDocTable(t, "Findings", findingsTable())
}

// checkDocTable checks that the reference has table between the first markers after a section's heading.
// With -update, it writes the table there instead.
func checkDocTable(t *testing.T, section, table string) {
	t.Helper()
	const (
		path        = "../../../docs/migration-reference.md"
		startMarker = "<!-- Made by go test ./internal/ops/migrate -update -->\n"
		endMarker   = "<!-- End -->\n"
	)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	heading := "\n## " + section + "\n"
	before, rest, _ := strings.Cut(string(data), heading)
	intro, rest, _ := strings.Cut(rest, startMarker)
	_, after, found := strings.Cut(rest, endMarker)
	if !found {
		t.Fatalf("%s lacks the heading %q, followed by %q and %q", path, heading, startMarker, endMarker)
	}
	want := before + heading + intro + startMarker + table + endMarker + after

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if string(data) != want {
		t.Errorf("the %s table in %s is not up to date: go test ./internal/ops/migrate -update", section, path)
	}
}

func settingsTable() string {
	neededBy := map[kraftRoles]string{kraftControllerNodes: "controllers", kraftBrokerNodes: "brokers", allKRaftNodes: "both"}

	var b strings.Builder
	b.WriteString("| setting | Kafka's default | needed by | controls |\n|---|---|---|---|\n")
	for _, s := range carriedSettings {
		kafkaDefault := "none"
		if s.kafkaDefault != "" {
			withoutJavaPackage := s.kafkaDefault[strings.LastIndex(s.kafkaDefault, ".")+1:]
			kafkaDefault = "`" + withoutJavaPackage + "`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", s.name, kafkaDefault, neededBy[s.readBy], s.effect)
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
