package panes

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// Below a list of problems, AssumptionLines says what the diagnosis assumed or couldn't find out.
func TestAssumptionLines(t *testing.T) {
	oneProblem := []finding.Concern{{}}
	tests := []struct {
		name      string
		polling   *frame.Asking // nil if the brokers can't be queried
		attention finding.Attention
		want      string
	}{
		{name: "nothing is wrong", attention: finding.Attention{Assumed: "x is 1"}},
		{name: "nothing is assumed", attention: finding.Attention{Concerns: oneProblem}},
		{
			name:      "brokers cannot be queried",
			attention: finding.Attention{Concerns: oneProblem, Assumed: "x is 1 (--flag)"},
			want:      " Assuming x is 1 (--flag)",
		},
		{
			name:      "polling is off",
			polling:   &frame.Asking{},
			attention: finding.Attention{Concerns: oneProblem, Assumed: "x is 1 (--flag)"},
			want:      " Assuming x is 1; brokers not queried (press a to query)",
		},
		{
			name:      "polling fails",
			polling:   &frame.Asking{On: true, Problem: "no listener fits"},
			attention: finding.Attention{Concerns: oneProblem},
			want:      " No listener fits",
		},
		{
			name:      "polling fails for every broker",
			polling:   &frame.Asking{On: true, Problem: strings.Repeat("a long reason ", 20), Failed: true},
			attention: finding.Attention{Concerns: oneProblem, Assumed: "x is 1 (--flag)"},
			want:      " No broker could be queried; see --command-config and --zookeeper-only",
		},
		{
			name:      "polling leaves a gap",
			polling:   &frame.Asking{On: true},
			attention: finding.Attention{Concerns: oneProblem, Gaps: []string{"disks"}},
			want:      " Unknown: disks",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := &frame.Frame{Mode: frame.ObserveMode, Asking: tt.polling, Attention: &tt.attention}
			checkScreen(t, renderLines(AssumptionLines(f, 80)), tt.want)
		})
	}
}

func TestNoKafkaLinesOfferLabOnlyOnEmptyServer(t *testing.T) {
	f := &frame.Frame{Mode: frame.ObserveMode, Source: "zk:2181/kafka", Attention: &finding.Attention{}}

	f.Attention.View = model.NewCluster().Freeze()
	checkScreen(t, renderLines(NoKafkaLines(f, 80)), `
 If you had a cluster here, restore ZooKeeper's data before any broker restarts.
 No brokers or topics found. To simulate a cluster on this server, run:
 kstate lab --zookeeper zk:2181`)

	f.Attention.View = sample.Cluster().Freeze()
	checkScreen(t, renderLines(NoKafkaLines(f, 80)), "")
}

func TestWithAskKeyReplacesFlagExceptInCommands(t *testing.T) {
	f := &frame.Frame{Asking: &frame.Asking{}}
	tests := []struct{ text, want string }{
		{"not queried (--ask-brokers)", "not queried (press a to query them)"},
		{"Pass --ask-brokers or a file", "Press a, or pass a file"},
		{"kstate audit --ask-brokers", "kstate audit --ask-brokers"},
	}
	for _, tt := range tests {
		if got := WithAskKey(f, tt.text, "press a"); got != tt.want {
			t.Errorf("WithAskKey(%q) = %q, want %q", tt.text, got, tt.want)
		}
	}
}
