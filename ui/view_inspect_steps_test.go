package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The Inspect view shows the controller's memory and the znodes as a tree, and marks the rows that the
// last step changed. This test steps through random operations in a lab (see stepper_rig_test.go), with
// random step sizes, and then steps back. After each key, the marks must match the difference between two
// snapshots (view_inspect_snapshot_test.go), which the test takes without the product's tree code.
func TestInspectMarksWhatEachStepChanged(t *testing.T) {
	t.Parallel()
	const (
		randomOperations = 4
		randomStream     = 98 // arbitrary
	)
	seeds := rounds.Tiered(2, 6, 60) // in a normal run, a thorough run and a sweep
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, randomStream))
			o, l := startScenario(t, "inspected", randomScenario(random))
			o.resize(200, 40)
			o.openPage("Inspect")
			o.pauseController()
			s := &randomStepper{operator: o, lab: l, random: random}

			// Begin with a deletion or an unclean election, which random operations seldom reach.
			for _, command := range s.riskyCommands(seed) {
				s.startOperation(command)
				s.inspectOperation()
			}
			for round := range randomOperations {
				s.startRandomOperation(round)
				s.inspectOperation()
			}
		})
	}
}

// inspectOperation steps to the end of the current operation, goes back a few steps, and returns to the present.
func (s *randomStepper) inspectOperation() {
	const (
		maxStepsOfRandomSize = 8 // small steps would take long to reach the end
		maxStepsBack         = 4
	)

	// The model calls a step size a grain.
	const defaultSize = model.PhaseGrain
	size := pickOne(s.random, []model.Grain{
		model.EventGrain, defaultSize, defaultSize, model.TransitionGrain, model.IOGrain,
	})

	steps := 0
	for s.waitForNextStep() {
		if steps == maxStepsOfRandomSize {
			size = defaultSize
		}
		s.setStepSize(size)
		s.inspectStepForward()
		steps++
	}

	for range min(steps, maxStepsBack) {
		s.inspectStepBack(size)
	}
	s.pressKeys(keyPresent)
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}

// inspectStepForward selects a random row and takes a step. It then checks the marks and the cursor.
func (s *randomStepper) inspectStepForward() {
	rows := slices.Sorted(maps.Keys(s.waitForCurrentSnapshot().rows))
	selectedRow := pickOne(s.random, rows)
	s.inspector.Reveal(selectedRow)

	step := s.frame.PendingStep
	historyEnd := s.frame.History.End()
	s.pressKeys(keyStepByLetter)
	stepRecord := s.waitForRecordOf(step, historyEnd)

	after := s.waitForCurrentSnapshot()
	checkInspectMarks(s.operator, s.snapshotBefore(stepRecord), after)
	s.checkInspectCursor(selectedRow, after)
}

// inspectStepBack goes back one step. The marks must then show the step that led to that moment.
func (s *randomStepper) inspectStepBack(size model.Grain) {
	from := s.nextRecordNumber()
	s.pressKeys(keyStepBackInInspect)
	s.waitFor("an earlier moment", func() bool {
		return s.frame.Past != nil && s.nextRecordNumber() < from && s.hasCurrentInspection()
	})

	end := s.nextRecordNumber()
	start := s.previousPause(end, size)
	checkInspectMarks(s.operator, s.snapshotBefore(start), s.snapshotBefore(end))
}
