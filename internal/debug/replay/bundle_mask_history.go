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

// maskEntry converts e to a line of a bundle's history. The result has no record if nothing remains
// to be shown.
func (m *masker) maskEntry(e *Entry) bundleLine {
	record := query.Record{Record: &e.Record}
	line := bundleLine{Line: *lineOf(e)}

	// A bundle distinguishes more types than a printed line, so that playback can restore them.
	author, isWrite := defaultAuthorOfWrite(record)
	_, endsEvent := e.Step.(*model.End)
	_, isRemark := e.Input.(*model.Remarked)
	switch {
	case isWrite:
		line.Type = "write"
		line.Who = cmp.Or(line.Who, author)
		line.Paths = m.maskPaths(record.Paths())
	case endsEvent:
		line.Type = "end"
	case isRemark:
		line.Type = "remark"
	}

	wroteOnlyOmittedZnodes := line.Type == "write" && line.Paths == nil
	if wroteOnlyOmittedZnodes {
		line.removeRecord()
	} else if m.masksNames() {
		m.removeFreeText(&line, record)
	}
	return line
}

// defaultAuthorOfWrite reports whether r is an observed change to znodes or a successful write by
// the recorded controller. If so, it returns the author to show if r doesn't name one.
func defaultAuthorOfWrite(r query.Record) (author string, isWrite bool) {
	if r.ChangesZnodes() {
		return "somebody", true
	}

	controllerWriteSucceeded := r.Writes() && r.Result != nil && !r.Bad()
	if controllerWriteSucceeded {
		return "the controller", true
	}
	return "", false
}

// removeFreeText rebuilds the line's description from parts that can be masked or contain no names.
// If the line's type has no such parts, it removes the record. Some results:
//
//	changed /brokers/topics/topic1, /config/topics/topic1
//	topic1-0 OnlinePartition -> OfflinePartition
//	begin ControlledShutdown
func (m *masker) removeFreeText(line *bundleLine, record query.Record) {
	switch line.Type {
	case "write":
		const maxListedPaths = 3
		line.What = "changed " + text.FirstOf(line.Paths, maxListedPaths, ", ")
	case "transition":
		// The subject begins with the topic, as in "orders-0" for a partition or "orders-0@3" for a replica.
		topic := record.Parts().Topic
		line.Subject = m.maskTopic(topic) + line.Subject[len(topic):]
		line.Reason = ""
		line.What = line.Subject + " " + line.From + " -> " + line.To
	case "event", "end":
		// Keep the event's name, and cut off its arguments or error.
		if i := strings.IndexAny(line.What, "(:"); i >= 0 {
			line.What = line.What[:i]
		}
	case "doubt": // a warning about the recording itself
		line.What = "part of this recording is damaged or missing"
	default:
		line.removeRecord()
	}
}
