package panes

import (
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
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
func GridRowOf(f *model.Frame, p query.Partition) GridRow {
	// If kstate only observes the controller, it has to infer the progress of a deletion.
	cluster := f.Cluster()
	topic := p.Name.Topic
	isInferred := cluster.InferredDeletions.Has(topic) && !cluster.DoubtedDeletions.Has(topic)
	return GridRow{Partition: p, deletionUntracked: p.Deleting && f.Mode.Beside() && !isInferred}
}

// sign returns the sign for the partition's replica on the given broker. If several signs apply,
// it returns the one that is checked first.
func (row *GridRow) sign(f *model.Frame, broker int32) ReplicaSign {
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

// A ReplicaGrid draws replica statuses in a table with a row for each partition and a column for
// each broker. It has a wide form with labels and a narrow form without:
//
//	          broker 1       broker 2 (down)                  1  2
//	orders-0  ● leader       ✗ down                 orders-0  ●  ✗
//	orders-1  ◌ out of sync  ✗ down                 orders-1  ◌  ✗
type ReplicaGrid struct {
	Brokers   []model.BrokerStatus // the brokers that fit
	NameWidth int                  // the width of the first column, including its margin
	CellWidth int                  // the width of each broker's column

	isWide     bool
	rowLabels  rowLabeling
	drawnSigns []ReplicaSign // the distinct signs that DrawRow has drawn, for a legend
}

// A rowLabeling says how a grid's first column identifies a partition.
type rowLabeling uint8

const (
	labelByName   rowLabeling = iota // as "orders-0"
	labelByNumber                    // as "partition 0", to avoid repeating one topic's long name
)

// FitGrid lays out a grid that is w columns wide and has as many brokers as fit. nameWidth is the
// preferred width for partition names. Each cell shows a symbol, and also a label if there is room
// for one in every broker's column.
func FitGrid(w, nameWidth int, brokers []model.BrokerStatus) ReplicaGrid {
	const (
		minNarrowCell = 3
		maxWideCell   = len("broker 1001 (down)") + 1
	)

	// Start with the narrow form, in which a column holds a broker's ID and a space.
	g := ReplicaGrid{CellWidth: minNarrowCell}
	for i := range brokers {
		g.CellWidth = max(g.CellWidth, len(itoa(brokers[i].ID))+1)
	}

	// Long names get what the brokers leave over, but at least a quarter of the grid.
	leftOver := w - canvas.Margin - g.CellWidth*len(brokers)
	nameWidth = min(nameWidth, max(w/4, leftOver))
	g.NameWidth = canvas.Margin + max(nameWidth, len("PARTITION"))

	// Switch to the wide form if each column would have room for its longest header.
	wideCell := (w - g.NameWidth - columnGap) / max(len(brokers), 1)
	if wideCell >= len("broker (down)")+g.CellWidth {
		g.isWide = true
		g.NameWidth += columnGap
		g.CellWidth = min(wideCell, maxWideCell)
	}

	fitting := max(0, (w-g.NameWidth)/g.CellWidth)
	g.Brokers = brokers[:min(fitting, len(brokers))]
	return g
}

// columnStart returns the x coordinate of the column for g.Brokers[i].
func (g *ReplicaGrid) columnStart(i int) int { return g.NameWidth + g.CellWidth*i }

// DrawHeader draws the brokers' column headers in the area's first row, which may hold a title bar.
func (g *ReplicaGrid) DrawHeader(a area) {
	// Narrow columns are too close together for a title bar's line to show between them.
	if !g.isWide {
		a.Fill(g.NameWidth, 0, g.CellWidth*len(g.Brokers)+1, plain, " ")
	}

	for i := range g.Brokers {
		broker := &g.Brokers[i]
		x := g.columnStart(i)
		st := BrokerStateStyle(broker.State)
		switch {
		case !g.isWide:
			a.PutRight(x+g.CellWidth, 0, st, itoa(broker.ID))
		case st == bad:
			a.Put(x-1, 0, st, " broker "+itoa(broker.ID)+" (down) ")
		default:
			a.Put(x-1, 0, st, " broker "+itoa(broker.ID)+" ")
		}
	}
}

// DrawRow draws one partition in row y, and remembers the signs that it used.
func (g *ReplicaGrid) DrawRow(a area, y int, f *model.Frame, row GridRow) {
	name := "partition " + itoa(row.Name.Partition)
	if g.rowLabels == labelByName {
		name = words.ShortPartition(f.Cluster(), row.Name, g.NameWidth-canvas.Margin)
	}
	a.Put(canvas.Margin, y, PartitionStyle(row.Partition), name)

	for i := range g.Brokers {
		sign := row.sign(f, g.Brokers[i].ID)
		x := g.columnStart(i)
		switch {
		case !g.isWide:
			a.Put(x+g.CellWidth-1, y, sign.style, sign.symbol) // right-aligned, like the broker's ID
		case sign == absentSign:
			a.Put(x, y, sign.style, sign.symbol)
		default:
			a.Put(x, y, sign.style, sign.symbol+" "+sign.label)
		}

		if !slices.Contains(g.drawnSigns, sign) {
			g.drawnSigns = append(g.drawnSigns, sign)
		}
	}
}
