package replay

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model/history"
)

// ListTransactions reports, in order, each ZooKeeper transaction in dir that opt selects and each
// problem found in the data. It calls report(txn, nil) for a transaction and report(nil, warning) for
// a problem. It returns a source.EmptyRangeError if opt.To is before opt.From.
func ListTransactions(dir *datadir.Dir, opt source.ReplayOptions, report func(*Transaction, *DataWarning) error) error {
	span, err := source.SpanOf(dir, opt.From, opt.To)
	if err != nil {
		return err
	}

	if span.StartMissing {
		warning := &DataWarning{
			Doubt: string(datadir.Missing),
			What:  fmt.Sprintf("the logs begin only at %s", dir.First),
		}
		if err := report(nil, warning); err != nil {
			return err
		}
	}

	// The first pass finds out which broker owns each session, and the second one reports.
	d := newDescriber(strings.TrimRight(opt.Chroot, "/"))
	firstPass := d.learnBrokerSession
	secondPass := func(step datadir.Step) error {
		if anomaly := step.Doubt; anomaly != nil {
			return report(nil, warningOfAnomaly(anomaly))
		}
		if txn := d.describe(&step); txn != nil {
			return report(txn, nil)
		}
		return nil // the transaction is unrelated to the cluster under opt.Chroot
	}
	return dir.Replay(span.From, span.To, firstPass, secondPass)
}

// A Transaction is a ZooKeeper transaction in the form that "kstate replay" prints. It omits raw znode
// data, which may contain secrets.
type Transaction struct {
	Zxid    string `json:"zxid"`             // in hexadecimal, such as "0x3f"
	At      int64  `json:"at"`               // Unix milliseconds
	Session string `json:"session"`          // in hexadecimal
	Broker  *int32 `json:"broker,omitempty"` // the broker that owns the session, if known
	Cxid    int32  `json:"cxid"`             // the request's number within its session

	Type    string          `json:"type"`
	Path    string          `json:"path,omitempty"`    // set for a single operation
	Ops     []TransactionOp `json:"ops,omitempty"`     // set for a multi transaction
	Deleted []string        `json:"deleted,omitempty"` // the ephemeral znodes of a session that ends
	Failed  bool            `json:"failed,omitempty"`

	What  string `json:"what"`            // the transaction's effect, in words
	Doubt string `json:"doubt,omitempty"` // "undecided" or "lost" if it may not have taken effect
}

// noZooKeeperSession is the session ID of a transaction that no client made.
const noZooKeeperSession = "0x0"

// Who returns the transaction's author for display: "broker 2" if the session's owner is known,
// "ZooKeeper" if there is no session, and otherwise the session, as in "session 0x1000a".
func (t *Transaction) Who() string {
	switch {
	case t.Broker != nil:
		return fmt.Sprintf("broker %d", *t.Broker)
	case t.Session == noZooKeeperSession:
		return "ZooKeeper"
	}
	return "session " + t.Session
}

// Text returns the transaction's effect for display, with any caveat: "(lost) broker 2 registers".
func (t *Transaction) Text() string {
	if t.mayBeUncommitted() {
		return "(" + t.Doubt + ") " + t.What
	}
	return t.What
}

func (t *Transaction) mayBeUncommitted() bool { return t.Doubt != "" }

// toRecord returns t as the record of a write to the given znodes. If the transaction may not have taken
// effect, the record is marked as inferred, so that it is shown as uncertain.
func (t *Transaction) toRecord(paths []string) history.Record {
	write := &history.Written{Who: t.Who(), What: t.Text(), Zxid: t.Zxid, Session: t.Session, Paths: paths}
	return history.Record{At: t.At, Input: write, Inferred: t.mayBeUncommitted()}
}

// A TransactionOp is one operation in a ZooKeeper multi transaction.
type TransactionOp struct {
	Type  string `json:"type"`
	Path  string `json:"path,omitempty"`
	Error string `json:"error,omitempty"`
}

// A DataWarning describes a part of ZooKeeper's data that is damaged, missing or uncertain.
type DataWarning struct {
	Doubt  string `json:"doubt"` // the kind of problem, such as "missing"
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"` // the position in File
	From   string `json:"from,omitempty"`   // the first affected zxid
	To     string `json:"to,omitempty"`     // the last affected zxid
	What   string `json:"what"`             // the problem, in words
}

func warningOfAnomaly(a *datadir.Anomaly) *DataWarning {
	warning := &DataWarning{Doubt: string(a.Kind), File: a.File, Offset: a.Offset, What: a.String()}
	if hasZxidRange := a.To != 0; hasZxidRange {
		warning.From = source.Hex(a.From)
		warning.To = source.Hex(a.To)
	}
	return warning
}
