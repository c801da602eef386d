package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// landmark is the title of a pane, or the name of a graph or of a state.
var landmark = regexp.MustCompile(`─ (Needs attention|Health|State machines|Leaders by broker|Deletion queue|Recent events|By broker|Problem topics) ─|` +
	`\b(Partitions|Replicas) |(?:[│►] |\[|◄ )(NonExistent|New|Online|Offline|Deletion[A-Z]\w+) `)

// landmarks says what is where on a screen. The pane of the worst partitions has one of two titles.
func landmarks(text string) (found []string) {
	for y, row := range strings.Split(text, "\n") {
		row = strings.NewReplacer("By broker ──", "By broker ─", "Problem topics", "By broker").Replace(row)
		for _, at := range landmark.FindAllStringSubmatchIndex(row, -1) {
			for i := 2; i < len(at); i += 2 {
				if at[i] >= 0 {
					found = append(found, fmt.Sprintf("%s at %d,%d", row[at[i]:at[i+1]], canvas.Width(row[:at[i]]), y))
				}
			}
		}
	}
	return found
}

// shownCounts reads the number of each state from a screen: behind its name, or below that.
func shownCounts(text string) map[string]int {
	counts, screen, machine := map[string]int{}, newRuneGrid(text), ""
	for _, mark := range landmarks(text) {
		var name string
		var x, y int
		switch fmt.Sscanf(mark, "%s at %d,%d", &name, &x, &y); {
		case y == 0: // the title of a pane
			continue
		case name == "Partitions" || name == "Replicas":
			machine = name
			continue
		case screen.at(x-1, y) == '[':
			x += len(name) + 1
		default:
			y++
		}
		digits := regexp.MustCompile(`^\d*`).FindString(string(screen[y][x:]))
		counts[machine+" "+name], _ = strconv.Atoi(digits)
	}
	return counts
}

// incident breaks and repairs a random cluster.
type incident struct {
	*simCluster
	random *rand.Rand
	up     []bool // by the broker's id, less one
	topics int
}

func newIncident(random *rand.Rand) *incident {
	x := &incident{random: random, up: make([]bool, 3+random.IntN(1+random.IntN(20)))}
	x.simCluster = newSimClusterWith(func(s *simCluster) {
		x.simCluster = s
		for i := range x.up {
			x.toggleBroker(i)
		}
		for range 2 + random.IntN(12) {
			x.addTopic()
		}
	})
	if random.IntN(2) == 0 {
		x.settings = nil // then findings come with their assumptions
	}
	return x
}

func (x *incident) toggleBroker(i int) {
	if x.up[i] {
		x.killBroker(int32(i + 1))
	} else {
		x.startBroker(int32(i + 1))
	}
	x.up[i] = !x.up[i]
}

func (x *incident) addTopic() {
	lists, factor := make([][]int32, 1+x.random.IntN(1+x.random.IntN(30))), 1+x.random.IntN(3)
	for n := range lists {
		for _, i := range x.random.Perm(len(x.up))[:factor] {
			lists[n] = append(lists[n], int32(i+1))
		}
	}
	x.topics++
	x.createTopic(strings.Repeat("a.long.name.", x.random.IntN(6))+"topic"+itoa(x.topics), lists...)
}

// next makes one change, and returns the frames that show it: some of them in the middle of an event.
func (x *incident) next() (frames []*model.Frame) {
	v := x.engine.View()
	switch x.random.IntN(6) {
	case 0:
		x.addTopic()
	case 1:
		for t := range v.Topics() {
			if x.random.IntN(3) == 0 && !v.IsQueued(t.Name) {
				x.deleteTopic(t.Name)
			}
		}
	case 2:
		x.expandISRs()
	default:
		x.toggleBroker(x.random.IntN(min(len(x.up), 4)))
	}
	x.Now += 2000
	x.runUntil(func(at model.Step) bool {
		if x.history.BeginsPhase(at) && x.random.IntN(8) == 0 {
			f := x.frame()
			f.Run = model.Running
			frames = append(frames, f)
		}
		return false
	})
	return append(frames, x.frame())
}

// While random clusters are broken and repaired, every pane and box of Home keeps its place, nothing is left out without
// a sign, and the counts are the cluster's in every picture. An observer gets the steps of a change late.
func TestHomeHoldsStill(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(2, 12, 200)) {
		random := rand.New(rand.NewPCG(77, seed))
		x := newIncident(random)
		w, h, observes := usualWidth+random.IntN(2)*random.IntN(150), usualHeight+random.IntN(2)*random.IntN(45), seed%2 == 1
		s, still := newAnimatedScreen(x.frame(), w, h), newScreen(nil, w, h)
		var places []string
		look := func() {
			s.dirty = true
			text := s.text()
			if places == nil {
				places = landmarks(text)
			}
			if fault := homeFault(s, still, places); fault != "" {
				t.Fatalf("seed %d, %dx%d: %s\n%s", seed, w, h, fault, text)
			}
		}
		show := func(f model.Frame, wait time.Duration) {
			if observes {
				f.Mode = model.ObserveMode
				f.Following = &model.Following{On: true}
				f.Asking = &model.Asking{}
			}
			s.setFrame(&f)
			still.setFrame(&f)
			for until := s.motion.now.Add(wait); ; s.motion.advance(s.motion.now.Add(3 * minRedrawInterval)) {
				look()
				if !s.motion.now.Before(until) {
					return
				}
			}
		}
		show(*x.frame(), 0)
		if len(places) < 15 {
			t.Fatalf("seed %d: a pane or a state is missing among %q", seed, places)
		}
		for range 12 {
			for _, f := range x.next() {
				if observes {
					early := *f
					early.History = s.frame.History
					show(early, time.Duration(random.IntN(1500))*time.Millisecond)
				}
				show(*f, time.Duration(random.IntN(800))*time.Millisecond)
			}
		}
		x.engine.Close()
	}
}

// An observer sees the znodes go before it has inferred the last steps of their deletion.
func TestATopicWithoutZnodesIsDeleted(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	blocked := stage.killBroker(3).deleteTopic("clicks").frameWhenIdle()
	gone := stage.startBroker(3).frameWhenIdle()
	gone.History = blocked.History
	s := newScreen(nil, 200, 50)
	for _, f := range []*model.Frame{blocked, gone} {
		f.Mode = model.ObserveMode
		f.Following = &model.Following{On: true}
		s.setFrame(f)
	}
	if text := s.text(); shownCounts(text)["Replicas DeletionIneligible"] != 0 || !regexp.MustCompile(`clicks .* deleted`).MatchString(text) {
		t.Errorf("clicks is still being deleted:\n%s", text)
	}
}

// homeFault says what is wrong with a screen; empty if nothing is. still has had the same frames without motion.
func homeFault(s, still *screen, places []string) string {
	text, f := s.text(), s.frame
	if now := landmarks(text); !slices.Equal(now, places) {
		return fmt.Sprintf("%q has become %q", places, now)
	}
	counts := shownCounts(text)
	if want := shownCounts(still.text()); !maps.Equal(counts, want) {
		return fmt.Sprintf("the counts are %v, but without motion %v", counts, want)
	}
	if want := f.View.ReplicaCounts[model.OfflineReplica]; f.View.TopicsToBeDeleted.Len() == 0 && counts["Replicas Offline"] != want {
		return fmt.Sprintf("%d replicas are offline, not %d", want, counts["Replicas Offline"])
	}
	return cutFault(text, f)
}

var findingRow = regexp.MustCompile(`(?m)^│? +[✗!·] \S`)

// cutFault checks that each list has all its rows, or counts those that it leaves out.
func cutFault(text string, f *model.Frame) string {
	number := func(pattern string, otherwise int) int {
		if m := regexp.MustCompile(pattern).FindStringSubmatch(text); m != nil {
			otherwise, _ = strconv.Atoi(m[1])
		}
		return otherwise
	}
	rows := func(pattern string) int { return len(regexp.MustCompile(pattern).FindAllString(text, -1)) }

	findings := slices.Collect(f.Attention.All)
	aboveGraphs, _, _ := strings.Cut(text, "NonExistent")
	if shown := len(findingRow.FindAllString(aboveGraphs, -1)); shown+number(`(\d+) more; z zooms`, 0) != len(findings) {
		return fmt.Sprintf("%d of %d findings are shown", shown, len(findings))
	}
	if len(findings) > 0 {
		worst := findings[0]
		begins := func(s string) string { return s[:min(len(s), 10)] }
		showsFix := len(worst.Fix) == 0 || strings.Contains(text, " f "+begins(worst.Fix[0].Do))
		if !strings.Contains(text, begins(worst.Text)) || !showsFix {
			return "the worst finding or its fix is hidden"
		}
	}
	queued := f.View.TopicsToBeDeleted.Len() - number(`Deletion queue ─ (\d+) more`, 0)
	if rows(` [\d?]+ of \d+(  |│|\n)`) < number(`Deletion queue ─ (\d+) of`, queued) {
		return "the deletion queue lacks a row"
	}
	if shown := rows(` broker \d+ +(\d+( |\n)|down|not )`); strings.Contains(text, panes.LeadersTitle) && shown < number(panes.LeadersTitle+` ─ (\d+) of`, len(f.Brokers)) {
		return "a broker's leaders are missing"
	}
	return ""
}

// f must not offer the fix of a lesser finding because the cursor was moved before the worst one came.
func TestTheCursorReturnsToTheWorstFinding(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	s := newScreen(stage.killBroker(2).frameWhenIdle(), 80, 24).pressKeys("down")
	moved := s.home.cursor
	s.setFrame(stage.frame())
	if s.text(); s.home.cursor != moved {
		t.Errorf("the cursor has left %s, although nothing has changed", moved)
	}
	for name, next := range map[string]func() *model.Frame{
		"another lab":     func() *model.Frame { f := stage.frame(); f.Resets++; return f },
		"a worse finding": func() *model.Frame { return stage.startBroker(2).killBroker(3).frameWhenIdle() },
	} {
		s := newScreen(stage.frame(), 80, 24).pressKeys("down")
		f := next()
		s.setFrame(f)
		if got := s.home.selectedConcern(f); got != &f.Attention.Concerns[0] {
			t.Errorf("%s: the cursor is on %q", name, got.Text)
		}
	}
}
