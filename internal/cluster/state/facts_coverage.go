package state

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// Coverage tells which facts of a cluster are not known, at one moment. The zero value lacks nothing.
type Coverage struct {
	all     []*Lack
	byTopic map[string][]*Lack // under "", those that concern every topic
}

// Coverage is for many questions in a row; for one, there are Lacks and LacksOf.
func (s *Cluster) Coverage() Coverage {
	c := Coverage{byTopic: map[string][]*Lack{}}
	add := func(topic string, l *Lack) {
		c.all = append(c.all, l)
		c.byTopic[topic] = append(c.byTopic[topic], l)
	}
	add("", &Lack{Facts: ControllerMemory, Reason: NotInZooKeeper})
	if s.Pasted() {
		add("", &Lack{Facts: s.config.Paste.lacks(), Reason: NotInPaste})
	}
	if s.cluster.KRaft {
		l := &Lack{Facts: ZooKeeperMode | LiveBrokers, Reason: OwnedByKRaft}
		if s.outdated() {
			l.Facts |= States
		}
		add("", l)
	}
	for _, e := range s.ZnodeErrors() {
		if l := e.lack(); l != nil {
			add(model.ParsePath(e.Path).Topic, l)
		}
	}
	return c
}

// Lacks finds a reason why one of these facts is not known, of the cluster or of any topic. It is nil if all are.
func (s *Cluster) Lacks(facts Facts) *Lack {
	lack := s.Coverage().Lacks(facts)
	if lack != nil && s.answers.Asked() {
		lack = new(*lack)
		lack.brokersAsked = true
	}
	return lack
}

// LacksOf is Lacks for a question to which no other topic matters.
func (s *Cluster) LacksOf(topic string, facts Facts) *Lack { return s.Coverage().LacksOf(topic, facts) }

// Lacks is that of its Cluster.
func (c Coverage) Lacks(facts Facts) *Lack { return firstLack(c.all, facts) }

// LacksOf is that of its Cluster.
func (c Coverage) LacksOf(topic string, facts Facts) *Lack {
	return cmp.Or(firstLack(c.byTopic[""], facts), firstLack(c.byTopic[topic], facts))
}

// Unread is the coverage with only what is lacking because a znode could not be read.
func (c Coverage) Unread() Coverage {
	if c.all == nil {
		return c
	}
	other := func(l *Lack) bool { return l.Path == "" }
	out := Coverage{all: slices.DeleteFunc(slices.Clone(c.all), other), byTopic: maps.Clone(c.byTopic)}
	out.byTopic[""] = slices.DeleteFunc(slices.Clone(c.byTopic[""]), other)
	return out
}

// Missing are the facts that are not known of a topic; for "", of any.
func (c Coverage) Missing(topic string) (facts Facts) {
	for _, l := range c.byTopic[""] {
		facts |= l.Facts
	}
	for _, l := range c.byTopic[topic] {
		facts |= l.Facts
	}
	return facts
}

// Paths lists the znodes that could not be read, and hold one of these facts.
func (c Coverage) Paths(facts Facts) (paths []string) {
	for _, l := range c.all {
		if l.Facts&facts != 0 && l.Path != "" {
			paths = append(paths, l.Path)
		}
	}
	return paths
}

// NotRead is Paths as one line for a list of what is not known, or nil.
func (c Coverage) NotRead(facts Facts) []string {
	const named = 5
	if paths := c.Paths(facts); paths != nil {
		return []string{"the contents of " + model.Printable(model.FirstOf(paths, named, ", ")) + ", which could not be read"}
	}
	return nil
}

func firstLack(list []*Lack, facts Facts) *Lack {
	for _, l := range list {
		if l.Facts&facts != 0 {
			return l
		}
	}
	return nil
}

// lack is nil if the znode was read, or holds no fact.
func (e ZnodeError) lack() *Lack {
	if !e.Refused || FactsAt(e.Path) == 0 {
		return nil
	}
	l := &Lack{Facts: FactsAt(e.Path), Reason: PermissionDenied, Path: e.Path}
	if e.Failed {
		l.Reason = ReadFailed
	}
	return l
}

// LackAt says why it is not known what is at a path: that znode could not be read, or one above it could not be listed.
func (s *Cluster) LackAt(path string) *Lack {
	for up := path; s.refused > 0 && up != ""; up = model.ParentPath(up) {
		if e := s.znodeErrors[up]; e.Refused && (up == path || !s.lookup(path).Exists) {
			return e.lack()
		}
	}
	return nil
}
