package rules

import (
	"cmp"

	"kstate/model/finding"
	"kstate/model/znode"
)

// Deletions returns the status of each topic that is marked for deletion, keyed by topic name. It
// summarizes the given findings, and adds the brokers whose responses the controller is waiting for.
// Only the dashboard knows those, and passes them in fromDashboard. Other callers pass nil.
func Deletions(fromDashboard Blockers, findingLists ...[]finding.Finding) map[string]finding.Deletion {
	byTopic := map[string]finding.Deletion{}
	for _, findings := range findingLists {
		for i := range findings {
			f := &findings[i]
			switch {
			case f.Is(DeletionBlocked, DeletionNotBlocked):
				// A topic has both findings if only the controller's in-memory state shows what is
				// blocking its deletion. For each field, the first finding that sets it wins.
				earlier := byTopic[f.Topic]
				byTopic[f.Topic] = finding.Deletion{
					Since: cmp.Or(earlier.Since, f.Since),
					Waits: cmp.Or(earlier.Waits, f.Waits),
				}
			case f.Is(StaleDeleteMarker) && !f.InProgress:
				topic := znode.ChildName(f.Path) // the path is /admin/delete_topics/<topic>
				byTopic[topic] = finding.Deletion{Since: f.Since, LeftBehind: true}
			}
		}
	}

	// A response that is merely outstanding is no sign of a problem, so it goes in Awaited, not Waits.
	for topic, blockers := range fromDashboard {
		if len(blockers.yetToRespond) > 0 {
			deletion := byTopic[topic]
			deletion.Awaited = &finding.Blockers{Brokers: blockers.yetToRespond}
			byTopic[topic] = deletion
		}
	}
	return byTopic
}
