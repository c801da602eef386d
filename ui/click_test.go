package ui

import (
	"strings"
	"testing"

	"kstate/ui/internal/canvas"
)

// These tests cover the mouse. The first click on a row, state or edge selects it, and a second one opens it.

// clickOnText clicks the first place on the screen that shows text.
func clickOnText(t *testing.T, s *screen, text string) {
	t.Helper()
	before, _, found := strings.Cut(s.text(), text)
	if !found {
		t.Fatalf("want %q to click on in:\n%s", text, s.text())
	}

	y := strings.Count(before, "\n")
	x := canvas.Width(before[strings.LastIndex(before, "\n")+1:])
	s.click(x, y)
}

func TestClickActsOnTextUnderPointer(t *testing.T) {
	f := brokerDownFrame()
	tests := []struct {
		name   string
		clicks []string // the texts to click on, starting on Home
		want   string
	}{
		{"tab", []string{"3 Brokers"}, "ENDPOINTS"},
		{"proposed fix", []string{"f start"}, "─ Fix ─"},
		{"count in the header", []string{"3 under-"}, "partitions: under-replicated"},
		{"row twice", []string{"2 Topics", "Partitions", "orders-1", "orders-1"}, "[6 Inspect]"},
		{"column heading twice", []string{"2 Topics", "Partitions", "ISR", "ISR"}, "ISR↓"},
		{"name in a finding", []string{"audit-0"}, "─ Partitions ─"},
		{"finding twice", []string{"is offline", "is offline"}, "Why ─ partition audit-0"},
		{"state", []string{"Online"}, "OnlinePartition: it has a leader"},
		{"state twice", []string{"Online", "Online"}, "partitions: OnlinePartition"},
		{"edge", []string{"───►[Online"}, "New → Online: the partition gets its first leader"},
		{
			"replica state twice",
			[]string{"4 Step", "DeletionSuccessful", "DeletionSuccessful"},
			"with ReplicaDeletionSuccessful",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(f, 80, 26)

			for _, text := range tt.clicks {
				clickOnText(t, s, text)
			}

			checkContains(t, "the screen", s.text(), tt.want)
		})
	}
}

func TestMouseWheelScrollsAndDialogBlocksClicks(t *testing.T) {
	s := newScreen(brokerDownFrame(), 80, 24).openPage("Partitions")
	s.draw()

	// One notch of the wheel moves three rows.
	const x, y, up = 10, 10, false
	s.wheel(x, y, up)
	if got := s.chosen().Name(); got != "orders-0" {
		t.Errorf("the wheel selected %s, want orders-0", got)
	}

	s.pressKeys("K") // open any dialog
	clickOnText(t, s, "3 Brokers")
	if s.view != &s.partitions {
		t.Errorf("after a click behind a dialog, got the view %s, want Partitions", s.viewName(s.view))
	}
}
