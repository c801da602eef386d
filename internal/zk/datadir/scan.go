package datadir

import (
	"errors"
	"fmt"
	"math"

	"kstate/internal/util/limit"
)

// This file reads a server's logs as one sequence of transactions. Each log is named after its first
// transaction, and normally continues where the previous one ends. If zxids are skipped, the scan
// reports them as Missing. If they overlap, ZooKeeper has restarted from a damaged log and reused the
// zxids of the records that it couldn't read, so the scan marks those records as Lost.

// fromFirstLog makes scanLogs read all logs.
const fromFirstLog = math.MinInt64

// errStop is returned by a visitor to end a scan early. It is not a failure.
var errStop = errors.New("stop")

// A logEntry is one item of a scan. Exactly one of txn and anomaly is set.
type logEntry struct {
	txn     *Txn
	anomaly *Anomaly
	log     *logReader // the reader of txn
}

// isRetainedTxn reports whether the entry is a transaction that is not Lost.
func (e logEntry) isRetainedTxn() bool { return e.txn != nil && e.txn.Doubt != Lost }

func (e logEntry) isAnomaly(kind AnomalyKind) bool { return e.anomaly != nil && e.anomaly.Kind == kind }

// A logScan holds the state of a single call to Dir.scanLogs.
type logScan struct {
	visit    func(logEntry) error
	lastZxid int64 // of the last retained transaction, or noZxid
}

// scanLogs calls visit for the transactions and anomalies in the logs, in order. It starts at the
// beginning of the log that covers the zxid from, so it may visit earlier transactions too.
func (d *Dir) scanLogs(from int64, visit func(logEntry) error) error {
	first := 0
	for i := range d.logs {
		if d.logs[i].zxid <= from {
			first = i
		}
	}

	scan := logScan{visit: visit, lastZxid: noZxid}
	for i := first; i < len(d.logs); i++ {
		nextLogZxid := int64(math.MaxInt64)
		if i+1 < len(d.logs) {
			nextLogZxid = d.logs[i+1].zxid
		}
		err := scan.readLog(&d.logs[i], nextLogZxid)
		if err == errStop {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readLog visits the entries of one log. nextLogZxid is the first transaction of the following log.
func (s *logScan) readLog(f *file, nextLogZxid int64) error {
	// If the next log continues without a gap, no records can be hidden behind the padding.
	endsAfter := func(lastZxid int64) bool { return lastZxid+1 == nextLogZxid }
	r, damage, err := f.open(endsAfter)
	if limit.Exceeded(err) {
		return fmt.Errorf("%s: %w", f.path, err)
	}
	if err != nil {
		return s.visit(logEntry{anomaly: openFailure(f.path, err)})
	}
	defer r.close()

	// A wrong header is reported before the records, and a failure to unpack the rest after them.
	if damage != nil && !damage.hidesRest {
		if err := s.visit(logEntry{anomaly: damage}); err != nil {
			return err
		}
	}
	if err := s.readRecords(r, nextLogZxid); err != nil {
		return err
	}
	if damage != nil && damage.hidesRest {
		return s.visit(logEntry{anomaly: damage})
	}
	return nil
}

func (s *logScan) readRecords(r *logReader, nextLogZxid int64) error {
	for {
		t, anomaly := r.next()
		var err error
		switch {
		case t != nil:
			err = s.visitTxn(t, r, nextLogZxid)
		case anomaly != nil:
			err = s.visit(logEntry{anomaly: anomaly})
		default:
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// visitTxn visits a transaction, after reporting any gap before it.
func (s *logScan) visitTxn(t *Txn, r *logReader, nextLogZxid int64) error {
	if t.Zxid >= nextLogZxid || t.Zxid <= s.lastZxid {
		t.Doubt = Lost
		return s.visit(logEntry{txn: t, log: r})
	}

	if gap := gapBetween(s.lastZxid, t.Zxid); gap != nil && s.lastZxid != noZxid {
		gap.File = r.name
		gap.Offset = r.offset
		if err := s.visit(logEntry{anomaly: gap}); err != nil {
			return err
		}
	}
	s.lastZxid = t.Zxid
	return s.visit(logEntry{txn: t, log: r})
}
