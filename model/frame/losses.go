package frame

import (
	"kstate/model"
	"kstate/model/history"
)

// The operator can copy a cluster into the lab, kstate's simulated cluster, and then compare the
// copy with the original. This file finds the data that each of the two has lost since then, by
// scanning their histories for unclean elections and deleted replicas.

// Losses records the data lost since a cluster was copied into the lab. It describes either the
// original cluster or the copy. Losses must be tracked explicitly, because a partition that has
// lost records looks like any other online partition.
type Losses struct {
	Records  map[model.TopicPartition]bool // partitions that elected an out-of-sync leader
	Replicas map[model.Replica]bool        // replicas that were deleted
	Partial  bool                          // part of the history was discarded, so there may be more losses

	viewAtFork *model.View // the cluster when it was copied; may be nil

	// pendingLeaders holds the winners of unclean elections that were decided but not yet seen to
	// take effect. An election loses no records until its result is written.
	pendingLeaders map[model.TopicPartition]int32
}

// Losses returns the data lost in the original cluster (f.Original) and in its lab copy (f). Each
// result starts at the time of the copy and ends at the time shown in the corresponding frame.
func (f *Frame) Losses() (original, copied *Losses) {
	eventStart := f.forkedEventStart()
	original = f.lossesIn(f.Original, f.ForkedAt, eventStart)
	copied = f.lossesIn(f, 0, eventStart)
	return original, copied
}

// forkedEventStart returns the number of the record in the original's history that begins the event
// during which the copy was made. If the last record before the copy belongs to no event, it returns
// the number of the record after that one.
func (f *Frame) forkedEventStart() int {
	records := f.Original.History
	n := min(f.ForkedAt, records.End())
	for n > records.First && records.Record(n-1).EventSeq != 0 {
		n--
		if _, ok := records.Record(n).Step.(*model.Begin); ok {
			break
		}
	}
	return n
}

// lossesIn returns the losses of one side, which is either f or f.Original. firstAfterFork is the
// number of that side's first record after the copy was made. eventStart is the result of
// forkedEventStart.
func (f *Frame) lossesIn(side *Frame, firstAfterFork, eventStart int) *Losses {
	l := &Losses{
		Records:        map[model.TopicPartition]bool{},
		Replicas:       map[model.Replica]bool{},
		Partial:        side.History.First > firstAfterFork,
		viewAtFork:     f.ForkedView,
		pendingLeaders: map[model.TopicPartition]int32{},
	}

	// The copy may have been made in the middle of an event, which each side then finishes in its
	// own way. Include the elections that the event had already decided, but not the replicas that
	// it had already deleted.
	l.scan(f.Original.History, eventStart, f.ForkedAt)
	clear(l.Replicas)

	l.scan(side.History, firstAfterFork, side.NextRecord())

	// A controller may stop after it writes an election's result, but before the partition's
	// transition. In that case only the current leader shows that the election took effect.
	if attention := side.Attention; attention != nil && attention.View != nil {
		for tp := range l.pendingLeaders {
			l.resolveElection(tp, attention.View.Leadership(tp))
		}
	}
	return l
}

// scan adds the losses shown by the records in the range [from, to). It skips any records that the
// history no longer has.
func (l *Losses) scan(h history.View, from, to int) {
	for n := max(from, h.First); n < min(to, h.End()); n++ {
		switch s := h.Record(n).Step.(type) {
		case *model.Elect:
			if s.Verdict.Unclean && !l.writtenBeforeFork(s) {
				l.pendingLeaders[s.TopicPartition] = s.Verdict.Leader
			}
		case *model.MovePartition:
			if s.To == model.OnlinePartition {
				l.resolveElection(s.TopicPartition, s.Leadership)
			}
		case *model.MoveReplica:
			if s.To == model.ReplicaDeletionSuccessful {
				l.Replicas[s.Replica] = true
			}
		}
	}
}

// writtenBeforeFork reports whether the election's result was already in the cluster when it was
// copied. The step itself can come later, because kstate infers an observed controller's steps from
// their writes.
func (l *Losses) writtenBeforeFork(s *model.Elect) bool {
	if l.viewAtFork == nil || s.Verdict.New == nil {
		return false
	}
	atFork := l.viewAtFork.Leadership(s.TopicPartition)
	return atFork != nil && atFork.Leader == s.Verdict.Leader && atFork.LeaderEpoch == s.Verdict.New.LeaderEpoch
}

// resolveElection ends tp's pending unclean election, if there is one. The partition has lost
// records if the election's winner is the current leader.
func (l *Losses) resolveElection(tp model.TopicPartition, current *model.LeaderIsrAndControllerEpoch) {
	winner, pending := l.pendingLeaders[tp]
	if pending && current != nil && current.Leader == winner {
		l.Records[tp] = true
	}
	delete(l.pendingLeaders, tp)
}
