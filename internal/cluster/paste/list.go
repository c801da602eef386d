package paste

import (
	"regexp"
	"strings"
)

const deletionMark = " marked for deletion"

// markedTopic allows for the dashes that word processors and blogs make of a hyphen.
var markedTopic = regexp.MustCompile(`([\w.-]+)\s+\p{Pd}` + deletionMark)

// addDeletionMarks records the topics that a line of kafka-topics --zookeeper --list output shows as marked
// for deletion. It returns true if it found any and the line contains no --describe entry.
func (t *parser) addDeletionMarks(line string) bool {
	if !strings.Contains(line, deletionMark) {
		return false
	}
	marks := markedTopic.FindAllStringSubmatch(line, -1)
	for _, m := range marks {
		if topic := t.ensureTopic(m[1]); topic != nil {
			topic.deleting = true
		}
	}
	if marks == nil || strings.Contains(line, "Topic:") {
		return false
	}
	t.flush()
	return true
}
