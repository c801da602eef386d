package history

// A phase is the group of steps that the debugger runs for one keypress (see phase.go). Each of
// the phaseCases (phase_cases_test.go) is a sequence of steps, grouped into the expected phases.
// The history must both predict and record which steps begin one.

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

func TestPhaseBoundaries(t *testing.T) {
	for _, tt := range phaseCases() {
		t.Run(tt.name, func(t *testing.T) {
			h := New(0)
			for i, step := range tt.flatten() {
				appendAndCheckStep(t, h, i, step)
			}
		})
	}
}

// An admin request runs outside the event queue. Its writes neither begin a phase nor end one.
func TestAdminWritesDoNotAffectPhases(t *testing.T) {
	const adminRequestID = 7
	adminWrite := Record{
		EventSeq:       1,
		AdminRequestID: adminRequestID,
		Step:           zooKeeperCall(model.OpSet, znode.TopicPath("orders")),
	}

	for _, tt := range phaseCases() {
		t.Run(tt.name, func(t *testing.T) {
			h := New(0)
			for i, step := range tt.flatten() {
				appendAndCheckStep(t, h, i, step)

				h.Append(adminWrite)
				if lastRecordBeginsPhase(h) {
					t.Errorf("after step %d (%T): an admin request's write begins a phase", i, step.Step)
				}
			}
		})
	}
}

// A phaseStep is a step, and whether it must begin a phase.
type phaseStep struct {
	Step         model.Step
	wantNewPhase bool
}

// appendAndCheckStep appends a step to h. It checks whether the step begins a phase, both as the history
// predicts beforehand and as it records afterwards. index identifies the step in failure messages.
func appendAndCheckStep(t *testing.T, h *History, index int, s phaseStep) {
	t.Helper()
	if got := h.Snapshot().BeginsPhase(s.Step); got != s.wantNewPhase {
		t.Errorf("step %d (%T): predicted BeginsPhase = %t, want %t", index, s.Step, got, s.wantNewPhase)
	}

	h.Append(Record{EventSeq: 1, Step: s.Step})

	if got := lastRecordBeginsPhase(h); got != s.wantNewPhase {
		t.Errorf("step %d (%T): recorded BeginsPhase = %t, want %t", index, s.Step, got, s.wantNewPhase)
	}
}

// flatten returns all of a case's steps, in order.
func (c phaseCase) flatten() []phaseStep {
	var steps []phaseStep
	for _, step := range c.leadIn {
		steps = append(steps, phaseStep{Step: step})
	}
	for _, phase := range c.phases {
		for i, step := range phase {
			steps = append(steps, phaseStep{Step: step, wantNewPhase: i == 0})
		}
	}
	return steps
}

// Kafka's state-change.log doesn't show where an event ends, so a pause has to end the phase.
func TestPauseEndsPhaseIfEventsAreUnknown(t *testing.T) {
	tests := []struct {
		name         string
		eventSeq     uint64 // 0 if the event is unknown
		pauseMillis  int64
		wantNewPhase bool
	}{
		{name: "short pause", pauseMillis: 50},
		{name: "long pause", pauseMillis: 6000, wantNewPhase: true},
		{name: "long pause within a known event", eventSeq: 1, pauseMillis: 6000},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := New(0)

			h.Append(Record{EventSeq: tt.eventSeq, At: 1000, Step: &model.MovePartition{To: model.OnlinePartition}})
			h.Append(Record{EventSeq: tt.eventSeq, At: 1000 + tt.pauseMillis, Step: &model.MovePartition{To: model.OnlinePartition}})

			checkEqual(t, "second step begins a phase", lastRecordBeginsPhase(h), tt.wantNewPhase)
		})
	}
}

func lastRecordBeginsPhase(h *History) bool {
	snapshot := h.Snapshot()
	return snapshot.Record(snapshot.End() - 1).BeginsPhase
}
