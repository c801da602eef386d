package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// mark is the text of the first mark on the screen, with its column; empty if there is none.
func (s *screen) mark() (text string, x int) {
	s.draw()
	for i, c := range cellsOf(&s.canvas) {
		if c.Style == moving {
			text, x = text+c.Text, i%s.w
		} else if text != "" {
			break
		}
	}
	return text, x
}

// The marks of a broker's death travel in their order. The counts are those of the cluster from the first picture on.
func TestABurstIsShownInItsOrder(t *testing.T) {
	stage := newProductionCluster(t)
	before := stage.frame()
	after := stage.killBroker(5).frameWhenIdle()
	for _, c := range []struct {
		w, h int
		key  string
	}{{80, 24, "1"}, {80, 24, "4"}, {120, 36, "1"}, {120, 36, "4"}} {
		s := newAnimatedScreen(before, c.w, c.h, c.key)
		s.setFrame(after)
		var marks []string
		columns := map[int]bool{}
		took := s.playAnimation(func() {
			if mark, x := s.mark(); mark != "" {
				marks = append(marks, mark)
				columns[x] = true
			}
			checkContains(t, "the counts", s.text(), " 590 ▇", " 2 ▇", " 288 ▇")
		})
		got := slices.CompactFunc(marks, func(a, b string) bool { return strings.Trim(a, "►◄▲▼") == strings.Trim(b, "►◄▲▼") })
		if len(got) != 3 || got[0] != "98►" || !strings.Contains(got[1], "96") || got[2] != "288►" || len(columns) < 4 || took > maxAnimationDelay+2*animationTime {
			t.Errorf("%v: the marks %q at %d places, in %s", c, got, len(columns), took)
		}
		if still := newScreen(after, c.w, c.h).pressKeys(c.key); s.text() != still.text() {
			t.Errorf("%v: at rest, it differs from a screen without motion:\n%s\n%s", c, s.text(), still.text())
		}
	}
}

// However many phases come at once, and while more keep coming, the graphs catch up.
func TestTheMotionNeverFallsFarBehind(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	s := newAnimatedScreen(stage.frame(), 80, 24)
	for range 40 {
		stage.killBroker(2).runUntilIdle()
		stage.startBroker(2).runUntilIdle()
		s.setFrame(stage.expandISRs().frameWhenIdle())
		s.motion.advance(s.motion.now.Add(minRedrawInterval))
	}
	if took := s.playAnimation(func() {}); took > maxAnimationDelay+animationTime {
		t.Errorf("it has taken %s", took)
	}
}

func TestGoingBackTheMarkTravelsBackwards(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "back", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n kill broker 3\n expect eventually isr orders-0 1,2\n wait idle\n")
	o.play("4|space|~Last ━  Took replica.*PAUSED")
	o.motion = motion{enabled: true, now: time.UnixMilli(testNow)}
	o.updateMotion()
	o.play("left|~PAST")
	var columns []int
	o.playAnimation(func() {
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
	checkContains(t, "at its end", o.text(), "│ 3 ●●● ")
}

// An observer sees the result in the znodes first, and shows it at once. The marks follow only if they are in time.
func TestAnObserversLateMarksAreSkipped(t *testing.T) {
	stage := newOrdersCluster([]int32{3, 1, 2})
	defer stage.engine.Close()
	before := stage.frame()
	inferred := stage.killBroker(3).frameWhenIdle()
	seen := *inferred
	seen.History = before.History
	for _, f := range []*model.Frame{before, &seen, inferred} {
		f.Mode = model.ObserveMode
		f.Following = &model.Following{On: true}
	}
	for delay, travels := range map[time.Duration]bool{maxAnimationDelay / 4: true, 2 * maxAnimationDelay: false} {
		s := newAnimatedScreen(before, 120, 36)
		s.setFrame(&seen)
		checkContains(t, "before the steps", s.text(), " 2 ●● ")
		s.motion.advance(s.motion.now.Add(delay))
		s.setFrame(inferred)
		if s.motion.isActive() != travels {
			t.Errorf("%s later, marks travel: %t", delay, !travels)
		}
		s.playAnimation(func() { checkContains(t, "with the marks", s.text(), " 2 ●● ", " 1 ● ") })
	}
}

func TestTheScreenHasAClockOnlyWhileSomethingMoves(t *testing.T) {
	stage := newOrdersCluster([]int32{3, 1, 2})
	defer stage.engine.Close()
	before := stage.frame()
	after := stage.killBroker(3).frameWhenIdle()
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
	stage := newProductionCluster(t)
	s := newAnimatedScreen(stage.frame(), 80, 24)
	s.setFrame(stage.killBroker(5).runUntilLeaderChosen().frame())
	if mark, _ := s.mark(); mark != "98►" {
		t.Errorf("the mark is %q:\n%s", mark, s.text())
	}
}
