package statetree

// These tests cover the notes and errors in a row's Details, and the details that the dashboard's lists
// show. Each case applies edits to the healthy cluster of fixture_test.go, which has brokers 1 and 2 and
// a topic named orders. With observeOnly, kstate watches another controller through ZooKeeper. With
// logsOnly, it has nothing but that controller's logs.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

func notesAndErrors(details Details) []string { return slices.Concat(details.Notes, details.Errors) }

func TestHealthyTopicHasNoNotesOrErrors(t *testing.T) {
	if got := notesAndErrors(newTree().Details(ordersRow)); len(got) > 0 {
		t.Errorf("got %q, want no notes or errors", got)
	}
}

func TestDetailsNotesAndErrors(t *testing.T) {
	runStartup := func(f *fixture) { f.frame.Event = &model.QueuedEvent{Event: &model.Startup{}} }
	removeTopic := func(f *fixture) { f.RemoveTopic("orders") }
	registerWithoutJMXPort := setZnode("/brokers/ids/1", `{"version":1,"host":"a","port":1}`)

	tests := []struct {
		name       string
		edits      []edit
		row        ID
		wantEnding string // of the last note or error
	}{
		{
			name:       "unrecorded watches",
			row:        watches,
			wantEnding: "Unknown: it was not recorded for this moment.",
		},
		{
			name:       "empty queue has only its description",
			row:        eventQueue,
			wantEnding: "Events queued behind the current one. Kafka: eventManager.queue.",
		},
		{
			name:       "long queue",
			edits:      []edit{makeBusy}, // records two of five queued events
			row:        eventQueue,
			wantEnding: "Showing the first 2 of 5.",
		},
		{
			name:       "running event",
			edits:      []edit{runStartup},
			row:        eventQueue,
			wantEnding: "Running: Startup",
		},
		{
			name:       "config entry",
			edits:      []edit{makeBusy}, // sets delete.topic.enable
			row:        entryOf(config, 0),
			wantEnding: "delete.topic.enable  true",
		},
		{
			name:       "removed topic",
			edits:      []edit{removeTopic},
			row:        ordersRow,
			wantEnding: "The topic is gone, but its states remain in the controller's memory, as they do in Kafka.",
		},
		{
			name:       "observed queue",
			edits:      []edit{observeOnly},
			row:        eventQueue,
			wantEnding: "Unknown: only the real controller knows this.",
		},
		{
			name:       "observed deletion",
			edits:      []edit{observeOnly, queueDeletion},
			row:        ordersRow,
			wantEnding: "ZooKeeper doesn't store deletion states, and kstate didn't see this deletion's steps.",
		},
		{
			name:       "malformed broker",
			edits:      []edit{observeOnly, registerWithoutJMXPort},
			row:        brokerRow(1),
			wantEnding: "jmx_port is missing (missing_field)",
		},
		{
			name:       "brokers from logs",
			edits:      []edit{logsOnly},
			row:        liveBrokers,
			wantEnding: "Unknown: the records mention no members.",
		},
		{
			name:       "topic from logs",
			edits:      []edit{logsOnly},
			row:        ordersRow,
			wantEnding: "Showing only what the records have mentioned so far.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			details := newTree(tt.edits...).Details(tt.row)

			if got := strings.Join(notesAndErrors(details), " "); !strings.HasSuffix(got, tt.wantEnding) {
				t.Errorf("%s: got %q, want it to end in %q", tt.row, got, tt.wantEnding)
			}
		})
	}
}

// The dashboard's lists show details too, from a tree that has no Inspection. They must agree with
// the Inspect view about whether a topic is to be deleted. An observer learns that from the markers
// below /admin/delete_topics.
func TestDetailsAreSameWithoutInspection(t *testing.T) {
	tests := []struct {
		name    string
		markers edit // sets up /admin/delete_topics
		want    string
	}{
		{"no deletion markers", setZnode(znode.DeleteTopicsPath, ""), "no"},
		{"unreadable deletion markers", denyRead(znode.DeleteTopicsPath), "unknown"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newFixture(observeOnly, tt.markers)
			trees := map[string]*Tree{
				"Inspect view":     f.tree(),
				"list":             New(listFrame(f), nil),
				"list of the past": New(pastListFrame(f), nil),
			}

			for name, tree := range trees {
				if got := formatValue(tree.Details(partitionRow("orders", 0)), "to be deleted"); got != tt.want {
					t.Errorf("%s: got %q, want %q", name, got, tt.want)
				}
			}
		})
	}
}

// A list's frame has znodes whose secrets aren't masked, so its tree must treat ZooKeeper as unknown.
func TestTreeHidesUnmaskedZnodes(t *testing.T) {
	tree := New(listFrame(newFixture(observeOnly)), nil)

	if tree.IsKnown(ZooKeeper) {
		t.Error("IsKnown(ZooKeeper) = true for unmasked znodes, want false")
	}
}

// unmaskedZnodes has only the methods of history.Znodes. It lacks those of this package's Znodes, such
// as IsMasked, so the tree must assume that it holds secrets.
type unmaskedZnodes struct{ history.Znodes }

// listFrame returns the frame from which the dashboard draws a list.
func listFrame(f *fixture) *frame.Frame {
	shown := f.frozenFrame()
	shown.Znodes = unmaskedZnodes{f.znodes}
	return shown
}

// pastListFrame is like listFrame, but for a moment in the past, whose znodes are only in the history.
func pastListFrame(f *fixture) *frame.Frame {
	present := listFrame(f)
	const historyBytes = 1 << 20
	h := history.New(historyBytes)
	h.Append(history.Record{Step: &model.Call{}, Before: MomentOf(present)})
	return &frame.Frame{Mode: frame.ObserveMode, View: present.View, Past: &frame.Past{}, History: h.Snapshot()}
}
