package kafkalog

import (
	"regexp"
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
	inZooKeeperLayout bool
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
	timeStart := 0
	for i := 0; i < min(len(line), maxHeadBytes); i++ {
		insideWord := i > 0 && (isLetter(line[i-1]) || isDigit(line[i-1]))
		if insideWord {
			continue
		}

		if t, n := stampAt(line[i:]); n > 0 {
			e.setTime(t)
			timeStart = i
			i += n - 1
			continue
		}

		level, n := levelAt(line[i:])
		if n == 0 && !startsWithControllerPrefix(line[i:]) {
			continue
		}
		e.level = level
		e.hasLevel = n > 0
		e.inZooKeeperLayout = strings.Contains(line[:i], zooKeeperLayout)

		// The origin is whatever precedes the time or, if there is no time so far, the level.
		e.origin = line[:i]
		if e.time.isSet() {
			e.origin = line[:timeStart]
		}

		timeBeforeLevel := e.time
		rest := unquotedAfterLevel(line, e.origin, i, n)
		rest = e.consumeHead(rest)
		e.text = e.consumeTail(rest)
		if e.time != timeBeforeLevel { // Kafka's own time follows the level
			e.origin = line[:i]
		}
		return e
	}
	return entry{text: line}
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

// unquotedAfterLevel returns the part of line that follows the level. If that part is in a quoted
// field of CSV, JSON or logfmt, it returns only the rest of that field, unquoted.
func unquotedAfterLevel(line, origin string, levelStart, levelLen int) string {
	before := line[:levelStart]
	after := line[levelStart+levelLen:]
	backslashEscapes := strings.Contains(before, `":`) || strings.Contains(before, `="`)

	// The message may have a column of its own, as in INFO,"Starting up".
	message := strings.TrimLeft(after, "\",; \t")
	if strings.HasSuffix(line[:len(line)-len(message)], `"`) {
		return unquoteRest(message, backslashEscapes)
	}

	// Or Kafka's whole line may be one field.
	if endsWithOpenQuote(origin) {
		return unquoteRest(after, backslashEscapes)
	}
	return after
}

// endsWithOpenQuote reports whether a quote is opened just before Kafka's own line.
func endsWithOpenQuote(prefix string) bool {
	return strings.HasSuffix(strings.TrimSuffix(prefix, "["), `"`)
}

// unquoteRest unescapes the rest of a quoted field, up to the closing quote or the first escaped
// line break. Without backslashEscapes, a quote is escaped by doubling it, as in CSV.
func unquoteRest(s string, backslashEscapes bool) string {
	const escapedEquals = `\u003d` // as Gson and Docker write it
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		rest := s[i:]
		switch {
		case backslashEscapes && matchesShape(rest, `\n`):
			return b.String()
		case backslashEscapes && matchesShape(rest, escapedEquals):
			b.WriteByte('=')
			i += len(escapedEquals) - 1
		case backslashEscapes && matchesShape(rest, `\?`), !backslashEscapes && matchesShape(rest, `""`):
			i++
			b.WriteByte(s[i])
		case s[i] == '"':
			return b.String()
		default:
			b.WriteByte(s[i])
		}
	}
	return b.String()
}

const separators = " \t-:|,;>"

// consumeHead strips the fields between the level and the message: a time, a thread, a logger or a
// source location. It stores the time and the logger in e.
func (e *entry) consumeHead(s string) string {
	s = strings.TrimLeft(s, " ])")
	for {
		s = strings.TrimLeft(s, separators)
		if startsWithControllerPrefix(s) {
			return s
		}

		unbracketed := strings.TrimPrefix(s, "[")
		if t, n := stampAt(unbracketed); n > 0 {
			e.setTime(t)
			s = strings.TrimPrefix(unbracketed[n:], "]")
			continue
		}

		word, rest := firstWord(s)
		if word == "" || strings.HasPrefix(word, "[ZooKeeperClient") || strings.HasPrefix(word, "[KafkaApi-") {
			break
		}
		name := strings.Trim(word, "[]()<>:,")
		if isLogger(name) && !e.hasLogger {
			e.hasLogger = true
			e.logger = name
		} else if !isHeadField(word, name, rest) {
			break
		}
		s = rest
	}

	// Fields of an unknown shape may remain before a controller's message.
	if i := indexControllerPrefix(truncate(s, maxHeadBytes)); i > 0 {
		return s[i:]
	}
	return s
}

// isHeadField reports whether word belongs to the layout rather than to the message. The name is the
// word without its punctuation, and rest is the text after it.
func isHeadField(word, name, rest string) bool {
	// Some of Kafka's threads start their messages with their own name, as in "[SomeThread]: ".
	if name != "main" && (strings.HasSuffix(word, "]:") || strings.HasSuffix(word, "],")) {
		return false
	}

	bracketed := word[0] == '[' && word[len(word)-1] == ']'
	return name == "" ||
		isThread(name) ||
		(bracketed && !strings.ContainsAny(name, " =")) ||
		strings.Contains(name, ".scala:") ||
		(strings.HasPrefix(rest, " - ") && !isMessagePrefix(name))
}

// firstWord splits s after its first word. Text in brackets counts as one word. If s has only one
// word, it must be the message, so word is "".
func firstWord(s string) (word, rest string) {
	afterBracket := 0
	if strings.HasPrefix(s, "[") {
		afterBracket = strings.IndexByte(s, ']') + 1
		if strings.HasPrefix(s[afterBracket:], "[") {
			return s[:afterBracket], s[afterBracket:]
		}
	}

	n := strings.IndexAny(s[afterBracket:], " \t|")
	if n < 0 {
		return "", s
	}
	end := afterBracket + n
	return s[:end], s[end:]
}

// consumeTail strips the fields that follow the message: a logger, a thread, a level or a time. It
// stores the logger, level and time in e.
func (e *entry) consumeTail(s string) string {
	for {
		s = strings.TrimRight(s, " \t")
		if !e.time.isSet() {
			s = e.consumeTrailingTime(s)
		}

		end := strings.LastIndexAny(s, " \t") // where s ends once its last word is stripped
		if end < 0 {
			return s
		}
		word := s[end+1:]
		name := strings.Trim(word, "[]()")
		enclosed := word[0] == '(' || word[0] == '['
		mayBeLogger := enclosed || strings.HasPrefix(name, "kafka.") || strings.HasPrefix(name, "state.")
		level, isLevel := levels[name]

		switch {
		case isLevel && !e.hasLevel:
			e.level = level
			e.hasLevel = true
		case !e.hasLogger && mayBeLogger && isLogger(name):
			e.hasLogger = true
			e.loggerLast = true
			e.logger = name
		case enclosed && isThread(name), word == "[]", word[0] == '[' && endsWithLogger(s[:end]):
			// A thread or a logging context is stripped but not stored.
		case !e.hasLogger && indexKafkaLogger(s) >= 0:
			// The logger's name is truncated, or more columns follow it.
			e.hasLogger = true
			e.loggerLast = true
			end = indexKafkaLogger(s)
		default:
			return s
		}
		s = strings.TrimSuffix(s[:end], " -")
		s = strings.TrimSuffix(s, " |")
	}
}

const maxStampBytes = len("[2026-12-17T14:24:16.440412907+01:00]")

// consumeTrailingTime strips the timestamp at the end of s, if there is one, and stores it in e.
func (e *entry) consumeTrailingTime(s string) string {
	for i := max(0, len(s)-maxStampBytes); i < len(s); i++ {
		if t, n := stampAt(s[i:]); n > 0 && strings.Trim(s[i+n:], "])") == "" {
			e.time = t
			return strings.TrimRight(s[:i], " \t[(|")
		}
	}
	return s
}

var (
	// loggerName matches names such as state.change.logger, k.c.KafkaController and
	// KafkaController:70. A method or a line number may follow the name.
	loggerName = regexp.MustCompile(`^(?:(?:[a-z]+\.)+(?:logger|[A-Z][\w$]*)|logger|KafkaController|TopicDeletionManager|RequestSendThread)(?:[.:#@(][\w$.:()]*)?$`)
	// threadName matches names such as main, data-plane-kafka-request-handler-0 and Thread-3.
	threadName = regexp.MustCompile(`^(?:main|[\w/][^\s=,]*-[^\s=,]*(?:[tT]hread|handler|scheduler|hook)[^\s=,]*|[tT]hread-\d+)$`)
)

// isLogger reports whether name is a logger's. It decides the common cases without loggerName, which
// would take a fifth of a replay's time.
func isLogger(name string) bool {
	if isMessagePrefix(name) || strings.HasSuffix(name, "Exception") {
		return false
	}
	return name == "state.change.logger" || isClassName(name) || loggerName.MatchString(name)
}

// isThread reports whether name is a thread's. It decides the common cases without threadName.
func isThread(name string) bool {
	if name == "controller-event-thread" {
		return true
	}
	mayMatch := name == "main" || (strings.Contains(name, "-") && !isMessagePrefix(name))
	return mayMatch && threadName.MatchString(name)
}

func endsWithLogger(s string) bool {
	name, closed := strings.CutSuffix(s[strings.LastIndexByte(s, '(')+1:], ")")
	return closed && isLogger(name)
}

// isMessagePrefix reports whether a word in brackets starts a message, as "Log partition=t-0" does.
func isMessagePrefix(name string) bool { return strings.IndexByte(name, ' ') >= 0 }

// isClassName reports whether name is a lowercase package followed by a capitalized class, using
// only letters and dots, as in kafka.log.LogManager.
func isClassName(name string) bool {
	partStart := 0
	for i := range len(name) {
		inPackage := !isUpper(name[partStart])
		switch {
		case name[i] == '.' && i > partStart && inPackage:
			partStart = i + 1
		case !isLetter(name[i]), isUpper(name[i]) && inPackage:
			return false
		}
	}
	return partStart > 0 && partStart < len(name) && isUpper(name[partStart])
}

func isLetter(b byte) bool { return (b >= 'a' && b <= 'z') || isUpper(b) }
func isUpper(b byte) bool  { return b >= 'A' && b <= 'Z' }
