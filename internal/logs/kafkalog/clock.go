package kafkalog

import (
	"fmt"
	"slices"
	"time"
)

// Kafka's default layout prints wall-clock times without a zone. This file converts a line's time to
// Unix milliseconds, using the first of these that is available:
//
//  1. The zone in the timestamp itself.
//  2. The UTC offset inferred from the outer timestamps that a container or collector has added.
//  3. The UTC offset that a broker's start shows (see zone_starts.go).
//  4. Options.Zone. A time may then be ambiguous, because daylight saving time (DST) repeats an hour.

const (
	// zoneStep divides every zone's UTC offset, and every time at which an offset changes.
	zoneStep = 15 * minute
	// maxCollectorDelay is how late an outer timestamp may be for a zone to be inferred from it.
	maxCollectorDelay = 5 * second
	// jitter is how far out of order a broker's threads may write their lines.
	jitter = 5 * second
)

// What the user is told about time zones.
const (
	unclearZoneFormat      = "%s: it is not clear which zone %s is, so its times count as local: set TZ to the brokers' zone"
	skippedHourFormat      = "%s has times in %s, which does not exist in this time zone: set TZ to the brokers' zone"
	repeatedHourFormat     = "%s: %s comes twice, because daylight saving time ends. Lines are assigned to the first until the file's timestamps jump back, so they may be an hour off"
	conflictingTimesSuffix = " has two times in each line, and they don't agree on the brokers' time zone, so lines may be out of order"
	partlyInferredFormat   = "%s shows that the brokers' time zone is %s, but times in %s count as local: set TZ to the brokers' zone"
	inferredZoneFormat     = "%s shows that the brokers' time zone is %s; times are printed in yours"
	partlyStatedFormat     = "some times have a time zone that is not yours, and those in %s have none and count as local. If that is wrong, set TZ to the brokers' zone"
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
		r.zoneKnown = true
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
		r.zoneKnown = true
		at := wall - c.inferred.offset
		if c.inferred.offset != r.zone.offsetAt(at) {
			evidence.inferredFrom = r.name
			evidence.inferredOffset = c.inferred.offset
		}
		return at
	}

	r.zoneAssumed = true
	evidence.assumedFor = r.name
	if e.time.zoneName != "" {
		r.doubtOnce(Ambiguous, fmt.Sprintf(unclearZoneFormat, r.name, e.time.zoneName))
	}
	return wall - r.assumeOffset(wall, c)
}

// assumeOffset returns the UTC offset of Options.Zone at a wall-clock time. It reports a doubt if
// the zone skips or repeats that time.
func (r *fileReader) assumeOffset(wall int64, c *clock) int64 {
	offsets := r.zone.possibleOffsets(wall)
	switch len(offsets) {
	case 0: // DST skips this time, so use the offset from before the change
		r.doubtOnce(Ambiguous, fmt.Sprintf(skippedHourFormat, r.name, hourOf(wall)))
		return r.zone.offsetAt(wall - 24*hour)
	case 1:
		c.lastAmbiguous = 0
		c.jumped = false
		return offsets[0]
	}
	r.doubtOnce(Ambiguous, fmt.Sprintf(repeatedHourFormat, r.name, hourOf(wall)))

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
	offset, ok := nearestZoneOffset(ahead)
	if !ok {
		return
	}

	// DST explains a change of exactly one hour.
	changed := c.inferred.hasOffset && offset != c.inferred.offset
	if changed && distance(offset, c.inferred.offset) != hour {
		r.doubtOnce(Ambiguous, r.name+conflictingTimesSuffix)
	}
	c.inferred = stamp{hasOffset: true, offset: offset}
}

// nearestZoneOffset rounds how far a wall clock is ahead of UTC to a real zone's offset. ok is false
// if none is close enough.
func nearestZoneOffset(ahead int64) (offset int64, ok bool) {
	// The added day keeps the dividend positive for any real offset.
	const day = 24 * hour
	offset = (ahead+day+zoneStep/2)/zoneStep*zoneStep - day
	return offset, isZoneOffset(offset) && distance(ahead, offset) <= maxCollectorDelay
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

// zoneEvidence collects evidence about time zones from all the files.
type zoneEvidence struct {
	assumedFor  string // a file whose timestamps have no time zone
	statedOther bool   // some timestamps specify a zone that differs from Options.Zone

	inferredFrom   string // a file whose outer timestamps or starts imply a zone other than Options.Zone
	inferredOffset int64  // that zone's UTC offset
}

// reportZones tells the user if there is evidence that the brokers aren't in Options.Zone.
func (l *Log) reportZones() {
	z := l.zoneEvidence
	name := offsetName(z.inferredOffset)

	switch {
	case z.inferredFrom != "" && z.assumedFor != "":
		l.addDoubt(Ambiguous, fmt.Sprintf(partlyInferredFormat, z.inferredFrom, name, z.assumedFor))
	case z.inferredFrom != "":
		l.Notes = append(l.Notes, fmt.Sprintf(inferredZoneFormat, z.inferredFrom, name))
	case z.statedOther && z.assumedFor != "":
		l.addDoubt(Ambiguous, fmt.Sprintf(partlyStatedFormat, z.assumedFor))
	}
}
