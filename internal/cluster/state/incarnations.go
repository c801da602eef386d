package state

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Incarnation is one of the topics that have had a name, one after the other.
type Incarnation struct {
	Topic string
	ID    model.Uuid // zero if it has none, or if that is not known
	Czxid int64      // of its znode, which tells it from the others
}

// maxEnded is how many deleted topics a Cluster remembers.
const maxEnded = 1000

// NoteEnded remembers a topic that has gone, or has been replaced. It is called by Apply, and for
// what a source knows of the past.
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

// noteEnding is called before a topic's znode is applied. Its deletion and its creation may come as one change.
func (s *Cluster) noteEnding(te *topic, z *model.Znode) {
	if te.exists && (z.Missing || z.Stat.Czxid != te.czxid) {
		s.NoteEnded(s.incarnation(te))
	}
}

func (s *Cluster) incarnation(te *topic) Incarnation {
	return Incarnation{te.name, s.cluster.Topic(te.name).ID, te.czxid}
}

// RecreatedTopic is a topic that was deleted and created again.
type RecreatedTopic struct{ Old, New Incarnation }

// RecreatedTopic finds the topic that had the name of an existing one before. The znodes of one moment never
// show that. A Cluster may also be moved back in time, so only the order of the zxids counts.
func (s *Cluster) RecreatedTopic(name string) (c RecreatedTopic, found bool) {
	for _, was := range s.ended[name] {
		if was.Czxid < s.TopicCzxid(name) && was.Czxid > c.Old.Czxid {
			c, found = RecreatedTopic{was, s.incarnation(s.entry(name))}, true
		}
	}
	return c, found
}

// String says what has happened, with the ids as far as there are any.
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
