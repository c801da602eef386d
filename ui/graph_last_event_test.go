package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// After anything that an operator would call one event, Home's graphs show each of its transitions, and
// agree with Recent events. This test takes the expected counts from the history's single records.
func TestGraphsShowWholeOfLastEvent(t *testing.T) {
	t.Parallel()
	const usualSeeds, thoroughSeeds, allSeeds = 6, 21, 300
	for seed := range uint64(rounds.Tiered(usualSeeds, thoroughSeeds, allSeeds)) {
		checkGraphsAfterRandomEvents(t, seed)
	}
}

func checkGraphsAfterRandomEvents(t *testing.T, seed uint64) {
	const stream, events = 78, 12
	incident := newHomeIncident(rand.New(rand.NewPCG(stream, seed)))
	defer incident.engine.Close()

	sizes := []terminalSize{{80, 24}, {120, 36}, {200, 50}}
	size := sizes[seed%uint64(len(sizes))]
	s := newScreen(incident.frame(), size.w, size.h)

	for range events {
		start := s.frame.History.End()
		what := incident.causeOneEvent()
		incident.runUntilIdle()
		f := incident.frameWithoutFindings()
		f.Run = frame.Running
		s.setFrame(f)

		want := recordedEdgeCounts(f.History, start)
		if len(want) == 0 {
			continue // the graphs keep the event before
		}

		got := s.readEdgeCounts()
		if !maps.Equal(got, want) {
			t.Fatalf("seed %d, %s: got the counts %v, want %v:\n%s", seed, what, got, want, s.text())
		}
		if err := checkAgainstRecentEvents(f, start, got); err != nil {
			t.Fatalf("seed %d, %s: %v:\n%s", seed, what, err, s.text())
		}
	}
}

// causeOneEvent starts a random change of the cluster, and returns its name.
func (c *homeIncident) causeOneEvent() string {
	const millisBetweenEvents = 60_000
	c.Now += millisBetweenEvents

	id := int32(1 + c.random.IntN(min(c.brokerCount, 4)))
	switch choice := c.random.IntN(6); {
	case choice == 0:
		topic := c.randomTopic()
		c.createTopic(topic.name, topic.assignment...)
		return "a new topic"
	case choice == 1:
		c.deleteThirdOfTopics()
		return "deletions"
	case c.isDown[id]:
		c.isDown[id] = false
		c.startBroker(id).runUntilIdle()
		c.expandISRs()
		return "a start"
	case choice == 2:
		c.isDown[id] = true
		c.killBroker(id)
		return "a failure"
	}

	// A broker repeats its request if it has no answer yet.
	for range 1 + c.random.IntN(2) {
		c.requestShutdown(id)
		c.runUntilIdle()
	}
	c.isDown[id] = true
	c.killBroker(id)
	return "a graceful shutdown"
}

// edgeCounts holds the numbers of transitions along an edge.
type edgeCounts struct{ made, failed int }

// recordedEdgeCounts counts the transitions in the records from start on.
func recordedEdgeCounts(records history.View, start int) map[graph.Edge]edgeCounts {
	byEdge := map[graph.Edge]edgeCounts{}
	for n := start; n < records.End(); n++ {
		transition, ok := graph.TransitionOf(records.Record(n).Step)
		if !ok || transition.Illegal {
			continue
		}

		counts := byEdge[transition.Edge]
		if transition.Refused {
			counts.failed++
		} else {
			counts.made++
		}
		byEdge[transition.Edge] = counts
	}
	return byEdge
}

var edgeLabelPart = regexp.MustCompile(`(✗?)(\d+)`)

// readEdgeCounts draws the screen, and returns the numbers on the edges that have any.
func (s *screen) readEdgeCounts() map[graph.Edge]edgeCounts {
	grid := newRuneGrid(s.text())
	origin := s.findPartitionsHeading()

	byEdge := map[graph.Edge]edgeCounts{}
	for _, picture := range []*graph.Picture{s.graphs.pair.Partitions, s.graphs.pair.Replicas} {
		for edge, place := range picture.Places {
			if counts := parseEdgeLabel(textInBlock(grid, origin, place.Block)); counts != (edgeCounts{}) {
				byEdge[edge] = counts
			}
		}
		origin.Y += picture.H
	}
	return byEdge
}

func textInBlock(grid runeGrid, origin graph.Point, block graph.Block) string {
	var text strings.Builder
	for y := block.Y; y < block.Y+block.H; y++ {
		for x := block.X; x < block.X+block.W; x++ {
			text.WriteRune(grid.at(origin.X+x, origin.Y+y))
		}
		text.WriteString("\n")
	}
	return text.String()
}

func parseEdgeLabel(label string) (counts edgeCounts) {
	for _, match := range edgeLabelPart.FindAllStringSubmatch(label, -1) {
		n, _ := strconv.Atoi(match[2])
		if isFailure := match[1] != ""; isFailure {
			counts.failed = n
		} else {
			counts.made = n
		}
	}
	return counts
}

// These match the phrases of Recent events that count transitions. One without a number counts one.
var (
	newLeadersPhrase = regexp.MustCompile(`(\d+) (?:leaders? moved|partitions? back online)|now leads`)
	stoppedPhrase    = regexp.MustCompile(`(\d+) replicas?(?: on brokers? [\d, and]+)? went offline`)
	restartedPhrase  = regexp.MustCompile(`(\d+) replicas? back online`)
	deletionPhrase   = regexp.MustCompile(`replicas?.* deleted`)
)

// checkAgainstRecentEvents compares the counts on the edges with the rows for the records from start on.
func checkAgainstRecentEvents(f *frame.Frame, start int, byEdge map[graph.Edge]edgeCounts) error {
	rows := ""
	episodes := f.History.Episodes
	for i := episodes.Search(start); i < episodes.Len(); i++ {
		rows += episodeRow{Episode: episodes.At(i), history: &f.History}.summary().Text() + "\n"
	}

	online, offline := graph.OfPartitions(model.OnlinePartition), graph.OfPartitions(model.OfflinePartition)
	running, stopped := graph.OfReplicas(model.OnlineReplica), graph.OfReplicas(model.OfflineReplica)
	made := func(from, to graph.State) int { return byEdge[graph.Edge{From: from, To: to}].made }

	onEdges := map[*regexp.Regexp]int{
		newLeadersPhrase: made(online, online) + made(offline, online),
		restartedPhrase:  made(stopped, running),
	}
	if !deletionPhrase.MatchString(rows) { // such a row doesn't count the replicas that it stops first
		onEdges[stoppedPhrase] = made(running, stopped)
	}

	for phrase, want := range onEdges {
		if got := sumOfMatches(phrase, rows); got != want {
			return fmt.Errorf("the graphs count %d, but %s adds up to %d in\n%s", want, phrase, got, rows)
		}
	}
	return nil
}

func sumOfMatches(phrase *regexp.Regexp, text string) (sum int) {
	for _, match := range phrase.FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(match[1])
		sum += max(n, 1)
	}
	return sum
}
