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
	st           style
	symbol, word string
}

var (
	leaderSign    = ReplicaSign{good, "●", "leader"}
	inSyncSign    = ReplicaSign{plain, "○", "in sync"}
	outOfSyncSign = ReplicaSign{warn, "◌", "out of sync"}
	downSign      = ReplicaSign{bad, "✗", "down"}
	deletingSign  = ReplicaSign{warn, "▾", "being deleted"}
	deletedSign   = ReplicaSign{good, "✓", "deleted"}
	unknownSign   = ReplicaSign{faint, "?", "unknown"}
	absentSign    = ReplicaSign{faint, "·", "no replica"}

	failedSign     = ReplicaSign{bad, "!", "failed"}
	nextLeaderSign = ReplicaSign{nextEdge, "►", "next leader"}
	notElectedSign = ReplicaSign{bad, "!", "not elected"}
	newLeaderSign  = ReplicaSign{good, "●", "new leader"}
	oldLeaderSign  = ReplicaSign{warn, "◇", "former leader"}
	deadLeaderSign = ReplicaSign{bad, "◆", "former leader"}
)

var UsualSigns = []ReplicaSign{leaderSign, inSyncSign, outOfSyncSign, downSign, deletingSign, deletedSign}

// SignsLegend returns a legend for the given signs, omitting any that don't fit in w columns.
func SignsLegend(signs []ReplicaSign, w int) (l line) {
	for _, s := range signs {
		w -= canvas.Width(" " + s.symbol + " " + s.word + " ")
		if w >= -1 {
			l = append(l, span{s.st, " " + s.symbol}, span{faint, " " + s.word + " "})
		}
	}
	return l
}

// A GridRow holds the data for one partition's row in a ReplicaGrid.
type GridRow struct {
	query.Partition
	unknown bool                // how far its replicas are deleted: the znodes don't show that
	change  *story.LeaderChange // that a request makes; may be nil
	failed  []model.Replica     // of any partition, whose transition has failed in the last step
}

func GridRowOf(f *model.Frame, p query.Partition) GridRow {
	v := f.Cluster()
	isTraced := v.InferredDeletions.Has(p.Name.Topic) && !v.DoubtedDeletions.Has(p.Name.Topic)
	return GridRow{Partition: p, unknown: p.Deleting && f.Mode.Beside() && !isTraced}
}

func (p GridRow) sign(f *model.Frame, id int32) ReplicaSign {
	r, _ := p.Replica(id)
	leader, change := p.Leader(), story.LeaderChange{From: model.NoLeader, To: model.NoLeader}
	if p.change != nil && p.change.From != p.change.To {
		change = *p.change
	}
	if p.change != nil && !p.change.Elected {
		leader = p.change.From
	}
	down := r.OfflineDir || !f.IsRegistered(id) && !f.Cluster().KRaft
	switch {
	case slices.Contains(p.failed, model.Replica{TopicPartition: p.Name, Broker: id}):
		return failedSign
	case r.State == model.ReplicaDeletionSuccessful || r.State == model.NonExistentReplica && p.Deleting:
		return deletedSign
	case !slices.Contains(p.Assignment.Replicas, id) && r.State != model.NoReplicaState && r.State != model.NonExistentReplica && p.Reassigning:
		return ReplicaSign{warn, "▾", "being removed"}
	case !slices.Contains(p.Assignment.Replicas, id):
		return absentSign
	case p.IsUnknown() || p.Unreadable != "":
		return unknownSign
	case p.Deleting && (down || r.State == model.ReplicaDeletionIneligible):
		return ReplicaSign{bad, "✗", "waiting"}
	case down && id == change.From:
		return deadLeaderSign
	case down:
		return downSign
	case p.unknown:
		return deletingSign
	case r.State == model.ReplicaDeletionStarted:
		return ReplicaSign{warn, "▾", "deleting"}
	case p.Deleting && r.State == model.OfflineReplica:
		return ReplicaSign{warn, "▾", "stopped"}
	case p.Deleting:
		return ReplicaSign{plain, "▾", "online"}
	case id == change.To && change.Failed:
		return notElectedSign
	case id == change.To && slices.Contains(p.failed, model.Replica{TopicPartition: p.Name, Broker: model.NoBroker}):
		return failedSign
	case id == change.To && change.Elected:
		return newLeaderSign
	case id == change.To:
		return nextLeaderSign
	case id == change.From && change.Elected:
		return oldLeaderSign
	case id == leader:
		return leaderSign
	case slices.Contains(p.ISR(), id):
		return inSyncSign
	case p.IsObserver(id):
		return ReplicaSign{faint, "◌", "observer"}
	case slices.Contains(p.Assignment.Adding, id):
		return ReplicaSign{warn, "◌", "being added"}
	}
	return outOfSyncSign
}

// A ReplicaGrid draws replica statuses in a table with a row for each partition and a column for each broker.
type ReplicaGrid struct {
	Brokers     []model.BrokerStatus // those that fit
	Names, Cell int                  // widths
	hasWords    bool                 // beside the symbols
	numbered    bool                 // the rows are of one topic, whose long name is not repeated
	signs       []ReplicaSign        // that have been drawn
}

// wordsWidth is that of a cell with a word, if there is room.
const wordsWidth = len("broker 1001 (down)") + 1

// FitGrid lays out a grid that is w columns wide and has as many brokers as fit. The second
// argument is the preferred width for partition names. Each cell shows a symbol, and also a label
// if there is room for one in every broker's column.
func FitGrid(w, names int, brokers []model.BrokerStatus) ReplicaGrid {
	g := ReplicaGrid{Cell: 3}
	for i := range brokers {
		g.Cell = max(g.Cell, len(itoa(brokers[i].ID))+1)
	}
	g.Names = max(min(names, max(w/4, w-g.Cell*len(brokers)-1)), len("PARTITION")) + 1
	if cell := (w - g.Names - columnGap) / max(len(brokers), 1); cell >= len("broker (down)")+g.Cell {
		g.Names, g.Cell, g.hasWords = g.Names+columnGap, min(cell, wordsWidth), true
	}
	g.Brokers = brokers[:max(0, min((w-g.Names)/g.Cell, len(brokers)))]
	return g
}

func (g *ReplicaGrid) DrawHeader(a area) {
	if !g.hasWords {
		a.Fill(g.Names, 0, g.Cell*len(g.Brokers)+1, plain, " ")
	}
	for i := range g.Brokers {
		b, x := &g.Brokers[i], g.Names+g.Cell*i
		switch st := BrokerStateStyle(b.State); {
		case !g.hasWords:
			a.PutRight(x+g.Cell, 0, st, itoa(b.ID))
		case st == bad:
			a.Put(x-1, 0, st, " broker "+itoa(b.ID)+" (down) ")
		default:
			a.Put(x-1, 0, st, " broker "+itoa(b.ID)+" ")
		}
	}
}

func (g *ReplicaGrid) DrawRow(a area, y int, f *model.Frame, p GridRow) {
	name := "partition " + itoa(p.Name.Partition)
	if !g.numbered {
		name = words.ShortPartition(f.Cluster(), p.Name, g.Names-1)
	}
	a.Put(1, y, PartitionStyle(p.Partition), name)
	for i := range g.Brokers {
		s, x := p.sign(f, g.Brokers[i].ID), g.Names+g.Cell*i
		switch {
		case !g.hasWords:
			a.Put(x+g.Cell-1, y, s.st, s.symbol)
		case s == absentSign:
			a.Put(x, y, s.st, s.symbol)
		default:
			a.Put(x, y, s.st, s.symbol+" "+s.word)
		}
		if !slices.Contains(g.signs, s) {
			g.signs = append(g.signs, s)
		}
	}
}
