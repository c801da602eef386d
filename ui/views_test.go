package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
)

// sceneAt is one of allScenes on a terminal of some size.
type sceneAt struct {
	name string
	w, h int
}

func (x sceneAt) String() string { return fmt.Sprintf("%s at %dx%d", x.name, x.w, x.h) }

// recordedScenes are those in the golden file of each view. Add one only if it shows something new.
var recordedScenes = map[string][]sceneAt{
	"Home": {{"loading", 80, 24}, {"healthy", 80, 24}, {"big", 80, 24}, {"production deleting", 80, 24},
		{"trouble", 100, 30}, {"production", 120, 36}, {"production deleting", 200, 50}},
	"Topics": {{"empty", 80, 24}, {"trouble", 60, 16}, {"trouble", 80, 24}, {"odd", 80, 24},
		{"production down", 80, 24}, {"healthy", 120, 36}, {"production down", 200, 24}},
	"Partitions": {{"offline", 80, 24}, {"trouble", 60, 16}, {"production down", 80, 24}, {"trouble", 120, 36}},
	"Map":        {{"offline", 80, 24}, {"deletion", 80, 24}, {"big", 80, 24}},
	"Brokers":    {{"trouble", 80, 24}, {"disconnected", 80, 24}, {"production down", 120, 36}},
	"Requests":   {{"deletion", 80, 24}, {"disconnected", 80, 24}},
	"Step": {{"trouble", 60, 16}, {"healthy", 80, 24}, {"deletion", 80, 24}, {"disconnected", 80, 24},
		{"trouble", 100, 30}, {"production deleting", 120, 36}, {"big", 160, 50}},
	"Queue":   {{"healthy", 80, 24}, {"trouble", 80, 24}, {"odd", 80, 24}, {"big", 120, 36}},
	"Events":  {{"empty", 80, 24}, {"trouble", 80, 24}, {"production down", 120, 36}},
	"Entries": {{"empty", 80, 24}, {"deletion", 80, 24}, {"odd", 80, 24}},
	"Inspect": {{"empty", 80, 24}, {"deletion", 80, 24}, {"disconnected", 80, 24}, {"inspected", 120, 36}},
	"Why":     {{"lab", 80, 24}},
}

// gallery has frames by their names.
type gallery map[string]*model.Frame

// allScenes adds the frames of a real controller to scenes.
func allScenes(t *testing.T) gallery {
	g := sampleFrames()
	g["healthy"] = healthyFrame()
	g["trouble"] = brokerDownFrame()
	g["big"] = largeOutageFrame()
	production := newProductionCluster(t)
	g["production"] = production.frame()
	g["production down"] = production.killBroker(5).frameWhenIdle()
	g["production deleting"] = production.killBroker(1).deleteTopic(cartTopic).frameWhenIdle()
	return g
}

func (g gallery) screen(view string, x sceneAt) *screen {
	s := newScreen(g[x.name], x.w, x.h)
	s.inspector.Reveal(statetree.IDOf(ordersPartition1))
	return s.showView(view)
}

// split returns the rows of a view, and those around it: the tabs, the status and the footer.
func (s *screen) split() (body, edges string) {
	rows := slices.Collect(strings.Lines(s.text()))
	footer := len(rows) - 1
	return strings.Join(rows[2:footer], ""), rows[0] + rows[1] + rows[footer]
}

// Each view has one golden file, and the rows that all views share have another.
func TestViews(t *testing.T) {
	g := allScenes(t)
	var allEdges album
	for _, view := range viewNames() {
		if recordedScenes[view] == nil {
			t.Errorf("add %s to recordedScenes", view)
		}
		var bodies album
		for _, x := range recordedScenes[view] {
			body, edges := g.screen(view, x).split()
			bodies.add(x.String(), body)
			if !strings.Contains(allEdges.String(), edges) {
				allEdges.add(view+", "+x.String(), edges)
			}
		}
		checkGolden(t, "views/"+strings.ToLower(view), bodies.String())
	}
	checkGolden(t, "edges", allEdges.String())

	var whole album
	whole.add("the least size", g.screen("Home", sceneAt{"trouble", 60, 16}).text())
	whole.add("the largest numbers", g.screen("Home", sceneAt{"many", 80, 24}).text())
	whole.add("a very large terminal", g.screen("Step", sceneAt{"trouble", 240, 70}).text())
	down := sceneAt{"production down", 80, 24}
	whole.add("a dialog over a view", g.screen("Home", down).pressKeys("D", "'west cart").text())
	whole.add("a dialog that takes the screen", g.screen("Home", down).pressKeys("V").answerElectionPreview().text())
	checkGolden(t, "layout", whole.String())
}

func TestViewsFitTheTerminal(t *testing.T) {
	g := allScenes(t)
	for name := range g {
		for _, view := range viewNames() {
			for _, size := range terminalSizes {
				x := sceneAt{name, size.w, size.h}
				checkFitsTerminal(t, view+", "+x.String(), g.screen(view, x).draw(), x.w, x.h)
			}
		}
	}
}
