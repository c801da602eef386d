package statetree

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// A Tally describes one kind of change and counts the rows that it affected.
type Tally struct {
	Phrase
	Count   int
	First   ID
	OfState bool // Former and Text are states
}

// Rows describes the affected rows with a count, such as "3 partitions". If there is only one row
// and its name is short, Rows returns the name instead.
func (x Tally) Rows() string {
	const longestName = 16
	switch s := x.First.Subject(); {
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
	field       *field // nil for the controller and for znodes
	subject     model.SubjectKind
	topZnode    string // the first part of a znode's path, so that the znodes have a useful ancestor
	change      Change
	key         Key
	former, now Datum // only as far as they make it another kind of change
	severity    Severity
}

// A counter accumulates the changes of one kind, which become a Tally.
type counter struct {
	changeKind
	count          int
	first          ID
	ancestor       ID       // of all its znodes
	from, to       []string // the first distinct values
	removed, added []string // the brokers, if the values are lists of them
}

// counters holds one counter for each kind of change.
type counters struct {
	byKind map[changeKind]*counter
	all    []*counter // in the order of the tree
}

func (cs *counters) add(id ID, kind changeKind) *counter {
	c := cs.byKind[kind]
	if c == nil {
		c = &counter{changeKind: kind, first: id, ancestor: id}
		cs.byKind[kind] = c
		cs.all = append(cs.all, c)
	}
	c.count++
	return c
}

func (cs *counters) addRow(id ID, change Change, modified values) {
	kind := changeKind{field: id.field(), subject: id.Subject().Kind, change: change}
	switch {
	case id.Parent() == Controller && (kind.field.list == nil || change != Modified): // its members are counted
	case change == Modified:
		for _, v := range modified {
			cs.addValue(id, kind, v)
		}
	default:
		if (kind.field.id == liveBrokers && change == Removed) || (kind.field.id == ineligible && change == Added) {
			kind.severity = Degraded
		}
		cs.add(id, kind)
	}
}

func (cs *counters) addZnode(id ID, change Change) {
	top, _, _ := strings.Cut(string(id[1:]), "/")
	c := cs.add(id, changeKind{topZnode: top, change: change})
	for !strings.HasPrefix(string(id+"/"), string(c.ancestor+"/")) {
		c.ancestor = c.ancestor.Parent()
	}
}

// maxAlternatives is how many distinct values a Tally names.
const maxAlternatives = 5

func (cs *counters) addValue(id ID, kind changeKind, v Value) {
	kind.key = v.Key
	kind.severity = v.Phrase().Severity
	if v.IsState() || v.Former.presence != present {
		kind.former = v.Former
	}
	if v.IsState() || v.Now.presence != present {
		kind.now = v.Now
	}
	var removed, added []string
	if v.isBrokerList() && v.Former.IsKnown() && v.Now.IsKnown() {
		former := v.Former.sortedBrokers()
		now := v.Now.sortedBrokers()
		removed = without(former, now)
		added = without(now, former)
		if v.attribute == attrISR && !slices.Equal(former, now) { // their order would make equal ISRs look different
			v.Former = textOf(strings.Join(former, ","))
			v.Now = textOf(strings.Join(now, ","))
		}
	}
	if v.attribute == attrISR && len(removed) > 0 {
		kind.severity = Degraded
	}
	c := cs.add(id, kind)
	c.removed = addToSet(c.removed, removed...)
	c.added = addToSet(c.added, added...)
	if len(c.from) <= maxAlternatives {
		c.from = addToSet(c.from, v.Former.text)
	}
	if len(c.to) <= maxAlternatives {
		c.to = addToSet(c.to, v.Now.text)
	}
}

func (k Key) isBrokerList() bool {
	return slices.Contains([]attribute{attrISR, attrAssignment, attrAdding, attrRemoving}, k.attribute)
}

// sortedBrokers takes a result of idsOf.
func (d Datum) sortedBrokers() (ids []string) {
	if d.presence == present {
		ids = strings.Split(d.text, ",")
		slices.SortFunc(ids, shorterFirst)
	}
	return ids
}

// shorterFirst puts numbers in order.
func shorterFirst(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

// addToSet adds to a sorted set.
func addToSet(set []string, texts ...string) []string {
	for _, text := range texts {
		i, found := slices.BinarySearchFunc(set, text, shorterFirst)
		if !found {
			set = slices.Insert(set, i, text)
		}
	}
	return set
}

// tallies returns the worst first, and lists such as the watches last. The queues grow and shrink at most steps, so
// they appear only if nothing else has changed.
func (cs *counters) tallies() (all []Tally) {
	isQueue := func(c *counter) bool {
		return c.first == eventQueue || c.first == requestBatch || c.first == requestQueues
	}
	if slices.ContainsFunc(cs.all, func(c *counter) bool { return !isQueue(c) }) {
		cs.all = slices.DeleteFunc(cs.all, isQueue)
	}

	rank := func(c *counter) int {
		if c.first.kind() == fieldRow {
			return 1
		}
		return -int(c.severity)
	}
	slices.SortStableFunc(cs.all, func(a, b *counter) int { return rank(a) - rank(b) })

	for _, c := range cs.all {
		all = append(all, Tally{Phrase: c.phrase(), Count: c.count, First: c.first, OfState: c.key.IsState()})
	}
	return all
}

var (
	znodeVerbs  = [...]string{Modified: "set", Added: "created", Removed: "deleted"}
	memberVerbs = [...]string{Added: "added to", Removed: "removed from"}
)

func (c *counter) phrase() Phrase {
	p := Phrase{Label: c.key.Label(), Severity: c.severity}
	hasManyLists := c.key.isBrokerList() && len(c.from)+len(c.to) > 2
	switch {
	case c.first.IsZnode():
		p.Label = znodeVerbs[c.change]
		p.Text = string(c.ancestor)
		if c.ancestor != c.first {
			p.Label += " below"
		}
	case c.change != Modified && c.field.id == allTopics && c.subject == model.ReplicaSubject:
		p.Label = memberVerbs[c.change]
		p.Text = replicaStates.Name()
	case c.change != Modified:
		p.Label = memberVerbs[c.change]
		p.Text = c.field.id.Name()
	case hasManyLists:
		p.Label += ":"
		p.Text = cmp.Or(brokerDiff{c.removed, c.added}.String(), "changed")
	default:
		p.Former = alternatives(c.from)
		p.Text = alternatives(c.to)
	}
	if c.key.IsState() {
		p.Label = ""
	}
	return p
}

func alternatives(texts []string) string {
	switch last := len(texts) - 1; {
	case len(texts) > maxAlternatives:
		return "various"
	case last > 0:
		return strings.Join(texts[:last], ", ") + " or " + texts[last]
	}
	return texts[0]
}
