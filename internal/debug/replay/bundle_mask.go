package replay

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/query"
	"kstate/internal/util/text"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A mask filters the contents of a bundle. It removes secrets, and on request it also replaces host
// and topic names with aliases such as "host1" and "topic2". It doesn't search text for names.
// Instead, it decodes and re-encodes the data, and discards anything that it can't decode.
//
// Most methods are named after a kind of value, and return it as it should appear in the bundle.
type mask struct {
	hosts     aliases // also used for racks
	listeners aliases
	topics    aliases

	// A tree, before and after masking. Most of its znodes appear in the history too, and masking
	// their data again would take much longer than looking it up. Both are nil until then.
	original, masked *znodes.Tree
}

// aliases maps real names to their aliases. A nil map leaves all names unchanged.
type aliases map[string]string

// newMask returns a mask that replaces the given kinds of names, which may be "hosts" and "topics".
func newMask(kinds []string) *mask {
	m := &mask{}
	if slices.Contains(kinds, "hosts") {
		m.hosts = aliases{}
		m.listeners = aliases{}
	}
	if slices.Contains(kinds, "topics") {
		m.topics = aliases{}
	}
	return m
}

// masksNames reports whether m replaces any kind of name, as opposed to just removing secrets.
func (m *mask) masksNames() bool { return m.hosts != nil || m.topics != nil }

// aliasFor returns the alias for name. A new name is assigned the prefix plus the next number.
// Kafka's internal topics keep their names.
func (a aliases) aliasFor(prefix, name string) string {
	if a == nil || name == "" || name == "__consumer_offsets" || name == "__transaction_state" {
		return name
	}

	if a[name] == "" {
		a[name] = prefix + strconv.Itoa(len(a)+1)
	}
	return a[name]
}

func (m *mask) topic(name string) string { return m.topics.aliasFor("topic", name) }

// listener returns the alias for a listener name, because a custom name may identify a site.
// Standard protocol names such as SASL_SSL are returned unchanged.
func (m *mask) listener(name string) string {
	if protocol := strings.TrimPrefix(name, "SASL_"); protocol == "PLAINTEXT" || protocol == "SSL" {
		return name
	}
	return m.listeners.aliasFor("LISTENER", name)
}

// line converts e to a line of a bundle's history. If names are masked, free text is removed. The
// result has no record if nothing remains to be shown.
func (m *mask) line(e *Entry) bundleLine {
	line := bundleLine{Line: *lineOf(e)}
	record := query.Record{Record: &e.Record}

	// A bundle distinguishes more types than a printed line, so that playback can restore them.
	if _, ok := e.Step.(*model.End); ok {
		line.Type = "end"
	} else if _, ok := e.Input.(*model.Remarked); ok {
		line.Type = "remark"
	}
	if author, isWrite := defaultAuthorOfWrite(record); isWrite {
		line.Type = "write"
		line.Who = cmp.Or(line.Who, author)
		line.Paths = m.paths(record.Paths())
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
	switch {
	case r.ChangesZnodes():
		return "somebody", true
	case r.Writes() && r.Result != nil && !r.Bad():
		return "the controller", true
	}
	return "", false
}

// removeFreeText rebuilds the line's text from parts that can be masked or contain no names. If the
// line's type has no such parts, it removes the record.
func (m *mask) removeFreeText(line *bundleLine, record query.Record) {
	switch line.Type {
	case "write":
		const maxListedPaths = 3
		line.What = "changed " + text.FirstOf(line.Paths, maxListedPaths, ", ")
	case "transition":
		topic := record.Parts().Topic
		line.Subject = m.topic(topic) + line.Subject[len(topic):]
		line.Reason = ""
		line.What = line.Subject + " " + line.From + " -> " + line.To
	case "event", "end":
		// Keep the event's name, and cut off its arguments.
		if i := strings.IndexAny(line.What, "(:"); i >= 0 {
			line.What = line.What[:i]
		}
	case "doubt":
		line.What = "part of this recording is damaged or missing"
	default:
		line.removeRecord()
	}
}

// removeRecord clears the record in l, except for its time.
func (l *bundleLine) removeRecord() { l.Line = Line{At: l.At} }
