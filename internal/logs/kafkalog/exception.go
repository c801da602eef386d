package kafkalog

import (
	"cmp"
	"strings"

	"kstate/model"
)

// The reason for a warning or an error is mostly in the exception below it.

// exceptionLine describes a stack trace line that names an exception.
type exceptionLine struct {
	prefix  string // any prefix added by a container or log collector
	isCause bool   // the line begins with "Caused by: "
	text    string // the unqualified class name and the message
}

const maxExceptionBytes = 1000

// isFrame reports whether a line is a frame of a stack trace, without a prefix. Those are most of an outage's log.
func isFrame(line string) bool { return strings.HasPrefix(line, "at ") && strings.HasSuffix(line, ")") }

// matchException is nil for any other line, such as a frame of the stack. It is a loop, because an expression would
// take a quarter of the time of an outage's log.
func matchException(line string) *exceptionLine {
	line = strings.TrimSpace(line[:min(len(line), maxExceptionBytes)])
	if isFrame(line) || (!strings.Contains(line, "Exception") && !strings.Contains(line, "Error")) {
		return nil
	}
	for i := range len(line) {
		if i > 0 && !strings.ContainsRune(" \t:|]-", rune(line[i-1])) {
			continue
		}
		rest, isCause := strings.CutPrefix(line[i:], "Caused by: ")
		if text := shortException(rest); text != "" {
			return &exceptionLine{prefix: line[:i], isCause: isCause, text: text}
		}
	}
	return nil
}

// shortException returns "" unless a text begins with the full name of an exception, which a colon or nothing follows.
func shortException(text string) string {
	end := 0
	for end < len(text) && (isLetter(text[end]) || isDigit(text[end]) || text[end] == '.' || text[end] == '$' || text[end] == '_') {
		end++
	}
	name := text[:end]
	isException := strings.HasSuffix(name, "Exception") || strings.HasSuffix(name, "Error")
	if !isException || (end < len(text) && text[end] != ':') {
		return ""
	}
	if hasPackage := strings.Contains(name, ".") && isLetter(name[0]) && !isUpper(name[0]); !hasPackage {
		return ""
	}
	return text[strings.LastIndexAny(name, ".$")+1:]
}

// An exception summarizes a stack trace by its first exception and its root cause.
type exception struct {
	first, root   string
	complete      bool // a second stack trace has started, so further lines are ignored
	causesDropped bool // a log collector dropped the causes
}

// add takes a result of matchException.
func (x *exception) add(m *exceptionLine) {
	switch {
	case m == nil || x.complete:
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

// What log4j's layouts and the collectors call the parts of an exception.
var (
	traceNames  = []string{"stack_trace", "stacktrace", "exception.stacktrace", "error.stack_trace", "error.stack", "exception", "throwable", "full_message", "kafka.log.trace.full"}
	classNames  = []string{"thrown.name", "exception.exception_class", "exception.type", "error.type", "kafka.log.trace.class"}
	reasonNames = []string{"thrown.message", "exception.exception_message", "exception.message", "error.message", "kafka.log.trace.message"}
)

// exception looks in the further lines of the message, and in the other fields.
func (f fields) exception(further string) (x exception) {
	x = exceptionIn(cmp.Or(f.first(traceNames), further))
	if x.first == "" {
		x = exceptionIn(f.first(classNames) + ": " + f.first(reasonNames))
		x.causesDropped = x.root == "" && f["kafka.log.trace.class"] != ""
	}
	if x.first != "" && x.root == "" && f[rootCauseName] != "" {
		x.add(matchException("Caused by: " + f[rootCauseName]))
	}
	return x
}

// exceptionIn reads a stack trace.
func exceptionIn(trace string) (x exception) {
	for line := range strings.Lines(lineBreaks.Replace(trace)) {
		x.add(matchException(line))
	}
	return x
}

// escapedBreaks are what rsyslog and log4j's layouts write to keep a stack trace on the line of its message.
var escapedBreaks = []string{"#012", `\r\n`, `\n`, "\u2028"}

var lineBreaks = strings.NewReplacer("#012", "\n", `\r\n`, "\n", `\n`, "\n", "\u2028", "\n", "#011", "\t", `\t`, "\t")

// cutTrace cuts a line at the escaped line break before its stack trace. trace is empty if there is none.
func cutTrace(line string) (message, trace string) {
	for _, escaped := range escapedBreaks {
		message, trace, found := strings.Cut(line, escaped)
		if found && exceptionIn(trace).first != "" {
			return message, trace
		}
	}
	return line, ""
}

// parseWithTrace is parsePattern for a line that may have its stack trace in it.
func parseWithTrace(line string) entry {
	if isFrame(line) || shortException(line) != "" { // saves looking for a time in all of it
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

// rootCauseName is the field for the innermost of the nested causes of an exception. No layout has that name.
const rootCauseName = "root cause"

// rootCauseOf follows the objects that log4j 2 and logback nest under the name cause.
func rootCauseOf(cause map[string]any) string {
	for inner, ok := cause, true; ok; inner, ok = inner["cause"].(map[string]any) {
		cause = inner
	}
	f := fields{}
	f.add("", cause)
	return f.first([]string{"name", "classname", "class", "type", "exception_class"}) + ": " + f.first([]string{"message", "exception_message"})
}

// A traceAbove parses a stack trace that appears upside down, above its log message, as in the
// output of journalctl -r.
type traceAbove struct {
	root  string // the first "Caused by" read, which is the root cause
	first string // the exception on the previous line, if it could start a trace
}

// add takes a line that has no level.
func (t *traceAbove) add(text string, o *order) {
	t.first = ""
	if o.ascents > o.descents+longStreak {
		return
	}
	switch m := matchException(text); {
	case m == nil:
	case !m.isCause:
		t.first = m.text
	case t.root == "":
		t.root = m.text
	}
}

// take returns the exception, or "" if the lines were no such trace. It begins anew.
func (t *traceAbove) take() string {
	x := exception{first: t.first, root: t.root}
	*t = traceAbove{}
	if x.first == "" {
		return ""
	}
	return x.String()
}

// A warning is a log record that may be followed by a stack trace. It is buffered until the next
// message from the same file, pod or host.
type warning struct {
	record
	trace exception
}

// attachException is false unless an entry is a part of the stack trace of a warning.
func (r *fileReader) attachException(e *entry) bool {
	if len(r.warnings) == 0 || e.hasLevel && !e.bare {
		return false
	}
	m := matchException(e.text)
	if m == nil || (e.bare && m.prefix != "") { // a collector may give a level to each line
		return false
	}
	index, known := r.origins[originLabel(cmp.Or(e.origin, m.prefix))]
	if !known {
		index = r.lastOrigin
	}
	w := r.warnings[index]
	if w == nil {
		return false
	}
	w.exceptionBelow = w.exceptionBelow || w.trace.first == ""
	w.trace.add(m)
	return !e.bare || !w.trace.complete
}

// flushWarning keeps the warning of an origin, if one waits.
func (r *fileReader) flushWarning(origin int64) error {
	w := r.warnings[origin]
	if w == nil {
		return nil
	}
	delete(r.warnings, origin)
	w.exception = w.trace.String()
	return r.keep(w.record)
}
