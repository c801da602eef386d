package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model/frame"
)

// These tests draw every view for a range of clusters. They compare a selection of the pictures with golden
// files (see golden_test.go), and check that all of them fit the terminal.

// A viewScene is a frame, by its name in viewFrames, on a terminal of w columns and h rows.
type viewScene struct {
	frame string
	w, h  int
}

func (s viewScene) String() string { return fmt.Sprintf("%s at %dx%d", s.frame, s.w, s.h) }

// goldenScenesByView has the scenes in each view's golden file. Add one only if it shows something new.
var goldenScenesByView = map[string][]viewScene{
	"Home": {
		{"loading", 80, 24},
		{"healthy", 80, 24},
		{"big", 80, 24},
		{"production deleting", 80, 24},
		{"trouble", 100, 30},
		{"production", 120, 36},
		{"production deleting", 200, 50},
	},
	"Topics": {
		{"empty", 80, 24},
		{"trouble", 60, 16},
		{"trouble", 80, 24},
		{"odd", 80, 24},
		{"production down", 80, 24},
		{"healthy", 120, 36},
		{"production down", 200, 24},
	},
	"Step": {
		{"trouble", 60, 16},
		{"healthy", 80, 24},
		{"deletion", 80, 24},
		{"disconnected", 80, 24},
		{"trouble", 100, 30},
		{"production deleting", 120, 36},
		{"big", 160, 50},
	},
	"Partitions": {{"offline", 80, 24}, {"trouble", 60, 16}, {"production down", 80, 24}, {"trouble", 120, 36}},
	"Map":        {{"offline", 80, 24}, {"deletion", 80, 24}, {"big", 80, 24}},
	"Brokers":    {{"trouble", 80, 24}, {"disconnected", 80, 24}, {"production down", 120, 36}},
	"Requests":   {{"deletion", 80, 24}, {"disconnected", 80, 24}},
	"Queue":      {{"healthy", 80, 24}, {"trouble", 80, 24}, {"odd", 80, 24}, {"big", 120, 36}},
	"Events":     {{"empty", 80, 24}, {"trouble", 80, 24}, {"production down", 120, 36}},
	"Entries":    {{"empty", 80, 24}, {"deletion", 80, 24}, {"odd", 80, 24}},
	"Inspect":    {{"empty", 80, 24}, {"deletion", 80, 24}, {"disconnected", 80, 24}, {"inspected", 120, 36}},
	"Why":        {{"lab", 80, 24}},
}

// viewFrames has frames by name.
type viewFrames map[string]*frame.Frame

// newViewFrames returns the hand-built sampleFrames, and some from the real controller.
func newViewFrames(t *testing.T) viewFrames {
	frames := sampleFrames()
	frames["healthy"] = healthyFrame()
	frames["trouble"] = brokerDownFrame()
	frames["big"] = largeOutageFrame()

	production := newProductionCluster(t)
	frames["production"] = production.frame()
	frames["production down"] = production.killBroker(5).frameWhenIdle()
	frames["production deleting"] = production.killBroker(1).deleteTopic(cartTopic).frameWhenIdle()
	return frames
}

// open returns a screen that shows a scene in the named view.
func (frames viewFrames) open(view string, scene viewScene) *screen {
	s := newScreen(frames[scene.frame], scene.w, scene.h)
	s.inspector.Reveal(statetree.IDOf(ordersPartition1)) // gives Inspect something to show
	return s.showView(view)
}

// splitOffSharedRows separates a view's own rows from those that all views have: the tabs, the status
// row below them, and the footer.
func splitOffSharedRows(text string) (own, shared string) {
	rows := slices.Collect(strings.Lines(text))
	footer := len(rows) - 1
	return strings.Join(rows[2:footer], ""), rows[0] + rows[1] + rows[footer]
}

func TestViews(t *testing.T) {
	frames := newViewFrames(t)

	// Each view has a golden file for its own rows. The shared rows go into one more file, without
	// repeats, so that a change to them doesn't rewrite all the others.
	var sharedRows album
	for _, view := range viewNames() {
		scenes := goldenScenesByView[view]
		if len(scenes) == 0 {
			t.Errorf("add %s to goldenScenesByView", view)
		}

		var ownRows album
		for _, scene := range scenes {
			own, shared := splitOffSharedRows(frames.open(view, scene).text())
			ownRows.add(scene.String(), own)
			if !strings.Contains(sharedRows.String(), shared) {
				sharedRows.add(view+", "+scene.String(), shared)
			}
		}
		checkGolden(t, "views/"+strings.ToLower(view), ownRows.String())
	}
	checkGolden(t, "edges", sharedRows.String())

	// A few whole screens show how the parts fit together.
	outage := viewScene{"production down", 80, 24}
	deleteForm := frames.open("Home", outage).pressKeys("D").typeText("west cart")
	electionDialog := frames.open("Home", outage).pressKeys("V").answerPreview()

	var screens album
	screens.add("the least size", frames.open("Home", viewScene{"trouble", 60, 16}).text())
	screens.add("the largest numbers", frames.open("Home", viewScene{"many", 80, 24}).text())
	screens.add("a very large terminal", frames.open("Step", viewScene{"trouble", 240, 70}).text())
	screens.add("a dialog over a view", deleteForm.text())
	screens.add("a dialog that takes the screen", electionDialog.text())
	checkGolden(t, "layout", screens.String())
}

func TestViewsFitTerminal(t *testing.T) {
	frames := newViewFrames(t)
	for name := range frames {
		for _, view := range viewNames() {
			for _, size := range terminalSizes {
				scene := viewScene{name, size.w, size.h}
				checkFitsTerminal(t, view+", "+scene.String(), frames.open(view, scene).draw(), size.w, size.h)
			}
		}
	}
}
