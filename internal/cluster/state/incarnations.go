package state

import (
	"fmt"
	"slices"

	"kstate/model"
)

// An Incarnation identifies one instance of a topic. Deleting a topic and recreating it under the
// same name starts a new incarnation.
type Incarnation struct {
	Topic string
	ID    model.Uuid // zero if the topic has no ID, or if its ID is unknown
	Czxid int64      // the zxid that created the topic's znode, which distinguishes the incarnations
}

// maxEnded is how many deleted topics a Cluster remembers.
const maxEnded = 1000

// NoteEnded records that a topic was deleted or replaced. Apply calls it automatically. A caller
// that has the cluster's history can also use it to add earlier deletions.
func (s *Cluster) NoteEnded(old Incarnation) {
	isSame := func(other Incarnation) bool { return other.Czxid == old.Czxid }
	if old.Czxid == 0 || slices.ContainsFunc(s.deletedTopics[old.Topic], isSame) {
		return
	}

	if s.deletedTopics == nil {
		s.deletedTopics = map[string][]Incarnation{}
	}
	s.deletedTopics[old.Topic] = append(s.deletedTopics[old.Topic], old)
	s.deletedTopicOrder = append(s.deletedTopicOrder, old.Topic)

	if len(s.deletedTopicOrder) > maxEnded {
		s.forgetOldestIncarnation()
	}
}

// forgetOldestIncarnation removes the incarnation that NoteEnded recorded first.
func (s *Cluster) forgetOldestIncarnation() {
	name := s.deletedTopicOrder[0]
	s.deletedTopicOrder = s.deletedTopicOrder[1:]

	s.deletedTopics[name] = s.deletedTopics[name][1:]
	if len(s.deletedTopics[name]) == 0 {
		delete(s.deletedTopics, name)
	}
}

// rememberIfEnded records the end of a topic if z deletes or replaces its znode. It must be called
// before z is applied. A deletion and recreation may arrive as a single change.
func (s *Cluster) rememberIfEnded(entry *topicEntry, z *model.Znode) {
	if entry.exists && (z.Missing || z.Stat.Czxid != entry.czxid) {
		s.NoteEnded(s.incarnation(entry))
	}
}

// incarnation returns the current incarnation of an existing topic.
func (s *Cluster) incarnation(entry *topicEntry) Incarnation {
	return Incarnation{Topic: entry.name, ID: s.cluster.Topic(entry.name).ID, Czxid: entry.czxid}
}

// A RecreatedTopic is a topic that was deleted and then created again under the same name.
type RecreatedTopic struct{ Old, New Incarnation }

// RecreatedTopic reports whether an existing topic replaced an earlier one with the same name, and
// returns both. A single snapshot of the znodes can't reveal this. It orders the topics by creation
// zxid rather than by when they were seen, because a Cluster can be rewound.
func (s *Cluster) RecreatedTopic(name string) (recreated RecreatedTopic, found bool) {
	// Find the newest incarnation that is older than the current one.
	for _, old := range s.deletedTopics[name] {
		if old.Czxid < s.TopicCzxid(name) && old.Czxid > recreated.Old.Czxid {
			recreated = RecreatedTopic{Old: old, New: s.incarnation(s.findTopic(name))}
			found = true
		}
	}
	return recreated, found
}

// String returns a message saying that the topic was recreated, including any known topic IDs.
func (c RecreatedTopic) String() string {
	text := c.New.Topic + " was deleted and recreated"
	switch {
	case c.Old.ID.IsZero() && c.New.ID.IsZero():
		return text
	case c.Old.ID.IsZero():
		return fmt.Sprintf("%s: its new id is %s", text, c.New.ID)
	case c.New.ID.IsZero():
		return fmt.Sprintf("%s: its id was %s, and it has no new one yet", text, c.Old.ID)
	}
	return fmt.Sprintf("%s: its id was %s, and is now %s", text, c.Old.ID, c.New.ID)
}
