package shadow

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// missedMoves holds the partition transitions that the engine (the tracker's copy of the
// controller) has not reported. They can be reported even if the engine's event is discarded,
// because a new leader in a state znode proves that an election took place.
//
// For example, a leader dies, and the engine moves its partition from Online to Offline. Then the
// event is discarded, and that move goes into unproven. When the state znode shows a new leader,
// the move from Offline to Online goes into proven, and both moves are reported.
type missedMoves struct {
	// proven holds each partition's last change of leader in the tree, until it is reported.
	proven map[model.TopicPartition]*model.MovePartition

	// unproven holds the moves to NewPartition and OfflinePartition from discarded events. They
	// write nothing, so only the partition's next transition proves them.
	unproven map[model.TopicPartition]*model.MovePartition
}

// recordLeaderChange records the partition transition implied by znode, the new contents of a state
// znode. It must be called before the change is applied to the tree.
func (tr *tracker) recordLeaderChange(node *model.Znode) {
	ref := znode.ParsePath(node.Path)
	if ref.Kind != znode.PartitionStateKind || node.Missing || tr.isBeingDeleted(ref.Topic) {
		return
	}
	written, ok := decodeState(node.Path, node.Data)
	if !ok || written.ControllerEpoch != tr.epoch {
		return
	}

	from, to, ok := tr.impliedTransition(node.Path, &written)
	if !ok {
		return
	}
	tr.missed.proven[ref.TopicPartition()] = &model.MovePartition{
		TopicPartition: ref.TopicPartition(),
		From:           from,
		To:             to,
		Reason:         "its state znode has a new leader",
		Leadership:     &written,
	}
}

// impliedTransition returns the transition that a partition must have made for its state znode at
// path to go from its contents in the tree to written. ok is false if there is none to record.
func (tr *tracker) impliedTransition(
	path string, written *model.LeaderIsrAndControllerEpoch,
) (from, to model.PartitionState, ok bool) {
	if written.Leader == model.NoLeader {
		return model.OfflinePartition, model.OfflinePartition, true
	}
	if tr.tree.Find(path) == nil {
		return model.NewPartition, model.OnlinePartition, true
	}

	previous, valid := decodeState(path, tr.znodeData(path))
	elected := valid && written.Leader != previous.Leader && written.LeaderEpoch > previous.LeaderEpoch
	if !elected {
		return 0, 0, false
	}

	previousLeaderIsDown := tr.tree.Find(znode.BrokerIDPath(previous.Leader)) == nil
	if previousLeaderIsDown {
		return model.OfflinePartition, model.OnlinePartition, true
	}

	// A live leader was replaced. Ignore that if the previous leader is only a guess, or if it is
	// part of a reordering, whose elections a ReorderLog sums up.
	if tr.guessedPaths[path] || tr.obstacle.isReordering() {
		return 0, 0, false
	}
	return model.OnlinePartition, model.OnlinePartition, true
}

// discardEvent discards the current event's unreported steps.
func (tr *tracker) discardEvent() {
	event := &tr.run.event

	touchedTopics := map[string]bool{}
	for _, record := range event.records {
		switch s := record.Step.(type) {
		case *model.MovePartition:
			needsProof := s.To != model.OnlinePartition && s.To != s.From
			if needsProof && !tr.isBeingDeleted(s.Topic) {
				tr.missed.unproven[s.TopicPartition] = s
			}
		case *model.Mark:
			touchedTopics[s.Topic] = true
		case *model.MoveReplica:
			touchedTopics[s.Topic] = true
		case *model.Call:
			for i := range s.Ops {
				touchedTopics[znode.ParsePath(s.Ops[i].Path).Topic] = true
			}
		}
	}

	// The discarded steps may have advanced a topic deletion. A takeover affects all deletions.
	tr.reportLostDeletions(func(topic string) bool { return event.takeover || touchedTopics[topic] })
	*event = currentEvent{}
}

// reportPrecedingMove reports the partition transition that preceded the given one, if that earlier
// transition was discarded by discardEvent.
func (tr *tracker) reportPrecedingMove(move *model.MovePartition) {
	if earlier := tr.missed.unproven[move.TopicPartition]; earlier != nil && earlier.To == move.From {
		tr.out.addRecords(inferredRecord(tr.clock.now, earlier))
	}
	delete(tr.missed.unproven, move.TopicPartition)
}

// reportMissedMoves reports the partition transitions that are evident from the state znodes but
// that the engine hasn't reported. It must not be called during an event, which might still report
// them.
func (tr *tracker) reportMissedMoves() {
	for _, tp := range slices.SortedFunc(maps.Keys(tr.missed.proven), model.TopicPartition.Compare) {
		move := tr.missed.proven[tp]
		tr.reportPrecedingMove(move)

		// A state without a leader isn't reported itself, because a new controller can find a
		// partition offline without making any transition.
		if move.To == model.OnlinePartition {
			tr.out.addRecords(inferredRecord(tr.clock.now, move))
		}
	}
	clear(tr.missed.proven)
}
