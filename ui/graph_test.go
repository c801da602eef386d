package ui

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// These tests check the graphs of Kafka's partition and replica state machines in the Step view. They read
// the boxes and edges off the screen with the functions in graph_reader_test.go.

// drawStateGraphs returns the two graphs for the whole cluster.
func drawStateGraphs(f *frame.Frame, size terminalSize) (partitions, replicas runeGrid) {
	const allTopics = ""
	s := newScreen(f, size.w, size.h).openPage("Step")
	s.index.Follow(f, allTopics, story.ByOperator)
	if size.h == 24 {
		s.pressKeys("z") // a small screen has room for every edge only when zoomed
	}
	s.dirty = true
	return splitGraphs(s.text())
}

// graphStateNames returns the names of a graph's states.
func graphStateNames[S comparable](g *model.Graph[S]) []string {
	var names []string
	for _, state := range g.States {
		names = append(names, fmt.Sprint(state))
	}
	return names
}

func TestGraphsDrawExactlyTheLegalEdges(t *testing.T) {
	if got, want := len(model.PartitionGraph.Edges), 8; got != want {
		t.Fatalf("partitions have %d legal edges, want %d", got, want)
	}
	if got, want := len(model.ReplicaGraph.Edges), 14; got != want {
		t.Fatalf("replicas have %d legal edges, want %d", got, want)
	}

	for _, size := range terminalSizes {
		t.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(t *testing.T) {
			partitions, replicas := drawStateGraphs(labFrame(), size)

			checkDrawnEdgesMatch(t, partitions, model.PartitionGraph)
			checkDrawnEdgesMatch(t, replicas, model.ReplicaGraph)
		})
	}
}

// checkDrawnEdgesMatch checks that the picture has each edge of the state machine, and no other.
func checkDrawnEdgesMatch[S comparable](t *testing.T, picture runeGrid, machine *model.Graph[S]) {
	t.Helper()
	drawn := readDrawnEdges(t, picture, graphStateNames(machine))

	for _, e := range machine.Edges {
		legal := namedEdge{from: fmt.Sprint(e.From), to: fmt.Sprint(e.To)}
		if _, ok := drawn[legal]; !ok {
			t.Errorf("the legal edge %v is not drawn", legal)
		}
		delete(drawn, legal)
	}
	for edge := range drawn {
		t.Errorf("the edge %v is drawn, but not legal", edge)
	}
}

// The edge of the last step is drawn with heavy lines, and that of the next step with double lines.
func TestGraphsHighlightOnlyEdgeOfStep(t *testing.T) {
	const (
		heavyGlyphs  = "━┃┏┓┗┛┝┥┰┸"
		doubleGlyphs = "═║╔╗╚╝╞╡╥╨"
	)
	for _, size := range terminalSizes {
		for _, step := range stepsAlongLegalEdges() {
			transition, _ := graph.TransitionOf(step)
			edge := namedEdge{from: transition.From.String(), to: transition.To.String()}

			afterStep := frameAfterSteps(step)
			checkOnlyEdgeHighlighted(t, afterStep, size, edge, heavyGlyphs)

			beforeStep := frameAfterSteps()
			beforeStep.PendingStep = step
			checkOnlyEdgeHighlighted(t, beforeStep, size, edge, doubleGlyphs)
		}
	}
}

// stepsAlongLegalEdges returns a step for each edge of both state machines.
func stepsAlongLegalEdges() []model.Step {
	tp := model.TP("orders", 0)
	replica := model.Replica{TopicPartition: tp, Broker: 1}

	var steps []model.Step
	for _, e := range model.PartitionGraph.Edges {
		steps = append(steps, &model.MovePartition{TopicPartition: tp, From: e.From, To: e.To})
	}
	for _, e := range model.ReplicaGraph.Edges {
		steps = append(steps, &model.MoveReplica{Replica: replica, From: e.From, To: e.To})
	}
	return steps
}

// checkOnlyEdgeHighlighted checks that want, and no other edge, is drawn entirely with the given glyphs.
func checkOnlyEdgeHighlighted(t *testing.T, f *frame.Frame, size terminalSize, want namedEdge, glyphs string) {
	t.Helper()
	partitions, replicas := drawStateGraphs(f, size)
	edges := readDrawnEdges(t, partitions, graphStateNames(model.PartitionGraph))
	maps.Copy(edges, readDrawnEdges(t, replicas, graphStateNames(model.ReplicaGraph)))

	for edge, stroke := range edges {
		isHighlighted := strings.Trim(stroke.glyphs, glyphs) == ""
		if isHighlighted != (edge == want) {
			t.Errorf("%dx%d: %v is drawn as %s, want only %v to use %s",
				size.w, size.h, edge, stroke.glyphs, want, glyphs)
		}
	}
}

func TestGraphsKeepEdgeCountsOfLastEvent(t *testing.T) {
	const edgeTakenTwice = "┝━━━━ 2 ━━━━━►"
	step := &model.MoveReplica{From: model.OnlineReplica, To: model.OfflineReplica}

	for name, elapsedMillis := range map[string]int64{"at once": 0, "ten minutes later": 600_000} {
		t.Run(name, func(t *testing.T) {
			f := frameAfterSteps(step, step)
			f.Run = frame.Running
			f.Now = testNow + elapsedMillis

			_, replicasOnHome, _ := strings.Cut(newScreen(f, 120, 36).text(), "│Replicas")
			checkContains(t, "Home", replicasOnHome, edgeTakenTwice)

			stepView := newScreen(f, 120, 36).openPage("Step").text()
			checkContains(t, "the Step view", stepView, edgeTakenTwice, "Last ━  Took 2 replicas")
		})
	}
}

func TestGraphBoxesShowCountsOfCluster(t *testing.T) {
	for _, f := range []*frame.Frame{labFrame(), deletionFrame(), offlineFrame(), hugeFrame()} {
		for _, size := range terminalSizes {
			partitions, replicas := drawStateGraphs(f, size)

			for _, state := range model.PartitionStates {
				checkCountInStateBox(t, partitions, state.String(), f.View.PartitionCounts[state])
			}
			for _, state := range model.ReplicaStates {
				checkCountInStateBox(t, replicas, state.String(), f.View.ReplicaCounts[state])
			}
		}
	}
}

// checkCountInStateBox checks the row below a state's name. It has the count, followed by a dot for each
// member or by a bar if there are many. It is blank for a count of zero.
func checkCountInStateBox(t *testing.T, g runeGrid, state string, want int) {
	t.Helper()
	box := mustFindStateBox(t, g, state)
	row := strings.TrimSpace(string(g[box.bottom-1][box.left+1 : box.right]))
	count, symbols, _ := strings.Cut(row, " ")

	if cmp.Or(count, "0") != text.Itoa(want) {
		t.Errorf("%s shows %q, want the count %d", state, row, want)
	}
	const dotsThatAlwaysFit = 9
	isBar := strings.HasPrefix(symbols, "▇")
	switch {
	case want > panes.MaxDots && !isBar:
		t.Errorf("%s shows %q, want a bar", state, row)
	case want > dotsThatAlwaysFit && isBar:
		// The box may be too narrow for the dots.
	case len([]rune(symbols)) != want:
		t.Errorf("%s shows %q, want %d dots", state, row, want)
	}
}

// An illegal transition has no edge to highlight.
func TestIllegalTransitionIsDescribedInWords(t *testing.T) {
	f := frameAfterSteps(&model.RefusePartition{
		TopicPartition: model.TP("orders", 0),
		From:           model.OnlinePartition,
		To:             model.NewPartition,
		Invalid:        true,
		Reason:         "it is online",
	})

	s := newScreen(f, 80, 24).openPage("Step")

	checkContains(t, "the Step view", s.text(), "Could not move orders-0 to New: it is online.")
}

// Each state and edge can be selected, and has a meaning that fits into one row of 80 columns.
func TestEveryGraphItemShowsItsMeaning(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).openPage("Step").pressKeys("z")

	for _, item := range panes.GraphItems[1:] { // the first item stands for no selection
		s.pressKeys("down")
		if s.graphs.selected != item {
			t.Fatalf("got the selection %v, want %v", s.graphs.selected, item)
		}

		if graph.StateMeanings[item.From] == "" {
			t.Errorf("the state %v has no meaning", item.From)
		}
		if !item.IsState() && graph.EdgeMeanings[graph.Edge(item)] == "" {
			t.Errorf("the edge %v has no meaning", item)
		}
		checkContains(t, "the Step view", s.text(), item.Meaning().Text())
	}
}

// Unless the graphs are zoomed, the cursor skips empty states and unused edges.
func TestGraphCursorVisitsOnlyWhatIsInUse(t *testing.T) {
	t.Parallel()

	// Step through a deletion until the replicas are offline.
	o := startDefaultLab(t)
	o.pressKeys("D").typeText("orders").pressKeys("enter", "s")
	o.waitForMatch("Next ═ +Take 3")
	o.pressKeys("right")
	o.waitForMatch("Last ━ +Took 3")
	o.pressKeys("right")
	o.waitForMatch("Next ═ +Take 9")
	o.pressKeys("right")
	o.waitForMatch("Last ━ +Took 9")

	want := []string{
		"from=OnlineReplica state=OfflineReplica", // the last step's edge
		"state=OfflineReplica",
		"from=OfflineReplica state=ReplicaDeletionStarted", // the next step's edge
		"state=NonExistentPartition",
		"from=OnlineReplica state=OfflineReplica", // the cursor wraps around
	}
	var got []string
	for range want {
		o.pressKeys("down")
		got = append(got, o.graphs.selected.Condition())
	}
	if !slices.Equal(got, want) {
		t.Errorf("the cursor visited %q, want %q", got, want)
	}
}
