package story

import (
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// The debugger doesn't stop for the work that a leader's ISR update causes, and marks it as SteppedOver.
// If a pause interrupts that work, the next step takes the rest of it, which must then be a phase
// of its own.
func TestRestOfInterruptedISRUpdateIsOwnPhase(t *testing.T) {
	statePath := znode.TopicPartitionStatePath(model.TP("orders", 0))
	write := &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: statePath}}}
	send := &model.Send{Broker: 1, Request: &model.UpdateMetadataRequest{}}

	h := history.New(1 << 20)
	h.Append(history.Record{Step: &model.MoveReplica{From: model.OfflineReplica, To: model.OnlineReplica}})
	h.Append(history.Record{Step: write, SteppedOver: true})
	h.Append(history.Record{Step: send, Stop: true})

	var phaseLog PhaseLog
	phaseLog.update(h.Snapshot(), &electionLog{})

	if len(phaseLog.Phases) != 2 {
		t.Fatalf("got phases %+v, want one for the transition and one for the request", phaseLog.Phases)
	}
	if got := phaseLog.Phases[1].Effect; got != send {
		t.Errorf("effect of the second phase = %v, want %v", got, send)
	}
}
