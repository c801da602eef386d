package state

import (
	"cmp"
	"context"
	"slices"
	"time"

	"kstate/model"
)

// To decide whether the controller is stuck, kstate needs to know how long each task in the Backlog
// has been waiting and when the controller last made progress. Two clocks are involved. The times
// in znodes come from ZooKeeper's clock, and the current time from kstate's. kstate estimates the
// difference, Timing.Skew, from writes that it has only just seen.
//
// Progress shows only by comparison. A cluster that is read just twice gets it from CompareWith,
// and one that is updated continuously gets it from Tick.

// Timeouts sets how long the controller may take before its work counts as stuck or overdue.
type Timeouts struct {
	// StuckAfter is how long the controller may make no progress at all while work is pending.
	StuckAfter time.Duration
	// RecheckAfter is how long kstate itself must have watched that lack of progress.
	RecheckAfter time.Duration
	// OverdueAfter is how long a task may wait while the controller does other work. 0 selects the default.
	OverdueAfter time.Duration

	// Backlog.Patience allows these times, besides the takeover allowance. With 0, it allows none.
	TakeoverTime time.Duration // for a new controller to take over
	ReturnTime   time.Duration // for the controller to elect a broker that has returned
}

func (t Timeouts) overdueAfter() time.Duration {
	return cmp.Or(t.OverdueAfter, DefaultTimeouts.OverdueAfter)
}

// DefaultTimeouts applies unless a test shortens it.
var DefaultTimeouts = Timeouts{
	StuckAfter:   90 * time.Second,
	RecheckAfter: 3 * time.Second,
	OverdueAfter: 10 * time.Minute,
	TakeoverTime: 30 * time.Second,
	ReturnTime:   10 * time.Second,
}

type timeoutsKey struct{}

// WithTimeouts returns a copy of ctx that carries the given timeouts. They apply to any cluster
// that is read or watched with that context.
func WithTimeouts(ctx context.Context, timeouts Timeouts) context.Context {
	return context.WithValue(ctx, timeoutsKey{}, timeouts)
}

// TimeoutsFrom returns the timeouts set by WithTimeouts, or DefaultTimeouts if ctx has none.
func TimeoutsFrom(ctx context.Context) Timeouts {
	timeouts, _ := ctx.Value(timeoutsKey{}).(Timeouts)
	return cmp.Or(timeouts, DefaultTimeouts)
}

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

// CompareWith updates the task statuses in s based on the controller's progress since an earlier
// read of the cluster. The argument is the backlog from that earlier read.
func (s *Cluster) CompareWith(first *Backlog) {
	t := &s.timing
	t.Watched = true

	// A write between the two reads happened a moment ago, so its timestamp reveals the skew.
	controllerWrote := s.backlog.lastWriteAt > first.lastWriteAt
	if controllerWrote && first.lastWriteAt > 0 {
		t.Skew = max(s.backlog.lastWriteAt, s.lastRegistration()) - t.Now
	}

	readyAt, served := s.backlog.servedSince(first)
	if controllerWrote || served {
		t.Advanced = t.Now
	}
	t.recordServed(readyAt)

	t.Departed = map[int32]int64{}
	for _, id := range model.Without(first.live, s.cluster.Live()) {
		t.Departed[id] = t.Now
	}

	s.backlog = s.backlog.withStatuses(t)
}

// lastRegistration returns the time of the latest registration of a broker or a controller. A skew
// that ignored it could put that time in the future, where its age is unknown.
func (s *Cluster) lastRegistration() int64 {
	last := s.backlog.electedAt
	for _, id := range s.cluster.Live() {
		last = max(last, s.RegisteredAt(id))
	}
	return last
}

// tickChanges accumulates the changes that a Cluster sees between calls to Tick.
type tickChanges struct {
	// These two fields carry over from one Tick to the next.
	firstTickAt int64 // 0 before the first Tick, and again after Interrupt
	newestMtime int64 // the latest modification time of any znode, by ZooKeeper's clock

	// These are reset by each Tick.
	changed      bool // something happened that may affect the backlog
	sawNewWrite  bool // newestMtime has risen
	sawTaskEnded bool // a znode was deleted that the controller removes when it has finished a task
}

// note records a change to z, a znode of the given kind.
func (t *tickChanges) note(kind model.ZnodeKind, z *model.Znode) {
	t.changed = true
	if z.Stat.Mtime > t.newestMtime {
		t.newestMtime = z.Stat.Mtime
		t.sawNewWrite = true
	}

	switch kind {
	case model.IsrChangeZnode, model.LogDirEventZnode, model.PreferredReplicaElectionZnode,
		model.ReassignPartitionsZnode, model.DeleteTopicZnode, model.PartitionStateZnode:
		if z.Missing {
			t.sawTaskEnded = true
		}
	}
}

// Tick sets the current time of a continuously updated cluster and reevaluates its Backlog. Call it
// after each batch of changes and about once a second. The last argument sets Timing.Supervised.
func (s *Cluster) Tick(now int64, timeouts Timeouts, supervised bool) {
	// Take the changes since the previous tick, and start collecting anew.
	seen := s.ticker
	isFirstTick := seen.firstTickAt == 0
	s.ticker = tickChanges{firstTickAt: cmp.Or(seen.firstTickAt, now), newestMtime: seen.newestMtime}

	t := &s.timing
	t.Timeouts = timeouts
	t.Now = now
	t.Supervised = supervised
	t.Watched = now-s.ticker.firstTickAt >= timeouts.RecheckAfter.Milliseconds()

	// Changes since a previous tick have only just happened. Those before the first tick may be old.
	if !isFirstTick && seen.sawNewWrite {
		t.Skew = seen.newestMtime - now
	}
	if !isFirstTick && seen.sawTaskEnded {
		t.Advanced = now
	}

	if seen.changed || isFirstTick {
		s.noteDepartures()
		earlier := s.backlog
		s.backlog = s.listBacklog()
		if !isFirstTick {
			s.noteProgressSince(&earlier)
		}
	}

	// The tasks' statuses depend on the time, so they can change even if nothing else has.
	s.backlog = s.backlog.withStatuses(t)
}

// noteProgressSince records which tasks the controller has served since the earlier backlog, and
// whether the cluster has lost its controller since then.
func (s *Cluster) noteProgressSince(earlier *Backlog) {
	readyAt, _ := s.backlog.servedSince(earlier)
	s.timing.recordServed(readyAt)

	if s.backlog.lacksController && !earlier.lacksController {
		s.timing.Vacated = s.timing.Now
	}
}

// Interrupt records that kstate has stopped seeing changes for a while. The next Tick then won't
// assume that the changes applied in the meantime have just happened.
func (s *Cluster) Interrupt() { s.ticker.firstTickAt = 0 }

// noteDepartures rebuilds Timing.Departed from the brokers that have replicas assigned but are not
// live. A broker that was already down keeps its time.
func (s *Cluster) noteDepartures() {
	departed := map[int32]int64{}
	for _, id := range s.cluster.Assigned() {
		if !s.cluster.IsLive(id) {
			departed[id] = cmp.Or(s.timing.Departed[id], s.timing.Now)
		}
	}
	s.timing.Departed = departed
}
