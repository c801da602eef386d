package rules

import (
	"iter"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file selects rules and runs their checks. The rule table has one Rule for each kind of finding. A rule
// may check the whole cluster, each topic, each partition, or a frame of the dashboard. Its checks add their
// findings to a checkPass.
//
// A rule applies only if the facts that it needs, such as the brokers' registrations, could be read.

// eachRuleInTurn returns an iterator over the rule table. While the loop body runs, pass attributes the findings
// that are reported to the yielded rule.
func (pass *checkPass) eachRuleInTurn() iter.Seq[*Rule] {
	return func(yield func(*Rule) bool) {
		for i := range all {
			pass.ruleIndex = i
			if !yield(&all[i]) {
				return
			}
		}
	}
}

// runClusterRules runs the CheckCluster function of each rule that applies. clusterFindings caches the result.
func (c *knownCluster) runClusterRules() []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for rule := range pass.eachRuleInTurn() {
		if rule.CheckCluster != nil && c.ruleApplies(rule) {
			rule.CheckCluster(pass)
		}
	}

	// If kstate is looking under the wrong chroot, the other findings mean nothing.
	if wrongChroot := First(pass.findings, WrongChroot); wrongChroot != nil {
		return []finding.Finding{*wrongChroot}
	}
	return slices.DeleteFunc(pass.findings, c.restsOnMissingFacts)
}

// restsOnMissingFacts reports whether a fact that f's rule needs is unknown for f's subject. That can happen
// even if the fact is known for the cluster as a whole.
func (c *knownCluster) restsOnMissingFacts(f finding.Finding) bool {
	rule := Of(&f)
	subject := f.About()
	return missingFactsAbout(c.coverage, subject, rule.needs()) != nil
}

// runFrameRules runs each rule's CheckFrame function, which detects problems that the znodes alone don't reveal.
// These checks read the frame, so they run even if facts about the znodes are missing.
func (c *knownCluster) runFrameRules(current *frame.Frame) []finding.Finding {
	pass := &checkPass{knownCluster: c}
	for rule := range pass.eachRuleInTurn() {
		if rule.CheckFrame != nil {
			rule.CheckFrame(pass, current)
		}
	}
	return pass.findings
}

// runWholeRule runs the cluster, topic and partition checks of one rule, whether or not it applies.
func (pass *checkPass) runWholeRule(wanted *Rule) {
	for rule := range pass.eachRuleInTurn() {
		if rule == wanted && rule.CheckCluster != nil {
			rule.CheckCluster(pass)
		}
	}

	if wanted.CheckTopic != nil || wanted.CheckPartition != nil {
		checks := selectTopicChecks(func(rule *Rule) bool { return rule == wanted })
		for t := range pass.view.Topics() {
			pass.checkTopic(t, checks)
		}
	}
}

// topicChecks lists the rules to run on each topic, as indexes into the rule table.
type topicChecks struct {
	ofTopic     []int // the rules that have a CheckTopic function
	ofPartition []int // the rules that have a CheckPartition function
}

// selectTopicChecks returns the topic and partition checks of the rules that isSelected accepts.
func selectTopicChecks(isSelected func(*Rule) bool) (checks topicChecks) {
	for i := range all {
		rule := &all[i]
		if !isSelected(rule) {
			continue
		}
		if rule.CheckTopic != nil {
			checks.ofTopic = append(checks.ofTopic, i)
		}
		if rule.CheckPartition != nil {
			checks.ofPartition = append(checks.ofPartition, i)
		}
	}
	return checks
}

// ruleApplies reports whether all the cluster-wide facts required by the rule are known.
func (c *knownCluster) ruleApplies(rule *Rule) bool { return c.knows(rule.needs()) }

// missingFactsAbout returns the reason that one of the given facts is unknown for subject, or nil if all are known.
// If the subject has no topic, the facts must be known for every topic.
func missingFactsAbout(coverage state.Coverage, subject model.Subject, facts state.Facts) *state.MissingFacts {
	if subject.Topic == "" {
		return coverage.CheckFacts(facts)
	}
	return coverage.CheckTopicFacts(subject.Topic, facts)
}
