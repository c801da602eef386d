package facts

import (
	"fmt"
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

// FixTitle cuts a long remedy after its first step. The dialog has them all.
func FixTitle(r *model.Remedy) string {
	const long = 120
	const then = ", then "
	steps, shown := strings.Split(r.Do, then), 1
	if BeginsByAbandoning(r) { // all remedies begin with that
		shown++
	}
	if len(steps) > shown && len(r.Do) > long {
		return fmt.Sprintf("%s, … (%d steps)", strings.Join(steps[:shown], then), len(r.Order))
	}
	return r.Do
}

func BeginsByAbandoning(r *model.Remedy) bool {
	return len(r.Order) > 0 && r.Order[0].Abandons
}

// FixCost says what a remedy loses, and how far it helps.
func FixCost(x *model.Fix, c *model.Concern) span {
	switch {
	case len(x.Loses) > 0:
		text := "loses records of " + x.Loses[0]
		if more := len(x.Loses) + x.More - 1; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		return span{bad, text}
	case x.Harm >= model.LosesRecords:
		return span{bad, "loses records"}
	case x.Harm != model.Harmless:
		return span{warn, "has a side effect"}
	case EndsPause(x.Act): // there is nothing to test
		return span{}
	case !x.Tried:
		return span{warn, "not tested"}
	case !x.Tested:
		return span{warn, "worked in a simulation; may not on real brokers"}
	case len(x.Helps) < c.Count-c.LeftOut:
		return span{good, fmt.Sprintf("tested on a copy: fixes %d of %d, no data loss", len(x.Helps), c.Count-c.LeftOut)}
	case len(x.Helps) < c.Count:
		return span{good, fmt.Sprintf("tested on a copy for %d of them: no data loss", len(x.Helps))}
	}
	return span{good, "tested on a copy: no data loss"}
}

// BestFix is the first remedy for a topic, or nil.
func BestFix(f *model.Frame, topic string) *model.Fix {
	if c := FixesFor(f.Attention, words.TopicSubject(topic)); c != nil {
		return &c.Fix[0]
	}
	return nil
}

// EndsPause reports whether all that a remedy does is to take or drop a held step.
func EndsPause(act []model.Command) bool {
	if len(act) != 1 {
		return false
	}
	_, drops := act[0].(model.DropStep)
	return drops || LetsRun(act[0])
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

// LetsRun reports whether a command lets a paused controller take steps.
func LetsRun(c model.Command) bool {
	switch c.(type) {
	case model.Continue, model.StepBy, model.RunUntil:
		return true
	}
	return false
}
