package replay

import (
	"bytes"
	"cmp"
	"math"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Znodes tracks a cluster during playback by following changes to its znodes. Paths don't include the chroot.
type Znodes struct {
	leadershipTree
	p      *Player
	survey *state.Cluster // nil until a moment is needed
	moment *model.Moment  // nil after a change
	trail  *shadow.Trail  // nil if no transitions are derived

	reorders shadow.ReorderLog
}

// leadershipTree wraps a znode tree and caches the most recently decoded partition state, because the same
// partition is looked up repeatedly.
type leadershipTree struct {
	tree znodes.Tree
	data []byte
	last *model.LeaderIsrAndControllerEpoch // decoded from data
}

func (s *leadershipTree) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	z := s.tree.Znode(model.TopicPartitionStatePath(tp))
	if !bytes.Equal(z.Data, s.data) {
		s.data, s.last = z.Data, nil
		if l, present, err := model.DecodePartitionState(z.Path, z.Data); present && err == nil {
			l.PartitionEpoch, s.last = z.Stat.Version, &l
		}
	}
	return s.last
}

// Begin starts playback from the znode tree t at the given time, in Unix milliseconds. If the
// boolean is true, playback also infers the controller's steps from its writes. The caller must
// close the returned Znodes.
func (p *Player) Begin(t znodes.Tree, at int64, derive bool) *Znodes {
	z := &Znodes{leadershipTree: leadershipTree{tree: t}, p: p}
	if derive {
		z.trail = new(shadow.NewTrail(z.tree.Fork(), at, p.forDashboard))
	}
	p.cluster, p.now, p.firstTreeAt = z, at, cmp.Or(p.firstTreeAt, at)
	return z
}

// Write plays the transaction with the given zxid and emits r as its record. The slice holds the
// new state of each znode that the transaction changed.
func (z *Znodes) Write(r model.Record, zxid int64, changes []model.Znode) {
	var fed []shadow.Update
	for i := 0; i < len(changes) && z.trail != nil; i++ {
		fed = append(fed, shadow.Update{Znode: changes[i], Zxid: zxid})
	}
	z.derive(r.At, fed)
	z.remark(z.reorders.End(r.At), z.p.now)
	for _, c := range changes {
		old := z.tree.Znode(c.Path)
		if z.trail != nil && z.p.forDashboard { // only the dashboard folds records into events
			z.remark(z.reorders.Note(c.Path, old.Data, c.Data, r.At), r.At)
		}
		r.Keep(old, c)
	}
	z.p.emit(Entry{Record: r})
	z.apply(changes)
}

// remark emits r unless it is nil. It doesn't advance the position counter, so that the other
// records get the same positions as they do in Source.Lines.
func (z *Znodes) remark(r *model.Remarked, at int64) {
	if p := z.p; r != nil && p.err == nil && (p.to == 0 || at <= p.to) {
		p.err = p.visit(&Entry{Record: model.Record{Position: p.position, At: at, Input: r}})
	}
}

func (z *Znodes) apply(changes []model.Znode) {
	for i := 0; i < len(changes) && z.p.err == nil; i++ {
		z.tree.Apply(&changes[i])
		if z.moment = nil; z.survey != nil {
			z.survey.Apply(changes[i])
		}
	}
}

func (z *Znodes) derive(until int64, next []shadow.Update) {
	if z.trail == nil {
		return
	}
	for _, r := range z.trail.Advance(until, next) {
		r.At = z.p.now // the shadow waits a moment before it concludes; the controller did not
		z.p.emit(Entry{Record: r})
	}
}

// Close emits the controller steps that can be inferred from the last znode changes. To do so, it
// advances the clock by one second. With a longer delay, kstate might report an expected write as
// missing when the recording had simply ended.
func (z *Znodes) Close() {
	if z != nil && z.trail != nil {
		z.derive(z.p.now+1000, nil)
		z.remark(z.reorders.End(math.MaxInt64), z.p.now)
		z.trail.Close()
	}
}

func (z *Znodes) annotate(r *model.Record, needed bool) {
	if !needed {
		return
	}
	if z.survey == nil {
		z.survey = state.NewCluster(state.DefaultConfig())
		znodes.Diff(new(znodes.New()), &z.tree, z.survey.Apply)
	}
	if z.moment == nil {
		z.moment = &model.Moment{View: z.survey.Freeze(), Znodes: new(z.tree.Fork()), Controller: z.survey.Controller(), Brokers: z.survey.Brokers()}
	}
	r.Before = z.moment
}
