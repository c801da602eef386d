package state

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// Coverage records which facts about a cluster are unknown at one point in time. The zero value
// means that all facts are known.
type Coverage struct {
	all     []*MissingFacts
	byTopic map[string][]*MissingFacts // under "", those that concern every topic
}

// Coverage computes which facts about the cluster are unknown. Use it when making many checks in a
// row. For a single check, use CheckFacts or CheckTopicFacts.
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

// CheckFacts returns nil if the given facts are known for the cluster and all its topics. Otherwise
// it returns the reason why one of them is unknown.
func (s *Cluster) CheckFacts(facts Facts) *MissingFacts {
	missing := s.Coverage().CheckFacts(facts)
	if missing != nil && s.answers.Asked() {
		missing = new(*missing)
		missing.brokersAsked = true
	}
	return missing
}

// CheckTopicFacts is like CheckFacts but considers only cluster-wide facts and those of the given topic.
func (s *Cluster) CheckTopicFacts(topic string, facts Facts) *MissingFacts {
	return s.Coverage().CheckTopicFacts(topic, facts)
}

// CheckFacts returns the reason why one of the given facts is unknown, or nil if all of them are known.
func (c Coverage) CheckFacts(facts Facts) *MissingFacts { return firstMissing(c.all, facts) }

// CheckTopicFacts is like CheckFacts but considers only cluster-wide facts and those of the given topic.
func (c Coverage) CheckTopicFacts(topic string, facts Facts) *MissingFacts {
	return cmp.Or(firstMissing(c.byTopic[""], facts), firstMissing(c.byTopic[topic], facts))
}

// Unread returns a Coverage limited to the facts that are unknown because a znode could not be read.
func (c Coverage) Unread() Coverage {
	if c.all == nil {
		return c
	}
	other := func(l *MissingFacts) bool { return l.Path == "" }
	out := Coverage{all: slices.DeleteFunc(slices.Clone(c.all), other), byTopic: maps.Clone(c.byTopic)}
	out.byTopic[""] = slices.DeleteFunc(slices.Clone(c.byTopic[""]), other)
	return out
}

// Missing returns the facts that are unknown for topic. If topic is "", it returns only those that
// are unknown cluster-wide.
func (c Coverage) Missing(topic string) (facts Facts) {
	for _, l := range c.byTopic[""] {
		facts |= l.Facts
	}
	for _, l := range c.byTopic[topic] {
		facts |= l.Facts
	}
	return facts
}

// Paths returns the paths of the unreadable znodes that hold any of the given facts.
func (c Coverage) Paths(facts Facts) (paths []string) {
	for _, l := range c.all {
		if l.Facts&facts != 0 && l.Path != "" {
			paths = append(paths, l.Path)
		}
	}
	return paths
}

// NotRead returns a one-line message naming the unreadable znodes that hold any of the given facts.
// It returns nil if there are no such znodes.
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

// missingFacts returns the facts that are unknown because the znode could not be read. It returns
// nil if the znode was read or holds no facts.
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

// CheckZnode returns the reason why the znode at path is unknown, or nil. A znode is unknown if it
// could not be read or one of its ancestors could not be listed.
func (s *Cluster) CheckZnode(path string) *MissingFacts {
	for up := path; s.refused > 0 && up != ""; up = model.ParentPath(up) {
		if e := s.znodeErrors[up]; e.Refused && (up == path || !s.lookup(path).Exists) {
			return e.missingFacts()
		}
	}
	return nil
}
