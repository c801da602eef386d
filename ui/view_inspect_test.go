package ui

import (
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
)

// The Inspect view (the key 6) shows the controller's memory and the znodes as a tree. It asks for its
// data with an Inspect command, and cancels that with an empty one.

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
	f.Queue, f.QueueLen = cluster.engine.Queue(h)
	f.Open = cluster.engine.OpenRequests(h)
	f.Inspection = newInspection(f, cluster.Store.Znodes(), s.inspector.requested)
	s.setFrame(f)

	// Expand the partition, go to the top, and from there to the next change.
	return s.pressKeys("right", "home", "n")
}

func TestInspectAtEachSize(t *testing.T) {
	var screens strings.Builder
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 30}, {200, 50}} {
		s := inspectedDeletionScreen(size.w, size.h)
		screens.WriteString(s.text() + "\n")

		s.inspector.Reveal("/brokers/topics/orders/partitions/0/state")
		s.dirty = true
		screens.WriteString(s.text() + "\n")
	}
	checkGolden(t, "inspect", screens.String())
}

func TestEnterInspectsSelectedRowAndEscReturns(t *testing.T) {
	tests := []struct {
		name       string
		selectKeys keystrokes // 2 opens Topics, and 3 Brokers
		want       statetree.ID
	}{
		{"partition of a topic", keystrokes{"2", "down", "enter", "home"}, "Controller/allTopics/orders/0"},
		{"partition", keystrokes{toPage("Partitions"), "j"}, "Controller/allTopics/clicks/1"},
		{"replica", keystrokes{toPage("Partitions"), "end", "right", "right"}, "Controller/allTopics/unclean/0/2"},
		{"broker", keystrokes{"3", "end"}, "Controller/liveBrokers/3"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).perform(tt.selectKeys...)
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
			if got := s.lastCommand(); got != (model.Inspect{}) {
				t.Errorf("after esc: got %#v, want an empty Inspect command", got)
			}
		})
	}
}

// In Home and Step, the left and right arrows take steps. Here they move through the tree.
func TestInspectArrowsDoNotStep(t *testing.T) {
	s := inspectedDeletionScreen(80, 24)
	s.commands = nil

	s.pressKeys("right", "l", "left", "h", "up", "down", "n", "enter")

	checkScreenSentNothing(t, "after moving around", s)
	checkContains(t, "the footer", s.text(), "s step", "b step back", "/ find", "n next change")
	checkContains(t, "the help", s.pressKeys("?").text(), "→ l    expand the row")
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
	s := inspectedDeletionScreen(200, 50).pressKeys("4")
	checkContains(t, "a large Step view", s.text(),
		"Changed since the last stop", "9 replicas  ", "OnlineReplica → OfflineReplica")

	s.resize(120, 30)
	if got := s.lastCommand(); got != (model.Inspect{}) {
		t.Errorf("a small Step view: got %#v, want an empty Inspect command", got)
	}
	checkOmits(t, "a small Step view", s.text(), "Changed since")
}

func TestInspectExplainsBlockedDeletion(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "deletion-dead-broker")
	o.resize(120, 50)

	// The tree shows the blocked topic, and f offers the fix.
	o.pressKeys("6")
	o.waitForMatch("topicsIneligibleForDeletion +orders")
	o.waitForText("f to start it")
	o.pressKeys("f")
	o.waitForMatch("[Ss]tart broker 3")
	o.pressKeys("esc")

	// Below the topic are the replicas that block it, which w explains.
	o.pressKeys("down", "down", "down", "down")
	o.waitForMatch("orders-0 on broker 3 +[^│]*Offline")
	o.pressKeys("w")
	o.waitForText("Fix: start broker 3")
	o.pressKeys("esc")

	// "/" finds rows by the names of Kafka's variables, brokers and topics.
	searches := []struct{ name, wantPattern string }{
		{"isDeleteTopicEnabled", "delete.topic.enable +true"},
		{"zkClient", "children of /admin/delete_topics +TopicDeletion"},
		{"broker 1", "Log directories.*/lab/broker-1/0"},
	}
	for _, search := range searches {
		o.pressKeys("/").typeText(search.name).pressKeys("enter")
		o.waitForMatch(search.wantPattern)
		o.pressKeys("esc")
	}
	o.pressKeys("/").typeText("orders").pressKeys("enter")
	o.waitForMatch("─ Topic orders.*ineligible [^│]*yes: ")

	// w switches between a row and its explanation.
	o.pressKeys("w")
	o.waitForText("Fix: start broker 3")
	o.pressKeys("w")
	o.waitForText("─ Topic orders")
	o.pressKeys("esc")

	// The dead broker can be inspected from the list of brokers.
	o.pressKeys("3")
	o.waitForText("─ Broker 3")
	o.pressKeys("enter")
	o.waitForText("Not in liveBrokers")
}
