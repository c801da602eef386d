package ui

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/ui/internal/canvas"
)

// This file reads the positions of labels, and the counts in the state graphs, from the text of the Home view.
// testdata/views/home.txt has pictures of it.

// A homeLandmark is a label that must not move, and its column and row.
type homeLandmark struct {
	kind homeLandmarkKind
	name string
	x, y int
}

type homeLandmarkKind string

const (
	homePaneLandmark  homeLandmarkKind = "pane"
	homeGraphLandmark homeLandmarkKind = "graph"
	homeStateLandmark homeLandmarkKind = "state"
)

// stateBoxLeftEdge matches what precedes a state's name in "[New ", "│ New ", "► New " or "◄ New ". An
// arrowhead replaces the box's border where an edge arrives.
const stateBoxLeftEdge = `(?:\[|│ |► |◄ )`

// homeLandmarkPatterns has a pattern for each kind of landmark, which captures its name.
var homeLandmarkPatterns = map[homeLandmarkKind]*regexp.Regexp{
	// A pane's title is set into its border: "─ Health ─".
	homePaneLandmark: regexp.MustCompile(`─ (Needs attention|Health|State machines|Leaders by broker|Deletion queue|` +
		`Recent events|By broker|Problem topics) ─`),

	// A graph is headed "Partitions" or "Replicas".
	homeGraphLandmark: regexp.MustCompile(`\b(Partitions|Replicas) `),

	// A state's name is in its box.
	homeStateLandmark: regexp.MustCompile(stateBoxLeftEdge + `(NonExistent|New|Online|Offline|Deletion[A-Z]\w+) `),
}

// homeLandmarks returns the landmarks on a screen, in reading order.
func homeLandmarks(text string) []homeLandmark {
	var landmarks []homeLandmark
	for y, row := range strings.Split(text, "\n") {
		for kind, pattern := range homeLandmarkPatterns {
			for _, match := range pattern.FindAllStringSubmatchIndex(row, -1) {
				nameStart, nameEnd := match[2], match[3] // of the captured group
				name := row[nameStart:nameEnd]
				if name == "Problem topics" {
					name = "By broker" // one pane has either title, depending on its contents
				}
				landmarks = append(landmarks, homeLandmark{kind, name, canvas.Width(row[:nameStart]), y})
			}
		}
	}
	slices.SortFunc(landmarks, func(a, b homeLandmark) int { return cmp.Or(a.y-b.y, a.x-b.x) })
	return landmarks
}

var leadingCount = regexp.MustCompile(`^(\d+)`)

// homeStateCounts returns the number in each box of the graphs, by names such as "Replicas Offline".
func homeStateCounts(text string) map[string]int {
	grid := newRuneGrid(text)
	counts := map[string]int{}

	// One graph is above the other, so in reading order each heading is followed by its own boxes.
	heading := ""
	for _, landmark := range homeLandmarks(text) {
		switch landmark.kind {
		case homeGraphLandmark:
			heading = landmark.name
		case homeStateLandmark:
			counts[heading+" "+landmark.name] = countInHomeStateBox(grid, landmark)
		}
	}
	return counts
}

// countInHomeStateBox returns the number in a state's box, or 0 if it has none. Depending on the room, the
// number is after the state's name or below it:
//
//	[Online 490 ▇▇▇]      │ Online  │
//	                      │ 490 ▇▇▇ │
func countInHomeStateBox(grid runeGrid, state homeLandmark) int {
	var text string
	if isOneRowBox := grid.at(state.x-1, state.y) == '['; isOneRowBox {
		text = strings.TrimPrefix(string(grid[state.y][state.x:]), state.name+" ")
	} else {
		text = string(grid[state.y+1][state.x:])
	}
	count, _ := findCountOnHome(leadingCount, text)
	return count
}

// findCountOnHome returns the number that pattern captures in text, which is all or part of Home.
// Without a match, it returns 0 and false.
func findCountOnHome(pattern *regexp.Regexp, text string) (n int, found bool) {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	n, _ = strconv.Atoi(match[1])
	return n, true
}
