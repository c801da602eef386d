package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// kstate can't read all znodes at the same instant. If some keep changing, it may combine an old
// version of one with a new version of another, and see a problem that never existed. This is a torn
// read. Findings that may stem from one are dropped, and a StillChanging finding tells the user so.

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

// findStillChanging reports all unstable znodes in one finding, such as:
//
//	orders, payments-3 kept changing while the cluster was being read
func findStillChanging(pass *checkPass) {
	if unstable := pass.znodes.UnstablePaths(); unstable != nil {
		pass.report(finding.Finding{Text: unstable.String(), Count: len(unstable), InProgress: true})
	}
}

// mayBeTorn reports whether f may stem from a torn read. Each rule decides this for its own findings.
func (pass *checkPass) mayBeTorn(f *finding.Finding) bool {
	rule := Of(f)
	return rule.MayBeTornRead != nil && rule.MayBeTornRead(pass.knownCluster, f)
}

// The functions below are the usual choices for Rule.MayBeTornRead. The last two trust a finding that
// has a known root cause, which is in Finding.Because.

// partitionKeptChanging reports whether the znodes of f's partition kept changing while they were read.
func partitionKeptChanging(c *knownCluster, f *finding.Finding) bool {
	return c.znodes.UnstablePaths().Partition(partitionOf(f))
}

// partitionKeptChangingAndNoCause reports whether f has no known cause and its partition's znodes kept changing.
func partitionKeptChangingAndNoCause(c *knownCluster, f *finding.Finding) bool {
	return f.Because == "" && partitionKeptChanging(c, f)
}

// topicKeptChangingAndNoCause reports whether f has no known cause and its topic's znodes kept changing.
func topicKeptChangingAndNoCause(c *knownCluster, f *finding.Finding) bool {
	return f.Because == "" && c.znodes.UnstablePaths().Topic(f.About().Topic)
}
