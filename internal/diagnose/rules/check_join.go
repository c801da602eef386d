package rules

import (
	"slices"

	"kstate/model/finding"
)

// Findings have two sources, which overlap. Most come from reading the znodes and querying the brokers.
// The others come from what only a running dashboard sees, such as changes over time and the faults
// that the user injects into the lab, kstate's simulated cluster.

// Join merges the findings from the znodes with those from Checker.DashboardFindings, which come first in
// the result. It drops a finding if one in the other list duplicates or contradicts it, or if it only
// restates a fault injected in the lab. If fromDashboard is empty, Join returns fromZnodes unchanged.
func Join(fromZnodes, fromDashboard []finding.Finding) []finding.Finding {
	if len(fromDashboard) == 0 {
		return fromZnodes
	}

	joined := make([]finding.Finding, 0, len(fromDashboard)+len(fromZnodes))
	for i := range fromDashboard {
		if f := &fromDashboard[i]; !isConfirmedByQuery(f, fromZnodes) {
			joined = append(joined, *f)
		}
	}

	dashboard := indexDashboardFindings(joined)
	for i := range fromZnodes {
		if f := &fromZnodes[i]; !dashboard.supersedes(f) {
			joined = append(joined, *f)
		}
	}
	return mergeIntoLabFailures(joined)
}

// isConfirmedByQuery reports whether f, a dashboard finding, is about a silent broker or a failed log directory
// that fromZnodes reports too. That finding is based on querying the broker, so it has more details than f.
func isConfirmedByQuery(f *finding.Finding, fromZnodes []finding.Finding) bool {
	if !f.Is(BrokerSilent, LogDirOffline) {
		return false
	}
	return slices.ContainsFunc(fromZnodes, func(other finding.Finding) bool {
		return other.Kind == f.Kind && *other.Broker == *f.Broker
	})
}

// A dashboardIndex summarizes the dashboard's findings for Join.
type dashboardIndex struct {
	kinds            map[Kind]bool
	blockedDeletions map[string]bool // by topic
	killedBrokers    map[int32]bool  // lab brokers that were killed but are still registered
}

func indexDashboardFindings(findings []finding.Finding) dashboardIndex {
	index := dashboardIndex{
		kinds:            map[Kind]bool{},
		blockedDeletions: map[string]bool{},
		killedBrokers:    map[int32]bool{},
	}
	for i := range findings {
		f := &findings[i]
		index.kinds[f.Kind] = true
		if f.Is(DeletionBlocked) {
			index.blockedDeletions[f.Topic] = true
		}
		if isKilledLabBroker(f) {
			index.killedBrokers[*f.Broker] = true
		}
	}
	return index
}

// supersedes reports whether a dashboard finding duplicates or contradicts f, a finding from the znodes.
func (d dashboardIndex) supersedes(f *finding.Finding) bool {
	switch f.Kind {
	case DeletionNotBlocked:
		return d.blockedDeletions[f.Topic]
	case PreferredReplicasUneven:
		// Draining a broker makes them uneven on purpose.
		return d.kinds[BrokerDrained]
	case ListenerUnreachable, BrokerInNoISR:
		// A broker that was killed in the lab stays registered for a while. Its address isn't at fault.
		return d.killedBrokers[*f.Broker]
	case ControllerZnodeEdited:
		// The lab's rival controller borrows a broker's ID, which looks like a manual edit.
		return d.kinds[ControllerRival]
	case MigrationStatePresent:
		return d.kinds[MigrationLeftBehind]
	case MigrationLeftBehind, StateEpochAbove, ControllerKeepsChanging:
		// Both sources report these.
		return d.kinds[f.Kind]
	}
	return false
}
