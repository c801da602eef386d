package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file finishes the findings that the checks have reported: it filters, dates and sorts them.

// result returns the collected findings, most severe first.
func (pass *checkPass) result() []finding.Finding {
	// ZooKeeper is read one znode at a time, so changes during the read can look like problems.
	if pass.znodes.UnstablePaths() != nil {
		pass.findings = slices.DeleteFunc(pass.findings, func(f finding.Finding) bool { return pass.mayBeTorn(&f) })
	}

	// A finding that the controller has yet to resolve may be routine or serious, depending on its progress.
	pendingTasks := pass.znodes.Backlog().Tasks(state.InProgress, state.Neglected, state.Overdue, state.Stuck)
	for i := range pass.findings {
		f := &pass.findings[i]
		if pendingTasks != nil {
			pass.applyTaskStatus(f)
		}
		pass.setSince(f)
	}

	sortBySeverity(pass.findings)
	return pass.findings
}

// setSince sets f.Since to the last write to any of the znodes that show the problem, which has existed
// at least since then. The DatedBy function of f's rule names those znodes. If the rule has none, or
// modification times aren't available, f is left unchanged.
func (pass *checkPass) setSince(f *finding.Finding) {
	if pass.facts.Written == nil {
		return
	}
	datedBy := Of(f).DatedBy
	if datedBy == nil {
		return
	}

	// Work that is in progress can't have begun before it was requested.
	paths := append(datedBy(pass.knownCluster, f), pass.requestPaths(f)...)
	f.Since = pass.lastWritten(paths)
}

// requestPaths returns the path of the request znode if f reports an election or deletion in
// progress. It returns nil for other findings.
func (pass *checkPass) requestPaths(f *finding.Finding) []string {
	if !f.InProgress {
		return nil
	}
	task, inProgressText := pass.taskOf(f)
	if inProgressText == "" {
		return nil // f isn't reported as that task's progress; see applyTaskStatus
	}

	switch task.Kind {
	case state.HandleElection:
		return []string{znode.PreferredReplicaElectionPath}
	case state.DeleteTopic:
		return []string{znode.DeleteTopicPath(task.Topic)}
	}
	return nil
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

// datedByZnode is a Rule.DatedBy for findings that depend only on the znode at f.Path.
func datedByZnode(_ *knownCluster, f *finding.Finding) []string { return []string{f.Path} }

// datedByPartitionState is a Rule.DatedBy for findings that depend only on a partition's state and assignment.
func datedByPartitionState(_ *knownCluster, f *finding.Finding) []string {
	tp := partitionOf(f)
	return []string{znode.TopicPartitionStatePath(tp), znode.TopicPath(tp.Topic)}
}

// sortBySeverity moves the most severe findings to the front, and otherwise keeps the order.
func sortBySeverity(list []finding.Finding) {
	slices.SortStableFunc(list, func(a, b finding.Finding) int { return mostSevereFirst(a.Severity, b.Severity) })
}

// severityExceeds reports whether a is more severe than b.
func severityExceeds(a, b finding.Severity) bool { return mostSevereFirst(a, b) < 0 }

// mostSevereFirst compares two severities. The result is negative if a is more severe than b.
func mostSevereFirst(a, b finding.Severity) int { return cmp.Compare(severityRank[a], severityRank[b]) }

// severityRank gives each severity its position in sorted output. A lower number is more severe.
var severityRank = map[finding.Severity]int{
	finding.SeverityError:   0,
	finding.SeverityWarning: 1,
	finding.SeverityInfo:    2,
}
