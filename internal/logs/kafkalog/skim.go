package kafkalog

import (
	"bytes"
	"strings"

	"kstate/model"
)

// A question about one topic has no use for nearly all lines of a large log.

// minKeptLines is how many lines are kept whatever Options.About says. They show whether a log tells of a
// controller at all, and in which order it is.
const minKeptLines = 1000

// mayFilter tells whether lines without Options.About may be left out. In a file without order, all lines
// are needed to find out whether that does harm.
func (r *fileReader) mayFilter() bool {
	return r.log.opt.About != "" && r.kept >= minKeptLines && !r.order.unsorted()
}

// A skimTemplate holds the prefix and suffix of the most recently parsed line, so that similar lines
// can be skipped without parsing.
type skimTemplate struct {
	prefix string // the prefix before the milliseconds; empty for unsupported layouts
	milli  int64
	logger string // the trailing logger name, if any

	// aboutNeedle searches for Options.About. again searches for a second copy of the line's prefix,
	// which indicates that two lines were joined.
	aboutNeedle, prefixNeedle needle
}

const withMillis = "0000-00-00?00:00:00?000"

func (r *fileReader) newSkimTemplate(line string, e *entry) skimTemplate {
	if r.log.opt.About == "" || !e.hasLevel || e.level >= model.Warn || e.time.wall == 0 || e.time.coarse || !matchesShape(line[len(e.origin):], withMillis) {
		return skimTemplate{}
	}
	last := skimTemplate{prefix: line[:len(e.origin)+len(withMillis)-3], milli: e.time.wall % second}
	last.aboutNeedle, last.prefixNeedle = needleFor(r.log.opt.About, line[len(last.prefix):]), needleFor(last.prefix, line[len(last.prefix):])
	if e.loggerLast {
		last.logger = line[strings.LastIndexByte(line, ' ')+1:]
	} else if r.truncation.loggerLast {
		return skimTemplate{}
	}
	return last
}

// trySkim passes over a line without parsing it, if that would show nothing new: it is one whole line, of
// the same origin and second as the last one, and not earlier.
func (r *fileReader) trySkim(line []byte) bool {
	n := len(r.skim.prefix)
	if n == 0 || len(line) < n+3 || string(line[:n]) != r.skim.prefix || !r.mayFilter() {
		return false
	}
	if end := len(line) - len(r.skim.logger); end < 0 || string(line[end:]) != r.skim.logger || line[len(line)-1] == '>' { // see checkMessage
		return false
	}
	milli, length := leadingNumber(string(line[n : n+3]))
	rest := bytes.TrimLeft(line[n+3:], "] ")
	if length < 3 || int64(milli) < r.skim.milli || !beginsWithLevel(rest) || r.skim.aboutNeedle.in(rest) || r.skim.prefixNeedle.in(rest) {
		return false
	}
	r.order.observe(r.order.at+int64(milli)-r.skim.milli, "")
	r.skim.milli = int64(milli)
	return true
}

// A needle is a search string that is located by scanning for its rarest byte. bytes.Contains is
// slower because it scans for the first byte, which usually occurs many times in a log line.
type needle struct {
	text string
	rare int // index of the rarest byte in text
}

// needleFor takes a sample of the lines that will be searched. text is not empty.
func needleFor(text, sample string) needle {
	var counts [256]int32
	for i := range min(len(sample), maxHeadBytes) {
		counts[sample[i]]++
	}
	n := needle{text: text}
	for i := range len(text) {
		if counts[text[i]] < counts[text[n.rare]] {
			n.rare = i
		}
	}
	return n
}

func (n needle) in(line []byte) bool {
	for len(line) >= len(n.text) {
		i := bytes.IndexByte(line[n.rare:], n.text[n.rare])
		if i < 0 || i+len(n.text) > len(line) {
			break
		}
		if string(line[i:i+len(n.text)]) == n.text {
			return true
		}
		line = line[i+1:]
	}
	return false
}

// beginsWithLevel knows the levels that have many lines.
func beginsWithLevel(s []byte) bool {
	return bytes.HasPrefix(s, []byte("TRACE ")) || bytes.HasPrefix(s, []byte("DEBUG ")) || bytes.HasPrefix(s, []byte("INFO "))
}
