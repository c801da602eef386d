package model

// Losses records the data lost since a cluster was copied into the lab. It describes either the
// original cluster or the copy. Losses must be tracked explicitly, because a partition that has
// lost records looks like any other online partition.
type Losses struct {
	Records  map[TopicPartition]bool // partitions that elected an out-of-sync leader
	Replicas map[Replica]bool        // replicas that were deleted
	Partial  bool                    // part of the history was discarded, so there may be more losses

	before  *View                    // the cluster when it was copied
	elected map[TopicPartition]int32 // uncleanly; that loses nothing until it is written
}

// Losses returns the data lost in the original cluster (f.Original) and in its lab copy (f). Each
// result starts at the time of the copy and ends at the time shown in the corresponding frame.
func (f *Frame) Losses() (original, copied *Losses) {
	was := f.Original.History
	begin := min(f.ForkedAt, was.End()) // of the event that each has finished in its own way
	for begin > was.First && was.Record(begin-1).EventSeq != 0 {
		begin--
		if _, ok := was.Record(begin).Step.(*Begin); ok {
			break
		}
	}
	since := func(side *Frame, from int) *Losses {
		l := &Losses{Records: map[TopicPartition]bool{}, Replicas: map[Replica]bool{}, Partial: side.History.First > from,
			before: f.ForkedView, elected: map[TopicPartition]int32{}}
		l.follow(was, begin, f.ForkedAt)
		clear(l.Replicas)
		if side.Past != nil {
			l.follow(side.History, from, side.Past.Record)
		} else {
			l.follow(side.History, from, side.History.End())
		}
		for tp := range l.elected { // a controller may end between the write and the transition
			if a := side.Attention; a != nil && a.View != nil {
				l.leads(tp, a.View.Leadership(tp))
			}
		}
		return l
	}
	return since(f.Original, f.ForkedAt), since(f, 0)
}

// follow takes the records from one up to before another, as far as they are kept.
func (l *Losses) follow(h HistoryView, from, to int) {
	for n := max(from, h.First); n < min(to, h.End()); n++ {
		switch s := h.Record(n).Step.(type) {
		case *Elect:
			if s.Verdict.Unclean && !l.inherits(s) {
				l.elected[s.TopicPartition] = s.Verdict.Leader
			}
		case *MovePartition:
			if s.To == OnlinePartition {
				l.leads(s.TopicPartition, s.Leadership)
			}
		case *MoveReplica:
			if s.To == ReplicaDeletionSuccessful {
				l.Replicas[s.Replica] = true
			}
		}
	}
}

// inherits tells that an election was written before the copy was made. The steps of an observed
// controller come after their writes.
func (l *Losses) inherits(s *Elect) bool {
	if l.before == nil || s.Verdict.New == nil {
		return false
	}
	had := l.before.Leadership(s.TopicPartition)
	return had != nil && had.Leader == s.Verdict.Leader && had.LeaderEpoch == s.Verdict.New.LeaderEpoch
}

// leads settles the unclean election of a partition, if there is one, by who has become its leader.
func (l *Losses) leads(tp TopicPartition, now *LeaderIsrAndControllerEpoch) {
	if leader, ok := l.elected[tp]; ok && now != nil && now.Leader == leader {
		l.Records[tp] = true
	}
	delete(l.elected, tp)
}
