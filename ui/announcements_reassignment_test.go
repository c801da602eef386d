package ui

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// A replica that joins the ISR and is elected in the same event loses nothing, so it needs no warning.
// The random operations of TestStepDoesOnlyWhatWasAnnounced reach this case only with some timings. This test
// steps through it with the same oracles, of which checkWarnings fails if it takes the election for a loss.
func TestReassignmentInOneEventIsNotLoss(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "moved", "brokers 3\ntopic orders assignment 1,2\nstart:\n wait idle\n", stepperRandom(1))
	s.pauseInStepView()
	tp := model.TP("orders", 0)
	target := []int32{3, 2}

	s.startOperation(command.Reassign{TopicPartition: tp, Target: target})
	for !slices.Equal(s.frame.Cluster().Assignment(tp).Replicas, target) {
		s.waitFor("the next event", func() bool { return s.frame.PendingStep != nil })
		s.finishWithSizes(model.EventGrain) // takes a whole event at a time, and runs the oracles
	}

	if got, _ := partitionStateIn(new(s.store().Znodes()), tp); got.Leader != 3 {
		t.Errorf("broker %d leads, want the new replica on broker 3", got.Leader)
	}
}
