package datadir

import (
	"fmt"
	"strings"
	"time"

	"kstate/internal/util/userfile"
)

// A file is a ZooKeeper snapshot or transaction log.
type file struct {
	path   string // for messages
	zxid   int64  // from its name: a log's first transaction, or the last one before a snapshot began
	source userfile.Source
}

// A Moment is a transaction's zxid and timestamp.
type Moment struct {
	Zxid int64
	Time int64 // ms since 1970; 0 if not known
}

// String formats the zxid in hexadecimal, followed by the local time if it is known.
func (m Moment) String() string {
	if m.Time == 0 {
		return fmt.Sprintf("0x%x", m.Zxid)
	}
	return fmt.Sprintf("0x%x (%s)", m.Zxid, time.UnixMilli(m.Time).Format("2006-01-02 15:04:05.000"))
}

// A Dir gives access to one ZooKeeper server's snapshots and transaction logs.
type Dir struct {
	// First is the first transaction in the logs. Last is the one that ZooKeeper would restore if it
	// started from these files.
	First, Last Moment
	Ends        int64 // time of the last transaction in the logs, in ms since 1970; 0 if there is none

	path            string
	snapshots, logs []file // sorted by zxid
	tail            tail
}

// A tail describes what lies beyond Dir.Last. ZooKeeper stops at the first damage in the last log,
// but this package reads on.
type tail struct {
	lastReadable int64    // the last transaction that can be read at all
	damage       *Anomaly // the first damage in the last log; nil if there is none
	mayHideTxns  bool     // that damage may hide transactions that can't be read
	openFailure  *Anomaly // why the last log can't be opened; nil if it can
}

const noDataFiles = "there are no snapshots and no logs of ZooKeeper; name its dataDir, which holds version-2"

// Open locates one ZooKeeper server's snapshots and transaction logs. Each source may be a data
// directory, a directory above it or an archive. If the server stores snapshots and logs
// separately, pass both locations. Open avoids scanning old logs, since ZooKeeper may have kept
// years of them.
func Open(sources ...userfile.Source) (*Dir, error) {
	d := &Dir{}
	var names []string
	for _, s := range sources {
		if err := d.addSource(s); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		names = append(names, s.Name)
	}
	d.path = strings.Join(names, " and ")

	if len(d.logs)+len(d.snapshots) == 0 {
		return nil, fmt.Errorf("%s: %s", d.path, noDataFiles)
	}
	if err := d.checkSingleServer(len(sources)); err != nil {
		return nil, fmt.Errorf("%s: %w", d.path, err)
	}

	d.logs = sortAndDeduplicate(d.logs)
	d.snapshots = sortAndDeduplicate(d.snapshots)
	return d, d.findFirstAndLast()
}

func (d *Dir) String() string { return d.path }

// findFirstAndLast determines the range of transactions that the files cover.
func (d *Dir) findFirstAndLast() error {
	err := d.scanLogs(fromFirstLog, func(e logEntry) error {
		if !e.isRetainedTxn() {
			return nil
		}
		d.First = Moment{e.txn.Zxid, e.txn.Time}
		return errStop
	})
	if err != nil {
		return err
	}

	// Start at the newest snapshot. Read the older logs only if no transaction is found from there.
	newestSnapshot := int64(fromFirstLog)
	if n := len(d.snapshots); n > 0 {
		newestSnapshot = d.snapshots[n-1].zxid
	}
	err = d.findLast(newestSnapshot)
	foundTxn := d.Ends != 0
	if err == nil && !foundTxn {
		err = d.findLast(fromFirstLog)
	}

	if newestSnapshot > d.Last.Zxid {
		d.Last = Moment{Zxid: newestSnapshot}
	}
	d.tail.lastReadable = max(d.tail.lastReadable, d.Last.Zxid)
	return err
}

// findLast scans the logs from the given zxid on. It records their last transaction and any
// problems of the last log.
func (d *Dir) findLast(from int64) error {
	if len(d.logs) == 0 {
		return nil
	}
	lastLog := d.logs[len(d.logs)-1].path

	lastLogHasTxn := false
	err := d.scanLogs(from, func(e logEntry) error {
		if e.anomaly != nil && e.anomaly.File == lastLog {
			d.tail.addAnomaly(e.anomaly)
		}
		if !e.isRetainedTxn() {
			return nil
		}

		d.tail.lastReadable = e.txn.Zxid
		if e.log.name == lastLog {
			lastLogHasTxn = true
			if e.log.pastDamage {
				return nil // ZooKeeper would not get this far
			}
		}
		d.Last = Moment{e.txn.Zxid, e.txn.Time}
		d.Ends = e.txn.Time
		return nil
	})

	if d.tail.damage != nil && !lastLogHasTxn {
		d.tail.mayHideTxns = true
	}
	return err
}

// addAnomaly records a problem of the last log.
func (t *tail) addAnomaly(a *Anomaly) {
	switch a.Kind {
	case Unreadable:
		t.openFailure = a
	case Damaged:
		if t.damage == nil {
			t.damage = a
		}
		if a.hidesRest {
			t.mayHideTxns = true
		}
	}
}
