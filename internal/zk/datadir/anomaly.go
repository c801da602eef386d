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
func (a Anomaly) AboutTree() bool {
	damagedSnapshot := a.Kind == Damaged && a.From == 0
	return a.Kind != Unreadable && !damagedSnapshot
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

// String describes the anomaly for the user.
func (a Anomaly) String() string {
	place := fmt.Sprintf("%s, byte %d", filepath.Base(a.File), a.Offset)
	switch a.Kind {
	case Torn:
		return fmt.Sprintf("%s: the last record is incomplete, as after a crash (%s)", place, a.Why)
	case Damaged:
		return fmt.Sprintf("%s: damaged: %s%s", place, a.Why, a.effectOfDamage())
	case Unreadable:
		return fmt.Sprintf("%s cannot be read: %s", filepath.Base(a.File), a.Why)
	case Missing:
		return a.transactions() + a.verb(" is", " are") + " missing"
	case Undecided:
		return a.transactions() + " may never have taken effect: another leader took over"
	case Lost:
		return a.transactions() + a.verb(" was", " were") + " lost when ZooKeeper restarted from the damaged log"
	case Cut:
		return a.transactions() + a.verb(" is", " are") + " missing: this is the cluster before that"
	case NoLogs:
		return fmt.Sprintf(noLogsFormat, a.From-1, LogsApart)
	case Later:
		return fmt.Sprintf(laterFormat, a.To)
	}
	return string(a.Kind)
}

const (
	noLogsFormat = "there are no transaction logs, so this is the cluster at 0x%x; what came later is not known. %s"
	laterFormat  = "the tree may hold some later changes, up to 0x%x: its snapshot was still being written"
)

// effectOfDamage returns a further sentence that says which transactions the damage keeps out of
// the tree, or "" if the anomaly names none.
func (a Anomaly) effectOfDamage() string {
	switch {
	case a.To != 0:
		return fmt.Sprintf(". This is the cluster before that; the log goes on to 0x%x", a.To)
	case a.From != 0:
		return fmt.Sprintf(". This is the cluster at 0x%x; what came later is not known", a.From-1)
	}
	return ""
}

// transactions names the affected transactions.
func (a Anomaly) transactions() string {
	if a.From == a.To {
		return fmt.Sprintf("transaction 0x%x", a.From)
	}
	return fmt.Sprintf("transactions 0x%x to 0x%x", a.From, a.To)
}

// verb returns the form of a verb that agrees with a.transactions.
func (a Anomaly) verb(singular, plural string) string {
	if a.From == a.To {
		return singular
	}
	return plural
}
