package story

import (
	"testing"

	"kstate/model"
)

// A step passes the start of an ISR report, a pause interrupts it, and the next key takes the rest.
func TestTheRestOfAPassedReportIsItsOwnPhase(t *testing.T) {
	write := &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: model.TopicPartitionStatePath(model.TP("orders", 0))}}}
	send := &model.Send{Broker: 1, Request: &model.UpdateMetadataRequest{}}
	h := model.NewHistory(1 << 20)
	h.Append(model.Record{Step: &model.MoveReplica{From: model.OfflineReplica, To: model.OnlineReplica}})
	h.Append(model.Record{Step: write, Passed: true})
	h.Append(model.Record{Step: send, Stop: true})

	var s Story
	s.update(h.Snapshot(), &electionLog{})
	if len(s.Phases) != 2 || s.Phases[1].Effect != send {
		t.Errorf("want one phase for the transition and one for the request, got %+v", s.Phases)
	}
}
