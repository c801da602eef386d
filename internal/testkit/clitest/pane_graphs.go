package clitest

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

var (
	aNumber    = regexp.MustCompile(`^ ?(\d*)`)
	graphTitle = regexp.MustCompile(`\n│? *(Partitions|Replicas) `)
	stateWords = strings.NewReplacer("Partition", "", "Replica", "")
)

// GraphCounts reads the number of members of each state in both graphs. It returns nil if one is
// not visible, or not known.
func GraphCounts(text string) map[string]int {
	if m := halfGraphs.FindStringSubmatch(text); m != nil {
		return halfCounts(m[1:])
	}
	graphs := graphTitle.Split(text, 3)
	if len(graphs) < 3 {
		return nil
	}
	partitions, replicas := graphs[1], graphs[2]
	out := map[string]int{}
	for _, s := range model.PartitionStates {
		out[s.String()] = nodeCount(partitions, s.String())
	}
	for _, s := range model.ReplicaStates {
		out[s.String()] = nodeCount(replicas, s.String())
	}
	if slices.Contains(slices.Collect(maps.Values(out)), -1) {
		return nil
	}
	return out
}

// halfGraphs are those of only Online and Offline, side by side: the rest of each title, and the four numbers.
var halfGraphs = regexp.MustCompile(`\nPartitions(.*) Replicas(.*)\n┌─Online.*\n` + strings.Repeat(`.*?│ (\d*) .*?► (\d*) `, 2))

func halfCounts(parts []string) map[string]int {
	out := map[string]int{}
	count := func(state, title, online, offline string) {
		short := stateWords.Replace(state)
		text := map[string]string{"Online": online, "Offline": offline}[short]
		if m := regexp.MustCompile(`\+(\d+) ` + short + `\b`).FindStringSubmatch(title); m != nil {
			text = m[1]
		}
		out[state], _ = strconv.Atoi(text) // an empty box has no number
	}
	for _, s := range model.PartitionStates {
		count(s.String(), parts[0], parts[2], parts[3])
	}
	for _, s := range model.ReplicaStates {
		count(s.String(), parts[1], parts[4], parts[5])
	}
	return out
}

// nodeCount reads the number below the name of a state, or behind it in brackets; or is -1.
func nodeCount(graph, state string) int {
	lines := strings.Split(graph, "\n")
	name := regexp.MustCompile(`(?:\[|[│►◄┤┥╡ ] )(` + stateWords.Replace(state) + `)\b`)
	for y := range lines {
		at := name.FindStringSubmatchIndex(lines[y])
		if at == nil {
			continue
		}
		members := lines[y][at[3]:]
		if x := len([]rune(lines[y][:at[2]])); lines[y][at[0]] != '[' && y+1 < len(lines) {
			below := []rune(lines[y+1])
			members = string(below[min(x, len(below)):])
		}
		if strings.HasPrefix(strings.TrimPrefix(members, " "), "-") {
			return -1
		}
		n, _ := strconv.Atoi(aNumber.FindStringSubmatch(members)[1]) // an empty box has no number
		return n
	}
	return -1
}
