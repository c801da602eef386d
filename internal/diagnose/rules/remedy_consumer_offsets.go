package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for two problems that keep consumers from reading a healthy partition: a
// committed offset beyond the log end, and a hanging transaction. Findings of both kinds are made from
// the symptoms in the brokers' responses, so the search for a finding's symptom always succeeds.

// committedOffsetRemedies returns the plans for a consumer group whose committed offset is beyond the log end.
// They are manual, because the operator must decide whether the group should skip records or reread them.
func (rp *remedyPlanner) committedOffsetRemedies(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	overruns := rp.answers().Symptoms.Overruns
	i := slices.IndexFunc(overruns, func(o state.Overrun) bool { return o.TopicPartition() == tp })
	group := overruns[i].Group

	// The leader has lost records, so both plans first save any other replica's log that may still have them.
	save := rp.saveLogs(rp.lastCopyHolders()[tp])

	consume := manualStep("let group %s consume; it will fall back to its auto.offset.reset", text.Printable(group)).
		withCaveat("if that is latest, or if the log reaches the committed offset first, " +
			"the group will skip the records up to that point")
	reread := rp.resetGroupToEarliest(group, tp).
		withCaveat("the group will then reread the whole partition unless you pass --to-datetime instead")
	return []Plan{sequence(save, consume), sequence(save, reread)}
}

// resetGroupToEarliest returns a step that resets the group's offset for tp with kafka-consumer-groups.sh.
func (rp *remedyPlanner) resetGroupToEarliest(group string, tp model.TopicPartition) Plan {
	args := append(rp.bootstrapOption(),
		"--group="+group,
		"--topic", fmt.Sprintf("%s:%d", tp.Topic, tp.Partition),
		"--reset-offsets", "--to-earliest", "--execute")
	return planOf(action{
		verb:        finding.ActionOther,
		description: fmt.Sprintf("stop group %s and reset its offset for %s", text.Printable(group), tp),
		command:     commandLine{program: consumerGroupsProgram, args: args},
	})
}

// abortTransaction returns a plan that aborts the hanging transaction in f's partition.
func (rp *remedyPlanner) abortTransaction(f *finding.Finding) Plan {
	tp := partitionOf(f)
	hanging := rp.answers().Symptoms.Hanging
	i := slices.IndexFunc(hanging, func(t state.Transaction) bool { return t.TopicPartition() == tp })
	startOffset := hanging[i].Start

	transactionsTool := func(subcommand string, options ...string) commandLine {
		args := slices.Concat(rp.bootstrapOption(), []string{subcommand}, partitionOptions(tp), options)
		return commandLine{program: transactionsProgram, args: args}
	}

	// The operator must confirm the finding first. If an ACL denies kstate access to individual
	// transactional IDs, their transactions are hidden from it without any error.
	confirm := planOf(action{
		verb:        finding.ActionLook,
		description: "confirm this as a user with permission to describe all transactional ids",
		command:     transactionsTool("find-hanging"),
		preparatory: true,
	})
	abort := planOf(action{
		verb: finding.ActionRun,
		description: fmt.Sprintf("abort the transaction at offset %d of %s with kafka-transactions.sh",
			startOffset, tp),
		command: transactionsTool("abort", "--start-offset", fmt.Sprint(startOffset)),
	})
	return sequence(confirm, abort).withCaveat("read_committed consumers will never see that transaction's records")
}
