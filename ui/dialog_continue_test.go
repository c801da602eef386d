package ui

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
	"kstate/ui/internal/story"
)

// unhurried presses keys, and reads the screen for a second before each. It returns the last screen.
func (r *controlRig) unhurried(keys ...string) string {
	for _, key := range keys {
		r.showNewestFrame()
		r.draw()
		r.advance(time.Second)
		r.pressKeys(key)
		r.advance(time.Second)
	}
	r.showNewestFrame()
	return r.text()
}

func (r *controlRig) wantLost(want erasedData) {
	r.t.Helper()
	r.advance(time.Second)
	if got := r.erasedSoFar(); got != want {
		r.t.Fatalf("the brokers have erased %+v, want %+v:\n%s", got, want, r.text())
	}
}

func withSteppedDeletion(t *testing.T, test func(*testing.T, *controlRig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newControlRig(t, 80, 24)
		r.requestDeletion()
		test(t, r)
	})
}

func TestContinueAsksInEveryView(t *testing.T) {
	for _, keys := range []string{"1 space", "2 c", "4 space", "4 enter space", "5 :continue", "6 space", "1 f down y"} {
		withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
			checkContains(t, keys, r.unhurried(strings.Fields(keys)...),
				"─ Confirm ─", "ctrl+y will delete orders", "won't pause again", "Q abandons", "abandoning your deletion in")
			checkContains(t, keys, r.unhurried("y"), "press ctrl+y")
			r.wantLost(erasedData{})
			r.unhurried("ctrl+y")
			r.wantLost(erasedData{offsets: true, logs: true})
		})
	}
}

func TestContinueAsksForEachPhaseOfAWatchedRun(t *testing.T) {
	for _, keys := range []string{"6 - space", "6 U 'nowhere enter"} {
		withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
			checkContains(t, keys, r.unhurried(strings.Fields(keys)...), "but won't erase anything yet")
			checkContains(t, keys, r.unhurried("ctrl+y", "space"), "ctrl+y will erase the consumers' committed offsets", "wrongly commit or abort", "[6 Inspect]")
			r.wantLost(erasedData{})
			checkContains(t, keys, r.unhurried("ctrl+y", "space"), "ctrl+y will delete the logs for orders")
			r.wantLost(erasedData{offsets: true})
			r.unhurried("ctrl+y")
			r.wantLost(erasedData{offsets: true, logs: true})
		})
	}
}

func TestContinueIgnoresAnEarlyYes(t *testing.T) {
	withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
		r.showNewestFrame()
		r.pressKeys("space").draw()
		r.advance(minReadingTime - time.Millisecond)
		for range 30 { // held down
			r.pressKeys("ctrl+y")
			r.advance(keyRepeatGap / 2)
		}
		checkContains(t, "too soon", r.text(), "key ignored: too soon")

		r.pressKeys("esc", "space")
		r.advance(time.Second)
		r.press(keyPress("ctrl+y")) // the question has not been drawn
		r.wantLost(erasedData{})
	})
}

func TestContinueIgnoresAYesAfterTheTimer(t *testing.T) {
	withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
		r.unhurried("space")
		r.advance(2 * time.Minute)
		r.showNewestFrame()
		r.advance(10 * time.Second)
		checkContains(t, "late", r.unhurried("ctrl+y"), "is abandoned", "the prompt has closed")
		r.wantLost(erasedData{})
	})
}

func TestContinueLeadsToAbandoning(t *testing.T) {
	withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
		checkContains(t, "Q", r.unhurried("space", "Q", "y"), "is abandoned")
		checkContains(t, "space is one key again", r.unhurried("space"), "RUNNING")
		r.wantLost(erasedData{})
	})
}

func TestErasingStepIsTakenOnlyInStep(t *testing.T) {
	withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
		checkContains(t, "Inspect", r.unhurried("6", "s", "s", "s"), "[6 Inspect]", "go to Step (4)", "transactions may wrongly commit or abort")
		checkContains(t, "Home", r.unhurried("1", "right"), "[1 Home]", "go to Step (4)")
		r.stepThrough(nil)
		checkContains(t, "another stepped request", r.unhurried(), "[1 Home]")
		checkContains(t, "zoomed", r.unhurried("4", "z", "right"), "zoom out (z) first")
		checkContains(t, "the palette", r.unhurried("z", "n", ":next phase"), "erases data: press →")
		checkContains(t, "s", r.unhurried("s"), "erases data: press →")
		checkContains(t, "l", r.unhurried("l"), "erases data: press →")
		r.wantLost(erasedData{})
		r.unhurried("right")
		r.wantLost(erasedData{offsets: true})
	})
}

func TestErasingStepIgnoresAKeyForTheViewBefore(t *testing.T) {
	withSteppedDeletion(t, func(t *testing.T, r *controlRig) {
		r.unhurried("4", "right", "right")
		for _, way := range [][2]string{{"6", "esc"}, {"2", "4"}, {"left", "."}, {"?", "esc"}} {
			r.unhurried(way[0])
			r.pressKeys(way[1])
			r.advance(keyRepeatGap)
			r.showNewestFrame()
			r.draw()
			r.advance(minReadingTime / 2)
			checkContains(t, way[0], r.pressKeys("right").text(), "key ignored")
			r.wantLost(erasedData{})
		}
	})
}

func TestSpaceInThePastNeverReachesTheController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newControlRig(t, 80, 24)
		checkContains(t, "paused", r.unhurried("left"), "PAST")
		r.pressKeys(".", "space")
		checkContains(t, "paused", r.unhurried("."), "PAUSED")

		checkContains(t, "running", r.unhurried("space", "left"), "PAST")
		r.frame.Run = model.Running // a playback that has ended meanwhile
		r.pressKeys(".", "space")
		checkContains(t, "running", r.unhurried("."), "RUNNING")
	})
}

func TestKeysForACopyDoNotReachItsOriginal(t *testing.T) {
	f := pausedFrame()
	f.Original = noWayBackFrame()
	if s := newScreen(f, 80, 24).pressKeys("4", "L", "right", "space"); slices.ContainsFunc(s.commands, story.LetsRun) {
		t.Errorf("it sends %#v", s.commands)
	}
}
