package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file selects rules and runs their checks. The table named all has one Rule for each kind of finding.
// A rule may check the whole cluster, each topic, each partition, or a frame of the dashboard. Its checks
// add their findings to a checkPass, which labels them with the rule at checkPass.ruleIndex.
//
// A rule applies only if the facts that it needs, such as the brokers' registrations, could be read.

// runClusterRules runs the CheckCluster function of each rule that applies. clusterFindings caches the result.
func (c *knownCluster) runClusterRules() []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for i := range all {
		if rule := &all[i]; rule.CheckCluster != nil && c.applies(rule) {
			pass.ruleIndex = i
			rule.CheckCluster(pass)
		}
	}

	// If kstate is looking under the wrong chroot, the other findings mean nothing.
	if f := First(pass.findings, WrongChroot); f != nil {
		return []finding.Finding{*f}
	}

	// A rule's facts may be known for the cluster but missing for the subject of one of its findings.
	return slices.DeleteFunc(pass.findings, func(f finding.Finding) bool {
		return checkFacts(c.known, f.About(), Of(&f).needs()) != nil
	})
}

// runFrameRules runs each rule's CheckFrame function, which detects problems that the znodes alone don't reveal.
func (c *knownCluster) runFrameRules(current *frame.Frame) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for i := range all {
		if rule := &all[i]; rule.CheckFrame != nil {
			pass.ruleIndex = i
			rule.CheckFrame(pass, current)
		}
	}
	return pass.findings
}

// runWholeRule runs the cluster, topic and partition checks of all[i], whether or not the rule applies.
func (pass *checkPass) runWholeRule(i int) {
	rule := &all[i]
	pass.ruleIndex = i
	if rule.CheckCluster != nil {
		rule.CheckCluster(pass)
	}

	if rule.CheckTopic != nil || rule.CheckPartition != nil {
		var checks topicChecks
		checks.addRule(i)
		for t := range pass.view.Topics() {
			pass.checkTopic(t, checks)
		}
	}
}

// topicChecks lists the rules to run on each topic, as indexes into the table of all rules.
type topicChecks struct {
	ofTopic     []int // the rules that have a CheckTopic function
	ofPartition []int // the rules that have a CheckPartition function
}

// applicableTopicChecks returns the topic and partition checks of all the rules that apply.
func (c *knownCluster) applicableTopicChecks() (checks topicChecks) {
	for i := range all {
		if c.applies(&all[i]) {
			checks.addRule(i)
		}
	}
	return checks
}

// addRule adds the topic and partition checks of all[i], if it has any.
func (t *topicChecks) addRule(i int) {
	if all[i].CheckTopic != nil {
		t.ofTopic = append(t.ofTopic, i)
	}
	if all[i].CheckPartition != nil {
		t.ofPartition = append(t.ofPartition, i)
	}
}

// applies reports whether all the cluster-wide facts required by the rule are known.
func (c *knownCluster) applies(rule *Rule) bool { return c.knows(rule.needs()) }

// checkFacts returns the reason that one of the given facts is unknown for subject, or nil if all are known.
// If the subject has no topic, the facts must be known for every topic.
func checkFacts(known state.Coverage, subject model.Subject, facts state.Facts) *state.MissingFacts {
	if subject.Topic == "" {
		return known.CheckFacts(facts)
	}
	return known.CheckTopicFacts(subject.Topic, facts)
}
