package migrate

import (
	"path/filepath"
	"slices"
	"testing"
)

// Each snapshot in treesDir records the outcome of Kafka's own attempt to migrate that cluster, and
// the findings that explain it.
func TestCheckPredictsRecordedOutcomes(t *testing.T) {
	files, err := filepath.Glob(treesDir + "*.json")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 40 {
		t.Fatalf("got %d snapshots in %s, want at least 40", len(files), treesDir)
	}

	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			var recorded struct {
				Expect struct {
					Outcome  Outcome
					Findings []string // "KIND SUBJECT"; notes may be left out
				}
			}
			data := mustReadJSON(t, file, &recorded)
			want := recorded.Expect

			report := Check(mustParseSnapshot(t, data), Inputs{})

			if report.Outcome != want.Outcome {
				t.Errorf("outcome = %s, want %s", report.Outcome, want.Outcome)
			}
			got := findingNames(report)
			for i, name := range got {
				if report.Findings[i].Severity != Note && !slices.Contains(want.Findings, name) {
					t.Errorf("unexpected finding %q, want %q", name, want.Findings)
				}
			}
			for _, name := range want.Findings {
				if !slices.Contains(got, name) {
					t.Errorf("findings = %q, want them to include %q", got, name)
				}
			}
		})
	}
}

// A migration that is stuck doesn't go through, however sound its znodes are.
func TestCheckReportsDangersOfRunningMigration(t *testing.T) {
	seen := moment{owner: zkController, age: pastAllTimeouts, modes: bothHybrid, contact: Answered}.observation()
	seen.suspectedEarlier = []Danger{Stalled}

	report := Check(healthyClusterWith(t), Inputs{Dangers: StatusOf(seen).urgentDangerTexts()})

	if report.Outcome == GoesThrough || report.count(Error) != 1 {
		t.Errorf("got outcome %s with findings %+v, want one error", report.Outcome, report.Findings)
	}
	checkContains(t, reportText(t, report), "have not created /migration")
}
