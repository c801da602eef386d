package model

// Losses are what a future has destroyed on its way. Its end does not show them: a partition that has
// lost records is online like any other.
type Losses struct {
	Records  map[TopicPartition]bool // these got a leader that was not in sync
	Replicas map[Replica]bool        // these were deleted
	Partial  bool                    // the history has dropped some of the way, so there may be more

	elected map[TopicPartition]bool // uncleanly, but that is not written yet
}

// Losses are those of a copy and of its Original, from the moment of the copy up to that of each frame.
func (f *Frame) Losses() (original, copied *Losses) {
	was, is := f.Original.History, f.History
	begin := f.ForkedAt // of the event that both have finished in their own way
	for begin > was.First && begin <= was.End() && was.Record(begin-1).EventSeq != 0 {
		begin--
		if _, ok := was.Record(begin).Step.(*Begin); ok {
			break
		}
	}
	since := func(h HistoryView, from, to int) *Losses {
		l := &Losses{Records: map[TopicPartition]bool{}, Replicas: map[Replica]bool{}, Partial: h.First > from, elected: map[TopicPartition]bool{}}
		l.follow(was, begin, f.ForkedAt)
		clear(l.Records)
		clear(l.Replicas)
		l.follow(h, from, to)
		return l
	}
	end := is.End()
	if f.Past != nil {
		end = f.Past.Record
	}
	return since(was, f.ForkedAt, was.End()), since(is, 0, end)
}

// follow takes the records from one up to before another, as far as they are kept.
func (l *Losses) follow(h HistoryView, from, to int) {
	for n := max(from, h.First); n < min(to, h.End()); n++ {
		switch s := h.Record(n).Step.(type) {
		case *Begin:
			clear(l.elected)
		case *Elect:
			l.elected[s.TopicPartition] = s.Verdict.Unclean
		case *MovePartition: // it follows the write; an election whose write fails loses nothing
			if s.To == OnlinePartition && l.elected[s.TopicPartition] {
				l.Records[s.TopicPartition] = true
			}
		case *MoveReplica:
			if s.To == ReplicaDeletionSuccessful {
				l.Replicas[s.Replica] = true
			}
		}
	}
}
