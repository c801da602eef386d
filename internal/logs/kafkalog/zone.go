package kafkalog

import (
	"slices"
	"time"

	"kstate/internal/query"
)

// This file converts between wall-clock times and absolute times in the user's time zone, allowing for
// daylight saving time (DST). It also detects the end of DST in other zones. All times and offsets are
// in milliseconds.

// A zone converts wall-clock times in one time zone to absolute times. It caches its last results.
type zone struct {
	location *time.Location

	cachedStep    int64   // the wall-clock time, divided by zoneStep, to which cachedOffsets applies
	cachedOffsets []int64 // the last result of possibleOffsets
	lastNamed     stamp   // the most recently resolved zone name and its offset
}

// possibleOffsets returns the UTC offsets that the zone may have had at a wall-clock time, the earlier
// occurrence first. An hour that DST repeats has two offsets, and one that it skips has none.
func (z *zone) possibleOffsets(wall int64) []int64 {
	if wall/zoneStep == z.cachedStep {
		return z.cachedOffsets
	}
	z.cachedStep = wall / zoneStep
	z.cachedOffsets = nil

	// The candidates are the offsets of the day before and the day after.
	for _, nearby := range []int64{wall - 24*hour, wall + 24*hour} {
		offset := z.offsetAt(nearby)
		applies := z.offsetAt(wall-offset) == offset
		if applies && !slices.Contains(z.cachedOffsets, offset) {
			z.cachedOffsets = append(z.cachedOffsets, offset)
		}
	}
	return z.cachedOffsets
}

// skipsOrRepeats reports whether a wall-clock time is in an hour that DST skips or repeats.
func (z *zone) skipsOrRepeats(wall int64) bool { return len(z.possibleOffsets(wall)) != 1 }

// offsetAt returns the zone's UTC offset at an absolute time.
func (z *zone) offsetAt(at int64) int64 {
	_, seconds := time.UnixMilli(at).In(z.location).Zone()
	return int64(seconds) * second
}

// resolve sets t's offset from its zone name, if it has one and the name is unambiguous.
func (z *zone) resolve(t *stamp) {
	if t.zoneName == "" {
		return
	}
	if t.zoneName != z.lastNamed.zoneName {
		offset, ok := query.ZoneOffset(t.zoneName, time.UnixMilli(t.wall).Year(), z.location)
		z.lastNamed = stamp{zoneName: t.zoneName, offset: offset.Milliseconds(), hasOffset: ok}
	}
	t.offset = z.lastNamed.offset
	t.hasOffset = z.lastNamed.hasOffset
}

// A span holds the earliest and the most recently read timestamp from one source of log lines. It
// is used to detect that DST ended in a zone other than Options.Zone.
type span struct{ earliest, last int64 }

// observe records the next wall-clock time and reports whether the clock seems to have been set back.
func (s *span) observe(wall int64) (setBack bool) {
	// On a night when DST may end, a small jump is enough. Otherwise the time must jump far, and into
	// the period already covered. Rotated files that were joined newest first jump to before it.
	smallJump := isDSTChangeNight(wall) && wall < s.last-jitter
	largeJump := wall > s.earliest && wall < s.last-hour/2
	sameHour := wall/hour == s.last/hour

	s.last = wall
	if s.earliest == 0 || wall < s.earliest {
		s.earliest = wall
	}
	return sameHour && (smallJump || largeJump)
}

// isDSTChangeNight reports whether a wall-clock time is early on a Sunday in spring or autumn.
func isDSTChangeNight(wall int64) bool {
	t := time.UnixMilli(wall).UTC()
	switch t.Month() {
	case time.March, time.April, time.October, time.November:
		return t.Weekday() == time.Sunday && t.Hour() <= 3
	}
	return false
}
