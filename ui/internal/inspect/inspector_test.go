package inspect

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// These tests check how the cursor moves through the tree, using the fixture in fixture_test.go. A
// row's ID is a znode path, or a path into the in-memory state such as
// Controller/allTopics/TOPIC/PARTITION/BROKER. On the screen, ▾ marks an open row and ▸ a closed one.
//
// The fixture has the topics a and orders, with twelve partitions each. What a test edits after
// beginStep is shown as changed by the controller's last step. The inspector gets that state whenever the
// screen is drawn, so a test that moves the cursor before drawing calls load first.
//
// cells("a", "b") is a pattern for texts with only spaces between them.

// findLine returns the index of the screen's first line that matches the regular expression, or -1.
func findLine(screen, pattern string) int {
	return slices.IndexFunc(strings.Split(screen, "\n"), regexp.MustCompile(pattern).MatchString)
}

func checkLine(t *testing.T, screen string, index int, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(strings.Split(screen, "\n")[index]) {
		t.Errorf("got screen\n%s\nwant line %d to match %#q", screen, index, pattern)
	}
}

func TestCursorKeepsItsRowAndLine(t *testing.T) {
	f := newFixture()
	f.inspector.Reveal("Controller/allTopics/a/0")
	f.inspector.Reveal("Controller/allTopics/orders/0")
	topicLine := findLine(f.draw(), "▾ orders")
	cursorLine := topicLine + 1 // partition 0 is the first row below its topic

	// A new topic above the cursor doesn't push its row down.
	f.beginStep()
	f.addTopic("b")
	checkLine(t, f.draw(), cursorLine, cells("▸ 0", "leader 1"))

	// When the cursor's own topic is removed, its row stays in place, with a minus in the margin.
	f.beginStep()
	f.cluster.RemoveTopic("orders")
	checkLine(t, f.draw(), cursorLine, cells("-", "▸ 0", "removed"))

	// A step later, the row is still there, but is marked as absent.
	f.beginStep()
	f.mustShow(t, cells(" 0", "absent")) // partition 0
	if f.inspector.CursorExists() {
		t.Error("CursorExists() = true for a removed partition, want false")
	}
}

// walkTree moves the cursor, opening each row, until it stops reaching new rows. It returns the
// rows that it visited.
func walkTree(inspector *Inspector, direction canvas.Movement) []statetree.ID {
	var visited []statetree.ID
	for !slices.Contains(visited, inspector.Cursor()) {
		visited = append(visited, inspector.Cursor())
		if inspector.CanOpen() {
			inspector.Enter()
		}
		inspector.Move(direction)
	}
	return visited
}

// newFixtureWithRemovedRows returns a fixture whose last step removed the topic a, added the topic z, and
// started two reassignments.
func newFixtureWithRemovedRows() *fixture {
	f := newFixture()

	// Give the topic a rows in partitionsBeingReassigned and topicsToBeDeleted too.
	f.cluster.SetReassigning(model.TP("a", 10), true)
	f.cluster.QueueTopicDeletion("a")

	f.beginStep()
	f.cluster.RemoveTopic("a")
	f.znodes.Remove("/brokers/topics/a")
	f.addTopic("z")
	f.cluster.SetReassigning(model.TP("orders", 2), true)
	f.cluster.SetReassigning(model.TP("orders", 11), true)
	f.load()
	return f
}

func TestCursorVisitsSameRowsInBothDirections(t *testing.T) {
	f := newFixtureWithRemovedRows()

	down := walkTree(f.inspector, canvas.MoveDown)
	up := walkTree(f.inspector, canvas.MoveUp)

	slices.Reverse(up)
	if !slices.Equal(down, up) {
		t.Errorf("the directions visit different rows:\ndown %v\n  up %v", down, up)
	}
}

// In the controller's memory, partitions are sorted by number.
func TestRemovedRowsKeepTheirPlaces(t *testing.T) {
	rows := walkTree(newFixtureWithRemovedRows().inspector, canvas.MoveDown)

	reassignments := mustFindConsecutive(t, rows,
		"Controller/partitionsBeingReassigned/a-10",
		"Controller/partitionsBeingReassigned/orders-2",
		"Controller/partitionsBeingReassigned/orders-11")
	partitions := mustFindConsecutive(t, rows, "Controller/allTopics/a/9/1", "Controller/allTopics/a/10")
	znode := mustFindConsecutive(t, rows, "/brokers/topics/a")

	if !slices.IsSorted([]int{reassignments, partitions, znode}) {
		t.Errorf("got rows %v, want the reassignments first, then the partitions, then the znode", rows)
	}
}

// mustFindConsecutive returns the index in rows at which the wanted ones follow each other.
func mustFindConsecutive(t *testing.T, rows []statetree.ID, want ...statetree.ID) int {
	t.Helper()
	start := slices.Index(rows, want[0])
	if start < 0 {
		t.Fatalf("got rows %v, want %s among them", rows, want[0])
	}
	if got := rows[start : start+len(want)]; !slices.Equal(got, want) {
		t.Fatalf("got consecutive rows %v, want %v", got, want)
	}
	return start
}

// As text, the last of the partitions 0 to 11 is 9.
func TestZnodesAreSortedAsText(t *testing.T) {
	rows := walkTree(newFixtureWithRemovedRows().inspector, canvas.MoveDown)

	if got, want := rows[len(rows)-1], statetree.ID("/brokers/topics/z/partitions/9/state"); got != want {
		t.Errorf("got the last row %s, want %s", got, want)
	}
}

func TestNextChangeWrapsAround(t *testing.T) {
	f := newFixture()
	f.beginStep()
	f.cluster.PutPartitionState(model.TP("orders", 10), model.OfflinePartition)
	f.addTopic("b")
	f.load()

	wantRows := []statetree.ID{
		"Controller/allTopics",
		"Controller/allTopics/b",
		"Controller/allTopics/orders/10",
		"/brokers/topics/b",
		"Controller/allTopics",
	}
	for i, want := range wantRows {
		f.inspector.NextChange()
		if got := f.inspector.Cursor(); got != want {
			t.Fatalf("cursor after %d calls of NextChange = %s, want %s", i+1, got, want)
		}
	}
}

func TestSearchSelectsItsFirstMatch(t *testing.T) {
	tests := []struct {
		query        string
		wantText     string
		wantSelected bool
	}{
		{"orders-11", "Partition orders-11", true},
		{"partitionAssignments", "partitionAssignments is in the details of each partition", true},
		{"nothing", "No name or path matches", false},
	}
	for _, tt := range tests {
		t.Run(tt.query, func(t *testing.T) {
			f := newFixture()

			f.inspector.SetQuery(tt.query)

			f.mustShow(t, tt.wantText)
			if got := f.inspector.IsSelected(); got != tt.wantSelected {
				t.Errorf("IsSelected() = %t, want %t", got, tt.wantSelected)
			}
		})
	}
}

// click clicks the first clickable occurrence of text on the screen.
func (f *fixture) click(t *testing.T, text string) {
	t.Helper()
	screen := f.draw()
	for y, row := range strings.Split(screen, "\n") {
		before, _, found := strings.Cut(row, text)
		if !found {
			continue
		}
		for target := range f.screen.TargetsAt(canvas.Width(before), y) {
			f.inspector.Click(target.(Target))
			return
		}
	}
	t.Fatalf("got screen\n%s\nwant a clickable %q", screen, text)
}

func TestMouseSelectsAndOpens(t *testing.T) {
	f := newFixture()

	// A click on the marker opens a row.
	f.click(t, "▸ brokers")

	// A click on the name selects a row, and a second one opens it.
	const idsRow = "ids  " // the spaces tell it from a path that contains ids
	f.click(t, idsRow)
	f.click(t, idsRow)

	// A click on the value, here the size of broker 1's znode, selects a row too.
	f.click(t, "47 bytes")

	if got, want := f.inspector.Cursor(), statetree.ID("/brokers/ids/1"); got != want {
		t.Errorf("cursor = %s, want %s, on the screen\n%s", got, want, f.draw())
	}
}
