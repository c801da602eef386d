package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// An explanation, which is what "kstate why" prints, lists the causes of one subject's problems. The
// remedies for a cause often belong to a finding about another subject: an offline partition is fixed by
// starting its dead broker. This file finds those findings.

// RelatedFindings returns the findings that underlie e's causes but concern a different subject. It searches the
// cluster's findings and dashboardOnly, which holds those from DashboardFindings.
func (c *Checker) RelatedFindings(e *finding.Explanation, dashboardOnly []finding.Finding) []finding.Finding {
	var related []finding.Finding
	for _, f := range Join(c.clusterFindings(), dashboardOnly) {
		if !isAbout(&f, e.Subject) && underliesAnyCause(&f, e.Causes) {
			related = append(related, f)
		}
	}

	// The explanation of a topic or a partition already has the findings about its partitions.
	isTopicOrPartition := e.Subject.Topic != "" && e.Subject.Kind != model.ReplicaSubject
	if isTopicOrPartition {
		return related
	}
	for i := range e.Causes {
		related = append(related, c.summarizedFindings(&e.Causes[i], e.Subject)...)
	}
	return related
}

// underliesAnyCause reports whether one of the causes is waiting for f or describes the same problem.
func underliesAnyCause(f *finding.Finding, causes []finding.Cause) bool {
	for i := range causes {
		cause := &causes[i]
		if isBlockerOfCause(f, cause) {
			return true
		}

		// If f names no znode, only its text tells it from other findings of its kind.
		isIdentified := f.Path != "" || f.Text == cause.Text
		if isIdentified && isSameProblemAsCause(f, cause) {
			return true
		}
	}
	return false
}

// isBlockerOfCause reports whether f is about something that the cause is waiting for, such as a
// broker that is down or has a failed log directory.
func isBlockerOfCause(f *finding.Finding, cause *finding.Cause) bool {
	if slices.Contains(cause.BlockedBy, causeIDOf(f)) {
		return true
	}
	// BlockedBy may name the broker instead of its failed log directory.
	return f.Is(LogDirOffline) && slices.Contains(cause.BlockedBy, downBrokerCauseID(*f.Broker))
}

// isSameProblemAsCause reports whether the cause has f's kind and, if f names a znode, cites that znode.
func isSameProblemAsCause(f *finding.Finding, cause *finding.Cause) bool {
	return cause.Kind == string(f.Kind) && Explains(cause, f)
}

// summarizedKinds lists the kinds of causes that sum up a problem of many partitions, such as a broker
// that is missing from their ISRs. It maps each to the kinds of those partitions' own findings.
var summarizedKinds = map[string][]Kind{
	NotInISR:                    {UnderReplicated, ReassignmentInProgress},
	LeaderImbalance:             {LeaderNotPreferred},
	string(UnderReplicated):     {UnderReplicated},
	string(StateFromNewerEpoch): {StateFromNewerEpoch},
}

// summarizedFindings returns a sample of the findings that the cause sums up: those of the first partition
// in its evidence, unless they are about subject. It returns nil if the cause isn't such a summary.
func (c *Checker) summarizedFindings(cause *finding.Cause, subject model.Subject) []finding.Finding {
	kinds := summarizedKinds[cause.Kind]
	if kinds == nil {
		return nil
	}

	for _, evidence := range cause.Evidence {
		cited := znode.ParsePath(evidence.Path)
		if cited.Kind != znode.PartitionStateKind {
			continue
		}

		findings := c.FindingsAbout(model.PartitionAsSubject(cited.TopicPartition()))
		return slices.DeleteFunc(findings, func(f finding.Finding) bool {
			return !f.Is(kinds...) || isAbout(&f, subject)
		})
	}
	return nil
}
