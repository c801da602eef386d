package app

import (
	"math"
	"slices"

	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// persistentPaths exist in every lab.
var persistentPaths = znode.PersistentPaths()

// A lookahead completes the znodes for a fork, which is a copy of a controller at some record of its
// history (the fork point). It scans the later records for reads that still show the earlier state.
//
// An event is pending if it was running or queued at the fork point, so its cause had already
// happened. For example, a queued TopicChange means that a topic had been created. Its znode appears
// in the journal only when that event reads it, but the fork needs it.
//
// The scan takes three things from the later records:
//
//   - The reads of pending events, unless the znode has been accessed since the fork point.
//   - Any other read of a topic's config, if its modification time shows that it is old enough.
//   - The storage errors in the responses to pending requests, which reveal failed log directories.
type lookahead struct {
	shown       *frame.Frame // has the history and the time of the fork point
	firstRecord int

	// The scan adds to these two.
	tree         *znodes.Tree
	lostReplicas map[model.Replica]bool

	lastPendingEvent uint64                        // the sequence number of the last pending event
	pendingRequests  map[model.ControlRequest]bool // in flight at the fork point, or sent by a pending event

	// Only the first access to a znode after the fork point can show how it was at that point. These
	// sets have the paths whose data, or whose list of children, has been read or changed since.
	dataAccessed     map[string]bool
	childrenAccessed map[string]bool
}

func newLookahead(fork *debugger.Fork, shown *frame.Frame, tree *znodes.Tree, lost map[model.Replica]bool) *lookahead {
	l := &lookahead{
		shown:            shown,
		firstRecord:      fork.Record,
		tree:             tree,
		lostReplicas:     lost,
		lastPendingEvent: fork.Engine.EventSeq(),
		pendingRequests:  map[model.ControlRequest]bool{},
		dataAccessed:     map[string]bool{},
		childrenAccessed: map[string]bool{},
	}
	if queue, n := fork.Engine.Queue(math.MaxInt); n > 0 {
		l.lastPendingEvent = queue[n-1].Seq
	}
	for _, link := range fork.Links {
		for _, r := range link.Waiting {
			l.pendingRequests[r] = true
		}
	}
	return l
}

// scan adds what the later records show to the fork point's znodes and lost replicas.
func (l *lookahead) scan() {
	records := l.shown.History
	end := records.End()
	if analysis.IsMirrored(l.shown) {
		// The znodes come from a live cluster, and lack only the changes of the last moments.
		end = records.After(l.shown.Now + analysis.MirrorLagMillis)
	}

	for n := l.firstRecord; n < end; n++ {
		record := records.Record(n)
		switch step := record.Step.(type) {
		case *model.Call:
			l.learnFromCall(step, record)
		case *model.Send:
			if l.isPending(record) {
				l.pendingRequests[step.Request] = true
			}
		}

		switch input := record.Input.(type) {
		case *model.Responded:
			l.learnFromResponse(input)
		case *model.Started:
			return // the remaining records belong to another controller
		}
	}
}

// isPending reports whether a record belongs to a pending event. Until the topics have been read,
// every record counts, because the fork needs the reads of the controller's takeover.
func (l *lookahead) isPending(r *history.Record) bool {
	inPendingEvent := r.EventSeq != 0 && r.EventSeq <= l.lastPendingEvent
	return inPendingEvent || l.awaitsTakeover()
}

// awaitsTakeover reports whether no controller has read the topics so far.
func (l *lookahead) awaitsTakeover() bool { return l.tree.Find(znode.TopicsPath) == nil }

// learnFromCall applies the reads of a later call that show the state at the fork point.
func (l *lookahead) learnFromCall(call *model.Call, record *history.Record) {
	pending := l.isPending(record)
	if pending {
		// A takeover must stay pending for its remaining reads after it has read the topics.
		l.lastPendingEvent = max(l.lastPendingEvent, record.EventSeq)
	}

	result := record.Result
	if result == nil || len(result.Ops) != len(call.Ops) {
		return // the call has not finished, or has failed as a whole
	}

	// Writes matter in any event, because they make the reads after them useless.
	if pending || call.Writes() {
		l.learnFirstReads(call, result)
	} else {
		l.learnTopicConfigs(call, result)
	}
}

// learnFirstReads applies each read that is the first access to its znode since the fork point. It
// also keeps track of the call's writes, after which a read no longer shows the fork point's state.
func (l *lookahead) learnFirstReads(call *model.Call, result *model.Result) {
	for i, op := range call.Ops {
		switch op.Kind {
		case model.OpGet:
			if !l.dataAccessed[op.Path] {
				l.applyRead(call, result, i)
			}
			l.dataAccessed[op.Path] = true

		case model.OpChildren:
			if !l.childrenAccessed[op.Path] {
				l.applyRead(call, result, i)
			}
			l.childrenAccessed[op.Path] = true

		case model.OpCreate, model.OpSet, model.OpDelete:
			if result.Ops[i].Code == model.CodeOK {
				l.markWritten(op)
			}
		}
	}
}

// markWritten makes the scan ignore later reads of what a successful write has changed.
func (l *lookahead) markWritten(op model.Op) {
	l.dataAccessed[op.Path] = true

	// Creating or deleting a znode also changes its own and its parent's list of children. That
	// doesn't matter for a persistent path, which the fork gets in any case.
	if op.Kind != model.OpSet && !slices.Contains(persistentPaths, op.Path) {
		l.childrenAccessed[op.Path] = true
		l.childrenAccessed[znode.ParentPath(op.Path)] = true
	}
}

// learnTopicConfigs applies the reads of topic configs that were last changed before the fork point.
func (l *lookahead) learnTopicConfigs(call *model.Call, result *model.Result) {
	for i, op := range call.Ops {
		readsTopicConfig := op.Kind == model.OpGet && znode.ParentPath(op.Path) == znode.ConfigTopicsPath
		read := &result.Ops[i]
		if readsTopicConfig && read.Code == model.CodeOK && read.Stat.Mtime <= l.shown.Now {
			l.applyRead(call, result, i)
		}
	}
}

// applyRead applies the result of call.Ops[i] to the fork point's znodes.
func (l *lookahead) applyRead(call *model.Call, result *model.Result, i int) {
	const noSession = 0 // only a write needs one
	read := &model.Call{Ops: call.Ops[i : i+1]}
	readResult := &model.Result{At: result.At, Ops: result.Ops[i : i+1]}
	l.tree.Learn(read, readResult, noSession)
}

// learnFromResponse marks the replicas as lost for which a pending request got a storage error.
func (l *lookahead) learnFromResponse(in *model.Responded) {
	for _, p := range in.Response.Partitions {
		if p.Error == model.ErrKafkaStorageError && l.pendingRequests[in.Request] {
			l.lostReplicas[model.Replica{TopicPartition: p.TopicPartition, Broker: in.Broker}] = true
		}
	}
}
