package kafkalog

import (
	"bytes"
	"strings"
)

// A question about one topic has no use for nearly all lines of a large log.

// keptAnyway is how many lines are kept whatever Options.About says. They show whether a log tells of a
// controller at all, and in which order it is.
const keptAnyway = 1000

// narrows tells whether lines without Options.About may be left out. In a file without order, all lines
// are needed to find out whether that does harm.
func (r *fileReader) narrows() bool {
	return r.log.opt.About != "" && r.kept >= keptAnyway && !r.order.jumbled()
}

// lastLine is the beginning and the end of the last line that was parsed.
type lastLine struct {
	second string // up to the milliseconds; empty if the layout is another
	milli  int64
	logger string // with which it has ended, if it has
}

const withMillis = "0000-00-00?00:00:00?000"

func (r *fileReader) lastLineOf(line string, e *entry) lastLine {
	if !e.leveled || e.time.wall == 0 || e.time.coarse || !fits(line[len(e.origin):], withMillis) {
		return lastLine{}
	}
	last := lastLine{second: line[:len(e.origin)+len(withMillis)-3], milli: e.time.wall % second}
	if e.ended {
		last.logger = line[strings.LastIndexByte(line, ' ')+1:]
	} else if r.ends.loggerLast {
		return lastLine{}
	}
	return last
}

// skims passes over a line without parsing it, if that would show nothing new: it is one whole line, of
// the same origin and second as the last one, and not earlier.
func (r *fileReader) skims(line []byte) bool {
	n := len(r.last.second)
	if n == 0 || len(line) < n+3 || string(line[:n]) != r.last.second || !r.narrows() || r.lines.Unended {
		return false
	}
	if end := len(line) - len(r.last.logger); end < 0 || string(line[end:]) != r.last.logger || line[len(line)-1] == '>' { // see isCut
		return false
	}
	milli, length := digits(string(line[n : n+3]))
	rest := bytes.TrimLeft(line[n+3:], "] ")
	if length < 3 || int64(milli) < r.last.milli || !beginsWithLevel(rest) || bytes.Contains(rest, r.about) || bytes.Contains(rest, line[:n]) {
		return false
	}
	r.order.take(r.order.at+int64(milli)-r.last.milli, "")
	r.last.milli = int64(milli)
	return true
}

// beginsWithLevel knows the levels that have many lines.
func beginsWithLevel(s []byte) bool {
	return bytes.HasPrefix(s, []byte("TRACE ")) || bytes.HasPrefix(s, []byte("DEBUG ")) || bytes.HasPrefix(s, []byte("INFO "))
}
