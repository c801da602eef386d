package ui

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// znodesAfterStep returns the znodes as the step that began at firstRecord has left them, which is before
// any later ISR change by a leader.
func (s *randomStepper) znodesAfterStep(firstRecord int) znodes.Tree {
	current := s.store().Znodes()
	newest, err := s.lab.Session().Frame(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range recordsFrom(newest.History, firstRecord) {
		if isFromLeadersISRChange(r) {
			beforeISRChange, _ := znodes.Of(r.Before)
			return beforeISRChange
		}
	}
	return current
}

func isFromLeadersISRChange(r *model.Record) bool { return r.Passed }

// recordsFrom returns the history's records from the given index on.
func recordsFrom(history model.HistoryView, first int) []*model.Record {
	var records []*model.Record
	for n := first; n < history.End(); n++ {
		records = append(records, history.Record(n))
	}
	return records
}

// partitionStateIn returns the leader and ISR in a partition's state znode, or false if it has none.
func partitionStateIn(tree *znodes.Tree, tp model.TopicPartition) (model.LeaderAndIsr, bool) {
	z := tree.Znode(model.TopicPartitionStatePath(tp))
	state, present, err := model.DecodePartitionState(z.Path, z.Data)
	return state.LeaderAndIsr, present && err == nil && !z.Missing
}
