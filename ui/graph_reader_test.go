package ui

import (
	"regexp"
	"strings"
	"testing"
	"unicode"
)

// This file reads a state graph off the screen, as a person would. It finds each state's box by its name,
// and follows each stroke from a junction in one box's border to an arrowhead in another's:
//
//	┌────────┐     ┌─────────┐
//	│ Online ├─────► Offline │
//	│ 3 ●●●  │     │ 1 ●     │
//	└────────┘     └─────────┘
//
// It shares no code with package graph, which draws the picture.

var replicasHeading = regexp.MustCompile(`\n│? *Replicas`)

// splitGraphs cuts the text of a screen between its two graphs, whose states have the same short names.
func splitGraphs(text string) (partitions, replicas runeGrid) {
	cut := replicasHeading.FindStringIndex(text)[0]
	return newRuneGrid(text[:cut]), newRuneGrid(text[cut+1:])
}

// A stateBox is the position of a state's box, borders included.
type stateBox struct{ left, top, right, bottom int }

func (b stateBox) hasOnBorder(x, y int) bool {
	isWithin := x >= b.left && x <= b.right && y >= b.top && y <= b.bottom
	return isWithin && (x == b.left || x == b.right || y == b.top || y == b.bottom)
}

// mustFindStateBox finds the box of a state such as OnlinePartition, which may be labelled just "Online".
func mustFindStateBox(t *testing.T, g runeGrid, state string) stateBox {
	t.Helper()
	shortName := strings.NewReplacer("Partition", "", "Replica", "").Replace(state)
	for _, label := range []string{state, shortName} {
		if box, ok := findLabelledBox(g, label); ok {
			return box
		}
	}
	t.Fatalf("found no box for %s", state)
	return stateBox{}
}

// findLabelledBox finds a row in which the label stands alone between two side borders.
func findLabelledBox(g runeGrid, label string) (stateBox, bool) {
	isSideBorder := func(r rune) bool { return strings.ContainsRune("│├┤┝┥╞╡►◄", r) }

	for y, row := range g {
		before, _, found := strings.Cut(string(row), label)
		if !found {
			continue
		}

		left := len([]rune(before)) - 1
		for left >= 0 && row[left] == ' ' {
			left--
		}
		right := left + 1
		for right < len(row) && !isSideBorder(row[right]) {
			right++
		}

		hasBothBorders := left >= 0 && isSideBorder(row[left]) && right < len(row)
		if hasBothBorders && strings.TrimSpace(string(row[left+1:right])) == label {
			return stateBox{left: left, top: y - 1, right: right, bottom: y + 2}, true
		}
	}
	return stateBox{}, false
}

// A strokeHeading is the direction in which a stroke runs, as the offset to its next cell.
type strokeHeading struct{ dx, dy int }

var (
	headingRight = strokeHeading{dx: 1}
	headingLeft  = strokeHeading{dx: -1}
	headingDown  = strokeHeading{dy: 1}
	headingUp    = strokeHeading{dy: -1}
)

// strokeStarts has the junctions at which a stroke leaves a box. As in the next table, each glyph has a
// thin, a heavy and a double form.
var strokeStarts = map[rune]strokeHeading{
	'├': headingRight, '┝': headingRight, '╞': headingRight,
	'┤': headingLeft, '┥': headingLeft, '╡': headingLeft,
	'┬': headingDown, '┰': headingDown, '╥': headingDown,
	'┴': headingUp, '┸': headingUp, '╨': headingUp,
}

// strokeSegments has the two directions that each line or corner connects.
var strokeSegments = []struct {
	glyphs string
	a, b   strokeHeading
}{
	{"─━═", headingRight, headingLeft},
	{"│┃║", headingDown, headingUp},
	{"╭┏╔", headingRight, headingDown},
	{"╮┓╗", headingLeft, headingDown},
	{"╰┗╚", headingRight, headingUp},
	{"╯┛╝", headingLeft, headingUp},
}

var strokeArrowheads = map[rune]strokeHeading{'►': headingRight, '◄': headingLeft, '▼': headingDown, '▲': headingUp}

// after returns the heading with which a stroke leaves glyph, or false if glyph doesn't continue the stroke.
func (h strokeHeading) after(glyph rune) (strokeHeading, bool) {
	cameFrom := strokeHeading{dx: -h.dx, dy: -h.dy}
	for _, segment := range strokeSegments {
		if !strings.ContainsRune(segment.glyphs, glyph) {
			continue
		}
		switch cameFrom {
		case segment.a:
			return segment.b, true
		case segment.b:
			return segment.a, true
		}
	}
	return h, false
}

// A drawnStroke is a line on the screen that ends in an arrowhead.
type drawnStroke struct {
	glyphs     string // the junction, lines and corners, without the arrowhead
	endX, endY int    // the position of the arrowhead
}

// followStroke follows the stroke that starts at column x of row y. It returns false unless the stroke
// ends in an arrowhead that points along it.
func followStroke(g runeGrid, x, y int, heading strokeHeading) (drawnStroke, bool) {
	const maxLength, maxCountWidth = 1000, 14
	glyphs := string(g.at(x, y))
	countWidth := 0

	for range maxLength {
		x += heading.dx
		y += heading.dy
		glyph := g.at(x, y)
		if strokeArrowheads[glyph] == heading {
			return drawnStroke{glyphs: glyphs, endX: x, endY: y}, true
		}

		// A count may interrupt a horizontal line, as in "━ 2 ━".
		isPartOfCount := heading.dy == 0 && (glyph == ' ' || unicode.IsDigit(glyph) || unicode.IsLower(glyph))
		if isPartOfCount && countWidth < maxCountWidth {
			countWidth++
			continue
		}

		next, continues := heading.after(glyph)
		if !continues {
			break
		}
		glyphs += string(glyph)
		heading = next
	}
	return drawnStroke{}, false
}

// A namedEdge is a transition between two states, such as OnlinePartition and OfflinePartition.
type namedEdge struct{ from, to string }

func (e namedEdge) String() string { return e.from + " → " + e.to }

// readDrawnEdges follows each stroke that leaves the box of one of the states. It reports strokes that
// are broken, lead nowhere or repeat an edge.
func readDrawnEdges(t *testing.T, g runeGrid, states []string) map[namedEdge]drawnStroke {
	t.Helper()
	boxes := map[string]stateBox{}
	for _, state := range states {
		boxes[state] = mustFindStateBox(t, g, state)
	}

	edges := map[namedEdge]drawnStroke{}
	for _, from := range states {
		for _, stroke := range readStrokesLeaving(t, g, boxes[from]) {
			edge := namedEdge{from: from}
			for state, box := range boxes {
				if box.hasOnBorder(stroke.endX, stroke.endY) {
					edge.to = state
				}
			}

			if edge.to == "" {
				t.Errorf("a stroke from %s ends at no box", from)
			}
			if _, isRepeat := edges[edge]; isRepeat {
				t.Errorf("the edge %v is drawn twice", edge)
			}
			edges[edge] = stroke
		}
	}
	return edges
}

// readStrokesLeaving follows the stroke from each junction in a box's border.
func readStrokesLeaving(t *testing.T, g runeGrid, box stateBox) []drawnStroke {
	t.Helper()
	var strokes []drawnStroke
	for y := box.top; y <= box.bottom; y++ {
		for x := box.left; x <= box.right; x++ {
			heading, isJunction := strokeStarts[g.at(x, y)]
			if !isJunction || !box.hasOnBorder(x, y) {
				continue
			}

			stroke, ok := followStroke(g, x, y, heading)
			if !ok {
				t.Errorf("the stroke from column %d, row %d ends without an arrowhead", x, y)
				continue
			}
			strokes = append(strokes, stroke)
		}
	}
	return strokes
}
