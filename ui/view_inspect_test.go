package ui

import (
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/words"
)

// The Inspect view shows the controller's memory and the znodes as a tree. It asks for its
// data with an Inspect command, and cancels that with an empty one. A row's ID is its path in the tree, such as
// "Controller/allTopics/orders/0" or "/brokers/ids/1".

// inspectedDeletionScreen shows orders-0 in Inspect, after the step that takes its replicas offline. The
// cursor is on the first changed row.
func inspectedDeletionScreen(w, h int) *screen {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	s := newScreen(cluster.frame(), w, h)
	s.inspectSubject(model.PartitionAsSubject(model.TP("orders", 0)))

	// Run the deletion, and answer the screen's Inspect command as the debugger would.
	cluster.deleteTopic("orders").runUntil(startsReplicaDeletion)
	f := cluster.frame()
	maxListedEntries := h // no more fit on the screen
	f.Queue, f.QueueLen = cluster.engine.Queue(maxListedEntries)
	f.Open = cluster.engine.OpenRequests(maxListedEntries)
	f.Inspection = newInspection(f, cluster.Store.Znodes(), s.inspector.requested)
	s.setFrame(f)

	const expandRow, goToTop, goToNextChange = "right", "home", "n"
	return s.pressKeys(expandRow, goToTop, goToNextChange)
}

func TestInspectAtEachSize(t *testing.T) {
	var screens strings.Builder
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 30}, {200, 50}} {
		s := inspectedDeletionScreen(size.w, size.h)
		screens.WriteString(s.text() + "\n")

		s.inspector.Reveal("/brokers/topics/orders/partitions/0/state")
		s.dirty = true // makes the screen redraw
		screens.WriteString(s.text() + "\n")
	}
	checkGolden(t, "inspect", screens.String())
}

func TestEnterInspectsSelectedRowAndEscReturns(t *testing.T) {
	tests := []struct {
		name      string
		selectRow func(*testing.T, *screen)
		want      statetree.ID
	}{
		{
			name: "partition of a topic",
			selectRow: func(t *testing.T, s *screen) {
				moveDownToSubject(t, s.openPage("Topics"), words.TopicSubject("orders"))
				s.pressKeys("enter", keyFirstRow) // the first of the topic's partitions
			},
			want: "Controller/allTopics/orders/0",
		},
		{
			name: "partition",
			selectRow: func(t *testing.T, s *screen) {
				moveDownToSubject(t, s.openPage("Partitions"), model.PartitionAsSubject(model.TP("clicks", 1)))
			},
			want: "Controller/allTopics/clicks/1",
		},
		{
			name: "replica",
			selectRow: func(t *testing.T, s *screen) {
				moveDownToSubject(t, s.openPage("Partitions"), model.PartitionAsSubject(model.TP("unclean", 0)))
				s.pressKeys("right", "right") // the second replica, which is on broker 2
			},
			want: "Controller/allTopics/unclean/0/2",
		},
		{
			name: "broker",
			selectRow: func(t *testing.T, s *screen) {
				moveDownToSubject(t, s.openPage("Brokers"), words.BrokerSubject(3))
			},
			want: "Controller/liveBrokers/3",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24)
			tt.selectRow(t, s)
			listText := s.text()

			s.pressKeys("enter")
			if !s.showsInspect() {
				t.Errorf("after enter: got view %s, want Inspect", s.viewName(s.view))
			}
			if got := s.inspector.Cursor(); got != tt.want {
				t.Errorf("after enter: got the cursor on %s, want %s", got, tt.want)
			}

			s.pressKeys("esc")
			if got := s.text(); got != listText {
				t.Errorf("after esc, got:\n%s\nwant:\n%s", got, listText)
			}
			if got := s.lastCommand(); got != (command.Inspect{}) {
				t.Errorf("after esc: got %#v, want an empty Inspect command", got)
			}
		})
	}
}

// moveDownToSubject moves the cursor of a short list down to the row of a topic, partition or broker.
func moveDownToSubject(t *testing.T, s *screen, subject model.Subject) {
	t.Helper()
	for range s.h {
		if s.chosen() == subject {
			return
		}
		s.pressKeys("down")
	}
	t.Fatalf("want a row for %v in:\n%s", subject, s.text())
}

// In Home and Step, the left and right arrows take steps. Here they move through the tree, as do their
// aliases h and l.
func TestInspectArrowsDoNotStep(t *testing.T) {
	s := inspectedDeletionScreen(80, 24)
	s.commands = nil

	s.pressKeys("right", "l", "left", "h", "up", "down")
	s.pressKeys("n", "enter") // go to the next change, and open its details

	checkScreenSentNothing(t, "after moving around", s)
	checkContains(t, "the footer", s.text(), "s step", "b step back", "/ find", "n next change")
	checkContains(t, "the help", s.pressKeys(keyHelp).text(), "→ l    expand the row")
}

func TestInspectKeepsNextChangeInFooter(t *testing.T) {
	for width := 80; width <= 200; width += 20 {
		checkContains(t, "the footer", inspectedDeletionScreen(width, 30).text(), "n next change")
	}
}

// Keys that change the cluster, such as D for delete, apply to the topic of the selected row.
func TestInspectOffersNoTopicToChangeOnZnodeOrMissingRow(t *testing.T) {
	tests := []struct {
		name      string
		row       statetree.ID
		wantTopic string
	}{
		{"topic", "Controller/allTopics/clicks", "clicks"},
		{"member of a set", "Controller/topicsToBeDeleted/orders", "orders"},
		{"missing member", "Controller/topicsToBeDeleted/clicks", ""},
		{"missing partition", "Controller/allTopics/clicks/7", ""},
		{"znode of a deletion", "/admin/delete_topics/orders", ""},
		{"znode of a topic", "/brokers/topics/clicks", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := inspectedDeletionScreen(80, 24)

			s.inspector.Reveal(tt.row)

			if got := s.subjectToChange().Topic; got != tt.wantTopic {
				t.Errorf("on %s: got topic %q, want %q", tt.row, got, tt.wantTopic)
			}
		})
	}
}

func TestStepViewShowsChangesOnlyIfItHasRoom(t *testing.T) {
	s := inspectedDeletionScreen(200, 50).openPage("Step")
	checkContains(t, "a large Step view", s.text(),
		"Changed since the last stop", "9 replicas  ", "OnlineReplica → OfflineReplica")

	s.resize(120, 30)
	if got := s.lastCommand(); got != (command.Inspect{}) {
		t.Errorf("a small Step view: got %#v, want an empty Inspect command", got)
	}
	checkOmits(t, "a small Step view", s.text(), "Changed since")
}
