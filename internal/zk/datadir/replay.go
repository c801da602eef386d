package datadir

import "math"

// A Step is one item visited by Replay, either a transaction or an anomaly.
type Step struct {
	Txn   *Txn
	Doubt *Anomaly

	// Before is the tree before the transaction. It is valid until visit returns. A tree that
	// is not Whole lacks what was there before the first transaction or a gap.
	Before *State
	Whole  bool
}

// A replay holds the state of a single call to Dir.Replay.
type replay struct {
	dir            *Dir
	from, to       int64
	state          *State
	whole          bool
	triedSnapshots int       // so many of the snapshots are used or damaged
	uncertain      []Anomaly // Undecided and Lost transactions, in their order
	visit          func(Step) error
}

// Replay calls visit for each transaction with a zxid in the range [from, to]. It also calls visit
// for each anomaly, at the point where it occurs among the transactions. If meet is non-nil, Replay
// first makes an extra pass and calls meet for each transaction. This lets the caller learn in
// advance which sessions will appear.
func (d *Dir) Replay(from, to int64, meet func(*Txn), visit func(Step) error) error {
	r := &replay{dir: d, from: from, to: to, visit: visit, state: newState()}
	if err := r.findUncertainRanges(meet); err != nil {
		return err
	}
	if err := r.loadSnapshotBefore(from); err != nil {
		return err
	}
	start := int64(math.MinInt64)
	if r.whole {
		start = r.state.Zxid
	} else if d.Complete() {
		r.state, r.whole = emptyState(), true
	}
	r.state.partial = !r.whole
	return d.scanLogs(start, func(e logEntry) error {
		t, doubt := e.txn, e.anomaly
		if doubt != nil {
			return r.visitAnomaly(doubt)
		}
		return r.visitTxn(t)
	})
}

// findUncertainRanges reads everything once, to find the transactions that did not take effect or were
// lost: what comes later shows it.
func (r *replay) findUncertainRanges(meet func(*Txn)) error {
	var last int64
	return r.dir.scanLogs(r.from, func(e logEntry) error {
		t, doubt := e.txn, e.anomaly
		switch {
		case doubt != nil && doubt.Kind == Missing:
			if undecided := r.dir.undecidedBeforeGap(last, doubt); undecided != nil {
				r.uncertain = append(r.uncertain, *undecided)
			}
		case doubt != nil:
		case t.Doubt == Lost:
			if n := len(r.uncertain); n > 0 && r.uncertain[n-1].Kind == Lost && r.uncertain[n-1].To+1 == t.Zxid {
				r.uncertain[n-1].To = t.Zxid
			} else {
				r.uncertain = append(r.uncertain, Anomaly{Kind: Lost, From: t.Zxid, To: t.Zxid})
			}
		case t.Zxid > r.to && (r.to>>32 == 0 || t.Zxid>>32 > r.to>>32):
			return errStop // what follows decides nothing about the range
		default:
			last = t.Zxid
			if meet != nil {
				meet(t)
			}
		}
		return nil
	})
}

// loadSnapshotBefore takes the newest snapshot from before a transaction, unless it was tried before.
func (r *replay) loadSnapshotBefore(zxid int64) error {
	tried := r.triedSnapshots
	for r.triedSnapshots < len(r.dir.snapshots) && r.dir.snapshots[r.triedSnapshots].zxid < zxid {
		r.triedSnapshots++
	}
	for i := r.triedSnapshots - 1; i >= tried; i-- {
		s, damage := r.dir.snapshots[i].load()
		if damage == nil {
			r.state, r.whole = s, true
			return nil
		}
		if err := r.visit(Step{Doubt: damage, Before: r.state}); err != nil {
			return err
		}
	}
	return nil
}

func (r *replay) visitAnomaly(doubt *Anomaly) error {
	if doubt.Kind == Missing && doubt.To > r.state.Zxid {
		r.whole, r.state.partial = false, true
	}
	atEnd := doubt.hidesRest && doubt.File == r.dir.logs[len(r.dir.logs)-1].path // nobody knows what it hides
	if r.state.Zxid < r.from-1 && doubt.To < r.from && !atEnd || r.state.Zxid >= r.to {
		return nil // it is before or behind what was asked for
	}
	return r.visit(Step{Doubt: doubt, Before: r.state, Whole: r.whole})
}

func (r *replay) visitTxn(t *Txn) error {
	if t.Zxid > r.to && t.Doubt != Lost {
		return errStop
	}
	if t.Zxid <= r.state.Zxid && t.Doubt != Lost && r.whole {
		return nil // the snapshot has it
	}
	if !r.whole && t.Doubt != Lost {
		if err := r.loadSnapshotBefore(t.Zxid); err != nil {
			return err
		}
	}
	if err := r.markUncertain(t); err != nil {
		return err
	}
	if t.Type == CloseSession && t.Ephemeral == nil {
		t.Ephemeral = r.state.Owned(t.Session)
	}
	if t.Zxid >= r.from {
		if err := r.visit(Step{Txn: t, Before: r.state, Whole: r.whole}); err != nil {
			return err
		}
	}
	if t.Doubt != Lost {
		r.state.apply(t)
	}
	return nil
}

// markUncertain marks a transaction that did not take effect or was lost, and reports the doubt
// before the first of them.
func (r *replay) markUncertain(t *Txn) error {
	for i := range r.uncertain {
		doubt := &r.uncertain[i]
		if t.Zxid < doubt.From || t.Zxid > doubt.To || (doubt.Kind == Lost) != (t.Doubt == Lost) {
			continue
		}
		if t.Doubt = doubt.Kind; t.Zxid == max(doubt.From, r.from) {
			return r.visit(Step{Doubt: doubt, Before: r.state, Whole: r.whole})
		}
	}
	return nil
}
