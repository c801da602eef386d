package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
)

// shown returns the partitions in a window of h rows.
func shown(l *partitionList, v *model.View, h int) []string {
	var out []string
	for _, tp := range l.rows(facts.PartitionSource{View: v}, h) {
		out = append(out, tp.String())
	}
	return out
}

// walkPartitions returns all rows, which must be the same forwards, backwards and in a search.
func walkPartitions(t *testing.T, f *model.Frame, by *facts.PartitionRanking) []model.TopicPartition {
	t.Helper()
	s := facts.PartitionSource{View: f.View, Ranking: by}
	var forwards, backwards, searched []model.TopicPartition
	for tp, ok := s.Last(); ok; tp, ok = s.Before(tp) {
		backwards = append(backwards, tp)
	}
	slices.Reverse(backwards)
	for tp, ok := s.First(); ok; tp, ok = s.After(tp) {
		forwards = append(forwards, tp)
	}
	for tp := range facts.AllPartitions(f, by) {
		searched = append(searched, tp)
	}
	if !slices.Equal(forwards, backwards) || !slices.Equal(forwards, searched) {
		t.Fatalf("forwards %v\nbackwards %v\nsearched %v", forwards, backwards, searched)
	}
	if len(forwards) != f.View.PartitionCount() || !slices.IsSortedFunc(forwards, s.Compare) {
		t.Fatalf("want %d sorted rows, got %d: %v", f.View.PartitionCount(), len(forwards), forwards)
	}
	return forwards
}

func TestPartitionsAreWorstFirst(t *testing.T) {
	stage := newProductionCluster(t)
	f := stage.killBroker(5).frameWhenIdle()
	by := facts.RankPartitions(f)
	rows := walkPartitions(t, f, by)
	var kinds []string
	for _, tp := range rows {
		p := facts.PartitionRowOf(f, tp)
		kind := facts.ServiceText(p)
		if panes.PartitionStyle(p) == warn {
			kind = "under-replicated"
		}
		kinds = append(kinds, kind)
	}
	if got := slices.Compact(kinds); !slices.Equal(got, []string{"no", "no acks=all", "under-replicated", "yes"}) {
		t.Errorf("the order is %q", got)
	}
	if !slices.Equal(walkPartitions(t, stage.killBroker(1).frameWhenIdle(), by), rows) {
		t.Error("a second failure has moved the rows of an earlier ranking")
	}
	deleting := stage.deleteTopic(cartTopic).frameWhenIdle()
	walkPartitions(t, deleting, facts.RankPartitions(deleting))
	walkPartitions(t, hugeFrame(), by) // every ranked topic is gone, and all others are new
}

func TestPartitionWindow(t *testing.T) {
	v := hugeFrame().View
	l := &partitionList{}
	if got := shown(l, v, 3); !slices.Equal(got, []string{"topic-00000-0", "topic-00000-1", "topic-00000-2"}) {
		t.Errorf("the first rows are %v", got)
	}
	l.list.move(facts.PartitionSource{View: v}, canvas.MoveEnd)
	if got := shown(l, v, 3); !slices.Equal(got, []string{"topic-01999-97", "topic-01999-98", "topic-01999-99"}) {
		t.Errorf("the last rows are %v", got)
	}
	l.list.move(facts.PartitionSource{View: v}, canvas.MovePageUp)
	if got := shown(l, v, 3); l.cursor != model.TP("topic-01999", 96) || got[0] != "topic-01999-96" {
		t.Errorf("a page up: cursor %s, rows %v", l.cursor, got)
	}
	l.choose(model.TP("topic-01000", 99))
	l.list.move(facts.PartitionSource{View: v}, canvas.MoveDown)
	if got := shown(l, v, 2); l.cursor != model.TP("topic-01001", 0) || !slices.Equal(got, []string{"topic-01001-0", "topic-01001-1"}) {
		t.Errorf("down over the end of a topic: cursor %s, rows %v", l.cursor, got)
	}
}

// If the selected row disappears, its neighbour is selected. New rows above the window do not
// move it.
func TestCursorStaysWhereItIs(t *testing.T) {
	c := sampleCluster()
	l := &topicList{}
	v := c.Freeze()
	l.list.move(facts.TopicSource{View: v}, canvas.MoveDown)
	l.rows(facts.TopicSource{View: v}, 2)
	addTopic(c, "aaa", []int32{1})
	c.DropTopic("orders")
	v = c.Freeze()
	rows := slices.Clone(l.rows(facts.TopicSource{View: v}, 2))
	if l.cursor != "unclean" || !slices.Equal(rows, []string{"clicks", "unclean"}) {
		t.Errorf("cursor %s, rows %v", l.cursor, rows)
	}
	c.DropTopic("unclean")
	v = c.Freeze()
	if rows := l.rows(facts.TopicSource{View: v}, 2); l.cursor != "clicks" || len(rows) != 2 {
		t.Errorf("after the last one went: cursor %s, rows %v", l.cursor, rows)
	}
	for _, name := range []string{"aaa", "clicks"} {
		c.DropTopic(name)
	}
	if rows := l.rows(facts.TopicSource{View: c.Freeze()}, 2); len(rows) != 0 {
		t.Errorf("an empty cluster shows %v", rows)
	}
}

func TestFilterOnTheScreen(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys(">Partitions", "/", "'ord", "enter")
	if text := s.text(); strings.Contains(text, "clicks-0") || !strings.Contains(text, "orders-2") || !strings.Contains(text, "filter ord") {
		t.Errorf("the filter does not hold:\n%s", text)
	}
	s.pressKeys("/", "'x")
	if !strings.Contains(s.text(), "nothing matches ordx") {
		t.Errorf("nothing is said of an empty list:\n%s", s.text())
	}
	s.pressKeys("esc")
	if !strings.Contains(s.text(), "clicks-0") {
		t.Errorf("esc does not clear the filter:\n%s", s.text())
	}
	s.pressKeys("3", "/", "'9092", "enter")
	if text := s.text(); strings.Contains(text, ":9091") || !strings.Contains(text, ":9092") {
		t.Errorf("brokers are not filtered:\n%s", text)
	}
}

// The first row of a list follows the frame, as all others do.
func TestFirstRowIsFresh(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("3")
	s.draw()
	f := labFrame()
	f.Brokers[0].State = model.BrokerDown
	s.setFrame(f)
	checkContains(t, "broker 1 went down", s.text(), "     1   down")
}

// After a migration to KRaft, ZooKeeper does not show how brokers and partitions are.
func TestUnknownIsNotDown(t *testing.T) {
	c := model.NewCluster()
	addTopic(c, "orders", []int32{1})
	c.KRaft = true
	c.PutPartitionState(model.TP("orders", 0), model.NoPartitionState)
	f := disconnectedFrame()
	f.View, f.Brokers = c.Freeze(), []model.BrokerStatus{c.BrokerStatus(1)}
	checkContains(t, "the graph", newScreen(f, 160, 50).text(), "Partitions 1 unknown")
	s := newScreen(f, 80, 24)
	checkContains(t, "partitions", s.pressKeys(">Partitions").text(), "orders-0", "unknown")
	checkContains(t, "brokers", s.pressKeys("3").text(), "     1   unknown")
}

// The log follows new records, except while it is scrolled back.
func TestLogStaysWhenScrolledBack(t *testing.T) {
	h := sampleHistory(100)
	f := labFrame()
	f.History = h.Snapshot()
	s := newScreen(f, 80, 24).pressKeys("v")
	lastRow := func() string { return strings.Split(s.text(), "\n")[21] }
	more := func(n int) {
		for range n {
			h.Append(model.Record{Position: uint64(101 + h.Snapshot().N), At: testNow, Input: &model.Started{}})
		}
		g := labFrame()
		g.History = h.Snapshot()
		s.setFrame(g)
	}
	if !strings.Contains(lastRow(), " 100 ") {
		t.Fatalf("the last row is %q", lastRow())
	}
	s.pressKeys("pgup")
	back := lastRow()
	more(50)
	if lastRow() != back {
		t.Errorf("scrolled back, the last row became %q from %q", lastRow(), back)
	}
	s.pressKeys("end")
	more(1)
	if !strings.Contains(lastRow(), "started") || s.records.pinned {
		t.Errorf("after end the last row is %q", lastRow())
	}
	// Records that are dropped move a view that was on them.
	s.pressKeys("home")
	more(6000)
	if row := lastRow(); row == back || !strings.Contains(s.text(), "dropped") {
		t.Errorf("the log shows records that are gone: %q", row)
	}
}

// The cursor of the log scrolls only at the edge of the window.
func TestLogCursor(t *testing.T) {
	f := labFrame()
	f.History = sampleHistory(100).Snapshot()
	s := newScreen(f, 80, 24).pressKeys("v")
	s.draw()
	for _, c := range []struct {
		key  string
		at   uint64
		back bool
	}{{"up", 99, true}, {"up", 98, true}, {"down", 99, true}, {"down", 100, false}, {"down", 100, false}, {"home", 1, true}, {"up", 1, true}, {"pgdown", 16, true}, {"end", 100, false}, {"pgup", 85, true}} {
		s.pressKeys(c.key)
		if r, _ := s.records.current(f); r.Position != c.at || s.records.pinned != c.back {
			t.Errorf("after %s the cursor is on %d, scrolled back %v, want %d, %v", c.key, r.Position, s.records.pinned, c.at, c.back)
		}
	}
	empty := newScreen(labFrame(), 80, 24).pressKeys("v", "up", "enter")
	if empty.dialogs.len() != 0 || !strings.Contains(empty.text(), "nothing has happened yet") {
		t.Errorf("an empty log:\n%s", empty.text())
	}
}

func TestATopicWithoutPartitionsOpensItsZnodes(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "broken", "brokers 1\nstart:\n wait idle\n write znode /brokers/topics/broken nonsense\n wait idle\n")
	o.play("2|~TOPIC.*broken|enter|~Topic broken|enter|~/brokers/topics/broken.*topic_id")
}

func TestListsHaveTheFramesOfHome(t *testing.T) {
	f := brokerDownFrame()
	for w, edge := range map[int]string{minWidth: " ", wideScreenWidth - 1: " ", wideScreenWidth: "│ ", 200: "│ "} {
		for page, first := range map[string]string{"Home": "✗", "Topics": "TOPIC", "Partitions": "PARTITION", "Map": "PARTITION",
			"Brokers": "BROKER", "Requests": "BROKER", "Events": "18:", "Entries": "18:"} {
			s := newScreen(f, w, 30).showView(page)
			checkContains(t, page, s.text(), "\n"+edge+first)
			checkContains(t, page+", zoomed", s.pressKeys("z").text(), "\n"+edge+first)
		}
	}
}

func TestShortLogShowsTheSelectedEvent(t *testing.T) {
	s := newScreen(productionFrame(t), 120, 30).showView("Events")
	checkContains(t, "the last event", s.text(), "begin BrokerChange", "enter expands")
	checkContains(t, "the first event", s.pressKeys("home").text(), "begin Startup")
}
