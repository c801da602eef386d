package paste

import (
	"regexp"
	"strings"
)

// This file parses a partition in the output of kcat -L. Pasting may have wrapped it, so it is
// buffered until a line arrives that does not continue it:
//
//	partition 1, leader -1, replicas: 3,
//	isrs: 3, Broker: Leader not available

// kcatPartition matches "partition 0, leader 1, replicas: 1,2, isrs: 1,2", and any error after
// it. The spaces after "leader" are optional, because a line break may have replaced one.
var kcatPartition = regexp.MustCompile(
	`^partition (\d{1,9}), leader ?(-1|\d{1,9}), ?replicas: ?([\d, ]*), ?isrs:(.*?)(?:, ?([A-Z].*))?$`)

// replicaNotAvailable is the error with which a broker says that a replica is down. In a response to
// an old client, the broker also leaves that replica out of the list.
const replicaNotAvailable = "Replica not available"

// A kcatLine buffers one kcat partition line until all of its continuation lines have been read.
type kcatLine struct {
	text      string
	firstLine int // the number of the line on which it begins
	lineCount int
}

func (l *kcatLine) isEmpty() bool { return l.lineCount == 0 }

// tryAppend appends the next line to l if it is a wrapped continuation, and reports whether it is.
func (l *kcatLine) tryAppend(next string) bool {
	if l.isEmpty() || l.lineCount > maxWrappedLines || next == "" {
		return false
	}

	gap, errorIsBroken := brokenPhrase(l.text, next, "Broker: "+replicaNotAvailable)
	errorFollows := strings.HasSuffix(strings.TrimSpace(l.text), ",") && strings.HasPrefix(next, "Broker: ")
	isIncomplete := !strings.Contains(l.text, "isrs:")
	continues := errorIsBroken || errorFollows || isIncomplete || next[0] == ',' || continuesList(l.text, next)
	if !continues {
		return false
	}

	l.text += gap + next
	l.lineCount++
	return true
}

// beginKcatPartition starts to buffer the partition that begins at line[start].
func (p *parser) beginKcatPartition(line string, start int) {
	p.endKcatPartition()
	p.margin = margin(line[:start])
	p.kcatLine = kcatLine{text: line[start:], firstLine: p.lineNumber, lineCount: 1}
}

// endKcatPartition adds the buffered partition, if any, to the current topic's listing.
func (p *parser) endKcatPartition() {
	if p.kcatLine.isEmpty() {
		return
	}

	if part, ok := parseKcatPartition(p.kcatLine.text); ok {
		p.listing.add(part, p.kcatLine.firstLine)
	} else {
		p.skipPartition(p.kcatLine.firstLine)
	}
	p.kcatLine = kcatLine{}
}

// parseKcatPartition returns false if text is malformed or holds more than one partition.
func parseKcatPartition(text string) (partition, bool) {
	m := kcatPartition.FindStringSubmatch(text)
	if m == nil || strings.Count(text, ", leader") > 1 {
		return partition{}, false
	}
	number, leader, replicasText, isrText, errorText := m[1], m[2], m[3], m[4], m[5]

	replicas, replicasOK := parseIDs(replicasText)
	isr, isrOK := parseIDs(isrText)
	p := partition{
		leader:       parseMatchedInt(leader),
		isr:          isr,
		lacksReplica: strings.Contains(errorText, replicaNotAvailable),
	}
	p.Partition = parseMatchedInt(number)
	p.Replicas = replicas
	return p, replicasOK && isrOK
}
