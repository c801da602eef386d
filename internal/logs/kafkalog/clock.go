package kafkalog

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/query"
)

// zoneStep divides the offset of each zone, and the time of each change of one.
const zoneStep = 15 * minute

// A zone converts wall-clock times in one time zone to absolute times.
type zone struct {
	location      *time.Location
	cachedStep    int64
	cachedOffsets []int64
	lastNamed     stamp // the most recently resolved zone name and its offset
}

// offsets are those that the zone may have had, the one of the earlier time first. An hour that comes
// twice has two, and one that the zone leaves out has none.
func (z *zone) offsets(wall int64) []int64 {
	if wall/zoneStep == z.cachedStep {
		return z.cachedOffsets
	}
	z.cachedStep, z.cachedOffsets = wall/zoneStep, nil
	for _, near := range []int64{wall - 24*hour, wall + 24*hour} {
		if offset := z.offsetAt(near); z.offsetAt(wall-offset) == offset && !slices.Contains(z.cachedOffsets, offset) {
			z.cachedOffsets = append(z.cachedOffsets, offset)
		}
	}
	return z.cachedOffsets
}

func (z *zone) offsetAt(at int64) int64 {
	_, seconds := time.UnixMilli(at).In(z.location).Zone()
	return int64(seconds) * second
}

// resolve gives a time the offset that the name of its zone stands for, if that is clear.
func (z *zone) resolve(t *stamp) {
	if t.zoneName == "" {
		return
	}
	if t.zoneName != z.lastNamed.zoneName {
		offset, ok := query.ZoneOffset(t.zoneName, time.UnixMilli(t.wall).Year(), z.location)
		z.lastNamed = stamp{zoneName: t.zoneName, offset: offset.Milliseconds(), hasOffset: ok}
	}
	t.offset, t.hasOffset = z.lastNamed.offset, z.lastNamed.hasOffset
}

// A clock holds the time zone state needed to interpret the timestamps from one file, pod or host.
type clock struct {
	inferred      stamp // the UTC offset inferred from container or collector timestamps, if any
	lastAmbiguous int64 // wall-clock time of the previous line in an hour repeated when DST ends
	jumped        bool  // the file has reached the other occurrence of the repeated hour
}

// maxCollectorDelay is how long a line may take to get its outer time, for that to show the zone.
const maxCollectorDelay = 5 * second

// jitter is how far the threads of a broker may write out of order.
const jitter = 5 * second

// timeOf is the time of an entry in ms since 1970.
func (r *fileReader) timeOf(e *entry, c *clock) int64 {
	wall, z := e.time.wall, &r.zone
	z.resolve(&e.time)
	z.resolve(&e.outer)
	if e.time.hasOffset {
		r.log.zones.statedOther = r.log.zones.statedOther || e.time.offset != z.offsetAt(wall-e.time.offset)
		return wall - e.time.offset
	}
	if e.outer.hasOffset {
		r.inferZone(wall-(e.outer.wall-e.outer.offset), c)
	}
	if c.inferred.hasOffset {
		if c.inferred.offset != z.offsetAt(wall-c.inferred.offset) {
			r.log.zones.inferredFrom, r.log.zones.inferredOffset = r.name, c.inferred.offset
		}
		return wall - c.inferred.offset
	}
	if r.log.zones.assumedFor = r.name; e.time.zoneName != "" {
		r.doubtOnce(Ambiguous, fmt.Sprintf("%s: it is not clear which zone %s is, so its times count as local: set TZ to the brokers' zone", r.name, e.time.zoneName))
	}
	switch offsets := z.offsets(wall); len(offsets) {
	case 0:
		r.doubtOnce(Ambiguous, fmt.Sprintf("%s has times in %s, which does not exist in this time zone: set TZ to the brokers' zone", r.name, hourOf(wall)))
		return wall - z.offsetAt(wall-24*hour)
	case 1:
		c.lastAmbiguous, c.jumped = 0, false
		return wall - offsets[0]
	default:
		r.doubtOnce(Ambiguous, fmt.Sprintf("%s: %s comes twice, because daylight saving time ends. Lines are assigned to the first until the file's timestamps jump back, so they may be an hour off", r.name, hourOf(wall)))
		backwards := r.order.descents > r.order.ascents
		if c.lastAmbiguous != 0 && (!backwards && wall < c.lastAmbiguous-jitter || backwards && wall > c.lastAmbiguous+jitter) && r.order.ascents+r.order.descents > 0 {
			c.jumped = true
		}
		if c.lastAmbiguous = wall; c.jumped != backwards {
			return wall - offsets[1]
		}
		return wall - offsets[0]
	}
}

// inferZone takes by how much a broker's clock is ahead of an outer time.
func (r *fileReader) inferZone(ahead int64, c *clock) {
	offset := (ahead+24*hour+zoneStep/2)/zoneStep*zoneStep - 24*hour
	if !isZoneOffset(offset) || max(ahead-offset, offset-ahead) > maxCollectorDelay {
		return
	}
	if c.inferred.hasOffset && offset != c.inferred.offset && max(offset-c.inferred.offset, c.inferred.offset-offset) != hour {
		r.doubtOnce(Ambiguous, r.name+" has two times in each line, and they don't agree on the brokers' time zone, so lines may be out of order")
	}
	c.inferred = stamp{hasOffset: true, offset: offset}
}

// fractionalOffsets are the offsets of zones that are not whole hours, in minutes.
var fractionalOffsets = []int64{-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825}

// isZoneOffset is false for what no zone has, and is therefore the delay of a collector.
func isZoneOffset(offset int64) bool {
	return offset%hour == 0 && offset >= -12*hour && offset <= 14*hour || slices.Contains(fractionalOffsets, offset/minute)
}

func hourOf(wall int64) string {
	return time.UnixMilli(wall).UTC().Format("the hour from 15:00 on 2006-01-02")
}

// A span holds the earliest and the most recently read timestamp from one source of log lines. It
// is used to detect that the clock was set back.
type span struct{ earliest, last int64 }

// observe takes the next time, and reports whether it looks as if the clock was set back, in a zone
// that is not the one in use. Rotated files that were joined newest first go back too, but not into
// the time that has been.
func (s *span) observe(wall int64) bool {
	t := time.UnixMilli(wall).UTC()
	season := t.Month() == time.October || t.Month() == time.November || t.Month() == time.March || t.Month() == time.April
	nightOfChange := season && t.Weekday() == time.Sunday && t.Hour() <= 3
	back := wall/hour == s.last/hour && (nightOfChange && wall < s.last-jitter || wall > s.earliest && wall < s.last-hour/2)
	if s.last = wall; s.earliest == 0 || wall < s.earliest {
		s.earliest = wall
	}
	return back
}

// zones collects evidence about time zones from all the files.
type zones struct {
	assumedFor     string // a file whose timestamps have no time zone
	statedOther    bool   // some timestamps specify a zone that differs from Options.Zone
	inferredFrom   string // a file whose collector timestamps imply a zone other than Options.Zone
	inferredOffset int64
}

func (l *Log) reportZones() {
	z := l.zones
	name := time.Unix(0, 0).In(time.FixedZone("", int(z.inferredOffset/second))).Format("UTC-07:00")
	switch {
	case z.inferredFrom != "" && z.assumedFor != "":
		l.doubt(Ambiguous, fmt.Sprintf("%s shows that the brokers' time zone is %s, but times in %s count as local: set TZ to the brokers' zone", z.inferredFrom, name, z.assumedFor))
	case z.inferredFrom != "":
		l.Notes = append(l.Notes, fmt.Sprintf("%s shows that the brokers' time zone is %s; times are printed in yours", z.inferredFrom, name))
	case z.statedOther && z.assumedFor != "":
		l.doubt(Ambiguous, fmt.Sprintf("some times have a time zone that is not yours, and those in %s have none and count as local. If that is wrong, set TZ to the brokers' zone", z.assumedFor))
	}
}
