package clitest

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// The dashboard draws the partition and replica state machines as two graphs, with a count for each
// state. This file reads those counts back from the text on the screen. Depending on the terminal's size,
// a state is drawn in one of three ways:
//
//	│ Online │    as a box, with the count below the name
//	│ 12     │
//
//	[Online 12]   in brackets, with the count after the name
//
//	+2 New        in a note, if the graph leaves the state out
//
// A box has no number if the count is 0, and "-" if it is unknown.

var (
	graphTitle    = regexp.MustCompile(`\n│? *(Partitions|Replicas) `)
	leadingNumber = regexp.MustCompile(`^ ?(\d*)`)

	// labeler turns a state's name into its label in a graph, such as OnlinePartition into Online.
	labeler = strings.NewReplacer("Partition", "", "Replica", "")
)

// GraphCounts returns the count of each partition and replica state on a screen, by the state's name.
// It returns nil if a count is not visible or unknown.
func GraphCounts(screen string) map[string]int {
	// Split the screen into what precedes the graphs, the partition graph and the replica graph.
	parts := graphTitle.Split(screen, 3)
	if len(parts) < 3 {
		return nil
	}
	return readCounts(graph(parts[1]), graph(parts[2]))
}

func readCounts(partitions, replicas graph) map[string]int {
	graphOf := map[string]graph{}
	for _, state := range model.PartitionStates {
		graphOf[state.String()] = partitions
	}
	for _, state := range model.ReplicaStates {
		graphOf[state.String()] = replicas
	}

	counts := map[string]int{}
	for state, g := range graphOf {
		n, ok := g.count(labeler.Replace(state))
		if !ok {
			return nil
		}
		counts[state] = n
	}
	return counts
}

// A graph is the text of one state machine's graph.
type graph string

// count returns the count of the state with the given label, and whether it is shown.
func (g graph) count(label string) (int, bool) {
	if note := regexp.MustCompile(`\+(\d+) ` + label + `\b`).FindStringSubmatch(string(g)); note != nil {
		return parseCount(note[1])
	}

	// The label follows either a bracket, or a box's left edge and a space.
	labelPattern := regexp.MustCompile(`(?:\[|[│►◄┤┥╡ ] )(` + label + `)\b`)
	lines := strings.Split(string(g), "\n")
	for row, line := range lines {
		match := labelPattern.FindStringSubmatchIndex(line)
		if match == nil {
			continue
		}

		inBrackets := line[match[0]] == '['
		labelStart, labelEnd := match[2], match[3]
		if inBrackets || row+1 == len(lines) {
			return parseCount(line[labelEnd:])
		}
		column := len([]rune(line[:labelStart]))
		below := []rune(lines[row+1])
		return parseCount(string(below[min(column, len(below)):]))
	}

	// A state that is left out, and has no note, is empty. Every graph has the state Offline.
	return 0, label != "Offline"
}

// parseCount reads the count at the start of text.
func parseCount(text string) (n int, known bool) {
	if strings.HasPrefix(strings.TrimPrefix(text, " "), "-") {
		return 0, false
	}
	n, _ = strconv.Atoi(leadingNumber.FindStringSubmatch(text)[1]) // no digits mean 0
	return n, true
}
