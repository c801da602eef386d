package app

import (
	"errors"
	"math"
	"slices"

	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A forked controller needs ZooKeeper to be as it was at the fork point, but a history may not have
// those znodes in full. A journal has a znode only once the controller has read it, and the mirror
// of a live cluster may lag. This file fills the gaps from the controller's own calls to ZooKeeper:
//
//  1. It starts from the znodes that the history has for the fork point, or else from an empty tree.
//  2. It applies the calls before the fork point that those znodes may not reflect.
//  3. It applies the reads after the fork point that still show the earlier state. See lookahead.

// persistentPaths exist in every lab.
var persistentPaths = model.PersistentPaths()

// reconstructZnodes sets o.tree to the znodes at the moment of o.fork.
func (o *forkPoint) reconstructZnodes() error {
	if o.fork.Engine.Config().Self == nil {
		return errors.New("the recorded controller is a broker")
	}
	f := o.shown
	history := f.History
	forkRecord := o.fork.Record

	moment := &model.Moment{Znodes: f.Znodes}
	if forkRecord < history.End() {
		moment, _ = history.Moment(forkRecord)
	}
	var recorded bool
	o.tree, recorded = znodes.Of(moment)
	if !recorded {
		// Use the calls that the fork has replayed. A takeover reads all the znodes that matter.
		o.tree = znodes.New()
		for n := o.fork.From; n < forkRecord; n++ {
			record := history.Record(n)
			if call, ok := record.Step.(*model.Call); ok {
				o.tree.Learn(call, record.Result, o.fork.Session)
			}
		}
	} else if analysis.IsMirrored(f) {
		// The mirror may not have seen the controller's latest calls yet.
		analysis.CatchUp(&o.tree, history, forkRecord, f.Now, o.fork.Session)
	}

	// Only a lab with the embedded ZooKeeper records its znodes exactly.
	if f.Mode != model.LabMode || analysis.IsMirrored(f) {
		newLookahead(o).scan()
	}
	if o.tree.Find(model.TopicsPath) == nil {
		return errNoZnodes
	}
	return nil
}

// A lookahead scans the records after a fork point for what the pending events were about to find.
// An event is pending if it was running or queued at the fork point, so its cause had already happened.
//
// For example, a queued TopicChange means that a topic had been created. Its znode appears in the
// journal only when that event reads it, but it belongs in the copy.
//
// The scan takes three things from the later records:
//
//   - The reads of pending events, unless the znode has been accessed since the fork point.
//   - Any other read of a topic's config, if its modification time shows that it is old enough.
//   - The storage errors in the responses to pending requests, which reveal failed log directories.
type lookahead struct {
	point            *forkPoint
	lastPendingEvent uint64                        // the sequence number of the last pending event
	pendingRequests  map[model.ControlRequest]bool // in flight at the fork point, or sent by a pending event

	// Only the first access to a znode after the fork point can show how it was at that point. These
	// sets have the paths whose data, or whose list of children, has been read or changed since.
	dataAccessed     map[string]bool
	childrenAccessed map[string]bool
}

func newLookahead(o *forkPoint) *lookahead {
	l := &lookahead{
		point:            o,
		lastPendingEvent: o.fork.Engine.EventSeq(),
		pendingRequests:  map[model.ControlRequest]bool{},
		dataAccessed:     map[string]bool{},
		childrenAccessed: map[string]bool{},
	}
	if queue, n := o.fork.Engine.Queue(math.MaxInt); n > 0 {
		l.lastPendingEvent = queue[n-1].Seq
	}
	for _, link := range o.fork.Links {
		for _, r := range link.Waiting {
			l.pendingRequests[r] = true
		}
	}
	return l
}

// scan adds what the later records show to the fork point's znodes and lost replicas.
func (l *lookahead) scan() {
	shown := l.point.shown
	end := shown.History.End()
	if analysis.IsMirrored(shown) {
		// A mirror lacks only the latest changes, so the scan stops after its greatest lag.
		end = shown.History.After(shown.Now + analysis.MirrorLagMillis)
	}

	for n := l.point.fork.Record; n < end; n++ {
		record := shown.History.Record(n)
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
// every record counts, because the copy needs the reads of the controller's takeover.
func (l *lookahead) isPending(r *model.Record) bool {
	inEvent := r.EventSeq != 0
	if inEvent && r.EventSeq <= l.lastPendingEvent {
		return true
	}
	return l.point.tree.Find(model.TopicsPath) == nil
}

// learnFromCall applies the reads of a later call that show the state at the fork point.
func (l *lookahead) learnFromCall(call *model.Call, record *model.Record) {
	pending := l.isPending(record)
	if pending {
		// A takeover must stay pending for its remaining reads after it has read the topics.
		l.lastPendingEvent = max(l.lastPendingEvent, record.EventSeq)
	}

	result := record.Result
	if result == nil || len(result.Ops) != len(call.Ops) {
		return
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
			if result.Ops[i].Code != model.CodeOK {
				continue // the write has changed nothing
			}
			l.dataAccessed[op.Path] = true

			// Creating or deleting a znode also changes its own and its parent's list of children.
			// That doesn't matter for a persistent path, which the copy has in any case.
			if op.Kind != model.OpSet && !slices.Contains(persistentPaths, op.Path) {
				l.childrenAccessed[op.Path] = true
				l.childrenAccessed[model.ParentPath(op.Path)] = true
			}
		}
	}
}

// learnTopicConfigs applies the reads of topic configs that were last changed before the fork point.
func (l *lookahead) learnTopicConfigs(call *model.Call, result *model.Result) {
	for i, op := range call.Ops {
		readsTopicConfig := op.Kind == model.OpGet && model.ParentPath(op.Path) == model.ConfigTopicsPath
		read := &result.Ops[i]
		if readsTopicConfig && read.Code == model.CodeOK && read.Stat.Mtime <= l.point.shown.Now {
			l.applyRead(call, result, i)
		}
	}
}

// applyRead applies the result of call.Ops[i] to the fork point's znodes.
func (l *lookahead) applyRead(call *model.Call, result *model.Result, i int) {
	const noSession = 0 // only a write needs one
	l.point.tree.Learn(&model.Call{Ops: call.Ops[i : i+1]}, &model.Result{At: result.At, Ops: result.Ops[i : i+1]}, noSession)
}

// learnFromResponse marks the replicas as lost for which a pending request got a storage error.
func (l *lookahead) learnFromResponse(in *model.Responded) {
	for _, p := range in.Response.Partitions {
		if p.Error == model.ErrKafkaStorageError && l.pendingRequests[in.Request] {
			l.point.lostReplicas[model.Replica{TopicPartition: p.TopicPartition, Broker: in.Broker}] = true
		}
	}
}
