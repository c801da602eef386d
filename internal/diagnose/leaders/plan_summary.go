package leaders

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// leaderCounts returns how many partitions in scope each broker leads before and after the plan.
func (p *planner) leaderCounts() []command.BrokerLeaders {
	before := map[int32]int{}
	for _, id := range p.View.LiveOrShuttingDown() {
		before[id] = 0
	}
	for _, part := range p.partitions() {
		before[part.Leader()]++
	}
	delete(before, model.NoLeader)

	after := maps.Clone(before)
	for i := range p.plan.Changes {
		after[p.plan.Changes[i].OldLeader]--
		after[p.plan.Changes[i].Leader]++
	}

	var counts []command.BrokerLeaders
	for _, id := range slices.Sorted(maps.Keys(before)) {
		counts = append(counts, command.BrokerLeaders{Broker: id, Before: before[id], After: after[id]})
	}
	return counts
}

// summarizeChanges returns the Outcome of a plan that has changes.
func summarizeChanges(changes []command.LeaderChange) string {
	var elected, reordered, unclean int
	for i := range changes {
		c := &changes[i]
		if c.Election != noElection {
			elected++
		}
		if c.Reorders() {
			reordered++
		}
		if c.Unclean {
			unclean++
		}
	}

	summary := fmt.Sprintf("%s, %s", text.Plural(elected, "new leader"), text.Plural(reordered, "reordered partition"))
	if unclean > 0 {
		return fmt.Sprintf("%s. Records will be LOST in %s.", summary, text.Plural(unclean, "partition"))
	}
	return summary + ". No data will be copied."
}
