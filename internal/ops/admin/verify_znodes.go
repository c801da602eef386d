package admin

import (
	"bytes"
	"reflect"
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// If the response to a transaction is lost, the znodes have to show whether ZooKeeper applied it. This
// file compares them with how they were before the write, and with how they would be after it. By then,
// the controller may have acted on the write, so its reaction counts as evidence too.
//
// The functions here read through a draft, which keeps the first error in draft.err for the caller.

// readVerdict reads the znodes that the plan writes, and returns what they show. The transaction is
// atomic, so one untouched znode disproves it. Other clients may write the same data, so only all the
// znodes together prove it.
func (s *sentWrite) readVerdict(d *draft) verdict {
	result := applied
	for i := range s.plan.Writes {
		write := &s.plan.Writes[i]
		if !write.Op.Kind.Writes() {
			continue // a version check leaves no trace
		}
		if write.Op.Sequential {
			continue // only the lost response had the znode's name
		}

		current := d.get(write.Op.Path)
		if s.isUntouched(d, write, current) {
			return notApplied
		}
		if !d.showsWrite(&write.Op, current) || s.mayHaveExpired(write) {
			result = unclear
		}
	}
	return result
}

// isUntouched reports whether a znode is still as the plan found it, and has been all along.
func (s *sentWrite) isUntouched(d *draft, write *command.PlannedWrite, current model.Znode) bool {
	if write.Op.Kind == model.OpCreate {
		if !current.Missing {
			return false
		}
		// The controller may have removed a request already. Only the parent shows that, because
		// its Pzxid is the last change to its list of children.
		parent := d.get(znode.ParentPath(current.Path))
		return parent.Stat.Pzxid <= s.zxid
	}

	isSameZnode := !current.Missing && current.Stat.Czxid == write.Before.Stat.Czxid
	if write.Op.Kind == model.OpDelete {
		return isSameZnode
	}
	return isSameZnode && current.Stat.Version == write.Op.Version
}

// mayHaveExpired reports whether write deletes a /controller znode that may have gone away by itself.
// That can happen if the controller was a kstate, because the same outage may have ended its session.
func (s *sentWrite) mayHaveExpired(write *command.PlannedWrite) bool {
	controller, _ := znode.DecodeControllerRegistration(write.Op.Path, write.Before.Data)
	wasKstate := controller.Brokerless
	return wasKstate && !s.hasSameSession()
}

// showsWrite reports whether a znode that has been touched is as op left it, or as the controller has
// changed it in response.
func (d *draft) showsWrite(op *model.Op, current model.Znode) bool {
	if op.Kind == model.OpDelete {
		return true // the old znode is gone, or it would be untouched
	}

	hasExpectedVersion := op.Kind == model.OpCreate || current.Stat.Version == op.Version+1
	if !current.Missing && hasExpectedVersion && bytes.Equal(current.Data, op.Data) {
		return true
	}
	return d.showsControllerReaction(op, current)
}

// showsControllerReaction reports whether the controller's reaction to op explains why a znode differs
// from what op wrote.
func (d *draft) showsControllerReaction(op *model.Op, current model.Znode) bool {
	parsed := znode.ParsePath(op.Path)
	switch {
	case parsed.Kind == znode.DeleteTopicKind:
		return d.showsTopicDeleted(parsed.Topic)
	case op.Path == znode.ReassignPartitionsPath:
		return d.showsMoves(op)
	case op.Path == znode.PreferredReplicaElectionPath:
		return d.showsElection(op)
	case op.Path == znode.ControllerEpochPath:
		return showsEpochReached(op, current)
	case op.Path == znode.TopicPath(parsed.Topic):
		return showsSameTopic(op, current)
	}
	return false
}

// showsTopicDeleted reports whether the topic that the plan saw is gone, even if another has its name.
func (d *draft) showsTopicDeleted(topic string) bool {
	plannedCzxid := d.plan.effects.topics[topic]
	return d.get(znode.TopicPath(topic)).Stat.Czxid != plannedCzxid
}

// showsMoves reports whether each partition of a reassignment is on its target, or on its way there.
func (d *draft) showsMoves(request *model.Op) bool {
	moves, _ := znode.DecodeReassignPartitions(request.Path, request.Data)

	// Read the request first, because the controller removes an entry after it has changed the topic.
	requested := d.requestedMoves()
	view := d.surveyPartitions(partitionsOfMoves(moves)).View
	for _, move := range moves {
		isRequested := slices.Equal(requested[move.TopicPartition], move.Replicas)
		isTarget := slices.Equal(view.Assignment(move.TopicPartition).Target(), move.Replicas)
		if !isRequested && !isTarget {
			return false
		}
	}
	return true
}

// showsElection reports whether any partition of an election is led by its preferred replica. None
// of them was before the write.
func (d *draft) showsElection(request *model.Op) bool {
	partitions, _ := znode.DecodePreferredReplicaElection(request.Path, request.Data)
	view := d.surveyPartitions(partitions).View
	return slices.ContainsFunc(partitions, func(tp model.TopicPartition) bool {
		leadership := view.Leadership(tp)
		replicas := view.Assignment(tp).Replicas
		return leadership != nil && len(replicas) > 0 && replicas[0] == leadership.Leader
	})
}

// showsEpochReached reports whether the controller epoch is at least the one that op wrote. The next
// controller raises it further.
func showsEpochReached(op *model.Op, current model.Znode) bool {
	writtenEpoch, _ := znode.DecodeControllerEpoch(op.Path, op.Data)
	currentEpoch, err := znode.DecodeControllerEpoch(op.Path, current.Data)
	return err == nil && currentEpoch >= writtenEpoch
}

// showsSameTopic reports whether a topic's znode has the partitions and the ID that op wrote. If op
// wrote no ID, the controller may have added one.
func showsSameTopic(op *model.Op, current model.Znode) bool {
	writtenTopic, _, _ := znode.DecodeTopic(op.Path, op.Data)
	currentTopic, _, _ := znode.DecodeTopic(op.Path, current.Data)
	idMatches := writtenTopic.ID.IsZero() || writtenTopic.ID == currentTopic.ID
	return idMatches && reflect.DeepEqual(writtenTopic.Partitions, currentTopic.Partitions)
}
