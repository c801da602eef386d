package ui

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
)

// These tests cover the order, scrolling and filtering of the lists of topics, partitions and brokers.

func TestPartitionsAreSortedWorstFirst(t *testing.T) {
	cluster := newProductionCluster(t)
	f := cluster.killBroker(5).frameWhenIdle()
	ranking := facts.RankPartitions(f)

	rows := mustListPartitions(t, f, ranking)
	var conditions []string
	for _, tp := range rows {
		row := facts.PartitionRowOf(f, tp)
		condition := facts.ServiceText(row) // whether the partition serves clients
		if panes.PartitionStyle(row) == warn {
			condition = "under-replicated"
		}
		conditions = append(conditions, condition)
	}
	want := []string{"no", "no acks=all", "under-replicated", "yes"}
	if got := slices.Compact(conditions); !slices.Equal(got, want) {
		t.Errorf("got the groups %q, want %q", got, want)
	}

	// A ranking keeps its order when the cluster changes.
	secondFailure := cluster.killBroker(1).frameWhenIdle()
	if got := mustListPartitions(t, secondFailure, ranking); !slices.Equal(got, rows) {
		t.Errorf("after a second failure: got %v, want the same order as before, %v", got, rows)
	}

	// The list stays complete during a deletion, and even if the ranking knows none of the topics.
	deleting := cluster.deleteTopic(cartTopic).frameWhenIdle()
	mustListPartitions(t, deleting, facts.RankPartitions(deleting))
	mustListPartitions(t, hugeFrame(), ranking)
}

// mustListPartitions returns the rows of the partition list. It checks that they are complete and sorted,
// and that scrolling down, scrolling up and searching all see the same rows.
func mustListPartitions(t *testing.T, f *model.Frame, ranking *facts.PartitionRanking) []model.TopicPartition {
	t.Helper()
	source := facts.PartitionSource{View: f.View, Ranking: ranking}

	var forwards, backwards, searched []model.TopicPartition
	for tp, ok := source.First(); ok; tp, ok = source.After(tp) {
		forwards = append(forwards, tp)
	}
	for tp, ok := source.Last(); ok; tp, ok = source.Before(tp) {
		backwards = append(backwards, tp)
	}
	slices.Reverse(backwards)
	for tp := range facts.AllPartitions(f, ranking) {
		searched = append(searched, tp)
	}

	if !slices.Equal(backwards, forwards) {
		t.Fatalf("scrolling up: got %v, want %v", backwards, forwards)
	}
	if !slices.Equal(searched, forwards) {
		t.Fatalf("searching: got %v, want %v", searched, forwards)
	}
	if got, want := len(forwards), f.View.PartitionCount(); got != want {
		t.Fatalf("got %d rows, want %d", got, want)
	}
	if !slices.IsSortedFunc(forwards, source.Compare) {
		t.Fatalf("got %v, want sorted rows", forwards)
	}
	return forwards
}

func TestPartitionListScrollsThroughHugeCluster(t *testing.T) {
	source := facts.PartitionSource{View: hugeFrame().View} // 2,000 topics of 100 partitions
	partitions := &partitionList{}
	checkWindow := func(label string, want ...string) {
		t.Helper()
		var got []string
		for _, tp := range partitions.rows(source, len(want)) {
			got = append(got, tp.String())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got rows %v, want %v", label, got, want)
		}
	}

	checkWindow("at the start", "topic-00000-0", "topic-00000-1", "topic-00000-2")

	partitions.list.move(source, canvas.MoveEnd)
	checkWindow("at the end", "topic-01999-97", "topic-01999-98", "topic-01999-99")

	partitions.list.move(source, canvas.MovePageUp)
	checkWindow("a page up", "topic-01999-96", "topic-01999-97", "topic-01999-98")
	if got, want := partitions.cursor, model.TP("topic-01999", 96); got != want {
		t.Errorf("a page up: got cursor %s, want %s", got, want)
	}

	partitions.choose(model.TP("topic-01000", 99))
	partitions.list.move(source, canvas.MoveDown)
	checkWindow("down into the next topic", "topic-01001-0", "topic-01001-1")
	if got, want := partitions.cursor, model.TP("topic-01001", 0); got != want {
		t.Errorf("down into the next topic: got cursor %s, want %s", got, want)
	}
}

func TestListCursorMovesToNeighbourOfDeletedRow(t *testing.T) {
	const height = 2
	cluster := sampleCluster() // clicks, orders and unclean
	topics := &topicList{}
	drawRows := func() []string { return topics.rows(facts.TopicSource{View: cluster.Freeze()}, height) }

	// Select orders.
	topics.list.move(facts.TopicSource{View: cluster.Freeze()}, canvas.MoveDown)
	drawRows()

	// The next row takes over. A new row above the window doesn't scroll it.
	addTopic(cluster, "aaa", []int32{1})
	cluster.DropTopic("orders")
	if got, want := drawRows(), []string{"clicks", "unclean"}; !slices.Equal(got, want) {
		t.Errorf("without orders: got rows %v, want %v", got, want)
	}
	if got, want := topics.cursor, "unclean"; got != want {
		t.Errorf("without orders: got cursor %s, want %s", got, want)
	}

	// At the end of the list, the previous row takes over.
	cluster.DropTopic("unclean")
	if got := drawRows(); len(got) != height {
		t.Errorf("without the last topic: got rows %v, want %d", got, height)
	}
	if got, want := topics.cursor, "clicks"; got != want {
		t.Errorf("without the last topic: got cursor %s, want %s", got, want)
	}

	cluster.DropTopic("aaa")
	cluster.DropTopic("clicks")
	if got := drawRows(); len(got) != 0 {
		t.Errorf("without topics: got rows %v, want none", got)
	}
}

func TestFilterNarrowsList(t *testing.T) {
	s := newScreen(labFrame(), 80, 24)

	s.openPage("Partitions").pressKeys("/").typeText("ord").pressKeys("enter")
	checkContains(t, "filtered partitions", s.text(), "orders-2", "filter ord")
	checkOmits(t, "filtered partitions", s.text(), "clicks-0")

	s.pressKeys("/").typeText("x")
	checkContains(t, "without a match", s.text(), "nothing matches ordx")

	s.pressKeys("esc")
	checkContains(t, "after esc", s.text(), "clicks-0")

	s.pressKeys("3", "/").typeText("9092").pressKeys("enter")
	checkContains(t, "filtered brokers", s.text(), ":9092")
	checkOmits(t, "filtered brokers", s.text(), ":9091")
}

func TestPasteFillsListFilter(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).openPage("Topics").pressKeys("/")

	s.paste("ord")
	s.draw()

	if got, want := s.topics.query, "ord"; got != want {
		t.Errorf("got filter %q, want %q", got, want)
	}
}

func TestFirstRowOfListFollowsNewFrame(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("3")
	s.draw()

	f := labFrame()
	f.Brokers[0].State = model.BrokerDown
	s.setFrame(f)

	checkContains(t, "broker 1 went down", s.text(), "     1   down")
}

// After a migration to KRaft, ZooKeeper no longer has the state of brokers and partitions. They must
// not look as if they were down.
func TestListsShowUnknownStateAfterKRaftMigration(t *testing.T) {
	cluster := model.NewCluster()
	addTopic(cluster, "orders", []int32{1})
	cluster.KRaft = true
	cluster.PutPartitionState(model.TP("orders", 0), model.NoPartitionState)
	f := disconnectedFrame()
	f.View = cluster.Freeze()
	f.Brokers = []model.BrokerStatus{cluster.BrokerStatus(1)}

	checkContains(t, "Home", newScreen(f, 160, 50).text(), "Partitions 1 unknown")
	s := newScreen(f, 80, 24)
	checkContains(t, "Partitions", s.openPage("Partitions").text(), "orders-0", "unknown")
	checkContains(t, "Brokers", s.pressKeys("3").text(), "     1   unknown")
}

func TestListsHaveBordersOnlyOnWideScreens(t *testing.T) {
	const noBorder, border = " ", "│ "
	screens := []struct {
		width        int
		wantLeftEdge string
	}{
		{minWidth, noBorder},
		{wideScreenWidth - 1, noBorder},
		{wideScreenWidth, border},
		{200, border},
	}
	firstTextByPage := map[string]string{
		"Home":       "✗",
		"Topics":     "TOPIC",
		"Partitions": "PARTITION",
		"Map":        "PARTITION",
		"Brokers":    "BROKER",
		"Requests":   "BROKER",
		"Events":     "18:", // a time of day
		"Entries":    "18:",
	}

	f := brokerDownFrame()
	for _, tt := range screens {
		for page, firstText := range firstTextByPage {
			want := "\n" + tt.wantLeftEdge + firstText
			s := newScreen(f, tt.width, 30).showView(page)
			checkContains(t, page, s.text(), want)
			checkContains(t, page+", zoomed", s.pressKeys("z").text(), want)
		}
	}
}
