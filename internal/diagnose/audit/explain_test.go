package audit

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/util/shell"
	"kstate/model"
)

var update = flag.Bool("update", false, "rewrite the explanations in testdata/why")

// explained is what kstate why says about a subject of a report.
func explained(t *testing.T, report string, kind model.SubjectKind, name string) string {
	t.Helper()
	files, err := filepath.Glob(reports + report + "-*.json")
	if err != nil || len(files) != 1 {
		t.Fatalf("report %s: %v, %v", report, files, err)
	}
	f := loadFile(t, files[0])
	subject, err := model.ParseSubject(kind, name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := auditOf(t, f).Explain(subject)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := rules.WriteText(&b, e, 0); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestExplanations(t *testing.T) {
	for _, x := range []struct {
		report string
		kind   model.SubjectKind
		name   string
	}{
		{"01", model.TopicSubject, "orders"}, {"07", model.TopicSubject, "moved"}, {"11", model.TopicSubject, "keepme"},
		{"12", model.TopicSubject, "ghost"}, {"14", model.TopicSubject, "blank"}, {"17", model.TopicSubject, "scratch"}, {"20", model.TopicSubject, "payments"},
		{"20", model.PartitionSubject, "payments-0"}, {"20", model.PartitionSubject, "payments-2"}, {"21", model.PartitionSubject, "events-0"},
		{"33", model.PartitionSubject, "ledger-0"}, {"37", model.PartitionSubject, "t-0"}, {"62", model.PartitionSubject, "stuck-0"}, {"62", model.PartitionSubject, "stuck-1"},
		{"69", model.PartitionSubject, "t-0"}, {"20", model.ReplicaSubject, "payments-0@1"}, {"30", model.BrokerSubject, "10"}, {"04", model.BrokerSubject, "9"},
		{"35", model.LeadershipSubject, ""}, {"17", model.ControllerSubject, ""}, {"40", model.ControllerSubject, ""},
	} {
		path := "testdata/why/" + strings.Trim(x.report+"-"+x.kind.String()+"-"+x.name, "-") + ".txt"
		have := explained(t, x.report, x.kind, x.name)
		have = strings.ReplaceAll(have, " "+shell.Quote("")+"\n", " ''\n") // Windows has other quotes
		if *update {
			if err := os.WriteFile(path, []byte(have), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(path); err != nil || string(want) != have {
			t.Errorf("%s differs (%v); -update writes it anew. Now:\n%s", path, err, have)
		}
	}
}
