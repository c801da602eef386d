package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// StillChanging is the kind of finding about znodes that did not hold still for a consistent reading.
const StillChanging Kind = "still-changing"

var unstableRules = []Rule{
	{
		Kind: StillChanging, Severity: model.SeverityInfo, Needs: state.Znodes,
		Means: "some topics or partitions changed every time kstate read them, so only outages are reported for them",
		Cluster: func(r *finder) {
			if unstable := r.znodes.UnstablePaths(); unstable != nil {
				r.add(model.Finding{Count: len(unstable), InProgress: true}, "%s", unstable)
			}
		},
	},
}

// mayBeTorn applies Rule.MayBeTorn.
func (r *finder) mayBeTorn(f *model.Finding) bool {
	torn := Of(f).MayBeTorn
	return torn != nil && torn(r.knownCluster, f)
}

// tornWithItsTopic is Rule.MayBeTorn for a finding without a known cause, if its topic as a whole kept changing.
func tornWithItsTopic(c *knownCluster, f *model.Finding) bool {
	return f.Because == "" && c.znodes.UnstablePaths().Topic(f.About().Topic)
}

// tornWithItsPartition is Rule.MayBeTorn for a finding whose partition kept changing.
func tornWithItsPartition(c *knownCluster, f *model.Finding) bool {
	return c.znodes.UnstablePaths().Partition(partitionOf(f))
}

// tornUnlessExplained is tornWithItsPartition for a finding without a known cause.
func tornUnlessExplained(c *knownCluster, f *model.Finding) bool {
	return f.Because == "" && tornWithItsPartition(c, f)
}
