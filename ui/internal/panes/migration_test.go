package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model/finding"
)

func TestMigrationPane(t *testing.T) {
	tests := []struct {
		name          string
		brokersByMode map[string][]int32
		tallScreen    bool
		want          string
	}{
		{
			name:          "tall screen has the description",
			brokersByMode: map[string][]int32{"kraft": {1}, "hybrid": {2}, "down": {3}},
			tallScreen:    true,
			want: `
─ Migration to KRaft ─ dual-write ──────────────────────────────
 KRaft is in charge
 ╭─ ZooKeeper ──╮   ╭─ hybrid ─────╮   ╭─ KRaft ──────╮
 │ 0            │──►│ 1  broker 2  │──►│ 1  broker 1  │ 1 down
 ╰──────────────╯   ╰──────────────╯   ╰──────────────╯
 Next: restart broker 2`,
		},
		{
			name:          "modes unknown",
			brokersByMode: map[string][]int32{"unknown": {1}},
			tallScreen:    false,
			want: `
─ Migration to KRaft ─ dual-write ──────────────────────────────
 ╭─ ZooKeeper ──╮   ╭─ hybrid ─────╮   ╭─ KRaft ──────╮
 │ unknown      │──►│ unknown      │──►│ unknown      │
 ╰──────────────╯   ╰──────────────╯   ╰──────────────╯
 Next: restart broker 2`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const width, maxHeight = 64, 20
			frame := sample.LabFrame()
			frame.Attention = &finding.Attention{Migration: &finding.Migration{
				Exists:  true,
				Phases:  []string{"dual-write"},
				Text:    "KRaft is in charge",
				Next:    "restart broker 2",
				Brokers: tt.brokersByMode,
			}}

			pane := NewMigrationPane(frame, width, maxHeight, tt.tallScreen)

			checkScreen(t, render(width, pane.Height(), pane.Draw), tt.want)
		})
	}
}
