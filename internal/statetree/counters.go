package statetree

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// This file counts the last step's changes, so that they can be condensed into a few lines such as
// "3 partitions: ISR 1,2 → 2". The indexer passes each changed row to a counterSet. Changes with the
// same changeKind share a counter, and each counter later becomes one Tally.

// A changeKind is the key that decides which changes are counted in the same Tally.
type changeKind struct {
	change   Change
	severity Severity

	// Where the row is.
	field    *field // nil for the controller and for znodes
	subject  model.SubjectKind
	topZnode string // the first element of a znode's path, so that a tally's znodes share more than "/"

	// Which value of a modified row has changed, and from and to which category (see categoryOf).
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
	kind.formerCategory = categoryOf(v.Key, v.Former)
	kind.newCategory = categoryOf(v.Key, v.Now)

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

// categoryOf returns d if it deserves a Tally of its own, because it is a state, absent or unknown.
// All other values share the zero Datum as their category. So "leader 1 → 2" is counted with
// "leader 2 → 3", but not with "leader 1 → none".
func categoryOf(k Key, d Datum) Datum {
	if k.IsState() || d.presence != valuePresent {
		return d
	}
	return Datum{}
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
