package admin

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// describeLeaders adds the warnings, skipped partitions and expected results of a leader plan.
func (d *draft) describeLeaders(leaderPlan *command.LeaderPlan) {
	d.plan.Warnings = append(d.plan.Warnings, command.OtherWarnings(leaderPlan.Warnings...)...)
	for i := range leaderPlan.Skips {
		if skip := &leaderPlan.Skips[i]; skip.Unmet { // the skipped partitions miss the goal
			d.warn("%s", skip)
		} else {
			d.addNote("%s", skip)
		}
	}

	if len(leaderPlan.Changes) > 0 {
		d.expectLeaderCounts(leaderPlan)
		d.expectLeaderChanges(leaderPlan)
	}
}

// expectLeaderCounts adds an expected result for each broker whose leader count changes:
//
//	broker 2: 12 -> 0 leaders
func (d *draft) expectLeaderCounts(leaderPlan *command.LeaderPlan) {
	subject := leaderPlan.Command.Scope.Subject
	hasLimitedScope := subject.Topic != "" || subject.Kind == model.BrokerSubject

	for _, b := range leaderPlan.Brokers {
		if b.Before == b.After {
			continue
		}
		after := text.Plural(b.After, "leader")
		if hasLimitedScope { // a broker whose count drops to 0 may still lead other partitions
			d.expect("broker %d: %d -> %s among the chosen partitions", b.Broker, b.Before, after)
		} else {
			d.expect("broker %d: %d -> %s", b.Broker, b.Before, after)
		}
	}
}

// changesShown limits the list of partitions, because the counts by broker say more than a long list.
const changesShown = 10

// expectLeaderChanges adds an expected result for each of the first few partitions, and for every unclean election.
func (d *draft) expectLeaderChanges(leaderPlan *command.LeaderPlan) {
	changes := slices.Clone(leaderPlan.Changes)
	slices.SortStableFunc(changes, func(a, b command.LeaderChange) int {
		return finding.InternalLast(a.Topic, b.Topic)
	})

	omitted := 0
	for i := range changes {
		if i < changesShown || changes[i].Unclean {
			d.plan.expectFor(changes[i].TopicPartition, "%s", changes[i].Result())
		} else {
			omitted++
		}
	}
	if omitted > 0 {
		rest := "and " + text.Plural(omitted, "more partition")
		d.plan.addExpectation(command.Expectation{Kind: command.OmittedExpectation, Text: rest})
	}
}
