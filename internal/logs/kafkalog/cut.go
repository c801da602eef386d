package kafkalog

import (
	"strings"

	"kstate/model"
)

// A truncationDetector finds the lines of a file that a terminal, pager or mail program has cut off
// or wrapped. Half a line would be misleading: "ISR 1,2,3" may have become "ISR 1,2".
//
// It uses four signs:
//   - A line ends with the mark that less or journalctl leaves.
//   - A line has no logger name, although the file's layout ends each line with one.
//   - The next line has no time and reads like the rest of a controller's message.
//   - Many lines end in the same column. If all lines are cut off, this may be the only sign.
type truncationDetector struct {
	loggerLast  bool      // the file's layout puts the logger name last
	cut         lineCount // lines that are known to be cut off or wrapped
	suspect     lineCount // lines without a logger name, read before loggerLast was known
	mayContinue bool      // the previous line didn't end with a logger name, so it may be wrapped

	// Statistics of the line widths, kept by recordWidth.
	lines       int
	maxWidth    int
	widestLines int             // how many lines have maxWidth
	lastWords   map[string]bool // the distinct last words of those lines
}

// checkMessage records how a message ends and reports whether it is known to be cut off. Call it for
// messages that are relevant, or that might be if they were complete. It accepts all warnings and
// errors, because they may span several lines and are only quoted.
func (n *truncationDetector) checkMessage(e *entry, lineNumber int) (isCut bool) {
	if e.loggerLast || e.bare || e.level >= model.Warn || len(e.text) > maxTextBytes/2 {
		return false
	}

	lacksLogger := n.loggerLast && !e.hasLogger
	hasMark := strings.HasSuffix(e.text, ">") || strings.HasSuffix(e.text, "…")
	if lacksLogger || hasMark {
		n.cut.add(lineNumber)
		return true
	}

	if !e.hasLogger {
		n.suspect.add(lineNumber)
	}
	n.mayContinue = true
	return false
}

// checkContinuation examines a line without a time, which may be the rest of a wrapped line.
func (n *truncationDetector) checkContinuation(text string, lineNumber int) {
	if !n.loggerLast && strings.HasSuffix(text, ")") && indexKafkaLogger(" "+text) >= 0 {
		n.loggerLast = true
	}
	if n.mayContinue && looksWrapped(text) {
		n.cut.add(lineNumber - 1)
	}
	n.mayContinue = false
}

// looksWrapped reports whether text reads like part of a controller's message, rather than like a
// shell prompt or a stack trace.
func looksWrapped(text string) bool {
	if strings.ContainsAny(text, "$#|/\"") || strings.Contains(text, "Exception") {
		return false
	}
	// The first letters are omitted to match either case.
	return strings.Contains(text, "artition") || strings.Contains(text, "eplica") || strings.Contains(text, "brokers")
}

// indexKafkaLogger returns the index of the " (" that introduces one of Kafka's logger names after a
// message, or -1. The end of the name may be missing.
func indexKafkaLogger(text string) int {
	i := strings.LastIndex(text, " (")
	if i < 0 {
		return -1
	}

	name := text[i+len(" ("):]
	for _, prefix := range []string{"state.change", "kafka.controller", "kafka.cluster", "kafka.server", "kafka.zk"} {
		if strings.HasPrefix(name, prefix) {
			return i
		}
	}
	return -1
}

// manyEndings is more distinct last words than complete lines of one width have.
const manyEndings = 4

// recordWidth adds a timestamped line to the statistics of line widths.
func (n *truncationDetector) recordWidth(line string) {
	n.lines++
	if len(line) < n.maxWidth || n.loggerLast {
		return
	}
	if len(line) > n.maxWidth {
		n.maxWidth = len(line)
		n.widestLines = 0
		n.lastWords = map[string]bool{}
	}
	n.widestLines++

	// Words that differ only in their numbers count as one, as do all partitions and times.
	if len(n.lastWords) < manyEndings {
		word := line[strings.LastIndexByte(line, ' ')+1:]
		if strings.Contains(word, "-") {
			word = "-"
		}
		n.lastWords[strings.Trim(word, "0123456789,.:()[]")] = true
	}
}

// describe returns a doubt about the truncated lines for the user. It returns "" if all lines seem complete.
func (n *truncationDetector) describe() string {
	const advice = ", so the history is not complete: give the log as Kafka has written it"

	cut := n.cut
	if n.loggerLast && n.suspect.count > 0 {
		cut = lineCount{count: cut.count + n.suspect.count, first: n.suspect.first}
	}
	overQuarterAreWidest := 4*n.widestLines > n.lines

	switch {
	case cut.count == 1:
		return cut.String() + " is cut off or wrapped" + advice
	case cut.count > 1:
		return cut.String() + " are cut off or wrapped" + advice
	case !n.loggerLast && len(n.lastWords) == manyEndings && overQuarterAreWidest:
		return "many lines end in the same column, as if cut off or wrapped" + advice
	}
	return ""
}
