package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// An explanation, which is what "kstate why" prints, lists the causes of one subject's problems. The
// remedies for a cause often belong to a finding about another subject: an offline partition is fixed by
// starting its dead broker. This file finds those findings. A cause can relate to one in three ways: it may
// wait for it, restate it, or sum it up together with others of its kind.

// RelatedFindings returns the findings that underlie e's causes but concern a different subject. It searches the
// cluster's findings and dashboardOnly, which holds those from DashboardFindings.
func (c *Checker) RelatedFindings(e *finding.Explanation, dashboardOnly []finding.Finding) []finding.Finding {
	var related []finding.Finding
	for _, f := range Join(c.clusterFindings(), dashboardOnly) {
		if !isAbout(&f, e.Subject) && isAwaitedOrRestated(&f, e.Causes) {
			related = append(related, f)
		}
	}

	// The explanation of a topic or a partition already has the findings about its partitions.
	if e.Subject.Kind == model.TopicSubject || e.Subject.Kind == model.PartitionSubject {
		return related
	}
	for i := range e.Causes {
		related = append(related, c.sampleOfSummedUp(&e.Causes[i], e.Subject)...)
	}
	return related
}

// isAwaitedOrRestated reports whether one of the causes is waiting for f, or restates f in particular.
func isAwaitedOrRestated(f *finding.Finding, causes []finding.Cause) bool {
	for i := range causes {
		if cause := &causes[i]; causeWaitsFor(cause, f) || causeRestatesExactly(cause, f) {
			return true
		}
	}
	return false
}

// causeWaitsFor reports whether f is about something that blocks the cause, such as a broker that is down or
// has a failed log directory.
func causeWaitsFor(cause *finding.Cause, f *finding.Finding) bool {
	if slices.Contains(cause.BlockedBy, causeIDOf(f)) {
		return true
	}
	// BlockedBy may name the broker instead of its failed log directory.
	return f.Is(LogDirOffline) && slices.Contains(cause.BlockedBy, downBrokerCauseID(*f.Broker))
}

// causeRestates reports whether the cause has f's kind and, if f names a znode, cites that znode.
func causeRestates(cause *finding.Cause, f *finding.Finding) bool {
	return cause.Kind == string(f.Kind) && Explains(cause, f)
}

// causeRestatesExactly is like causeRestates, but also tells apart the findings of one kind that name no
// znode. A cause that is made from such a finding starts out with its text.
func causeRestatesExactly(cause *finding.Cause, f *finding.Finding) bool {
	namesZnode := f.Path != ""
	return causeRestates(cause, f) && (namesZnode || f.Text == cause.Text)
}

// kindsSummedUpBy has the kinds of causes that sum up a problem of many partitions, such as a broker
// that is missing from their ISRs. It maps each to the kinds of those partitions' own findings.
var kindsSummedUpBy = map[Kind][]Kind{
	NotInISR:            {UnderReplicated, ReassignmentInProgress},
	LeaderImbalance:     {LeaderNotPreferred},
	UnderReplicated:     {UnderReplicated},
	StateFromNewerEpoch: {StateFromNewerEpoch},
}

// causeSumsUp reports whether the cause is a summary of findings of f's kind.
func causeSumsUp(cause *finding.Cause, f *finding.Finding) bool {
	return f.Is(kindsSummedUpBy[Kind(cause.Kind)]...)
}

// sampleOfSummedUp returns the findings that the cause sums up for the first partition in its evidence,
// unless they are about subject. It returns nil if the cause isn't a summary.
func (c *Checker) sampleOfSummedUp(cause *finding.Cause, subject model.Subject) []finding.Finding {
	_, isSummary := kindsSummedUpBy[Kind(cause.Kind)]
	tp, citesPartition := firstPartitionCitedBy(cause)
	if !isSummary || !citesPartition {
		return nil
	}

	var sample []finding.Finding
	for _, f := range c.FindingsAbout(model.PartitionAsSubject(tp)) {
		if causeSumsUp(cause, &f) && !isAbout(&f, subject) {
			sample = append(sample, f)
		}
	}
	return sample
}

// firstPartitionCitedBy returns the first partition whose state znode is in the cause's evidence.
func firstPartitionCitedBy(cause *finding.Cause) (tp model.TopicPartition, ok bool) {
	for _, evidence := range cause.Evidence {
		if cited := znode.ParsePath(evidence.Path); cited.Kind == znode.PartitionStateKind {
			return cited.TopicPartition(), true
		}
	}
	return model.TopicPartition{}, false
}
