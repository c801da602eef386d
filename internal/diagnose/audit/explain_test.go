package audit

import (
	"flag"
	"os"
	"strings"
	"testing"

	"kstate/internal/util/shell"
)

var update = flag.Bool("update", false, "rewrite the explanations in testdata/why")

// TestExplanations runs kstate why on saved snapshots of broken clusters, and compares its whole
// output with the golden files in testdata/why.
func TestExplanations(t *testing.T) {
	tests := []struct {
		report  string // the number of a snapshot in reportsDir
		subject string // the arguments of kstate why
	}{
		{"01", "topic orders"},
		{"07", "topic moved"},
		{"11", "topic keepme"},
		{"12", "topic ghost"},
		{"14", "topic blank"},
		{"17", "topic scratch"},
		{"20", "topic payments"},
		{"20", "partition payments-0"},
		{"20", "partition payments-2"},
		{"21", "partition events-0"},
		{"33", "partition ledger-0"},
		{"37", "partition t-0"},
		{"62", "partition stuck-0"},
		{"62", "partition stuck-1"},
		{"69", "partition t-0"},
		{"20", "replica payments-0@1"},
		{"30", "broker 10"},
		{"04", "broker 9"},
		{"35", "leadership"},
		{"17", "controller"},
		{"40", "controller"},
	}
	for _, tt := range tests {
		name := tt.report + "-" + strings.ReplaceAll(tt.subject, " ", "-")
		t.Run(name, func(t *testing.T) {
			got := whyText(t, loadReport(t, tt.report), tt.subject)
			got = strings.ReplaceAll(got, " "+shell.Quote("")+"\n", " ''\n") // Windows uses other quotes

			golden := "testdata/why/" + name + ".txt"
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatal(err)
			}
			if got != string(want) {
				t.Errorf("the output differs from %s (-update rewrites it). Got:\n%s\nwant:\n%s", golden, got, want)
			}
		})
	}
}
