package ui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// The state graphs animate each batch of transitions with a marker that travels along an edge. For
// example, "98►" stands for 98 partitions or replicas on their way to the right. Each state's box shows
// a count and a bar, such as "590 ▇" or "2 ●●". The keys 1 and 4 open Home and Step, which have the graphs.

// firstMarker returns the text of the first marker on the screen and the column in which it ends, or ""
// if there is none.
func (s *screen) firstMarker() (text string, column int) {
	s.draw()
	for i, cell := range cellsOf(&s.canvas) {
		if cell.Style == moving {
			text += cell.Text
			column = i % s.w
		} else if text != "" {
			break
		}
	}
	return text, column
}

func TestBrokerFailureIsAnimatedInOrder(t *testing.T) {
	cluster := newProductionCluster(t)
	before := cluster.frame()
	after := cluster.killBroker(5).frameWhenIdle()

	for _, size := range []terminalSize{{80, 24}, {120, 36}} {
		for _, tab := range []string{"1", "4"} {
			t.Run(fmt.Sprintf("tab %s at %dx%d", tab, size.w, size.h), func(t *testing.T) {
				s := newAnimatedScreen(before, size.w, size.h, tab)
				s.setFrame(after)

				var markers []string
				columns := map[int]bool{}
				duration := s.playAnimation(func() {
					if marker, column := s.firstMarker(); marker != "" {
						markers = append(markers, marker)
						columns[column] = true
					}
					checkContains(t, "the final counts, in every picture", s.text(), " 590 ▇", " 2 ▇", " 288 ▇")
				})

				// 98 partitions go offline, 96 of them get a new leader, and 288 replicas go offline.
				want := regexp.MustCompile(`^98► \S*96\S* 288►$`)
				if got := strings.Join(slices.CompactFunc(markers, isSameMarker), " "); !want.MatchString(got) {
					t.Errorf("got markers %q, want %s", got, want)
				}
				if len(columns) < 4 {
					t.Errorf("got markers in %d columns, want at least 4", len(columns))
				}
				if limit := maxAnimationDelay + 2*animationTime; duration > limit {
					t.Errorf("the animation took %s, want at most %s", duration, limit)
				}

				withoutAnimation := newScreen(after, size.w, size.h).pressKeys(tab)
				if got, want := s.text(), withoutAnimation.text(); got != want {
					t.Errorf("after the animation, got:\n%s\nwant:\n%s", got, want)
				}
			})
		}
	}
}

// isSameMarker compares markers without their arrows, which turn at the corners of an edge.
func isSameMarker(a, b string) bool {
	const arrows = "►◄▲▼"
	return strings.Trim(a, arrows) == strings.Trim(b, arrows)
}

// Before the election, a broker's failure has more findings than a small screen has rows.
func TestFindingsLeaveRoomForAnimation(t *testing.T) {
	cluster := newProductionCluster(t)
	s := newAnimatedScreen(cluster.frame(), 80, 24)

	s.setFrame(cluster.killBroker(5).runUntilLeaderChosen().frame())

	if got, _ := s.firstMarker(); got != "98►" {
		t.Errorf("got marker %q, want 98►:\n%s", got, s.text())
	}
}

func TestAnimationCatchesUpWithFlappingBroker(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	s := newAnimatedScreen(cluster.frame(), 80, 24)

	// Broker 2 restarts between any two pictures.
	for range 40 {
		cluster.killBroker(2).runUntilIdle()
		cluster.startBroker(2).runUntilIdle()
		s.setFrame(cluster.expandISRs().frameWhenIdle())
		s.motion.advance(s.motion.now.Add(minRedrawInterval))
	}

	remaining := s.playAnimation(func() {})
	if limit := maxAnimationDelay + animationTime; remaining > limit {
		t.Errorf("the animation went on for %s, want at most %s", remaining, limit)
	}
}

func TestMarkerTravelsBackwardsOnStepBack(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "back", `brokers 3
topic orders assignment 3,1,2
start:
 wait idle
 kill broker 3
 expect eventually isr orders-0 1,2
 wait idle
`)
	o.pressKeys("4")
	o.pressSpace()
	o.waitForMatch("Last ━  Took replica.*PAUSED")
	o.motion = motion{enabled: true, now: time.UnixMilli(testNow)}
	o.updateMotion()

	// Go back to before the replica on broker 3 went offline.
	o.pressKeys("left")
	o.waitForText("PAST")

	var columns []int
	o.playAnimation(func() {
		marker, column := o.firstMarker()
		if marker == "" { // it has arrived
			return
		}
		columns = append(columns, column)
		if marker != "◄1" {
			t.Errorf("got marker %q, want ◄1:\n%s", marker, o.text())
		}
		checkContains(t, "online replicas while the marker travels", o.text(), "│ 2 ●● ")
	})
	checkContains(t, "online replicas at the end", o.text(), "│ 3 ●●● ")

	if len(columns) < 4 {
		t.Fatalf("got the marker in columns %v, want at least 4 pictures", columns)
	}
	if columns[0] <= columns[len(columns)-1] {
		t.Errorf("got the marker in columns %v, want it to move left", columns)
	}
}

// An observer shows new counts as soon as it reads them from ZooKeeper. It infers the controller's steps
// later, and animates them only if the counts have changed recently.
func TestObserverSkipsLateAnimations(t *testing.T) {
	cluster := newOrdersCluster([]int32{3, 1, 2})
	defer cluster.engine.Close()
	before := cluster.frame()
	withSteps := cluster.killBroker(3).frameWhenIdle()
	withoutSteps := *withSteps
	withoutSteps.History = before.History
	for _, f := range []*model.Frame{before, &withoutSteps, withSteps} {
		f.Mode = model.ObserveMode
		f.Following = &model.Following{On: true}
	}

	tests := []struct {
		name         string
		delay        time.Duration
		wantAnimated bool
	}{
		{"steps in time", maxAnimationDelay / 4, true},
		{"steps too late", 2 * maxAnimationDelay, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newAnimatedScreen(before, 120, 36)
			s.setFrame(&withoutSteps)
			checkContains(t, "before the steps", s.text(), " 2 ●● ")

			s.motion.advance(s.motion.now.Add(tt.delay))
			s.setFrame(withSteps)

			if got := s.motion.isActive(); got != tt.wantAnimated {
				t.Errorf("got animated %t, want %t", got, tt.wantAnimated)
			}
			s.playAnimation(func() { checkContains(t, "during the animation", s.text(), " 2 ●● ", " 1 ● ") })
		})
	}
}

func TestAnimationTimerRunsOnlyWhileMarkersMove(t *testing.T) {
	cluster := newOrdersCluster([]int32{3, 1, 2})
	defer cluster.engine.Close()
	before := cluster.frame()
	after := cluster.killBroker(3).frameWhenIdle()

	tests := []struct {
		name      string
		noMotion  bool
		tab       string
		wantTimer bool
	}{
		{name: "Home", tab: "1", wantTimer: true},
		{name: "animations off", noMotion: true, tab: "1", wantTimer: false},
		{name: "tab without graphs", tab: "2", wantTimer: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := newProgram(t.Context(), Options{NoMotion: tt.noMotion, Do: func(model.Command) {}}, nil)
			p.resize(80, 24)
			p.Update(frameMsg(*before))
			p.press(keyPress(tt.tab))

			p.Update(frameMsg(*before))
			if p.motionScheduled {
				t.Error("without a change: got a timer, want none")
			}

			p.Update(frameMsg(*after))
			if p.motionScheduled != tt.wantTimer {
				t.Errorf("after a broker failure: got timer %t, want %t", p.motionScheduled, tt.wantTimer)
			}

			p.motion.stop()
			_, nextTick := p.Update(motionMsg{})
			if nextTick != nil {
				t.Error("after the animation: got another tick, want none")
			}
		})
	}
}
