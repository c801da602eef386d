package paste

import (
	"regexp"
	"strings"
)

const deletionMark = " marked for deletion"

// markedTopic matches a line such as "orders - marked for deletion" and captures the topic. It
// accepts any kind of dash, because word processors and blogs replace hyphens.
var markedTopic = regexp.MustCompile(`([\w.-]+)\s+\p{Pd}` + deletionMark)

// addDeletionMarks records the topics that a line of kafka-topics --zookeeper --list output shows
// as marked for deletion. It returns true if it found any and the line contains no --describe entry.
func (p *parser) addDeletionMarks(line string) bool {
	if !strings.Contains(line, deletionMark) {
		return false
	}

	matches := markedTopic.FindAllStringSubmatch(line, -1)
	for _, match := range matches {
		if t := p.ensureTopic(match[1]); t != nil {
			t.deleting = true
		}
	}
	if matches == nil || strings.Contains(line, "Topic:") {
		return false
	}

	// This line comes from another command, so the output before it has ended.
	p.flush()
	return true
}
