package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
)

// The Step view narrates the controller's work in two rows, which must change with each step:
//
//	Last ━  Took orders-0 offline.
//	Next ═  Elect broker 1 for orders-0 (strategy: offline).
//
// These tests step through the work of a paused lab. A randomStepper (see stepper_rig_test.go) starts random
// operations in it, such as killing a broker or deleting a topic.

func TestEachStepChangesNarration(t *testing.T) {
	t.Parallel()
	const (
		operations   = 8
		randomStream = 77 // arbitrary
	)
	seeds := rounds.Tiered(3, 12, 100) // in a normal run, a thorough run and a sweep
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "narrated", threeTopicsScenario)
			o.resize(200, 40)
			o.pauseInStepView()
			s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(seed, randomStream))}

			for round := range operations {
				s.startRandomOperation(round)
				for s.waitForNextStep() {
					before, after := takeNarratedStep(o)
					checkStepNarration(t, before, after)
				}
			}
		})
	}
}

// Kafka may send the same metadata twice at the end of a reassignment. The operator must still be able to
// tell the two steps apart.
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
			o, _ := startScenario(t, "requests", jobsScenario)
			o.resize(200, 40)
			o.pauseIdleInStepView()

			o.submitCommand(command.Reassign{TopicPartition: model.TP("orders", 0), Target: tt.target})

			// The controller is idle while the new replica catches up, so go on until the last stage is done.
			for !strings.Contains(o.text(), "✓ old replicas removed") {
				o.waitFor("a step", func() bool { return o.controllerIsPaused() && o.hasPendingStep() })
				before, after := takeNarratedStep(o)
				checkStepNarration(t, before, after)
			}
			for o.waitForNextStep() {
				before, after := takeNarratedStep(o)
				checkStepNarration(t, before, after)
			}
		})
	}
}

// The loss comes before its reason, so that a narrow terminal cuts off only the reason.
func TestNoWayBackWarningNamesLossFirst(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "offline-unclean-election")

	// An unclean election would make broker 2 the leader.
	o.waitForText("1 offline")
	o.pressKeys(keyElect, uncleanTab)
	o.waitForInOrder("any records", "s step")
	o.pressKeys(keyStepThrough, keyStepThrough) // the second confirms the loss
	o.waitForText("NO WAY BACK")

	checkContains(t, "at 80 columns", o.text(), "NO WAY BACK  Any records that broker 2 is missing will be lost.")
	o.resize(120, 36)
	checkContains(t, "at 120 columns", o.text(), "is missing will be lost: no live broker has a longer log.")
}

// shownNarration has the sentences in the rows Last and Next, and the screen that they are from.
type shownNarration struct{ last, next, screen string }

// takeNarratedStep takes one step, and returns the narration before and after it.
func takeNarratedStep(o *operator) (before, after shownNarration) {
	before = readShownNarration(o)
	o.takeStep()
	return before, readShownNarration(o)
}

// checkStepNarration checks that the rows Last and Next reflect the step that was taken.
func checkStepNarration(t *testing.T, before, after shownNarration) {
	t.Helper()
	if after.last == before.last && after.next == before.next {
		t.Fatalf("the step changed neither Last nor Next:\n%s", after.screen)
	}
	if strings.HasPrefix(after.last, "No step yet") {
		t.Fatalf("Last says that there was no step, after the one from:\n%s\nto:\n%s", before.screen, after.screen)
	}

	announcesRequest := strings.HasPrefix(after.next, "Tell ") // as in "Tell 3 brokers who leads orders-0"
	if announcesRequest && after.next == before.next {
		t.Fatalf("Next announces the same request twice in a row:\n%s", after.screen)
	}
}

// narrationRowsPattern captures the two sentences. Each ends at the end of its line, or at a pane's border.
var narrationRowsPattern = regexp.MustCompile(`(?m)^ Last ━  ([^│\n]*)[^\n]*\n Next ═  ([^│\n]*)`)

func readShownNarration(o *operator) shownNarration {
	text := o.text()
	match := narrationRowsPattern.FindStringSubmatch(text)
	if match == nil {
		o.t.Fatalf("want the rows Last and Next in:\n%s", text)
	}
	return shownNarration{last: strings.TrimSpace(match[1]), next: strings.TrimSpace(match[2]), screen: text}
}
