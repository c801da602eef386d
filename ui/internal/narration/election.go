package narration

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file describes leader elections. A story.Election is one round, which may cover many partitions. Its Tally
// counts them by outcome, and its Selected field holds the decision (story.Choice) for the one that matters most.

// StrategyNames holds the name that the dashboard shows for each election strategy.
var StrategyNames = [...]string{
	model.OfflineStrategy:            "offline",
	model.OfflineUncleanStrategy:     "unclean",
	model.ReassignStrategy:           "reassignment",
	model.PreferredStrategy:          "preferred",
	model.ControlledShutdownStrategy: "controlled shutdown",
}

// StrategySuffix returns a suffix that names e's election strategy, such as " (strategy: offline)".
// It returns "" if the strategy is unknown.
//
// For offline partitions, the name ("offline" or "unclean") reflects the outcome rather than the requested
// strategy. This is because either strategy can end up electing a clean or an unclean leader.
func StrategySuffix(e *story.Election) string {
	strategy := e.Strategy
	if strategy == 0 {
		return ""
	}

	elected := e.Elected()
	allUnclean := elected > 0 && e.Tally[model.ChangesUncleanly] == elected
	switch {
	case allUnclean:
		strategy = model.OfflineUncleanStrategy
	case strategy == model.OfflineUncleanStrategy && elected > 0:
		strategy = model.OfflineStrategy
	}
	return " (strategy: " + StrategyNames[strategy] + ")"
}

// PartitionsText describes count partitions from election e, as in "3 partitions". If count is 1, it
// returns the partition's name instead. If only part of the election is known, it always returns a
// number, as in "at least 1 partition".
func PartitionsText(e *story.Election, count int) string {
	switch {
	case e.Partial:
		return "at least " + text.Plural(count, "partition")
	case count == 1:
		return e.Selected.TopicPartition.String()
	}
	return text.Plural(count, "partition")
}

// electionSentence says what a whole election does, without a full stop. An example is "Elected leaders for
// 3 partitions (strategy: offline), 1 uncleanly".
func electionSentence(e *story.Election, tense Tense) string {
	elected := e.Elected()
	if elected == 0 {
		return "No eligible leader for " + PartitionsText(e, e.Count()) + StrategySuffix(e)
	}

	// A leader counts only once it is in ZooKeeper. For an upcoming election, assume that all writes succeed.
	unwritten := 0
	if tense == PastTense {
		unwritten = e.Unwritten
	}
	written := elected - unwritten
	if written == 0 {
		return unwrittenElectionSentence(e)
	}

	sentence := tense.Choose("Elected ", "Elect ") + newLeadersText(e, written)

	// 80 columns are too few for both the strategy and a clause about failures.
	withoutCandidate := e.Tally[model.CannotChange]
	namesStrategy := withoutCandidate == 0 && unwritten == 0
	if namesStrategy {
		sentence += StrategySuffix(e)
	}
	if e.Retry {
		sentence += " on retry"
	}

	// If all leaders are unclean, the strategy's name says so, unless it was left out.
	unclean := e.Tally[model.ChangesUncleanly]
	if unclean > 0 && unclean < elected {
		sentence += ", " + text.Itoa(unclean) + " uncleanly"
	} else if unclean > 0 && !namesStrategy {
		sentence += " uncleanly"
	}

	if withoutCandidate > 0 {
		sentence += "; no eligible leader for " + text.Itoa(withoutCandidate) + " more"
	}
	if unwritten > 0 {
		sentence += "; " + text.Itoa(unwritten) + " not written: " + e.FirstFailure().String()
	}
	return sentence
}

// newLeadersText describes count leaders that e has elected, as in "broker 1 for orders-0".
func newLeadersText(e *story.Election, count int) string {
	switch {
	case e.Count() == 1 && !e.Partial:
		return "broker " + text.Itoa(e.Selected.Verdict.Leader) + " for " + PartitionsText(e, 1)
	case count == 1:
		return "a leader for 1 partition"
	}
	return "leaders for " + PartitionsText(e, count)
}

// unwrittenElectionSentence describes an election that chose leaders, but couldn't write any of them to ZooKeeper.
func unwrittenElectionSentence(e *story.Election) string {
	leaders := text.Plural(e.Elected(), "leader")
	if e.Count() == 1 {
		leaders = "the leader of " + PartitionsText(e, 1)
	}

	if e.Conflicts == e.Elected() {
		return "Could not write " + leaders + ": the state has changed since it was read"
	}
	return "Could not write " + leaders + ": ZooKeeper returned " + e.FirstFailure().String()
}

// electionDetail returns an ending for electionSentence that gives the new leader epoch and ISR. It returns "" if
// the election covers several partitions or elects nobody.
func electionDetail(e *story.Election) string {
	newState := e.Selected.Verdict.New
	if e.Count() > 1 || newState == nil {
		return ""
	}
	return ": " + leaderEpochText(newState) + ", ISR " + model.IDsOrNone(newState.ISR)
}

// leaderEpochText describes the change of the leader epoch, which each election raises by one.
func leaderEpochText(newState *model.LeaderAndIsr) string {
	return fmt.Sprintf("leader epoch %d → %d", newState.LeaderEpoch-1, newState.LeaderEpoch)
}

// restOfElectionSentence describes the transitions that remain after an election's write.
func restOfElectionSentence(e *story.Election) string {
	return "Finish the election for " + PartitionsText(e, e.Count())
}

// noLeaderConsequence describes the consequence of an election that has found no eligible leader.
func noLeaderConsequence(e *story.Election) string {
	switch {
	case e.Strategy == model.OfflineStrategy || e.Strategy == model.OfflineUncleanStrategy:
		return "Nothing is written. With no leader, clients can't read or write"
	case e.Selected.Was != nil && e.Selected.Was.Leader == model.NoLeader:
		return "Nothing is written; offline until the next election"
	}
	return "Nothing is written and the leader is unchanged"
}

// uncleanElectionWarning says which records the unclean election e can lose. The last argument is a clause such as
// "notifies broker 1", or "". It is appended unless there is an estimate of the loss to show instead.
func uncleanElectionWarning(f *frame.Frame, e *story.Election, notifies string) string {
	warning := "Records can be lost"
	if e.Count() > 1 {
		warning += " in " + text.Plural(e.Tally[model.ChangesUncleanly], "partition")
	} else if estimate := estimatedLoss(f, e.Selected); estimate != "" {
		return words.Capitalized(estimate)
	}

	if notifies != "" {
		warning += "; " + notifies
	}
	return warning
}

// estimatedLoss returns kstate's earlier estimate of the records that choice loses, or "" if there is none. It
// prefers the plan that the operator confirmed to the preview of the election.
func estimatedLoss(f *frame.Frame, choice story.Choice) string {
	if loss := lossInPlan(f, choice); loss != "" {
		return loss
	}
	return lossInPreview(f.Preview, choice)
}

// lossInPlan returns the loss that the running plan expects from choice, or "" if no such plan elects that leader.
func lossInPlan(f *frame.Frame, choice story.Choice) string {
	progress := facts.OutcomeOf(f, f.Plan)
	if progress == nil || progress.Done || f.Plan.Leaders == nil {
		return ""
	}

	changes := f.Plan.Leaders.Changes
	i, found := slices.BinarySearchFunc(changes, choice.TopicPartition, command.LeaderChange.Compare)
	if !found || changes[i].Leader != choice.Verdict.Leader {
		return ""
	}
	return changes[i].Loss
}

// lossInPreview returns the loss that preview expects from choice, or "" if it is nil or predicts another result.
func lossInPreview(preview *model.ElectionPreview, choice story.Choice) string {
	if preview == nil {
		return ""
	}

	i, found := slices.BinarySearchFunc(preview.Results, choice.TopicPartition, model.PreviewResult.Compare)
	if !found || !sameElection(&preview.Results[i].Verdict, &choice.Verdict) {
		return ""
	}
	return preview.Logs[choice.TopicPartition].Loss
}

// sameElection reports whether both verdicts elect the same leader in the same leader epoch.
func sameElection(a, b *model.Verdict) bool {
	if a.New == nil || b.New == nil {
		return false
	}
	return a.Leader == b.Leader && a.New.LeaderEpoch == b.New.LeaderEpoch
}

// ElectionChangeText describes the leader, ISR and leader epoch that an election writes for one partition,
// or explains why it writes nothing.
func ElectionChangeText(choice story.Choice) string {
	newState := choice.Verdict.New
	if newState == nil {
		return "no eligible leader, so nothing is written"
	}

	isr := model.IDsOrNone(newState.ISR)
	if choice.Was != nil {
		isr = beforeAndAfter(model.IDsOrNone(choice.Was.ISR), isr)
	}
	return LeaderChangeText(choice) + ", ISR " + isr + ", " + leaderEpochText(newState)
}

// LeaderChangeText formats a choice as "leader 3 → 1". It returns "" if no leader was elected.
func LeaderChangeText(choice story.Choice) string {
	switch {
	case choice.Verdict.New == nil:
		return ""
	case choice.Was == nil:
		return "leader " + text.Itoa(choice.Verdict.Leader)
	}
	return "leader " + beforeAndAfter(model.LeaderName(choice.Was.Leader), text.Itoa(choice.Verdict.Leader))
}

// beforeAndAfter joins two values with an arrow, or returns just one if they are equal.
func beforeAndAfter(before, after string) string {
	if before == after {
		return after
	}
	return before + " → " + after
}
