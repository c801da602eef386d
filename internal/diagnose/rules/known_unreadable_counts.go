package rules

import (
	"fmt"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// An unreadableCounts records how many topics and partitions were left out of a cluster-wide total because
// their znodes can't be read.
type unreadableCounts struct {
	topics int // topics whose own znode is unreadable
	states int // partitions whose state znode ZooKeeper didn't return

	// readFailed is set if ZooKeeper withheld any of those znodes. Unlike an unparsable znode,
	// a withheld one may be perfectly valid.
	readFailed bool
}

// addTopic tallies t if its znode couldn't be read.
func (u *unreadableCounts) addTopic(c *knownCluster, t *model.Topic) {
	if t.Unreadable == "" {
		return
	}
	u.topics++

	// The version is known only for a znode that ZooKeeper has returned.
	if !u.readFailed && c.lookupZnode(znode.TopicPath(t.Name)).Version == nil {
		u.readFailed = true
	}
}

// addIfUnreadable tallies p if its state znode couldn't be read, and reports whether it did so.
func (u *unreadableCounts) addIfUnreadable(p *model.Partition) bool {
	if !p.ReadFailed() {
		return false
	}
	u.states++
	u.readFailed = true
	return true
}

// String describes what was left out, as in "2 topics and the state of 1 partition".
func (u *unreadableCounts) String() string {
	var parts []string
	if u.topics > 0 {
		parts = append(parts, text.Plural(u.topics, "topic"))
	}
	if u.states > 0 {
		parts = append(parts, "the state of "+text.Plural(u.states, "partition"))
	}
	return strings.Join(parts, " and ")
}

// exclusionNote returns a note to append to the total, such as " (excluding 2 topics that cannot be
// read)", or "" if nothing was left out.
func (u *unreadableCounts) exclusionNote() string {
	if u.topics+u.states == 0 {
		return ""
	}
	return fmt.Sprintf(" (excluding %s that cannot be read)", u)
}
