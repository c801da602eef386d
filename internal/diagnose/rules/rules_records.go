package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about records that consumers can't get.
const (
	OffsetBeyondLogEnd Kind = "committed-offset-beyond-log-end"
	LeaderStartedEmpty Kind = "leader-started-empty"
	LogEndFell         Kind = "log-end-fell"
	UncleanElection    Kind = "unclean-election"
	HangingTransaction Kind = "hanging-transaction"
)

// lossAlarm is for how long a loss that kstate has seen happen is more than an info.
const lossAlarm = time.Hour

var recordRules = []Rule{
	{
		Kind: OffsetBeyondLogEnd, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: a consumer group has committed an offset beyond the end of the log. Records were lost, unless somebody has set that offset",
		Many:  "partitions end below a committed offset, and have probably lost records",
		Cluster: func(r *finder) {
			for _, o := range r.answers().Symptoms.Overruns {
				if tp := o.TopicPartition(); r.znodes.Holds(o.Observed) {
					f := r.add(ofLoss(tp), "%s has probably lost records", tp)
					detailed(f, ": its log ends at offset %d, and group %s has committed offset %d%s", o.End, model.Printable(o.Group), o.Committed, r.whoMayHave(tp))
				}
			}
		},
		Explain:  ofItsPartition(explainByLogEnds),
		Remedies: only((*Checker).resetOffset), BeyondCopies: true,
	},
	{
		Kind: LeaderStartedEmpty, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: a leader has no record from before its restart, and a replica that is out of sync may have some. That one deletes them when it follows the leader",
		Many:  "partitions have a leader that may have come back empty",
		Cluster: func(r *finder) {
			for _, o := range r.answers().Symptoms.EmptyStarts {
				tp := o.TopicPartition()
				if holders := r.lastCopies()[tp]; r.znodes.Holds(o) && len(holders) > 0 {
					f := r.add(ofPartition(tp), "the leader of %s, broker %d, may have come back empty", tp, r.view.Partition(tp).Leader())
					detailed(f, ": it has no records from before its restart%s", r.whoMayHave(tp)).Because = r.firstOffline(tp, holders)
				}
			}
		},
		Explain:      ofItsPartition(explainByLogEnds),
		Remedies:     only((*Checker).salvage),
		BeyondCopies: true,
	},
	{
		Kind: LogEndFell, Severity: model.SeverityError,
		Means: "asked, on the dashboard: a log ends below a high watermark that kstate has seen before (info after an hour)", Many: "partitions have lost acknowledged records",
		Frame: func(r *finder, f *model.Frame) {
			for _, l := range r.facts.Losses {
				if l.From > l.To {
					r.addLoss(&l, f.Now, "has lost acknowledged records", fmt.Sprintf("its log end fell from offset %d to %d on broker %d", l.From, l.To, l.Leader))
				}
			}
		},
	},
	{
		Kind: UncleanElection, Severity: model.SeverityWarning,
		Means: "on the dashboard: kstate has seen a replica become the leader that was not in sync (info after an hour)", Many: "partitions have had an unclean election",
		Frame: func(r *finder, f *model.Frame) {
			for _, l := range r.facts.Losses {
				if l.From == l.To && r.view.Leadership(l.TopicPartition).Recovery != model.Recovering { // LeaderRecovering says so
					r.addLoss(&l, f.Now, "has had an unclean election", fmt.Sprintf("the records that broker %d lacked are lost", l.Leader))
				}
			}
		},
	},
	{
		Kind: HangingTransaction, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: a transaction is open for longer than `transaction.max.timeout.ms`, and no coordinator will end it. Consumers with read_committed and compaction stop there",
		Many:  "partitions have a hanging transaction",
		Cluster: func(r *finder) {
			for _, t := range r.answers().Symptoms.Hanging {
				if tp := t.TopicPartition(); r.znodes.Holds(t.Observed) {
					detailed(r.add(ofPartition(tp), "%s has a hanging transaction", tp), ": consumers with read_committed get nothing from offset %d on; producer %d last wrote at %s",
						t.Start, t.Producer, time.UnixMilli(t.LastWrite).Format(time.DateTime))
				}
			}
		},
		Explain:  ofItsPartition(explainByLogEnds),
		Remedies: only((*Checker).abortTransaction), BeyondCopies: true,
	},
}

func ofLoss(tp model.TopicPartition) model.Finding {
	return model.Finding{Partition: tp.String(), Past: true}
}

func explainByLogEnds(c *Checker, tp model.TopicPartition, _ *model.Partition, x *model.Cause) {
	x.Evidence = c.logEndEvidence(tp)
}

func (r *finder) addLoss(l *state.Loss, now int64, what, details string) {
	tp := l.TopicPartition
	f := detailed(r.add(ofLoss(tp), "%s %s", tp, what), ": %s%s", details, r.whoMayHave(tp))
	f.Since = l.At
	if now-l.At >= lossAlarm.Milliseconds() {
		f.Severity = model.SeverityInfo
	}
}

func (c *Checker) whoMayHave(tp model.TopicPartition) string {
	holders := c.lastCopies()[tp]
	if len(holders) == 0 {
		return ""
	}
	return fmt.Sprintf("; %s may still have the records on disk", brokers(holders))
}

// resetOffset needs a person, who decides whether the group reads records twice or skips some.
func (c *Checker) resetOffset(f *model.Finding) Plan {
	tp, list := partitionOf(f), c.answers().Symptoms.Overruns
	o := list[slices.IndexFunc(list, func(o state.Overrun) bool { return o.TopicPartition() == tp })]
	reset := action{verb: model.ActionOther,
		words: fmt.Sprintf("stop group %s and reset its offset of %s, or it skips new records up to offset %d", model.Printable(o.Group), tp, o.Committed),
		command: command{consumerGroups, append(c.bootstrapOption(), "--group="+o.Group, "--topic", fmt.Sprintf("%s:%d", tp.Topic, tp.Partition),
			"--reset-offsets", "--to-earliest", "--execute")}}
	return then(c.saveLogs(c.lastCopies()[tp]), planOf(reset)).noting("the group then reads the whole partition again, unless you give --to-datetime instead")
}

func (c *Checker) abortTransaction(f *model.Finding) Plan {
	tp, list := partitionOf(f), c.answers().Symptoms.Hanging
	t := list[slices.IndexFunc(list, func(t state.Transaction) bool { return t.TopicPartition() == tp })]
	tool := func(verb string, more ...string) command {
		return command{transactions, slices.Concat(c.bootstrapOption(), []string{verb}, partitionOptions(tp), more)}
	}
	// A coordinator leaves out, without an error, the transactions that kstate may not see.
	confirm := action{verb: model.ActionLook, words: "confirm it as a user who may describe all transactional ids", command: tool("find-hanging"), preparatory: true}
	abort := action{verb: model.ActionRun, words: fmt.Sprintf("abort the transaction at offset %d of %s with kafka-transactions.sh", t.Start, tp),
		command: tool("abort", "--start-offset", fmt.Sprint(t.Start))}
	return then(planOf(confirm), planOf(abort)).noting("consumers with read_committed never get the records of that transaction")
}
