package replay

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
)

// Replayed is a ZooKeeper transaction in the form that "kstate replay" prints. It omits raw znode
// data, which may contain secrets.
type Replayed struct {
	Zxid    string `json:"zxid"`             // in hexadecimal, such as "0x3f"
	At      int64  `json:"at"`               // Unix milliseconds
	Session string `json:"session"`          // in hexadecimal
	Broker  *int32 `json:"broker,omitempty"` // the broker that owns the session, if known
	Cxid    int32  `json:"cxid"`             // the request's number within its session

	Type    string       `json:"type"`
	Path    string       `json:"path,omitempty"`    // set for a single operation
	Ops     []ReplayedOp `json:"ops,omitempty"`     // set for a multi transaction
	Deleted []string     `json:"deleted,omitempty"` // the ephemeral znodes of a session that ends
	Failed  bool         `json:"failed,omitempty"`

	What  string `json:"what"`            // the transaction's effect, in words
	Doubt string `json:"doubt,omitempty"` // "undecided" or "lost" if it may not have taken effect
}

// Who returns the transaction's author for display. This is the broker that owns the session, if
// known. Otherwise it is the session ID, or "ZooKeeper" if there is no session.
func (x *Replayed) Who() string {
	switch {
	case x.Broker != nil:
		return fmt.Sprintf("broker %d", *x.Broker)
	case x.Session == "0x0":
		return "ZooKeeper"
	}
	return "session " + x.Session
}

// Text returns x.What, prefixed with x.Doubt in parentheses if that is set.
func (x *Replayed) Text() string {
	if x.Doubt != "" {
		return "(" + x.Doubt + ") " + x.What
	}
	return x.What
}

// A ReplayedOp is one operation in a ZooKeeper multi transaction.
type ReplayedOp struct {
	Type  string `json:"type"`
	Path  string `json:"path,omitempty"`
	Error string `json:"error,omitempty"`
}

// A ReplayedDoubt describes a part of ZooKeeper's data that is damaged, missing or uncertain.
type ReplayedDoubt struct {
	Doubt  string `json:"doubt"` // the kind of problem
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	From   string `json:"from,omitempty"` // the first affected zxid
	To     string `json:"to,omitempty"`   // the last affected zxid
	What   string `json:"what"`
}

// ListTransactions calls report, in order, for each transaction in dir that opt selects and for
// each problem found in the data. In each call, one of the two arguments is nil. ListTransactions
// returns a source.EmptyRangeError if opt.To is before opt.From.
func ListTransactions(dir *datadir.Dir, opt source.ReplayOptions, report func(*Replayed, *ReplayedDoubt) error) error {
	span, err := source.SpanOf(dir, opt.From, opt.To)
	if err != nil {
		return err
	}

	if span.StartMissing {
		doubt := &ReplayedDoubt{
			Doubt: string(datadir.Missing),
			What:  fmt.Sprintf("the logs begin only at %s", dir.First),
		}
		if err := report(nil, doubt); err != nil {
			return err
		}
	}

	d := newDescriber(strings.TrimRight(opt.Chroot, "/"))
	return dir.Replay(span.From, span.To, d.noteBrokerSession, func(step datadir.Step) error {
		if step.Doubt != nil {
			return report(nil, doubtOf(step.Doubt))
		}
		if txn := d.describe(&step); txn != nil {
			return report(txn, nil)
		}
		return nil
	})
}

func doubtOf(a *datadir.Anomaly) *ReplayedDoubt {
	doubt := &ReplayedDoubt{Doubt: string(a.Kind), File: a.File, Offset: a.Offset, What: a.String()}
	if a.To != 0 {
		doubt.From = source.Hex(a.From)
		doubt.To = source.Hex(a.To)
	}
	return doubt
}
