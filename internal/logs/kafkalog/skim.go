package kafkalog

import (
	"bytes"
	"strings"

	"kstate/model"
)

// A question about one topic needs very few lines of a large log. So if Options.About is set, the
// reader skims: it skips a line without parsing it, if a comparison with the last parsed line shows
// that it is complete, has the same origin and second, and is irrelevant.

// minKeptLines is how many of a file's lines are kept regardless of Options.About. They show whether
// the log is about a controller at all, and in which order it is.
const minKeptLines = 1000

// mayFilter reports whether lines that lack Options.About may be dropped. In an unsorted file, all
// lines are needed to find out whether the missing order does harm.
func (r *fileReader) mayFilter() bool {
	return r.log.opt.About != "" && r.relevantMessages >= minKeptLines && !r.order.unsorted()
}

// A skimTemplate holds the parts of the most recently parsed line with which later lines are
// compared. The zero value disables skimming.
//
//	[2026-12-17 14:24:16,440] INFO Starting up (kafka.server.KafkaServer)
//	|------ prefix -----|milli                 |-------- logger --------|
type skimTemplate struct {
	prefix string
	milli  int64
	logger string // "" if the layout doesn't end with the logger name

	aboutNeedle  needle // finds Options.About
	startNeedle  needle // finds a broker's start, which shows the zone of all other lines
	prefixNeedle needle // finds a second copy of prefix, which shows that two lines were joined
}

const (
	skimmableTime = "0000-00-00?00:00:00?000" // the only shape of timestamp that skimming supports
	milliLen      = 3
)

// newSkimTemplate returns the template for a line that was parsed into e, or the zero value if the
// following lines can't be skimmed.
func (r *fileReader) newSkimTemplate(line string, e *entry) skimTemplate {
	if r.log.opt.About == "" {
		return skimTemplate{}
	}
	isRoutine := e.hasLevel && e.level < model.Warn
	hasMillis := e.time.isSet() && !e.time.coarse && matchesShape(line[len(e.origin):], skimmableTime)
	lacksLogger := r.truncation.loggerLast && !e.loggerLast
	if !isRoutine || !hasMillis || lacksLogger {
		return skimTemplate{}
	}

	milliStart := len(e.origin) + len(skimmableTime) - milliLen
	prefix, rest := line[:milliStart], line[milliStart:]
	t := skimTemplate{
		prefix:       prefix,
		milli:        e.time.wall % second,
		aboutNeedle:  needleFor(r.log.opt.About, rest),
		startNeedle:  needleFor(startTimePrefix, rest),
		prefixNeedle: needleFor(prefix, rest),
	}
	if e.loggerLast {
		t.logger = line[strings.LastIndexByte(line, ' ')+1:]
	}
	return t
}

// trySkim reports whether line can be skipped without parsing it. If so, it records the line's time.
func (r *fileReader) trySkim(line []byte) bool {
	t := &r.skim
	milliStart := len(t.prefix)
	milliEnd := milliStart + milliLen
	if t.prefix == "" || len(line) < milliEnd || string(line[:milliStart]) != t.prefix || !r.mayFilter() {
		return false
	}

	// A line that may be cut off has to reach the truncationDetector.
	loggerStart := len(line) - len(t.logger)
	if loggerStart < 0 || string(line[loggerStart:]) != t.logger || line[len(line)-1] == '>' {
		return false
	}

	milli, digits := leadingNumber(string(line[milliStart:milliEnd]))
	elapsed := int64(milli) - t.milli
	if digits < milliLen || elapsed < 0 {
		return false
	}

	rest := bytes.TrimLeft(line[milliEnd:], "] ")
	if !hasRoutineLevel(rest) || t.aboutNeedle.in(rest) || t.startNeedle.in(rest) || t.prefixNeedle.in(rest) {
		return false
	}

	r.order.observe(r.order.at+elapsed, "")
	t.milli = int64(milli)
	return true
}

// hasRoutineLevel reports whether s starts with a level below WARN.
func hasRoutineLevel(s []byte) bool {
	return bytes.HasPrefix(s, []byte("TRACE ")) || bytes.HasPrefix(s, []byte("DEBUG ")) || bytes.HasPrefix(s, []byte("INFO "))
}

// A needle is a search string that is located by scanning for its rarest byte. bytes.Contains is
// slower because it scans for the first byte, which usually occurs many times in a log line.
type needle struct {
	text string
	rare int // index of the rarest byte in text
}

// needleFor returns a needle for text, which must not be empty. It finds the rarest byte by counting
// in a sample of the lines that will be searched.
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

// in reports whether line contains the needle's text.
func (n needle) in(line []byte) bool {
	for len(line) >= len(n.text) {
		// Searching from n.rare on makes the result the index at which the text would start.
		start := bytes.IndexByte(line[n.rare:], n.text[n.rare])
		end := start + len(n.text)
		if start < 0 || end > len(line) {
			break
		}
		if string(line[start:end]) == n.text {
			return true
		}
		line = line[start+1:]
	}
	return false
}
