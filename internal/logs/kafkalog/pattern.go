package kafkalog

import (
	"regexp"
	"strings"

	"kstate/model"
)

// An entry holds the parts of a parsed log line, regardless of its layout. Any part may be missing.
type entry struct {
	time       stamp
	outer      stamp // the timestamp added by a container or log collector
	level      model.Level
	hasLevel   bool
	hasLogger  bool   // a logger name was found
	logger     string // the logger name, unless it was truncated
	loggerLast bool   // the logger name followed the message, so the message is complete
	bare       bool   // the message came from a field of its own, with no log4j layout
	origin     string // the pod, host or file that the line came from
	text       string
	exception  exception // set if the stack trace was in the same record

	inZooKeeperLayout bool
}

var levels = map[string]model.Level{"TRACE": model.Trace, "DEBUG": model.Debug, "INFO": model.Info,
	"WARN": model.Warn, "WARNING": model.Warn, "ERROR": model.Error, "FATAL": model.Error}

// maxHeadBytes is how far into a line its message may begin.
const maxHeadBytes = 1000

func isLetter(b byte) bool { return b >= 'a' && b <= 'z' || isUpper(b) }
func isUpper(b byte) bool  { return b >= 'A' && b <= 'Z' }

// controllerPrefixes begin the messages that tell of a controller's work.
var controllerPrefixes = []string{"[Controller id=", "[Broker id=", "[Topic Deletion Manager ", "[Partition ", "[Controller "}

func hasControllerPrefix(s string) bool {
	for _, name := range controllerPrefixes {
		if strings.HasPrefix(s, name) {
			return true
		}
	}
	return false
}

// indexControllerPrefix is the place of the first speaker, or -1.
func indexControllerPrefix(s string) int {
	for i := 0; ; i++ {
		n := strings.IndexByte(s[i:], '[')
		if n < 0 {
			return -1
		}
		if i += n; hasControllerPrefix(s[i:]) {
			return i
		}
	}
}

// levelAt reads the level at the beginning of s. n is 0 if there is none.
func levelAt(s string) (level model.Level, n int) {
	for n < len(s) && isUpper(s[n]) {
		n++
	}
	if n < len("INFO") || n < len(s) && !strings.ContainsRune(" \t]):|,;>\"", rune(s[n])) {
		return level, 0
	}
	level, ok := levels[s[:n]]
	if !ok {
		return level, 0
	}
	return level, n
}

// parsePattern reads a line that a PatternLayout has written. Without a level or a speaker, the line
// is the rest of another, such as a stack trace, and all of it is the text.
func parsePattern(line string) entry {
	e, begins := entry{}, 0
	for i := 0; i < min(len(line), maxHeadBytes); i++ {
		if i > 0 && (isLetter(line[i-1]) || isDigit(line[i-1])) {
			continue
		}
		if t, n := stampAt(line[i:]); n > 0 {
			e.setTime(t)
			begins, i = i, i+n-1
			continue
		}
		level, n := levelAt(line[i:])
		if n == 0 && !hasControllerPrefix(line[i:]) {
			continue
		}
		e.level, e.hasLevel = level, n > 0
		e.inZooKeeperLayout = strings.Contains(line[:i], zooKeeperLayout)
		before := e.time
		rest := line[i+n:]
		if e.time.wall == 0 {
			begins = i
		}
		backslashes := strings.Contains(line[:i], `":`) || strings.Contains(line[:i], `="`)
		if field := line[:len(line)-len(strings.TrimLeft(rest, "\",; \t"))]; strings.HasSuffix(field, `"`) { // the message has a column of its own
			rest = unquoteRest(line[len(field):], backslashes)
		} else if endsWithOpenQuote(line[:begins]) {
			rest = unquoteRest(rest, backslashes)
		}
		if e.text = e.consumeTail(e.consumeHead(rest)); e.time != before {
			begins = i
		}
		e.origin = line[:begins]
		return e
	}
	return entry{text: line}
}

// setTime lets the last of several times count: the others were put before the line.
func (e *entry) setTime(t stamp) {
	if e.time.hasZone() {
		e.outer = e.time
	}
	e.time = t
}

// endsWithOpenQuote reports whether a quote has been opened just before Kafka's own line.
func endsWithOpenQuote(prefix string) bool {
	return strings.HasSuffix(strings.TrimSuffix(prefix, "["), `"`)
}

// unquoteRest is the rest of a field in quotes: of CSV, or with backslashes.
func unquoteRest(s string, backslashes bool) string {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		switch rest := s[i:]; {
		case backslashes && matchesShape(rest, `\n`):
			return b.String()
		case backslashes && matchesShape(rest, `\u003d`): // Gson and Docker write = that way
			b.WriteByte('=')
			i += len(`\u003d`) - 1
			continue
		case backslashes && matchesShape(rest, `\?`), !backslashes && matchesShape(rest, `""`):
			i++
		case s[i] == '"':
			return b.String()
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

const separators = " \t-:|,;>"

// consumeHead skips what follows the level: a time, a thread, a logger, a place in the source.
func (e *entry) consumeHead(s string) string {
	s = strings.TrimLeft(s, " ])")
	for {
		s = strings.TrimLeft(s, separators)
		if hasControllerPrefix(s) {
			return s
		}
		bare := strings.TrimPrefix(s, "[")
		if t, n := stampAt(bare); n > 0 {
			e.setTime(t)
			s = strings.TrimPrefix(bare[n:], "]")
			continue
		}
		word, rest := firstWord(s)
		switch name := strings.Trim(word, "[]()<>:,"); {
		case word == "", strings.HasPrefix(word, "[ZooKeeperClient"), strings.HasPrefix(word, "[KafkaApi-"):
		case isLogger(name) && !e.hasLogger:
			e.hasLogger = true
			e.logger = name
			s = rest
			continue
		case name != "main" && (strings.HasSuffix(word, "]:") || strings.HasSuffix(word, "],")): // a thread names itself that way in its messages
		case name == "", isThread(name), word[0] == '[' && word[len(word)-1] == ']' && !strings.ContainsAny(name, " ="),
			strings.Contains(name, ".scala:"), strings.HasPrefix(rest, " - ") && !strings.Contains(name, " "):
			s = rest
			continue
		}
		if i := indexControllerPrefix(s[:min(len(s), maxHeadBytes)]); i > 0 {
			return s[i:]
		}
		return s
	}
}

// firstWord takes what is in brackets as one word.
func firstWord(s string) (word, rest string) {
	from := 0
	if strings.HasPrefix(s, "[") {
		if from = strings.IndexByte(s, ']') + 1; matchesShape(s[from:], "[") {
			return s[:from], s[from:]
		}
	}
	n := strings.IndexAny(s[from:], " \t|")
	if n < 0 {
		return "", s // the message must be left
	}
	return s[:from+n], s[from+n:]
}

var (
	// loggerName may be shortened, as in k.c.KafkaController, and have a method or a line after it.
	loggerName = regexp.MustCompile(`^(?:(?:[a-z]+\.)+(?:logger|[A-Z][\w$]*)|logger|KafkaController|TopicDeletionManager|RequestSendThread)(?:[.:#@(][\w$.:()]*)?$`)
	threadName = regexp.MustCompile(`^(?:main|[\w/][^\s=,]*-[^\s=,]*(?:[tT]hread|handler|scheduler|hook)[^\s=,]*|[tT]hread-\d+)$`)
)

// isLogger spares the usual names and words the expression, which would take a fifth of a replay.
func isLogger(name string) bool {
	if isMessage(name) || strings.HasSuffix(name, "Exception") {
		return false
	}
	return name == "state.change.logger" || isClassName(name) || loggerName.MatchString(name)
}

// isMessage tells that a word in brackets begins a message, as "Log partition=t-0" does.
func isMessage(name string) bool { return strings.IndexByte(name, ' ') >= 0 }

// isClassName is true for a name of letters alone, such as kafka.log.LogManager.
func isClassName(name string) bool {
	begin := 0 // of the present part
	for i := range len(name) {
		switch {
		case name[i] == '.' && i > begin && !isUpper(name[begin]):
			begin = i + 1
		case !isLetter(name[i]), isUpper(name[i]) && !isUpper(name[begin]):
			return false
		}
	}
	return begin > 0 && begin < len(name) && isUpper(name[begin])
}

func isThread(name string) bool {
	return name == "controller-event-thread" || (name == "main" || strings.Contains(name, "-") && !isMessage(name)) && threadName.MatchString(name)
}

// consumeTail drops what follows the message: a logger, a thread, a level or a time.
func (e *entry) consumeTail(s string) string {
	for {
		s = strings.TrimRight(s, " \t")
		if e.time.wall == 0 {
			s = e.consumeTrailingTime(s)
		}
		i := strings.LastIndexAny(s, " \t")
		if i < 0 {
			return s
		}
		word := s[i+1:]
		name := strings.Trim(word, "[]()")
		enclosed := word[0] == '(' || word[0] == '['
		level, isLevel := levels[name]
		switch {
		case isLevel && !e.hasLevel:
			e.level, e.hasLevel = level, true
		case !e.hasLogger && (enclosed || strings.HasPrefix(name, "kafka.") || strings.HasPrefix(name, "state.")) && isLogger(name):
			e.hasLogger, e.loggerLast = true, true
			e.logger = name
		case enclosed && isThread(name), word == "[]", word[0] == '[' && endsWithLogger(s[:i]):
		case !e.hasLogger && indexKafkaLogger(s) >= 0: // more columns follow, or its name is cut off
			e.hasLogger, e.loggerLast, i = true, true, indexKafkaLogger(s)
		default:
			return s
		}
		s = strings.TrimSuffix(strings.TrimSuffix(s[:i], " -"), " |")
	}
}

func endsWithLogger(s string) bool {
	name, closed := strings.CutSuffix(s[strings.LastIndexByte(s, '(')+1:], ")")
	return closed && isLogger(name)
}

// maxStampBytes is that of 2026-12-17T14:24:16.440412907+01:00, in brackets.
const maxStampBytes = 37

func (e *entry) consumeTrailingTime(s string) string {
	for i := max(0, len(s)-maxStampBytes); i < len(s); i++ {
		if t, n := stampAt(s[i:]); n > 0 && strings.Trim(s[i+n:], "])") == "" {
			e.time = t
			return strings.TrimRight(s[:i], " \t[(|")
		}
	}
	return s
}
