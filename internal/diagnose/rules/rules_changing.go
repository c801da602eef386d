package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// StillChanging is the kind of finding about znodes that did not hold still for a consistent reading.
const StillChanging Kind = "still-changing"

var changingRules = []Rule{
	{
		Kind: StillChanging, Severity: model.SeverityInfo, Needs: state.Znodes,
		Means: "some topics or partitions changed each time that kstate read them. Of these, it reports only outages",
		Cluster: func(r *finder) {
			if changing := r.znodes.Changing(); changing != nil {
				r.add(model.Finding{Count: len(changing), InProgress: true}, "%s", changing)
			}
		},
	},
}

// mayBeTorn tells that a finding may come only from znodes that were read at different times.
func (c *Checker) mayBeTorn(f *model.Finding) bool {
	changing := c.znodes.Changing()
	about := f.About()
	tp := model.TP(about.Topic, about.Partition)
	whole := changing.Topic(about.Topic)
	switch KindOf(f) {
	case ControllerNotRegistered:
		return changing.Members()
	case StaleDeleteMarker, OrphanTopicConfig, UnderMinISR, ISREmpty:
		return whole && f.Because == ""
	case OfflinePartition:
		p := c.view.Partition(tp)
		certain := !slices.ContainsFunc(p.ISR(), c.view.IsLive) || p.Leader() == model.NoLeader && !whole
		return changing.Partition(tp) && !certain
	case PartitionNotInitialized, UnderReplicated:
		return changing.Partition(tp) && f.Because == ""
	case ISRMemberDown, ISRMemberNotAssigned, StateFromNewerEpoch, OrphanPartitionZnode, LeaderNotPreferred,
		ReassignmentCompleteInISR, ReassignmentEntryStale:
		return changing.Partition(tp)
	}
	return false
}
