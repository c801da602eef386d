package sim

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"kstate/model"
)

// This file has the simulation's clock and its random draws. A virtual time is the time.Duration
// since the simulation began.

// resolution is the granularity of virtual time. Random delays are multiples of it.
const resolution = time.Microsecond

// startDate is the date at which virtual time begins.
var startDate = time.Date(2024, 10, 25, 0, 0, 0, 0, time.UTC)

func (s *Sim) clock() time.Time { return startDate.Add(s.now) }

func (s *Sim) unixMillis() int64 { return s.clock().UnixMilli() }

// at schedules an action for virtual time t, or for the present if t has passed.
func (s *Sim) at(t time.Duration, do func()) { s.agenda.add(max(t, s.now), do) }

// after schedules an action to run after a delay.
func (s *Sim) after(delay time.Duration, do func()) { s.at(s.now+delay, do) }

// upTo returns a random delay from 0 to limit, inclusive.
func (s *Sim) upTo(limit time.Duration) time.Duration {
	ticks := s.rng.Int64N(int64(limit/resolution) + 1)
	return time.Duration(ticks) * resolution
}

// around returns a random delay that is above 0, and whose average is mean.
func (s *Sim) around(mean time.Duration) time.Duration { return resolution + s.upTo(2*mean-resolution) }

// latency returns a random travel time for a message. One message in 50 is ten times slower.
func (s *Sim) latency() time.Duration {
	l := s.plan.latency/2 + s.upTo(s.plan.latency)
	if s.rng.IntN(50) == 0 {
		l *= 10
	}
	return l
}

// chance returns true in the given percentage of its calls.
func (s *Sim) chance(percent int) bool { return s.rng.IntN(100) < percent }

// pick returns a random element of a list, which must not be empty.
func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

// randomTopicID returns a version 4 UUID that Kafka doesn't reserve.
func (s *Sim) randomTopicID() model.Uuid {
	for {
		var id model.Uuid
		binary.BigEndian.PutUint64(id[:8], s.rng.Uint64())
		binary.BigEndian.PutUint64(id[8:], s.rng.Uint64())
		id[6] = id[6]&0x0f | 0x40 // version 4
		id[8] = id[8]&0x3f | 0x80 // the variant of RFC 4122
		if !id.Reserved() {
			return id
		}
	}
}
