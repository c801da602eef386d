package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the methods that return a cluster's findings. They differ in what they check:
//
//   - Findings and FindingsWithCache check everything.
//   - FindingsAbout checks what can concern one subject.
//   - ClusterWideFindings leaves out the checks of topics and partitions.
//   - FindingsOfKinds runs chosen rules, even if the facts that they need are unknown.
//
// The last two return raw findings in the order in which they were reported. The others pass them through
// checkPass.result, which accounts for the controller's pending work and puts the most severe first.

// Findings returns the cluster's problems and informational findings.
func (c *knownCluster) Findings() []finding.Finding {
	var noCache TopicHealthCache
	var noProgress *progress.Task
	return c.FindingsWithCache(noCache, ByReplica, noProgress)
}

// A TopicHealthCache remembers whether each topic had no findings when it was last checked. Its owner must
// remove the topics that may have changed since. A nil cache remembers nothing.
type TopicHealthCache map[string]bool

func (h TopicHealthCache) isHealthy(topic string) bool { return h[topic] }

func (h TopicHealthCache) remember(topic string, isHealthy bool) {
	if h != nil {
		h[topic] = isHealthy
	}
}

// FindingsWithCache is like Findings, but skips the topics that the cache knows to be healthy. It reports its
// progress as a count of partitions to task, which may be nil.
func (c *knownCluster) FindingsWithCache(cache TopicHealthCache, detail Detail, task *progress.Task) []finding.Finding {
	task.Set(0, c.view.PartitionCount())
	pass := c.passWithClusterFindings()
	if detail == ByBroker {
		// A dead broker's finding stands for the findings of its replicas.
		pass.summarizedBrokers = brokersReportedDown(pass.findings)
	}
	pass.findings = slices.Grow(pass.findings, c.estimateFindingCount(detail))

	checks := selectTopicChecks(c.ruleApplies)
	for t := range c.view.Topics() {
		if !cache.isHealthy(t.Name) {
			countBefore := len(pass.findings)
			pass.checkTopic(t, checks)
			cache.remember(t.Name, len(pass.findings) == countBefore)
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

// estimateFindingCount estimates the number of findings. An outage can cause several for each partition, and
// growing so long a list step by step is slow.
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

	roomForRarerKinds := count / 32 // about 3%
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
		pass.checkTopic(t, selectTopicChecks(c.ruleApplies))
	}
	return About(pass.result(), subject)
}

// ClusterWideFindings returns the cached findings of the cluster-wide checks. The caller must not modify them.
func (c *knownCluster) ClusterWideFindings() []finding.Finding { return c.clusterFindings() }

// FindingsOfKinds runs the rules of the given kinds, in order, whether or not they apply. So the findings may be
// false if the cluster is only partly readable, or KRaft has taken it over.
func (c *knownCluster) FindingsOfKinds(kinds ...Kind) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for _, kind := range kinds {
		pass.runWholeRule(byKind[kind])
	}
	return pass.findings
}

// firstFindingOf runs the rules of the given kinds on the whole cluster and returns their first finding, or nil.
func (c *knownCluster) firstFindingOf(kinds ...Kind) *finding.Finding {
	return First(c.FindingsOfKinds(kinds...), kinds...)
}

// findingsIgnoringDeletion returns the findings that a partition would have if its topic weren't being deleted.
func (c *knownCluster) findingsIgnoringDeletion(tp model.TopicPartition, p *model.Partition) []finding.Finding {
	pass := &checkPass{knownCluster: c, includeDeleting: true}
	for rule := range pass.eachRuleInTurn() {
		if rule.CheckPartition != nil && c.ruleApplies(rule) {
			rule.CheckPartition(pass, tp, p)
		}
	}
	return pass.result()
}
