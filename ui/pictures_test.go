package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// The SVG pictures in README.md and docs/tour.md are golden files, so they show what the dashboard
// really draws. Some are animated. pictures_svg_test.go converts the screens to SVG.

// longHold is how long an animation shows a picture that the viewer should read.
const longHold = 2500 * time.Millisecond

func TestPictures(t *testing.T) {
	checkAnimation := func(name string, shots []screenshot) {
		checkGoldenFile(t, "../docs/pictures/"+name+".svg", renderSVG(shots))
	}
	checkStill := func(name string, s *screen) {
		checkAnimation(name, []screenshot{takeScreenshot(s, 0)})
	}

	// Home and Topics, 12 seconds after a production cluster has lost broker 5.
	production := newProductionCluster(t)
	s := newScreen(production.frame(), 120, 34)
	outage := production.killBroker(5).frameWhenIdle()
	outage.Now += 12_000
	s.setFrame(outage)
	checkStill("outage", s)
	checkStill("production", s.pressKeys("2"))

	// The election dialog, after that broker is back in sync.
	production.startBroker(5).runUntilIdle()
	s = newScreen(production.expandISRs().frameWhenIdle(), 120, 24)
	checkStill("election", s.pressKeys("V").answerElectionPreview())

	// Home on a small terminal, after a small cluster has lost broker 3.
	small := newSimCluster()
	defer small.engine.Close()
	s = newScreen(small.frame(), 80, 24)
	s.setFrame(small.killBroker(3).frameWhenIdle())
	checkStill("broker-down", s)

	checkStill("inspect", inspectedDeletionScreen(120, 38))
	checkAnimation("election-step", recordElection())
	checkAnimation("deletion", recordDeletion())
}

// This animation is the first picture in README.md, and some viewers show only its first screenshot.
func TestDeletionAnimationShowsWholeDeletion(t *testing.T) {
	shots := recordDeletion()

	checkContains(t, "the first screenshot", shots[0].text,
		"0 of 9", "● queued", "9 ●●●●●●●●●", "Next ═  Take 3 partitions offline")
	checkContains(t, "the last screenshot", shots[len(shots)-1].text, "orders was deleted")

	if got := totalDuration(shots); got < 17*time.Second || got > 23*time.Second {
		t.Errorf("the animation lasts %s, want 17s to 23s", got)
	}

	withMovingMarks := 0
	for _, shot := range shots {
		if slices.ContainsFunc(shot.cells, func(c canvas.Cell) bool { return c.Style == moving }) {
			withMovingMarks++
		}
	}
	if withMovingMarks < 20 {
		t.Errorf("%d screenshots have marks that move along an edge, want at least 20", withMovingMarks)
	}
}

// recordDeletion records the first demo, which steps through the deletion of a topic.
func recordDeletion() []screenshot {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	r := newStepRecorder(cluster, 1400*time.Millisecond)
	r.screen.following.AwaitDeletion(r.screen.frame, "orders")

	cluster.deleteTopic("orders")
	r.recordUntilIdle()

	r.shots[0].duration = longHold
	r.shots[len(r.shots)-1].duration = longHold
	return r.shots
}

// recordElection records the second demo: a broker dies and returns, and a preferred election follows.
func recordElection() []screenshot {
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(3)
		s.createTopic("orders", []int32{3, 1, 2}, []int32{3, 2, 1}, []int32{1, 2, 3})
	})
	defer cluster.engine.Close()
	r := newStepRecorder(cluster, longHold)

	cluster.killBroker(3)
	r.recordUntilIdle()

	cluster.startBroker(3).runUntilIdle()
	cluster.expandISRs().runUntilIdle()
	r.recordStep()

	cluster.requestElection(model.PreferredStrategy, model.TP("orders", 0), model.TP("orders", 1))
	r.recordUntilIdle()

	// The animation loops. Let it start at an election that is about to be written.
	start := slices.IndexFunc(r.shots, func(shot screenshot) bool {
		return shot.duration == longHold && strings.Contains(shot.text, "○ written")
	})
	return slices.Concat(r.shots[start:], r.shots[:start])
}

// A stepRecorder takes screenshots of the Step view while a cluster's controller is stepped.
type stepRecorder struct {
	cluster *simCluster
	screen  *screen
	hold    time.Duration // how long the result of each step is shown
	shots   []screenshot
}

func newStepRecorder(cluster *simCluster, hold time.Duration) *stepRecorder {
	return &stepRecorder{cluster: cluster, screen: newAnimatedScreen(cluster.frame(), 120, 36, "4"), hold: hold}
}

// recordUntilIdle runs the controller until it is idle, and records a step before each phase and at the end.
func (r *stepRecorder) recordUntilIdle() {
	r.cluster.runUntil(func(next model.Step) bool {
		if r.cluster.history.BeginsPhase(next) {
			r.recordStep()
		}
		return false
	})
	r.recordStep()
}

// recordStep records the animation of the last step at half its frame rate, and then the result.
func (r *stepRecorder) recordStep() {
	f := r.cluster.frame()
	f.Run = model.Paused
	r.screen.setFrame(f)

	redraws := 0
	r.screen.playAnimation(func() {
		if redraws%2 == 0 {
			r.shots = append(r.shots, takeScreenshot(r.screen, 2*minRedrawInterval))
		}
		redraws++
	})
	r.shots = append(r.shots, takeScreenshot(r.screen, r.hold))
}
