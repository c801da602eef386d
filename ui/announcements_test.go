package ui

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/rounds"
)

// Before each step of a paused controller, the Step view announces what the right arrow will do.
// Operators rely on that on real clusters. So this test steps through random operations in a simulated
// cluster (see stepper_rig_test.go), and compares each announcement with what then happens.
//
// An announcement is also easy to misread if the screen jumps. So the test checks that the panes, and the
// boxes of the state graphs, stay in their positions during an operation.
//
// By default, a step is one phase: a group of state transitions, with their writes and requests.
// announcements_step_test.go records a step, and the other announcements_*_test.go files have the oracles.
func TestStepDoesOnlyWhatWasAnnounced(t *testing.T) {
	t.Parallel()
	const randomOperations = 7
	seeds := rounds.Tiered(2, 8, 100) // normally, in a thorough run, and in a sweep

	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := stepperRandom(seed)
			s := startStepper(t, "announced", randomScenario(random), random)
			s.pauseInStepView()

			// Random operations seldom lose records, so begin with some that do: a topic's deletion for
			// even seeds, and an unclean election for odd ones.
			for _, command := range s.riskyCommands(seed) {
				s.startOperation(command)
				s.finishWithSizes(stepSizes...)
			}

			for round := range randomOperations {
				s.resetBoxPositions() // each operation may lay out the graphs differently
				s.startRandomOperation(round)
				if onceIn(random, 4) {
					s.finishWithSizes(stepSizes...)
				} else {
					s.finishPhaseByPhase()
				}
			}
		})
	}
}

// finishPhaseByPhase takes and checks the remaining steps of an operation, and then looks back at them.
func (s *randomStepper) finishPhaseByPhase() {
	for s.waitForNextStep() {
		s.stepAndCheck()
	}
	s.checkBoxPositionsInHistory()
}

// stepAndCheck steps through one phase, in which a write may be made to fail, and runs the oracles on it.
func (s *randomStepper) stepAndCheck() {
	announced := s.readAnnouncement(phaseStepSize)
	s.checkAnnouncement(announced)
	s.checkBoxPositions(announced.graphs)

	sabotage := s.maybeSabotageWrite(announced.sentences)
	step := s.takePhaseStep(announced, sabotage)

	s.checkPhaseStep(step)
	if s.onStep != nil { // a hook for other tests, which examine the step further
		s.onStep(step)
	}
}

// checkAnnouncement runs the oracles that need only the screen before a step.
func (s *randomStepper) checkAnnouncement(announced stepAnnouncement) {
	s.checkPanePositions()
	s.checkAdmitsMissingForecast(announced.screenWithoutForecast)
}

// checkPhaseStep runs the oracles that compare the screens around a step with what the step did.
func (s *randomStepper) checkPhaseStep(step takenStep) {
	// Before the step, the screen has described it in words, and has warned of any loss of records.
	s.checkSentences(step)
	s.checkWarnings(step.announced, netEffectsOf(step))

	// It has also listed the exact writes, requests and transitions, though it can't foresee sabotage.
	if !step.sabotage.happened() {
		s.checkWritesPane(step.announced.panes, &step.stepEffects)
		s.checkSendsPane(step.announced, &step.stepEffects)
		s.checkNextEdges(step.announced, step.records)
	}

	// After the step, the screen shows what has happened, including failures.
	s.checkElections(step.elections, step.after)
	s.checkFailures(step.graphsAfter)
	s.checkLastEdges(step)
	s.checkConflictIsReported(step)
}

// netEffectsOf returns a step's requests and the znodes before and after it, without the writes in between.
// A new leader therefore counts as unclean unless it was in the ISR before the step.
func netEffectsOf(step takenStep) *stepEffects {
	return &stepEffects{before: step.before, after: step.after, sent: step.sent}
}
