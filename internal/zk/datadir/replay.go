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
	dir      *Dir
	from, to int64
	state    *State
	whole    bool
	tried    int       // so many of the snapshots are used or damaged
	ranges   []Anomaly // Undecided and Lost transactions, in their order
	visit    func(Step) error
}

// Replay calls visit for each transaction with a zxid in the range [from, to]. It also calls visit
// for each anomaly, at the point where it occurs among the transactions. If meet is non-nil, Replay
// first makes an extra pass and calls meet for each transaction. This lets the caller learn in
// advance which sessions will appear.
func (d *Dir) Replay(from, to int64, meet func(*Txn), visit func(Step) error) error {
	r := &replay{dir: d, from: from, to: to, visit: visit, state: newState()}
	if err := r.look(meet); err != nil {
		return err
	}
	if err := r.restart(from); err != nil {
		return err
	}
	start := int64(math.MinInt64)
	if r.whole {
		start = r.state.Zxid
	} else if d.Complete() {
		r.state, r.whole = emptyState(), true
	}
	r.state.partial = !r.whole
	return d.each(start, func(t *Txn, doubt *Anomaly, _ *logReader) error {
		if doubt != nil {
			return r.doubt(doubt)
		}
		return r.txn(t)
	})
}

// look reads everything once, to find the transactions that did not take effect or were
// lost: what comes later shows it.
func (r *replay) look(meet func(*Txn)) error {
	var last int64
	return r.dir.each(r.from, func(t *Txn, doubt *Anomaly, _ *logReader) error {
		switch {
		case doubt != nil && doubt.Kind == Missing:
			if undecided := r.dir.undecided(last, doubt.To); undecided != nil {
				r.ranges = append(r.ranges, *undecided)
			}
		case doubt != nil:
		case t.Doubt == Lost:
			if n := len(r.ranges); n > 0 && r.ranges[n-1].Kind == Lost && r.ranges[n-1].To+1 == t.Zxid {
				r.ranges[n-1].To = t.Zxid
			} else {
				r.ranges = append(r.ranges, Anomaly{Kind: Lost, From: t.Zxid, To: t.Zxid})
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

// restart takes the newest snapshot from before a transaction, unless it was tried before.
func (r *replay) restart(zxid int64) error {
	tried := r.tried
	for r.tried < len(r.dir.snapshots) && r.dir.snapshots[r.tried].zxid < zxid {
		r.tried++
	}
	for i := r.tried - 1; i >= tried; i-- {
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

func (r *replay) doubt(doubt *Anomaly) error {
	if doubt.Kind == Missing && doubt.To > r.state.Zxid {
		r.whole, r.state.partial = false, true
	}
	atEnd := doubt.rest && doubt.File == r.dir.logs[len(r.dir.logs)-1].path // nobody knows what it hides
	if r.state.Zxid < r.from-1 && doubt.To < r.from && !atEnd || r.state.Zxid >= r.to {
		return nil // it is before or behind what was asked for
	}
	return r.visit(Step{Doubt: doubt, Before: r.state, Whole: r.whole})
}

func (r *replay) txn(t *Txn) error {
	if t.Zxid > r.to && t.Doubt != Lost {
		return errStop
	}
	if t.Zxid <= r.state.Zxid && t.Doubt != Lost && r.whole {
		return nil // the snapshot has it
	}
	if !r.whole && t.Doubt != Lost {
		if err := r.restart(t.Zxid); err != nil {
			return err
		}
	}
	if err := r.announce(t); err != nil {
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

// announce marks a transaction that did not take effect or was lost, and reports the doubt
// before the first of them.
func (r *replay) announce(t *Txn) error {
	for i := range r.ranges {
		doubt := &r.ranges[i]
		if t.Zxid < doubt.From || t.Zxid > doubt.To || (doubt.Kind == Lost) != (t.Doubt == Lost) {
			continue
		}
		if t.Doubt = doubt.Kind; t.Zxid == max(doubt.From, r.from) {
			return r.visit(Step{Doubt: doubt, Before: r.state, Whole: r.whole})
		}
	}
	return nil
}
