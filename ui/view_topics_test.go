package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the Topics and Brokers tabs, which the keys 2 and 3 open.

// A partition whose state can't be read doesn't count as leaderless, so its topic would look healthy.
func TestTopicWithUnreadablePartitionHasNote(t *testing.T) {
	cluster := sampleCluster()
	cluster.SetUnseen(model.TP("orders", 0), "NOAUTH")
	f := labFrame()
	f.View = cluster.Freeze()

	s := newScreen(f, 120, 36).pressKeys("2")

	checkContains(t, "Topics", s.text(), "1 partition unreadable")
}

func TestBrokersTabMarksControllerAndHasNoRequestsPageForObserver(t *testing.T) {
	f := observedDeletionFrame()
	f.Controller.ID = 2
	f.Controller.Self = false

	// If kstate were the controller, the second 3 would open its requests.
	s := newScreen(f, 80, 24).pressKeys("3", "3")

	checkContains(t, "after 3 twice", s.text(), "─ Brokers ─", "2   up, controller")
}

func TestTopicIsCalledHealthyOnlyWhileAllReplicasAreUp(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")

	// w explains the selected topic, and K kills a broker.
	o.pressKeys("2", "w")
	o.waitForText("orders is healthy")
	o.pressKeys("K").typeText("3").pressKeys("y")
	o.waitForText("because broker 3 is down")

	// The explanation of a partition ends with a table of replicas, in which broker 3's log dir is unknown.
	o.pressKeys("2", "enter", "w")
	o.waitForText("Evidence")
	o.pressKeys("end")
	o.waitForMatch(`log dir.*\n│ +3 +no +no +unknown `)
}

func TestTopicWithoutPartitionsOpensItsZnodes(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "broken", `brokers 1
start:
 wait idle
 write znode /brokers/topics/broken nonsense
 wait idle
`)

	o.pressKeys("2")
	o.waitForMatch("TOPIC.*broken")
	o.pressKeys("enter")
	o.waitForText("Topic broken")
	o.pressKeys("enter")
	o.waitForMatch("/brokers/topics/broken.*topic_id")
}

func TestTopicColumnsSurviveLongNames(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "production")

	for _, width := range []int{120, 160} {
		o.resize(width, 36)
		o.turnToPage("Topics")
		o.waitForMatch("PARTITIONS  RF  MIN ISR +SIZE  NOTES.*trace-span.v1 +6   1        1  +>=1.0 GB  1 offline")
	}
}

// sampleTopicSizes has a size for each topic of topicSizesFrame but "new". That of "partial" is a lower bound.
var sampleTopicSizes = map[string]model.TopicSize{
	"big":     {Bytes: 12e9, Exact: true},
	"empty":   {Bytes: 0, Exact: true},
	"partial": {Bytes: 900e6, Exact: false},
}

// topicSizesFrame returns a frame with four topics. sizes is nil if the brokers were not queried.
func topicSizesFrame(sizes map[string]model.TopicSize) *model.Frame {
	f := labFrame()
	f.View = viewWithTopicsNamed("big", "empty", "new", "partial")
	f.Attention = &model.Attention{Sizes: sizes}
	return f
}

func viewWithTopicsNamed(names ...string) *model.View {
	cluster := model.NewCluster()
	for _, name := range names {
		addTopic(cluster, name, []int32{1, 2, 3})
	}
	return cluster.Freeze()
}

// sortTopicsBySize chooses SIZE, the sixth entry of the sort menu. Choosing it again reverses the order.
func sortTopicsBySize(s *screen) { s.pressKeys("s", "j", "j", "j", "j", "j", "enter") }

// checkTopicOrder checks the rows of the topic list, whose names are separated by spaces in want.
func checkTopicOrder(t *testing.T, label string, s *screen, want string) {
	t.Helper()
	s.draw()
	if got := strings.Join(s.topics.lastSearch.rows, " "); got != want {
		t.Errorf("%s: got topics %q, want %q", label, got, want)
	}
}

func TestSizeColumnAppearsOnlyWithSizes(t *testing.T) {
	s := newScreen(topicSizesFrame(sampleTopicSizes), 80, 24).showView("Topics")
	checkContains(t, "with sizes", s.text(), "SIZE", " 12.0 GB", " 0 B", ">=900.0 MB")

	s.setFrame(topicSizesFrame(nil))
	checkOmits(t, "without sizes", s.text(), "SIZE")
}

func TestSizeSortsUnknownTopicsLast(t *testing.T) {
	s := newScreen(topicSizesFrame(sampleTopicSizes), 80, 24).showView("Topics")

	sortTopicsBySize(s)
	checkTopicOrder(t, "ascending", s, "empty partial big new")

	sortTopicsBySize(s)
	checkTopicOrder(t, "descending", s, "big partial empty new")

	s.setFrame(topicSizesFrame(nil))
	checkTopicOrder(t, "without sizes", s, "big empty new partial")
}

func TestSizeOrderIsReusedUntilTopicCountChanges(t *testing.T) {
	f := topicSizesFrame(sampleTopicSizes)
	s := newScreen(f, 80, 24).showView("Topics")
	sortTopicsBySize(s)
	s.draw()
	firstSort := s.topics.lastSearch

	// One topic replaces another, and the sizes have not caught up. The old order must still be drawable.
	replaced := *f
	replaced.View = viewWithTopicsNamed("big", "empty", "new", "replacement")
	s.setFrame(&replaced)
	s.draw()
	if s.topics.lastSearch != firstSort {
		t.Error("the list was sorted again for the same sizes, want the old order reused")
	}

	deleted := *f
	deleted.View = viewWithTopicsNamed("big", "empty")
	s.setFrame(&deleted)
	checkTopicOrder(t, "after a deletion", s, "empty big")
}

func TestSizeFilterCountsUnknownTopics(t *testing.T) {
	s := newScreen(topicSizesFrame(sampleTopicSizes), 80, 24).showView("Topics")

	s.pressKeys("/").typeText("size>1GB").pressKeys("enter")
	checkContains(t, "with sizes", s.text(), "1 of 4 topics", "unknown for 2", "12.0 GB")

	s.setFrame(topicSizesFrame(nil))
	checkContains(t, "without sizes", s.text(), "Unknown for 4 topics: no broker has reported a size")
}

// In these labs, 400 records take 40 kB in each replica.

func TestTopicSizeComesFromLiveLabBrokers(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "sizes", `brokers 3
topic orders 1x3
start:
 expect eventually writable orders-0
 produce 400 to orders-0
 wait idle
`)

	// The list and the dialog to delete the topic both show the size.
	o.pressKeys("2")
	o.waitForMatch("orders .* 120.0 kB")
	o.pressKeys("D")
	o.waitForMatch("It will erase 120.0 kB")
	o.pressKeys("esc")

	// After broker 3 is killed, only a lower bound is known.
	o.pressKeys("K", "ctrl+u").typeText("3").pressKeys("y")
	o.waitForMatch(">=80.0 kB")
}

func TestScenarioRecordsAreReplicated(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "records", "brokers 3\ntopic orders assignment 1,2\nrecords 400\nstart:\n wait idle\n")

	o.pressKeys("2")
	o.waitForMatch("orders .* 80.0 kB")
	if got := o.frame.History.Episodes.Len(); got != 1 {
		t.Errorf("got %d recent events, want only the controller's election", got)
	}

	o.sendCommand(model.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{1, 2, 3}})
	o.waitForMatch("orders .* 120.0 kB")
}
