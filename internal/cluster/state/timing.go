package state

import (
	"slices"
	"time"

	"kstate/model/znode"
)

// To decide whether the controller is stuck, kstate needs to know how long each task in the Backlog
// has been waiting and when the controller last made progress. Two clocks are involved. The times
// in znodes come from ZooKeeper's clock, and the current time from kstate's. kstate estimates the
// difference, Timing.Skew, from writes that it has only just seen.
//
// Progress shows only by comparison. A cluster that is read just twice gets it from CompareWith,
// and one that is updated continuously gets it from Tick.

// Timing holds the current time and the observations needed to determine how long work has been
// pending. Its times are Unix milliseconds by kstate's clock. The zero value represents a source
// without timestamps.
type Timing struct {
	Timeouts
	Now  int64
	Skew int64 // how far ZooKeeper's clock was seen to be ahead of kstate's

	// Watched reports whether kstate has watched the cluster for long enough to rely on Advanced.
	Watched  bool
	Advanced int64 // when kstate last saw the controller finish something; 0 if never

	// Copies of a Timing share Departed and Served, so these are replaced rather than modified.
	Departed map[int32]int64 // when kstate first saw each dead broker down
	Vacated  int64           // when Tick last saw the live brokers lose their controller; 0 if never
	Served   []Served        // the controller's progress within the last StuckAfter

	// Supervised reports whether the controller is kstate's own, and is idle or paused by the operator.
	// No task then counts as in progress, however recent it is.
	Supervised bool
}

// Served records that kstate saw a pending task finish or make progress.
type Served struct {
	At    int64 // when kstate saw that, by its own clock
	Ready int64 // when the task became ready for the controller, by ZooKeeper's clock
}

// toLocalTime converts a znode timestamp to kstate's clock. It returns 0 if the timestamp or the
// current time is unknown.
func (t *Timing) toLocalTime(at int64) int64 {
	if at <= 0 || t.Now == 0 {
		return 0
	}
	return at - t.Skew
}

// ageOf returns the time elapsed since the given timestamp. It returns false if the timestamp or
// the current time is unknown. It also returns false if the timestamp is too far in the future to
// be explained by clock skew.
func (t *Timing) ageOf(at int64) (age time.Duration, known bool) {
	const tolerance = 2 * time.Second

	age = time.Duration(t.Now-at) * time.Millisecond
	known = at > 0 && t.Now > 0 && age > -tolerance
	return max(age, 0), known
}

// isYoungerThan reports whether the given timestamp is known to be less than limit ago.
func (t *Timing) isYoungerThan(at int64, limit time.Duration) bool {
	age, known := t.ageOf(at)
	return known && age < limit
}

// Age returns the time elapsed since the given znode timestamp, and whether that age is known.
func (s *Cluster) Age(at int64) (age time.Duration, known bool) {
	return s.timing.ageOf(s.timing.toLocalTime(at))
}

// StateWrittenAt returns the time of the last write to any of a topic's partition znodes or states,
// or 0 if it is unknown.
func (s *Cluster) StateWrittenAt(topic string) int64 {
	if entry := s.findTopic(topic); entry != nil {
		return entry.writtenBelowAt
	}
	return 0
}

// IsNewlyRegistered reports whether broker id registered less than StuckAfter ago.
func (s *Cluster) IsNewlyRegistered(id int32) bool {
	age, known := s.Age(s.RegisteredAt(id))
	return known && age < s.timing.StuckAfter
}

// NewlyRegistered returns the live brokers that registered less than StuckAfter ago.
func (s *Cluster) NewlyRegistered() []int32 {
	return slices.DeleteFunc(slices.Clone(s.cluster.Live()), func(id int32) bool { return !s.IsNewlyRegistered(id) })
}

// Timing returns the cluster's Timing as of the snapshot or the last Tick.
func (s *Cluster) Timing() Timing { return s.timing }

// RegisteredAt returns the latest registration time of the given brokers by ZooKeeper's clock, or 0
// if it is unknown.
func (s *Cluster) RegisteredAt(ids ...int32) (at int64) {
	for _, id := range ids {
		z, _ := s.Znode(znode.BrokerIDPath(id))
		at = max(at, z.Stat.Ctime)
	}
	return at
}
