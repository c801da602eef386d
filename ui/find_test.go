package ui

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the ways to find something: filtering, sorting, following a row, and going back.
//
// Most use brokerDownFrame, in which broker 3 is down. As a result, audit-0 is offline, the three
// partitions of orders are under-replicated, and the deletion of clicks is blocked. docs/keys.md lists the
// keys.

func TestFilterNarrowsEachView(t *testing.T) {
	f := brokerDownFrame()
	tests := []struct {
		page, filter   string
		want, unwanted []string
	}{
		{
			page:     "Partitions",
			filter:   "offline",
			want:     []string{"1 of 6 partitions", "audit-0"},
			unwanted: []string{"orders", "clicks"},
		},
		{
			page:     "Partitions",
			filter:   "isr<3 topic~^or leader:2",
			want:     []string{"orders-1"},
			unwanted: []string{"orders-0"},
		},
		{
			page:   "Partitions",
			filter: "isr<",
			want:   []string{"isr< needs a value"},
		},
		{
			page:     "Topics",
			filter:   "deleting",
			want:     []string{"clicks"},
			unwanted: []string{"orders"},
		},
		{
			page:   "Brokers",
			filter: "down",
			want:   []string{"1 of 3 brokers"},
		},
		{
			page:     "Queue",
			filter:   "x",
			want:     []string{"nothing matches x"},
			unwanted: []string{"► clicks"},
		},
		{
			page:     "Requests",
			filter:   "broker:2",
			want:     []string{" 2  up"},
			unwanted: []string{" 1  up"},
		},
		{
			page:     "Events",
			filter:   "orders-1@3 bad",
			want:     []string{"broker 3 went down"},
			unwanted: []string{"clicks queued"},
		},
		{
			page:     "Entries",
			filter:   "topic=audit bad",
			want:     []string{"audit-0 OnlinePartition -> Offline"},
			unwanted: []string{"orders"},
		},
		{
			page:   "Map",
			filter: "broker=1",
			want: []string{
				"clicks-0   ✓ deleted          ·                  ✗ waiting",
				"orders-2   ● leader           ○ in sync          ✗ down",
			},
			unwanted: []string{"audit"},
		},
		{
			page:     "Home",
			filter:   "deletion",
			want:     []string{"1 of 5 findings"},
			unwanted: []string{"is offline"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.page+"/"+tt.filter, func(t *testing.T) {
			s := newScreen(f, 80, 24).openPage(tt.page).pressKeys("/").typeText(tt.filter).pressKeys("enter")

			checkContains(t, "the view", s.text(), tt.want...)
			checkOmits(t, "the view", s.text(), tt.unwanted...)
		})
	}
}

func TestKeysLeadToViewAndBack(t *testing.T) {
	f := brokerDownFrame()
	tests := []struct {
		name string
		keys keystrokes
		want string
	}{
		// The key ! lists one kind of problem after another.
		{"first kind of problem", keystrokes{"!"}, "1 of 6 partitions: offline"},
		{"second kind of problem", keystrokes{"!", "!"}, "3 of 6 partitions: under-replicated"},
		{"back to the first kind", keystrokes{"!", "!", "esc"}, "partitions: offline"},
		{"back to Home", keystrokes{"!", "!", "esc", "esc"}, "Needs attention"},
		{"page key shows all rows again", keystrokes{"!", toPage("Partitions")}, "─ 6 partitions, worst first ─"},
		{
			name: "going back restores the filter",
			keys: keystrokes{toPage("Partitions"), "/", typing("clicks"), "enter", "!", "esc"},
			want: "filter clicks",
		},

		// On Home, j selects the next finding, and enter opens it.
		{
			name: "finding of several partitions",
			keys: keystrokes{"j", "j", "enter"},
			want: "3 of 6 partitions: under-replicated, caused by broker 3",
		},
		{"finding of one partition", keystrokes{"j", "enter"}, "Why ─ partition audit-0"},
		{
			name: "back to an earlier explanation",
			keys: keystrokes{"j", "enter", toPage("Brokers"), "w", "esc", "esc"},
			want: "Why ─ partition audit-0",
		},

		{"next event with a problem", keystrokes{toPage("Events"), "g", "n", "enter"}, "lines: broker 3 went down"},
		{"palette command", keystrokes{":", typing("kill"), "enter"}, "Kill a broker"},
		{"palette without a match", keystrokes{":", typing("zzzz"), "enter"}, "no matches"},
		{"restart key", keystrokes{"r"}, "Restart a broker"},
		{"mouse key", keystrokes{"m"}, "mouse clicks"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(f, 80, 24).perform(tt.keys...)
			checkContains(t, "the screen", s.text(), tt.want)
		})
	}

	t.Run("entries of an event", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Events").pressKeys("g", "j", "enter")
		checkContains(t, "the entries", s.text(), "lines: broker 3 went down", "begin BrokerChange")
	})

	t.Run("zoom", func(t *testing.T) {
		s := newScreen(f, 80, 24)
		checkOmits(t, "zoomed in", s.pressKeys("z").text(), "Deletion queue")
		checkContains(t, "zoomed out", s.pressKeys("esc").text(), "Deletion queue")
	})
}

// In the zoomed Step view, pgup and pgdown select a state, and down selects the edges that leave it.
func TestGraphItemListsItsPartitions(t *testing.T) {
	f := brokerDownFrame()
	selectOnlinePartition := func() *screen {
		// The view follows the deletion of clicks, until esc makes it show the whole cluster.
		return newScreen(f, 80, 24).openPage("Step").pressKeys("esc", "z", "pgdown", "pgdown", "pgdown")
	}

	t.Run("partition state", func(t *testing.T) {
		s := selectOnlinePartition().pressKeys("enter")
		checkContains(t, "the list", s.text(), "3 of 6 partitions: OnlinePartition")
	})

	t.Run("partition edge", func(t *testing.T) {
		s := selectOnlinePartition().pressKeys("down", "down", "enter")
		checkContains(t, "the list", s.text(), "partitions Online → Offline", "audit-0")
		checkOmits(t, "the list", s.text(), "replica ")
	})

	t.Run("replica state in the followed topic", func(t *testing.T) {
		s := newScreen(f, 80, 24).openPage("Step").pressKeys("z", "pgup", "pgup", "enter")
		checkContains(t, "the list", s.text(), "2 of 6 partitions: with ReplicaDeletionSuccessful in clicks")
	})
}

func TestKeysSelectRow(t *testing.T) {
	f := brokerDownFrame()

	// The key s opens a menu of the columns. Sorting by the same column again reverses the order.
	sortByName := keystrokes{"s", "enter"}
	sortByLeader := keystrokes{"s", "j", "j", "j", "enter"}
	partitions := keystrokes{toPage("Partitions")}
	tests := []struct {
		name string
		keys keystrokes
		want string
	}{
		{"next partition with a problem", keystrokes{toPage("Partitions"), "n"}, "orders-0"},
		{"next problem wraps around", keystrokes{toPage("Partitions"), "G", "n"}, "audit-0"},
		{"next broker with a problem", keystrokes{toPage("Brokers"), "n"}, "3"},
		{"next topic with a problem", keystrokes{toPage("Topics"), "n"}, "clicks"},

		{"sorted by name", slices.Concat(partitions, sortByName), "audit-0"},
		{"reversed by name", slices.Concat(partitions, sortByName, sortByName), "orders-2"},
		{"reversed by leader", slices.Concat(partitions, sortByLeader, sortByLeader), "orders-1"},
		{
			name: "next problem in a reversed list",
			keys: slices.Concat(partitions, sortByName, sortByName, keystrokes{"n", "n", "n"}),
			want: "audit-0",
		},
		{"last topic by partition count", keystrokes{toPage("Topics"), "s", "j", "enter", "G"}, "orders"},

		{
			name: "clearing a filter keeps the row",
			keys: keystrokes{toPage("Partitions"), "/", typing("orders-1"), "enter", "esc"},
			want: "orders-1",
		},

		{"misspelled topic in the palette", keystrokes{":", typing("topic ordrs"), "enter"}, "orders"},
		{"broker in the palette", keystrokes{":", typing("broker 2"), "enter"}, "2"},
		{"replica in the palette", keystrokes{":", typing("orders-1@3"), "enter"}, "orders-1@3"},

		{"name in the first finding", keystrokes{"o", "enter"}, "3"},
		{"name in the second finding", keystrokes{"j", "o", "enter"}, "audit-0"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(f, 80, 24).perform(tt.keys...)

			if got := s.chosen().Name(); got != tt.want {
				t.Errorf("%v selected %q, want %q:\n%s", tt.keys, got, tt.want, s.text())
			}
		})
	}
}

// A large cluster is searched in the background, but the next key must act on the result.
func TestKeyWaitsForBackgroundSearch(t *testing.T) {
	s := newScreen(hugeFrame(), 80, 24) // each topic's number is also its leader epoch
	s.partitions.requestRedraw = func() {}

	s.openPage("Partitions").pressKeys("/").typeText("epoch>1500").typeText(" partition:7").pressKeys("enter")
	s.pressKeys("down", "enter") // inspect the second match

	if !s.showsInspect() {
		t.Errorf("got the view %s, want Inspect", s.viewName(s.view))
	}
	want := model.Subject{Kind: model.PartitionSubject, Topic: "topic-01502", Partition: 7}
	if got := s.chosen(); got != want {
		t.Errorf("got the subject %v, want %v", got, want)
	}
	checkContains(t, "back in the list", s.pressKeys("esc").text(), "499 of 200000")
}

func TestSortingRequestQueuesKeepsBatchBelowThem(t *testing.T) {
	f := labFrame()
	f.Open = nil
	f.Channels = []model.Channel{{Broker: 1, Depth: 7, Head: "longer"}, {Broker: 2, Depth: 3, Head: "shorter"}}
	s := newScreen(f, 80, 24).openPage("Requests")

	s.pressKeys("s", "down", "enter", "g") // sort by the number of queued requests

	want := regexp.MustCompile(`(?s)shorter.*longer.*no open request batch`)
	if !want.MatchString(s.text()) {
		t.Errorf("want a match for %s in:\n%s", want, s.text())
	}
}

// TestFiltersDocument checks that docs/filters.md lists the fields of each view.
func TestFiltersDocument(t *testing.T) {
	const (
		path   = "../docs/filters.md"
		marker = "<!-- the rest is written by go test ./ui -update -->\n"
	)
	current, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	handwritten, _, _ := strings.Cut(string(current), marker)

	var doc strings.Builder
	doc.WriteString(handwritten + marker)
	for _, page := range newDashboard(nil, nil, nil).allPages() {
		view, ok := page.view.(searchable)
		if !ok || page.name == "Map" { // the map has the same fields as Partitions
			continue
		}
		fmt.Fprintf(&doc, "\n## %s\n\n| field | meaning |\n|---|---|\n", page.name)
		for _, field := range view.fieldHelp() {
			name, meaning := field[0], field[1]
			fmt.Fprintf(&doc, "| `%s` | %s |\n", name, meaning)
		}
	}
	checkGoldenFile(t, path, doc.String())
}
