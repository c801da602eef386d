package shadow

import (
	"maps"
	"slices"

	"kstate/model"
)

// missedMoves holds the partition transitions that the engine has not reported. They can be
// reported even if the engine's event is discarded, because a new leader in a state znode proves
// that an election took place.
type missedMoves struct {
	// proven has a partition's last change of leader in the tree, until it is reported.
	proven map[model.TopicPartition]*model.MovePartition
	// dropped has the moves to NewPartition and OfflinePartition of events that were given up. They write nothing, so
	// only the partition's next transition proves them.
	dropped map[model.TopicPartition]*model.MovePartition
}

// recordLeaderChange records the partition transition implied by z, the new contents of a state
// znode. It must be called before the change is applied to the tree.
func (tr *tracker) recordLeaderChange(z *model.Znode) {
	ref := model.ParsePath(z.Path)
	if ref.Kind != model.PartitionStateZnode || z.Missing || tr.isBeingDeleted(ref.Topic) {
		return
	}
	now, present, err := model.DecodePartitionState(z.Path, z.Data)
	if err != nil || !present || now.ControllerEpoch != tr.epoch {
		return
	}
	was, hadState, err := model.DecodePartitionState(z.Path, tr.znodeData(z.Path))
	move := &model.MovePartition{TopicPartition: ref.TopicPartition(), From: model.OfflinePartition, To: model.OnlinePartition,
		Reason: "its state znode has a new leader", Leadership: &now}
	switch {
	case now.Leader == model.NoLeader:
		move.To = model.OfflinePartition
	case tr.tree.Find(z.Path) == nil:
		move.From = model.NewPartition
	case err != nil || !hadState || now.Leader == was.Leader || now.LeaderEpoch <= was.LeaderEpoch:
		return
	case tr.tree.Find(model.BrokerIDPath(was.Leader)) != nil:
		if tr.guessedPaths[z.Path] || tr.obstacle.reason == whyReordering { // a ReorderLog sums up the elections of a reorder
			return
		}
		move.From = model.OnlinePartition
	}
	tr.missed.proven[move.TopicPartition] = move
}

// dropEvent discards the current event's unreported steps.
func (tr *tracker) dropEvent() {
	touched := map[string]bool{}
	for _, r := range tr.run.event.records {
		switch s := r.Step.(type) {
		case *model.Mark:
			touched[s.Topic] = true
		case *model.MoveReplica:
			touched[s.Topic] = true
		case *model.Call:
			for i := range s.Ops {
				touched[model.ParsePath(s.Ops[i].Path).Topic] = true
			}
		}
		move, ok := r.Step.(*model.MovePartition)
		if ok && move.To != model.OnlinePartition && move.To != move.From && !tr.isBeingDeleted(move.Topic) {
			tr.missed.dropped[move.TopicPartition] = move
		}
	}
	tr.reportLostDeletions(func(topic string) bool { return tr.run.event.takeover || touched[topic] })
	tr.run.event = currentEvent{}
}

// reportDroppedBefore reports the partition transition that preceded the given one, if that earlier
// transition was discarded by dropEvent.
func (tr *tracker) reportDroppedBefore(move *model.MovePartition) {
	if before := tr.missed.dropped[move.TopicPartition]; before != nil && before.To == move.From {
		tr.out.addRecords(model.Record{At: tr.clock.now, Step: before, Inferred: true})
	}
	delete(tr.missed.dropped, move.TopicPartition)
}

// reportMissedMoves reports the partition transitions that are evident from the state znodes but that the
// engine hasn't reported. It must not be called during an event, which might still report them.
func (tr *tracker) reportMissedMoves() {
	for _, tp := range slices.SortedFunc(maps.Keys(tr.missed.proven), model.TopicPartition.Compare) {
		move := tr.missed.proven[tp]
		tr.reportDroppedBefore(move)
		if move.To == model.OnlinePartition { // a new controller finds a partition offline without any transition
			tr.out.addRecords(model.Record{At: tr.clock.now, Step: move, Inferred: true})
		}
	}
	clear(tr.missed.proven)
}
