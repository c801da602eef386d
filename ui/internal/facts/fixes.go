package facts

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/words"
)

// FixesFor returns the most severe fixable problem that affects subject s, or nil if there is none.
// The result lists only the remedies that OwnFixes selects.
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

// OwnFixes returns a copy of problem c with only the remedies that help subject s. If there are
// none, it tries the problem that caused c, looking for remedies that help that problem's own
// subject. It returns nil if it still finds none.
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

// BestFix returns the first remedy for a topic's most severe fixable problem, or nil.
func BestFix(f *model.Frame, topic string) *model.Fix {
	if c := FixesFor(f.Attention, words.TopicSubject(topic)); c != nil {
		return &c.Fix[0]
	}
	return nil
}

// CauseOf returns the problem that caused problem c, or c itself if no cause is known.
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
