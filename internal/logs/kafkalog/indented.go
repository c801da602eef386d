package kafkalog

import (
	"cmp"
	"fmt"
	"strings"
)

// An openJSON accumulates a JSON value that spans several lines. Each element of a pretty-printed
// array is treated as a separate value.
type openJSON struct {
	text  strings.Builder
	depth int // number of unclosed brackets; 0 if no value is in progress
}

// add appends line up to the end of the value, and returns the rest of the line.
func (j *openJSON) add(line string) (rest string) {
	end := len(line)
	inString := false
	for i := 0; i < end; i++ {
		switch b := line[i]; {
		case b == '\\':
			i++
		case b == '"':
			inString = !inString
		case inString:
			// Brackets in a string don't count.
		case b == '{' || b == '[':
			j.depth++
		case b == '}' || b == ']':
			j.depth--
			if j.depth == 0 {
				end = i + 1
			}
		}
	}

	j.text.WriteString(line[:end] + "\n")
	return line[end:]
}

// opensObject reports whether line starts a pretty-printed object, as "{", "[{" and ", {" do.
func opensObject(line string) bool { return strings.TrimLeft(line, "[, ") == "{" }

// beginJSON starts a value with a line of JSON in which parseJSON found no record. If the value also
// ends on that line, the line is treated as plain text.
func (r *fileReader) beginJSON(line string) error {
	r.openJSON.add(line)
	if r.openJSON.depth > 0 {
		return nil
	}
	r.openJSON = openJSON{}
	return r.addEntry(entry{text: line})
}

// continueJSON adds a line to the open value and reports whether it did. A line that is a record of
// its own ends the value instead, and is left to the caller.
func (r *fileReader) continueJSON(line string) (consumed bool, err error) {
	if isSeparateRecord(line) {
		return false, r.endJSON()
	}

	rest := r.openJSON.add(line)
	if r.openJSON.text.Len() > maxLineBytes {
		r.doubtOnce(Unreadable, fmt.Sprintf("%s has a JSON object of more than %d MB: give one record per line, as jq -c prints them", r.name, maxLineBytes>>20))
	} else if r.openJSON.depth > 0 {
		return true, nil
	}

	// The value has ended or is too large. The next may start on the same line, as in "}, {".
	err = r.endJSON()
	if opensObject(rest) {
		r.openJSON.add("{")
	}
	return true, err
}

// isSeparateRecord reports whether a non-empty line is a log record by itself, rather than part of a
// pretty-printed value.
func isSeparateRecord(line string) bool {
	if line[0] == '"' {
		return false
	}
	if objects, _ := parseJSON(line); objects != nil {
		return true
	}
	return !strings.HasPrefix(line, `["`) && isTimedLine(line)
}

// endJSON closes the open value, whether it is complete or not, and adds its entries.
func (r *fileReader) endJSON() error {
	text := r.openJSON.text.String()
	r.openJSON = openJSON{}
	if objects, _ := parseJSON(text); objects != nil {
		return r.addObjects(text, objects)
	}

	// Even if the value has no record, one of its members may hold a whole line of Kafka's.
	first, members, _ := strings.Cut(text, "\n")
	firstErr := r.addEntry(entry{text: first})
	for line := range strings.Lines(members) {
		err := r.addEntry(parsePattern(strings.TrimSpace(line)))
		firstErr = cmp.Or(firstErr, err)
	}
	return firstErr
}
