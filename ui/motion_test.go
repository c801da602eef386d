package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// The state graphs in Home and Step animate each batch of transitions with a marker that travels along an
// edge. For example, "98►" stands for 98 partitions or replicas on their way to the right. Each state's box
// shows a count and a bar, such as "590 ▇" or "2 ●●".
//
// An animation has its own clock, which only the test moves. playAnimation runs it to the end, and calls a
// function at each redraw.

// advanceAnimationClock lets d pass for the animations.
func (s *screen) advanceAnimationClock(d time.Duration) {
	s.motion.advance(s.motion.now.Add(d))
	s.dirty = true
}

// turnOnAnimations animates the changes that follow the current frame.
func (s *screen) turnOnAnimations() {
	s.motion = motion{enabled: true, now: time.UnixMilli(testNow)}
	s.updateMotion()
}

// firstMarker returns the text of the first marker on the screen and the column in which it ends.
func (s *screen) firstMarker() (text string, column int, found bool) {
	s.draw()
	for i, cell := range cellsOf(&s.canvas) {
		if cell.Style == moving {
			text += cell.Text
			column = i % s.w
		} else if text != "" {
			break
		}
	}
	return text, column, text != ""
}

// A recordedAnimation is what a screen showed while an animation played.
type recordedAnimation struct {
	screens       []string // one for each redraw
	markers       []string // in order, without repeats
	markerColumns map[int]bool
	duration      time.Duration
}

func recordAnimation(s *screen) recordedAnimation {
	r := recordedAnimation{markerColumns: map[int]bool{}}
	r.duration = s.playAnimation(func() {
		if marker, column, found := s.firstMarker(); found {
			r.markers = append(r.markers, marker)
			r.markerColumns[column] = true
		}
		r.screens = append(r.screens, s.text())
	})
	r.markers = slices.CompactFunc(r.markers, isSameMarker)
	return r
}

// minMarkerPositions is how many positions a marker needs to be seen as travelling, rather than jumping.
const minMarkerPositions = 4

// maxAnimationBacklog is how long animations can go on after the last change. The last one may start as
// late as maxAnimationDelay, and then takes at most animationTime.
const maxAnimationBacklog = maxAnimationDelay + animationTime

func TestBrokerFailureIsAnimatedInOrder(t *testing.T) {
	cluster := newProductionCluster(t)
	before := cluster.frame()
	after := cluster.killBroker(5).frameWhenIdle()

	for _, size := range []terminalSize{{80, 24}, {120, 36}} {
		for _, page := range []string{"Home", "Step"} {
			t.Run(fmt.Sprintf("%s at %dx%d", page, size.w, size.h), func(t *testing.T) {
				s := newAnimatedScreen(before, size.w, size.h).openPage(page)
				s.setFrame(after)

				recorded := recordAnimation(s)

				checkBrokerFailureMarkers(t, recorded.markers)
				checkCountsAfterBrokerFailure(t, recorded.screens)
				checkAnimationIsSmoothAndShort(t, recorded)
				withoutAnimation := newScreen(after, size.w, size.h).openPage(page)
				if got, want := s.text(), withoutAnimation.text(); got != want {
					t.Errorf("after the animation, got:\n%s\nwant:\n%s", got, want)
				}
			})
		}
	}
}

// checkCountsAfterBrokerFailure checks that the boxes don't wait for the markers: each screen has the final counts.
func checkCountsAfterBrokerFailure(t *testing.T, screens []string) {
	t.Helper()
	const (
		onlinePartitions  = " 590 ▇"
		offlinePartitions = " 2 ▇"
		offlineReplicas   = " 288 ▇"
	)
	for _, text := range screens {
		checkContains(t, "during the animation", text, onlinePartitions, offlinePartitions, offlineReplicas)
	}
}

func checkAnimationIsSmoothAndShort(t *testing.T, recorded recordedAnimation) {
	t.Helper()
	if got := len(recorded.markerColumns); got < minMarkerPositions {
		t.Errorf("got markers in %d columns, want at least %d", got, minMarkerPositions)
	}
	const limit = maxAnimationBacklog + animationTime // with one animation to spare
	if recorded.duration > limit {
		t.Errorf("the animation took %s, want at most %s", recorded.duration, limit)
	}
}

// checkBrokerFailureMarkers checks that 98 partitions go offline, 96 of them get a new leader, and 288 replicas
// go offline. The direction of the election's edge depends on the layout.
func checkBrokerFailureMarkers(t *testing.T, got []string) {
	t.Helper()
	if len(got) != 3 {
		t.Fatalf("got markers %q, want three", got)
	}
	if want := "98►"; got[0] != want {
		t.Errorf("got %q for the partitions that go offline, want %q", got[0], want)
	}
	if want := "96"; !isSameMarker(got[1], want) {
		t.Errorf("got %q for the elections, want %q with any arrow", got[1], want)
	}
	if want := "288►"; got[2] != want {
		t.Errorf("got %q for the replicas that go offline, want %q", got[2], want)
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

	const partitionsGoingOffline = "98►"
	if got, _, _ := s.firstMarker(); got != partitionsGoingOffline {
		t.Errorf("got marker %q, want %q:\n%s", got, partitionsGoingOffline, s.text())
	}
}

func TestAnimationCatchesUpWithFlappingBroker(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	s := newAnimatedScreen(cluster.frame(), 80, 24)

	// Broker 2 restarts between any two redraws.
	for range 40 {
		cluster.killBroker(2).runUntilIdle()
		cluster.startBroker(2).runUntilIdle()
		s.setFrame(cluster.expandISRs().frameWhenIdle())
		s.advanceAnimationClock(minRedrawInterval)
	}

	remaining := s.playAnimation(func() {})
	if remaining > maxAnimationBacklog {
		t.Errorf("the animation went on for %s, want at most %s", remaining, maxAnimationBacklog)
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
	o.openPage("Step")
	o.pressSpace()
	o.waitForInOrder("Last ━  Took replica", "PAUSED") // the last step took it offline
	o.turnOnAnimations()

	// Go back to before the replica on broker 3 went offline.
	o.pressKeys("left")
	o.waitForText("PAST")

	// The box counts the replica only once its marker has arrived.
	const twoOnlineReplicas, threeOnlineReplicas = "[Online 2 ●● ", "[Online 3 ●●● "
	var columns []int
	o.playAnimation(func() {
		marker, column, isTravelling := o.firstMarker()
		if !isTravelling {
			return
		}
		columns = append(columns, column)
		if marker != "◄1" {
			t.Errorf("got marker %q, want ◄1:\n%s", marker, o.text())
		}
		checkContains(t, "while the marker travels", o.text(), twoOnlineReplicas)
	})
	checkContains(t, "at the end", o.text(), threeOnlineReplicas)

	if len(columns) < minMarkerPositions {
		t.Fatalf("got the marker in columns %v, want at least %d redraws", columns, minMarkerPositions)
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
	before := seenByObserver(cluster.frame())
	withSteps := seenByObserver(cluster.killBroker(3).frameWhenIdle())
	withoutSteps := withoutStepsSince(before, withSteps)
	const twoOnlineReplicas, oneOfflineReplica = " 2 ●● ", " 1 ● "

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
			s.setFrame(withoutSteps)
			checkContains(t, "before the steps", s.text(), twoOnlineReplicas)

			s.advanceAnimationClock(tt.delay)
			s.setFrame(withSteps)

			if got := s.motion.isActive(); got != tt.wantAnimated {
				t.Errorf("got animated %t, want %t", got, tt.wantAnimated)
			}
			s.playAnimation(func() {
				checkContains(t, "during the animation", s.text(), twoOnlineReplicas, oneOfflineReplica)
			})
		})
	}
}
