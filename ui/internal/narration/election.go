package narration

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file says an election in sentences.

var StrategyWords = [...]string{
	model.OfflineStrategy:            "offline",
	model.OfflineUncleanStrategy:     "unclean",
	model.ReassignStrategy:           "reassignment",
	model.PreferredStrategy:          "preferred",
	model.ControlledShutdownStrategy: "controlled shutdown",
}

// StrategyText returns a suffix that names e's election strategy, such as " (strategy: offline)".
// It returns "" if the strategy is unknown.
//
// For offline partitions, the name ("offline" or "unclean") reflects the outcome rather than the requested
// strategy. This is because either strategy can end up electing a clean or an unclean leader.
func StrategyText(e *story.Election) string {
	strategy := e.Strategy
	switch unclean := e.Tally[model.ChangesUncleanly]; {
	case strategy == 0:
		return ""
	case unclean > 0 && unclean == e.Elected():
		strategy = model.OfflineUncleanStrategy
	case strategy == model.OfflineUncleanStrategy && e.Elected() > 0:
		strategy = model.OfflineStrategy
	}
	return " (strategy: " + StrategyWords[strategy] + ")"
}

// ElectorateText describes n partitions from election e, as in "3 partitions". If n is 1, it
// returns the partition's name instead. If only part of the election is known, it always returns a
// count, as in "at least 1 partition".
func ElectorateText(e *story.Election, n int) string {
	switch {
	case e.Partial:
		return "at least " + model.Plural(n, "partition")
	case n == 1:
		return e.Selected.TopicPartition.String()
	}
	return model.Plural(n, "partition")
}

// electionSentence says what a whole election does, without a full stop.
func electionSentence(e *story.Election, when Tense) string {
	verb, elected, written := when.Of("Elected", "Elect"), e.Elected(), e.Elected()
	if when == DidIt {
		written -= e.Unwritten
	}
	var text string
	switch {
	case elected == 0:
		return "No eligible leader for " + ElectorateText(e, e.Count()) + StrategyText(e)
	case written == 0 && e.Conflicts == elected:
		return "Could not write " + leadersText(e) + ": the state has changed since it was read"
	case written == 0:
		return "Could not write " + leadersText(e) + ": ZooKeeper returned " + e.FirstFailure().String()
	case e.Count() == 1 && !e.Partial:
		text = verb + " broker " + itoa(e.Selected.Verdict.Leader) + " for " + ElectorateText(e, 1)
	case written == 1:
		text = verb + " a leader for 1 partition"
	default:
		text = verb + " leaders for " + ElectorateText(e, written)
	}
	if e.Tally[model.CannotChange] == 0 && written == elected { // otherwise 80 columns are too few for both
		text += StrategyText(e)
	}
	if e.Retry {
		text += " on retry"
	}
	if n := e.Tally[model.ChangesUncleanly]; n > 0 && n < elected {
		text += ", " + itoa(n) + " uncleanly"
	}
	if n := e.Tally[model.CannotChange]; n > 0 {
		text += "; no eligible leader for " + itoa(n) + " more"
	}
	if written < elected {
		text += "; " + itoa(elected-written) + " not written: " + e.FirstFailure().String()
	}
	return text
}

func leadersText(e *story.Election) string {
	if e.Count() == 1 {
		return "the leader of " + ElectorateText(e, 1)
	}
	return model.Plural(e.Elected(), "leader")
}

// electionDetail follows the sentence of a single election, if there is room.
func electionDetail(e *story.Election) string {
	v := &e.Selected.Verdict
	if e.Count() > 1 || v.New == nil {
		return ""
	}
	return ": " + leaderEpochText(v.New) + ", ISR " + model.IDsOrNone(v.New.ISR)
}

// leaderEpochText is the change of the leader epoch, which each election raises by one.
func leaderEpochText(written *model.LeaderAndIsr) string {
	return fmt.Sprintf("leader epoch %d → %d", written.LeaderEpoch-1, written.LeaderEpoch)
}

// restOfElectionSentence says the transitions that follow the write.
func restOfElectionSentence(e *story.Election) string {
	return "Finish the election for " + ElectorateText(e, e.Count())
}

// noLeaderConsequence says what it means that an election has found nobody.
func noLeaderConsequence(e *story.Election) string {
	switch {
	case e.Strategy == model.OfflineStrategy || e.Strategy == model.OfflineUncleanStrategy:
		return "Nothing is written. With no leader, clients can't read or write"
	case e.Selected.Was != nil && e.Selected.Was.Leader == model.NoLeader:
		return "Nothing is written; offline until the next election"
	}
	return "Nothing is written and the leader is unchanged"
}

// uncleanElectionWarning says which records an unclean election gives up. told names the brokers that hear of it, or is empty.
func uncleanElectionWarning(f *model.Frame, e *story.Election, told string) string {
	text := "Records can be lost"
	if e.Count() > 1 {
		text += " in " + model.Plural(e.Tally[model.ChangesUncleanly], "partition")
	} else if loss := previewedLoss(f, e.Selected); loss != "" {
		return words.Capitalized(loss)
	}
	if told != "" {
		text += "; " + told
	}
	return text
}

// previewedLoss is what the plan or the preview of an unclean election knew of its loss; empty if they knew nothing.
func previewedLoss(f *model.Frame, c story.Choice) string {
	if o := facts.OutcomeOf(f, f.Plan); o != nil && !o.Done && f.Plan.Leaders != nil {
		changes := f.Plan.Leaders.Changes
		i, found := slices.BinarySearchFunc(changes, c.TopicPartition, func(x model.LeaderChange, tp model.TopicPartition) int { return x.Compare(tp) })
		if found && changes[i].Leader == c.Verdict.Leader && changes[i].Loss != "" {
			return changes[i].Loss
		}
	}
	if p := f.Preview; p != nil {
		i, found := slices.BinarySearchFunc(p.Results, c.TopicPartition, func(x model.PreviewResult, tp model.TopicPartition) int { return x.Compare(tp) })
		if found && sameElection(&p.Results[i].Verdict, &c.Verdict) {
			return p.Logs[c.TopicPartition].Loss
		}
	}
	return ""
}

func sameElection(a, b *model.Verdict) bool {
	return a.New != nil && b.New != nil && a.Leader == b.Leader && a.New.LeaderEpoch == b.New.LeaderEpoch
}

// ChangeText describes the leader, ISR and leader epoch that an election writes for one partition,
// or explains why it writes nothing.
func ChangeText(c story.Choice) string {
	written := c.Verdict.New
	if written == nil {
		return "no eligible leader, so nothing is written"
	}
	isr := model.IDsOrNone(written.ISR)
	if c.Was != nil {
		isr = fromTo(model.IDsOrNone(c.Was.ISR), isr)
	}
	return LeaderChange(c) + ", ISR " + isr + ", " + leaderEpochText(written)
}

// LeaderChange formats a choice as "leader 3 → 1". It returns "" if no leader was elected.
func LeaderChange(c story.Choice) string {
	switch {
	case c.Verdict.New == nil:
		return ""
	case c.Was == nil:
		return "leader " + itoa(c.Verdict.Leader)
	}
	return "leader " + fromTo(model.LeaderName(c.Was.Leader), itoa(c.Verdict.Leader))
}

func fromTo(was, is string) string {
	if was == is {
		return is
	}
	return was + " → " + is
}
