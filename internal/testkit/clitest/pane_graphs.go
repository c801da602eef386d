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
//	+2 New        in the graph's title, if only Online and Offline have room for a box
//
// A box has no number if the count is 0, and "-" if it is unknown.

var (
	graphTitle    = regexp.MustCompile(`\n│? *(Partitions|Replicas) `)
	leadingNumber = regexp.MustCompile(`^ ?(\d*)`)

	// compactGraphs matches two graphs side by side that have only the boxes Online and Offline. It
	// captures the rest of each title, and then the two counts of each graph.
	compactGraphs = regexp.MustCompile(
		`\nPartitions(.*) Replicas(.*)\n┌─Online.*\n` + strings.Repeat(`.*?│ (\d*) .*?► (\d*) `, 2))

	// labeler turns a state's name into its label in a graph, such as OnlinePartition into Online.
	labeler = strings.NewReplacer("Partition", "", "Replica", "")
)

// GraphCounts returns the count of each partition and replica state on a screen, by the state's name.
// It returns nil if a count is not visible or unknown.
func GraphCounts(screen string) map[string]int {
	if m := compactGraphs.FindStringSubmatch(screen); m != nil {
		partitions := compactGraph{title: m[1], online: m[3], offline: m[4]}
		replicas := compactGraph{title: m[2], online: m[5], offline: m[6]}
		return readCounts(partitions, replicas)
	}

	// Split the screen into what precedes the graphs, the partition graph and the replica graph.
	parts := graphTitle.Split(screen, 3)
	if len(parts) < 3 {
		return nil
	}
	return readCounts(fullGraph(parts[1]), fullGraph(parts[2]))
}

type graph interface {
	// count returns the count of the state with the given label, and whether it is shown.
	count(label string) (n int, ok bool)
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

// A compactGraph has boxes only for Online and Offline. Other states with members appear in its title.
type compactGraph struct{ title, online, offline string }

func (g compactGraph) count(label string) (int, bool) {
	var digits string
	switch label {
	case "Online":
		digits = g.online
	case "Offline":
		digits = g.offline
	}
	if m := regexp.MustCompile(`\+(\d+) ` + label + `\b`).FindStringSubmatch(g.title); m != nil {
		digits = m[1]
	}

	n, _ := strconv.Atoi(digits) // no digits mean 0
	return n, true
}

// A fullGraph is the text of a graph that has a box or brackets for every state.
type fullGraph string

func (g fullGraph) count(label string) (int, bool) {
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
	return 0, false
}

// parseCount reads the count at the start of text.
func parseCount(text string) (n int, known bool) {
	if strings.HasPrefix(strings.TrimPrefix(text, " "), "-") {
		return 0, false
	}
	n, _ = strconv.Atoi(leadingNumber.FindStringSubmatch(text)[1]) // no digits mean 0
	return n, true
}
