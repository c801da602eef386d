package state

import (
	"cmp"

	"kstate/model"
	"kstate/model/znode"
)

// Tick sets the current time of a continuously updated cluster and reevaluates its Backlog. Call it
// after each batch of changes and about once a second. The last argument sets Timing.Supervised.
func (s *Cluster) Tick(now int64, timeouts Timeouts, supervised bool) {
	// Take the changes since the previous tick, and start collecting anew.
	seen := s.sinceTick
	isFirstTick := seen.firstTickAt == 0
	s.sinceTick = tickChanges{firstTickAt: cmp.Or(seen.firstTickAt, now), newestMtime: seen.newestMtime}

	t := &s.timing
	t.Timeouts = timeouts
	t.Now = now
	t.Supervised = supervised
	t.Watched = now-s.sinceTick.firstTickAt >= timeouts.RecheckAfter.Milliseconds()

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

// Interrupt records that kstate has stopped seeing changes for a while. The next Tick then won't
// assume that the changes applied in the meantime have just happened.
func (s *Cluster) Interrupt() { s.sinceTick.firstTickAt = 0 }

// noteProgressSince records which tasks the controller has served since the earlier backlog, and
// whether the cluster has lost its controller since then.
func (s *Cluster) noteProgressSince(earlier *Backlog) {
	s.backlog.term = earlier.term

	readyAt, _ := s.backlog.servedSince(earlier)
	s.timing.recordServed(readyAt)

	if s.backlog.lacksController && !earlier.lacksController {
		s.timing.Vacated = s.timing.Now
	}
}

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
func (t *tickChanges) note(kind znode.Kind, z *model.Znode) {
	t.changed = true
	if z.Stat.Mtime > t.newestMtime {
		t.newestMtime = z.Stat.Mtime
		t.sawNewWrite = true
	}

	switch kind {
	case znode.IsrChangeKind, znode.LogDirEventKind, znode.PreferredReplicaElectionKind,
		znode.ReassignPartitionsKind, znode.DeleteTopicKind, znode.PartitionStateKind:
		if z.Missing {
			t.sawTaskEnded = true
		}
	}
}
