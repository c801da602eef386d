package state

import (
	"fmt"

	"kstate/model"
)

// LongestLog is the replica of a partition whose log is the longest, of those that are up.
type LongestLog struct {
	Broker int32
	End    int64
	// Lost is how many offsets another replica has that the elected one lacks. A compacted or transactional topic has
	// fewer records than offsets. What only a broker that is down has can't be known.
	Lost int64
	// Diverged is set if the longest log lacks newer records. Of several, it names the broker with the newest.
	Diverged *Divergence
}

// Best is the replica whose election loses least: the one with the longest log, or the newest if they have diverged.
func (f LongestLog) Best() int32 {
	if f.Diverged != nil {
		return f.Diverged.Newer
	}
	return f.Broker
}

// LongestLog compares the logs of a partition with that of a new leader. known is false if the leader has
// not said where its log ends.
func (s *Cluster) LongestLog(tp model.TopicPartition, leader int32) (f LongestLog, known bool) {
	own, known := s.LogEnd(leader, tp)
	if !known {
		return LongestLog{}, false
	}
	f = LongestLog{Broker: leader, End: own}
	for _, id := range s.cluster.Assignment(tp).Replicas {
		end, known := s.LogEnd(id, tp)
		if !known {
			continue
		}
		if end > f.End {
			f.Broker, f.End = id, end
		}
		f.Lost = max(f.Lost, end-own)
		if from, diverged := s.Divergences(tp).Between(id, leader); diverged {
			f.Lost = max(f.Lost, end-from)
		}
	}
	f.Diverged = s.newestAgainst(tp, f.Broker)
	return f, true
}

// Divergences are those of one partition.
type Divergences []Divergence

// Divergences is nil once the partition has a leader, to whose log the others are cut.
func (s *Cluster) Divergences(tp model.TopicPartition) Divergences {
	if s.cluster.PartitionState(tp) == model.OnlinePartition {
		return nil
	}
	return s.doubts.diverged[tp]
}

// Between is the offset from which the logs of two brokers are known to differ.
func (list Divergences) Between(a, b int32) (offset int64, diverged bool) {
	for _, d := range list {
		if d.Newer == a && d.Older == b || d.Newer == b && d.Older == a {
			return d.Offset, true
		}
	}
	return 0, false
}

// newestAgainst chooses among the logs that are newer than that of a broker: the newest, and then the longest.
func (s *Cluster) newestAgainst(tp model.TopicPartition, older int32) (best *Divergence) {
	outdated := map[int32]bool{}
	for _, d := range s.Divergences(tp) {
		outdated[d.Older] = outdated[d.Older] || s.Answer(d.Newer) != nil
	}
	var longest int64
	for _, d := range s.Divergences(tp) {
		if end, known := s.LogEnd(d.Newer, tp); known && d.Older == older && !outdated[d.Newer] && end > longest {
			best, longest = &d, end
		}
	}
	return best
}

// NoLongerLog is all that the brokers add about an unclean election that loses nothing they know of.
const NoLongerLog = "no live broker has a longer log"

// String is the rest of a sentence about an unclean election.
func (f LongestLog) String() string {
	lost := "at least " + model.Plural(int(f.Lost), "offset") + " lost"
	switch {
	case f.Diverged != nil:
		return fmt.Sprintf("%s: the logs have diverged; broker %d has the longest, and broker %d has newer records from offset %d on", lost, f.Broker, f.Diverged.Newer, f.Diverged.Offset)
	case f.Lost == 0:
		return fmt.Sprintf("any records that broker %d is missing will be lost: %s", f.Broker, NoLongerLog)
	}
	return fmt.Sprintf("%s: broker %d is furthest ahead, at offset %d", lost, f.Broker, f.End)
}
