package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// A Partition tracks one of the partitions affected by a Request.
type Partition struct {
	model.TopicPartition
	Target []int32 // of a reassignment; nil if not known

	from, to        int32 // the old and the next leader
	rejected        int   // the record of its reorder, if ZooKeeper has rejected that; otherwise 0
	chosen, elected int   // records, or model.Now
	knowsFrom       bool

	election *Election // its last one; nil if it has had none
	choice   Choice    // of that election
}

// A LeaderChange describes the progress of a partition's leader change at one point in the history.
type LeaderChange struct {
	From, To int32 // model.NoLeader if there is none, or none is chosen yet
	Elected  bool
	Failed   bool // To will not lead: it was not eligible, or ZooKeeper rejected the write
}

// Leaders returns the partition's leader change as of frame f. If kstate is observing another
// controller, the result may lag behind the znodes in f.
func (p *Partition) Leaders(f *model.Frame) *LeaderChange {
	c := &LeaderChange{From: p.from, To: p.to, Elected: p.elected < f.Moment()}
	if !p.knowsFrom && !c.Elected {
		c.From = f.Cluster().Partition(p.TopicPartition).Leader()
	}
	if p.chosen > f.Moment() {
		c.To = model.NoLeader
	}
	c.Failed = p.rejected > 0 && p.rejected < f.Moment()
	if e := p.election; e != nil && !c.Failed && e.Stage(f) >= Written {
		c.Failed = p.choice.Effect == model.CannotChange || e.Failure(p.choice) != model.CodeOK

		// The transition may still be waiting for the retry of another partition's write.
		c.Elected = c.Elected || (!c.Failed && e.result != nil)
	}
	return c
}

// noteEvent takes the partitions that an event names.
func (r *Request) noteEvent(event model.Event, n int) {
	asked, ok := event.(*model.ApiPartitionReassignment)
	if !ok {
		return
	}
	moves := asked.Request.Partitions
	r.toReorder += len(moves)
	r.Count = max(r.Count, r.toReorder)
	for _, move := range moves[:min(len(moves), model.MembersKept)] {
		p := r.partition(move.TopicPartition)
		p.Target = move.Target
		if r.Kind == MovesLeaders && len(move.Target) > 0 {
			p.to, p.chosen = move.Target[0], n
		}
	}
}

func (r *Request) noteStep(step model.Step, n int) {
	if r.Kind == OtherWork {
		return
	}
	switch s := step.(type) {
	case *model.Link:
		if r.Kind == BrokerShutsDown {
			r.closed = n
		} else if s.Up == (r.Kind == BrokerStarts) {
			r.Brokers = withBroker(r.Brokers, s.Broker.ID)
		}
	case *model.OpenBatch:
		for _, g := range s.Groups {
			for _, member := range g.First {
				r.partition(member.TopicPartition)
			}
			r.atLeast(g.Total)
		}
	case *model.Call:
		r.noteIntent(s, n)
	case *model.Elect:
		r.noteChoice(s, n)
	default:
		if t, moves := graph.TransitionOf(step); moves {
			p := r.partition(t.Subject.TopicPartition)
			if t.To.Partition == model.OnlinePartition && !t.Refused {
				p.elected = n
			}
		}
	}
}

func (r *Request) noteIntent(write *model.Call, n int) {
	x := write.Intent
	if x == nil {
		return
	}
	switch {
	case x.ISRs == nil, r.Kind == Reassigns && x.ISRs[0].Adding:
		p := r.partition(x.First)
		if x.Is != nil && p.Target == nil {
			p.Target = x.Is.Target()
		}
		if r.Kind == MovesLeaders && x.Is != nil && !slices.Equal(x.Was.Replicas, x.Is.Replicas) {
			r.reorders = append(r.reorders, n)
		}
		if x.Is != nil && x.Is.IsBeingReassigned() {
			r.moves++
			r.atLeast(r.moves)
		}
	case r.Kind == ChangesISRs:
		for _, op := range write.Ops[:min(len(write.Ops), partitionsKept)] {
			r.partition(model.ParsePath(op.Path).TopicPartition())
		}
		r.atLeast(len(write.Ops))
		for _, c := range x.ISRs {
			if c.Left == r.Leaves || r.Brokers == nil {
				r.Brokers, r.Leaves = withBroker(r.Brokers, c.Broker), c.Left
			}
		}
	}
}

func (r *Request) noteChoice(x *model.Elect, n int) {
	if r.Kind == MovesLeaders && len(r.Partitions) == 0 && x.Verdict.Strategy != model.ReassignStrategy {
		r.Kind = Elects // in batches, without a reorder
	}
	p := r.partition(x.TopicPartition)
	if x.Verdict.Leader == model.NoLeader {
		return
	}
	p.to, p.chosen, p.elected = x.Verdict.Leader, min(p.chosen, n), model.Now
	if x.Was != nil {
		p.from, p.knowsFrom = x.Was.Leader, true
	}
}

// noteReorderResult checks whether ZooKeeper has rejected the last reorder. A record gets its result only later.
func (r *Request) noteReorderResult(h model.HistoryView) {
	if len(r.reorders) == 0 {
		return
	}
	n := r.reorders[len(r.reorders)-1]
	if n < h.First || (len(r.rejected) > 0 && r.rejected[len(r.rejected)-1] == n) {
		return
	}
	if write := h.Record(n); write.Result != nil && firstFailure(write.Result) != model.CodeOK {
		r.rejected = append(r.rejected, n)
		r.partition(write.Step.(*model.Call).Intent.First).rejected = n
	}
}

// noteElection links a partition to its election, so that the grid and the election's pane report the same failures.
func (r *Request) noteElection(e *Election, c Choice) {
	isReorder := r.Kind == MovesLeaders && e.Strategy == model.ReassignStrategy // its real election comes later
	if p := r.find(c.TopicPartition); p != nil && !isReorder {
		p.election = e
		p.choice = c
	}
}

// noteWrite takes a new leader from a change of a znode.
func (r *Request) noteWrite(c model.ZnodeChange, n int) {
	ref := model.ParsePath(c.Op.Path)
	if ref.Kind != model.PartitionStateZnode {
		return
	}
	was, _, errWas := model.DecodePartitionState(c.Op.Path, c.Before.Data)
	is, _, errIs := model.DecodePartitionState(c.Op.Path, c.Op.Data)
	if errWas == nil && errIs == nil && was.Leader != is.Leader {
		p := r.partition(ref.TopicPartition())
		p.from, p.knowsFrom = was.Leader, true
		p.to, p.chosen, p.elected = is.Leader, n, n
	}
}

// partitionsKept is how many partitions a request names: more than a screen has rows for.
const partitionsKept = 48

// atLeast raises the count of its partitions, if they are too many to be counted by their names.
func (r *Request) atLeast(n int) {
	if r.Count > len(r.Partitions) {
		r.Count = max(r.Count, n)
	}
}

func (r *Request) find(tp model.TopicPartition) *Partition {
	for _, p := range r.Partitions {
		if p.Partition == tp.Partition && p.Topic == tp.Topic {
			return p
		}
	}
	return nil
}

// partition finds or adds one. If there is no room for it, the result is not kept.
func (r *Request) partition(tp model.TopicPartition) *Partition {
	if p := r.find(tp); p != nil {
		return p
	}
	isInternal := func(p *Partition) bool { return model.IsInternalTopic(p.Topic) }
	r.spare = Partition{TopicPartition: tp, from: model.NoLeader, to: model.NoLeader, chosen: model.Now, elected: model.Now}
	at := len(r.Partitions)
	for at > 0 && isInternal(r.Partitions[at-1]) && !isInternal(&r.spare) {
		at--
	}
	r.Count = max(r.Count, len(r.Partitions)+1)
	if at == partitionsKept {
		return &r.spare
	}
	r.Partitions = slices.Insert(r.Partitions, at, new(r.spare))
	r.Partitions = r.Partitions[:min(len(r.Partitions), partitionsKept)]
	return r.Partitions[at]
}
