package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file runs the rules. The table named all holds one Rule for each kind of finding. A rule may
// check the whole cluster, each topic, each partition, or a frame of the dashboard. Its checks add
// their findings to a checkPass, which labels them with the rule that it is running.

// Findings returns the cluster's problems and informational findings, most severe first.
func (c *knownCluster) Findings() []finding.Finding { return c.FindingsExcept(nil, ByReplica, nil) }

// FindingsExcept is like Findings but skips topics that are known to have no findings. The map
// argument identifies those topics and is updated for each topic that is checked. Progress is
// reported to the task as a count of partitions. Both the map and the task may be nil.
func (c *knownCluster) FindingsExcept(healthy map[string]bool, detail Detail, task *progress.Task) []finding.Finding {
	task.Set(0, c.view.PartitionCount())
	pass := c.checkCluster()

	// With ByBroker, a dead broker's finding stands for the findings of its replicas.
	pass.summarizedBrokers = map[int32]bool{}
	if detail == ByBroker {
		for i := range pass.findings {
			if f := &pass.findings[i]; f.Is(BrokerDown) {
				pass.summarizedBrokers[*f.Broker] = true
			}
		}
	}

	pass.findings = slices.Grow(pass.findings, c.expectedFindings(detail))
	checks := c.topicChecks()
	for t := range c.view.Topics() {
		if !healthy[t.Name] {
			countBefore := len(pass.findings)
			pass.checkTopic(t, checks)
			if healthy != nil {
				healthy[t.Name] = len(pass.findings) == countBefore
			}
		}
		task.Add(t.PartitionCount())
	}
	return pass.result()
}

// expectedFindings estimates the number of findings so that a long list can be allocated up front.
func (c *knownCluster) expectedFindings(detail Detail) int {
	count := c.view.PreferredReplicaImbalanceCount
	if detail == ByReplica {
		count += c.view.ReplicaCounts[model.OfflineReplica]
	}

	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.IsOnline() && !p.IsUnderReplicated() {
			continue
		}
		count++
		if c.writeObstacle(tp, p) == state.TooFewInSync {
			count++ // it is also below min.insync.replicas
		}
	}

	roomForRarerKinds := count / 32
	return count + roomForRarerKinds
}

// FindingsAbout returns the findings about s. It runs the per-topic checks only on s's topic, if
// any. The exception is the leadership subject, for which it checks every topic.
func (c *knownCluster) FindingsAbout(s model.Subject) []finding.Finding {
	if s.Kind == model.LeadershipSubject {
		return About(c.Findings(), s)
	}

	pass := c.checkCluster()
	if t := c.view.Topic(s.Topic); s.Topic != "" && t != nil && t.Known {
		pass.checkTopic(t, c.topicChecks())
	}
	return About(pass.result(), s)
}

// FindingsOf runs only the rules of the given kinds, in order, and returns their findings. It
// ignores Rule.Needs, so the caller must interpret the results with care if the cluster is only
// partly readable or KRaft has taken it over.
func (c *knownCluster) FindingsOf(kinds ...Kind) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for _, kind := range kinds {
		i := slices.IndexFunc(all, func(rule Rule) bool { return rule.Kind == kind })
		rule := &all[i]

		pass.ruleIndex = i
		if rule.CheckCluster != nil {
			rule.CheckCluster(pass)
		}

		if rule.CheckTopic != nil || rule.CheckPartition != nil {
			var checks topicChecks
			checks.addRule(i)
			for t := range c.view.Topics() {
				pass.checkTopic(t, checks)
			}
		}
	}
	return pass.findings
}

// findingsIgnoringDeletion returns the findings that a partition would have if its topic weren't being deleted.
func (c *knownCluster) findingsIgnoringDeletion(tp model.TopicPartition, p *model.Partition) []finding.Finding {
	pass := &checkPass{knownCluster: c, includeDeleting: true}
	for _, i := range c.topicChecks().ofPartition {
		pass.ruleIndex = i
		all[i].CheckPartition(pass, tp, p)
	}
	return pass.result()
}

// applies reports whether all the cluster-wide facts required by the rule are known.
func (c *knownCluster) applies(rule *Rule) bool { return c.knows(rule.needs()) }

// checkFacts returns the reason that one of the given facts is unknown for s, or nil if all are known.
// If s has no topic, the facts must be known for every topic.
func checkFacts(known state.Coverage, s model.Subject, facts state.Facts) *state.MissingFacts {
	if s.Topic == "" {
		return known.CheckFacts(facts)
	}
	return known.CheckTopicFacts(s.Topic, facts)
}

// checkCluster returns a new checkPass that already contains the cluster-wide findings.
func (c *knownCluster) checkCluster() *checkPass {
	return &checkPass{knownCluster: c, findings: slices.Clone(c.clusterFindings())}
}

// runClusterRules runs the Cluster check of each rule that applies.
func (c *knownCluster) runClusterRules() []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for i := range all {
		if rule := &all[i]; rule.CheckCluster != nil && c.applies(rule) {
			pass.ruleIndex = i
			rule.CheckCluster(pass)
		}
	}

	// If kstate is looking in the wrong place, the other findings mean nothing.
	if f := First(pass.findings, WrongChroot); f != nil {
		return []finding.Finding{*f}
	}

	// A rule's facts may be known for the cluster but missing for the subject of one of its findings.
	return slices.DeleteFunc(pass.findings, func(f finding.Finding) bool {
		return checkFacts(c.known, f.About(), Of(&f).needs()) != nil
	})
}

// topicChecks holds the indexes in the rule table of the rules that check individual topics and partitions.
type topicChecks struct{ ofTopic, ofPartition []int }

// addRule adds the topic and partition checks of the rule with index i, if it has any.
func (t *topicChecks) addRule(i int) {
	if all[i].CheckTopic != nil {
		t.ofTopic = append(t.ofTopic, i)
	}
	if all[i].CheckPartition != nil {
		t.ofPartition = append(t.ofPartition, i)
	}
}

// topicChecks returns the topic and partition checks of all the rules that apply.
func (c *knownCluster) topicChecks() (checks topicChecks) {
	for i := range all {
		if c.applies(&all[i]) {
			checks.addRule(i)
		}
	}
	return checks
}

// runFrameRules runs each rule's Frame check, which detects problems that the znodes alone don't reveal.
func (c *knownCluster) runFrameRules(shown *frame.Frame) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for i := range all {
		if rule := &all[i]; rule.CheckFrame != nil {
			pass.ruleIndex = i
			rule.CheckFrame(pass, shown)
		}
	}
	return pass.findings
}

// partitionsNotBeingDeleted returns an iterator over the partitions of all topics that aren't being deleted.
func partitionsNotBeingDeleted(v *model.View) func(yield func(model.TopicPartition, *model.Partition) bool) {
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

// Reached reports whether f has been resolved in this cluster. It uses the rule's Goal if there is
// one, and otherwise checks that the finding no longer occurs.
func (c *knownCluster) Reached(f *finding.Finding) bool {
	rule := Of(f)
	if rule.IsFixed != nil {
		return rule.IsFixed(c, f)
	}

	// Run the rule only once, however many of its findings the caller asks about.
	keyOf := func(f *finding.Finding) string { return subjectOf(f) + " " + f.Path }
	if c.findingKeys[rule.Kind] == nil {
		c.findingKeys[rule.Kind] = map[string]bool{}
		for _, current := range c.FindingsOf(rule.Kind) {
			c.findingKeys[rule.Kind][keyOf(&current)] = true
		}
	}
	return !c.findingKeys[rule.Kind][keyOf(f)]
}

// firstOf runs the rules of the given kinds on the whole cluster and returns their first finding, or nil.
func (c *knownCluster) firstOf(kinds ...Kind) *finding.Finding {
	return First(c.FindingsOf(kinds...), kinds...)
}

// ClusterFindings returns the findings from the cluster-wide checks, without running the per-topic
// ones. The caller must not modify the result.
func (c *knownCluster) ClusterFindings() []finding.Finding { return c.clusterFindings() }
