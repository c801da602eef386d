package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/model"
)

// topics checks the topics and their partitions. Topics that are marked for deletion are not
// copied, but read when the rest is written back. known are the ids that the brokers use.
func (c *checker) topics(known map[string]model.Uuid) {
	used := map[int32]bool{} // brokers with replicas that count
	byID := map[model.Uuid]*sharing{}
	for t := range c.s.Topics() {
		if !t.Exists {
			continue
		}
		read := preparation
		if t.Deleting {
			c.deletion(t.Name)
			read = backTopics
		}
		path := model.TopicPath(t.Name)
		if t.Why != "" {
			if !c.hidden(path) {
				c.add("topic-znode-unreadable", t.Name).at(read)
			}
			continue
		}
		topic := c.v.Topic(t.Name)
		switch id := known[t.Name]; {
		case topic.ID.IsZero():
			f := c.add("topic-without-id", t.Name).at(read)
			if !id.IsZero() {
				f.because("the brokers use " + id.String())
			}
		case !t.Deleting && !id.IsZero() && id != topic.ID:
			c.add("topic-id-differs", t.Name).because(id.String() + " on the brokers, " + topic.ID.String() + " in ZooKeeper")
		}
		if byID[topic.ID] == nil {
			byID[topic.ID] = &sharing{}
		}
		byID[topic.ID].add(topic, t.Deleting)
		c.partitions(topic, t.Deleting, used)
	}
	for id := range used {
		c.taken[id] = true
	}
	c.missingBrokers(used)
	c.duplicateIDs(byID)
}

func (c *checker) deletion(topic string) {
	if c.s.Config().DeleteTopicEnable() {
		c.add("pending-deletion", topic)
	} else {
		c.add("deletion-disabled", topic)
	}
}

func (c *checker) missingBrokers(used map[int32]bool) {
	if c.hidden(model.BrokerIDsPath) {
		return
	}
	var missing []int32
	for id := range used {
		if !c.brokers[id] {
			missing = append(missing, id)
		}
	}
	slices.Sort(missing)
	for _, id := range missing {
		c.add("broker-not-registered", strconv.Itoa(int(id)))
	}
}

// sharing are the topics that have one id.
type sharing struct{ kept, deleted []*model.Topic }

func (s *sharing) add(t *model.Topic, deleting bool) {
	if deleting {
		s.deleted = append(s.deleted, t)
	} else {
		s.kept = append(s.kept, t)
	}
}

// duplicateIDs finds topics that share an id. KRaft keeps one of them. Then Kafka fails to remove
// the partitions that only another one has, even if that one is to be deleted.
func (c *checker) duplicateIDs(byID map[model.Uuid]*sharing) {
	var twins []Finding
	for id, s := range byID {
		if id.IsZero() || len(s.kept) == 0 {
			continue
		}
		first, at := s.kept[0], lost
		for _, t := range s.kept[1:] {
			if !slices.Equal(numbers(t), numbers(first)) {
				at = backRest
			}
		}
		same := s.kept
		for _, t := range s.deleted {
			if slices.ContainsFunc(numbers(t), func(n int32) bool { return first.Partition(n) == nil }) {
				same, at = append(same, t), backRest
			}
		}
		if len(same) < 2 {
			continue
		}
		for _, t := range same {
			f := c.finding("duplicate-topic-id", t.Name)
			twins = append(twins, *f.at(at))
		}
	}
	slices.SortFunc(twins, func(a, b Finding) int { return cmp.Compare(a.Subject, b.Subject) })
	c.list = append(c.list, twins...)
}

func numbers(t *model.Topic) []int32 {
	var out []int32
	for n := range t.Partitions() {
		out = append(out, n)
	}
	return out
}

// partitions checks the partitions of a topic. used collects the brokers that they are on.
func (c *checker) partitions(t *model.Topic, deleting bool, used map[int32]bool) {
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		c.state(tp, p, deleting)
		if deleting {
			continue
		}
		for _, id := range p.Assignment.Replicas {
			used[id] = true
		}
		if model.Repeats(p.Assignment.Replicas) {
			c.add("duplicate-replica", tp.String())
		}
		if p.Assignment.IsBeingReassigned() {
			c.add("reassignment-in-flight", tp.String())
		}
	}
}

// state checks a partition's state znode. Kafka takes text that is no JSON for no state, and
// makes one up from the replicas.
func (c *checker) state(tp model.TopicPartition, p *model.Partition, deleting bool) {
	path := model.TopicPartitionStatePath(tp)
	if p.Leadership != nil || c.hidden(path) {
		return
	}
	read := copyTopics
	if deleting {
		read = backTopics
	}
	trouble, exists := c.s.ZnodeError(path)
	switch {
	case exists && !trouble.NotJSON:
		c.add("state-znode-unreadable", tp.String()).at(read)
	case len(p.Assignment.Replicas) == 0:
		c.add("assignment-empty", tp.String()).at(read)
	case deleting:
	case exists:
		c.add("partition-state-invented", tp.String())
	default:
		c.add("partition-without-state", tp.String())
	}
}
