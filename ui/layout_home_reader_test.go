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
	kind string // a key of homeLandmarkPatterns
	name string
	x, y int
}

// homeLandmarkPatterns has a pattern for each kind of landmark, which captures its name.
var homeLandmarkPatterns = map[string]*regexp.Regexp{
	// A pane's title is set into its border: "─ Health ─".
	"pane": regexp.MustCompile(`─ (Needs attention|Health|State machines|Leaders by broker|Deletion queue|` +
		`Recent events|By broker|Problem topics) ─`),

	// A graph is headed "Partitions" or "Replicas".
	"graph": regexp.MustCompile(`\b(Partitions|Replicas) `),

	// A state's name follows the left edge of its box, or an arrowhead there: "[New ", "│ New " or "► New ".
	"state": regexp.MustCompile(`(?:\[|[│►◄] )(NonExistent|New|Online|Offline|Deletion[A-Z]\w+) `),
}

// homeLandmarks returns the landmarks on a screen, in reading order.
func homeLandmarks(text string) []homeLandmark {
	var landmarks []homeLandmark
	for y, row := range strings.Split(text, "\n") {
		for kind, pattern := range homeLandmarkPatterns {
			for _, match := range pattern.FindAllStringSubmatchIndex(row, -1) {
				nameStart, nameEnd := match[2], match[3]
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

// homeStateCounts returns the number in each box of the graphs, by names such as "Replicas Offline". A
// box without a number counts as 0. Depending on the room, a box has one of two forms:
//
//	[Online 490 ▇▇▇]      │ Online  │
//	                      │ 490 ▇▇▇ │
func homeStateCounts(text string) map[string]int {
	grid := newRuneGrid(text)
	counts := map[string]int{}
	currentGraph := ""
	for _, landmark := range homeLandmarks(text) {
		switch landmark.kind {
		case "graph":
			currentGraph = landmark.name
		case "state":
			x, y := landmark.x, landmark.y
			if grid.at(x-1, y) == '[' {
				x += len(landmark.name) + 1
			} else {
				y++
			}
			count, _ := findCountOnHome(leadingCount, string(grid[y][x:]))
			counts[currentGraph+" "+landmark.name] = count
		}
	}
	return counts
}

// findCountOnHome returns the number that pattern captures in text. Without a match, it returns 0 and false.
func findCountOnHome(pattern *regexp.Regexp, text string) (n int, found bool) {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	n, _ = strconv.Atoi(match[1])
	return n, true
}
