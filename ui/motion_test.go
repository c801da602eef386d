package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// movingScreen has the motion on, and a clock that only film advances.
func movingScreen(f *model.Frame, w, h int, keys ...string) *screen {
	s := newScreen(nil, w, h)
	s.motion = motion{on: true, now: time.UnixMilli(testNow)}
	s.setFrame(f)
	return s.typed(keys...)
}

// film calls shoot for each picture until nothing moves, and returns how long that has taken.
func (s *screen) film(shoot func()) time.Duration {
	began := s.motion.now
	for s.motion.isActive() {
		s.dirty = true
		shoot()
		s.motion.advance(s.motion.now.Add(minRedrawInterval))
	}
	s.dirty = true
	return s.motion.now.Sub(began)
}

// mark is the text of the first mark on the screen, with its column; empty if there is none.
func (s *screen) mark() (text string, x int) {
	s.draw()
	for i, c := range s.canvas.cells {
		if c.style == moving {
			text, x = text+c.text, i%s.w
		} else if text != "" {
			break
		}
	}
	return text, x
}

func TestABurstIsShownInItsOrder(t *testing.T) {
	stage := productionStage(t)
	before := stage.frame()
	after := stage.kill(5).run(nil)
	for _, c := range []struct {
		w, h int
		key  string
	}{{80, 24, "1"}, {80, 24, "4"}, {120, 36, "1"}, {120, 36, "4"}} {
		s := movingScreen(before, c.w, c.h, c.key)
		s.setFrame(after)
		var marks, counts, sentences []string
		columns, allOffline := map[int]bool{}, false
		took := s.film(func() {
			mark, x := s.mark()
			if mark != "" {
				marks, columns[x] = append(marks, mark), true
			}
			allOffline = allOffline || strings.Contains(s.text(), " 98 ▇")
			counts = append(counts, regexp.MustCompile(`[►│] (\d+ ▇)[^│\n]*[├┝╞◄]`).FindStringSubmatch(s.text())[1])
			sentences = append(sentences, regexp.MustCompile(`Last ━  \w+ \w+`).FindString(s.text()))
			if c.key == "1" {
				holds(t, "the header", s.text(), " 2 offline")
			}
		})
		if got := slices.Compact(marks); !slices.Equal(got, []string{"98►", "◄96", "288►"}) || len(columns) < 6 || took > burstTime {
			t.Errorf("%v: the marks %q at %d places, in %s", c, got, len(columns), took)
		}
		if got := slices.Compact(counts); !slices.Equal(got, []string{"494 ▇", "590 ▇"}) || !allOffline {
			t.Errorf("%v: the partitions that are online: %q", c, got)
		}
		if got := slices.Compact(sentences); c.key == "4" && !slices.Equal(got, []string{"Last ━  Took 98", "Last ━  Elected leaders", "Last ━  Took 288"}) {
			t.Errorf("%v: %q", c, got)
		}
		if still := newScreen(after, c.w, c.h).typed(c.key); s.text() != still.text() {
			t.Errorf("%v: at rest, it differs from a screen without motion:\n%s\n%s", c, s.text(), still.text())
		}
	}
}

// However many phases come at once, and while more keep coming, the graphs catch up.
func TestTheMotionNeverFallsFarBehind(t *testing.T) {
	stage := newStage()
	defer stage.engine.Close()
	s := movingScreen(stage.frame(), 80, 24)
	for range 40 {
		stage.kill(2).rest()
		stage.start(2).rest()
		s.setFrame(stage.catchUp().run(nil))
		s.motion.advance(s.motion.now.Add(minRedrawInterval))
	}
	if took := s.film(func() {}); took > burstTime*4/3 {
		t.Errorf("it has taken %s", took)
	}
}

func TestGoingBackTheMarkTravelsBackwards(t *testing.T) {
	t.Parallel()
	o, _ := openScenario(t, "back", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n kill broker 3\n expect eventually isr orders-0 1,2\n wait idle\n")
	o.play("4|space|~Last ━  Took the replica.*PAUSED")
	o.motion = motion{on: true, now: time.UnixMilli(testNow)}
	o.noteMotion()
	o.play("left|~PAST")
	var columns []int
	o.film(func() {
		mark, x := o.mark()
		if mark == "" { // it has arrived
			return
		}
		columns = append(columns, x)
		if mark != "◄1" || !strings.Contains(o.text(), "│ 2 ●● ") {
			t.Errorf("the mark is %q:\n%s", mark, o.text())
		}
	})
	if len(columns) < 4 || columns[0] <= columns[len(columns)-1] {
		t.Errorf("its columns are %v", columns)
	}
	holds(t, "at its end", o.text(), "│ 3 ●●● ")
}

// An observer sees the result in the znodes first. The boxes must not show it, and then jump back for the marks.
func TestAnObserversCountsWaitForTheSteps(t *testing.T) {
	stage := ordersStage([]int32{3, 1, 2})
	defer stage.engine.Close()
	before := stage.frame()
	seen := *stage.kill(3).run(nil)
	seen.History = before.History
	for _, f := range []*model.Frame{before, &seen} {
		f.Mode, f.Following = model.ObserveMode, &model.Following{On: true}
	}
	s := movingScreen(before, 120, 36)
	s.setFrame(&seen)
	holds(t, "before the steps", s.text(), " 3 ●●● ")
	if took := s.film(func() {}); took > inferenceTime+minRedrawInterval {
		t.Errorf("it has waited %s", took)
	}
	holds(t, "if none come", s.text(), " 2 ●● ")
}

func TestTheScreenHasAClockOnlyWhileSomethingMoves(t *testing.T) {
	stage := ordersStage([]int32{3, 1, 2})
	defer stage.engine.Close()
	before := stage.frame()
	after := stage.kill(3).run(nil)
	for _, c := range []struct {
		options Options
		key     string
		ticks   bool
	}{{Options{}, "1", true}, {Options{NoMotion: true}, "1", false}, {Options{}, "2", false}} {
		c.options.Do = func(model.Command) {}
		p := newProgram(t.Context(), c.options, nil)
		p.resize(80, 24)
		p.Update(frameMsg(*before))
		p.press(keyPress(c.key))
		p.Update(frameMsg(*before))
		if p.motionScheduled {
			t.Errorf("%+v: an idle screen has a clock", c)
		}
		p.Update(frameMsg(*after))
		if p.motionScheduled != c.ticks {
			t.Errorf("%+v: it has a clock: %t", c, p.motionScheduled)
		}
		p.motion.stop()
		if _, cmd := p.Update(motionMsg{}); cmd != nil {
			t.Errorf("%+v: the clock goes on", c)
		}
	}
}

// Before the election, a broker's death has more findings than a small screen has rows.
func TestFindingsLeaveRoomForABurst(t *testing.T) {
	stage := productionStage(t)
	s := movingScreen(stage.frame(), 80, 24)
	s.setFrame(stage.kill(5).atElection().frame())
	if mark, _ := s.mark(); mark != "98►" {
		t.Errorf("the mark is %q:\n%s", mark, s.text())
	}
}
