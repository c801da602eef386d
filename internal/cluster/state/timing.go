package state

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// Timeouts sets how long the controller may take before its work counts as stuck or overdue.
type Timeouts struct {
	StuckAfter   time.Duration // without advancing anything, while work waits for it
	RecheckAfter time.Duration // for which kstate itself must have seen that
	// OverdueAfter is for how long work may wait its turn while the controller does other work; 0 is the default.
	OverdueAfter time.Duration

	// These are the times that Backlog.Patience allows, besides the takeover allowance. With 0, it allows none.
	TakeoverTime time.Duration // for a new controller to take over
	ReturnTime   time.Duration // for the controller to elect a broker that has returned
}

func (p Timeouts) overdueAfter() time.Duration {
	return cmp.Or(p.OverdueAfter, DefaultTimeouts.OverdueAfter)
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
func WithTimeouts(ctx context.Context, p Timeouts) context.Context {
	return context.WithValue(ctx, timeoutsKey{}, p)
}

// TimeoutsFrom returns the timeouts set by WithTimeouts, or DefaultTimeouts if ctx has none.
func TimeoutsFrom(ctx context.Context) Timeouts {
	p, _ := ctx.Value(timeoutsKey{}).(Timeouts)
	return cmp.Or(p, DefaultTimeouts)
}

// Timing holds the current time and the observations needed to determine how long work has been
// pending. Its times are Unix milliseconds by kstate's clock. The zero value represents a source
// without timestamps.
type Timing struct {
	Timeouts
	Now  int64
	Skew int64 // how far ZooKeeper's clock was seen to be ahead
	// Watched reports whether kstate has watched the cluster for long enough to know Advanced.
	Watched  bool
	Advanced int64           // when kstate last saw the controller finish something; 0 if never
	Departed map[int32]int64 // since when it has seen these brokers down; replaced, never changed
	Vacated  int64           // when Tick last saw the live brokers left without a controller; 0 if never
	Served   []Served        // within StuckAfter; replaced, never changed
	// Supervised tells that the controller is kstate's own, and is idle or held by the operator. Nothing is in
	// progress then, however young it is.
	Supervised bool
}

// Served records that kstate saw a pending task finish or make progress.
type Served struct {
	At    int64 // by kstate's clock
	Ready int64 // since when that work could be done, by ZooKeeper's clock
}

// local converts a znode timestamp to kstate's clock. It returns 0 if the timestamp or the current
// time is unknown.
func (t *Timing) local(at int64) int64 {
	if at <= 0 || t.Now == 0 {
		return 0
	}
	return at - t.Skew
}

// since returns the time elapsed since the given timestamp. It returns false if the timestamp or
// the current time is unknown. It also returns false if the timestamp is too far in the future to
// be explained by clock skew.
func (t *Timing) since(at int64) (age time.Duration, known bool) {
	const tolerance = 2 * time.Second
	age = time.Duration(t.Now-at) * time.Millisecond
	return max(age, 0), at > 0 && t.Now > 0 && age > -tolerance
}

// isYoungerThan reports whether the given timestamp is known to be less than limit ago.
func (t *Timing) isYoungerThan(at int64, limit time.Duration) bool {
	age, known := t.since(at)
	return known && age < limit
}

// Age returns the time elapsed since the given znode timestamp, and whether that age is known.
func (s *Cluster) Age(at int64) (age time.Duration, known bool) {
	return s.timing.since(s.timing.local(at))
}

// StateWrittenAt returns the time of the last write to any of a topic's partition znodes or states,
// or 0 if it is unknown.
func (s *Cluster) StateWrittenAt(topic string) int64 {
	if te := s.entry(topic); te != nil {
		return te.writtenBelow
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
	wrote := s.backlog.wrote > first.wrote
	if wrote && first.wrote > 0 { // that write was a moment ago, whatever its time says
		t.Skew = max(s.backlog.wrote, s.lastArrival()) - t.Now
	}
	ready, served := s.backlog.servedSince(first)
	if wrote || served {
		t.Advanced = t.Now
	}
	t.noteServed(ready)

	t.Departed = map[int32]int64{}
	for _, id := range model.Without(first.live, s.cluster.Live()) {
		t.Departed[id] = t.Now
	}

	s.backlog = s.backlog.judged(t)
}

// lastArrival returns the time of the latest registration of a broker or a controller. A skew that ignored it could
// put that time in the future, where its age is unknown.
func (s *Cluster) lastArrival() int64 {
	last := s.backlog.elected
	for _, id := range s.cluster.Live() {
		last = max(last, s.RegisteredAt(id))
	}
	return last
}

// A ticker accumulates the changes that a Cluster sees between calls to Tick.
type ticker struct {
	since    int64 // the first tick; 0 before it
	newest   int64 // the latest time in any znode
	written  bool  // newest has risen
	changed  bool
	finished bool // a znode is gone that the controller removes when it is done
}

func (t *ticker) note(kind model.ZnodeKind, z *model.Znode) {
	t.changed = true
	if z.Stat.Mtime > t.newest {
		t.newest = z.Stat.Mtime
		t.written = true
	}
	switch kind {
	case model.IsrChangeZnode, model.LogDirEventZnode, model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode,
		model.DeleteTopicZnode, model.PartitionStateZnode:
		t.finished = t.finished || z.Missing
	}
}

// Tick sets the current time of a continuously updated cluster and reevaluates its Backlog. Call it
// after each batch of changes and about once a second. The last argument sets Timing.Supervised.
func (s *Cluster) Tick(now int64, p Timeouts, supervised bool) {
	t := &s.timing
	seen := s.ticker
	if seen.since != 0 && seen.written {
		t.Skew = seen.newest - now
	}
	if seen.since != 0 && seen.finished {
		t.Advanced = now
	}
	s.ticker = ticker{since: cmp.Or(seen.since, now), newest: seen.newest}
	t.Timeouts = p
	t.Now = now
	t.Supervised = supervised
	t.Watched = now-s.ticker.since >= p.RecheckAfter.Milliseconds()
	if seen.changed || seen.since == 0 {
		s.noteDepartures()
		earlier := s.backlog
		s.backlog = s.listBacklog()
		if seen.since != 0 {
			ready, _ := s.backlog.servedSince(&earlier)
			t.noteServed(ready)
			if s.backlog.leaderless && !earlier.leaderless {
				t.Vacated = now
			}
		}
	}
	s.backlog = s.backlog.judged(t)
}

// Interrupt records that kstate has stopped seeing changes for a while. The next Tick then won't
// assume that the changes applied in the meantime have just happened.
func (s *Cluster) Interrupt() { s.ticker.since = 0 }

func (s *Cluster) noteDepartures() {
	departed := map[int32]int64{}
	for _, id := range s.cluster.Assigned() {
		departed[id] = cmp.Or(s.timing.Departed[id], s.timing.Now)
	}
	maps.DeleteFunc(departed, func(id int32, _ int64) bool { return s.cluster.IsLive(id) })
	s.timing.Departed = departed
}
