package ui

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// These tests read the screen as a person does: they find a box by its name and follow each
// stroke. They share no code with package graph.

// box is a node on the screen, borders included.
type box struct{ x0, y0, x1, y1 int }

func (b box) border(x, y int) bool {
	return x >= b.x0 && x <= b.x1 && y >= b.y0 && y <= b.y1 && (x == b.x0 || x == b.x1 || y == b.y0 || y == b.y1)
}

const sideGlyphs = "│├┤┝┥╞╡►◄"

// findBox finds the box around a name.
func (g runeGrid) findBox(name string) (box, bool) {
	for y := range g {
		row := string(g[y])
		i := strings.Index(row, name)
		if i < 0 {
			continue
		}
		x0 := len([]rune(row[:i])) - 1
		for g.at(x0, y) == ' ' {
			x0--
		}
		x1 := x0 + 1
		for x1 < len(g[y]) && !strings.ContainsRune(sideGlyphs, g[y][x1]) {
			x1++
		}
		if x0 >= 0 && x1 < len(g[y]) && strings.ContainsRune(sideGlyphs, g[y][x0]) && strings.TrimSpace(string(g[y][x0+1:x1])) == name {
			return box{x0, y - 1, x1, y + 2}, true
		}
	}
	return box{}, false
}

// screenNames are the names that a state can have on the screen.
func screenNames(state string) []string {
	return []string{state, strings.NewReplacer("Partition", "", "Replica", "").Replace(state)}
}

// graphsOf cuts a screen between its two graphs, whose short names are the same.
func graphsOf(text string) (partitions, replicas runeGrid) {
	at := max(strings.Index(text, "\nReplicas"), strings.Index(text, "\n│Replicas"))
	return newRuneGrid(text[:max(at, 0)]), newRuneGrid(text[at+1:])
}

// strokes are the directions in which a glyph continues: r, l, d, u.
var strokes = map[rune]string{
	'─': "rl", '━': "rl", '═': "rl", '│': "du", '┃': "du", '║': "du",
	'╭': "rd", '┏': "rd", '╔': "rd", '╮': "ld", '┓': "ld", '╗': "ld",
	'╰': "ru", '┗': "ru", '╚': "ru", '╯': "lu", '┛': "lu", '╝': "lu",
}

// exits are the glyphs in a border where a stroke begins.
var exits = map[rune]byte{'├': 'r', '┝': 'r', '╞': 'r', '┤': 'l', '┥': 'l', '╡': 'l', '┬': 'd', '┰': 'd', '╥': 'd', '┴': 'u', '┸': 'u', '╨': 'u'}

var arrows = map[rune]byte{'►': 'r', '◄': 'l', '▼': 'd', '▲': 'u'}

var opposite = map[byte]byte{'r': 'l', 'l': 'r', 'u': 'd', 'd': 'u'}

func stepTo(x, y int, d byte) (int, int) {
	switch d {
	case 'r':
		return x + 1, y
	case 'l':
		return x - 1, y
	case 'd':
		return x, y + 1
	}
	return x, y - 1
}

// stroke is a stroke that was followed: its glyphs after the first, and its end.
type stroke struct {
	glyphs, number string
	x, y           int
	ok             bool // ended at an arrowhead that points along it
}

func (g runeGrid) follow(x, y int, d byte) stroke {
	s := stroke{glyphs: string(g.at(x, y))}
	for range 1000 {
		x, y = stepTo(x, y, d)
		r := g.at(x, y)
		if arrows[r] == d {
			s.x, s.y, s.ok = x, y, true
			return s
		}
		if (r == ' ' || unicode.IsDigit(r)) && (d == 'r' || d == 'l') && len(s.number) < 6 { // the number on an edge
			s.number += string(r)
			continue
		}
		sides := strokes[r]
		if !strings.Contains(sides, string(opposite[d])) {
			return s
		}
		s.glyphs += string(r)
		d = strings.Replace(sides, string(opposite[d]), "", 1)[0]
	}
	return s
}

// drawnEdges follows every stroke that begins at a box.
func drawnEdges(t *testing.T, g runeGrid, states []string) map[[2]string]stroke {
	t.Helper()
	boxes := map[string]box{}
	for _, s := range states {
		found := false
		for _, name := range screenNames(s) {
			if b, ok := g.findBox(name); ok && !found {
				boxes[s], found = b, true
			}
		}
		if !found {
			t.Fatalf("no box is called %s", s)
		}
	}
	edges := map[[2]string]stroke{}
	for _, from := range states {
		b := boxes[from]
		for y := b.y0; y <= b.y1; y++ {
			for x := b.x0; x <= b.x1; x++ {
				d, ok := exits[g.at(x, y)]
				if !ok || !b.border(x, y) {
					continue
				}
				s := g.follow(x, y, d)
				if !s.ok {
					t.Errorf("a stroke that leaves %s at column %d, row %d ends without an arrowhead", from, x, y)
					continue
				}
				to := ""
				for name, c := range boxes {
					if c.border(s.x, s.y) {
						to = name
					}
				}
				if _, twice := edges[[2]string{from, to}]; twice || to == "" {
					t.Errorf("stroke from %s to %q: twice, or into nothing", from, to)
				}
				edges[[2]string{from, to}] = s
			}
		}
	}
	return edges
}

func legalEdges[S interface {
	comparable
	String() string
}](g *model.Graph[S]) (states []string, edges [][2]string) {
	for _, s := range g.States {
		states = append(states, s.String())
	}
	for _, e := range g.Edges {
		edges = append(edges, [2]string{e.From.String(), e.To.String()})
	}
	return states, edges
}

var graphSizes = []struct{ w, h int }{{80, 24}, {120, 36}, {160, 50}}

// graphsAt shows the graphs. At the least size they need the whole screen for every edge.
func graphsAt(f *model.Frame, w, h int) (partitions, replicas runeGrid) {
	s := newScreen(f, w, h).pressKeys("4")
	if s.following.Follow(f, "", true); h == 24 {
		s.pressKeys("z")
	}
	s.dirty = true
	return graphsOf(s.text())
}

// The screen has every legal edge and no other.
func TestEveryLegalEdgeIsDrawn(t *testing.T) {
	for _, size := range graphSizes {
		t.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(t *testing.T) {
			partitions, replicas := graphsAt(labFrame(), size.w, size.h)
			states, legal := legalEdges(model.PartitionGraph)
			checkEdges(t, drawnEdges(t, partitions, states), legal, 8)
			states, legal = legalEdges(model.ReplicaGraph)
			checkEdges(t, drawnEdges(t, replicas, states), legal, 14)
		})
	}
}

func checkEdges(t *testing.T, drawn map[[2]string]stroke, legal [][2]string, n int) {
	t.Helper()
	if len(legal) != n {
		t.Fatalf("%d legal edges, want %d", len(legal), n)
	}
	for _, e := range legal {
		if _, ok := drawn[e]; !ok {
			t.Errorf("no stroke leads from %s to %s", e[0], e[1])
		}
	}
	for e := range drawn {
		if !slices.Contains(legal, e) {
			t.Errorf("a stroke leads from %s to %s, which is not legal", e[0], e[1])
		}
	}
}

// transitions has a step for each legal edge.
func transitions() (steps []model.Step) {
	tp := model.TP("orders", 0)
	for _, e := range model.PartitionGraph.Edges {
		steps = append(steps, &model.MovePartition{TopicPartition: tp, From: e.From, To: e.To})
	}
	for _, e := range model.ReplicaGraph.Edges {
		steps = append(steps, &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: e.From, To: e.To})
	}
	return steps
}

// Each edge is lit alone, and its shape is different.
func TestLitEdges(t *testing.T) {
	for _, size := range graphSizes {
		for _, step := range transitions() {
			x, _ := graph.TransitionOf(step)
			checkLit(t, frameAfterSteps(step), size.w, size.h, x.From.String(), x.To.String(), "━┃┏┓┗┛┝┥┰┸")
			f := frameAfterSteps()
			f.At = step
			checkLit(t, f, size.w, size.h, x.From.String(), x.To.String(), "═║╔╗╚╝╞╡╥╨")
		}
	}
}

func checkLit(t *testing.T, f *model.Frame, w, h int, from, to, glyphs string) {
	t.Helper()
	partitions, replicas := graphsAt(f, w, h)
	edges := drawnEdges(t, partitions, first(legalEdges(model.PartitionGraph)))
	maps.Copy(edges, drawnEdges(t, replicas, first(legalEdges(model.ReplicaGraph))))
	for e, s := range edges {
		lit := strings.IndexFunc(s.glyphs, func(r rune) bool { return !strings.ContainsRune(glyphs, r) }) < 0
		if lit != (e == [2]string{from, to}) {
			t.Errorf("%dx%d, %s to %s is lit: the stroke from %s to %s is %s", w, h, from, to, e[0], e[1], s.glyphs)
		}
	}
}

func first[A, B any](a A, _ B) A { return a }

func TestHomeKeepsTheCountsOfTheLastEvent(t *testing.T) {
	const want = "┝━ 2 ━►"
	step := &model.MoveReplica{From: model.OnlineReplica, To: model.OfflineReplica}
	for _, ago := range []int64{0, 600_000} {
		f := frameAfterSteps(step, step)
		f.Run, f.Now = model.Running, testNow+ago
		_, replicas, _ := strings.Cut(newScreen(f, 120, 36).text(), "│Replicas")
		checkContains(t, fmt.Sprint(ago, " ms later"), replicas, want)
		checkContains(t, "the Step view", newScreen(f, 120, 36).pressKeys("4").text(), "┝━ 2 ━►", "Last ━  Took 2 replicas")
	}
}

// The boxes show the counts of the cluster: with dots for few, and a bar for many.
func TestMembersInTheBoxes(t *testing.T) {
	for _, f := range []*model.Frame{labFrame(), deletionFrame(), offlineFrame(), hugeFrame()} {
		for _, size := range graphSizes {
			partitions, replicas := graphsAt(f, size.w, size.h)
			for _, s := range model.PartitionStates {
				checkMembers(t, partitions, s.String(), f.View.PartitionCounts[s])
			}
			for _, s := range model.ReplicaStates {
				checkMembers(t, replicas, s.String(), f.View.ReplicaCounts[s])
			}
		}
	}
}

func checkMembers(t *testing.T, g runeGrid, state string, want int) {
	t.Helper()
	for _, name := range screenNames(state) {
		b, ok := g.findBox(name)
		if !ok {
			continue
		}
		got := strings.TrimSpace(string(g[b.y1-1][b.x0+1 : b.x1]))
		number, symbols, _ := strings.Cut(got, " ")
		few := want <= panes.MaxDots && len([]rune(symbols)) == want || want > panes.MaxDots && strings.HasPrefix(symbols, "▇")
		if cmp.Or(number, "0") != fmt.Sprint(want) || !few {
			t.Errorf("%s shows %q, want %d", state, got, want)
		}
		return
	}
	t.Errorf("no box is called %s", state)
}

// An illegal transition has no edge, so a sentence tells of it.
func TestRefusedEdgeThatIsNotLegal(t *testing.T) {
	f := frameAfterSteps(&model.RefusePartition{TopicPartition: model.TP("orders", 0), From: model.OnlinePartition, To: model.NewPartition, Invalid: true, Reason: "it is online"})
	checkContains(t, "refused", newScreen(f, 80, 24).pressKeys("4").text(), "Could not move orders-0 to New: it is online.")
}

// Each state and edge can be selected, and says in one row of 80 columns what it means.
func TestEveryItemSaysWhatItMeans(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("4", "z")
	for _, item := range panes.GraphItems[1:] {
		if s.pressKeys("down"); s.graphs.selected != item || graph.StateMeanings[item.From] == "" || !item.IsState() && graph.EdgeMeanings[graph.Edge(item)] == "" {
			t.Fatalf("%v is selected, want %v with a meaning", s.graphs.selected, item)
		}
		checkContains(t, "its meaning", s.text(), item.Meaning().Text())
	}
}

func TestGraphCursorVisitsOnlyWhatIsInUse(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("D|'orders|enter|s|~Next ═ +Take 3|right|~Last ━ +Took 3|right|~Next ═ +Take 9|right|~Last ━ +Took 9")

	var got []string
	for range 5 {
		o.pressKeys("down")
		got = append(got, o.graphs.selected.Condition())
	}

	want := []string{
		"from=OnlineReplica state=OfflineReplica",
		"state=OfflineReplica",
		"from=OfflineReplica state=ReplicaDeletionStarted",
		"state=NonExistentPartition",
		"from=OnlineReplica state=OfflineReplica",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the stops %q, want %q", got, want)
	}
}
