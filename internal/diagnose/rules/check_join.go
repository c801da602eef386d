package rules

import (
	"slices"

	"kstate/model/finding"
)

// Join merges the findings from the znodes with those from Checker.DashboardFindings, which only the running
// dashboard can see. It drops a finding if one in the other list duplicates or contradicts it. If
// fromFrame is empty, Join returns fromZnodes unchanged.
func Join(fromZnodes, fromFrame []finding.Finding) []finding.Finding {
	if len(fromFrame) == 0 {
		return fromZnodes
	}

	// For these two kinds, a finding that is based on querying the broker has more details.
	fromFrame = slices.DeleteFunc(slices.Clone(fromFrame), func(f finding.Finding) bool {
		isDuplicate := func(other finding.Finding) bool { return other.Kind == f.Kind && *other.Broker == *f.Broker }
		return f.Is(BrokerSilent, LogDirOffline) && slices.ContainsFunc(fromZnodes, isDuplicate)
	})

	// For other kinds, the frame knows better. Filter the copy of fromZnodes at the end of joined in place.
	joined := slices.Concat(fromFrame, fromZnodes)
	kept := slices.DeleteFunc(joined[len(fromFrame):], supersededByFrame(fromFrame))
	return mergeIntoLabFailures(joined[:len(fromFrame)+len(kept)])
}

// supersededByFrame returns a function that reports whether a finding from the znodes is duplicated or
// contradicted by one in fromFrame.
func supersededByFrame(fromFrame []finding.Finding) func(finding.Finding) bool {
	frameKinds := map[Kind]bool{}
	blockedTopics := map[string]bool{}
	for i := range fromFrame {
		f := &fromFrame[i]
		frameKinds[f.Kind] = true
		if f.Is(DeletionBlocked) {
			blockedTopics[f.Topic] = true
		}
	}

	return func(f finding.Finding) bool {
		switch kind := f.Kind; kind {
		case DeletionNotBlocked:
			return blockedTopics[f.Topic]
		case PreferredReplicasUneven:
			// Draining a broker makes them uneven on purpose.
			return frameKinds[BrokerDrained]
		case ListenerUnreachable, BrokerInNoISR:
			// A broker that was killed in the lab stays registered for a while. Its address isn't at fault.
			return slices.ContainsFunc(fromFrame, func(other finding.Finding) bool {
				return isKilledLabBroker(&other) && *other.Broker == *f.Broker
			})
		case ControllerZnodeEdited:
			// The lab's rival controller borrows a broker's ID, which looks like a manual edit.
			return frameKinds[ControllerRival]
		case MigrationStatePresent:
			return frameKinds[MigrationLeftBehind]
		case MigrationLeftBehind, StateEpochAbove, ControllerNotAnswering:
			return frameKinds[kind]
		}
		return false
	}
}
