package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model/frame"
)

func TestElectionDialogPictures(t *testing.T) {
	outage := sample.ElectionFrame()
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {120, 36}, {160, 50}} {
		openOn := func(f *frame.Frame) *screen {
			return newScreen(f, size.w, size.h).pressKeys(keyElect).answerPreview()
		}
		var pictures strings.Builder
		addPicture := func(caption string, s *screen) { fmt.Fprintf(&pictures, "%s\n%s\n", caption, s.text()) }

		s := openOn(outage)
		addPicture("three brokers are down", s)
		s.pressKeys("tab")
		addPicture("those that cannot change", s)
		addPicture("healthy", openOn(frameWithCluster(sampleCluster())))

		s = openOn(needsUncleanElectionFrame()).answerPreview()
		addPicture("offline", s)
		addPicture("unclean", s.pressKeys(uncleanTab).answerPreview())

		s.pressKeys(reassignTab, "tab").typeText("2,3")
		s.answerPreview()
		addPicture("reassign", s)

		checkGolden(t, fmt.Sprintf("election_%dx%d", size.w, size.h), pictures.String())
	}
}
