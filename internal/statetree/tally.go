package statetree

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// This file condenses the last step's changes into a few lines, such as "3 partitions: ISR 1,2 → 2".
// The indexer passes each changed row to a set of counters. Changes with the same changeKind share
// a counter, and each counter becomes one Tally.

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
		return model.Plural(x.Count, "znode")
	case s.Kind == model.NoSubject:
		return x.First.Name()
	case x.Count == 1 && len(IDOf(s).FullName()) <= longestName:
		return IDOf(s).FullName()
	default:
		return model.Plural(x.Count, s.Kind.String())
	}
}

// A changeKind is the key that decides which changes are counted in the same Tally.
type changeKind struct {
	change   Change
	severity Severity

	// Where the row is.
	field    *field // nil for the controller and for znodes
	subject  model.SubjectKind
	topZnode string // the first element of a znode's path, so that a tally's znodes share more than "/"

	// Which value of a modified row has changed. former and now are set only if they are states,
	// absent or unknown. So "leader 1 → 2" is counted with "leader 2 → 3", but not with "leader 1 → none".
	key                         Key
	formerCategory, newCategory Datum
}

// A counter accumulates the changes of one kind, which become a Tally.
type counter struct {
	changeKind
	count int
	first ID

	ancestor              ID         // for znodes: the deepest path that includes them all
	formerTexts, newTexts []string   // for modified values: the first distinct old and new texts, sorted
	brokers               brokerDiff // for lists of brokers: those removed from or added to any of the lists
}

// counterSet holds one counter for each kind of change.
type counterSet struct {
	byKind map[changeKind]*counter
	all    []*counter // in tree order of their first rows
}

// add counts a change of the given kind and returns its counter.
func (cs *counterSet) add(id ID, kind changeKind) *counter {
	c := cs.byKind[kind]
	if c == nil {
		c = &counter{changeKind: kind, first: id, ancestor: id}
		cs.byKind[kind] = c
		cs.all = append(cs.all, c)
	}
	c.count++
	return c
}

// addRow counts the change of a row of the in-memory state. Each value in modified counts separately.
func (cs *counterSet) addRow(id ID, change Change, modified values) {
	kind := changeKind{field: id.field(), subject: id.Subject().Kind, change: change}

	// A field's change is counted through its members. The exception is a modified list, whose
	// entries aren't compared.
	if id.Parent() == Controller {
		isModifiedList := kind.field.isList() && change == Modified
		if !isModifiedList {
			return
		}
	}

	if change == Modified {
		for _, v := range modified {
			cs.addValue(id, kind, v)
		}
		return
	}

	lostBroker := kind.field.id == liveBrokers && change == Removed
	blockedDeletion := kind.field.id == ineligible && change == Added
	if lostBroker || blockedDeletion {
		kind.severity = Degraded
	}
	cs.add(id, kind)
}

func (cs *counterSet) addZnode(id ID, change Change) {
	top, _, _ := strings.Cut(strings.TrimPrefix(string(id), "/"), "/")
	c := cs.add(id, changeKind{topZnode: top, change: change})

	// Move the ancestor up until it includes this znode too.
	for !strings.HasPrefix(string(id+"/"), string(c.ancestor+"/")) {
		c.ancestor = c.ancestor.Parent()
	}
}

// maxAlternatives is how many distinct values a Tally names.
const maxAlternatives = 5

// addValue counts the change of one of a row's values.
func (cs *counterSet) addValue(id ID, kind changeKind, v Value) {
	kind.key = v.Key
	kind.severity = v.Phrase().Severity
	if v.IsState() || v.Former.presence != valuePresent {
		kind.formerCategory = v.Former
	}
	if v.IsState() || v.Now.presence != valuePresent {
		kind.newCategory = v.Now
	}

	var diff brokerDiff
	if v.isBrokerList() && v.Former.IsKnown() && v.Now.IsKnown() {
		former := v.Former.sortedBrokers()
		now := v.Now.sortedBrokers()
		diff = diffBrokers(former, now)

		// Show ISRs sorted, so that equal sets look the same, unless only the order has changed.
		if v.attribute == attrISR && !slices.Equal(former, now) {
			v.Former = textOf(strings.Join(former, ","))
			v.Now = textOf(strings.Join(now, ","))
		}
	}
	if v.attribute == attrISR && len(diff.removed) > 0 {
		kind.severity = Degraded
	}

	c := cs.add(id, kind)
	c.brokers.removed = addToSet(c.brokers.removed, diff.removed...)
	c.brokers.added = addToSet(c.brokers.added, diff.added...)

	// Keep one text more than the limit, to show that it was exceeded.
	if len(c.formerTexts) <= maxAlternatives {
		c.formerTexts = addToSet(c.formerTexts, v.Former.text)
	}
	if len(c.newTexts) <= maxAlternatives {
		c.newTexts = addToSet(c.newTexts, v.Now.text)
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
	case c.key.isBrokerList() && hasSeveralTransitions: // "ISR: brokers 1,2 removed"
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

func (k Key) isBrokerList() bool {
	return slices.Contains([]attribute{attrISR, attrAssignment, attrAdding, attrRemoving}, k.attribute)
}

// sortedBrokers splits a Datum made by idsOf into its broker IDs, in numeric order.
func (d Datum) sortedBrokers() []string {
	if d.presence != valuePresent {
		return nil
	}
	ids := strings.Split(d.text, ",")
	slices.SortFunc(ids, shorterFirst)
	return ids
}

// shorterFirst orders texts by length and then alphabetically, which puts "9" before "10".
func shorterFirst(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

// addToSet inserts texts into a set that is sorted by shorterFirst, and returns the updated set.
func addToSet(set []string, texts ...string) []string {
	for _, text := range texts {
		i, found := slices.BinarySearchFunc(set, text, shorterFirst)
		if !found {
			set = slices.Insert(set, i, text)
		}
	}
	return set
}
