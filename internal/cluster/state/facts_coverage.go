package state

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// Coverage tells which facts of a cluster are not known, at one moment. The zero value lacks nothing.
type Coverage struct {
	all     []*MissingFacts
	byTopic map[string][]*MissingFacts // under "", those that concern every topic
}

// Coverage is for many questions in a row; for one, there are CheckFacts and CheckTopicFacts.
func (s *Cluster) Coverage() Coverage {
	c := Coverage{byTopic: map[string][]*MissingFacts{}}
	add := func(topic string, l *MissingFacts) {
		c.all = append(c.all, l)
		c.byTopic[topic] = append(c.byTopic[topic], l)
	}
	add("", &MissingFacts{Facts: ControllerMemory, Reason: NotInZooKeeper})
	if s.Pasted() {
		add("", &MissingFacts{Facts: s.config.Paste.missingFacts(), Reason: NotInPaste})
	}
	if s.cluster.KRaft {
		l := &MissingFacts{Facts: ZooKeeperMode | LiveBrokers, Reason: OwnedByKRaft}
		if s.outdated() {
			l.Facts |= States
		}
		add("", l)
	}
	for _, e := range s.ZnodeErrors() {
		if l := e.missingFacts(); l != nil {
			add(model.ParsePath(e.Path).Topic, l)
		}
	}
	return c
}

// CheckFacts finds a reason why one of these facts is not known, of the cluster or of any topic. It is nil if all are.
func (s *Cluster) CheckFacts(facts Facts) *MissingFacts {
	missing := s.Coverage().CheckFacts(facts)
	if missing != nil && s.answers.Asked() {
		missing = new(*missing)
		missing.brokersAsked = true
	}
	return missing
}

// CheckTopicFacts is CheckFacts for a question to which no other topic matters.
func (s *Cluster) CheckTopicFacts(topic string, facts Facts) *MissingFacts {
	return s.Coverage().CheckTopicFacts(topic, facts)
}

// CheckFacts is that of its Cluster.
func (c Coverage) CheckFacts(facts Facts) *MissingFacts { return firstMissing(c.all, facts) }

// CheckTopicFacts is that of its Cluster.
func (c Coverage) CheckTopicFacts(topic string, facts Facts) *MissingFacts {
	return cmp.Or(firstMissing(c.byTopic[""], facts), firstMissing(c.byTopic[topic], facts))
}

// Unread is the coverage with only what is lacking because a znode could not be read.
func (c Coverage) Unread() Coverage {
	if c.all == nil {
		return c
	}
	other := func(l *MissingFacts) bool { return l.Path == "" }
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

func firstMissing(list []*MissingFacts, facts Facts) *MissingFacts {
	for _, l := range list {
		if l.Facts&facts != 0 {
			return l
		}
	}
	return nil
}

// missingFacts is nil if the znode was read, or holds no fact.
func (e ZnodeError) missingFacts() *MissingFacts {
	if !e.Refused || FactsAt(e.Path) == 0 {
		return nil
	}
	l := &MissingFacts{Facts: FactsAt(e.Path), Reason: PermissionDenied, Path: e.Path}
	if e.Failed {
		l.Reason = ReadFailed
	}
	return l
}

// CheckZnode says why it is not known what is at a path: that znode could not be read, or one above it could not be listed.
func (s *Cluster) CheckZnode(path string) *MissingFacts {
	for up := path; s.refused > 0 && up != ""; up = model.ParentPath(up) {
		if e := s.znodeErrors[up]; e.Refused && (up == path || !s.lookup(path).Exists) {
			return e.missingFacts()
		}
	}
	return nil
}
