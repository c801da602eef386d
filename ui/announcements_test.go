package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Before each step of a paused controller, the Step view announces what the right arrow will do.
// Operators rely on that on real clusters. So this test steps through random operations in a lab (see
// stepper_rig_test.go), and compares each announcement with what then happens. The oracles are in the
// other announcements_*_test.go files:
//
//	sentences   the rows Next and Effect mention each change in ZooKeeper and each request
//	writes      the pane Writes lists exactly those changes
//	sends       the pane Sends lists exactly those requests
//	graphs      the state graphs light the edges that the step takes
//	warnings    a step that loses records is marked NO WAY BACK
//	failures    after a rejected write, the graphs count the failure
//	elections   the screen claims no leader that ZooKeeper lacks
//	sizes       steps that are larger or smaller than the default are announced correctly too
func TestStepDoesOnlyWhatWasAnnounced(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(2, 8, 100)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := stepperRandom(seed)
			s := startStepper(t, "announced", randomScenario(random), random)
			s.pauseInStepView()

			for _, command := range s.riskyCommands(seed) {
				s.startOperation(command)
				s.finishWithRandomSizes()
			}

			const randomOperations = 7
			for round := range randomOperations {
				s.checkRandomOperation(round)
			}
		})
	}
}

// checkRandomOperation starts an operation and checks each of its steps, which usually have the default size.
func (s *randomStepper) checkRandomOperation(round int) {
	s.resetBoxPositions()
	s.startRandomOperation(round)
	if onceIn(s.random, 4) {
		s.finishWithRandomSizes()
		return
	}
	for s.waitForNextStep() {
		s.stepAndCheck()
	}
	s.checkBoxPositionsInHistory()
}

// A takenStep has what the screen showed around one step, and what the step did.
type takenStep struct {
	stepEffects
	firstRecord int    // the index of its first record in the history
	topic       string // the topic that the graphs followed, or "" for all

	// The screen before the step.
	panes        announcedPanes
	warnings     lossWarnings
	graphsBefore []graphCapture

	// The screen after the step.
	graphsAfter []graphCapture
	elections   shownElections
}

// stepEffects is what one step did.
type stepEffects struct {
	announcement   string // the rows Next and Effect before the step
	writeDisturbed bool   // the test made a write conflict or fail, which the screen could not foresee

	before, after *znodes.Tree
	sent          []*model.Send
	records       []*model.Record // set only if the step may write a znode twice
}

// stepAndCheck takes one step of the default size, and runs the oracles on it.
func (s *randomStepper) stepAndCheck() {
	var step takenStep

	// Read the announcement.
	s.setStepSize(model.EffectGrain)
	step.panes = s.readPanes()
	step.warnings = s.readWarnings()
	next, effect := s.nextAndEffectRows(s.text())
	step.announcement = strings.TrimSpace(next) + " " + strings.TrimSpace(effect)
	step.graphsBefore = s.captureGraphsAtEachSize()
	step.topic = s.following.Topic()
	s.checkBoxPositions(step.graphsBefore)

	// Sometimes make one of the step's writes fail.
	conflicts := s.maybeCauseConflict(step.announcement)
	rejectedPath := ""
	if !conflicts {
		rejectedPath = s.maybeRejectWrite()
	}
	step.writeDisturbed = conflicts || rejectedPath != ""

	// Take the step, and collect its effects.
	step.before = new(s.store().Znodes())
	step.firstRecord = s.frame.History.End()
	s.takeStep()
	step.after = new(s.znodesAfterStep(step.firstRecord))
	step.sent = requestsIn(recordsFrom(s.frame.History, step.firstRecord))
	step.elections = s.readElections(rejectedPath)
	step.graphsAfter = s.captureGraphsAtEachSize()

	s.checkStep(step)
	if s.onStep != nil {
		s.onStep(step)
	}
	if conflicts && singleElectionPhrase.MatchString(step.announcement) {
		checkContains(s.t, "after a conflict", s.text(), "Could not write", "on retry")
	}
}

func (s *randomStepper) checkStep(step takenStep) {
	s.checkSentences(step)
	s.checkWarnings(step.warnings, &step.stepEffects)
	s.checkElections(step.elections, step.after)
	if !step.writeDisturbed {
		s.checkWritesPane(step.panes, &step.stepEffects)
		s.checkSendsPane(step.panes, &step.stepEffects)
	}
	s.checkFailures(step.graphsAfter)
	s.checkLitEdges(step)
}

// requestsIn returns the requests to brokers in records, except those that a leader's ISR change has caused.
func requestsIn(records []*model.Record) []*model.Send {
	var sends []*model.Send
	for _, r := range records {
		if send, ok := r.Step.(*model.Send); ok && !r.Passed {
			sends = append(sends, send)
		}
	}
	return sends
}
