package kafkalog

import (
	"cmp"
	"regexp"
	"strings"

	"kstate/model"
)

// The reason for a warning or an error is mostly in the exception below it.

// exceptionLine has what stands before an exception, "Caused by: ", and the class without its package with the message.
var exceptionLine = regexp.MustCompile(`^(|.*?[\s:|\]-])(Caused by: )?(?:[a-z]\w*\.)+(?:\w+\$)*(\w*(?:Exception|Error)(?::.*)?)$`)

const keptOfException = 1000

// matchException is nil for any other line, such as a frame of the stack.
func matchException(line string) []string {
	line = line[:min(len(line), keptOfException)]
	if !strings.Contains(line, "Exception") && !strings.Contains(line, "Error") {
		return nil
	}
	return exceptionLine.FindStringSubmatch(strings.TrimSpace(line))
}

// exception is the first of a stack trace, and its root cause.
type exception struct {
	first, root string
	over        bool // another stack trace has begun
}

// add takes a result of matchException.
func (x *exception) add(m []string) {
	switch {
	case m == nil || x.over:
	case x.first == "":
		x.first = m[3]
	case m[2] != "":
		x.root = m[3]
	default:
		x.over = true
	}
}

func (x exception) String() string {
	if strings.Contains(x.first, x.root) {
		return strings.Clone(x.first)
	}
	return x.first + "; caused by " + x.root
}

// What log4j's layouts and the collectors call the parts of an exception.
var (
	traceNames  = []string{"stack_trace", "stacktrace", "exception.stacktrace", "error.stack_trace", "error.stack", "exception", "throwable", "full_message"}
	classNames  = []string{"thrown.name", "exception.exception_class", "exception.type", "error.type", "kafka.log.trace.class"}
	reasonNames = []string{"thrown.message", "exception.exception_message", "exception.message", "error.message", "kafka.log.trace.message"}
)

// exception looks in the further lines of the message, and in the other fields.
func (f fields) exception(further string) (x exception) {
	x = exceptionIn(cmp.Or(f.first(traceNames), further))
	if x.first == "" {
		x.add(matchException(f.first(classNames) + ": " + f.first(reasonNames)))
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
		if message, trace, _ = strings.Cut(line, escaped); exceptionIn(trace).first != "" {
			return message, trace
		}
	}
	return line, ""
}

// parseWithTrace is parsePattern for a line that may have its stack trace in it.
func parseWithTrace(line string) entry {
	e := parsePattern(line)
	if e.level < model.Warn {
		return e
	}
	if message, trace := cutTrace(line); trace != "" {
		e = parsePattern(message)
		e.thrown = exceptionIn(trace)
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

// warning is a record that waits for the next line of its origin, because an exception may come first.
type warning struct {
	record
	thrown exception
}

// takeException is false unless an entry is a part of the stack trace of a warning.
func (r *fileReader) takeException(e *entry) bool {
	if len(r.warnings) == 0 || e.leveled && !e.bare {
		return false
	}
	m := matchException(e.text)
	if m == nil || e.bare && m[1] != "" { // a collector may give a level to each line
		return false
	}
	index, known := r.origins[label(cmp.Or(e.origin, m[1]))]
	if !known {
		index = r.lastOrigin
	}
	w := r.warnings[index]
	if w == nil {
		return false
	}
	w.apart = w.apart || w.thrown.first == ""
	w.thrown.add(m)
	return !e.bare || !w.thrown.over
}

// release keeps the warning of an origin, if one waits.
func (r *fileReader) release(origin int64) error {
	w := r.warnings[origin]
	if w == nil {
		return nil
	}
	delete(r.warnings, origin)
	w.exception = w.thrown.String()
	return r.keep(w.record)
}
