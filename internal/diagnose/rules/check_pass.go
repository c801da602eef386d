package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A checkPass runs the checks defined in rules_*.go and collects their findings. Checks receive only a
// checkPass, not a remedyPlanner, so they can't call the code that builds remedies.
//
// A check reports a problem by calling reportf with the problem's subject and a message:
//
//	pass.reportf(aboutBroker(id), "broker %d is down", id)
//
// The checkPass supplies the kind and severity from the rule that it is running.
type checkPass struct {
	*knownCluster

	// ruleIndex is the current rule's index in all, the rule table. It isn't a pointer because it changes for
	// each rule and partition, and writing a pointer is slow while the garbage collector runs.
	ruleIndex int
	findings  []finding.Finding // the findings so far

	// includeDeleting lets the rules check the partitions of topics that are being deleted.
	includeDeleting bool
	// summarizedBrokers is the set of dead brokers whose replicas get no findings of their own; see ByBroker.
	summarizedBrokers map[int32]bool
}

// checkTopic runs the given checks on t and its partitions. It skips a rule that needs a fact that couldn't be
// read for t. What to do about facts that are missing for the whole cluster is up to the caller.
func (pass *checkPass) checkTopic(t *model.Topic, checks topicChecks) {
	if t.Unreadable != "" {
		return
	}
	missingForTopic := pass.factsMissingOnlyFor(t.Name)

	for _, i := range checks.ofTopic {
		if rule := &all[i]; !rule.needsAnyOf(missingForTopic) {
			pass.ruleIndex = i
			rule.CheckTopic(pass, t)
		}
	}

	for n, p := range t.Partitions() {
		if p.Assignment == nil {
			continue
		}
		missingForPartition := factsMissingForPartition(p, missingForTopic)
		for _, i := range checks.ofPartition {
			if rule := &all[i]; !rule.needsAnyOf(missingForPartition) {
				pass.ruleIndex = i
				rule.CheckPartition(pass, model.TP(t.Name, n), p)
			}
		}
	}
}

// factsMissingOnlyFor returns the facts that couldn't be read for a topic, except those missing cluster-wide.
func (pass *checkPass) factsMissingOnlyFor(topic string) state.Facts {
	const wholeCluster = ""
	return pass.coverage.Missing(topic) &^ pass.coverage.Missing(wholeCluster)
}

// factsMissingForPartition narrows the facts that are missing for a topic to its partition p. The topic lacks
// state.States if any of its state znodes couldn't be read, but p lacks them only if its own couldn't.
func factsMissingForPartition(p *model.Partition, missingForTopic state.Facts) state.Facts {
	if p.ReadFailed() {
		return missingForTopic | state.States
	}
	return missingForTopic &^ state.States
}

// needsAnyOf reports whether the rule's checks depend on any of the given facts.
func (rule *Rule) needsAnyOf(facts state.Facts) bool { return rule.needs()&facts != 0 }

// report records f as a finding of the current rule. It sets f's kind, and its severity unless f has one.
func (pass *checkPass) report(f finding.Finding) {
	rule := &all[pass.ruleIndex]
	f.Kind = rule.Kind
	f.Severity = cmp.Or(f.Severity, rule.Severity)
	pass.findings = append(pass.findings, f)
}

// reportf is like report, but formats f's text. It returns the recorded finding, which the caller may amend
// until it reports the next one.
func (pass *checkPass) reportf(f finding.Finding, format string, args ...any) *finding.Finding {
	f.Text = fmt.Sprintf(format, args...)
	pass.report(f)
	return &pass.findings[len(pass.findings)-1]
}
