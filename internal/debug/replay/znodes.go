package replay

import (
	"bytes"
	"cmp"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Znodes is a cluster that is known by its znodes, whose paths have no chroot.
type Znodes struct {
	states
	p      *Player
	survey *state.Cluster // nil until a moment is needed
	moment *model.Moment  // nil after a change
	trail  *shadow.Trail  // nil if no transitions are derived
}

// states is a tree in which the state of one partition is looked up again and again.
type states struct {
	tree znodes.Tree
	data []byte
	last *model.LeaderIsrAndControllerEpoch // decoded from data
}

func (s *states) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	z := s.tree.Znode(model.TopicPartitionStatePath(tp))
	if !bytes.Equal(z.Data, s.data) {
		s.data, s.last = z.Data, nil
		if l, present, err := model.DecodePartitionState(z.Path, z.Data); present && err == nil {
			l.PartitionEpoch, s.last = z.Stat.Version, &l
		}
	}
	return s.last
}

// Begin starts from a tree, at a time in ms since 1970. With derive, the controller's steps are derived
// from its writes. Close the result.
func (p *Player) Begin(t znodes.Tree, at int64, derive bool) *Znodes {
	z := &Znodes{states: states{tree: t}, p: p}
	if derive {
		z.trail = new(shadow.NewTrail(z.tree.Fork(), at, p.origins))
	}
	p.stage, p.at, p.began = z, at, cmp.Or(p.began, at)
	return z
}

// Write is a transaction, with the znodes as they are after it.
func (z *Znodes) Write(r model.Record, zxid int64, changes []model.Znode) {
	var fed []shadow.Update
	for i := 0; i < len(changes) && z.trail != nil; i++ {
		fed = append(fed, shadow.Update{Znode: changes[i], Zxid: zxid})
	}
	z.derive(r.At, fed)
	for i := range changes {
		r.Keep(z.tree.Znode(changes[i].Path), changes[i])
	}
	z.p.emit(Entry{Record: r})
	z.apply(changes)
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
		r.At = z.p.at // the shadow waits a moment before it concludes; the controller did not
		z.p.emit(Entry{Record: r})
	}
}

// Close derives what follows from the last changes. It does not wait so long that the shadow would miss
// a write which is only behind the end of the data.
func (z *Znodes) Close() {
	if z != nil && z.trail != nil {
		z.derive(z.p.at+1000, nil)
		z.trail.Close()
	}
}

func (z *Znodes) note(r *model.Record, needed bool) {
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
