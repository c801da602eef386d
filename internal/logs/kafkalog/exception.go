package kafkalog

import (
	"cmp"
	"strings"

	"kstate/internal/logs/logtext"

	"kstate/model"
)

// The reason for a warning or an error is usually in its stack trace. This file summarizes a trace,
// which can be in any of these places:
//   - On the lines below or above the message (see trace_lines.go).
//   - On the message's own line, with escaped line breaks (see parseWithTrace).
//   - In other fields of a JSON or CSV record (see fields.exception).

// An exception summarizes a stack trace by its first exception and its root cause.
type exception struct {
	first, root   string
	complete      bool // a second stack trace has started, so further lines are ignored
	causesDropped bool // a log collector dropped the causes
}

// add adds the next line of the stack trace, as returned by matchException. It ignores nil.
func (x *exception) add(m *exceptionLine) {
	if m == nil || x.complete {
		return
	}
	switch {
	case x.first == "":
		x.first = m.text
	case m.isCause:
		x.root = m.text
	default:
		x.complete = true
	}
}

func (x exception) String() string {
	if strings.Contains(x.first, x.root) {
		return x.first
	}
	return x.first + "; caused by " + x.root
}

// An exceptionLine is a stack trace line that names an exception.
type exceptionLine struct {
	prefix  string // any prefix added by a container or log collector
	isCause bool   // the line begins with "Caused by: "
	text    string // the unqualified class name and the message
}

// An exception's name is looked for in the head of a line. The tail has the reason, after paths of any length.
const (
	exceptionHeadBytes = 1000
	exceptionTailBytes = 300
)

// matchException parses a line that names an exception. It returns nil for any other line, such as a
// stack frame. A regular expression would take a quarter of the time needed to read an outage's log.
func matchException(line string) *exceptionLine {
	line = strings.TrimSpace(line)
	if isFrame(line) {
		return nil
	}

	head := truncate(line, exceptionHeadBytes)
	if !strings.Contains(head, "Exception") && !strings.Contains(head, "Error") {
		return nil
	}

	for i := range len(head) {
		startsWord := i == 0 || strings.ContainsRune(" \t:|]-", rune(line[i-1]))
		if !startsWord {
			continue
		}
		rest, isCause := strings.CutPrefix(line[i:], "Caused by: ")
		if text := shortException(rest); text != "" {
			text = logtext.Shorten(text, exceptionHeadBytes, exceptionTailBytes)
			return &exceptionLine{prefix: line[:i], isCause: isCause, text: text}
		}
	}
	return nil
}

// isFrame reports whether a line is a stack frame without a prefix. Most lines of an outage's log are.
func isFrame(line string) bool { return strings.HasPrefix(line, "at ") && strings.HasSuffix(line, ")") }

// shortException shortens "java.io.IOException: disk full" to "IOException: disk full". It returns ""
// unless text starts with an exception's qualified name, followed by a colon or by nothing.
func shortException(text string) string {
	end := 0
	for end < len(text) && isClassNameByte(text[end]) {
		end++
	}
	name := text[:end]

	isException := strings.HasSuffix(name, "Exception") || strings.HasSuffix(name, "Error")
	if !isException || (end < len(text) && text[end] != ':') {
		return ""
	}
	hasPackage := strings.Contains(name, ".") && isLetter(name[0]) && !isUpper(name[0])
	if !hasPackage {
		return ""
	}
	return text[strings.LastIndexAny(name, ".$")+1:]
}

func isClassNameByte(b byte) bool {
	return isLetter(b) || isDigit(b) || b == '.' || b == '$' || b == '_'
}

// exceptionIn summarizes a whole stack trace, whose line breaks may be escaped.
func exceptionIn(trace string) (x exception) {
	for line := range strings.Lines(lineBreaks.Replace(trace)) {
		x.add(matchException(line))
	}
	return x
}

// escapedBreaks are what rsyslog and log4j's layouts write to keep a stack trace on the line of its
// message.
var escapedBreaks = []string{"#012", `\r\n`, `\n`, "\u2028"}

// lineBreaks restores escaped line breaks and tabs.
var lineBreaks = strings.NewReplacer("#012", "\n", `\r\n`, "\n", `\n`, "\n", "\u2028", "\n", "#011", "\t", `\t`, "\t")

// parseWithTrace is like parsePattern, but also parses a stack trace that is on the message's line.
func parseWithTrace(line string) entry {
	if isFrame(line) || shortException(line) != "" { // saves searching the whole line for a time
		return entry{text: line}
	}

	e := parsePattern(line)
	if e.level < model.Warn {
		return e
	}
	if message, trace := cutTrace(line); trace != "" {
		e = parsePattern(message)
		e.exception = exceptionIn(trace)
	}
	return e
}

// cutTrace splits a line at the escaped line break before its stack trace. The trace is "" if there
// is none.
func cutTrace(line string) (message, trace string) {
	for _, escaped := range escapedBreaks {
		message, trace, found := strings.Cut(line, escaped)
		if found && exceptionIn(trace).first != "" {
			return message, trace
		}
	}
	return line, ""
}

// The field names that log4j's layouts and the log collectors use for the parts of an exception.
var (
	traceNames = []string{
		"stack_trace", "stacktrace", "exception.stacktrace", "error.stack_trace", "error.stack",
		"exception", "throwable", "full_message", "kafka.log.trace.full",
	}
	classNames = []string{
		"thrown.name", "exception.exception_class", "exception.type", "error.type", "kafka.log.trace.class",
	}
	reasonNames = []string{
		"thrown.message", "exception.exception_message", "exception.message", "error.message", "kafka.log.trace.message",
	}
)

// rootCauseName is the field in which fields.add stores an exception's innermost cause. No layout
// uses this name.
const rootCauseName = "root cause"

// exception returns the exception in a record's fields or in moreLines, the lines of its message
// after the first.
func (f fields) exception(moreLines string) exception {
	x := exceptionIn(cmp.Or(f.first(traceNames), moreLines))
	if x.first == "" {
		x = exceptionIn(f.first(classNames) + ": " + f.first(reasonNames))
		fromFilebeat := f["kafka.log.trace.class"] != ""
		x.causesDropped = fromFilebeat && x.root == ""
	}

	if x.first != "" && x.root == "" && f[rootCauseName] != "" {
		x.add(matchException("Caused by: " + f[rootCauseName]))
	}
	return x
}

// rootCauseOf returns the class and message of the innermost of the objects that log4j 2 and logback
// nest under the name "cause".
func rootCauseOf(cause map[string]any) string {
	if inner, ok := cause["cause"].(map[string]any); ok {
		return rootCauseOf(inner)
	}

	f := fields{}
	f.add("", cause)
	class := f.first([]string{"name", "classname", "class", "type", "exception_class"})
	message := f.first([]string{"message", "exception_message"})
	return class + ": " + message
}
