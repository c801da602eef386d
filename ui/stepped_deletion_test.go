package ui

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
	"kstate/ui/internal/story"
)

func TestNoWayBackIsPassedOnlyByTheArrowInStep(t *testing.T) {
	f := noWayBackFrame()
	checkContains(t, "Step", newScreen(f, 80, 24).pressKeys("4").text(), "NO WAY BACK")
	for _, place := range [][]string{{"4"}, {"4", "enter"}, {">Queue"}, {"1"}, {"2"}, {"3"}, {"5"}, {"6"}} {
		for _, key := range allKeyNames() {
			s := newScreen(f, 80, 24).pressKeys(place...)
			inStep := s.showsSteps()
			s.draw()
			s.skipReadingTime()
			s.press(keyPress(key))
			advances := slices.ContainsFunc(s.commands, story.LetsRun)
			if advances != (inStep && key == "right") {
				t.Errorf("%s after %v sends %#v", key, place, s.commands)
			}
			if text := s.text(); !strings.Contains(text, "abandoning your deletion in 120 s") {
				t.Errorf("%s after %v hides the countdown:\n%s", key, place, text)
			}
		}
	}
}

func TestTheFooterSaysThatSpaceFinishesASteppedDeletion(t *testing.T) {
	f := noWayBackFrame()
	checkContains(t, "current", newScreen(f, 80, 24).pressKeys("4").text(), "space delete topic", "Q abandon")
	outdated := outdatedFrame(model.NoDataLoss)
	outdated.Stepped = f.Stepped
	checkContains(t, "outdated", newScreen(outdated, 80, 24).pressKeys("4").text(), "space drop")
}

func TestNoWayBackIgnoresAKeyThatIsHeldDown(t *testing.T) {
	f := noWayBackFrame()
	synctest.Test(t, func(t *testing.T) {
		s := newScreen(f, 80, 24).pressKeys("4")
		s.draw()
		for range 5 {
			time.Sleep(minReadingTime - time.Millisecond)
			s.pressKeys("right")
		}
		checkContains(t, "held down", s.text(), "key ignored")
		if slices.ContainsFunc(s.commands, story.LetsRun) {
			t.Errorf("it sends %#v", s.commands)
		}
		time.Sleep(minReadingTime)
		if !slices.ContainsFunc(s.pressKeys("right").commands, story.LetsRun) {
			t.Error("a deliberate key does not count")
		}
	})
}

func TestQLeavesAClientsRequestUnlessTabIncludesIt(t *testing.T) {
	f := noWayBackFrame()
	f.ContinuesAt = 0
	f.Request = &model.HeldRequest{What: "the reassignment of clicks-0"}
	want := []model.Command{model.PreviewDrop{Position: f.Position}, model.PreviewDrop{Position: f.Position, Abandon: true, Prevent: true}}
	if got := newScreen(f, 80, 24).pressKeys("Q", "tab").commands; !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v", got)
	}
}

func TestEachDropSaysFirstThatItAbandonsADeletion(t *testing.T) {
	checkContains(t, "q", newScreen(noWayBackFrame(), 80, 24).pressKeys("q").text(), "First it will abandon the deletion of orders")
	f := outdatedFrame(model.NoDataLoss)
	f.Stepped = noWayBackFrame().Stepped
	s := newScreen(f, 120, 36).pressKeys("4")
	checkContains(t, "outdated", s.text(), "This will abandon the deletion of orders")
	if s.pressKeys("space").dialogs.len() != 1 {
		t.Errorf("space does not ask, and sends %#v", s.commands)
	}
}

func TestTheOutcomeOfARescueStaysUntilItIsSeen(t *testing.T) {
	const outcome = "The deletion of orders is abandoned"
	f := labFrame()
	f.ContinuedAt = f.Now
	f.Dropped = &model.Notice{At: f.Now, Level: model.Warn, Text: outcome}
	s := newScreen(f, 80, 24).pressKeys("4", "?")
	later := *f
	later.Now += dropReadingMillis
	s.setFrame(&later)
	checkContains(t, "after a dialog", s.pressKeys("esc").text(), outcome)
	if text := s.pressKeys("down").text(); strings.Contains(text, outcome) {
		t.Errorf("a key does not remove it:\n%s", text)
	}
}

func TestTheChoiceFollowsTheNameDuringAPause(t *testing.T) {
	f := pausedFrame()
	f.Mode = model.ControlMode
	s := newScreen(f, 80, 24).pressKeys("D", "'orders", "enter")
	s.setFrame(withPlan(f, samplePlan(1), nil))
	checkContains(t, "the plan", s.pressKeys("'orders", "enter").text(), "s step  y delete", "the controller stays paused")
	want := []model.Command{model.Pause{ForPlan: true}, model.Consent{Number: 1, Typed: "orders"}}
	if got := s.pressKeys("s").commands[1:]; !slices.Equal(got, want) {
		t.Errorf("s gives %#v", got)
	}
}

func TestNoRescueIsPromisedWithoutZooKeeper(t *testing.T) {
	f := noWayBackFrame()
	f.Connection.Connected = false
	s := newScreen(f, 200, 50).pressKeys("4")
	checkContains(t, "Step", s.text(), "cannot abandon the deletion of orders", "/admin/delete_topics/orders", "will try to abandon")
	if text := s.pressKeys("q").text(); strings.Contains(text, "it will abandon") {
		t.Errorf("q promises too much:\n%s", text)
	}
}

func TestSpaceThatComesTooLateForAPlaybackDeletesNothing(t *testing.T) {
	present := noWayBackFrame()
	playing := *present
	playing.Run = model.Running
	playing.Past = &model.Past{Record: present.History.End() - 1, Present: present}
	synctest.Test(t, func(t *testing.T) {
		s := newScreen(&playing, 80, 24).pressKeys("6")
		s.setFrame(present)
		for _, asks := range []bool{false, true} {
			time.Sleep(10 * time.Second)
			s.pressKeys("space")
			if slices.ContainsFunc(s.commands, story.LetsRun) || (s.dialogs.len() > 0) != asks {
				t.Fatalf("it sends %#v:\n%s", s.commands, s.text())
			}
		}
	})
}

func TestNoWayBackInALateFrameIgnoresTheArrow(t *testing.T) {
	f := noWayBackFrame()
	earlier := *f
	earlier.Position--
	for _, isDrawn := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newScreen(&earlier, 80, 24).pressKeys("4").skipReadingTime()
			s.setFrame(f)
			if isDrawn {
				s.draw()
			}
			time.Sleep(200 * time.Millisecond)
			s.press(keyPress("right"))
			checkContains(t, "late", s.text(), "key ignored")
			if slices.ContainsFunc(s.commands, story.LetsRun) {
				t.Errorf("it sends %#v", s.commands)
			}
		})
	}
}

func TestOutdatedStepIsNotDroppedByAHeldKey(t *testing.T) {
	f := outdatedFrame(model.NoDataLoss)
	drop := model.Command(model.DropStep{Position: f.Position})
	synctest.Test(t, func(t *testing.T) {
		s := newScreen(f, 80, 24).pressKeys("4")
		for range 50 {
			time.Sleep(keyRepeatGap / 2)
			s.pressKeys("right")
		}
		if slices.Contains(s.commands, drop) {
			t.Error("a held key drops the step")
		}
		time.Sleep(minReadingTime)
		if !slices.Contains(s.pressKeys("right").commands, drop) {
			t.Error("a deliberate key does not count")
		}
	})
}
