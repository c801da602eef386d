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
	ID    model.Uuid // zero if it has none, or if that is not known
	Czxid int64      // of its znode, which tells it from the others
}

// maxEnded is how many deleted topics a Cluster remembers.
const maxEnded = 1000

// NoteEnded records that a topic was deleted or replaced. Apply calls it automatically. A caller
// that has the cluster's history can also use it to add earlier deletions.
func (s *Cluster) NoteEnded(was Incarnation) {
	if was.Czxid == 0 || slices.ContainsFunc(s.ended[was.Topic], func(i Incarnation) bool { return i.Czxid == was.Czxid }) {
		return
	}
	if s.ended == nil {
		s.ended = map[string][]Incarnation{}
	}
	s.ended[was.Topic], s.endedOrder = append(s.ended[was.Topic], was), append(s.endedOrder, was.Topic)
	if oldest := s.endedOrder[0]; len(s.endedOrder) > maxEnded {
		s.endedOrder = s.endedOrder[1:]
		if s.ended[oldest] = s.ended[oldest][1:]; len(s.ended[oldest]) == 0 {
			delete(s.ended, oldest)
		}
	}
}

// noteEnding records the end of a topic if z deletes or replaces its znode. It must be called
// before z is applied. A deletion and recreation may arrive as a single change.
func (s *Cluster) noteEnding(te *topic, z *model.Znode) {
	if te.exists && (z.Missing || z.Stat.Czxid != te.czxid) {
		s.NoteEnded(s.incarnation(te))
	}
}

func (s *Cluster) incarnation(te *topic) Incarnation {
	return Incarnation{te.name, s.cluster.Topic(te.name).ID, te.czxid}
}

// A RecreatedTopic is a topic that was deleted and then created again under the same name.
type RecreatedTopic struct{ Old, New Incarnation }

// RecreatedTopic reports whether an existing topic replaced an earlier one with the same name, and
// returns both. A single snapshot of the znodes can't reveal this. It orders the topics by creation
// zxid rather than by when they were seen, because a Cluster can be rewound.
func (s *Cluster) RecreatedTopic(name string) (c RecreatedTopic, found bool) {
	for _, was := range s.ended[name] {
		if was.Czxid < s.TopicCzxid(name) && was.Czxid > c.Old.Czxid {
			c, found = RecreatedTopic{was, s.incarnation(s.entry(name))}, true
		}
	}
	return c, found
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
