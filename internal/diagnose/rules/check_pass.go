package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A checkPass runs the checks defined in rules_*.go and collects their findings. Checks receive only a
// checkPass, not a remedyPlanner, so they can't call the code that builds remedies.
//
// A check reports a problem by calling add with the problem's subject and a message:
//
//	r.add(aboutBroker(id), "broker %d is down", id)
//
// The checkPass supplies the kind and severity from the rule that it is running.
type checkPass struct {
	*knownCluster

	// ruleIndex is the current rule's index in the rule table. It isn't a pointer because it changes for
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

// report records f as a finding of the current rule. It sets f's kind, and its severity unless f has one.
func (pass *checkPass) report(f finding.Finding) {
	rule := &all[pass.ruleIndex]
	f.Kind = rule.Kind
	f.Severity = cmp.Or(f.Severity, rule.Severity)
	pass.findings = append(pass.findings, f)
}

// reportf is like report, but formats f's text and always uses the rule's severity. The returned pointer
// is valid only until the next finding is reported.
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

// aboutPartition returns a finding that names only its subject, ready to be passed to checkPass.reportf. So do
// aboutReplica and aboutBroker.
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

// checkTopic runs the given checks on t and its partitions. It skips a rule wherever the rule needs
// facts that couldn't be read.
func (pass *checkPass) checkTopic(t *model.Topic, checks topicChecks) {
	if t.Unreadable != "" {
		return
	}

	// The caller allowed for facts that are missing cluster-wide when it chose the checks.
	missingClusterWide := pass.known.Missing("")
	missing := pass.known.Missing(t.Name) &^ missingClusterWide
	for _, i := range checks.ofTopic {
		if rule := &all[i]; rule.needs()&missing == 0 {
			pass.ruleIndex = i
			rule.CheckTopic(pass, t)
		}
	}

	for n, p := range t.Partitions() {
		if p.Assignment == nil {
			continue
		}

		// A partition's checks need only its own state znode, not those of the whole topic.
		missingForPartition := missing &^ state.States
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

// severityRank gives each severity its position in sorted output. A lower number is more severe.
var severityRank = map[finding.Severity]int{
	finding.SeverityError:   0,
	finding.SeverityWarning: 1,
	finding.SeverityInfo:    2,
}

// mostSevereFirst compares two severities. The result is negative if a is more severe than b.
func mostSevereFirst(a, b finding.Severity) int { return cmp.Compare(severityRank[a], severityRank[b]) }

// result returns the collected findings, most severe first. It drops findings that may be false
// because znodes changed while they were being read. If the controller has yet to resolve a
// finding, result adjusts it according to whether that work is in progress, overdue or stuck. It
// also records when each problem began, if known.
func (pass *checkPass) result() []finding.Finding {
	if pass.znodes.UnstablePaths() != nil {
		pass.findings = slices.DeleteFunc(pass.findings, func(f finding.Finding) bool { return pass.mayBeTorn(&f) })
	}

	hasPendingWork := pass.znodes.Backlog().Tasks(state.InProgress, state.Neglected, state.Overdue, state.Stuck) != nil
	for i := range pass.findings {
		f := &pass.findings[i]
		if hasPendingWork {
			pass.applyTaskStatus(f)
		}

		// The problem has existed at least since the last write to any of the znodes that show it.
		if pass.facts.Written != nil && Of(f).DatedBy != nil {
			paths := Of(f).DatedBy(pass.knownCluster, f)
			paths = append(paths, pass.requestPaths(f)...)
			f.Since = pass.lastWritten(paths)
		}
	}

	sortBySeverity(pass.findings)
	return pass.findings
}

func sortBySeverity(list []finding.Finding) {
	slices.SortStableFunc(list, func(a, b finding.Finding) int { return mostSevereFirst(a.Severity, b.Severity) })
}

// lastWritten returns the latest modification time of the given znodes, or 0 if any of the times is unknown.
func (pass *checkPass) lastWritten(paths []string) (unixMillis int64) {
	for _, path := range paths {
		written := pass.facts.Written(path)
		if written <= 0 {
			return 0
		}
		unixMillis = max(unixMillis, written)
	}
	return unixMillis
}

// sinceItsZnode is a Rule.DatedBy for findings that depend only on the znode at f.Path.
func sinceItsZnode(_ *knownCluster, f *finding.Finding) []string { return []string{f.Path} }

// sinceItsState is a Rule.DatedBy for findings that depend only on a partition's state and assignment.
func sinceItsState(_ *knownCluster, f *finding.Finding) []string {
	tp := partitionOf(f)
	return []string{znode.TopicPartitionStatePath(tp), znode.TopicPath(tp.Topic)}
}

// partitionOf returns the partition that f is about. The finding must have one.
func partitionOf(f *finding.Finding) model.TopicPartition {
	s := f.About()
	return model.TP(s.Topic, s.Partition)
}

// OfTransitions returns the problems in a cluster whose state was reconstructed from Kafka's log
// files. The logs mention only what changed, so the result may be incomplete.
func OfTransitions(shown *frame.Frame) *finding.Attention {
	pass := &checkPass{knownCluster: &knownCluster{input: input{view: shown.View}}}
	for i := range all {
		if rule := &all[i]; rule.CheckLogs != nil {
			pass.ruleIndex = i
			rule.CheckLogs(pass, shown)
		}
	}

	attention := &finding.Attention{
		Unknown:   "the logs cover only the partitions they mention",
		Concerns:  Concerns(pass.findings),
		Deletions: Deletions(nil, pass.findings),
	}
	// Each problem is known to exist at the frame's time, but may have begun earlier.
	for concern := range attention.All {
		concern.Since = shown.Now
		concern.Earlier = true
	}
	return attention
}
