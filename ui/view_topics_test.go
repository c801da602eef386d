package ui

import (
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/model"
)

// The column LEADERLESS does not count such a partition, so its topic would look well.
func TestATopicWithAnUnreadStateHasANote(t *testing.T) {
	c := sampleCluster()
	c.SetUnseen(model.TP("orders", 0), "NOAUTH")
	f := labFrame()
	f.View = c.Freeze()
	checkContains(t, "the topics", newScreen(f, 120, 36).pressKeys("2").text(), "1 partition unreadable")
}

func TestBrokersBesideKafkasController(t *testing.T) {
	f := observedDeletionFrame()
	f.Controller.ID = 2
	f.Controller.Self = false
	checkContains(t, "3 twice", newScreen(f, 80, 24).pressKeys("3", "3").text(), "─ Brokers ─", "2   up, controller")
}

func TestATopicIsHealthyOnlyIfNothingIsWrong(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")
	o.play("2|w|~orders is healthy|K|'3|y|~because broker 3 is down")
	o.play(`2|enter|w|~Evidence|end|~log dir.*\n│ +3 +no +no +unknown `)
}

// sizedFrame has a topic for each kind of size. Without sizes, the brokers were not queried.
func sizedFrame(sizes map[string]model.TopicSize) *model.Frame {
	c := model.NewCluster()
	for _, name := range []string{"big", "empty", "new", "partial"} {
		addTopic(c, name, []int32{1, 2, 3})
	}
	f := labFrame()
	f.View = c.Freeze()
	f.Attention = &model.Attention{Sizes: sizes}
	return f
}

var sampleSizes = map[string]model.TopicSize{"big": {Bytes: 12e9, Exact: true}, "empty": {Exact: true}, "partial": {Bytes: 900e6}}

func topicOrder(s *screen) string {
	s.draw()
	return strings.Join(s.topics.lastSearch.rows, " ")
}

func sortBySize(s *screen) { s.pressKeys("s", "j", "j", "j", "j", "j", "enter") }

func TestSizeColumnAppearsOnlyWithSizes(t *testing.T) {
	s := newScreen(sizedFrame(sampleSizes), 80, 24).showView("Topics")
	checkContains(t, "the topics", s.text(), "SIZE", " 12.0 GB", " 0 B", ">=900.0 MB")
	s.setFrame(sizedFrame(nil))
	if strings.Contains(s.text(), "SIZE") {
		t.Errorf("the column has stayed:\n%s", s.text())
	}
}

func TestSizeSortsUnknownTopicsLast(t *testing.T) {
	s := newScreen(sizedFrame(sampleSizes), 80, 24).showView("Topics")
	for _, want := range []string{"empty partial big new", "big partial empty new"} {
		sortBySize(s)
		if got := topicOrder(s); got != want {
			t.Errorf("the order is %s, want %s", got, want)
		}
	}
	s.setFrame(sizedFrame(nil))
	if got := topicOrder(s); got != "big empty new partial" {
		t.Errorf("without sizes, the order is %s", got)
	}
}

func TestSizeOrderIsReusedUntilTheTopicsChange(t *testing.T) {
	f := sizedFrame(sampleSizes)
	s := newScreen(f, 80, 24).showView("Topics")
	sortBySize(s)
	s.draw()
	sorted := s.topics.lastSearch
	show := func(topics ...string) string {
		c := model.NewCluster()
		for _, name := range topics {
			addTopic(c, name, []int32{1})
		}
		next := *f
		next.View = c.Freeze()
		s.setFrame(&next)
		return topicOrder(s)
	}
	show("big", "empty", "new", "replacement") // the findings have not caught up, and the list must still be drawn
	if s.topics.lastSearch != sorted {
		t.Error("a frame with the same findings was sorted again")
	}
	if got := show("big", "empty"); got != "empty big" {
		t.Errorf("after a deletion, the order is %s", got)
	}
}

func TestSizeFilterCountsUnknownTopics(t *testing.T) {
	s := newScreen(sizedFrame(sampleSizes), 80, 24).showView("Topics").pressKeys("/", "'size>1GB", "enter")
	checkContains(t, "the topics", s.text(), "1 of 4 topics", "unknown for 2", "12.0 GB")
	s.setFrame(sizedFrame(nil))
	checkContains(t, "the topics without sizes", s.text(), "Unknown for 4 topics: no broker has reported a size")
}

func TestSizeFollowsTheLab(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "sizes", "brokers 3\ntopic orders 1x3\nstart:\n expect eventually writable orders-0\n produce 400 to orders-0\n wait idle\n")
	o.play(`2|~orders .* 120.0 kB|D|~It will erase 120.0 kB|esc|K|ctrl+u|'3|y|~>=80.0 kB`)
}

func TestScenarioRecordsAreReplicated(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "records", "brokers 3\ntopic orders assignment 1,2\nrecords 400\nstart:\n wait idle\n")

	o.play(`2|~orders .* 80.0 kB`)
	if got := o.frame.History.Episodes.Len(); got != 1 {
		t.Errorf("got %d recent events, want only the controller's election", got)
	}

	o.sendCommand(model.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{1, 2, 3}})
	o.play(`~orders .* 120.0 kB`)
}

func TestTopicColumnsSurviveLongNames(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("production")
	o, _ := startScenario(t, "production", text)

	for _, w := range []int{120, 160} {
		o.resize(w, 36)
		o.turnToPage("Topics")
		o.play(`~PARTITIONS  RF  MIN ISR +SIZE  NOTES.*trace-span.v1 +6   1        1  +>=1.0 GB  1 offline`)
	}
}
