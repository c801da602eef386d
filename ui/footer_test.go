package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// In each view the footer shows the keys that matter there, and those that step a paused
// controller.
func TestFooterByView(t *testing.T) {
	for _, c := range []struct {
		view string
		keys []string // pressed before
		has  []string
	}{
		{"Step", nil, []string{"enter next step", "w why", "space continue", "e p t i step"}},
		{"Topics", nil, []string{"enter inspect", "w why", "/ filter", "space continue", "e p t i step"}},
		{"Topics", []string{"/", "'ord", "enter"}, []string{"enter inspect", "esc show all", "space continue"}},
		{"Partitions", nil, []string{"enter inspect", "/ filter", "e p t i step"}},
		{"Brokers", nil, []string{"enter inspect", "space continue", "e p t i step"}},
		{"Queue", []string{"down"}, []string{"enter inspect", "e p t i step"}},
		{"Requests", nil, []string{"enter inspect", "w why", "e p t i step"}},
		{"Events", nil, []string{"enter unfold", "w why", "/ filter", "e p t i step"}},
		{"Records", nil, []string{"enter record", "w why", "/ filter", "e p t i step"}},
		{"Inspector", nil, []string{"esc back", "→ sideways", "e p t i step"}},
	} {
		s := newScreen(paused(), 80, 24)
		s.at(c.view)
		row := strings.Split(s.typed(c.keys...).text(), "\n")[23]
		for _, want := range append(c.has, "? help  q quit") {
			if !strings.Contains(row, want) {
				t.Errorf("view %s after %v: the last row lacks %q: %q", c.view, c.keys, want, row)
			}
		}
	}
}

// The footer always has w where it explains something, 8 where the inspector has a subject, and
// on a wide screen F.
func TestFooterNamesWhatMatters(t *testing.T) {
	for name, f := range map[string]*model.Frame{"running": labFrame(), "paused": paused(), "observed": besideFrame()} {
		for _, w := range []int{80, 160} {
			for _, v := range viewNames() {
				s := newScreen(f, w, 24)
				s.inspector.choose(ordersOne)
				s.at(v)
				row := strings.Split(s.text(), "\n")[23]
				want := []string{"w why"}
				if v == "Inspector" && (w == 160 || name == "running") {
					want = append(want, "8 controller")
				}
				if full := v == "Topics" || v == "Partitions" || v == "Brokers"; w == 160 && name != "observed" && !full {
					want = append(want, "F fault")
				}
				for _, k := range want {
					if !strings.Contains(row, k) {
						t.Errorf("%s, %d columns, view %s: the last row lacks %q: %q", name, w, v, k, row)
					}
				}
			}
		}
	}
	s := newScreen(paused(), 160, 24).typed("8")
	if row := strings.Split(s.text(), "\n")[23]; strings.Contains(row, "8 controller") {
		t.Errorf("the controller is shown, and offered: %q", row)
	}
}

// A digit opens its view, and pressed again goes from page to page.
func TestTabs(t *testing.T) {
	s := newScreen(labFrame(), 60, 16)
	holds(t, "the least width", s.text(), " kstate  [1 Home] 2 Topics 3 Brokers 4 Step 5 Log\n")
	s.resize(80, 24)
	for _, c := range [][2]string{{"─ Topics ─", "2 again: partitions, map"}, {"─ Partitions ─", "2 again: map, topics"}, {"─ Replica map ─", "[2 Topics]"}, {"─ Topics ─", "[2 Topics]"}} {
		holds(t, "2", s.typed("2").text(), c[0], c[1])
	}
	holds(t, "the inspector", s.typed("enter").text(), "─ Inspector ─", "[2 Topics]")
}

// Every key in the footer works.
func TestFooterOffersWhatWorks(t *testing.T) {
	for name, f := range scenes() {
		for _, v := range viewNames() {
			s := newScreen(f, 160, 50)
			s.at(v)
			s.draw()
			for _, h := range inFooter(s.ranked(), 130) {
				if len(strings.Fields(h.Key)) > 1 {
					continue
				}
				i := slices.IndexFunc(s.keys, func(b binding) bool { return shownKey(b.Keys()[0]) == h.Key })
				if why := s.keys[i].why(s.dashboard); why != "" {
					t.Errorf("%s, view %s: %s %s is offered, but %s", name, v, h.Key, h.Desc, why)
				}
			}
		}
	}
}

// While the controller runs, the screen says WAITING only if a call takes long. After a step it
// says so at once.
func TestWaiting(t *testing.T) {
	waits := func(position uint64, now int64) *model.Frame {
		f := offlineFrame()
		f.Position, f.Now = position, now
		return f
	}
	s := newScreen(labFrame(), 80, 24)
	says := func(word string) {
		t.Helper()
		if row := strings.Split(s.text(), "\n")[22]; !strings.HasPrefix(row, " "+word+" ") {
			t.Errorf("want %s: %q", word, row)
		}
	}
	s.setFrame(waits(500, testNow+100))
	says("RUNNING")
	s.setFrame(waits(501, testNow+100+slowMillis))
	says("RUNNING")
	s.setFrame(waits(501, testNow+100+2*slowMillis))
	says("WAITING")
	s.setFrame(labFrame())
	says("RUNNING")
	s.setFrame(paused())
	says("PAUSED")
	s.setFrame(waits(4712, testNow))
	says("WAITING")
	if s.typed("8"); !strings.Contains(s.text(), "Next step") {
		t.Errorf("the step that was asked for is gone:\n%s", s.text())
	}
}

// Observe mode cannot pause the controller, and does not offer it.
func TestObserveCannotHold(t *testing.T) {
	f := disconnectedFrame()
	f.Notices = nil
	s := newScreen(f, 160, 50)
	if text := s.text(); strings.Contains(text, "space pause") || strings.Contains(text, "RUNNING") || !strings.Contains(text, "FOLLOWS") {
		t.Errorf("observe mode looks like a controller of one's own:\n%s", text)
	}
	s.typed("space", "c", "e", "t")
	if len(s.commands) != 0 {
		t.Errorf("commands %v", s.commands)
	}
	f = labFrame()
	f.Run = model.Paused
	s = newScreen(f, 80, 24)
	holds(t, "a paused controller without events", s.text(), "PAUSED  idle; will pause when there is work")
	if text := s.typed("F").text(); strings.Contains(text, "running") {
		t.Errorf("the faults of a paused controller:\n%s", text)
	}
}

// The next step keeps its states and the number of its partition, however long its name is.
func TestTheNextStepIsWhole(t *testing.T) {
	f := paused()
	f.At.(*model.MoveReplica).Topic = oddNames[0]
	holds(t, "80 columns", newScreen(f, 80, 24).text(), "next: an.extremely", "x-0@2 DeletionStarted → DeletionSuccessful\n")
}
