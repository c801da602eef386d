package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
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

// Detail controls how the replicas on a dead broker are reported.
type Detail uint8

const (
	// ByReplica reports a finding for each replica. It is meant for output that programs read.
	ByReplica Detail = iota
	// ByBroker omits the findings for the replicas. Text output doesn't show them, and in a large
	// outage they are the majority.
	ByBroker
)

// checkTopic runs the given checks on t and its partitions. It skips a rule wherever the rule needs
// facts that couldn't be read.
func (pass *checkPass) checkTopic(t *model.Topic, checks topicChecks) {
	if t.Unreadable != "" {
		return
	}

	// These are bit sets of facts. The caller chose the checks with those missing cluster-wide in mind.
	missingClusterWide := pass.known.Missing("")
	missingForTopic := pass.known.Missing(t.Name) &^ missingClusterWide

	for _, i := range checks.ofTopic {
		if rule := &all[i]; rule.needs()&missingForTopic == 0 {
			pass.ruleIndex = i
			rule.CheckTopic(pass, t)
		}
	}

	for n, p := range t.Partitions() {
		if p.Assignment == nil {
			continue
		}

		// The topic lacks state.States if any of its state znodes couldn't be read, but a partition's
		// checks need only its own.
		missingForPartition := missingForTopic &^ state.States
		if p.ReadFailed() {
			missingForPartition |= state.States
		}
		for _, i := range checks.ofPartition {
			if rule := &all[i]; rule.needs()&missingForPartition == 0 {
				pass.ruleIndex = i
				rule.CheckPartition(pass, model.TP(t.Name, n), p)
			}
		}
	}
}

// report records f as a finding of the current rule. It sets f's kind, and its severity unless f has one.
func (pass *checkPass) report(f finding.Finding) {
	rule := &all[pass.ruleIndex]
	f.Kind = rule.Kind
	f.Severity = cmp.Or(f.Severity, rule.Severity)
	pass.findings = append(pass.findings, f)
}

// reportf is like report, but formats f's text and always uses the rule's severity. It returns the
// recorded finding. The pointer is valid only until the next finding is reported.
func (pass *checkPass) reportf(f finding.Finding, format string, args ...any) *finding.Finding {
	f.Severity = ""
	f.Text = fmt.Sprintf(format, args...)
	pass.report(f)
	return &pass.findings[len(pass.findings)-1]
}

// appendDetails appends the formatted details to f.Text and returns f. It saves the original text in
// f.Headline, which the dashboard shows when a cause and its first effect share a line.
func appendDetails(f *finding.Finding, format string, args ...any) *finding.Finding {
	headlineLen := len(f.Text)
	f.Text += fmt.Sprintf(format, args...)
	f.Headline = f.Text[:headlineLen]
	return f
}

// The about* functions return a finding that names only its subject, ready to be passed to checkPass.reportf.

func aboutPartition(tp model.TopicPartition) finding.Finding {
	return finding.Finding{Partition: tp.String()}
}

func aboutReplica(tp model.TopicPartition, broker int32) finding.Finding {
	return finding.Finding{Partition: tp.String(), Broker: &broker}
}

func aboutBroker(id int32) finding.Finding { return finding.Finding{Broker: &id} }

// aboutZnode returns a finding about the znode at path. If the znode belongs to a topic or partition,
// the finding names that too.
func aboutZnode(path string) finding.Finding {
	ref := znode.ParsePath(path)
	if ref.Kind == znode.PartitionStateKind || ref.Kind == znode.TopicPartitionKind {
		return finding.Finding{Path: path, Partition: ref.TopicPartition().String()}
	}
	return finding.Finding{Path: path, Topic: ref.Topic}
}

// partitionOf returns the partition that f is about. The finding must have one.
func partitionOf(f *finding.Finding) model.TopicPartition {
	subject := f.About()
	return model.TP(subject.Topic, subject.Partition)
}
