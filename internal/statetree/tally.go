package statetree

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file words and orders the tallies of the last step's changes. Each Tally comes from a
// counter, which has collected the changes of one kind (see counters.go).

// A Tally describes one kind of change and counts the rows that it affected.
type Tally struct {
	Phrase
	Count   int
	First   ID   // the first affected row, in tree order
	OfState bool // Former and Text are states
}

// Rows describes the affected rows with a count, such as "3 partitions". If there is only one row
// and its name is short, Rows returns the name instead.
func (x Tally) Rows() string {
	const longestName = 16
	s := x.First.Subject()
	switch {
	case x.First.IsZnode():
		return text.Plural(x.Count, "znode")
	case s.Kind == model.NoSubject:
		return x.First.Name()
	case x.Count == 1 && len(IDOf(s).FullName()) <= longestName:
		return IDOf(s).FullName()
	default:
		return text.Plural(x.Count, s.Kind.String())
	}
}

// tallies returns a Tally for each counter, the most severe first. It may reorder and shorten
// cs.all, so call it last.
func (cs *counterSet) tallies() []Tally {
	// The queues grow and shrink at most steps, so they appear only if nothing else has changed.
	hasOtherChanges := slices.ContainsFunc(cs.all, func(c *counter) bool { return !c.isQueue() })
	if hasOtherChanges {
		cs.all = slices.DeleteFunc(cs.all, (*counter).isQueue)
	}
	slices.SortStableFunc(cs.all, func(a, b *counter) int { return cmp.Compare(b.priority(), a.priority()) })

	var tallies []Tally
	for _, c := range cs.all {
		tallies = append(tallies, Tally{Phrase: c.phrase(), Count: c.count, First: c.first, OfState: c.key.IsState()})
	}
	return tallies
}

func (c *counter) isQueue() bool {
	return c.first == eventQueue || c.first == requestBatch || c.first == requestQueues
}

// priority is the counter's severity, except that lists such as the watches rank below all others.
func (c *counter) priority() int {
	if c.first.kind() == fieldRow {
		return int(Normal) - 1
	}
	return int(c.severity)
}

var (
	znodeVerbs  = [...]string{Modified: "set", Added: "created", Removed: "deleted"}
	memberVerbs = [...]string{Added: "added to", Removed: "removed from"}
)

// phrase describes the changes that c has counted.
func (c *counter) phrase() Phrase {
	p := Phrase{Label: c.key.Label(), Severity: c.severity}
	hasSeveralTransitions := len(c.formerTexts) > 1 || len(c.newTexts) > 1
	switch {
	case c.first.IsZnode(): // "set below /brokers/topics"
		p.Label = znodeVerbs[c.change]
		p.Text = string(c.ancestor)
		if c.ancestor != c.first {
			p.Label += " below"
		}
	case c.change != Modified: // "removed from liveBrokers"
		p.Label = memberVerbs[c.change]
		p.Text = c.field.id.Name()
		if c.field.id == allTopics && c.subject == model.ReplicaSubject {
			p.Text = replicaStates.Name()
		}
	case c.key.isBrokerList() && hasSeveralTransitions: // "ISR: brokers 1 and 2 removed"
		p.Label += ":"
		p.Text = "changed"
		if !c.brokers.isEmpty() {
			p.Text = c.brokers.String()
		}
	default: // "leader 1 or 2 → 3"
		p.Former = alternatives(c.formerTexts)
		p.Text = alternatives(c.newTexts)
	}

	if c.key.IsState() {
		p.Label = ""
	}
	return p
}

// alternatives joins one or more texts, as in "1, 2 or 3".
func alternatives(texts []string) string {
	if len(texts) > maxAlternatives {
		return "various"
	}
	if len(texts) == 1 {
		return texts[0]
	}
	last := len(texts) - 1
	return strings.Join(texts[:last], ", ") + " or " + texts[last]
}
