package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/narration"
)

// In each view the footer shows the keys that matter there, and always the way to all others.
func TestFooterByView(t *testing.T) {
	for _, c := range []struct {
		view string
		keys []string // pressed before
		has  []string
	}{
		{"Home", nil, []string{"w why", "← → step", "space continue"}},
		{"Step", nil, []string{"← → step  space continue  enter details  w why"}},
		{"Topics", nil, []string{"enter partitions", "w why", "/ filter"}},
		{"Topics", []string{"/", "'ord", "enter"}, []string{"enter partitions", "esc show all"}},
		{"Partitions", nil, []string{"enter inspect", "/ filter"}},
		{"Brokers", nil, []string{"enter inspect", "w why"}},
		{"Queue", nil, []string{"← → step", "enter step through"}},
		{"Requests", nil, []string{"enter inspect", "w why"}},
		{"Events", nil, []string{"enter expand", "w why", "/ filter"}},
		{"Entries", nil, []string{"enter entry", "w why", "/ filter"}},
		{"Inspect", nil, []string{"enter details", "s step"}},
		{"Why", nil, []string{"esc back", "→ scroll right"}},
	} {
		s := newScreen(pausedFrame(), 80, 24)
		s.showView(c.view)
		checkContains(t, c.view, strings.Split(s.pressKeys(c.keys...).text(), "\n")[23], append(c.has, ": commands  ? help  q quit")...)
	}
}

// A message goes into the status row, and leaves the keys where they are.
func TestAMessageLeavesTheKeys(t *testing.T) {
	s := newScreen(labFrame(), 80, 24)
	keys := strings.Split(s.text(), "\n")[23]
	if rows := strings.Split(s.pressKeys("Y").text(), "\n"); rows[23] != keys || !strings.HasPrefix(rows[22], " RUNNING  Y does nothing here") {
		t.Error(s.text())
	}
}

// A digit opens its view, and pressed again goes from page to page.
func TestTabs(t *testing.T) {
	s := newScreen(labFrame(), 60, 16)
	checkContains(t, "the least width", s.text(), " [1 Home] 2 Topics 3 Brokers 4 Step 5 Log 6 Inspect\n")
	s.resize(80, 24)
	for _, c := range [][2]string{{"─ Topics ─", "2 for Partitions"}, {"─ Partitions ─", "2 for Map"}, {"─ Replica map ─", "[2 Topics]"}, {"─ Topics ─", "[2 Topics]"}} {
		checkContains(t, "2", s.pressKeys("2").text(), c[0], c[1])
	}
	checkContains(t, "an explanation", s.pressKeys("w").text(), "─ Why ─", "[2 Topics]")
}

// Every key in the footer works.
func TestFooterOffersWhatWorks(t *testing.T) {
	for name, f := range sampleFrames() {
		for _, v := range viewNames() {
			s := newScreen(f, 160, 50)
			s.showView(v)
			s.draw()
			for _, b := range s.keys {
				if why := b.disabledReason(s.dashboard); why != "" && b.currentFooterGroup(s.dashboard) != footerHidden {
					t.Errorf("%s, view %s: %s is offered, but %s", name, v, b.Help().Desc, why)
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
	s.setFrame(waits(501, testNow+100+narration.SlowMillis))
	says("RUNNING")
	s.setFrame(waits(501, testNow+100+2*narration.SlowMillis))
	says("WAITING")
	s.setFrame(labFrame())
	says("RUNNING")
	s.setFrame(pausedFrame())
	says("PAUSED")
	s.setFrame(waits(4712, testNow))
	says("WAITING")
	if s.pressKeys("8"); strings.Contains(s.text(), "idle") {
		t.Errorf("the step that was asked for is gone:\n%s", s.text())
	}
}

// Observe mode cannot pause the controller, and does not offer it.
func TestObserveCannotHold(t *testing.T) {
	f := disconnectedFrame()
	f.Notices = nil
	s := newScreen(f, 160, 50)
	if text := s.text(); strings.Contains(text, "space pause") || strings.Contains(text, "RUNNING") || !strings.Contains(text, "\n STALE ") {
		t.Errorf("observe mode looks like a controller of one's own:\n%s", text)
	}
	s.pressKeys("space", "c", "right")
	if len(s.commands) != 0 {
		t.Errorf("commands %v", s.commands)
	}
	f = labFrame()
	f.Run = model.Paused
	s = newScreen(f, 80, 24)
	checkContains(t, "a paused controller without events", s.text(), "PAUSED  idle; will pause when there is work")
	if text := s.pressKeys("F").text(); strings.Contains(text, "running") {
		t.Errorf("the faults of a paused controller:\n%s", text)
	}
}

// The next step keeps what happens and the number of its partition, however long its name is.
func TestTheNextStepIsWhole(t *testing.T) {
	f := pausedFrame()
	f.At.(*model.MoveReplica).Topic = hostileNames[0]
	f.Forecast = &model.Forecast{Step: model.StepBy{Grain: model.EffectGrain}, Records: []model.Record{{Step: f.At}}}
	checkContains(t, "80 columns", newScreen(f, 80, 24).text(), "next: Record that broker 2 deleted replica an.ext", "xx-0\n")
}
