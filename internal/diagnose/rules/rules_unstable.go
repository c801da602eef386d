package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// kstate can't read all znodes at the same instant. If some keep changing, it may combine an old
// version of one with a new version of another, and see a problem that never existed. Such a finding
// is called torn. Findings that may be torn are dropped, and StillChanging tells the user so.

// StillChanging is the kind of finding about znodes that changed too often to be read consistently.
const StillChanging Kind = "still-changing"

var unstableRules = []Rule{stillChangingRule}

var stillChangingRule = Rule{
	Kind:         StillChanging,
	Severity:     finding.SeverityInfo,
	Needs:        state.Znodes,
	Description:  "some topics or partitions changed every time kstate read them, so only outages are reported for them",
	CheckCluster: findStillChanging,
}

func findStillChanging(pass *checkPass) {
	if unstable := pass.znodes.UnstablePaths(); unstable != nil {
		pass.reportf(finding.Finding{Count: len(unstable), InProgress: true}, "%s", unstable)
	}
}

// mayBeTorn reports whether f may be an artifact of reading znodes while they were changing,
// according to its rule's MayBeTornRead function.
func (pass *checkPass) mayBeTorn(f *finding.Finding) bool {
	check := Of(f).MayBeTornRead
	return check != nil && check(pass.knownCluster, f)
}

// tornWithItsTopic is a Rule.MayBeTornRead function. It reports whether f has no known cause and is
// about a topic whose znodes kept changing while they were read.
func tornWithItsTopic(c *knownCluster, f *finding.Finding) bool {
	return f.Because == "" && c.znodes.UnstablePaths().Topic(f.About().Topic)
}

// tornWithItsPartition is a Rule.MayBeTornRead function. It reports whether f is about a partition
// whose znodes kept changing while they were read.
func tornWithItsPartition(c *knownCluster, f *finding.Finding) bool {
	return c.znodes.UnstablePaths().Partition(partitionOf(f))
}

// tornUnlessExplained is like tornWithItsPartition but returns false if f has a known cause.
func tornUnlessExplained(c *knownCluster, f *finding.Finding) bool {
	return f.Because == "" && tornWithItsPartition(c, f)
}
