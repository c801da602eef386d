package facts

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// A TopicSource lists all topics in display order. Unhealthy topics come first, most severe at the
// top, followed by the other topics by name and finally Kafka's internal topics.
type TopicSource struct {
	V  *model.View
	By *model.Services // may be nil, or of an earlier frame
}

var internalTopics = []string{model.GroupMetadataTopic, model.TransactionStateTopic}

func (s TopicSource) Troubled() []string {
	if s.By == nil {
		return nil
	}
	return s.By.Troubled
}

// place is negative for a topic in trouble, positive for one of Kafka's own, and 0 for all others.
func (s TopicSource) place(name string) int {
	if rank := s.By.Topic(name).Rank; rank > 0 {
		return rank - 1 - len(s.Troubled())
	}
	return slices.Index(internalTopics, name) + 1
}

func (s TopicSource) Compare(a, b string) int {
	return cmp.Or(s.place(a)-s.place(b), strings.Compare(a, b))
}
func (s TopicSource) Has(k string) bool              { return s.V.KnowsTopic(k) }
func (s TopicSource) First() (string, bool)          { return s.next("", -len(s.Troubled()), +1) }
func (s TopicSource) Last() (string, bool)           { return s.next("", len(internalTopics), -1) }
func (s TopicSource) After(k string) (string, bool)  { return s.next(k, s.place(k), +1) }
func (s TopicSource) Before(k string) (string, bool) { return s.next(k, s.place(k), -1) }

// next searches from a place on, in a direction. from is the topic to go past, or empty.
func (s TopicSource) next(from string, place, direction int) (string, bool) {
	for ; place >= -len(s.Troubled()) && place <= len(internalTopics); place += direction {
		var name string
		switch {
		case place < 0:
			name = s.Troubled()[len(s.Troubled())+place]
		case place > 0:
			name = internalTopics[place-1]
		default:
			name = s.nextByName(from, direction)
		}
		if name != from && s.Has(name) && s.place(name) == place {
			return name, true
		}
		from = ""
	}
	return "", false
}

// nextByName is next within place 0. It is empty at the end.
func (s TopicSource) nextByName(from string, direction int) string {
	step := s.V.TopicAfter
	if direction < 0 {
		step = s.V.TopicBefore
	}
	t := step(from)
	if from == "" && direction < 0 {
		t = s.V.LastTopic()
	}
	for ; t != nil; t = step(t.Name) {
		if s.place(t.Name) == 0 {
			return t.Name
		}
	}
	return ""
}

func (s TopicSource) All(yield func(*model.Topic) bool) {
	for name, ok := s.First(); ok && yield(s.V.Topic(name)); {
		name, ok = s.After(name)
	}
}

// WorstFirst returns f's topics ordered by its current health assessment, least healthy first.
func WorstFirst(f *model.Frame) TopicSource { return TopicSource{f.Cluster(), ServicesOf(f)} }
