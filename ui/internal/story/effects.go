package story

import (
	"bytes"
	"slices"

	"kstate/model"
)

// Effects summarizes the ZooKeeper writes and broker requests in the records of one debugger step.
// It keeps a bounded amount of detail, however large the step is.
type Effects struct {
	Origin   *model.Origin // of its first record; nil if that is not known
	Inferred bool          // that record is
	Writes   []Write       // one for each of the first znodes, in the order of their first writes
	Unlisted int           // writes of other znodes
	Sends    []Sends
	Records  []*model.Record // the first ones
	Total    int             // records
	Reports  int             // ISR reports that the step passes; their effects are left out

	UnlistedRejected int
	ReportsWrite     bool // one of those reports is written to ZooKeeper

	lastReport uint64 // the event of the last one
}

// A Write summarizes a step's writes to one znode. It holds the znode as it was before the first
// write, and the last operation applied to it.
type Write struct {
	model.ZnodeChange
	Times    int
	Inferred bool
	Failure  model.Code
	Fenced   bool // the failure is that of the check of the controller's epoch
}

func (w Write) IsRejected() bool { return isRejection(w.Op.Kind, w.Failure) }

// isRejection allows for Kafka deleting some znodes without checking that they exist.
func isRejection(op model.OpKind, code model.Code) bool {
	return code != model.CodeOK && (op != model.OpDelete || code != model.CodeNoNode)
}

// Sends summarizes a step's broker requests of one kind.
type Sends struct {
	Kind     model.RequestKind
	Deletes  bool    // of StopReplica
	Brokers  []int32 // sorted
	Requests []*model.Send
	Fewest   int // partitions in one request
	Most     int
	Origin   *model.Origin // of the first one; may be nil
	Inferred bool
}

const (
	writesKept   = 40
	requestsKept = 40
	recordsKept  = 200
)

// Add adds the step's next record to the summary.
func (x *Effects) Add(r *model.Record) {
	if r.Passed && r.EventSeq != x.lastReport {
		x.lastReport = r.EventSeq
		x.Reports++
	}
	if call, ok := r.Step.(*model.Call); ok && r.Passed && call.Writes() {
		x.ReportsWrite = true
	}
	if r.Step == nil || r.Aside != 0 || r.Passed {
		return
	}
	if x.Total == 0 {
		x.Origin = r.Origin
		x.Inferred = r.Inferred
	}
	x.Total++
	if len(x.Records) < recordsKept {
		x.Records = append(x.Records, r)
	}
	switch step := r.Step.(type) {
	case *model.Call:
		x.addWrites(r, step)
	case *model.Send:
		x.addSend(r, step)
	}
}

func (x *Effects) addWrites(r *model.Record, call *model.Call) {
	if !call.Writes() {
		return
	}
	listed := map[string]int{}
	for i := range x.Writes {
		listed[x.Writes[i].Op.Path] = i
	}
	for i, op := range call.Ops {
		at, isListed := listed[op.Path]
		switch {
		case !op.Kind.Writes():
			continue
		case isListed:
		case x.hasRoomFor(&op):
			at = len(x.Writes)
			listed[op.Path] = at
			x.Writes = append(x.Writes, Write{ZnodeChange: ChangeOf(r, op)})
		default:
			x.Unlisted++
			if isRejection(op.Kind, failureOf(r.Result, i)) {
				x.UnlistedRejected++
			}
			continue
		}
		w := &x.Writes[at]
		w.Op = ChangeOf(r, op).Op
		w.Times++
		w.Inferred = w.Inferred || r.Inferred
		w.Failure = failureOf(r.Result, i)
		w.Fenced = r.Result != nil && i < len(r.Result.Ops) && r.Result.Ops[i].Check == model.CodeBadVersion
	}
}

// hasRoomFor keeps places for the znodes that a deletion removes after those of its partitions.
func (x *Effects) hasRoomFor(op *model.Op) bool {
	if len(x.Writes) < writesKept {
		return true
	}
	return op.Kind == model.OpDelete && len(x.Writes) < 2*writesKept && !IsBelowTopic(op.Path)
}

// IsBelowTopic reports whether path is one of the partition znodes under a topic's znode.
func IsBelowTopic(path string) bool {
	switch model.ParsePath(path).Kind {
	case model.TopicPartitionsZnode, model.TopicPartitionZnode, model.PartitionStateZnode:
		return true
	}
	return false
}

func failureOf(r *model.Result, op int) model.Code {
	switch {
	case r == nil:
		return model.CodeOK
	case op >= len(r.Ops):
		return r.Code
	case r.Ops[op].Check != model.CodeOK:
		return r.Ops[op].Check
	}
	return r.Ops[op].Code
}

// ChangeOf returns the znode change made by op, which is one of the writes in record r. The result's Before
// field holds the znode's previous contents. If those are unknown, Before.Err is set.
func ChangeOf(r *model.Record, op model.Op) model.ZnodeChange {
	if r.Changed != nil {
		if i := slices.IndexFunc(r.Changed.Changes, func(c model.ZnodeChange) bool { return c.Op.Path == op.Path }); i >= 0 {
			return r.Changed.Changes[i]
		}
	}
	if op.Kind == model.OpCreate {
		return model.ZnodeChange{Op: op, Before: model.Znode{Path: op.Path, Missing: true}}
	}
	if r.Before != nil && r.Before.Znodes != nil { // they may be ahead of the record, or behind it
		was := r.Before.Znodes.Znode(op.Path)
		isForecast := r.Position == 0
		isOld := isForecast || op.Kind == model.OpDelete || !bytes.Equal(op.Data, was.Data)
		if !was.Missing && (op.Version == was.Stat.Version || (op.Version == model.AnyVersion && isOld)) {
			return model.ZnodeChange{Op: op, Before: was}
		}
	}
	return model.ZnodeChange{Op: op, Before: model.Znode{Path: op.Path, Err: "it was not recorded"}}
}

func (x *Effects) addSend(r *model.Record, send *model.Send) {
	kind := send.Request.Kind()
	stop, _ := send.Request.(*model.StopReplicaRequest)
	deletes := stop != nil && slices.ContainsFunc(stop.Entries, func(e model.StopReplicaEntry) bool { return e.Delete })
	at := slices.IndexFunc(x.Sends, func(s Sends) bool { return s.Kind == kind && s.Deletes == deletes })
	if at < 0 {
		at = len(x.Sends)
		x.Sends = append(x.Sends, Sends{Kind: kind, Deletes: deletes, Fewest: send.Request.Size(), Origin: r.Origin})
	}
	s := &x.Sends[at]
	s.Brokers = withBroker(s.Brokers, send.Broker)
	s.Fewest = min(s.Fewest, send.Request.Size())
	s.Most = max(s.Most, send.Request.Size())
	s.Inferred = s.Inferred || r.Inferred
	if len(s.Requests) < requestsKept {
		s.Requests = append(s.Requests, send)
	}
}
