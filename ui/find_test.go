package ui

import (
	"testing"

	"kstate/model"
)

// These tests cover filtering. Most use brokerDownFrame, in which broker 3 is down. As a result, audit-0
// is offline, the three partitions of orders are under-replicated, and the deletion of clicks is blocked.

func TestFilterNarrowsEachView(t *testing.T) {
	f := brokerDownFrame()
	tests := []struct {
		page, filter   string
		want, unwanted []string
	}{
		{
			page:     "Partitions",
			filter:   "offline",
			want:     []string{"1 of 6 partitions", "audit-0"},
			unwanted: []string{"orders", "clicks"},
		},
		{
			page:     "Partitions",
			filter:   "isr<3 topic~^or leader:2",
			want:     []string{"orders-1"},
			unwanted: []string{"orders-0"},
		},
		{
			page:   "Partitions",
			filter: "isr<",
			want:   []string{"isr< needs a value"},
		},
		{
			page:     "Topics",
			filter:   "deleting",
			want:     []string{"clicks"},
			unwanted: []string{"orders"},
		},
		{
			page:   "Brokers",
			filter: "down",
			want:   []string{"1 of 3 brokers"},
		},
		{
			page:     "Queue",
			filter:   "x",
			want:     []string{"nothing matches x"},
			unwanted: []string{"► clicks"},
		},
		{
			page:     "Requests",
			filter:   "broker:2",
			want:     []string{" 2  up"},
			unwanted: []string{" 1  up"},
		},
		{
			page:     "Events",
			filter:   "orders-1@3 bad",
			want:     []string{"broker 3 went down"},
			unwanted: []string{"clicks queued"},
		},
		{
			page:     "Entries",
			filter:   "topic=audit bad",
			want:     []string{"audit-0 OnlinePartition -> Offline"},
			unwanted: []string{"orders"},
		},
		{
			page:   "Map",
			filter: "broker=1",
			want: []string{
				"clicks-0   ✓ deleted          ·                  ✗ waiting",
				"orders-2   ● leader           ○ in sync          ✗ down",
			},
			unwanted: []string{"audit"},
		},
		{
			page:     "Home",
			filter:   "deletion",
			want:     []string{"1 of 5 findings"},
			unwanted: []string{"is offline"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.page+"/"+tt.filter, func(t *testing.T) {
			s := newScreen(f, 80, 24).openPage(tt.page).applyFilter(tt.filter)

			checkContains(t, "the view", s.text(), tt.want...)
			checkOmits(t, "the view", s.text(), tt.unwanted...)
		})
	}
}

// A large cluster is searched in the background, but the next key must act on the result.
func TestKeyWaitsForBackgroundSearch(t *testing.T) {
	// This frame has topic-00000 to topic-01999, each with 100 partitions whose leader epoch is its number.
	s := newScreen(hugeFrame(), 80, 24)
	s.partitions.requestRedraw = func() {} // a list searches in the background only if it can ask for a redraw

	// Partition 7 of the 499 topics from topic-01501 on matches. The first condition starts a search of its own.
	s.openPage("Partitions").pressKeys("/").typeText("epoch>1500").typeText(" partition:7").pressKeys("enter")
	s.pressKeys("down", "enter") // inspect the second match

	if !s.showsInspect() {
		t.Errorf("got the view %s, want Inspect", s.viewName(s.view))
	}
	want := model.Subject{Kind: model.PartitionSubject, Topic: "topic-01502", Partition: 7}
	if got := s.chosen(); got != want {
		t.Errorf("got the subject %v, want %v", got, want)
	}

	s.pressKeys("esc")
	checkContains(t, "back in the list", s.text(), "499 of 200000")
}
