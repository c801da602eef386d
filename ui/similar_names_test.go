package ui

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sample"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/widget"
)

// Names that differ never look the same in one pane. The test gives a cluster a few similar topics, and
// lets the same thing happen to each. In a pane with a row for each topic, the rows then differ only in
// their names, so no two of them may be equal.
func TestSimilarNamesNeverLookTheSameInOnePane(t *testing.T) {
	for seed := range rounds.Tiered(4, 20, 200) { // in a normal run, a thorough run and a sweep
		random := rand.New(rand.NewPCG(uint64(seed), 162))
		topics := sample.SimilarTopicNames(random, 5)
		situations := situationsWithTopics(topics)

		for range 6 {
			w := widget.MinWidth + random.IntN(150)
			h := 24 + random.IntN(36)
			for _, situation := range situations {
				for _, keys := range situation.places {
					s := newScreen(situation.frame, w, h).perform(keys...).answerPreview()

					if row := repeatedNameIn(s.text(), topics); row != "" {
						t.Fatalf("seed %d, after %v: two rows of one pane read %q:\n%s", seed, keys, row, s.text())
					}
				}
			}
		}
	}
}

// A namedSituation is a frame, and the keys that lead to each place where its topics are listed.
type namedSituation struct {
	frame  *frame.Frame
	places []keystrokes
}

func situationsWithTopics(topics []string) []namedSituation {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	for _, topic := range topics {
		cluster.createTopic(topic, []int32{3, 1, 2})
	}
	healthy := cluster.frameWhenIdle()
	electing := cluster.killBroker(3).runUntilLeaderChosen().frame()
	outage := cluster.frameWhenIdle()
	for _, topic := range topics {
		cluster.deleteTopic(topic).runUntilIdle()
	}
	deleting := cluster.frameWhenIdle()

	lists := []keystrokes{
		{}, {toPage("Topics")}, {toPage("Partitions")}, {toPage("Map")}, {toPage("Step")}, {toPage("Queue")},
	}
	return []namedSituation{
		{healthy, []keystrokes{{keyElect, drainTab}, {keyElect, reassignTab}, {keyDeleteTopic}}},
		{electing, lists},
		{outage, lists},
		{deleting, lists},
	}
}

// shortenedName matches a name with an ellipsis, together with the rest of its pane's row.
var shortenedName = regexp.MustCompile(`([\w.#/…-]*…[\w.#/…-]*)[^│]*`)

// cutWord matches an ordinary word at the edge of a pane, such as "partiti…".
var cutWord = regexp.MustCompile(`^[a-z]+…$`)

// repeatedNameIn returns a text that begins with a shortened name, and that two rows have at the same place.
// It returns "" if there is none.
func repeatedNameIn(screenText string, topics []string) string {
	type place struct {
		x    int
		text string
	}
	seen := map[place]bool{}
	for row := range strings.Lines(screenText) {
		if strings.HasPrefix(row, "─") {
			clear(seen) // the title of a pane in a single column
		}
		for _, match := range shortenedName.FindAllStringSubmatchIndex(row, -1) {
			if name := row[match[2]:match[3]]; cutWord.MatchString(name) || !isPartOfAny(name, topics) {
				continue // other text is shortened too
			}
			found := place{canvas.Width(row[:match[0]]), strings.TrimSpace(row[match[0]:match[1]])}
			if seen[found] {
				return found.text
			}
			seen[found] = true
		}
	}
	return ""
}

// isPartOfAny reports whether a shortened text has a few characters in a row that one of the topics has too.
func isPartOfAny(shortened string, topics []string) bool {
	const minLen = 7

	all := strings.Join(topics, " ")
	for i := range len(shortened) - minLen + 1 {
		if strings.Contains(all, shortened[i:i+minLen]) {
			return true
		}
	}
	return false
}
