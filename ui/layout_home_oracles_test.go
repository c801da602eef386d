package ui

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// This file has the checks of TestHomeLayoutIsStableDuringIncidents. They read the text of the Home
// view, as an operator would. testdata/views/home.txt has pictures of it.

// A homeChecker shows the same frames on two screens, and checks each picture of the animated one.
type homeChecker struct {
	t          *testing.T
	seed       uint64 // for failure messages
	isObserver bool   // frames are shown in observe mode

	animated *screen
	static   *screen        // without animations, so its counts can't lag
	layout   []homeLandmark // in the first picture
}

// showFirst shows the frame whose layout all later pictures must keep.
func (c *homeChecker) showFirst(f model.Frame) {
	c.setFrame(f)
	c.layout = homeLandmarks(c.animated.text())
	if len(c.layout) < 15 {
		c.t.Fatalf("seed %d: got landmarks %v, want at least 15", c.seed, c.layout)
	}
	c.checkPicture()
}

// showFor shows a frame, and checks every third picture until the given time has passed.
func (c *homeChecker) showFor(f model.Frame, d time.Duration) {
	c.setFrame(f)
	c.checkPicture()

	clock := &c.animated.motion
	end := clock.now.Add(d)
	for clock.now.Before(end) {
		clock.advance(clock.now.Add(3 * minRedrawInterval))
		c.animated.dirty = true
		c.checkPicture()
	}
}

func (c *homeChecker) setFrame(f model.Frame) {
	if c.isObserver {
		f.Mode = model.ObserveMode
		f.Following = &model.Following{On: true}
		f.Asking = &model.Asking{}
	}
	c.animated.setFrame(&f)
	c.static.setFrame(&f)
}

func (c *homeChecker) checkPicture() {
	s := c.animated
	text := s.text()

	err := errors.Join(
		c.checkLayout(text),
		c.checkCounts(text),
		checkHomeFindings(text, s.frame),
		checkHomeDeletionQueue(text, s.frame),
		checkHomeLeaders(text, s.frame),
	)
	if err != nil {
		c.t.Fatalf("seed %d, %dx%d: %v\n%s", c.seed, s.w, s.h, err, text)
	}
}

func (c *homeChecker) checkLayout(text string) error {
	if got := homeLandmarks(text); !slices.Equal(got, c.layout) {
		return fmt.Errorf("got layout %v, want %v", got, c.layout)
	}
	return nil
}

func (c *homeChecker) checkCounts(text string) error {
	counts := homeStateCounts(text)
	if want := homeStateCounts(c.static.text()); !maps.Equal(counts, want) {
		return fmt.Errorf("got counts %v, want %v, as without animation", counts, want)
	}

	// During a deletion, the graph may show inferred states that the frame's view lacks.
	view := c.animated.frame.View
	if view.TopicsToBeDeleted.Len() > 0 {
		return nil
	}
	if got, want := counts["Replicas Offline"], view.ReplicaCounts[model.OfflineReplica]; got != want {
		return fmt.Errorf("got %d offline replicas, want %d", got, want)
	}
	return nil
}

// A homeLandmark is a label that must not move, and its column and row.
type homeLandmark struct {
	kind string // "pane", "graph" or "state"
	name string
	x, y int
}

// The name of each group is a kind of landmark.
var homeLandmarkPattern = regexp.MustCompile(
	`─ (?P<pane>Needs attention|Health|State machines|Leaders by broker|Deletion queue|Recent events|By broker) ─` +
		`|\b(?P<graph>Partitions|Replicas) ` +
		`|(?:[│►] |\[|◄ )(?P<state>NonExistent|New|Online|Offline|Deletion[A-Z]\w+) `)

// One pane has the title "By broker" or "Problem topics", depending on its contents.
var unifyHomeTitles = strings.NewReplacer("By broker ──", "By broker ─", "Problem topics", "By broker")

// homeLandmarks returns the landmarks on a screen, in reading order.
func homeLandmarks(text string) []homeLandmark {
	var landmarks []homeLandmark
	for y, row := range strings.Split(unifyHomeTitles.Replace(text), "\n") {
		for _, match := range homeLandmarkPattern.FindAllStringSubmatchIndex(row, -1) {
			for group, kind := range homeLandmarkPattern.SubexpNames() {
				start, end := match[2*group], match[2*group+1]
				if kind != "" && start >= 0 {
					landmarks = append(landmarks, homeLandmark{kind, row[start:end], canvas.Width(row[:start]), y})
				}
			}
		}
	}
	return landmarks
}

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
			counts[currentGraph+" "+landmark.name] = homeNumberOr(0, homeBoxCount, string(grid[y][x:]))
		}
	}
	return counts
}

// A pattern for a count captures the number. A pattern for a row matches once in each row of a list.
var (
	homeBoxCount = regexp.MustCompile(`^(\d+)`)

	homeFindingRow         = regexp.MustCompile(`(?m)^│? +[✗!·] \S`)
	homeHiddenFindingCount = regexp.MustCompile(`(\d+) more; z zooms`)

	homeDeletionRow         = regexp.MustCompile(` [\d?]+ of \d+(  |│|\n)`) // as in "510 of 600"
	homeShownDeletionCount  = regexp.MustCompile(`Deletion queue ─ (\d+) of`)
	homeHiddenDeletionCount = regexp.MustCompile(`Deletion queue ─ (\d+) more`)

	homeBrokerRow        = regexp.MustCompile(` broker \d+ +(\d+( |\n)|down|not )`)
	homeShownBrokerCount = regexp.MustCompile(panes.LeadersTitle + ` ─ (\d+) of`)
)

// homeNumberOr returns the number that pattern captures in text, or fallback if it doesn't match.
func homeNumberOr(fallback int, pattern *regexp.Regexp, text string) int {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return fallback
	}
	n, _ := strconv.Atoi(match[1])
	return n
}

// checkHomeFindings checks that each finding is either shown or counted as hidden, and that the worst
// one is shown with its fix.
func checkHomeFindings(text string, f *model.Frame) error {
	findings := slices.Collect(f.Attention.All)
	aboveGraphs, _, _ := strings.Cut(text, "NonExistent")
	shown := len(homeFindingRow.FindAllString(aboveGraphs, -1))
	hidden := homeNumberOr(0, homeHiddenFindingCount, text)
	if shown+hidden != len(findings) {
		return fmt.Errorf("got %d findings shown and %d counted as hidden, want %d in all", shown, hidden, len(findings))
	}
	if len(findings) == 0 {
		return nil
	}

	// Sentences may be wrapped or cut off, so look only for their start.
	startOf := func(sentence string) string { return sentence[:min(len(sentence), 10)] }
	worst := findings[0]
	if !strings.Contains(text, startOf(worst.Text)) {
		return fmt.Errorf("want the worst finding, %q", worst.Text)
	}
	if len(worst.Fix) > 0 && !strings.Contains(text, " f "+startOf(worst.Fix[0].Do)) {
		return fmt.Errorf("want the fix of the worst finding, %q", worst.Fix[0].Do)
	}
	return nil
}

// checkHomeDeletionQueue checks that each queued topic has a row, unless the title says otherwise.
func checkHomeDeletionQueue(text string, f *model.Frame) error {
	notHidden := f.View.TopicsToBeDeleted.Len() - homeNumberOr(0, homeHiddenDeletionCount, text)
	want := homeNumberOr(notHidden, homeShownDeletionCount, text)
	if got := len(homeDeletionRow.FindAllString(text, -1)); got < want {
		return fmt.Errorf("got %d rows in the deletion queue, want at least %d", got, want)
	}
	return nil
}

// checkHomeLeaders checks that each broker has a row of leaders, unless the title says otherwise.
func checkHomeLeaders(text string, f *model.Frame) error {
	if !strings.Contains(text, panes.LeadersTitle) {
		return nil // the screen has no room for this pane
	}
	want := homeNumberOr(len(f.Brokers), homeShownBrokerCount, text)
	if got := len(homeBrokerRow.FindAllString(text, -1)); got < want {
		return fmt.Errorf("got the leaders of %d brokers, want at least %d", got, want)
	}
	return nil
}
