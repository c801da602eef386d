package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// topicSource is all topics: those in trouble, worst first, then the others by name, and then Kafka's own.
type topicSource struct {
	v  *model.View
	by *model.Services // may be nil, or of an earlier frame
}

var internalTopics = []string{model.GroupMetadataTopic, model.TransactionStateTopic}

func (s topicSource) troubled() []string {
	if s.by == nil {
		return nil
	}
	return s.by.Troubled
}

// place is negative for a topic in trouble, positive for one of Kafka's own, and 0 for all others.
func (s topicSource) place(name string) int {
	if rank := s.by.Topic(name).Rank; rank > 0 {
		return rank - 1 - len(s.troubled())
	}
	return slices.Index(internalTopics, name) + 1
}

func (s topicSource) compare(a, b string) int {
	return cmp.Or(s.place(a)-s.place(b), strings.Compare(a, b))
}
func (s topicSource) has(k string) bool              { return s.v.KnowsTopic(k) }
func (s topicSource) first() (string, bool)          { return s.next("", -len(s.troubled()), +1) }
func (s topicSource) last() (string, bool)           { return s.next("", len(internalTopics), -1) }
func (s topicSource) after(k string) (string, bool)  { return s.next(k, s.place(k), +1) }
func (s topicSource) before(k string) (string, bool) { return s.next(k, s.place(k), -1) }

// next searches from a place on, in a direction. from is the topic to go past, or empty.
func (s topicSource) next(from string, place, direction int) (string, bool) {
	for ; place >= -len(s.troubled()) && place <= len(internalTopics); place += direction {
		var name string
		switch {
		case place < 0:
			name = s.troubled()[len(s.troubled())+place]
		case place > 0:
			name = internalTopics[place-1]
		default:
			name = s.nextByName(from, direction)
		}
		if name != from && s.has(name) && s.place(name) == place {
			return name, true
		}
		from = ""
	}
	return "", false
}

// nextByName is next within place 0. It is empty at the end.
func (s topicSource) nextByName(from string, direction int) string {
	step := s.v.TopicAfter
	if direction < 0 {
		step = s.v.TopicBefore
	}
	t := step(from)
	if from == "" && direction < 0 {
		t = s.v.LastTopic()
	}
	for ; t != nil; t = step(t.Name) {
		if s.place(t.Name) == 0 {
			return t.Name
		}
	}
	return ""
}

func (s topicSource) all(yield func(*model.Topic) bool) {
	for name, ok := s.first(); ok && yield(s.v.Topic(name)); {
		name, ok = s.after(name)
	}
}

// worstFirst is the present order of a frame's topics.
func worstFirst(f *model.Frame) topicSource { return topicSource{f.Cluster(), servicesOf(f)} }
