package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

var lastAndNext = regexp.MustCompile(`(?m)^ Last ━  ([^│\n]*)[^\n]*\n Next ═  ([^│\n]*)`)

// narrated returns the rows Last and Next.
func (o *operator) narrated() (last, next string) {
	m := lastAndNext.FindStringSubmatch(o.text())
	if m == nil {
		o.t.Fatalf("no rows Last and Next:\n%s", o.text())
	}
	return strings.TrimSpace(m[1]), strings.TrimSpace(m[2])
}

// Random requests are stepped to their end at the default size. After each →, Last says what was done.
func TestEachStepChangesTheNarration(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(3, 12, 100)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "narrated", threeTopicsScenario)
			o.resize(200, 40)
			o.play("4|space|~PAUSED")
			s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(seed, 77))}
			for i := range 8 {
				s.startRandomOperation(i)
				for s.waitForNextStep() {
					s.stepVisibly()
				}
			}
		})
	}
}

func (s *randomStepper) stepVisibly() {
	screen, position := s.text(), s.frame.Position
	lastBefore, nextBefore := s.narrated()
	s.pressKeys("right")
	s.waitFor("the next pause", func() bool { return s.frame.Run == model.Paused && s.frame.Position > position })
	last, next := s.narrated()
	switch {
	case last == lastBefore && next == nextBefore:
		s.t.Fatalf("→ has changed neither Last nor Next:\n%s", s.text())
	case strings.HasPrefix(last, "No step yet"):
		s.t.Fatalf("Last denies the step from:\n%s\nto:\n%s", screen, s.text())
	case strings.HasPrefix(next, "Tell ") && next == nextBefore:
		s.t.Fatalf("Next repeats itself:\n%s", s.text())
	}
}

// Kafka may send the same metadata twice at the end of a reassignment.
func TestAReassignmentRepeatsNoSentence(t *testing.T) {
	t.Parallel()
	for _, target := range [][]int32{{4, 2, 3}, {1, 2, 4}} {
		o, l := startScenario(t, "requests", requestsScenario)
		o.resize(200, 40)
		o.play("4|idle|space|~PAUSED")
		o.onCommand(model.Reassign{TopicPartition: model.TP("orders", 0), Target: target})
		s := &randomStepper{operator: o, lab: l}
		for !strings.Contains(o.text(), "✓ old replicas removed") {
			o.waitFor("a step", func() bool { return o.frame.Run == model.Paused && o.frame.At != nil })
			s.stepVisibly()
		}
		for s.waitForNextStep() {
			s.stepVisibly()
		}
	}
}

func TestNoWayBackNamesTheLossFirst(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("offline-unclean-election")
	o, _ := startScenario(t, "offline-unclean-election", text)
	o.play("~1 offline|V|~any records.*s step|s|~NO WAY BACK")
	checkContains(t, "at 80 columns", o.text(), "NO WAY BACK  Any records that broker 2 is missing will be lost.")
	o.resize(120, 36)
	checkContains(t, "at 120 columns", o.text(), "is missing will be lost: no live broker has a longer log.")
}
