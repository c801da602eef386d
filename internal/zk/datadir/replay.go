package datadir

// A Step is one item visited by Replay, either a transaction or an anomaly.
type Step struct {
	Txn   *Txn
	Doubt *Anomaly

	// Before is the tree before the transaction. It is valid until visit returns. A tree that
	// is not Whole lacks the znodes that existed before the first transaction or before a gap.
	Before *State
	Whole  bool
}

// A replay holds the state of a single call to Dir.Replay, which reads the logs twice.
//
// The first pass finds the logged transactions that may never have taken effect (Undecided) or that
// ZooKeeper dropped at a restart (Lost), because only later records reveal them.
//
// The second pass applies the transactions to a tree and visits them. That tree is partial if there is
// no snapshot to start from, and after a gap. It becomes whole again at the next intact snapshot.
type replay struct {
	dir      *Dir
	from, to int64
	visit    func(Step) error

	uncertain      []Anomaly // ranges of Undecided and Lost transactions, in order
	state          *State
	triedSnapshots int // the snapshots before this index have been loaded or passed over
}

// Replay calls visit for each transaction with a zxid in the range [from, to]. It also calls visit
// for each anomaly, at the point where it occurs among the transactions. If preview is non-nil, Replay
// calls it for each transaction during an earlier pass. This lets the caller learn in
// advance which sessions will appear.
func (d *Dir) Replay(from, to int64, preview func(*Txn), visit func(Step) error) error {
	r := &replay{dir: d, from: from, to: to, visit: visit, state: newState()}
	r.state.partial = true
	if err := r.findUncertainRanges(preview); err != nil {
		return err
	}

	if err := r.loadSnapshotBefore(from); err != nil {
		return err
	}
	start := int64(fromFirstLog)
	if r.treeIsWhole() {
		start = r.state.Zxid
	} else if d.Complete() {
		r.state = freshServerState()
	}

	return d.scanLogs(start, func(e logEntry) error {
		if e.anomaly != nil {
			return r.replayAnomaly(e.anomaly)
		}
		return r.replayTxn(e.txn)
	})
}

func (r *replay) treeIsWhole() bool { return !r.state.partial }

// findUncertainRanges makes the first pass, which fills r.uncertain and calls preview.
func (r *replay) findUncertainRanges(preview func(*Txn)) error {
	var lastZxid int64
	return r.dir.scanLogs(r.from, func(e logEntry) error {
		if e.isAnomaly(Missing) {
			if undecided := r.dir.undecidedBeforeGap(lastZxid, e.anomaly); undecided != nil {
				r.uncertain = append(r.uncertain, *undecided)
			}
		}
		t := e.txn
		if t == nil {
			return nil
		}
		if t.Doubt == Lost {
			r.addLost(t.Zxid)
			return nil
		}

		// Whether the range is Undecided shows only at the end of its epoch, so read on until
		// then. A standalone server commits whatever it logs.
		lastEpoch := epochOf(r.to)
		rangeIsDecided := lastEpoch == standaloneEpoch || epochOf(t.Zxid) > lastEpoch
		if t.Zxid > r.to && rangeIsDecided {
			return errStop
		}
		lastZxid = t.Zxid
		if preview != nil {
			preview(t)
		}
		return nil
	})
}

// addLost adds a Lost transaction to r.uncertain, extending the last range if possible.
func (r *replay) addLost(zxid int64) {
	if n := len(r.uncertain); n > 0 {
		last := &r.uncertain[n-1]
		if last.Kind == Lost && last.To+1 == zxid {
			last.To = zxid
			return
		}
	}
	r.uncertain = append(r.uncertain, Anomaly{Kind: Lost, From: zxid, To: zxid})
}

// loadSnapshotBefore replaces the tree with the newest intact snapshot from before zxid, if there is
// one that no earlier call has considered. It reports the damaged snapshots that it tries.
func (r *replay) loadSnapshotBefore(zxid int64) error {
	snapshots := r.dir.snapshots
	oldest := r.triedSnapshots
	for r.triedSnapshots < len(snapshots) && snapshots[r.triedSnapshots].zxid < zxid {
		r.triedSnapshots++
	}

	for i := r.triedSnapshots - 1; i >= oldest; i-- {
		s, damage := snapshots[i].load()
		if damage == nil {
			r.state = s
			return nil
		}
		if err := r.visit(Step{Doubt: damage, Before: r.state}); err != nil {
			return err
		}
	}
	return nil
}

// replayAnomaly reports an anomaly in the logs if it concerns the requested range. A gap also makes
// the tree partial, unless the snapshot covers it.
func (r *replay) replayAnomaly(a *Anomaly) error {
	if a.Kind == Missing && a.To > r.state.Zxid {
		r.state.partial = true
	}

	// If the end of the last log can't be read, it may hold transactions of any later range.
	logs := r.dir.logs
	hidesEnd := a.hidesRest && a.File == logs[len(logs)-1].path
	beforeRange := r.state.Zxid < r.from-1 && a.To < r.from && !hidesEnd
	afterRange := r.state.Zxid >= r.to
	if beforeRange || afterRange {
		return nil
	}
	return r.visit(Step{Doubt: a, Before: r.state, Whole: r.treeIsWhole()})
}

// replayTxn reports a transaction if it is in the requested range, and applies it unless it is Lost.
func (r *replay) replayTxn(t *Txn) error {
	if t.Doubt == Lost {
		return r.reportTxn(t)
	}
	if t.Zxid > r.to {
		return errStop
	}

	if !r.treeIsWhole() {
		if err := r.loadSnapshotBefore(t.Zxid); err != nil {
			return err
		}
	} else if t.Zxid <= r.state.Zxid {
		return nil // the snapshot already contains it
	}

	if err := r.reportTxn(t); err != nil {
		return err
	}
	r.state.apply(t)
	return nil
}

// reportTxn fills in t's Doubt and Ephemeral fields, and visits it unless it precedes the requested range.
func (r *replay) reportTxn(t *Txn) error {
	if err := r.markUncertain(t); err != nil {
		return err
	}
	if t.Type == CloseSession && t.Ephemeral == nil {
		t.Ephemeral = r.state.Owned(t.Session)
	}
	if t.Zxid < r.from {
		return nil
	}
	return r.visit(Step{Txn: t, Before: r.state, Whole: r.treeIsWhole()})
}

// markUncertain sets t.Doubt if t is in one of the uncertain ranges. If t is the first transaction
// of that range that Replay visits, it also reports the range.
func (r *replay) markUncertain(t *Txn) error {
	for i := range r.uncertain {
		a := &r.uncertain[i]
		// A Lost transaction can share its zxid with a retained one, so the kinds must agree too.
		inRange := a.From <= t.Zxid && t.Zxid <= a.To
		kindsAgree := (a.Kind == Lost) == (t.Doubt == Lost)
		if !inRange || !kindsAgree {
			continue
		}

		t.Doubt = a.Kind
		if t.Zxid == max(a.From, r.from) {
			return r.visit(Step{Doubt: a, Before: r.state, Whole: r.treeIsWhole()})
		}
	}
	return nil
}
