package kafkalog

import "fmt"

// fileStats holds what a fileReader has found out about the lines of a file. When the file ends,
// fileReader.report turns it into doubts and notes for the user.
type fileStats struct {
	nonEmptyLines    int
	timedMessages    int // messages with a time
	relevantMessages int // messages that Options.Matters selected and that were usable

	unreadable   lineCount // lines that may be relevant but couldn't be parsed
	withoutLevel lineCount // relevant lines that have no level

	zooKeeperLines  lineCount // lines that a ZooKeeper server wrote
	zooKeeperWarned bool      // some of them are warnings or errors

	isGCLog       bool // the file looks like the JVM's garbage collection log
	causesDropped bool // a collector has kept only the first exception of a stack trace
}

// A lineCount counts lines of one kind and records the first one's line number.
type lineCount struct{ count, first int }

func (t *lineCount) add(line int) {
	t.count++
	if t.count == 1 {
		t.first = line
	}
}

func (t lineCount) String() string {
	if t.count == 1 {
		return fmt.Sprintf("line %d", t.first)
	}
	return fmt.Sprintf("line %d and %d more", t.first, t.count-1)
}

// What the user is told about a file. Each message begins with the name of the file.
const (
	isZooKeeperLog        = " is the log of a ZooKeeper server; give a broker's server.log, controller.log or state-change.log"
	hasZooKeeperLines     = " was read without the lines that a ZooKeeper server has written into it"
	hasDroppedCauses      = ": Filebeat has kept only the first exception of each stack trace, so root causes may be missing"
	unreadableLinesFormat = "%s: %s may be about the controller, but can't be read as one line with a time, as in %s"
	missingLevelFormat    = "%s: there is no level in %s, so warnings and errors may be missing"
)

const lineExample = "[2026-12-17 03:12:00,123] INFO"

// report tells the user what was skipped or is uncertain, and adds the file to the Log if it has
// relevant lines. It is stricter about a file that the user named.
func (r *fileReader) report(named bool) {
	l := r.log
	if r.table != nil && looksLikeController(r.table.pending) { // a CSV row that never ended
		r.unreadable.add(r.line.number)
	}

	r.reportUnusable(named)
	r.reportOmissions()
	if r.relevantMessages > 0 {
		l.files = append(l.files, r.file)
	}

	// Free the maps that were needed only for reading.
	r.order.transitions = nil
	for _, i := range r.originIndexes {
		l.origins[i].spans = nil
		l.origins[i].brokerByHead = nil
	}
}

// reportUnusable explains why the file, or some of its lines, yielded nothing.
func (r *fileReader) reportUnusable(named bool) {
	l := r.log
	switch {
	case r.nonEmptyLines == 0:
		l.skip(r.name, "empty")
		if named {
			l.unreadReason = r.name + " is empty"
		}
	case r.timedMessages == 0 && r.isGCLog && r.unreadable.count == 0:
		l.skip(r.name, "of the garbage collector")
	case r.timedMessages == 0 && (named || r.unreadable.count > 0):
		l.addDoubt(Unreadable, r.name+" has no line with a time and a level, as in "+lineExample)
	case r.timedMessages == 0:
		l.skip(r.name, "no line with a time and a level")
	case r.zooKeeperLines.count == r.timedMessages:
		l.skip(r.name, "of a ZooKeeper server")
		if named {
			l.unreadReason = r.name + isZooKeeperLog
		}
	case r.unreadable.count > 0:
		l.addDoubt(Unreadable, fmt.Sprintf(unreadableLinesFormat, r.name, r.unreadable, lineExample))
	}
}

// reportOmissions says what may be missing from the lines that were read.
func (r *fileReader) reportOmissions() {
	l := r.log
	if r.zooKeeperWarned && r.zooKeeperLines.count < r.timedMessages {
		l.Notes = append(l.Notes, r.name+hasZooKeeperLines)
	}
	if r.causesDropped {
		l.Notes = append(l.Notes, r.name+hasDroppedCauses)
	}
	if doubt := r.truncation.describe(); doubt != "" {
		l.addDoubt(Unreadable, r.name+": "+doubt)
	}
	if r.withoutLevel.count > 0 {
		l.addDoubt(Unreadable, fmt.Sprintf(missingLevelFormat, r.name, r.withoutLevel))
	}
}

// reportDamage is like report, for a file whose remaining lines couldn't be read because of err.
func (r *fileReader) reportDamage(err error) {
	d := Doubt{Kind: Damaged, Text: fmt.Sprintf("%s can't be read from line %d on: %v", r.name, r.line.number+1, err)}

	// If the file is oldest first, nothing is missing up to the last line that was read.
	if r.order.descents == 0 || mostly(r.order.ascents, r.order.descents) {
		d.At = r.order.at
		d.file = r.file
	}
	r.log.doubts = append(r.log.doubts, d)

	if r.timedMessages > 0 {
		const named = false // the damage is explanation enough if the file yields nothing
		r.report(named)
	}
}

func (r *fileReader) reportTornLine() {
	text := r.name + ": the last line is cut off, so it is left out"
	r.log.doubts = append(r.log.doubts, Doubt{At: r.order.at, Kind: Torn, Text: text, file: r.file})
}

// doubtOnce adds a doubt, unless this file has already caused one with the same text.
func (r *fileReader) doubtOnce(kind DoubtKind, text string) {
	if !r.reportedDoubts[text] {
		r.reportedDoubts[text] = true
		r.log.addDoubt(kind, text)
	}
}
