package inspect

import (
	"regexp"
	"strings"
	"testing"
	"unicode"

	"kstate/internal/debug/analysis"
	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
)

// These tests check the details of the selected row, using the fixture in fixture_test.go. A row's ID
// is a znode path, or a path into the controller's in-memory state that starts with "Controller".
//
// In the fixture, each partition has one replica, on broker 1. The details show in-memory values next to
// ZooKeeper's, and mark a difference with ≠:
//
//	├─ Partition orders-0 ─────────────────┤
//	│          memory            ZooKeeper │
//	│ state    OnlinePartition             │
//	│ leader   1                 1         │
//	│ ISR      1               ≠ 1,2       │
//
// An observer, which watches another controller through ZooKeeper, marks each inferred value with ~.

// detailsRow returns a pattern for a row of the details that begins with the given cells. Unlike with
// cells alone, the last one must be whole: "1" doesn't match "1,2".
func detailsRow(texts ...string) string { return cells(texts...) + " " }

// markedAsDifferent returns a pattern for a row of the details that has the given label and a ≠.
func markedAsDifferent(label string) string { return label + ` [^│]*≠` }

func TestDetails(t *testing.T) {
	const (
		partitionRow = "Controller/allTopics/orders/0"
		statePath    = "/brokers/topics/orders/partitions/0/state"
		rightBorder  = "│"
	)
	observeDeletion := func(f *fixture) {
		f.mode = frame.ObserveMode
		f.cluster.QueueTopicDeletion("orders")
	}
	tests := []struct {
		name     string
		change   func(*fixture)
		row      statetree.ID
		want     string   // a pattern that the screen must match
		unwanted []string // patterns that it must not match
	}{
		{
			name:     "equal values",
			change:   func(f *fixture) { f.putZnode("/x", "") }, // unrelated to the row
			row:      partitionRow,
			want:     detailsRow("leader", "1", "1"),
			unwanted: []string{"≠"},
		},
		{
			name: "different ISR in ZooKeeper",
			change: func(f *fixture) {
				f.putZnode(statePath, `{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`)
			},
			row:      partitionRow,
			want:     detailsRow("ISR", "1", "≠ 1,2"),
			unwanted: []string{markedAsDifferent("leader")},
		},
		{
			name:     "malformed state znode",
			change:   func(f *fixture) { f.putZnode(statePath, `{"leader":"one"}`) },
			row:      partitionRow,
			want:     statePath + `: field leader is "one"`,
			unwanted: []string{"≠"},
		},
		{
			name:     "unreadable state znode",
			change:   func(f *fixture) { f.znodes.Apply(&model.Znode{Path: statePath, Err: "NOAUTH"}) },
			row:      partitionRow,
			want:     `cannot be read: NOAUTH`,
			unwanted: []string{"≠"},
		},
		{
			name:     "missing state znode",
			change:   func(f *fixture) { f.znodes.Remove(statePath) },
			row:      partitionRow,
			want:     cells("leader", "1", "≠ none"),
			unwanted: []string{"cannot"}, // as in "cannot be read"
		},
		{
			name:     "replica on a dead broker",
			change:   func(f *fixture) { f.znodes.Remove("/brokers/ids/1") },
			row:      partitionRow + "/1",                          // the replica on broker 1
			want:     cells("state", "OnlineReplica", rightBorder), // the column for ZooKeeper is empty
			unwanted: []string{markedAsDifferent("leads")},         // it is still the leader in both
		},
		{
			name:     "znode that is known only because its child was read",
			change:   func(f *fixture) { f.putZnode("/config/topics", "") },
			row:      "/config",
			want:     `unknown`,
			unwanted: []string{"dataVersion", "null"}, // it has neither a stat nor data to show
		},
		{
			name:     "observer cannot know the partition state during a deletion",
			change:   observeDeletion,
			row:      partitionRow,
			want:     cells("state", "unknown"),
			unwanted: []string{"OnlinePartition", "≠"},
		},
		{
			name:     "observer cannot know a set that is only in memory",
			change:   observeDeletion,
			row:      "Controller/topicsWithDeletionStarted",
			want:     cells("topicsWithDeletionStarted", "~unknown"),
			unwanted: []string{cells("Started", "~none")}, // the set is not shown as empty
		},
		{
			name: "observer cannot read the deletion markers",
			change: func(f *fixture) {
				f.mode = frame.ObserveMode
				f.znodes.Apply(&model.Znode{Path: znode.DeleteTopicsPath, Err: "NOAUTH"})
			},
			row:      "Controller/topicsToBeDeleted",
			want:     `Unknown: /admin/delete_topics cannot be read`,
			unwanted: []string{cells("ToBeDeleted", "~none")}, // the set is not shown as empty
		},
		{
			name:     "observer has only some of the znodes",
			change:   observeDeletion,
			row:      "/",
			want:     `only the znodes`,
			unwanted: []string{"every znode"},
		},
		{
			name:     "znodes were not recorded",
			change:   func(f *fixture) { f.znodesErr = analysis.ErrNoZnodes },
			row:      "/brokers",
			want:     `Unknown: the znodes of this moment were not recorded`,
			unwanted: []string{"removed", "exist"}, // no claim that the znode is gone
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newFixture()
			f.beginStep() // later edits are shown as changes by the controller's last step
			tt.change(f)

			f.inspector.Reveal(tt.row)
			screen := f.draw()

			if !regexp.MustCompile(tt.want).MatchString(screen) {
				t.Errorf("got screen\n%s\nwant a match for %#q", screen, tt.want)
			}
			for _, unwanted := range tt.unwanted {
				if regexp.MustCompile(unwanted).MatchString(screen) {
					t.Errorf("got screen\n%s\nwant no match for %#q", screen, unwanted)
				}
			}
		})
	}
}

// The details of a znode have its stat, as zkCli prints it, and the event that its watch triggers.
func TestDetailsShowStatOfZnode(t *testing.T) {
	f := newFixture()
	f.beginStep()
	stat := model.Stat{Czxid: 0x5d, Mzxid: 0x100000002, Ctime: 1000}
	f.znodes.Apply(&model.Znode{Path: "/controller", Data: []byte("{}"), Stat: stat})

	f.inspector.Reveal("/controller")

	wantInOrder := []string{
		"cZxid = 0x5d ",
		"ctime = Thu Jan 01 00:00:01 UTC 1970",
		"mZxid = 0x100000002",
		"ControllerChange",
	}
	f.mustShow(t, inReadingOrder(wantInOrder...))

	// The stat above lacks these fields of zkCli's, so they must not be shown as zero.
	screen := f.draw()
	for _, field := range []string{"mtime", "pZxid", "cversion"} {
		if strings.Contains(screen, field) {
			t.Errorf("got screen\n%s\nwant no %s", screen, field)
		}
	}
}

// Whatever a znode holds, it can be read to its end, and no control character from its path or
// data reaches the terminal or the clipboard.
func TestAnyDataIsShownSafely(t *testing.T) {
	const (
		path     = "/brokers/topics/odd\x1b[31m"
		megabyte = 1 << 20
	)
	isControl := func(r rune) bool { return r != '\n' && unicode.In(r, unicode.Cc, unicode.Cf) }
	// Data that is not text is shown as a hex dump.
	tests := []struct{ name, data, want string }{
		{"binary", "\x00\x01binary\xff", "00 01 62 69"},
		{"truncated JSON", `{"a":[1,`, `{"a":[1,`},
		{"escape sequences", "\x1b]52;c;eA==\x07\x1b[2J", "1b 5d 35 32"},
		{"Unicode control characters", "\"\u009b2J\u202e\"", "2J"},
		{"huge text", strings.Repeat("x", megabyte) + " the end", "the end"},
		{"huge binary", strings.Repeat("\xff", megabyte), "000ffff0"}, // the offset of the hex dump's last line
		{"deeply nested JSON", strings.Repeat("[", 9000) + strings.Repeat("]", 9000), "]]]]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newFixture()
			f.putZnode(path, "\x1b[0m")
			f.beginStep()
			f.putZnode(path, tt.data)

			// Look at the start of the details, then scroll to their end.
			f.inspector.Reveal(path)
			screens := f.draw()
			f.inspector.Enter()
			f.inspector.Move(canvas.MoveEnd)
			screens += f.draw()

			if !strings.Contains(screens, tt.want) {
				t.Errorf("got screens\n%s\nwant them to contain %q", screens, tt.want)
			}
			if strings.ContainsFunc(screens, isControl) {
				t.Errorf("got screens %q, want no control characters", screens)
			}
			if text := f.copyableText(); strings.ContainsFunc(text, isControl) {
				t.Errorf("got copyable text %.200q, want no control characters", text)
			}
		})
	}
}

func TestNoSecretIsShownOrCopied(t *testing.T) {
	const configPath = "/config/topics/orders"
	for _, row := range []statetree.ID{configPath, "Controller/allTopics/orders"} {
		f := newFixture()
		f.putZnode(configPath, `{"version":1,"config":{"a.password":"hunter1","retention.ms":"1"}}`)
		f.beginStep()
		f.putZnode(configPath, `{"version":1,"config":{"a.password":"hunter2","retention.ms":"2"}}`)

		f.inspector.Reveal(row)
		text := f.draw() + f.copyableText()

		if strings.Contains(text, "hunter") || !strings.Contains(text, "***") {
			t.Errorf("row %s: got\n%s\nwant *** in place of each password", row, text)
		}
	}
}

// An inspection, which is the data that the inspector has requested, may hold only the znodes of the
// selected row, without the whole tree.
func TestInspectionWithoutTreeShowsSelectedRow(t *testing.T) {
	f := newFixture()
	shown := &frame.Frame{Mode: frame.ObserveMode, View: f.cluster.Freeze()}
	f.inspector.Reveal("Controller/allTopics/orders")
	f.inspector.SetFrame(shown)

	config := model.Znode{
		Path: "/config/topics/orders",
		Data: []byte(`{"version":1,"config":{"a.password":"hunter1"}}`),
	}
	request := f.inspector.Request(anyStepSize)
	nextFrame := *shown
	nextFrame.Inspection = &frame.Inspection{Subject: request.Subject, Znodes: []model.Znode{config}}
	f.inspector.SetFrame(&nextFrame)

	if got, want := f.copyableText(), `"a.password": "***"`; !strings.Contains(got, want) {
		t.Errorf("got details\n%s\nwant them to contain %s", got, want)
	}
}
