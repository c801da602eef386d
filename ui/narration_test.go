package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The Step view narrates the controller's work in two rows, which must change with each step:
//
//	Last ━  Took orders-0 offline.
//	Next ═  Elect broker 1 for orders-0 (strategy: offline).
//
// These tests step through a running lab (see stepper_rig_test.go).

func TestEachStepChangesNarration(t *testing.T) {
	t.Parallel()
	const operations = 8
	for seed := range uint64(rounds.Tiered(3, 12, 100)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "narrated", threeTopicsScenario)
			o.resize(200, 40)
			o.pauseInStepView()
			s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(seed, 77))}

			for round := range operations {
				s.startRandomOperation(round)
				for s.waitForNextStep() {
					s.stepAndCheckNarration()
				}
			}
		})
	}
}

// Kafka may send the same metadata twice at the end of a reassignment.
func TestReassignmentNarrationRepeatsNoSentence(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name   string
		target []int32 // orders-0 starts on brokers 1, 2 and 3
	}{
		{"replace the leader", []int32{4, 2, 3}},
		{"replace a follower", []int32{1, 2, 4}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, l := startScenario(t, "requests", requestsScenario)
			o.resize(200, 40)
			o.pressKeys("4")
			o.waitUntilIdle()
			o.pressSpace()
			o.waitForText("PAUSED")
			s := &randomStepper{operator: o, lab: l}

			s.onCommand(model.Reassign{TopicPartition: model.TP("orders", 0), Target: tt.target})

			// The controller is idle while the new replica catches up, so go on until the last stage is done.
			for !strings.Contains(s.text(), "✓ old replicas removed") {
				s.waitFor("a step", func() bool { return s.frame.Run == model.Paused && s.frame.At != nil })
				s.stepAndCheckNarration()
			}
			for s.waitForNextStep() {
				s.stepAndCheckNarration()
			}
		})
	}
}

// The loss comes before its reason, so that a narrow terminal cuts off only the reason.
func TestNoWayBackWarningNamesLossFirst(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "offline-unclean-election")

	// Open the election dialog, and choose to step through the unclean election.
	o.waitForText("1 offline")
	o.pressKeys("V")
	o.waitForMatch("any records.*s step")
	o.pressKeys("s")
	o.waitForText("NO WAY BACK")

	checkContains(t, "at 80 columns", o.text(), "NO WAY BACK  Any records that broker 2 is missing will be lost.")
	o.resize(120, 36)
	checkContains(t, "at 120 columns", o.text(), "is missing will be lost: no live broker has a longer log.")
}

// stepAndCheckNarration takes one step, and checks that the rows Last and Next reflect it.
func (s *randomStepper) stepAndCheckNarration() {
	screenBefore := s.text()
	lastBefore, nextBefore := s.narrationRows()

	s.takeStep()

	last, next := s.narrationRows()
	switch {
	case last == lastBefore && next == nextBefore:
		s.t.Fatalf("the step changed neither Last nor Next:\n%s", s.text())
	case strings.HasPrefix(last, "No step yet"):
		s.t.Fatalf("Last says that there was no step, after the one from:\n%s\nto:\n%s", screenBefore, s.text())
	case strings.HasPrefix(next, "Tell ") && next == nextBefore:
		s.t.Fatalf("Next announces the same request twice in a row:\n%s", s.text())
	}
}

var narrationRowsPattern = regexp.MustCompile(`(?m)^ Last ━  ([^│\n]*)[^\n]*\n Next ═  ([^│\n]*)`)

// narrationRows returns the sentences in the rows Last and Next.
func (o *operator) narrationRows() (last, next string) {
	match := narrationRowsPattern.FindStringSubmatch(o.text())
	if match == nil {
		o.t.Fatalf("want the rows Last and Next in:\n%s", o.text())
	}
	return strings.TrimSpace(match[1]), strings.TrimSpace(match[2])
}
