package kafkalog

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/query"
)

// Kafka's default layout prints wall-clock times without a zone. This file converts a line's time to
// Unix milliseconds, using the first of these that is available:
//
//  1. The zone in the timestamp itself.
//  2. The UTC offset inferred from the outer timestamps that a container or collector has added.
//  3. Options.Zone. A time may then be ambiguous, because daylight saving time (DST) repeats an hour.

const (
	// zoneStep divides every zone's UTC offset, and every time at which an offset changes.
	zoneStep = 15 * minute
	// maxCollectorDelay is how late an outer timestamp may be for a zone to be inferred from it.
	maxCollectorDelay = 5 * second
	// jitter is how far out of order a broker's threads may write their lines.
	jitter = 5 * second
)

// A clock holds the time zone state needed to interpret the timestamps from one file, pod or host.
type clock struct {
	inferred stamp // the UTC offset inferred from outer timestamps, if inferred.hasOffset

	// These are set only while the lines are in the hour that is repeated when DST ends.
	lastAmbiguous int64 // wall-clock time of the previous line in that hour, or 0
	jumped        bool  // the file has reached the other occurrence of that hour
}

// timeOf returns the time of e in Unix milliseconds. It updates c and the log's zone evidence, and
// resolves the zone names in e.
func (r *fileReader) timeOf(e *entry, c *clock) int64 {
	wall := e.time.wall
	evidence := &r.log.zoneEvidence
	r.zone.resolve(&e.time)
	r.zone.resolve(&e.outerTime)

	if e.time.hasOffset {
		at := wall - e.time.offset
		if !evidence.statedOther && e.time.offset != r.zone.offsetAt(at) {
			evidence.statedOther = true
		}
		return at
	}

	if e.outerTime.hasOffset {
		outerAt := e.outerTime.wall - e.outerTime.offset
		r.inferZone(wall-outerAt, c)
	}
	if c.inferred.hasOffset {
		at := wall - c.inferred.offset
		if c.inferred.offset != r.zone.offsetAt(at) {
			evidence.inferredFrom = r.name
			evidence.inferredOffset = c.inferred.offset
		}
		return at
	}

	evidence.assumedFor = r.name
	if e.time.zoneName != "" {
		r.doubtOnce(Ambiguous, fmt.Sprintf("%s: it is not clear which zone %s is, so its times count as local: set TZ to the brokers' zone", r.name, e.time.zoneName))
	}
	return wall - r.assumeOffset(wall, c)
}

// assumeOffset returns the UTC offset of Options.Zone at a wall-clock time. It reports a doubt if
// the zone skips or repeats that time.
func (r *fileReader) assumeOffset(wall int64, c *clock) int64 {
	offsets := r.zone.offsets(wall)
	switch len(offsets) {
	case 0:
		r.doubtOnce(Ambiguous, fmt.Sprintf("%s has times in %s, which does not exist in this time zone: set TZ to the brokers' zone", r.name, hourOf(wall)))
		return r.zone.offsetAt(wall - 24*hour)
	case 1:
		c.lastAmbiguous = 0
		c.jumped = false
		return offsets[0]
	}
	r.doubtOnce(Ambiguous, fmt.Sprintf("%s: %s comes twice, because daylight saving time ends. Lines are assigned to the first until the file's timestamps jump back, so they may be an hour off", r.name, hourOf(wall)))

	// The file passes from one occurrence of the hour to the other where its times jump against
	// their usual direction.
	newestFirst := r.order.descents > r.order.ascents
	jumps := wall < c.lastAmbiguous-jitter
	if newestFirst {
		jumps = wall > c.lastAmbiguous+jitter
	}
	directionKnown := r.order.ascents+r.order.descents > 0
	if jumps && directionKnown && c.lastAmbiguous != 0 {
		c.jumped = true
	}
	c.lastAmbiguous = wall

	// A file that is newest first starts in the second occurrence and jumps to the first.
	inSecondOccurrence := c.jumped != newestFirst
	if inSecondOccurrence {
		return offsets[1]
	}
	return offsets[0]
}

// inferZone sets c.inferred from how many milliseconds a broker's wall clock is ahead of an outer
// timestamp. It ignores a difference that isn't close to a real zone's offset, because that is a
// collector's delay.
func (r *fileReader) inferZone(ahead int64, c *clock) {
	// Round to the nearest step. The added day keeps the dividend positive for any real offset.
	const day = 24 * hour
	offset := (ahead+day+zoneStep/2)/zoneStep*zoneStep - day
	if !isZoneOffset(offset) || distance(ahead, offset) > maxCollectorDelay {
		return
	}

	// DST explains a change of exactly one hour.
	changed := c.inferred.hasOffset && offset != c.inferred.offset
	if changed && distance(offset, c.inferred.offset) != hour {
		r.doubtOnce(Ambiguous, r.name+" has two times in each line, and they don't agree on the brokers' time zone, so lines may be out of order")
	}
	c.inferred = stamp{hasOffset: true, offset: offset}
}

// fractionalOffsets are the real UTC offsets that aren't whole hours, in minutes.
var fractionalOffsets = []int64{-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825}

// isZoneOffset reports whether any time zone has the given UTC offset.
func isZoneOffset(offset int64) bool {
	if offset%hour == 0 {
		return offset >= -12*hour && offset <= 14*hour
	}
	return slices.Contains(fractionalOffsets, offset/minute)
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// hourOf describes the hour that contains a wall-clock time, for use in a message.
func hourOf(wall int64) string {
	return time.UnixMilli(wall).UTC().Format("the hour from 15:00 on 2006-01-02")
}

// A zone converts wall-clock times in one time zone to absolute times. It caches its last results.
type zone struct {
	location *time.Location

	cachedStep    int64   // the wall-clock time, divided by zoneStep, to which cachedOffsets applies
	cachedOffsets []int64 // the last result of offsets
	lastNamed     stamp   // the most recently resolved zone name and its offset
}

// offsets returns the UTC offsets that the zone may have had at a wall-clock time, with the earlier
// occurrence first. An hour that DST repeats has two offsets, and one that it skips has none.
func (z *zone) offsets(wall int64) []int64 {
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
func (z *zone) skipsOrRepeats(wall int64) bool { return len(z.offsets(wall)) != 1 }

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

// zoneEvidence collects evidence about time zones from all the files.
type zoneEvidence struct {
	assumedFor  string // a file whose timestamps have no time zone
	statedOther bool   // some timestamps specify a zone that differs from Options.Zone

	inferredFrom   string // a file whose outer timestamps imply a zone other than Options.Zone
	inferredOffset int64  // that zone's UTC offset
}

// reportZones tells the user if there is evidence that the brokers aren't in Options.Zone.
func (l *Log) reportZones() {
	z := l.zoneEvidence
	inferredZone := time.FixedZone("", int(z.inferredOffset/second))
	name := time.Unix(0, 0).In(inferredZone).Format("UTC-07:00")

	switch {
	case z.inferredFrom != "" && z.assumedFor != "":
		l.addDoubt(Ambiguous, fmt.Sprintf("%s shows that the brokers' time zone is %s, but times in %s count as local: set TZ to the brokers' zone", z.inferredFrom, name, z.assumedFor))
	case z.inferredFrom != "":
		l.Notes = append(l.Notes, fmt.Sprintf("%s shows that the brokers' time zone is %s; times are printed in yours", z.inferredFrom, name))
	case z.statedOther && z.assumedFor != "":
		l.addDoubt(Ambiguous, fmt.Sprintf("some times have a time zone that is not yours, and those in %s have none and count as local. If that is wrong, set TZ to the brokers' zone", z.assumedFor))
	}
}
