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

// Znodes tracks a cluster during playback by following changes to its znodes. Paths don't include the chroot.
//
// Znodes don't show the controller's state transitions. If those are wanted, the changes are also
// fed to a shadow, which is a controller engine that follows the writes and infers the steps
// behind them.
type Znodes struct {
	leadershipTree
	player *Player

	// Caches for annotate.
	decoded *state.Cluster  // the decoded tree; built on first use, and then kept up to date
	moment  *history.Moment // the current state; reset to nil by each change

	shadow   *shadow.Trail     // nil unless steps are inferred
	reorders shadow.ReorderLog // groups the writes that reorder replicas into one event
}

// Begin starts playback from the znode tree t at the given time, in Unix milliseconds. If inferSteps
// is true, playback also infers the controller's steps from its writes. The caller must close the
// returned Znodes.
func (p *Player) Begin(t znodes.Tree, at int64, inferSteps bool) *Znodes {
	z := &Znodes{leadershipTree: leadershipTree{tree: t}, player: p}
	if inferSteps {
		z.shadow = new(shadow.NewTrail(z.tree.Fork(), at, p.forDashboard))
	}

	p.cluster = z
	p.now = at
	p.firstTreeAt = cmp.Or(p.firstTreeAt, at)
	return z
}

func (z *Znodes) infersSteps() bool { return z.shadow != nil }

// Write plays the transaction with the given zxid and emits r as its record. The slice holds the
// new state of each znode that the transaction changed.
func (z *Znodes) Write(r history.Record, zxid int64, changes []model.Znode) {
	if z.infersSteps() {
		var updates []shadow.Update
		for _, changed := range changes {
			updates = append(updates, shadow.Update{Znode: changed, Zxid: zxid})
		}
		z.emitInferredSteps(r.At, updates)
	}
	z.emitRemark(z.reorders.End(r.At), z.player.now)

	// Only the dashboard folds records into events.
	groupsReorders := z.infersSteps() && z.player.forDashboard
	for _, changed := range changes {
		old := z.tree.Znode(changed.Path)
		if groupsReorders {
			z.emitRemark(z.reorders.Note(changed.Path, old.Data, changed.Data, r.At), r.At)
		}
		r.Keep(old, changed)
	}

	z.player.emit(Entry{Record: r})
	z.apply(changes)
}

// emitRemark emits r unless it is nil. It doesn't advance the player's position, so that the other
// records get the same positions as they do in Source.Lines.
func (z *Znodes) emitRemark(r *model.Remarked, at int64) {
	p := z.player
	if r == nil || p.err != nil || p.isPastEnd(at) {
		return
	}
	p.err = p.visit(&Entry{Record: history.Record{Position: p.position, At: at, Input: r}})
}

// apply stores the changed znodes, unless playback has stopped.
func (z *Znodes) apply(changes []model.Znode) {
	if z.player.err != nil {
		return
	}

	for i := range changes {
		z.tree.Apply(&changes[i])
		z.moment = nil
		if z.decoded != nil {
			z.decoded.Apply(changes[i])
		}
	}
}

// emitInferredSteps advances the shadow to the given time, feeds it the next updates, and emits the
// steps that it has inferred.
func (z *Znodes) emitInferredSteps(until int64, next []shadow.Update) {
	for _, r := range z.shadow.Advance(until, next) {
		// The shadow waits briefly before it infers a step. The real controller didn't wait.
		r.At = z.player.now
		z.player.emit(Entry{Record: r})
	}
}

// closeDelayMillis is how far Close advances the clock. With a longer delay, kstate might report an
// expected write as missing when the recording had simply ended.
const closeDelayMillis = 1000

// Close emits the controller steps that can be inferred from the last znode changes. It does
// nothing if z is nil.
func (z *Znodes) Close() {
	if z == nil || !z.infersSteps() {
		return
	}

	z.emitInferredSteps(z.player.now+closeDelayMillis, nil)
	z.emitRemark(z.reorders.End(math.MaxInt64), z.player.now)
	z.shadow.Close()
}

// annotate implements clusterState.
func (z *Znodes) annotate(r *history.Record, needsMoment bool) {
	if !needsMoment {
		return
	}

	if z.decoded == nil {
		z.decoded = state.NewCluster(state.DefaultConfig())
		forEachZnode(&z.tree, z.decoded.Apply)
	}
	if z.moment == nil {
		z.moment = &history.Moment{
			View:       z.decoded.Freeze(),
			Znodes:     new(z.tree.Fork()),
			Controller: z.decoded.Controller(),
			Brokers:    z.decoded.Brokers(),
		}
	}
	r.Before = z.moment
}

// forEachZnode visits the znodes of t, by comparing it with an empty tree.
func forEachZnode(t *znodes.Tree, visit func(model.Znode)) {
	znodes.Diff(new(znodes.New()), t, visit)
}
