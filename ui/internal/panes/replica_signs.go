package panes

import (
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

// A ReplicaSign is the styled symbol and label that indicate a replica's status in a grid.
type ReplicaSign struct {
	style  style
	symbol string
	label  string
}

var (
	// A replica's role and health.
	leaderSign    = ReplicaSign{good, "●", "leader"}
	inSyncSign    = ReplicaSign{plain, "○", "in sync"}
	outOfSyncSign = ReplicaSign{warn, "◌", "out of sync"}
	observerSign  = ReplicaSign{faint, "◌", "observer"}
	downSign      = ReplicaSign{bad, "✗", "down"}
	failedSign    = ReplicaSign{bad, "!", "failed"}
	unknownSign   = ReplicaSign{faint, "?", "unknown"}
	absentSign    = ReplicaSign{faint, "·", "no replica"}

	// During a reassignment.
	beingAddedSign   = ReplicaSign{warn, "◌", "being added"}
	beingRemovedSign = ReplicaSign{warn, "▾", "being removed"}

	// During a deletion.
	beingDeletedSign    = ReplicaSign{warn, "▾", "being deleted"} // the exact stage is unknown
	stillOnlineSign     = ReplicaSign{plain, "▾", "online"}
	stoppedSign         = ReplicaSign{warn, "▾", "stopped"}
	deletionStartedSign = ReplicaSign{warn, "▾", "deleting"}
	deletionBlockedSign = ReplicaSign{bad, "✗", "waiting"}
	deletedSign         = ReplicaSign{good, "✓", "deleted"}

	// During a change of leader.
	nextLeaderSign = ReplicaSign{nextEdge, "►", "next leader"}
	notElectedSign = ReplicaSign{bad, "!", "not elected"}
	newLeaderSign  = ReplicaSign{good, "●", "new leader"}
	oldLeaderSign  = ReplicaSign{warn, "◇", "former leader"}
	deadLeaderSign = ReplicaSign{bad, "◆", "former leader"}
)

// UsualSigns lists the signs for a legend that doesn't depend on the rows shown.
var UsualSigns = []ReplicaSign{leaderSign, inSyncSign, outOfSyncSign, downSign, beingDeletedSign, deletedSign}

// SignsLegend returns a legend for the given signs, omitting any that don't fit in w columns.
func SignsLegend(signs []ReplicaSign, w int) line {
	var legend line
	used := 0
	for _, sign := range signs {
		used += canvas.Width(" " + sign.symbol + " " + sign.label)
		if used > w {
			break
		}
		legend = append(legend, span{sign.style, " " + sign.symbol}, span{faint, " " + sign.label + " "})
		used++ // for the trailing space, which needn't fit
	}
	return legend
}

// A GridRow holds the data for one partition's row in a ReplicaGrid.
type GridRow struct {
	query.Partition

	// deletionUntracked is set if the partition is being deleted and its replicas' progress is
	// unknown. The znodes don't show that progress.
	deletionUntracked bool

	// change is the change of leader to highlight, or nil.
	change *story.LeaderChange

	// failed lists the replicas, of any partition, whose state transition failed in the last step.
	// An entry whose broker is model.NoBroker stands for the partition itself.
	failed []model.Replica
}

// GridRowOf returns the row for partition p, with nothing highlighted.
func GridRowOf(f *frame.Frame, p query.Partition) GridRow {
	// If kstate only observes the controller, it has to infer the progress of a deletion.
	cluster := f.Cluster()
	topic := p.Name.Topic
	isInferred := cluster.InferredDeletions.Has(topic) && !cluster.DoubtedDeletions.Has(topic)
	return GridRow{Partition: p, deletionUntracked: p.Deleting && f.Mode.Observes() && !isInferred}
}

// sign returns the sign for the partition's replica on the given broker. If several signs apply,
// it returns the one that is checked first.
func (row *GridRow) sign(f *frame.Frame, broker int32) ReplicaSign {
	replica, _ := row.Replica(broker)
	state := replica.State
	isAssigned := slices.Contains(row.Assignment.Replicas, broker)
	exists := state != model.NoReplicaState && state != model.NonExistentReplica
	switch {
	case row.transitionFailed(broker):
		return failedSign
	case state == model.ReplicaDeletionSuccessful, state == model.NonExistentReplica && row.Deleting:
		return deletedSign
	case !isAssigned && exists && row.Reassigning:
		return beingRemovedSign
	case !isAssigned:
		return absentSign
	case row.IsUnknown() || row.Unreadable != "":
		return unknownSign
	}

	// The brokers of a KRaft cluster don't register in ZooKeeper.
	isDown := replica.OfflineDir || (!f.IsRegistered(broker) && !f.Cluster().KRaft)
	switch {
	case row.Deleting:
		return row.deletionSign(state, isDown)
	case isDown && row.movesLeader() && broker == row.change.From:
		return deadLeaderSign
	case isDown:
		return downSign
	case state == model.ReplicaDeletionStarted:
		return deletionStartedSign
	}

	if sign, ok := row.leaderChangeSign(broker); ok {
		return sign
	}
	return row.roleSign(broker)
}

func (row *GridRow) transitionFailed(broker int32) bool {
	return slices.Contains(row.failed, model.Replica{TopicPartition: row.Name, Broker: broker})
}

// movesLeader reports whether the row highlights a change to a different leader.
func (row *GridRow) movesLeader() bool { return row.change != nil && row.change.From != row.change.To }

// deletionSign returns the sign for a remaining replica of a partition that is being deleted.
func (row *GridRow) deletionSign(state model.ReplicaState, isDown bool) ReplicaSign {
	switch {
	case isDown || state == model.ReplicaDeletionIneligible:
		return deletionBlockedSign
	case row.deletionUntracked:
		return beingDeletedSign
	case state == model.ReplicaDeletionStarted:
		return deletionStartedSign
	case state == model.OfflineReplica:
		return stoppedSign
	}
	return stillOnlineSign
}

// leaderChangeSign returns the sign for a live replica that is gaining or has lost the leadership.
// ok is false for any other replica.
func (row *GridRow) leaderChangeSign(broker int32) (sign ReplicaSign, ok bool) {
	if !row.movesLeader() {
		return ReplicaSign{}, false
	}

	change := row.change
	switch {
	case broker == change.To && change.Failed:
		return notElectedSign, true
	case broker == change.To && row.transitionFailed(model.NoBroker):
		return failedSign, true
	case broker == change.To && change.Elected:
		return newLeaderSign, true
	case broker == change.To:
		return nextLeaderSign, true
	case broker == change.From && change.Elected:
		return oldLeaderSign, true
	}
	return ReplicaSign{}, false
}

// roleSign returns the sign for a live replica's role in its partition.
func (row *GridRow) roleSign(broker int32) ReplicaSign {
	// Keep showing the old leader until the highlighted change has elected the new one.
	leader := row.Leader()
	if row.change != nil && !row.change.Elected {
		leader = row.change.From
	}

	switch {
	case broker == leader:
		return leaderSign
	case slices.Contains(row.ISR(), broker):
		return inSyncSign
	case row.IsObserver(broker):
		return observerSign
	case slices.Contains(row.Assignment.Adding, broker):
		return beingAddedSign
	}
	return outOfSyncSign
}
