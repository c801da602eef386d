package replay

import (
	"cmp"
	"math"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// A ZnodePlayer plays writes to a Kafka cluster's znodes, and tracks the cluster's state as it goes. Paths
// don't include the chroot, and times are Unix milliseconds.
//
// The writes don't show the steps that the controller took, such as state transitions. If those are
// wanted, the writes are also fed to a shadow: a simulated controller that follows the writes and
// infers the steps behind them.
type ZnodePlayer struct {
	leadershipTree // has the current znodes, in its field tree
	player         *Player

	shadow   *shadow.Trail     // nil unless steps are inferred
	reorders shadow.ReorderLog // detects runs of writes that reorder replicas, as in draining a broker

	// Caches for annotate.
	decoded  *state.Cluster  // the decoded tree; built on first use, and then kept up to date
	snapshot *history.Moment // the current state; reset to nil by each change
}

// BeginZnodes starts playback from the given znodes at the given time. If inferSteps is true, playback also
// infers the controller's steps from its writes. The caller must close the result.
func (p *Player) BeginZnodes(tree znodes.Tree, at int64, inferSteps bool) *ZnodePlayer {
	z := &ZnodePlayer{leadershipTree: leadershipTree{tree: tree}, player: p}
	if inferSteps {
		withCallStacks := p.forDashboard
		z.shadow = new(shadow.NewTrail(z.tree.Fork(), at, withCallStacks))
	}

	p.cluster = z
	p.now = at
	p.firstTreeAt = cmp.Or(p.firstTreeAt, at)
	return z
}

func (z *ZnodePlayer) infersSteps() bool { return z.shadow != nil }

// Write plays the transaction with the given zxid, and emits r as its record. Each element of changes
// is the new state of a znode that the transaction changed.
func (z *ZnodePlayer) Write(r history.Record, zxid int64, changes []model.Znode) {
	// First emit what happened before this write.
	if z.infersSteps() {
		z.advanceShadow(r.At, shadowUpdatesOf(changes, zxid))
	}
	z.markEndOfReordering(r.At)

	for _, after := range changes {
		before := z.tree.Znode(after.Path)
		z.markStartOfReordering(before, after, r.At)
		r.Keep(before, after) // so that the record can show the difference
	}

	z.player.emit(Entry{Record: r})
	z.apply(changes)
}

// apply stores the changed znodes, unless playback has stopped.
func (z *ZnodePlayer) apply(changes []model.Znode) {
	if z.player.err != nil {
		return
	}

	for i := range changes {
		z.tree.Apply(&changes[i])
		z.snapshot = nil
		if z.decoded != nil {
			z.decoded.Apply(changes[i])
		}
	}
}

// advanceShadow runs the shadow up to the given time and emits the steps that it has inferred so far.
// It then queues the updates, which the shadow processes in the next call.
func (z *ZnodePlayer) advanceShadow(until int64, updates []shadow.Update) {
	for _, r := range z.shadow.Advance(until, updates) {
		// The shadow waits briefly before it infers a step. The real controller didn't wait.
		r.At = z.player.now
		z.player.emit(Entry{Record: r})
	}
}

func shadowUpdatesOf(changes []model.Znode, zxid int64) []shadow.Update {
	var updates []shadow.Update
	for _, changed := range changes {
		updates = append(updates, shadow.Update{Znode: changed, Zxid: zxid})
	}
	return updates
}

// markStartOfReordering passes a change to z.reorders, and emits a marker if the change starts a
// reordering of replicas. The dashboard folds the records between the start and end markers into one
// event. No other consumer needs the markers.
func (z *ZnodePlayer) markStartOfReordering(before, after model.Znode, at int64) {
	if !z.infersSteps() || !z.player.forDashboard {
		return
	}
	if marker := z.reorders.Note(after.Path, before.Data, after.Data, at); marker != nil {
		z.emitMarker(marker, at)
	}
}

// markEndOfReordering emits a marker if a reordering of replicas has ended by the given time.
func (z *ZnodePlayer) markEndOfReordering(by int64) {
	if marker := z.reorders.End(by); marker != nil {
		z.emitMarker(marker, z.player.now)
	}
}

// emitMarker is like Player.emit, but doesn't advance the player's position. That way, the other
// records have the same positions in the dashboard as in Source.Lines.
func (z *ZnodePlayer) emitMarker(marker *model.Remarked, at int64) {
	p := z.player
	if p.err != nil || p.isPastEnd(at) {
		return
	}
	p.err = p.visit(&Entry{Record: history.Record{Position: p.position, At: at, Input: marker}})
}

// closeDelayMillis is how far Close advances the shadow's clock. With a longer delay, the shadow might
// report an expected write as missing when the recording had simply ended.
const closeDelayMillis = 1000

// Close emits the controller steps that can be inferred from the last writes, and ends any reordering
// that is in progress. It does nothing if z is nil.
func (z *ZnodePlayer) Close() {
	if z == nil || !z.infersSteps() {
		return
	}

	z.advanceShadow(z.player.now+closeDelayMillis, nil)
	z.markEndOfReordering(math.MaxInt64)
	z.shadow.Close()
}

// annotate implements clusterState. If needed, it stores a snapshot of the cluster in r.Before.
func (z *ZnodePlayer) annotate(r *history.Record, needsSnapshot bool) {
	if !needsSnapshot {
		return
	}

	if z.decoded == nil {
		z.decoded = state.NewCluster(state.DefaultConfig())
		forEachZnode(&z.tree, z.decoded.Apply)
	}
	if z.snapshot == nil {
		z.snapshot = &history.Moment{
			View:       z.decoded.Freeze(),
			Znodes:     new(z.tree.Fork()),
			Controller: z.decoded.Controller(),
			Brokers:    z.decoded.Brokers(),
		}
	}
	r.Before = z.snapshot
}

// forEachZnode visits the znodes of t, by comparing it with an empty tree.
func forEachZnode(t *znodes.Tree, visit func(model.Znode)) {
	znodes.Diff(new(znodes.New()), t, visit)
}
