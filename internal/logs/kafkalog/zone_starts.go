package kafkalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// When a broker starts, it logs the time in Unix milliseconds:
//
//	[2026-12-17 14:24:16,440] INFO Kafka startTimeMs: 1797517456439
//
// The difference from the line's own timestamp is the broker's UTC offset. Such a line may come last,
// and in only one of the files, and a pipe can't be read twice. So times without a zone first count
// as Options.Zone. If the starts show another zone, those times are corrected once all files are read.
//
// One offset applies to all the files. The brokers of a cluster nearly always share a zone, and
// correcting only those that happened to restart would put their lines hours away from the others'.

// startTimePrefix begins the message. Kafka: AppInfoParser.AppInfo.
const startTimePrefix = "Kafka startTimeMs: "

const unclearStartsFormat = "%s shows that a broker's time zone was %s, but not all times can be in that zone, so they count as local: set TZ to the brokers' zone"

// A start is what one of those lines shows about its broker's zone.
type start struct {
	offset  int64
	isLocal bool // Options.Zone had the same offset at that time
}

// observeStart records the zone that e shows, if it is a start whose timestamp has no zone.
func (r *fileReader) observeStart(e *entry, o *origin) {
	rest, isStart := strings.CutPrefix(e.text, startTimePrefix)
	if !isStart || e.time.hasOffset || o.clock.inferred.hasOffset {
		return
	}

	number, _, _ := strings.Cut(rest, " ")
	startedAt, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return
	}
	offset, ok := nearestZoneOffset(e.time.wall - startedAt)
	if !ok {
		return
	}

	s := start{offset: offset, isLocal: offset == r.zone.offsetAt(startedAt)}
	if !slices.Contains(o.starts, s) {
		o.starts = append(o.starts, s)
	}
}

// adoptZoneOfStarts corrects the times without a zone if the brokers' starts show that they aren't
// in Options.Zone. If the evidence conflicts, it reports a doubt instead.
func (l *Log) adoptZoneOfStarts() error {
	witness, offset := l.findStartInOtherZone()
	if witness == nil {
		return nil
	}
	if !l.allowsOffset(offset) {
		l.addDoubt(Ambiguous, fmt.Sprintf(unclearStartsFormat, witness.name, offsetName(offset)))
		return nil
	}

	l.zoneEvidence.assumedFor = ""
	l.zoneEvidence.inferredFrom = witness.name
	l.zoneEvidence.inferredOffset = offset
	return l.correctTimes(correction{assumed: zone{location: l.opt.Zone}, offset: offset})
}

// findStartInOtherZone returns a file in which a broker started outside Options.Zone, and that
// broker's offset. The file is nil if there is none.
func (l *Log) findStartInOtherZone() (witness *file, offset int64) {
	for _, o := range l.origins {
		for _, s := range o.starts {
			if !s.isLocal && !o.skipped {
				return o.file, s.offset
			}
		}
	}
	return nil, 0
}

// allowsOffset reports whether all times without a zone can be corrected to the given offset. Every
// start must agree. Files are corrected as a whole, so none may also have times whose zone is known.
func (l *Log) allowsOffset(offset int64) bool {
	disagrees := func(s start) bool { return s.offset != offset }
	for _, o := range l.origins {
		if o.skipped {
			continue
		}
		isMixed := o.file.zoneAssumed && o.file.zoneKnown
		if isMixed || slices.ContainsFunc(o.starts, disagrees) {
			return false
		}
	}
	return true
}

// A correction converts times that were read in an assumed zone to those at the real UTC offset.
type correction struct {
	assumed zone
	offset  int64
}

// apply corrects a time from the given file, unless its zone was known. Zero stands for no time.
func (c *correction) apply(f *file, at *int64) {
	if f.zoneAssumed && *at != 0 {
		wall := *at + c.assumed.offsetAt(*at)
		*at = wall - c.offset
	}
}

// correctTimes applies c to every time that l holds.
func (l *Log) correctTimes(c correction) error {
	for _, f := range l.files {
		c.apply(f, &f.order.earliest)
		c.apply(f, &f.order.latest)
	}

	for _, o := range l.origins {
		c.apply(o.file, &o.earliest)
		c.apply(o.file, &o.latest)
		for id, at := range o.lastLineAt {
			c.apply(o.file, &at)
			o.lastLineAt[id] = at
		}
	}

	for i := range l.doubts {
		if d := &l.doubts[i]; d.file != nil {
			c.apply(d.file, &d.At)
		}
	}

	// The records must be sorted again, because those of other files may keep their times.
	uncorrected := l.sorter
	defer uncorrected.close()
	l.sorter = sorter{memory: uncorrected.memory}
	err := uncorrected.each(func(r *record) error {
		corrected := *r
		c.apply(l.origins[r.originIndex].file, &corrected.at)
		return l.sorter.add(corrected)
	})
	l.sorter.sort()
	return err
}

// offsetName returns a name such as UTC+09:00.
func offsetName(offset int64) string {
	return time.Unix(0, 0).In(time.FixedZone("", int(offset/second))).Format("UTC-07:00")
}
