package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Related returns findings that help explain e but concern a different subject. For example, if e
// explains a partition, the result may include a dead broker or a controller problem. If e explains
// a broker, it may include a partition on which the broker is lagging. The dashboardOnly argument holds
// additional findings from DashboardFindings.
func (c *Checker) Related(e *finding.Explanation, dashboardOnly []finding.Finding) (related []finding.Finding) {
	for _, f := range Join(c.clusterFindings(), dashboardOnly) {
		underlies := func(cause finding.Cause) bool {
			if isBlockerOfCause(&f, &cause) {
				return true
			}
			// Without a path, isCause compares only the kinds, so the text must match as well.
			return isCause(&f, &cause) && (f.Path != "" || f.Text == cause.Text)
		}
		if !isAbout(&f, e.Subject) && slices.ContainsFunc(e.Causes, underlies) {
			related = append(related, f)
		}
	}

	// The explanation of a topic or a partition already has the findings about its partitions.
	if e.Subject.Topic == "" || e.Subject.Kind == model.ReplicaSubject {
		for i := range e.Causes {
			related = append(related, c.summarizedFindings(&e.Causes[i], e.Subject)...)
		}
	}
	return related
}

// summarizedFindings returns the partition findings that underlie a cause that summarizes several
// partitions. It checks only the first partition in the cause's evidence and omits findings about
// the given subject. It returns nil for other kinds of causes.
func (c *Checker) summarizedFindings(cause *finding.Cause, subject model.Subject) []finding.Finding {
	kinds := summarizedKinds[cause.Kind]
	i := slices.IndexFunc(cause.Evidence, func(e finding.Evidence) bool {
		return znode.ParsePath(e.Path).Kind == znode.PartitionStateKind
	})
	if i < 0 || kinds == nil {
		return nil
	}

	tp := znode.ParsePath(cause.Evidence[i].Path).TopicPartition()
	findings := c.FindingsAbout(model.PartitionAsSubject(tp))
	return slices.DeleteFunc(findings, func(f finding.Finding) bool { return !f.Is(kinds...) || isAbout(&f, subject) })
}

// summarizedKinds maps the keyword of a cause (Cause.Kind) to the kinds of partition findings that
// the cause summarizes when it explains another subject, such as a broker.
var summarizedKinds = map[string][]Kind{
	NotInISR:                    {UnderReplicated, ReassignmentInProgress},
	LeaderImbalance:             {LeaderNotPreferred},
	string(UnderReplicated):     {UnderReplicated},
	string(StateFromNewerEpoch): {StateFromNewerEpoch},
}

// isBlockerOfCause reports whether f is about something that the cause is waiting for, such as a
// broker that is down or has a failed log directory.
func isBlockerOfCause(f *finding.Finding, cause *finding.Cause) bool {
	if slices.Contains(cause.BlockedBy, rootName(f)) {
		return true
	}
	return f.Is(LogDirOffline) && slices.Contains(cause.BlockedBy, downBrokerRoot(*f.Broker))
}

// isCause reports whether the cause directly represents the finding f, rather than being a more
// specific reason for it.
func isCause(f *finding.Finding, cause *finding.Cause) bool {
	return cause.Kind == string(f.Kind) && Explains(cause, f)
}
