package placement

import (
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A fit says how well a new replica fits on a broker's disks. A greater value is better.
type fit uint8

const (
	tooSmall   fit = iota
	nearlyFull     // it fits, but may leave a disk nearly full
	roomy          // it fits, or nothing shows otherwise
)

// A space tracks the brokers' free disk space while replicas are placed. Without the brokers' responses, everything
// fits.
type space struct {
	queried *state.Cluster // may be nil
	rooms   map[int32]*room
}

// A room is the free space of a broker that has reported it, in bytes. A broker puts a new log in the directory with
// the fewest logs, however full that is, so the fullest directory decides how much is spare.
type room struct {
	free, freeInOneDir   int64 // in all directories, and in the emptiest
	spare, spareInAnyDir int64 // see state.LogDir.Spare; with an equal share for each directory, and in the fullest
}

func newSpace(queried *state.Cluster) *space {
	s := &space{queried: queried, rooms: map[int32]*room{}}
	if queried == nil {
		return s
	}

	for _, id := range queried.View().Live() {
		if r, known := roomOf(queried.Answer(id)); known {
			s.rooms[id] = r
		}
	}

	// The running reassignments have yet to use some of it.
	for t := range queried.View().Topics() {
		for n, p := range t.Partitions() {
			if p.Assignment == nil {
				continue
			}
			for _, id := range p.Assignment.Adding {
				s.take(id, max(queried.BytesToCopy(model.TP(t.Name, n), id), 0))
			}
		}
	}
	return s
}

func roomOf(answer *state.BrokerAnswer) (r *room, known bool) {
	if answer == nil {
		return nil, false
	}

	r = &room{spareInAnyDir: math.MaxInt64}
	var dirs int64
	for _, dir := range answer.Dirs {
		if dir.Failed {
			continue
		}
		if dir.Total <= 0 {
			return nil, false
		}
		dirs++
		r.free += dir.Usable
		r.freeInOneDir = max(r.freeInOneDir, dir.Usable)
		r.spareInAnyDir = min(r.spareInAnyDir, dir.Spare())
	}
	r.spare = dirs * r.spareInAnyDir
	return r, dirs > 0
}

// sizeOf returns the bytes that a new replica of tp needs, or 0 if that is unknown.
func (s *space) sizeOf(tp model.TopicPartition) int64 {
	if s.queried == nil {
		return 0
	}
	return max(s.queried.BytesToCopy(tp, vacant), 0)
}

func (s *space) take(id int32, bytes int64) {
	if r := s.rooms[id]; r != nil {
		r.free -= bytes
		r.spare -= bytes
	}
}

func (s *space) fit(id int32, bytes int64) fit {
	switch r := s.rooms[id]; {
	case r == nil || bytes <= min(r.spare, r.spareInAnyDir):
		return roomy
	case bytes <= min(r.free, r.freeInOneDir):
		return nearlyFull
	}
	return tooSmall
}

// bestFitting returns the candidates on which a replica of the given size fits best. If it fits on none, that is all
// of them, and the plan's own check of the space refuses it with the figures.
func (s *space) bestFitting(candidates []int32, bytes int64) []int32 {
	best := tooSmall
	for _, id := range candidates {
		best = max(best, s.fit(id, bytes))
	}
	return slices.DeleteFunc(candidates, func(id int32) bool { return s.fit(id, bytes) < best })
}
