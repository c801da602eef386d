package ui

import (
	"testing"
)

// These tests follow something on the screen to its details, and go back with esc. They use
// brokerDownFrame, for which Home lists these findings, with the first one selected:
//
//	✗ broker 3 is down; it hosts 6 replicas
//	  ✗ audit-0 is offline
//	  ! 3 partitions are under-replicated: orders-0, orders-1, orders-2
//	  ! the deletion of clicks is waiting for broker 3
//
// Its events are the controller's election, the death of broker 3, and the request to delete clicks.

func TestKeysLeadToViewAndBack(t *testing.T) {
	const (
		listProblems = "!" // one kind after another
		nextProblem  = "n"
		askWhy       = "w"
		filter       = "/"
		palette      = ":"
	)
	tests := []struct {
		name string
		keys keystrokes
		want string
	}{
		{"first kind of problem", keystrokes{listProblems}, "1 of 6 partitions: offline"},
		{"second kind of problem", keystrokes{listProblems, listProblems}, "3 of 6 partitions: under-replicated"},
		{"back to the first kind", keystrokes{listProblems, listProblems, "esc"}, "partitions: offline"},
		{"back to Home", keystrokes{listProblems, listProblems, "esc", "esc"}, "Needs attention"},
		{
			name: "page key shows all rows again",
			keys: keystrokes{listProblems, toPage("Partitions")},
			want: "─ 6 partitions, worst first ─",
		},
		{
			name: "going back restores the filter",
			keys: keystrokes{toPage("Partitions"), filter, typing("clicks"), "enter", listProblems, "esc"},
			want: "filter clicks",
		},

		{"finding of one partition", keystrokes{"down", "enter"}, "Why ─ partition audit-0"},
		{
			name: "finding of several partitions",
			keys: keystrokes{"down", "down", "enter"},
			want: "3 of 6 partitions: under-replicated, caused by broker 3",
		},
		{
			name: "back to an earlier explanation",
			keys: keystrokes{"down", "enter", toPage("Brokers"), askWhy, "esc", "esc"},
			want: "Why ─ partition audit-0",
		},
		{
			name: "next event with a problem",
			keys: keystrokes{toPage("Events"), "home", nextProblem, "enter"},
			want: "lines: broker 3 went down",
		},

		{"palette command", keystrokes{palette, typing("kill"), "enter"}, "Kill a broker"},
		{"palette without a match", keystrokes{palette, typing("zzzz"), "enter"}, "no matches"},
		{"restart key", keystrokes{"r"}, "Restart a broker"},
		{"mouse key", keystrokes{"m"}, "mouse clicks"},
	}
	f := brokerDownFrame()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(f, 80, 24).perform(tt.keys...)
			checkContains(t, "the screen", s.text(), tt.want)
		})
	}
}

func TestEventExpandsToItsLogEntries(t *testing.T) {
	s := newScreen(brokerDownFrame(), 80, 24).openPage("Events")

	s.pressKeys("g", "j", "enter") // as in vi, g goes to the first row, and j down to the second

	checkContains(t, "the entries", s.text(), "lines: broker 3 went down", "begin BrokerChange")
}

func TestZoomHidesOtherPanesUntilEsc(t *testing.T) {
	s := newScreen(brokerDownFrame(), 80, 24)

	s.pressKeys("z")
	checkOmits(t, "zoomed in", s.text(), "Deletion queue")

	s.pressKeys("esc")
	checkContains(t, "zoomed out", s.text(), "Deletion queue")
}

// In the zoomed Step view, the operator can select a state or an edge of the state graphs, and list its partitions.
func TestGraphItemListsItsPartitions(t *testing.T) {
	const (
		zoom          = "z"
		showAllTopics = "esc" // at first, the view shows only clicks, because that is being deleted
		nextState     = "pgdown"
		previousState = "pgup"
		nextOutEdge   = "down"
	)
	f := brokerDownFrame()
	selectOnlinePartition := func() *screen {
		s := newScreen(f, 80, 24).openPage("Step").pressKeys(showAllTopics, zoom)
		return s.pressKeys(nextState, nextState, nextState) // NonExistent, New, Online
	}

	t.Run("partition state", func(t *testing.T) {
		s := selectOnlinePartition()

		s.pressKeys("enter")

		checkContains(t, "the list", s.text(), "3 of 6 partitions: OnlinePartition")
	})

	t.Run("partition edge", func(t *testing.T) {
		s := selectOnlinePartition().pressKeys(nextOutEdge, nextOutEdge) // to Online, to Offline

		s.pressKeys("enter")

		checkContains(t, "the list", s.text(), "partitions Online → Offline", "audit-0")
		checkOmits(t, "the list", s.text(), "replica ")
	})

	t.Run("replica state in the followed topic", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Step").pressKeys(zoom)
		s.pressKeys(previousState, previousState) // from the end: DeletionIneligible, DeletionSuccessful

		s.pressKeys("enter")

		checkContains(t, "the list", s.text(), "2 of 6 partitions: with ReplicaDeletionSuccessful in clicks")
	})
}
