package panes

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
)

// These tests check the grids that have a row for each partition and a column for each broker. In
// sample.OfflineFrame, broker 2 is down, and orders-2 is in a failed log directory on broker 3.

func TestTopicGrid(t *testing.T) {
	tests := []struct {
		name          string
		frame         *frame.Frame
		width, height int
		want          string
	}{
		{
			name:   "a dead broker and a failed disk",
			frame:  sample.OfflineFrame(),
			width:  66,
			height: 4,
			want: `
─ By broker ── broker 1 ─────── broker 2 (down)  broker 3 ────────
 orders-0      ● leader         ✗ down           ○ in sync
 orders-1      ◌ out of sync    ✗ down           ◌ out of sync
 orders-2      ○ in sync        ✗ down           ✗ down`,
		},
		{
			name:   "a deletion",
			frame:  sample.DeletionFrame(),
			width:  66,
			height: 4,
			want: `
─ By broker ── broker 1 ─────── broker 2 ─────── broker 3 ────────
 orders-0      ✓ deleted        ▾ deleting       ✓ deleted
 orders-1      ▾ deleting       ▾ deleting       ▾ deleting
 orders-2      ▾ deleting       ▾ deleting       ▾ deleting`,
		},
		{
			name:   "no room for words",
			frame:  sample.OfflineFrame(),
			width:  46,
			height: 5,
			want: `
─ By broker ─  1  2  3 ───────────────────────
 orders-0      ●  ✗  ○
 orders-1      ◌  ✗  ◌
 orders-2      ○  ✗  ✗
 ✗ down  ◌ out of sync  ● leader  ○ in sync`,
		},
		{
			name:   "no room for all partitions",
			frame:  sample.LabFrame(),
			width:  66,
			height: 3,
			want: `
─ 2 of 3 ───── broker 1 ─────── broker 2 ─────── broker 3 ────────
 orders-0      ● leader         ○ in sync        ○ in sync
 orders-1      ○ in sync        ● leader         ○ in sync`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			topic := tt.frame.View.Topic("orders")
			got := render(tt.width, tt.height, func(a area) { DrawTopicGrid(a, tt.frame, topic) })
			checkScreen(t, got, tt.want)
		})
	}
}

func TestWorstPartitionsPutErrorsBeforeWarnings(t *testing.T) {
	f := sample.OfflineFrame()
	f.Attention = &finding.Attention{Concerns: []finding.Concern{
		{Severity: finding.SeverityWarning, Partitions: []model.TopicPartition{model.TP("unclean", 0)}},
		{Severity: finding.SeverityError, Partitions: []model.TopicPartition{model.TP("orders", 1)}},
	}}

	checkScreen(t, render(66, 5, func(a area) { DrawWorstPartitions(a, f) }), `
─ By broker ── broker 1 ─────── broker 2 (down)  broker 3 ────────
 orders-1      ◌ out of sync    ✗ down           ◌ out of sync
 unclean-0     ● leader         ✗ down           ·
 clicks-0      ● leader         ✗ down           ·
 and 3 more`)
}

func TestTopicGridNeverOmitsDeadBroker(t *testing.T) {
	cluster := sample.Cluster()
	cluster.RemoveBroker(3)
	f := sample.LabFrame()
	f.View = cluster.Freeze()
	f.Brokers[2].State = history.BrokerDown

	// The pane has room for only two of the three brokers.
	got := render(18, 5, func(a area) { DrawTopicGrid(a, f, f.View.Topic("orders")) })

	for _, want := range []string{" 1  3", "2 of 3 brokers"} {
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant it to contain %q", got, want)
		}
	}
}
