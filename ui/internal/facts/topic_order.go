package facts

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A TopicSource lists all topics in display order. Unhealthy topics come first, most severe at the
// top, followed by the other topics by name and finally Kafka's internal topics.
//
// The list is never built. Instead, First, Last, After and Before step through it, returning false
// at its ends. To find its position, each topic is given a numbered slot. For example:
//
//	-2  the most troubled topic
//	-1  the only other troubled topic
//	 0  all ordinary topics, sorted by name
//	 1  __consumer_offsets
//	 2  __transaction_state
type TopicSource struct {
	View     *model.View       // determines which topics exist
	Services *finding.Services // determines their order; may be nil or come from an earlier frame
}

var internalTopics = []string{model.GroupMetadataTopic, model.TransactionStateTopic}

const (
	ordinarySlot      = 0 // shared by all topics that are neither troubled nor internal
	firstInternalSlot = 1
)

// wholeSlot takes the place of a topic's name, to start a search at the edge of a slot.
const wholeSlot = ""

// A direction is the way in which a search moves through a list.
type direction int

const (
	forward  direction = +1
	backward direction = -1
)

// Troubled returns the unhealthy topics, worst first. They may no longer exist.
func (s TopicSource) Troubled() []string {
	if s.Services == nil {
		return nil
	}
	return s.Services.Troubled
}

func (s TopicSource) firstSlot() int { return -len(s.Troubled()) }
func (s TopicSource) lastSlot() int  { return firstInternalSlot + len(internalTopics) - 1 }

// slot returns the slot that a topic belongs in.
func (s TopicSource) slot(topic string) int {
	if rank := s.Services.Topic(topic).Rank; rank > 0 {
		return s.firstSlot() + rank - 1 // ranks start at 1
	}
	if i := slices.Index(internalTopics, topic); i >= 0 {
		return firstInternalSlot + i
	}
	return ordinarySlot
}

// Compare orders two topics by their positions in the list.
func (s TopicSource) Compare(a, b string) int {
	return cmp.Or(s.slot(a)-s.slot(b), strings.Compare(a, b))
}

// Has reports whether the topic is in the list.
func (s TopicSource) Has(topic string) bool { return s.View.KnowsTopic(topic) }

// First returns the first topic in the list.
func (s TopicSource) First() (string, bool) { return s.next(wholeSlot, s.firstSlot(), forward) }

// Last returns the last topic in the list.
func (s TopicSource) Last() (string, bool) { return s.next(wholeSlot, s.lastSlot(), backward) }

// After returns the topic that follows the given one, even if that no longer exists.
func (s TopicSource) After(topic string) (string, bool) { return s.next(topic, s.slot(topic), forward) }

// Before returns the topic that precedes the given one, even if that no longer exists.
func (s TopicSource) Before(topic string) (string, bool) {
	return s.next(topic, s.slot(topic), backward)
}

// next returns the nearest existing topic in the given direction, starting in the given slot.
// Within that slot, the search starts just beyond the topic from, or covers all of it for wholeSlot.
func (s TopicSource) next(from string, slot int, dir direction) (string, bool) {
	for ; slot >= s.firstSlot() && slot <= s.lastSlot(); slot += int(dir) {
		candidate := s.candidateIn(slot, from, dir)

		// An internal topic that is troubled belongs among the troubled ones, not in its usual slot.
		if candidate != from && s.Has(candidate) && s.slot(candidate) == slot {
			return candidate, true
		}
		from = wholeSlot
	}
	return "", false
}

// candidateIn returns the only topic of a troubled or internal slot, or the next topic in ordinarySlot.
func (s TopicSource) candidateIn(slot int, from string, dir direction) string {
	switch {
	case slot < ordinarySlot:
		return s.Troubled()[slot-s.firstSlot()]
	case slot >= firstInternalSlot:
		return internalTopics[slot-firstInternalSlot]
	}
	return s.nextOrdinary(from, dir)
}

// nextOrdinary is like next, but searches only ordinarySlot. It returns "" if it finds no topic.
func (s TopicSource) nextOrdinary(from string, dir direction) string {
	step := s.View.TopicAfter
	if dir == backward {
		step = s.View.TopicBefore
	}

	topic := step(from)
	if from == wholeSlot && dir == backward {
		topic = s.View.LastTopic()
	}
	for ; topic != nil; topic = step(topic.Name) {
		if s.slot(topic.Name) == ordinarySlot {
			return topic.Name
		}
	}
	return ""
}

// All yields every topic in the list, in order.
func (s TopicSource) All(yield func(*model.Topic) bool) {
	for name, ok := s.First(); ok; name, ok = s.After(name) {
		if !yield(s.View.Topic(name)) {
			return
		}
	}
}

// WorstFirst returns f's topics ordered by its current health assessment, least healthy first.
func WorstFirst(f *frame.Frame) TopicSource {
	return TopicSource{View: f.Cluster(), Services: ServicesOf(f)}
}
