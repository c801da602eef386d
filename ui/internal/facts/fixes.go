package facts

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/words"
)

// FixesFor is the worst concern of a subject that has remedies for it, or nil.
func FixesFor(a *model.Attention, s model.Subject) *model.Concern {
	for c := range a.All {
		if !IsAbout(c, s) {
			continue
		}
		if own := OwnFixes(a, c, s); own != nil {
			return own
		}
	}
	return nil
}

// OwnFixes is a concern with only those remedies that help one subject, or else its cause with those
// that help that. It is nil if there are none.
func OwnFixes(a *model.Attention, c *model.Concern, s model.Subject) *model.Concern {
	if s.Kind == model.ReplicaSubject {
		s.Kind, s.Broker = model.PartitionSubject, 0
	}
	own := *c
	own.Fix = nil
	for _, x := range c.Fix {
		if slices.ContainsFunc(x.Helps, func(h model.Subject) bool { return h == s || s.Kind == model.TopicSubject && h.Topic == s.Topic }) {
			own.Fix = append(own.Fix, x)
		}
	}
	if own.Fix != nil {
		return &own
	}
	if cause := CauseOf(a, c); cause != c {
		return OwnFixes(a, cause, cause.About)
	}
	return nil
}

func IsAbout(c *model.Concern, s model.Subject) bool {
	switch s.Kind {
	case model.PartitionSubject, model.ReplicaSubject:
		return c.Has(model.TP(s.Topic, s.Partition))
	case model.TopicSubject:
		_, itself := slices.BinarySearch(c.Topics, s.Topic)
		_, part := slices.BinarySearchFunc(c.Partitions, s.Topic, func(tp model.TopicPartition, t string) int { return strings.Compare(tp.Topic, t) })
		return itself || part
	}
	return c.About == s
}

// BestFix is the first remedy for a topic, or nil.
func BestFix(f *model.Frame, topic string) *model.Fix {
	if c := FixesFor(f.Attention, words.TopicSubject(topic)); c != nil {
		return &c.Fix[0]
	}
	return nil
}

// CauseOf is the concern that c follows from, or else c itself.
func CauseOf(a *model.Attention, c *model.Concern) *model.Concern {
	for i := range a.Concerns {
		for j := range a.Concerns[i].Effects {
			if a.Concerns[i].Effects[j].Key == c.Key {
				return &a.Concerns[i]
			}
		}
	}
	return c
}
