package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// A file is a ZooKeeper snapshot or transaction log.
type file struct {
	path   string // for messages
	zxid   int64  // in its name
	source userfile.Source
}

// A Moment is a transaction's zxid and timestamp.
type Moment struct {
	Zxid int64
	Time int64 // ms since 1970; 0 if not known
}

// A Dir gives access to one ZooKeeper server's snapshots and transaction logs.
type Dir struct {
	First, Last Moment // of the transactions in the logs; Last is what ZooKeeper would start with
	Ends        int64  // time of the last transaction in the logs, in ms since 1970; 0 if there is none

	path              string
	snapshots, logs   []file   // by zxid
	lastReadable      int64    // the last transaction that can be read at all
	tailDamage        *Anomaly // the damage in the last log, where ZooKeeper would stop; nil if there is none
	tailUnknown       bool     // more may follow in the last log, but it can't be read
	lastLogUnreadable *Anomaly // the last log can't be opened; nil if it can
}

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
		return nil, fmt.Errorf("%s: there are no snapshots and no logs of ZooKeeper; name its dataDir, which holds version-2", d.path)
	}
	if err := d.checkSingleServer(len(sources)); err != nil {
		return nil, fmt.Errorf("%s: %w", d.path, err)
	}
	d.logs, d.snapshots = sortAndDeduplicate(d.logs), sortAndDeduplicate(d.snapshots)
	return d, d.findFirstAndLast()
}

func (d *Dir) String() string { return d.path }

// errStop ends each before the last log.
var errStop = errors.New("stop")

// scanLogs reads the logs that a snapshot of this zxid needs. It passes each transaction, and
// each doubt before the transactions that follow it.
func (d *Dir) scanLogs(snapshot int64, visit func(*Txn, *Anomaly, *logReader) error) error {
	first := 0
	for i := range d.logs {
		if d.logs[i].zxid <= snapshot {
			first = i
		}
	}
	last := int64(-1)
	for i := first; i < len(d.logs); i++ {
		next := int64(math.MaxInt64)
		if i+1 < len(d.logs) {
			next = d.logs[i+1].zxid
		}
		if err := d.eachIn(&d.logs[i], next, &last, visit); err == errStop {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

// eachIn reads one log. next is the first transaction of the next one: what is there twice
// was lost when ZooKeeper restarted.
func (d *Dir) eachIn(f *file, next int64, last *int64, visit func(*Txn, *Anomaly, *logReader) error) error {
	r, doubt, err := f.open(func(last int64) bool { return last+1 == next })
	if limit.Passed(err) {
		return fmt.Errorf("%s: %w", f.path, err)
	} else if err != nil {
		return visit(nil, openFailure(f.path, err), nil)
	}
	defer r.close()
	var end *Anomaly // a place behind all transactions
	if doubt != nil && doubt.hidesRest {
		end = doubt
	} else if doubt != nil {
		if err := visit(nil, doubt, r); err != nil {
			return err
		}
	}
	for {
		t, doubt := r.next()
		switch {
		case t == nil && doubt == nil && end != nil:
			return visit(nil, end, r)
		case t == nil && doubt == nil:
			return nil
		case t == nil:
		case t.Zxid >= next || t.Zxid <= *last:
			t.Doubt = Lost
		default:
			if gap := gapBetween(*last, t.Zxid); gap != nil && *last >= 0 {
				gap.File, gap.Offset = f.path, r.offset
				if err := visit(nil, gap, r); err != nil {
					return err
				}
			}
			*last = t.Zxid
		}
		if err := visit(t, doubt, r); err != nil {
			return err
		}
	}
}

// findFirstAndLast finds the first and the last transaction.
func (d *Dir) findFirstAndLast() error {
	if err := d.scanLogs(math.MinInt64, func(t *Txn, _ *Anomaly, _ *logReader) error {
		if t == nil || t.Doubt == Lost {
			return nil
		}
		d.First = Moment{t.Zxid, t.Time}
		return errStop
	}); err != nil {
		return err
	}
	newest := int64(math.MinInt64)
	if n := len(d.snapshots); n > 0 {
		newest = d.snapshots[n-1].zxid
	}
	err := d.findLast(newest)
	if err == nil && d.Ends == 0 { // its log has nothing that can be read
		err = d.findLast(math.MinInt64)
	}
	if newest > d.Last.Zxid {
		d.Last = Moment{Zxid: newest}
	}
	d.lastReadable = max(d.lastReadable, d.Last.Zxid)
	return err
}

// findLast finds the last transaction in the logs that a snapshot needs.
func (d *Dir) findLast(snapshot int64) error {
	read := false // something in the last log
	err := d.scanLogs(snapshot, func(t *Txn, doubt *Anomaly, r *logReader) error {
		newest := d.logs[len(d.logs)-1].path
		switch {
		case doubt != nil && doubt.File == newest && doubt.Kind == Unreadable:
			d.lastLogUnreadable = doubt
		case doubt != nil && doubt.File == newest && doubt.Kind == Damaged:
			d.tailDamage = cmp.Or(d.tailDamage, doubt)
			d.tailUnknown = d.tailUnknown || doubt.hidesRest
		case t != nil && t.Doubt != Lost:
			last := r.name == newest
			if d.lastReadable = t.Zxid; !r.pastDamage || !last {
				d.Last, d.Ends = Moment{t.Zxid, t.Time}, t.Time
			}
			read = read || last
		}
		return nil
	})
	d.tailUnknown = d.tailUnknown || d.tailDamage != nil && !read
	return err
}

// undecidedBeforeGap finds the transactions at the end of an epoch that may never have taken effect:
// a gap follows them, and no snapshot shows that this server or another one applied them.
func (d *Dir) undecidedBeforeGap(last, gapEnd int64) *Anomaly {
	epoch := last >> 32
	if gapEnd>>32 == epoch {
		return nil
	}
	agreed := epoch << 32
	for i := len(d.snapshots) - 1; i >= 0; i-- {
		f := &d.snapshots[i]
		if f.zxid > last && i > 0 && d.snapshots[i-1].zxid > last {
			continue // only the first one behind the gap is needed, and the last one before it
		}
		if f.zxid>>32 == epoch {
			agreed = max(agreed, f.zxid)
		}
		if s, damage := f.load(); damage == nil {
			agreed = max(agreed, s.latestZxidUpTo(last))
		}
		if f.zxid <= last {
			break
		}
	}
	if agreed >= last {
		return nil
	}
	return &Anomaly{Kind: Undecided, From: agreed + 1, To: last}
}
