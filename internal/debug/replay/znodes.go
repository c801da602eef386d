package replay

import (
	"cmp"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// A ZnodePlayer plays writes to a Kafka cluster's znodes, and tracks the cluster's state as it goes. Paths
// don't include the chroot, and times are Unix milliseconds.
//
// The writes don't show the steps that the controller took, such as state transitions. If those are
// wanted, a stepInferrer works them out.
type ZnodePlayer struct {
	player  *Player
	current leadershipTree // the znodes after the latest write
	steps   *stepInferrer  // nil unless steps are inferred

	// Caches for annotate.
	decoded  *state.Cluster  // the decoded tree; built on first use, and then kept up to date
	snapshot *history.Moment // the current state; reset to nil by each change
}

// BeginZnodes starts playback from the given znodes at the given time. If inferSteps is true, playback also
// infers the controller's steps from its writes. The caller must close the result.
func (p *Player) BeginZnodes(tree znodes.Tree, at int64, inferSteps bool) *ZnodePlayer {
	z := &ZnodePlayer{player: p, current: leadershipTree{tree: tree}}
	if inferSteps {
		z.steps = newStepInferrer(p, z.current.tree.Fork(), at)
	}

	p.cluster = z
	p.now = at
	p.firstTreeAt = cmp.Or(p.firstTreeAt, at)
	return z
}

func (z *ZnodePlayer) infersSteps() bool { return z.steps != nil }

// Write plays the transaction with the given zxid, and emits r as its record. Each element of changes
// is the new state of a znode that the transaction changed.
func (z *ZnodePlayer) Write(r history.Record, zxid int64, changes []model.Znode) {
	if z.infersSteps() {
		z.steps.emitStepsBefore(r.At, shadowUpdatesOf(changes, zxid))
	}

	for _, after := range changes {
		before := z.current.tree.Znode(after.Path)
		r.Keep(before, after) // The record keeps both versions, to show the difference.
		if z.infersSteps() {
			z.steps.markIfReorderingStarts(before, after, r.At)
		}
	}

	z.player.emit(Entry{Record: r})
	z.apply(changes)
}

// apply stores the changed znodes, unless playback has stopped.
func (z *ZnodePlayer) apply(changes []model.Znode) {
	if z.player.Err() != nil {
		return
	}

	for i := range changes {
		z.current.tree.Apply(&changes[i])
		z.snapshot = nil
		if z.decoded != nil {
			z.decoded.Apply(changes[i])
		}
	}
}

// Close emits the controller steps that can be inferred from the last writes. It does nothing if z is nil.
func (z *ZnodePlayer) Close() {
	if z != nil && z.infersSteps() {
		z.steps.close()
	}
}

// leadership implements clusterState.
func (z *ZnodePlayer) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return z.current.leadership(tp)
}

// annotate implements clusterState. If needed, it stores a snapshot of the cluster in r.Before.
func (z *ZnodePlayer) annotate(r *history.Record, needsSnapshot bool) {
	if !needsSnapshot {
		return
	}

	if z.decoded == nil {
		z.decoded = state.NewCluster(state.DefaultConfig())
		forEachZnode(&z.current.tree, z.decoded.Apply)
	}
	if z.snapshot == nil {
		z.snapshot = &history.Moment{
			View:       z.decoded.Freeze(),
			Znodes:     new(z.current.tree.Fork()),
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
