package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the methods that return a cluster's findings. Each runs some or all of the rules in the
// table named all, which has one Rule for each kind of finding. A checkPass collects what their checks report.

// Findings returns the cluster's problems and informational findings, most severe first.
func (c *knownCluster) Findings() []finding.Finding { return c.FindingsExcept(nil, ByReplica, nil) }

// FindingsExcept is like Findings, but skips the topics that map to true in healthy. For each topic that it
// checks, it records in healthy whether the topic had no findings. It reports its progress to task as a
// count of partitions. Both healthy and task may be nil.
func (c *knownCluster) FindingsExcept(healthy map[string]bool, detail Detail, task *progress.Task) []finding.Finding {
	task.Set(0, c.view.PartitionCount())
	pass := c.passWithClusterFindings()
	if detail == ByBroker {
		// A dead broker's finding stands for the findings of its replicas.
		pass.summarizedBrokers = brokersReportedDown(pass.findings)
	}
	pass.findings = slices.Grow(pass.findings, c.estimateFindingCount(detail))

	checks := c.applicableTopicChecks()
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

// passWithClusterFindings returns a new checkPass that already contains the cluster-wide findings.
func (c *knownCluster) passWithClusterFindings() *checkPass {
	return &checkPass{knownCluster: c, findings: slices.Clone(c.clusterFindings())}
}

// brokersReportedDown returns the set of brokers that have a BrokerDown finding.
func brokersReportedDown(findings []finding.Finding) map[int32]bool {
	down := map[int32]bool{}
	for i := range findings {
		if f := &findings[i]; f.Is(BrokerDown) {
			down[*f.Broker] = true
		}
	}
	return down
}

// estimateFindingCount estimates the number of findings so that a long list can be allocated up front.
func (c *knownCluster) estimateFindingCount(detail Detail) int {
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

// FindingsAbout returns the findings about one subject, such as a topic or a broker. It checks only the
// topics that can matter to the subject.
func (c *knownCluster) FindingsAbout(subject model.Subject) []finding.Finding {
	if subject.Kind == model.LeadershipSubject {
		return About(c.Findings(), subject) // the distribution of leaders depends on every topic
	}

	pass := c.passWithClusterFindings()
	if t := c.view.Topic(subject.Topic); subject.Topic != "" && t != nil && t.Known {
		pass.checkTopic(t, c.applicableTopicChecks())
	}
	return About(pass.result(), subject)
}

// ClusterFindings returns the findings from the cluster-wide checks, without running the per-topic
// ones. The caller must not modify the result.
func (c *knownCluster) ClusterFindings() []finding.Finding { return c.clusterFindings() }

// FindingsOf runs only the rules of the given kinds, in order, and returns their findings. It runs a rule
// even if the facts that it needs are unknown for the cluster. So the findings may be false if the cluster is
// only partly readable, or KRaft has taken it over.
func (c *knownCluster) FindingsOf(kinds ...Kind) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for _, kind := range kinds {
		pass.runWholeRule(slices.IndexFunc(all, func(rule Rule) bool { return rule.Kind == kind }))
	}
	return pass.findings
}

// firstFindingOf runs the rules of the given kinds on the whole cluster and returns their first finding, or nil.
func (c *knownCluster) firstFindingOf(kinds ...Kind) *finding.Finding {
	return First(c.FindingsOf(kinds...), kinds...)
}

// findingsIgnoringDeletion returns the findings that a partition would have if its topic weren't being deleted.
func (c *knownCluster) findingsIgnoringDeletion(tp model.TopicPartition, p *model.Partition) []finding.Finding {
	pass := &checkPass{knownCluster: c, includeDeleting: true}
	for _, i := range c.applicableTopicChecks().ofPartition {
		pass.ruleIndex = i
		all[i].CheckPartition(pass, tp, p)
	}
	return pass.result()
}

// HasResolved reports whether f, which was found in an earlier state of the cluster, has been fixed in this
// one. Unless f's rule has a test of its own, that means that the finding no longer occurs.
func (c *knownCluster) HasResolved(f *finding.Finding) bool {
	rule := Of(f)
	if rule.IsFixed != nil {
		return rule.IsFixed(c, f)
	}

	// Run the rule only once, however many of its findings the caller asks about.
	keyOf := func(f *finding.Finding) string { return findingSubjectName(f) + " " + f.Path }
	occurs := c.findingKeys[rule.Kind]
	if occurs == nil {
		occurs = map[string]bool{}
		c.findingKeys[rule.Kind] = occurs
		for _, current := range c.FindingsOf(rule.Kind) {
			occurs[keyOf(&current)] = true
		}
	}
	return !occurs[keyOf(f)]
}
