package migrate

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the tables in docs/migration-*.md")

func TestTheReferenceIsUpToDate(t *testing.T) {
	const start, end = "<!-- Made by go test ./internal/ops/migrate -update -->\n", "<!-- End -->\n"
	for page, table := range map[string]string{"migration-reference.md": settingsTable(), "migration-findings.md": findingsTable()} {
		path := "../../../docs/" + page
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		before, rest, found := strings.Cut(string(data), start)
		if !found {
			t.Fatalf("%s has no place for its table", path)
		}
		_, after, _ := strings.Cut(rest, end)
		if want := before + start + table + end + after; *update {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if want != string(data) {
			t.Errorf("the table in %s is not up to date: go test ./internal/ops/migrate -update", path)
		}
	}
}

func settingsTable() string {
	var b strings.Builder
	b.WriteString("| setting | Kafka's default | needed by | controls |\n|---|---|---|---|\n")
	who := map[readers]string{byControllers: "controllers", byKRaftBrokers: "brokers", byBoth: "both"}
	for _, s := range carriedSettings {
		byKafka := "none"
		if s.kafkaDefault != "" {
			byKafka = "`" + s.kafkaDefault[strings.LastIndex(s.kafkaDefault, ".")+1:] + "`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", s.name, byKafka, who[s.readers], s.effect)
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
