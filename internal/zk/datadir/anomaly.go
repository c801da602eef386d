package datadir

import (
	"errors"
	"fmt"
	"path/filepath"
	"syscall"

	"kstate/internal/util/userfile"
)

// An AnomalyKind classifies a problem found in a ZooKeeper data directory.
type AnomalyKind string

const (
	// Torn is an incomplete record at the end of a file, as after a crash.
	Torn AnomalyKind = "torn"
	// Damaged is a place in a file that can't be read. Readable data may follow it.
	Damaged AnomalyKind = "damaged"
	// Unreadable is a file that can't be opened, for example for lack of permission.
	Unreadable AnomalyKind = "unreadable"
	// Missing transactions are in no file.
	Missing AnomalyKind = "missing"
	// Undecided transactions may never have taken effect: a leader wrote them, and was
	// replaced before the ensemble had agreed.
	Undecided AnomalyKind = "undecided"
	// Lost transactions took effect, but ZooKeeper could not read them at its next start.
	Lost AnomalyKind = "lost"
	// Cut means that a tree is older than the end of the data, because transactions are missing.
	Cut AnomalyKind = "cut"
	// NoLogs means that there are only snapshots, so a tree may be out of date.
	NoLogs AnomalyKind = "no-logs"
	// Later means that a tree may contain later changes, made while its snapshot was being written.
	Later AnomalyKind = "later"
)

// LogsApart is the advice to show if there are no logs.
const LogsApart = "If the server keeps its logs elsewhere (dataLogDir), name that directory, too"

// An Anomaly describes damaged, missing or uncertain data in a ZooKeeper data directory.
type Anomaly struct {
	Kind     AnomalyKind
	File     string // "" if it isn't about one file
	Offset   int64  // in the file
	From, To int64  // the first and last affected zxid; 0 if unknown
	Why      string // what is wrong with a torn, damaged or unreadable file

	hidesRest bool  // the rest of the file can't be read
	cause     error // the underlying error, if it was kept
}

// AboutTree reports whether the anomaly could make the reconstructed tree inaccurate. It returns
// false for a damaged or unreadable snapshot, because the tree is then rebuilt from older data.
func (d Anomaly) AboutTree() bool {
	damagedSnapshot := d.Kind == Damaged && d.From == 0
	return d.Kind != Unreadable && !damagedSnapshot
}

// openFailure returns the anomaly for a file that could not be opened. The file is Unreadable if the
// system refused or the user must unpack it first, and Damaged otherwise.
func openFailure(path string, err error) *Anomaly {
	if e, ok := errors.AsType[syscall.Errno](err); ok {
		return &Anomaly{Kind: Unreadable, File: path, Why: e.Error(), hidesRest: true}
	}
	if errors.Is(err, userfile.ErrUnpackFirst) {
		return &Anomaly{Kind: Unreadable, File: path, Why: err.Error(), hidesRest: true}
	}
	return &Anomaly{Kind: Damaged, File: path, Why: err.Error(), hidesRest: true, cause: err}
}

func (d Anomaly) String() string {
	at := fmt.Sprintf("%s, byte %d", filepath.Base(d.File), d.Offset)
	switch d.Kind {
	case Torn:
		return fmt.Sprintf("%s: the last record is incomplete, as after a crash (%s)", at, d.Why)
	case Damaged:
		text := fmt.Sprintf("%s: damaged: %s", at, d.Why)
		if d.To != 0 {
			text += fmt.Sprintf(". This is the cluster before that; the log goes on to 0x%x", d.To)
		} else if d.From != 0 {
			text += fmt.Sprintf(". This is the cluster at 0x%x; what came later is not known", d.From-1)
		}
		return text
	case Unreadable:
		return fmt.Sprintf("%s cannot be read: %s", filepath.Base(d.File), d.Why)
	case Missing:
		return fmt.Sprintf("%s missing", describeRange(d.From, d.To, "is", "are"))
	case Undecided:
		return describeRange(d.From, d.To, "may never have taken effect: another leader took over",
			"may never have taken effect: another leader took over")
	case Lost:
		return describeRange(d.From, d.To, "was", "were") + " lost when ZooKeeper restarted from the damaged log"
	case Cut:
		return fmt.Sprintf("%s missing: this is the cluster before that", describeRange(d.From, d.To, "is", "are"))
	case NoLogs:
		return fmt.Sprintf("there are no transaction logs, so this is the cluster at 0x%x; what came later is not known. %s", d.From-1, LogsApart)
	case Later:
		return fmt.Sprintf("the tree may hold some later changes, up to 0x%x: its snapshot was still being written", d.To)
	}
	return string(d.Kind)
}

// describeRange names one or more transactions, followed by the matching form of a predicate.
func describeRange(from, to int64, singular, plural string) string {
	if from == to {
		return fmt.Sprintf("transaction 0x%x %s", from, singular)
	}
	return fmt.Sprintf("transactions 0x%x to 0x%x %s", from, to, plural)
}

// A zxid has the leader's epoch in its upper 32 bits and a counter in the lower 32. The counter goes
// up by 1 with each transaction, and starts at 1 in each epoch.
const counterBits = 32

// noZxid stands for a transaction that is unknown or doesn't exist.
const noZxid = -1

func epochOf(zxid int64) int64 { return zxid >> counterBits }

// firstZxidOf returns the zxid of an epoch's first transaction.
func firstZxidOf(epoch int64) int64 { return epoch<<counterBits | 1 }

// gapBetween returns the transactions that are missing between two consecutive records, or nil.
// The zxids don't show whether any are missing at the end of an epoch.
func gapBetween(before, after int64) *Anomaly {
	expected := before + 1
	if epochOf(after) > epochOf(before) {
		expected = firstZxidOf(epochOf(after))
	}
	if after <= expected {
		return nil
	}
	return &Anomaly{Kind: Missing, From: expected, To: after - 1}
}
