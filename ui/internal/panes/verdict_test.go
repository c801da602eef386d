package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model/finding"
	"kstate/model/frame"
)

// When there are no findings, the message must distinguish a healthy cluster from one that hasn't
// been fully checked.
func TestAllClearSaysWhatWasChecked(t *testing.T) {
	allResponded := map[int32]finding.BrokerReport{1: {}, 2: {}, 3: {}}
	pollingOn := &frame.Asking{On: true}
	tests := []struct {
		name      string
		polling   *frame.Asking
		attention finding.Attention
		wantStyle style
		wantText  string
	}{
		{
			name:      "everything checked",
			polling:   pollingOn,
			attention: finding.Attention{Brokers: allResponded},
			wantStyle: good,
			wantText:  "✓ No problems found.",
		},
		{
			name:      "something assumed",
			polling:   pollingOn,
			attention: finding.Attention{Brokers: allResponded, Assumed: "x is 1"},
			wantStyle: good,
			wantText:  "✓ No problems found. Assuming x is 1.",
		},
		{
			name:      "some checks failed",
			polling:   pollingOn,
			attention: finding.Attention{Brokers: allResponded, Gaps: []string{"disks", "ACLs"}},
			wantStyle: warn,
			wantText:  "No problems found. Unknown: disks; ACLs.",
		},
		{
			name:      "only one broker has responded",
			polling:   pollingOn,
			attention: finding.Attention{Brokers: map[int32]finding.BrokerReport{1: {}}},
			wantStyle: faint,
			wantText:  "ZooKeeper shows no problems; querying brokers …",
		},
		{
			name:      "nothing could be checked",
			polling:   pollingOn,
			attention: finding.Attention{Unknown: "no znodes"},
			wantStyle: warn,
			wantText:  "Unknown: no znodes.",
		},
		{
			name:      "polling fails",
			polling:   &frame.Asking{On: true, Problem: "no listener fits"},
			wantStyle: warn,
			wantText:  "ZooKeeper shows no problems, but no listener fits.",
		},
		{
			name:      "polling is off",
			polling:   &frame.Asking{},
			wantStyle: good,
			wantText:  "✓ ZooKeeper shows no problems; brokers were not queried (press a to query).",
		},
		{
			name:      "polling is unavailable",
			wantStyle: good,
			wantText:  "✓ ZooKeeper shows no problems; brokers were not queried.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := sample.LabFrame()
			f.Asking = tt.polling
			f.Attention = &tt.attention
			f.Attention.View = f.View

			gotStyle, gotText := AllClear(f)

			if gotText != tt.wantText {
				t.Errorf("got %q, want %q", gotText, tt.wantText)
			}
			if gotStyle != tt.wantStyle {
				t.Errorf("got style %d, want %d", gotStyle, tt.wantStyle)
			}
		})
	}
}

func TestAllClearWithoutLiveCluster(t *testing.T) {
	tests := []struct {
		name  string
		frame *frame.Frame
		want  string
	}{
		{
			name:  "disconnected",
			frame: &frame.Frame{Mode: frame.ObserveMode},
			want:  "No problems had been found when the connection was lost.",
		},
		{
			name:  "replay",
			frame: &frame.Frame{Mode: frame.ReplayMode, Connection: frame.Connection{Connected: true}},
			want:  "✓ ZooKeeper shows no problems; brokers were not queried.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.frame.Attention = &finding.Attention{}
			if _, got := AllClear(tt.frame); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
