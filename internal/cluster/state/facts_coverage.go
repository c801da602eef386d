package state

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model/znode"
)

// Coverage records which facts about a cluster are unknown at one point in time. The zero value
// means that all facts are known.
type Coverage struct {
	all     []*MissingFacts
	byTopic map[string][]*MissingFacts // the same entries, by the topic that they concern or under clusterWide
}

// clusterWide is the key in Coverage.byTopic for the missing facts that concern every topic.
const clusterWide = ""

// Coverage computes which facts about the cluster are unknown. Use it when making many checks in a
// row. For a single check, use CheckFacts or CheckTopicFacts.
func (s *Cluster) Coverage() Coverage {
	c := Coverage{byTopic: map[string][]*MissingFacts{}}
	add := func(topic string, missing *MissingFacts) {
		c.all = append(c.all, missing)
		c.byTopic[topic] = append(c.byTopic[topic], missing)
	}

	add(clusterWide, &MissingFacts{Facts: ControllerMemory, Reason: NotInZooKeeper})
	if s.Pasted() {
		add(clusterWide, &MissingFacts{Facts: s.config.Paste.missingFacts(), Reason: NotInPaste})
	}
	if s.cluster.KRaft {
		missing := &MissingFacts{Facts: ZooKeeperMode | LiveBrokers, Reason: OwnedByKRaft}
		if s.znodesMayBeStale() {
			missing.Facts |= States
		}
		add(clusterWide, missing)
	}

	// A path that belongs to no topic has the topic "", so its facts are missing cluster-wide.
	for _, e := range s.ZnodeErrors() {
		if missing := e.missingFacts(); missing != nil {
			add(znode.ParsePath(e.Path).Topic, missing)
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
	return cmp.Or(firstMissing(c.byTopic[clusterWide], facts), firstMissing(c.byTopic[topic], facts))
}

// Unread returns a Coverage limited to the facts that are unknown because a znode could not be read.
func (c Coverage) Unread() Coverage {
	if c.all == nil {
		return c
	}

	hasNoPath := func(missing *MissingFacts) bool { return missing.Path == "" }
	unread := Coverage{
		all:     slices.DeleteFunc(slices.Clone(c.all), hasNoPath),
		byTopic: maps.Clone(c.byTopic),
	}
	// The entries of individual topics need no filtering, because they all come from unreadable znodes.
	unread.byTopic[clusterWide] = slices.DeleteFunc(slices.Clone(c.byTopic[clusterWide]), hasNoPath)
	return unread
}

// Missing returns the facts that are unknown for topic. If topic is "", it returns only those that
// are unknown cluster-wide.
func (c Coverage) Missing(topic string) (facts Facts) {
	for _, missing := range c.byTopic[clusterWide] {
		facts |= missing.Facts
	}
	for _, missing := range c.byTopic[topic] {
		facts |= missing.Facts
	}
	return facts
}

// Paths returns the paths of the unreadable znodes that hold any of the given facts.
func (c Coverage) Paths(facts Facts) (paths []string) {
	for _, missing := range c.all {
		if missing.Facts&facts != 0 && missing.Path != "" {
			paths = append(paths, missing.Path)
		}
	}
	return paths
}

// NotRead returns a one-line message naming the unreadable znodes that hold any of the given facts.
// It returns nil if there are no such znodes.
func (c Coverage) NotRead(facts Facts) []string {
	const maxPathsNamed = 5

	paths := c.Paths(facts)
	if paths == nil {
		return nil
	}
	names := text.Printable(text.FirstOf(paths, maxPathsNamed, ", "))
	return []string{"the contents of " + names + ", which could not be read"}
}

// firstMissing returns the first entry in list that concerns any of the given facts, or nil.
func firstMissing(list []*MissingFacts, facts Facts) *MissingFacts {
	for _, missing := range list {
		if missing.Facts&facts != 0 {
			return missing
		}
	}
	return nil
}

// missingFacts returns the facts that are unknown because the znode could not be read. It returns
// nil if the znode was read or holds no facts.
func (e ZnodeError) missingFacts() *MissingFacts {
	if !e.ReadFailed || FactsAt(e.Path) == 0 {
		return nil
	}

	missing := &MissingFacts{Facts: FactsAt(e.Path), Reason: PermissionDenied, Path: e.Path}
	if e.Failed {
		missing.Reason = ReadFailed
	}
	return missing
}

// CheckZnode returns the reason why the znode at path is unknown, or nil. A znode is unknown if it
// could not be read or one of its ancestors could not be listed.
func (s *Cluster) CheckZnode(path string) *MissingFacts {
	if s.unreadableCount <= 0 { // no read has failed
		return nil
	}

	// Check the znode and then its ancestors. An unreadable ancestor doesn't matter if the znode
	// itself was seen.
	for current := path; current != ""; current = znode.ParentPath(current) {
		e := s.znodeErrors[current]
		if e.ReadFailed && (current == path || !s.lookup(path).Exists) {
			return e.missingFacts()
		}
	}
	return nil
}
