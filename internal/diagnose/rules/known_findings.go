package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// Findings lists what is wrong with a cluster, and what is worth knowing, worst first.
func (c *knownCluster) Findings() []model.Finding { return c.FindingsExcept(nil, ByReplica, nil) }

// FindingsExcept is like Findings, but does not look into the topics that are known to be sound. It
// adds those in which it finds nothing. The task counts partitions. Both may be nil.
func (c *knownCluster) FindingsExcept(sound map[string]bool, detail Detail, task *progress.Task) []model.Finding {
	task.Set(0, c.view.PartitionCount())
	r := c.checkCluster()
	r.summedUp = map[int32]bool{}
	for i := range r.list {
		if f := &r.list[i]; detail == ByBroker && f.Is(BrokerDown) {
			r.summedUp[*f.Broker] = true
		}
	}
	r.list = slices.Grow(r.list, c.expectedFindings(detail))
	rules := c.topicChecks()
	for t := range c.view.Topics() {
		if before := len(r.list); !sound[t.Name] {
			r.checkTopic(t, rules)
			if sound != nil {
				sound[t.Name] = len(r.list) == before
			}
		}
		task.Add(t.PartitionCount())
	}
	return r.result()
}

// expectedFindings is a guess, so that a long list is not copied again and again while it grows.
func (c *knownCluster) expectedFindings(detail Detail) int {
	n := c.view.PreferredReplicaImbalanceCount
	if detail == ByReplica {
		n += c.view.ReplicaCounts[model.OfflineReplica]
	}
	for tp, p := range neededPartitions(c.view) {
		switch {
		case p.IsOnline() && !p.IsUnderReplicated():
		case c.obstacle(tp, p) == state.TooFewInSync:
			n += 2
		default:
			n++
		}
	}
	return n + n/32 // for rarer kinds
}

// FindingsAbout lists the findings about a subject, and looks into no other topic than its own.
func (c *knownCluster) FindingsAbout(s model.Subject) []model.Finding {
	if s.Kind == model.LeadershipSubject {
		return About(c.Findings(), s)
	}
	r := c.checkCluster()
	if t := c.view.Topic(s.Topic); s.Topic != "" && t != nil && t.Known {
		r.checkTopic(t, c.topicChecks())
	}
	return About(r.result(), s)
}

// FindingsOf runs only these rules, one after the other, and whatever they need: the caller must know
// what their findings mean on a cluster that KRaft has taken over, or that can't be read in full.
func (c *knownCluster) FindingsOf(kinds ...Kind) []model.Finding {
	r := &finder{knownCluster: c}
	for _, kind := range kinds {
		r.running = slices.IndexFunc(all, func(rule Rule) bool { return rule.Kind == kind })
		rule := &all[r.running]
		if rule.Cluster != nil {
			rule.Cluster(r)
		}
		var checks topicChecks
		if rule.Topic != nil {
			checks.ofTopic = []int{r.running}
		}
		if rule.Partition != nil {
			checks.ofPartition = []int{r.running}
		}
		if rule.Topic != nil || rule.Partition != nil {
			for t := range c.view.Topics() {
				r.checkTopic(t, checks)
			}
		}
	}
	return r.list
}

// ofDoomed lists what would be wrong with a partition if its topic were to stay.
func (c *knownCluster) ofDoomed(tp model.TopicPartition, p *model.Partition) []model.Finding {
	r := &finder{knownCluster: c, evenIfDoomed: true}
	for _, r.running = range c.topicChecks().ofPartition {
		all[r.running].Partition(r, tp, p)
	}
	return r.result()
}

// applies tells whether the facts that concern every topic let a rule run at all.
func (c *knownCluster) applies(rule *Rule) bool { return c.knows(rule.needs()) }

// lacks says why one of these facts is not known of a subject. One that has no topic needs them of all topics.
func lacks(known state.Coverage, s model.Subject, facts state.Facts) *state.MissingFacts {
	if s.Topic == "" {
		return known.CheckFacts(facts)
	}
	return known.CheckTopicFacts(s.Topic, facts)
}

// checkCluster returns a finder that has the findings about the whole cluster.
func (c *knownCluster) checkCluster() *finder {
	return &finder{knownCluster: c, list: slices.Clone(c.clusterFindings())}
}

func (c *knownCluster) runClusterRules() []model.Finding {
	r := &finder{knownCluster: c}
	for r.running = range all {
		if rule := &all[r.running]; rule.Cluster != nil && c.applies(rule) {
			rule.Cluster(r)
		}
	}
	if f := First(r.list, WrongChroot); f != nil {
		return []model.Finding{*f} // there is nothing else to say
	}
	return slices.DeleteFunc(r.list, func(f model.Finding) bool { return lacks(c.known, f.About(), Of(&f).needs()) != nil })
}

// topicChecks are the rules that look into topics, by their places in all.
type topicChecks struct{ ofTopic, ofPartition []int }

func (c *knownCluster) topicChecks() (out topicChecks) {
	for i := range all {
		rule := &all[i]
		if rule.Topic != nil && c.applies(rule) {
			out.ofTopic = append(out.ofTopic, i)
		}
		if rule.Partition != nil && c.applies(rule) {
			out.ofPartition = append(out.ofPartition, i)
		}
	}
	return out
}

// runFrameRules runs the checks for what the znodes don't show.
func (c *knownCluster) runFrameRules(f *model.Frame) []model.Finding {
	r := &finder{knownCluster: c}
	for r.running = range all {
		if rule := &all[r.running]; rule.Frame != nil {
			rule.Frame(r, f)
		}
	}
	return r.list
}

// neededPartitions yields the partitions of the topics that are not being deleted.
func neededPartitions(v *model.View) func(yield func(model.TopicPartition, *model.Partition) bool) {
	return func(yield func(model.TopicPartition, *model.Partition) bool) {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				if !yield(model.TP(t.Name, n), p) {
					return
				}
			}
		}
	}
}

// Reached tells whether this cluster meets the goal of a finding's remedies.
func (c *knownCluster) Reached(f *model.Finding) bool {
	rule := Of(f)
	if rule.Goal != nil {
		return rule.Goal(c, f)
	}
	identity := func(f *model.Finding) string { return subjectOf(f) + " " + f.Path }
	if c.subjects[rule.Kind] == nil {
		c.subjects[rule.Kind] = map[string]bool{}
		for _, other := range c.FindingsOf(rule.Kind) {
			c.subjects[rule.Kind][identity(&other)] = true
		}
	}
	return !c.subjects[rule.Kind][identity(f)]
}

// firstOf runs only these rules on the whole cluster, and returns their first finding.
func (c *knownCluster) firstOf(kinds ...Kind) *model.Finding {
	return First(c.FindingsOf(kinds...), kinds...)
}

// ClusterFindings are those that need no look into each topic. Don't change them.
func (c *knownCluster) ClusterFindings() []model.Finding { return c.clusterFindings() }
