package kafkalog

import (
	"strings"

	"kstate/model"
)

// This file parses the output of a log4j PatternLayout without knowing its pattern. The parser scans
// a line for timestamps until it reaches the level. It then strips the layout's remaining fields
// from both ends of the rest, recognizing each by its shape. What is left is the message:
//
//	kafka-0 | [2026-12-17 14:24:16,440] INFO [main] Starting up (kafka.server.KafkaServer)
//	origin     time                    level head   message     tail

// An entry holds the parts of a parsed log line, regardless of its layout. Any part may be missing.
type entry struct {
	time      stamp
	outerTime stamp  // the timestamp added by a container or log collector
	origin    string // the line's prefix, which names the pod, host or file that it came from

	level    model.Level
	hasLevel bool

	logger     string // the logger name, unless it was truncated
	hasLogger  bool   // the layout included a logger name, even a truncated one
	loggerLast bool   // the logger name followed the message, so the message is complete

	text      string    // the message
	exception exception // set if the stack trace was in the same record

	bare              bool // the message came from a field of its own, with no log4j layout
	inZooKeeperLayout bool // the line has the layout of a ZooKeeper server
}

var levels = map[string]model.Level{
	"TRACE":   model.Trace,
	"DEBUG":   model.Debug,
	"INFO":    model.Info,
	"WARN":    model.Warn,
	"WARNING": model.Warn,
	"ERROR":   model.Error,
	"FATAL":   model.Error,
}

// maxHeadBytes is how far into a line its message may begin.
const maxHeadBytes = 1000

// truncate returns at most the first n bytes of s.
func truncate(s string, n int) string { return s[:min(len(s), n)] }

// parsePattern parses a line that a PatternLayout has written. A line that has neither a level nor
// one of the controllerPrefixes continues an earlier message, as a stack trace does. All of such a
// line becomes the entry's text.
func parsePattern(line string) entry {
	var e entry
	pos, found := e.scanToLevel(line)
	if !found {
		return entry{text: line}
	}
	beforeLevel := line[:pos.levelStart]
	e.inZooKeeperLayout = strings.Contains(beforeLevel, zooKeeperLayout)

	// The origin is whatever precedes the time or, if there is no time so far, the level.
	e.origin = beforeLevel
	if e.time.isSet() {
		e.origin = line[:pos.timeStart]
	}

	timeBeforeLevel := e.time
	rest := unquotedAfterLevel(line, e.origin, pos.levelStart, pos.levelLen)
	rest = e.consumeHead(rest)
	e.text = e.consumeTail(rest)
	if e.time != timeBeforeLevel { // Kafka's own time follows the level
		e.origin = beforeLevel
	}
	return e
}

// linePositions locates the level in a line, and the last time before it.
type linePositions struct{ timeStart, levelStart, levelLen int }

// scanToLevel searches the start of line for the level, and stores it and the times before it in e.
// A layout may have no level, so the start of a controller's message counts as a level of length 0.
func (e *entry) scanToLevel(line string) (pos linePositions, found bool) {
	for i := 0; i < min(len(line), maxHeadBytes); i++ {
		insideWord := i > 0 && (isLetter(line[i-1]) || isDigit(line[i-1]))
		if insideWord {
			continue
		}

		if t, n := stampAt(line[i:]); n > 0 {
			e.setTime(t)
			pos.timeStart = i
			i += n - 1
			continue
		}

		if level, n := levelAt(line[i:]); n > 0 || startsWithControllerPrefix(line[i:]) {
			e.level = level
			e.hasLevel = n > 0
			pos.levelStart = i
			pos.levelLen = n
			return pos, true
		}
	}
	return pos, false
}

// isTimedLine reports whether text parses as a log line with a timestamp.
func isTimedLine(text string) bool {
	e := parsePattern(text)
	return e.time.isSet()
}

// levelAt parses the level at the start of s and returns its length, which is 0 if there is none.
func levelAt(s string) (level model.Level, n int) {
	name := upperWordAt(s, " \t]):|,;>\"")
	if len(name) < len("INFO") {
		return level, 0
	}
	level, ok := levels[name]
	if !ok {
		return level, 0
	}
	return level, len(name)
}

// setTime replaces the entry's time. Of several times in a line, the last is Kafka's own. The others
// were added by containers or collectors, and are useful only if they have a zone.
func (e *entry) setTime(t stamp) {
	if e.time.hasZone() {
		e.outerTime = e.time
	}
	e.time = t
}
