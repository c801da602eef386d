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
	UnfinishedDeletion Kind = "unfinished-deletion"
	HangingTransaction Kind = "hanging-transaction"
)

// lossAlarm is for how long a loss that kstate has seen happen is more than an info.
const lossAlarm = time.Hour

var recordRules = []Rule{
	{
		Kind: OffsetBeyondLogEnd, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a consumer group has committed an offset beyond the end of the log (an error if there are other " +
			"signs of data loss)",
		Many: "partitions end before a group's committed offset",
		Cluster: func(r *finder) {
			for _, o := range r.answers().Symptoms.Overruns {
				if r.znodes.Holds(o.Observed) {
					r.addOverrun(&o)
				}
			}
		},
		Explain:  ofItsPartition(explainByLogEnds),
		Remedies: []Proposer{each((*adviser).settleOverrun)}, BeyondCopies: true,
	},
	{
		Kind: LeaderStartedEmpty, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a leader has no records from before its restart. An out-of-sync replica may still have some, but " +
			"will delete them when it follows the leader",
		Many: "partitions were empty when their leader restarted",
		Cluster: func(r *finder) {
			for _, o := range r.answers().Symptoms.EmptyStarts {
				tp := o.TopicPartition()
				if holders := r.lastCopies()[tp]; r.znodes.Holds(o) && len(holders) > 0 {
					r.addEmptyStart(tp, holders)
				}
			}
		},
		Explain:      ofItsPartition(explainByLogEnds),
		Remedies:     only((*adviser).salvage),
		BeyondCopies: true,
	},
	{
		Kind: LogEndFell, Severity: model.SeverityError,
		Means: "dashboard only, with `--ask-brokers`: " +
			"a log ends below a high watermark that kstate has seen before (info after an hour)", Many: "partitions have lost acknowledged records",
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
		Means: "dashboard only: kstate has seen an out-of-sync replica become the leader (info after an hour)", Many: "partitions have had an unclean election",
		Frame: func(r *finder, f *model.Frame) {
			for _, l := range r.facts.Losses {
				if l.From == l.To && l.Deletion == state.NoDeletion && r.view.Leadership(l.TopicPartition).Recovery != model.Recovering { // LeaderRecovering says so
					r.addLoss(&l, f.Now, "has had an unclean election", fmt.Sprintf("any records that broker %d was missing are lost", l.Leader))
				}
			}
		},
	},
	{
		Kind: UnfinishedDeletion, Severity: model.SeverityWarning,
		Means: "dashboard only: a deletion began and a new controller has kept the topic, so a replica that was down may have " +
			"the last copy (info after an hour)",
		Many: "partitions may have been emptied by an unfinished deletion",
		Frame: func(r *finder, f *model.Frame) {
			for _, l := range r.facts.Losses {
				if l.Deletion == state.Forgotten && len(r.lastCopies()[l.TopicPartition]) > 0 {
					r.addLoss(&l, f.Now, "may have been emptied by an unfinished deletion", "the brokers that were up may have deleted their logs")
				}
			}
		},
	},
	{
		Kind: HangingTransaction, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a transaction has been open for longer than `transaction.max.timeout.ms`, and no " +
			"coordinator will end it. Compaction and read_committed consumers can't get past it",
		Many: "partitions have a hanging transaction",
		Cluster: func(r *finder) {
			for _, t := range r.answers().Symptoms.Hanging {
				if tp := t.TopicPartition(); r.znodes.Holds(t.Observed) {
					detailed(r.add(ofPartition(tp), "%s has a hanging transaction", tp), ": read_committed consumers are stuck at offset %d; producer %d last wrote at %s",
						t.Start, t.Producer, time.UnixMilli(t.LastWrite).Format(time.DateTime))
				}
			}
		},
		Explain:  ofItsPartition(explainByLogEnds),
		Remedies: only((*adviser).abortTransaction), BeyondCopies: true,
	},
}

func ofLoss(tp model.TopicPartition) model.Finding {
	return model.Finding{Partition: tp.String(), Past: true}
}

func (r *finder) addLoss(l *state.Loss, now int64, what, details string) {
	tp := l.TopicPartition
	f := detailed(r.add(ofLoss(tp), "%s %s", tp, what), ": %s%s", details, r.whoMayHave(tp))
	f.Since = l.At
	if now-l.At >= lossAlarm.Milliseconds() {
		f.Severity = model.SeverityInfo
	}
}

func (r *finder) whoMayHave(tp model.TopicPartition) string {
	holders := r.lastCopies()[tp]
	if len(holders) == 0 {
		return ""
	}
	return fmt.Sprintf("; %s may still have the records on disk", brokers(holders))
}

// addEmptyStart adds a finding that tp was empty when its leader restarted. The text doesn't claim
// that records were lost, because the partition may never have had any.
func (r *finder) addEmptyStart(tp model.TopicPartition, holders []int32) {
	leader := r.view.Partition(tp).Leader()
	seen := "%s was empty when its leader, broker %d, restarted"
	if end, known := r.znodes.LogEnd(leader, tp); known && end == 0 {
		seen = "%s is empty on its leader, broker %d, which has restarted"
	}
	f := r.add(ofPartition(tp), seen, tp, leader)
	f.Because = r.firstOffline(tp, holders)
	detailed(f, ": if it had records before, only %s may still have them on disk", brokers(holders))
}

// addOverrun adds a finding for a committed offset beyond the log end. It reports data loss only if
// there is other evidence, because group coordinators don't validate commits against the log.
func (r *finder) addOverrun(o *state.Overrun) {
	tp, group := o.TopicPartition(), model.Printable(o.Group)
	if sign := r.signOfLoss(o); sign != "" {
		f := r.add(ofLoss(tp), "%s has probably lost records", tp)
		f.Severity = model.SeverityError
		detailed(f, ": its log ends at offset %d, group %s has committed offset %d, and %s%s", o.End, group, o.Committed, sign, r.whoMayHave(tp))
		return
	}
	f := r.add(ofPartition(tp), "group %s has committed an offset beyond the end of %s", group, tp)
	causes := "the topic was recreated, or a tool such as MirrorMaker set the offset"
	if r.leaderMayHaveChanged(tp) {
		f.Past = true
		causes += ", or the log was truncated during a leader change" + r.whoMayHave(tp)
	}
	detailed(f, ": it committed %d, but the log ends at %d. Either %s", o.Committed, o.End, causes)
}

// signOfLoss describes evidence other than the committed offset that o's partition has lost
// records. It returns "" if there is none.
func (r *finder) signOfLoss(o *state.Overrun) string {
	tp := o.TopicPartition()
	switch {
	case slices.Contains(r.answers().Symptoms.EmptyStarts, o.Observed):
		return "its leader has no records from before its restart"
	case r.view.Leadership(tp).Recovery == model.Recovering:
		return "it has had an unclean election"
	case slices.ContainsFunc(r.facts.Losses, func(l state.Loss) bool { return l.TopicPartition == tp && l.Deletion == state.NoDeletion }):
		return "kstate saw a lagging replica become the leader"
	}
	for _, id := range outOfSync(r.view.Partition(tp)) {
		if end, known := r.znodes.LogEnd(id, tp); known && end >= o.Committed {
			return fmt.Sprintf("broker %d's log reaches that far", id)
		}
	}
	return ""
}
