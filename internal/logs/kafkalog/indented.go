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

// add takes a line up to the end of the value, and returns the rest.
func (j *openJSON) add(line string) (rest string) {
	end, inString := len(line), false
	for i := 0; i < end; i++ {
		switch b := line[i]; {
		case b == '\\':
			i++
		case b == '"':
			inString = !inString
		case inString:
		case b == '{' || b == '[':
			j.depth++
		case b == '}' || b == ']':
			if j.depth--; j.depth == 0 {
				end = i + 1
			}
		}
	}
	j.text.WriteString(line[:end] + "\n")
	return line[end:]
}

// opensObject knows the first line of an indented object.
func opensObject(line string) bool { return strings.TrimLeft(line, "[, ") == "{" }

// beginJSON takes a line of JSON that has no whole message.
func (r *fileReader) beginJSON(line string) error {
	if r.openJSON.add(line); r.openJSON.depth > 0 {
		return nil
	}
	r.openJSON = openJSON{}
	return r.add(entry{text: line})
}

// continueJSON takes a line that is a part of the open value. One that stands on its own ends that value.
func (r *fileReader) continueJSON(line string) (taken bool, err error) {
	if line[0] != '"' {
		if objects, _ := parseJSON(line); objects != nil || !strings.HasPrefix(line, `["`) && parsePattern(line).time.wall != 0 {
			return false, r.endJSON()
		}
	}
	rest := r.openJSON.add(line)
	if r.openJSON.text.Len() > maxLineBytes {
		r.doubtOnce(Unreadable, fmt.Sprintf("%s has a JSON object of more than %d MB: give one record per line, as jq -c prints them", r.name, maxLineBytes>>20))
	} else if r.openJSON.depth > 0 {
		return true, nil
	}
	if err = r.endJSON(); opensObject(rest) {
		r.openJSON.add("{")
	}
	return true, err
}

// endJSON reads the open value, whole or not.
func (r *fileReader) endJSON() error {
	text := r.openJSON.text.String()
	r.openJSON = openJSON{}
	if objects, _ := parseJSON(text); objects != nil {
		return r.addObjects(text, objects)
	}
	first, members, _ := strings.Cut(text, "\n")
	err := r.add(entry{text: first})
	for line := range strings.Lines(members) { // a member may hold a whole line of Kafka's
		err = cmp.Or(err, r.add(parsePattern(strings.TrimSpace(line))))
	}
	return err
}
