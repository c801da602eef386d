package ui

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
)

func TestQuitIsCancelledByAnyOtherKey(t *testing.T) {
	f := noWayBackFrame()
	for _, key := range allKeyNames() {
		s := newScreen(f, 80, 24).pressKeys("q")
		s.draw()
		quits := s.press(keyPress(key)) != nil
		if quits != (key == "y") || s.isAskingToQuit() != (key == "ctrl+c") {
			t.Errorf("%s quits: %t, and leaves the question open: %t", key, quits, s.isAskingToQuit())
		}
	}
}

func TestQuitFollowsTheCluster(t *testing.T) {
	const promise = "First it will abandon"
	f := noWayBackFrame()
	disconnected := *f
	disconnected.Connection.Connected = false
	erased := *f
	erased.Stepped = nil
	erased.Request = nil
	for _, later := range []*model.Frame{&disconnected, &erased} {
		synctest.Test(t, func(t *testing.T) {
			s := newScreen(f, 200, 50).pressKeys("q")
			checkContains(t, "at first", s.text(), promise)
			s.setFrame(later)
			if s.press(keyPress("y")) != nil {
				t.Error("y counts for a text that has not been drawn")
			}
			if text := s.text(); strings.Contains(text, promise) {
				t.Errorf("the promise stays:\n%s", text)
			}
			time.Sleep(keyRepeatGap)
			if s.press(keyPress("y")) == nil {
				t.Error("y does not count for the new text")
			}
		})
	}
}
