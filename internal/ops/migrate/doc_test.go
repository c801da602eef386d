package migrate

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the tables in docs/migration-reference.md")

func TestTheReferenceIsUpToDate(t *testing.T) {
	const (
		path  = "../../../docs/migration-reference.md"
		start = "<!-- Made by go test ./internal/ops/migrate -update -->\n"
	)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(string(data), start)
	tables := []string{settingsTable(), findingsTable()}
	if len(parts) != 1+len(tables) {
		t.Fatalf("%s has no place for %d tables", path, len(tables))
	}
	for i, table := range tables {
		_, after, _ := strings.Cut(parts[i+1], "<!-- End -->\n")
		parts[i+1] = table + "<!-- End -->\n" + after
	}
	if want := strings.Join(parts, start); *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != string(data) {
		t.Errorf("the tables in %s are not up to date: go test ./internal/ops/migrate -update", path)
	}
}

func settingsTable() string {
	var b strings.Builder
	b.WriteString("| setting | Kafka's default | needed by | it decides |\n|---|---|---|---|\n")
	who := map[readers]string{byControllers: "controllers", byKRaftBrokers: "brokers", byBoth: "both"}
	for _, s := range carriedSettings {
		byKafka := "none"
		if s.byKafka != "" {
			byKafka = "`" + s.byKafka[strings.LastIndex(s.byKafka, ".")+1:] + "`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", s.name, byKafka, who[s.readers], s.effect)
	}
	return b.String()
}

func findingsTable() string {
	var b strings.Builder
	b.WriteString("| kind | subject | severity | what happens | what to do first |\n|---|---|---|---|---|\n")
	for _, r := range kinds {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s |\n", r.kind, r.subject, r.severity, r.then, r.first)
	}
	return b.String()
}
