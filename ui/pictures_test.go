package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
)

// The SVG pictures in README.md and docs/tour.md are golden files, so they show what the dashboard
// really draws. Some are animated. pictures_svg_test.go converts the screens to SVG.

// longHold is how long an animation shows a picture that the viewer should read.
const longHold = 2500 * time.Millisecond

func TestPictures(t *testing.T) {
	pictures := map[string][]screenshot{
		"outage":        stillOf(productionOutageScreen(t)),
		"production":    stillOf(productionOutageScreen(t).openPage("Topics")),
		"election":      stillOf(productionElectionDialogScreen(t)),
		"broker-down":   stillOf(smallOutageScreen()),
		"inspect":       stillOf(inspectedDeletionScreen(120, 38)),
		"election-step": recordElection(),
		"deletion":      recordDeletion(),
	}
	for name, shots := range pictures {
		checkGoldenFile(t, "../docs/pictures/"+name+".svg", renderSVG(shots))
	}
}

// stillOf returns a picture that is not animated: one screenshot, without a duration.
func stillOf(s *screen) []screenshot { return []screenshot{takeScreenshot(s, 0)} }

// productionOutageScreen shows Home, 12 seconds after a production cluster has lost broker 5.
func productionOutageScreen(t *testing.T) *screen {
	cluster := newProductionCluster(t)
	s := newScreen(cluster.frame(), 120, 36)

	outage := cluster.killBroker(5).frameWhenIdle()
	outage.Now += 12_000
	s.setFrame(outage)
	return s
}

// productionElectionDialogScreen shows the election dialog, after broker 5 has died and is back in sync.
func productionElectionDialogScreen(t *testing.T) *screen {
	cluster := newProductionCluster(t)
	cluster.killBroker(5).frameWhenIdle()
	cluster.startBroker(5).runUntilIdle()

	s := newScreen(cluster.expandISRs().frameWhenIdle(), 120, 24)
	return s.pressKeys(keyElect).answerPreview()
}

// smallOutageScreen shows Home on a small terminal, after a small cluster has lost broker 3.
func smallOutageScreen() *screen {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	s := newScreen(cluster.frame(), 80, 24)
	s.setFrame(cluster.killBroker(3).frameWhenIdle())
	return s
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
	r.screen.index.AwaitDeletion(r.screen.frame, "orders") // as when the operator confirms the deletion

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
	start := r.firstResultShowing("○ written") // ○ marks a stage that is still to come
	return slices.Concat(r.shots[start:], r.shots[:start])
}

// A stepRecorder takes screenshots of the Step view while a cluster's controller is stepped.
type stepRecorder struct {
	cluster *simCluster
	screen  *screen
	hold    time.Duration // how long the result of each step is shown
	shots   []screenshot
	results []int // the indexes of the shots that show the result of a step, and not its animation
}

func newStepRecorder(cluster *simCluster, hold time.Duration) *stepRecorder {
	s := newAnimatedScreen(cluster.frame(), 120, 36, keyStepTab)
	return &stepRecorder{cluster: cluster, screen: s, hold: hold}
}

// recordUntilIdle runs the controller until it is idle, and records the screen wherever a step of the
// default size would pause: before each phase, and at the end.
func (r *stepRecorder) recordUntilIdle() {
	r.cluster.forEachStep(func(next model.Step) {
		if r.cluster.history.BeginsPhase(next) {
			r.recordStep()
		}
	})
	r.recordStep()
}

// recordStep records the animation of the last step at half its frame rate, and then the result.
func (r *stepRecorder) recordStep() {
	f := r.cluster.frame()
	f.Run = frame.Paused
	r.screen.setFrame(f)

	redraws := 0
	r.screen.playAnimation(func() {
		if redraws%2 == 0 {
			r.shots = append(r.shots, takeScreenshot(r.screen, 2*minRedrawInterval))
		}
		redraws++
	})
	r.results = append(r.results, len(r.shots))
	r.shots = append(r.shots, takeScreenshot(r.screen, r.hold))
}

// firstResultShowing returns the index of the first shot that shows the result of a step and contains text.
func (r *stepRecorder) firstResultShowing(text string) int {
	for _, i := range r.results {
		if strings.Contains(r.shots[i].text, text) {
			return i
		}
	}
	panic("no screenshot shows " + text)
}
