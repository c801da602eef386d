package story

import (
	"bytes"
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// StepIO summarizes the ZooKeeper writes and broker requests in the records of one debugger step.
// It keeps a bounded amount of detail, however large the step is.
//
// The debugger may run through leaders' ISR reports during a step without pausing for them (see
// history.Record.SteppedOver). Those reports are counted, but their writes and requests are left out.
type StepIO struct {
	CallStack *model.CallStack // Kafka's call stack for the first record; nil if unknown
	Inferred  bool             // the first record was inferred

	Writes   []Write // one entry for each znode, in the order first written, up to a limit
	Unlisted int     // number of writes to znodes beyond that limit
	Sends    []Sends // one entry for each kind of broker request

	Records    []*history.Record // the step's first records, up to maxStepRecords
	Total      int               // number of records, including those beyond that limit
	ISRReports int               // number of ISR reports that the step runs through

	UnlistedRejected int  // how many of the unlisted writes ZooKeeper rejected
	ISRReportWrites  bool // at least one of the ISR reports writes to ZooKeeper

	lastReportEvent uint64 // sequence number of the event for the last ISR report
}

// A Write summarizes a step's writes to one znode. It holds the znode as it was before the first
// write, and the last operation applied to it.
type Write struct {
	history.ZnodeChange
	Times    int // how often the znode was written
	Inferred bool
	Failure  model.Code // the error from the last write
	Fenced   bool       // the last write failed the check of the controller epoch
}

// IsRejected reports whether ZooKeeper rejected the last write to the znode.
func (w Write) IsRejected() bool { return isRejection(&w.Op, w.Failure) }

// isRejection reports whether code means that an operation was rejected. Deleting a missing znode
// doesn't count, because Kafka deletes some znodes without checking that they exist.
func isRejection(op *model.Op, code model.Code) bool {
	alreadyDeleted := op.Kind == model.OpDelete && code == model.CodeNoNode
	return code != model.CodeOK && !alreadyDeleted && !isExistingParent(op, code)
}

// FailureText says why the last write to the znode had no effect. It returns "" if the write succeeded.
func (w Write) FailureText() string {
	switch {
	case w.Failure == model.CodeOK:
		return ""
	case w.IsRejected():
		return "refused: " + w.Failure.String()
	case w.Op.Kind == model.OpCreate:
		return "already exists"
	}
	return "no such znode"
}

// Sends summarizes a step's broker requests of one kind.
type Sends struct {
	Kind     model.RequestKind
	Deletes  bool          // these are StopReplica requests that delete logs
	Brokers  []int32       // the recipients, sorted
	Requests []*model.Send // the first requests, up to maxStepRequests

	// Fewest and Most are the smallest and largest number of partitions in one request.
	Fewest int
	Most   int

	Inferred bool
}

// These limits bound the detail in StepIO.
const (
	maxStepWrites   = 40 // but see hasRoomFor
	maxStepRequests = 40
	maxStepRecords  = 200
)

// Add adds the step's next record to the summary.
func (io *StepIO) Add(r *history.Record) {
	if r.SteppedOver {
		io.addISRReport(r)
		return
	}

	// Skip inputs, and the steps of admin requests that run outside the event queue.
	if r.Step == nil || r.AdminRequestID != 0 {
		return
	}

	if io.Total == 0 {
		io.CallStack = r.CallStack
		io.Inferred = r.Inferred
	}
	io.Total++
	if len(io.Records) < maxStepRecords {
		io.Records = append(io.Records, r)
	}

	switch step := r.Step.(type) {
	case *model.Call:
		io.addWrites(r, step)
	case *model.Send:
		io.addSend(r, step)
	}
}

// addISRReport accounts for one of the records of an ISR report that the step runs through.
func (io *StepIO) addISRReport(r *history.Record) {
	if r.EventSeq != io.lastReportEvent {
		io.lastReportEvent = r.EventSeq
		io.ISRReports++
	}
	if call, ok := r.Step.(*model.Call); ok && call.Writes() {
		io.ISRReportWrites = true
	}
}

// addWrites adds the write operations in call, which is r's step.
func (io *StepIO) addWrites(r *history.Record, call *model.Call) {
	if !call.Writes() {
		return
	}
	indexByPath := map[string]int{}
	for i := range io.Writes {
		indexByPath[io.Writes[i].Op.Path] = i
	}

	for i, op := range call.Ops {
		if !op.Kind.Writes() {
			continue
		}
		failure := failureOf(r.Result, i)

		index, isListed := indexByPath[op.Path]
		if !isListed && !io.hasRoomFor(&op) {
			io.Unlisted++
			if isRejection(&op, failure) {
				io.UnlistedRejected++
			}
			continue
		}

		change := ChangeOf(r, op)
		if !isListed {
			index = len(io.Writes)
			indexByPath[op.Path] = index
			io.Writes = append(io.Writes, Write{ZnodeChange: change})
		}

		w := &io.Writes[index]
		w.Op = change.Op
		w.Times++
		w.Inferred = w.Inferred || r.Inferred
		w.Failure = failure
		w.Fenced = r.Result != nil && i < len(r.Result.Ops) && r.Result.Ops[i].Check == model.CodeBadVersion
	}
}

// hasRoomFor reports whether op's znode can be added to io.Writes.
func (io *StepIO) hasRoomFor(op *model.Op) bool {
	if len(io.Writes) < maxStepWrites {
		return true
	}

	// A topic deletion removes the partitions' znodes first, and those may fill the list. Allow extra
	// room for the znodes that it removes afterwards, such as the topic's own.
	return op.Kind == model.OpDelete && len(io.Writes) < 2*maxStepWrites && !IsBelowTopic(op.Path)
}

// IsBelowTopic reports whether path is one of the partition znodes under a topic's znode.
func IsBelowTopic(path string) bool {
	switch znode.ParsePath(path).Kind {
	case znode.TopicPartitionsKind, znode.TopicPartitionKind, znode.PartitionStateKind:
		return true
	}
	return false
}

// ChangeOf returns the znode change made by op, which is one of the writes in record r. The result's
// Before field holds the znode's previous contents. If those are unknown, Before.Err is set.
func ChangeOf(r *history.Record, op model.Op) history.ZnodeChange {
	// If kstate observed the change, the record holds both the old and the new contents.
	if r.Changed != nil {
		i := slices.IndexFunc(r.Changed.Changes, func(c history.ZnodeChange) bool { return c.Op.Path == op.Path })
		if i >= 0 {
			return r.Changed.Changes[i]
		}
	}

	if op.Kind == model.OpCreate {
		return history.ZnodeChange{Op: op, Before: model.Znode{Path: op.Path, Missing: true}}
	}
	if r.Before != nil && r.Before.Znodes != nil {
		if stored := r.Before.Znodes.Znode(op.Path); precedesWrite(&stored, &op, r) {
			return history.ZnodeChange{Op: op, Before: stored}
		}
	}
	return history.ZnodeChange{Op: op, Before: model.Znode{Path: op.Path, Err: "it was not recorded"}}
}

// precedesWrite reports whether a znode that was stored with record r can be taken as the contents
// that op replaced. The stored znodes may be ahead of the record or behind it.
func precedesWrite(stored *model.Znode, op *model.Op, r *history.Record) bool {
	if stored.Missing {
		return false
	}
	if op.Version == stored.Stat.Version {
		return true
	}

	// An unconditional write has no version to compare, so look for a sign that it isn't applied yet.
	isForecast := r.Position == 0
	notYetApplied := isForecast || op.Kind == model.OpDelete || !bytes.Equal(op.Data, stored.Data)
	return op.Version == model.AnyVersion && notYetApplied
}

// addSend adds the broker request in send, which is r's step.
func (io *StepIO) addSend(r *history.Record, send *model.Send) {
	kind := send.Request.Kind()
	size := send.Request.Size()
	deletes := deletesLogs(send)

	i := slices.IndexFunc(io.Sends, func(s Sends) bool { return s.Kind == kind && s.Deletes == deletes })
	if i < 0 {
		i = len(io.Sends)
		io.Sends = append(io.Sends, Sends{Kind: kind, Deletes: deletes, Fewest: size})
	}

	s := &io.Sends[i]
	s.Brokers = withBroker(s.Brokers, send.Broker)
	s.Fewest = min(s.Fewest, size)
	s.Most = max(s.Most, size)
	s.Inferred = s.Inferred || r.Inferred
	if len(s.Requests) < maxStepRequests {
		s.Requests = append(s.Requests, send)
	}
}

// deletesLogs reports whether send is a StopReplica request that deletes at least one log.
func deletesLogs(send *model.Send) bool {
	stop, ok := send.Request.(*model.StopReplicaRequest)
	return ok && slices.ContainsFunc(stop.Entries, func(entry model.StopReplicaEntry) bool { return entry.Delete })
}
