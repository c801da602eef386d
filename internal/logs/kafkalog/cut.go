package kafkalog

import (
	"strings"

	"kstate/model"
)

// Terminals, pagers and mail cut lines off or wrap them. Half a line would be a false one: "ISR 1,2,3"
// may have become "ISR 1,2".

// truncationDetector tracks how a file's lines end, in order to detect truncated or wrapped lines.
type truncationDetector struct {
	loggerLast  bool // the file's layout puts the logger name last
	cut         tally
	suspect     tally // lines without a logger name, read before loggerLast was known
	mayContinue bool  // the previous line didn't end with a logger name, so it may be wrapped

	lines, maxWidth, widestLines int
	lastWords                    map[string]bool // the distinct last words of the widest lines
}

// checkMessage takes a line that matters, or may have if it were whole. Warnings and errors may have several lines, and are only quoted.
func (n *truncationDetector) checkMessage(e *entry, number int) bool {
	switch {
	case e.loggerLast, e.bare, e.level >= model.Warn, len(e.text) > maxTextBytes/2:
		return false
	case n.loggerLast && !e.hasLogger, strings.HasSuffix(e.text, ">"), strings.HasSuffix(e.text, "…"): // as less and journalctl mark it
		n.cut.add(number)
		return true
	case !e.hasLogger:
		n.suspect.add(number)
	}
	n.mayContinue = true
	return false
}

// checkContinuation takes a line without a time: the rest of a wrapped one, or of a stack trace.
func (n *truncationDetector) checkContinuation(text string, number int) {
	n.loggerLast = n.loggerLast || strings.HasSuffix(text, ")") && indexKafkaLogger(" "+text) >= 0
	if n.mayContinue && !strings.ContainsAny(text, "$#|/\"") && !strings.Contains(text, "Exception") && // not a prompt either
		(strings.Contains(text, "artition") || strings.Contains(text, "eplica") || strings.Contains(text, "brokers")) {
		n.cut.add(number - 1)
	}
	n.mayContinue = false
}

// indexKafkaLogger is the place of the logger after a message, of which the end may be missing, or -1.
func indexKafkaLogger(text string) int {
	i := strings.LastIndex(text, " (")
	for _, begins := range []string{"state.change", "kafka.controller", "kafka.cluster", "kafka.server", "kafka.zk"} {
		if i >= 0 && strings.HasPrefix(text[i+len(" ("):], begins) {
			return i
		}
	}
	return -1
}

// manyEndings is more than whole lines of one length have.
const manyEndings = 4

// measure takes a line with a time. If all are cut, only their width shows it.
func (n *truncationDetector) measure(line string) {
	if n.lines++; len(line) < n.maxWidth || n.loggerLast {
		return
	}
	if len(line) > n.maxWidth {
		n.maxWidth, n.widestLines, n.lastWords = len(line), 0, map[string]bool{}
	}
	if n.widestLines++; len(n.lastWords) < manyEndings {
		word := line[strings.LastIndexByte(line, ' ')+1:]
		if strings.Contains(word, "-") { // a partition, or a time
			word = "-"
		}
		n.lastWords[strings.Trim(word, "0123456789,.:()[]")] = true
	}
}

// doubt is empty if all lines seem whole.
func (n *truncationDetector) doubt() string {
	const advice = ", so the history is not complete: give the log as Kafka has written it"
	cut := n.cut
	if n.loggerLast && n.suspect.count > 0 {
		cut = tally{cut.count + n.suspect.count, n.suspect.first}
	}
	switch {
	case cut.count == 1:
		return cut.String() + " is cut off or wrapped" + advice
	case cut.count > 1:
		return cut.String() + " are cut off or wrapped" + advice
	case !n.loggerLast && len(n.lastWords) == manyEndings && 4*n.widestLines > n.lines:
		return "many lines end in the same column, as if cut off or wrapped" + advice
	}
	return ""
}
