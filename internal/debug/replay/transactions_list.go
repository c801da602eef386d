package replay

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// Replayed is a ZooKeeper transaction in the form that "kstate replay" prints. It omits raw znode
// data, which may contain secrets.
type Replayed struct {
	Zxid    string       `json:"zxid"`    // 0x3f
	At      int64        `json:"at"`      // ms since 1970
	Session string       `json:"session"` // 0x1000073e43b0001
	Broker  *int32       `json:"broker,omitempty"`
	Cxid    int32        `json:"cxid"`
	Type    string       `json:"type"`
	Path    string       `json:"path,omitempty"`
	Ops     []ReplayedOp `json:"ops,omitempty"`
	Deleted []string     `json:"deleted,omitempty"` // ephemeral znodes that a session's end deletes
	Failed  bool         `json:"failed,omitempty"`
	What    string       `json:"what"`
	Doubt   string       `json:"doubt,omitempty"` // undecided or lost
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
	Doubt  string `json:"doubt"`
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	From   string `json:"from,omitempty"` // zxid
	To     string `json:"to,omitempty"`
	What   string `json:"what"`
}

// ListTransactions calls report, in order, for each transaction in dir that opt selects and for
// each problem found in the data. It returns a source.EmptyRangeError if opt.To is before opt.From.
func ListTransactions(dir *datadir.Dir, opt source.ReplayOptions, report func(*Replayed, *ReplayedDoubt) error) error {
	span, err := source.SpanOf(dir, opt.From, opt.To)
	if err != nil {
		return err
	}
	if span.Late {
		if err := report(nil, &ReplayedDoubt{Doubt: string(datadir.Missing), What: fmt.Sprintf("the logs begin only at %s", dir.First)}); err != nil {
			return err
		}
	}
	r := &describer{chroot: strings.TrimRight(opt.Chroot, "/"), brokerBySession: map[int64]int32{}}
	return dir.Replay(span.From, span.To, r.noteBrokerSession, func(s datadir.Step) error {
		if s.Doubt != nil {
			return report(nil, doubtOf(s.Doubt))
		}
		if x := r.describe(&s); x != nil {
			return report(x, nil)
		}
		return nil
	})
}

func doubtOf(d *datadir.Anomaly) *ReplayedDoubt {
	out := &ReplayedDoubt{Doubt: string(d.Kind), File: d.File, Offset: d.Offset, What: d.String()}
	if d.To != 0 {
		out.From, out.To = source.Hex(d.From), source.Hex(d.To)
	}
	return out
}

// A describer describes ZooKeeper transactions and attributes them to brokers.
type describer struct {
	chroot          string
	brokerBySession map[int64]int32 // by session
}

// inCluster strips the chroot from path and reports whether the znode belongs to the Kafka cluster.
// If no chroot was given, it returns the longest suffix that looks like a Kafka znode's path.
func (r *describer) inCluster(path string) (string, bool) {
	if r.chroot != "" {
		return model.StripChroot(r.chroot, path)
	}
	if _, own := model.StripChroot("/zookeeper", path); own {
		return path, false
	}
	for rest := path; rest != ""; {
		if model.ParsePath(rest).Kind > model.RootZnode {
			return rest, true
		}
		next := strings.IndexByte(rest[1:], '/')
		if next < 0 {
			break
		}
		rest = rest[1+next:]
	}
	return path, false
}

// noteBrokerSession records which broker owns t's session if t is a broker registration. This
// allows all of the session's transactions, even earlier ones, to be attributed to that broker.
func (r *describer) noteBrokerSession(t *datadir.Txn) {
	for i := range t.Ops {
		if op := &t.Ops[i]; op.Ephemeral && !t.Failed {
			r.register(t.Session, op.Path)
		}
	}
}

func (r *describer) register(session int64, path string) bool {
	rest, _ := r.inCluster(path)
	ref := model.ParsePath(rest)
	if ref.Kind == model.BrokerZnode {
		r.brokerBySession[session] = ref.Broker
	}
	return ref.Kind == model.BrokerZnode
}

// broker returns the ID of the broker that owns the session of s, or nil if it is unknown.
func (r *describer) broker(s *datadir.Step) *int32 {
	session := s.Txn.Session
	if _, ok := r.brokerBySession[session]; !ok {
		for _, path := range s.Before.Owned(session) { // registered before the logs begin
			if r.register(session, path) {
				break
			}
		}
	}
	if id, ok := r.brokerBySession[session]; ok {
		return &id
	}
	return nil
}

// describe returns a description of the transaction in s, or nil if it is unrelated to the
// cluster under r.chroot.
func (r *describer) describe(s *datadir.Step) *Replayed {
	t := s.Txn
	x := &Replayed{Zxid: source.Hex(t.Zxid), At: t.Time, Session: source.Hex(t.Session), Broker: r.broker(s), Cxid: t.Cxid, Type: t.Type.String(),
		Deleted: t.Ephemeral, Failed: t.Failed, Doubt: string(t.Doubt)}
	if r.chroot != "" && x.Broker == nil && !r.concerns(t) {
		return nil
	}
	if t.Type == datadir.Multi {
		for i := range t.Ops {
			op := ReplayedOp{Type: t.Ops[i].Type.String(), Path: t.Ops[i].Path}
			if t.Ops[i].Type == datadir.Refused {
				op.Error = t.Ops[i].Code.String()
			}
			x.Ops = append(x.Ops, op)
		}
	} else if len(t.Ops) == 1 {
		x.Path = t.Ops[0].Path
	}
	x.What = r.summarize(s)
	return x
}

func (r *describer) concerns(t *datadir.Txn) bool {
	for i := range t.Ops {
		if _, ok := r.inCluster(t.Ops[i].Path); ok {
			return true
		}
	}
	for _, path := range t.Ephemeral {
		if _, ok := r.inCluster(path); ok {
			return true
		}
	}
	return false
}
