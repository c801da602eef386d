package rules

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file reports the losses of records that the dashboard has witnessed. It collects them in Facts.Losses by
// comparing each partition with an earlier observation of it. An unfinished deletion can also be inferred
// from the znodes alone.
//
// A partition's "last copies" are the replicas that may still hold records that the leader has lost.

// isFallOfLogEnd reports whether the leader's log ends (To) below an earlier high watermark (From).
func isFallOfLogEnd(loss *state.Loss) bool { return loss.From > loss.To }

// isSuspectedFromDeletion reports whether the only sign of the loss is a topic deletion that wasn't finished.
func isSuspectedFromDeletion(loss *state.Loss) bool { return loss.Deletion != state.NoDeletion }

// isInferredFromElection reports whether the only sign of the loss is an unclean election, with no offsets.
func isInferredFromElection(loss *state.Loss) bool {
	return loss.From == loss.To && !isSuspectedFromDeletion(loss)
}

var logEndFellRule = Rule{
	Kind:     LogEndFell,
	Severity: finding.SeverityError,
	Description: "dashboard only, from the brokers: " +
		"a log ends below a high watermark that kstate has seen before (info after an hour)",
	Summary:    "%d partitions have lost acknowledged records",
	CheckFrame: findLogEndFell,
}

func findLogEndFell(pass *checkPass, current *frame.Frame) {
	for _, loss := range pass.facts.Losses {
		if isFallOfLogEnd(&loss) {
			headline := fmt.Sprintf("%s has lost acknowledged records", loss.TopicPartition)
			details := fmt.Sprintf("its log end fell from offset %d to %d on broker %d",
				loss.From, loss.To, loss.Leader)
			pass.reportWitnessedLoss(&loss, current.Now, headline, details)
		}
	}
}

var uncleanElectionRule = Rule{
	Kind:        UncleanElection,
	Severity:    finding.SeverityWarning,
	Description: "dashboard only: kstate has seen an out-of-sync replica become the leader (info after an hour)",
	Summary:     "%d partitions have had an unclean election",
	CheckFrame:  findUncleanElection,
}

func findUncleanElection(pass *checkPass, current *frame.Frame) {
	for _, loss := range pass.facts.Losses {
		if !isInferredFromElection(&loss) {
			continue
		}
		if pass.view.Leadership(loss.TopicPartition).Recovery == model.Recovering {
			continue // LeaderRecovering reports the election
		}

		headline := fmt.Sprintf("%s has had an unclean election", loss.TopicPartition)
		details := fmt.Sprintf("any records that broker %d was missing are lost", loss.Leader)
		pass.reportWitnessedLoss(&loss, current.Now, headline, details)
	}
}

var unfinishedDeletionRule = Rule{
	Kind:     UnfinishedDeletion,
	Severity: finding.SeverityWarning,
	Needs:    state.Znodes | state.LiveBrokers | state.States | state.Deletions,
	Description: "a deletion seems to have begun and a new controller has kept the topic, " +
		"so a replica that was down may have the last copy (info an hour after a dashboard saw the deletion)",
	Summary:        "%d partitions may have been emptied by an unfinished deletion",
	CheckCluster:   findInferredUnfinishedDeletion,
	CheckFrame:     findWitnessedUnfinishedDeletion,
	Remedies:       []Proposer{onePlanPerFinding((*remedyPlanner).saveOrResendLostRecords)},
	CannotSimulate: true,
}

// findInferredUnfinishedDeletion reports the deletions that the znodes suggest have begun and then been
// forgotten by a new controller.
func findInferredUnfinishedDeletion(pass *checkPass) {
	for _, loss := range pass.forgottenDeletions() {
		tp := loss.TopicPartition
		lastCopies := pass.lastCopyHolders()[tp]
		if len(lastCopies) == 0 {
			continue
		}

		f := aboutPartition(tp)
		f.Headline = fmt.Sprintf("%s may have been emptied by an unfinished deletion", tp)
		f.Text = fmt.Sprintf("%s: if its request was removed by hand, only %s may still have the records",
			f.Headline, model.NameBrokers(lastCopies))
		f.Because = pass.firstOfflineCauseID(tp, lastCopies)
		pass.report(f)
	}
}

// findWitnessedUnfinishedDeletion reports the forgotten deletions that the dashboard saw begin.
func findWitnessedUnfinishedDeletion(pass *checkPass, current *frame.Frame) {
	for _, loss := range pass.facts.Losses {
		tp := loss.TopicPartition
		if loss.Deletion == state.Forgotten && len(pass.lastCopyHolders()[tp]) > 0 {
			headline := fmt.Sprintf("%s may have been emptied by an unfinished deletion", tp)
			details := "the brokers that were up may have deleted their logs"
			pass.reportWitnessedLoss(&loss, current.Now, headline, details)
		}
	}
}

// lossAlertPeriod is how long a loss that kstate has seen happen keeps its rule's severity. After
// that, the finding is only informational.
const lossAlertPeriod = time.Hour

// reportWitnessedLoss reports a loss that kstate has seen happen, as "<headline>: <details>". The finding is
// marked as Past, because no remedy can undo the loss.
func (pass *checkPass) reportWitnessedLoss(loss *state.Loss, nowMillis int64, headline, details string) {
	f := aboutPartition(loss.TopicPartition)
	f.Past = true
	f.Headline = headline
	f.Text = pass.withLastCopies(headline+": "+details, loss.TopicPartition)
	f.Since = loss.At
	if nowMillis-loss.At >= lossAlertPeriod.Milliseconds() {
		f.Severity = finding.SeverityInfo
	}
	pass.report(f)
}
