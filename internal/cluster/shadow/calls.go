package shadow

import (
	"bytes"
	"fmt"
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// refusal answers a write that the real controller has not made.
const refusal = model.CodeNoAuth

// maxMissingReported is how many missing writes of one call are reported: they have one cause.
const maxMissingReported = 20

// awaitedCall is a call of the engine whose writes wait for those of the real controller.
type awaitedCall struct {
	call    *model.Call
	results []model.OpResult
	left    map[string][]int // indexes of the operations that have no result yet, by path
	fresh   []string         // paths that have changed since the last look
	since   int64            // when the last result came
	seen    bool             // the controller made one of the writes
}

// performCall answers reads at once, and writes when the real controller has made them.
func (f *follower) performCall(c *model.Call) {
	f.recordStep(c)
	results := make([]model.OpResult, len(c.Ops))
	if c.Atomic { // only the election of the controller is a transaction
		f.settle(model.Result{Ops: f.answerElection(c, results)})
		return
	}
	if !c.Writes() {
		for i := range c.Ops {
			results[i] = f.read(&c.Ops[i], f.tree.Find(c.Ops[i].Path))
		}
		f.settle(model.Result{Ops: results})
		return
	}
	if f.run.quiet {
		for i := range c.Ops {
			results[i] = f.answerQuietWrite(&c.Ops[i])
		}
		f.settle(model.Result{Ops: results})
		return
	}
	w := &awaitedCall{call: c, results: results, since: f.clock.now, left: map[string][]int{}}
	for i := range c.Ops {
		path := c.Ops[i].Path
		w.left[path] = append(w.left[path], i)
		if len(w.left[path]) == 1 {
			w.fresh = append(w.fresh, path)
		}
	}
	f.run.await = w
}

// answerElection makes the engine the controller, as the real one is.
func (f *follower) answerElection(c *model.Call, results []model.OpResult) []model.OpResult {
	f.run.electing = false
	for i := range c.Ops {
		if z := f.tree.Find(c.Ops[i].Path); z != nil {
			results[i].Stat = statOf(z)
		}
	}
	return results
}

// read answers with a znode of the shadow's tree, or nil, and sets the watch.
func (f *follower) read(op *model.Op, z *znodes.Node) model.OpResult {
	if f.run.electing && op.Path == model.ControllerPath || f.run.removed[op.Path] {
		z = nil
	}
	if op.Path == phantomPath {
		return f.run.rereader.readPhantom()
	}
	if z == nil {
		if op.Watch && op.Kind == model.OpExists {
			f.watch(op)
		}
		return model.OpResult{Code: model.CodeNoNode}
	}
	if z.Code != model.CodeOK && op.Kind == model.OpGet {
		return model.OpResult{Code: z.Code}
	}
	r := model.OpResult{Stat: statOf(z)}
	switch op.Kind {
	case model.OpChildren:
		r.Children = z.Names()
		if op.Path == model.IsrChangeNotificationPath && f.run.rereader.hasPhantom() {
			r.Children = append(r.Children, phantomName)
		}
	case model.OpGet:
		r.Data = z.Data
		if f.run.electing && op.Path == model.ControllerEpochPath {
			r.Data = model.EncodeControllerEpoch(f.epoch - 1)
			r.Stat.Version--
		}
	}
	if op.Watch {
		f.watch(op)
	}
	return r
}

func (f *follower) watch(op *model.Op) { f.run.watches.Add(f.tree.Gen(), op.Path, op.Kind) }

// answerQuietWrite answers a write of a start from the tree: the real controller made it long ago,
// or decided otherwise. Only a new leader is refused.
func (f *follower) answerQuietWrite(op *model.Op) model.OpResult {
	z := f.tree.Find(op.Path)
	ref := model.ParsePath(op.Path)
	if ref.Kind == model.PartitionStateZnode && op.Kind != model.OpDelete {
		if z == nil {
			return model.OpResult{Code: refusal}
		}
		want, _, err := model.DecodePartitionState(op.Path, op.Data)
		have, _, errHave := model.DecodePartitionState(op.Path, z.Data)
		if err != nil || errHave != nil || want.Leader >= 0 && want.Leader != have.Leader {
			return model.OpResult{Code: refusal}
		}
		f.run.rereader.markStale(ref.TopicPartition())
	}
	if op.Path == phantomPath {
		f.run.rereader.deletePhantom()
	}
	if z == nil {
		return model.OpResult{}
	}
	if op.Kind == model.OpDelete { // otherwise a request that is still there would be done again and again
		f.run.removed[op.Path] = true
	}
	return model.OpResult{Stat: statOf(z)}
}

// answerAwaited looks whether the awaited writes have been made.
func (f *follower) answerAwaited() bool {
	if f.changes.controllerChangeIsNext(&f.tree) {
		f.stopEngine()
		return true
	}
	w := f.run.await
	fresh := w.fresh
	w.fresh = nil
	for _, path := range fresh {
		for list := w.left[path]; len(list) > 0; list = w.left[path] {
			r, ok := f.match(&w.call.Ops[list[0]])
			if !ok {
				break
			}
			w.results[list[0]] = r
			w.since = f.clock.now
			w.seen = true
			w.left[path] = list[1:]
			if len(list) == 1 {
				delete(w.left, path)
			}
		}
	}
	if len(w.left) > 0 {
		if !f.clock.reached(f.deadline(w)) {
			return false
		}
		if f.changes.controllerChanges > 0 { // the controller went before it came to these writes
			f.stopEngine()
			return true
		}
		f.abandon(w)
	}
	f.run.await = nil
	if w.seen && !f.run.event.abandoned {
		f.reportEventSoFar()
	}
	f.settle(model.Result{Ops: w.results})
	return true
}

// deadline is when writes that are still missing are given up. That is soon, if none can be made any more.
func (f *follower) deadline(w *awaitedCall) int64 {
	switch {
	case f.changes.controllerChanges > 0:
		return max(w.since, f.changes.controllerChangedAt) + unclaimedMillis
	case f.inDeletedTopics(w):
		return w.since + settleMillis
	case f.unresponsive:
		return w.since + silentMillis
	}
	return w.since + awaitMillis
}

// inDeletedTopics tells that the missing writes are all in topics that are gone by now, or in which the controller
// has already left out a write because it deletes them.
func (f *follower) inDeletedTopics(w *awaitedCall) bool {
	for path := range w.left {
		topic := model.ParsePath(path).Topic
		if skipped := f.assumptions.isEarly(topic) && f.deletionAhead(topic); !skipped && !f.changes.deletes(topic) {
			return false
		}
	}
	return true
}

// deletionAhead tells that somebody has asked to delete the topic, and the engine has not come to that yet.
func (f *follower) deletionAhead(topic string) bool {
	request := model.DeleteTopicPath(topic)
	return topic != "" && !f.run.engine.View().IsQueued(topic) && (f.tree.Find(request) != nil || f.changes.oldestOf(request) != nil)
}

// abandon refuses the writes that the real controller has not made in time.
func (f *follower) abandon(w *awaitedCall) {
	missing := 0
	for i := range w.call.Ops {
		op := &w.call.Ops[i]
		if !slices.Contains(w.left[op.Path], i) {
			continue
		}
		w.results[i] = model.OpResult{Code: refusal}
		ref := model.ParsePath(op.Path)
		if f.changes.deletes(ref.Topic) || f.deletionAhead(ref.Topic) { // the controller has seen the request to delete it sooner than the engine
			f.assumptions.markEarly(ref.Topic)
			continue
		}
		missing++
		if missing <= maxMissingReported && !f.assumptions.isEarly(ref.Topic) {
			subject := op.Path
			if ref.Kind == model.PartitionStateZnode {
				subject = ref.TopicPartition().String()
			}
			f.loseTrack(subject, "expected "+describeWrite(op)+", which it did not write")
		}
	}
	f.run.event.abandoned = true
	f.run.event.records = nil
}

// describeWrite says in words what is written.
func describeWrite(op *model.Op) string {
	if model.ParsePath(op.Path).Kind == model.PartitionStateZnode && op.Data != nil {
		return describeState(op.Path, op.Data)
	}
	return op.Kind.String() + " " + op.Path
}

// describeState says in words what a state znode holds.
func describeState(path string, data []byte) string {
	l, present, err := model.DecodePartitionState(path, data)
	if err != nil || !present {
		return "no leader"
	}
	return fmt.Sprintf("leader %d, ISR %s, leader epoch %d", l.Leader, model.JoinIDs(l.ISR), l.LeaderEpoch)
}

// match finds the real controller's write for a proposed one.
func (f *follower) match(op *model.Op) (model.OpResult, bool) {
	if op.Path == phantomPath {
		f.run.rereader.deletePhantom()
		return model.OpResult{}, true
	}
	z, p := f.tree.Find(op.Path), f.changes.oldestOf(op.Path)
	switch op.Kind {
	case model.OpCreate:
		if z != nil {
			return model.OpResult{Code: model.CodeNodeExists}, true
		}
		return f.matchCreate(op, p)
	case model.OpSet:
		if z == nil {
			return model.OpResult{Code: model.CodeNoNode}, true
		}
		if op.Version != model.AnyVersion && op.Version != z.Version {
			return model.OpResult{Code: model.CodeBadVersion}, true
		}
		return f.matchSet(op, z, p)
	case model.OpDelete:
		if z == nil {
			return model.OpResult{Code: model.CodeNoNode}, true
		}
		return f.matchDelete(op)
	}
	return model.OpResult{}, true
}

// matchCreate: if the znode has changed since it was created, the engine's first content
// is taken for it, because nobody read the real one.
func (f *follower) matchCreate(op *model.Op, p *pendingChange) (model.OpResult, bool) {
	if p == nil {
		return model.OpResult{}, false
	}
	st := model.Stat{Czxid: p.Znode.Stat.Czxid, Mzxid: p.Znode.Stat.Czxid}
	switch {
	case p.Znode.Missing: // created and deleted again
		f.applyUnreadWrite(op.Path, op.Data, st)
		return model.OpResult{Stat: st}, true
	case sameMeaning(op.Path, op.Data, p.Znode.Data):
		f.confirm(p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	case p.Znode.Stat.Version > 0:
		f.applyUnreadWrite(op.Path, op.Data, st)
		return model.OpResult{Stat: st}, true
	}
	f.applyDifferentWrite(op, p)
	return model.OpResult{Stat: p.Znode.Stat}, true
}

func (f *follower) matchSet(op *model.Op, z *znodes.Node, p *pendingChange) (model.OpResult, bool) {
	if p == nil {
		return model.OpResult{}, false
	}
	switch {
	case p.Znode.Missing: // written, then deleted before it was read
	case sameMeaning(op.Path, op.Data, p.Znode.Data):
		f.confirm(p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	case p.Znode.Stat.Version > z.Version+1: // written again before it was read
	case byLeader(op.Path, z.Data, p.Znode.Data): // a leader wrote first: the engine has to read again
		f.applyPending(p)
		return model.OpResult{Code: model.CodeBadVersion}, true
	default:
		f.applyDifferentWrite(op, p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	}
	st := statOf(z)
	st.Version++
	f.applyUnreadWrite(op.Path, op.Data, st)
	return model.OpResult{Stat: st}, true
}

// matchDelete applies the deletion, and what came before it.
func (f *follower) matchDelete(op *model.Op) (model.OpResult, bool) {
	list := f.changes.byPath[op.Path]
	gone := slices.IndexFunc(list, func(p *pendingChange) bool { return p.Znode.Missing })
	if gone < 0 {
		return model.OpResult{}, false
	}
	for _, p := range slices.Clone(list[:gone+1]) {
		f.applyPending(p)
	}
	return model.OpResult{}, true
}

// applyUnreadWrite is a write that was never read, because another one followed.
func (f *follower) applyUnreadWrite(path string, data []byte, st model.Stat) {
	f.apply(Update{Znode: model.Znode{Path: path, Data: data, Stat: st}})
	f.guessed[path] = true
}

// confirm applies a change that was made as proposed.
func (f *follower) confirm(p *pendingChange) {
	f.applyPending(p)
	f.run.event.confirmed[p.Znode.Path] = true
	if p.ref.Kind == model.PartitionStateZnode {
		f.out.clearDivergence(p.ref.TopicPartition())
	}
}

// applyDifferentWrite applies a change that was made instead of the proposed one.
func (f *follower) applyDifferentWrite(op *model.Op, p *pendingChange) {
	if p.ref.Kind == model.PartitionStateZnode {
		f.reportUnexpectedState(p, "expected "+describeState(op.Path, op.Data)+", but it wrote "+describeState(op.Path, p.Znode.Data))
	} else {
		f.loseTrack(p.Znode.Path, "it wrote something unexpected")
	}
	f.applyPending(p)
}

// sameMeaning tells whether two contents of a znode mean the same. The order of an ISR, fields of
// other releases and random topic ids do not matter.
func sameMeaning(path string, want, have []byte) bool {
	if bytes.Equal(want, have) {
		return true
	}
	switch model.ParsePath(path).Kind {
	case model.PartitionStateZnode:
		a, okA, errA := model.DecodePartitionState(path, want)
		b, okB, errB := model.DecodePartitionState(path, have)
		return errA == nil && errB == nil && okA && okB && a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch &&
			a.ControllerEpoch == b.ControllerEpoch && sameIDs(a.ISR, b.ISR)
	case model.TopicZnode:
		a, okA, errA := model.DecodeTopic(path, want)
		b, okB, errB := model.DecodeTopic(path, have)
		return errA == nil && errB == nil && okA && okB && slices.EqualFunc(a.Partitions, b.Partitions, func(x, y model.PartitionAssignment) bool {
			return x.Partition == y.Partition && x.Equal(y.ReplicaAssignment)
		})
	case model.ReassignPartitionsZnode:
		a, errA := model.DecodeReassignPartitions(path, want)
		b, errB := model.DecodeReassignPartitions(path, have)
		return errA == nil && errB == nil && len(a) == len(b)
	}
	return len(want) == 0 && len(have) == 0
}

func sameIDs(a, b []int32) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(id int32) bool { return !slices.Contains(b, id) })
}

// apply changes the shadow's tree and fires the engine's watches.
func (f *follower) apply(c Update) {
	path := c.Znode.Path
	delete(f.run.removed, path)
	delete(f.guessed, path)
	if c.Znode.Missing {
		if f.tree.Remove(path) != nil {
			f.fireWatch(path, model.NodeDeleted)
			f.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
		}
		return
	}
	stat := &c.Znode.Stat
	was := int64(0) // the czxid in the tree; 0 if the znode is new, or only its children are known so far
	if z := f.tree.Find(path); z != nil {
		was = z.Czxid
	}
	if was != 0 && was != stat.Czxid { // it was deleted and created again
		f.tree.Remove(path)
		f.fireWatch(path, model.NodeDeleted)
	}
	f.tree.Apply(&c.Znode)
	if was == stat.Czxid && was != 0 {
		f.fireWatch(path, model.NodeDataChanged)
		return
	}
	f.fireWatch(path, model.NodeCreated)
	f.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
}

// statOf has what a controller looks at. The other fields are not known.
func statOf(z *znodes.Node) model.Stat {
	return model.Stat{Czxid: z.Czxid, Mzxid: z.Mzxid, Version: z.Version, EphemeralOwner: z.Owner, NumChildren: int32(z.Len())}
}

func (f *follower) fireWatch(path string, kind model.WatchKind) {
	if f.run.engine != nil && f.run.watches.Fire(f.tree.Gen(), path, kind) {
		f.sendInput(&model.WatchFired{Path: path, Kind: kind})
	}
}

// awaitMillis is how long a proposed write waits for the real controller's.
const awaitMillis = 5_000

// silentMillis replaces awaitMillis while the controller seems to hang: it may go on later where it stopped.
const silentMillis = 60_000
