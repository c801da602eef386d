package state

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A LongestLog identifies the live replica that has the longest log for a partition. It also
// records how far a proposed leader lags behind that replica.
type LongestLog struct {
	Broker int32 // the broker with the longest log
	End    int64 // its log end offset

	// Lost is how many offsets another replica has that the proposed leader lacks. A compacted or
	// transactional topic has fewer records than offsets. Offsets that exist only on a broker that is
	// down can't be counted.
	Lost int64

	// Diverged is set if another log has newer records that the longest log lacks. If several logs
	// do, it names the broker with the newest records.
	Diverged *Divergence
}

// Best returns the broker whose election would lose the least data. This is the broker with the
// longest log or, if the logs have diverged, the one with the newest records.
func (f LongestLog) Best() int32 {
	if f.Diverged != nil {
		return f.Diverged.Newer
	}
	return f.Broker
}

// LongestLog compares the proposed leader's log for tp with the logs of the other live replicas. It
// returns false if the proposed leader's log end offset is unknown.
func (s *Cluster) LongestLog(tp model.TopicPartition, leader int32) (longest LongestLog, known bool) {
	return s.longestLogAmong(s.cluster.Assignment(tp).Replicas, tp, leader)
}

// BetterLeader reports whether an unclean election of tp would lose less with another replica than the proposed
// leader. If so, logs.Best() is that replica. It considers only the replicas that may lead.
func (s *Cluster) BetterLeader(tp model.TopicPartition, leader int32) (logs LongestLog, found bool) {
	candidates := slices.DeleteFunc(slices.Clone(s.cluster.Assignment(tp).Replicas), func(id int32) bool {
		return id != leader && s.ReplicaMayLead(tp, id).Objection() != ""
	})

	logs, known := s.longestLogAmong(candidates, tp, leader)
	return logs, known && logs.Best() != leader
}

func (s *Cluster) longestLogAmong(
	replicas []int32, tp model.TopicPartition, leader int32,
) (longest LongestLog, known bool) {
	leaderEnd, known := s.LogEnd(leader, tp)
	if !known {
		return LongestLog{}, false
	}

	longest = LongestLog{Broker: leader, End: leaderEnd}
	for _, id := range replicas {
		end, known := s.LogEnd(id, tp)
		if !known {
			continue
		}
		if end > longest.End {
			longest.Broker = id
			longest.End = end
		}

		// The replica would lose the offsets beyond the leader's log end. If the two logs have
		// diverged, it would lose everything from the point where they differ.
		longest.Lost = max(longest.Lost, end-leaderEnd)
		if from, diverged := s.Divergences(tp).Between(id, leader); diverged {
			longest.Lost = max(longest.Lost, end-from)
		}
	}

	longest.Diverged = s.findNewerLog(replicas, tp, longest.Broker)
	return longest, true
}

// Divergences lists the pairs of a partition's replicas whose logs have diverged.
type Divergences []Divergence

// Divergences returns the known divergences between tp's logs. It returns nil once the partition
// has a leader, because the followers then truncate their logs to match.
func (s *Cluster) Divergences(tp model.TopicPartition) Divergences {
	if s.cluster.PartitionState(tp) == model.OnlinePartition {
		return nil
	}
	return s.replicaProblems.diverged[tp]
}

// Between reports whether the logs on brokers a and b are known to have diverged. If so, it also
// returns the offset from which they differ.
func (list Divergences) Between(a, b int32) (offset int64, diverged bool) {
	for _, d := range list {
		if (d.Newer == a && d.Older == b) || (d.Newer == b && d.Older == a) {
			return d.Offset, true
		}
	}
	return 0, false
}

// findNewerLog compares the given broker's log for tp with the logs of replicas. If one of
// them has diverged and has newer records, it returns that divergence. Otherwise it returns nil.
// Among several candidates, it prefers the newest log and then the longest.
func (s *Cluster) findNewerLog(replicas []int32, tp model.TopicPartition, older int32) (best *Divergence) {
	// A log isn't the newest if a broker that is still up has a newer one.
	superseded := map[int32]bool{}
	for _, d := range s.Divergences(tp) {
		if s.Answer(d.Newer) != nil && slices.Contains(replicas, d.Newer) {
			superseded[d.Older] = true
		}
	}

	var bestEnd int64
	for _, d := range s.Divergences(tp) {
		end, known := s.LogEnd(d.Newer, tp)
		isCandidate := known && d.Older == older && !superseded[d.Newer] && slices.Contains(replicas, d.Newer)
		if isCandidate && end > bestEnd {
			best = &d
			bestEnd = end
		}
	}
	return best
}

// NoLongerLog describes an unclean election that loses no records that the live brokers know of.
const NoLongerLog = "no live broker has a longer log"

// String describes the data that an unclean election would lose. The text is meant to end a
// sentence about that election.
func (f LongestLog) String() string {
	lost := "at least " + text.Plural(int(f.Lost), "offset") + " lost"
	switch {
	case f.Diverged != nil:
		return fmt.Sprintf("%s: the logs have diverged; broker %d has the longest, and broker %d has newer records from offset %d on",
			lost, f.Broker, f.Diverged.Newer, f.Diverged.Offset)
	case f.Lost == 0:
		return fmt.Sprintf("any records that broker %d is missing will be lost: %s", f.Broker, NoLongerLog)
	}
	return fmt.Sprintf("%s: broker %d is furthest ahead, at offset %d", lost, f.Broker, f.End)
}
