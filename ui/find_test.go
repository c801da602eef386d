package ui

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// Each row: keys, then what the screen must show, and after ! what it must not.
func TestFindingAndGoingBack(t *testing.T) {
	f := brokerDownFrame()
	for _, c := range [][]string{
		{">Partitions|/|'offline|enter", "1 of 6 partitions", "audit-0", "!orders", "!clicks"},
		{">Partitions|/|'isr<3 topic~^or leader:2|enter", "orders-1", "!orders-0"},
		{">Partitions|/|'isr<|enter", "isr< needs a value"},
		{"2|/|'deleting|enter", "clicks", "!orders"},
		{"3|/|'down|enter", "1 of 3 brokers"},
		{">Queue|/|'x|enter", "nothing matches x", "!► clicks"},
		{">Requests|/|'broker:2|enter", " 2  up", "! 1  up"},
		{"5|/|'orders-1@3 bad|enter", "broker 3 went down", "!clicks queued"},
		{"v|/|'topic=audit bad|enter", "audit-0 OnlinePartition -> Offline", "!orders"},
		{">Map|/|'broker=1|enter", "clicks-0   ✓ deleted          ·                  ✗ waiting", "orders-2   ● leader           ○ in sync          ✗ down", "!audit"},
		{"/|'deletion|enter", "1 of 5 findings", "!is offline"},
		{"!", "1 of 6 partitions: offline"},
		{"!|!", "3 of 6 partitions: under-replicated"},
		{"!|!|esc", "partitions: offline"},
		{"!|!|esc|esc", "Needs attention"},
		{"!|>Partitions", "─ 6 partitions, worst first ─"},
		{">Partitions|/|'clicks|enter|!|esc", "filter clicks"},
		{"j|j|enter", "3 of 6 partitions: under-replicated, caused by broker 3"},
		{"j|enter", "Why ─ partition audit-0"},
		{"j|enter|3|w|esc|esc", "Why ─ partition audit-0"},
		{"z", "!Deletion queue"},
		{"z|esc", "Deletion queue"},
		{"4|esc|z|pgdown|pgdown|pgdown|enter", "3 of 6 partitions: OnlinePartition"},
		{"4|z|pgup|pgup|enter", "2 of 6 partitions: with ReplicaDeletionSuccessful in clicks"},
		{"4|esc|z|pgdown|pgdown|pgdown|down|down|enter", "partitions Online → Offline", "audit-0", "!replica "},
		{"5|g|j|enter", "lines: broker 3 went down", "begin BrokerChange"},
		{"5|g|n|enter", "lines: broker 3 went down"},
		{":|'kill|enter", "Kill a broker"},
		{":|'zzzz|enter", "no matches"},
		{"r", "Restart a broker"},
		{"m", "mouse clicks"},
	} {
		text := newScreen(f, 80, 24).pressKeys(strings.Split(c[0], "|")...).text()
		for _, want := range c[1:] {
			if part, absent := strings.CutPrefix(want, "!"); strings.Contains(text, part) == absent {
				t.Errorf("%s: want %q in\n%s", c[0], want, text)
			}
		}
	}
}

func TestWhereTheCursorGoes(t *testing.T) {
	f := brokerDownFrame()
	for keys, want := range map[string]string{
		">Partitions|n": "orders-0", ">Partitions|G|n": "audit-0", "3|n": "3", "2|n": "clicks",
		">Partitions|s|enter": "audit-0", ">Partitions|s|enter|s|enter": "orders-2", ">Partitions|s|j|j|j|enter|s|j|j|j|enter": "orders-1", "2|s|j|enter|G": "orders",
		">Partitions|s|enter|s|enter|n|n|n": "audit-0", ">Partitions|/|'orders-1|enter|esc": "orders-1",
		":|'topic ordrs|enter": "orders", ":|'broker 2|enter": "2", ":|'orders-1@3|enter": "orders-1@3",
		"o|enter": "3", "j|o|enter": "audit-0",
	} {
		if s := newScreen(f, 80, 24).pressKeys(strings.Split(keys, "|")...); s.chosen().Name() != want {
			t.Errorf("%s selects %q, want %q:\n%s", keys, s.chosen().Name(), want, s.text())
		}
	}
}

// A search of a large cluster runs beside the screen, but the next key acts on its result.
func TestAKeyWaitsForTheSearch(t *testing.T) {
	s := newScreen(hugeFrame(), 80, 24)
	s.partitions.requestRedraw = func() {}
	s.pressKeys(">Partitions", "/", "'epoch>1500", "' partition:7", "enter", "down", "enter")
	if want := (model.Subject{Kind: model.PartitionSubject, Topic: "topic-01502", Partition: 7}); !s.showsInspect() || s.chosen() != want {
		t.Errorf("enter gives %v", s.lastCommand())
	}
	checkContains(t, "the list", s.pressKeys("esc").text(), "499 of 200000")
}

// clickOn clicks the first place with that text.
func (s *screen) clickOn(t *testing.T, texts ...string) *screen {
	t.Helper()
	for _, text := range texts {
		before, _, found := strings.Cut(s.text(), text)
		if !found {
			t.Fatalf("no %q in\n%s", text, s.text())
		}
		s.click(canvas.Width(before[strings.LastIndex(before, "\n")+1:]), strings.Count(before, "\n"))
	}
	return s
}

func TestTheMouse(t *testing.T) {
	f := brokerDownFrame()
	for clicks, want := range map[string]string{
		"3 Brokers": "ENDPOINTS", "f start": "─ Fix ─", "3 under-": "partitions: under-replicated", "2 Topics|Partitions|orders-1|orders-1": "[6 Inspect]",
		"2 Topics|Partitions|ISR|ISR": "ISR↓", "audit-0": "─ Partitions ─", "is offline|is offline": "Why ─ partition audit-0",
		"Online": "OnlinePartition: it has a leader", "Online|Online": "partitions: OnlinePartition", "───►[Online": "New → Online: the partition gets its first leader",
		"4 Step|DeletionSuccessful|DeletionSuccessful": "with ReplicaDeletionSuccessful",
	} {
		checkContains(t, clicks, newScreen(f, 80, 26).clickOn(t, strings.Split(clicks, "|")...).text(), want)
	}
	s := newScreen(f, 80, 24).pressKeys(">Partitions")
	s.draw()
	if s.wheel(10, 10, false); s.chosen().Name() != "orders-0" {
		t.Errorf("the wheel goes to %s", s.chosen().Name())
	}
	if s.pressKeys("K").clickOn(t, "3 Brokers"); s.view != &s.partitions {
		t.Error("a click reaches what is behind a dialog")
	}
}

func TestCopy(t *testing.T) {
	f := brokerDownFrame()
	f.Attention.Concerns[0].Fix[0].Remedy = model.Remedy{Do: "move it", Command: "kstate controller move"}
	f.Explanation = &model.Explanation{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 3}, Answer: "It is \x1bdown"}
	for keys, want := range map[string]string{">Partitions|y": "audit-0", ">Partitions|y|j": "audit-0  Offline  no  -1  1  3  3", ">Partitions|y|j|j": "Offline",
		"y|j|j": "kstate controller move --zookeeper 127.0.0.1:42811", "w|y": "It is ␛down"} {
		if got := fmt.Sprint(newScreen(f, 80, 24).pressKeys(strings.Split(keys, "|")...).press(keyPress("enter"))()); got != want {
			t.Errorf("%s copies %q, want %q", keys, got, want)
		}
	}
}

// docs/filters.md lists the fields of each view.
func TestFiltersDocument(t *testing.T) {
	const path, mark = "../docs/filters.md", "<!-- the rest is written by go test ./ui -update -->\n"
	old, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text, _, _ := strings.Cut(string(old), mark)
	text += mark
	for _, tab := range newDashboard(nil, nil, nil).allPages() {
		if v, ok := tab.view.(searchable); ok && tab.name != "Map" {
			text += "\n## " + tab.name + "\n\n| field | meaning |\n|---|---|\n"
			for _, f := range v.fieldHelp() {
				text += "| `" + f[0] + "` | " + f[1] + " |\n"
			}
		}
	}
	checkGoldenFile(t, path, text)
}

func TestQueuesAreSortedAboveTheBatch(t *testing.T) {
	f := labFrame()
	f.Open, f.Channels = nil, []model.Channel{{Broker: 1, Depth: 7, Head: "longer"}, {Broker: 2, Depth: 3, Head: "shorter"}}
	text := newScreen(f, 80, 24).pressKeys(">Requests", "s", "down", "enter", "g").text()
	if !regexp.MustCompile(`(?s)shorter.*longer.*no open request batch`).MatchString(text) {
		t.Error(text)
	}
}
