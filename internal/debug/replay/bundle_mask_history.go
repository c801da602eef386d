package replay

import (
	"cmp"
	"strings"

	"kstate/internal/query"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file turns the entries of a recording into the lines of a bundle's history file. A line's
// description (Line.What) is free text. So if names are to be masked, it is rebuilt from safe parts.

// maskEntry converts e to a line of a bundle's history. If nothing of e can be shared, the line has
// only the time.
func (m *masker) maskEntry(e *Entry) bundleLine {
	line := bundleLine{Line: *lineOf(e)}

	// A bundle distinguishes more types than a printed line, so that playback can restore them.
	record := query.Record{Record: &e.Record}
	_, endsEvent := e.Step.(*model.End)
	_, isRemark := e.Input.(*model.Remarked)
	switch {
	case record.ChangesZnodes() || isSuccessfulControllerWrite(record):
		line.Type = lineTypeWrite
		line.Who = cmp.Or(line.Who, defaultAuthorOfWrite(record))
		line.Paths = m.maskPaths(record.Paths())
	case endsEvent:
		line.Type = lineTypeEnd
	case isRemark:
		line.Type = lineTypeRemark
	}

	if line.Type == lineTypeWrite && len(line.Paths) == 0 {
		return lineWithoutEntry(line.At) // The bundle omits all the znodes that were written.
	}
	if m.masksNames() {
		return m.withoutFreeText(line, record.Parts().Topic)
	}
	return line
}

func lineWithoutEntry(at int64) bundleLine { return bundleLine{Line: Line{At: at}} }

// isSuccessfulControllerWrite reports whether r is a write by the recorded controller that has
// returned without an error.
func isSuccessfulControllerWrite(r query.Record) bool {
	return r.Writes() && r.Result != nil && !r.Bad()
}

// defaultAuthorOfWrite returns the author to show for a write that doesn't name one.
func defaultAuthorOfWrite(write query.Record) string {
	if write.ChangesZnodes() { // The change was only observed in ZooKeeper.
		return "somebody"
	}
	return "the controller"
}

// withoutFreeText returns line with a description made only of parts that are masked or contain no
// names. If its type has no such parts, only the time remains. The topic is the one that the line is
// about, if any. Some descriptions:
//
//	changed /brokers/topics/topic1, /config/topics/topic1
//	topic1-0 OnlinePartition -> OfflinePartition
//	begin ControlledShutdown
func (m *masker) withoutFreeText(line bundleLine, topic string) bundleLine {
	switch line.Type {
	case lineTypeWrite:
		const maxListedPaths = 3
		line.What = "changed " + text.FirstOf(line.Paths, maxListedPaths, ", ")
	case lineTypeTransition:
		suffix := strings.TrimPrefix(line.Subject, topic) // "-0" for a partition, or "-0@3" for a replica
		line.Subject = m.maskTopic(topic) + suffix
		line.Reason = ""
		line.What = line.Subject + " " + line.From + " -> " + line.To
	case lineTypeEvent, lineTypeEnd:
		line.What = withoutEventDetails(line.What)
	case lineTypeWarning:
		line.What = "part of this recording is damaged or missing"
	default:
		return lineWithoutEntry(line.At)
	}
	return line
}

// withoutEventDetails cuts the arguments or the error off the description of an event. For example,
// "begin ControlledShutdown(2)" becomes "begin ControlledShutdown".
func withoutEventDetails(description string) string {
	if i := strings.IndexAny(description, "(:"); i >= 0 {
		return description[:i]
	}
	return description
}
