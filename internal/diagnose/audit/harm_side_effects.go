package audit

import (
	"fmt"
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
)

// maxNamedLosses is the number of partitions that Remedy.Loses lists at most.
const maxNamedLosses = 10

// A sideEffectList collects the side effects of a remedy for the operator, one clause for each. For example:
//
//	the newest records in t-0 will be lost (stored on broker 2); acks=all writes to t-1 will then be rejected
type sideEffectList struct {
	clauses finding.Clauses
	worst   finding.Harm
}

func (l *sideEffectList) add(level finding.Harm, clauses ...string) {
	l.clauses = append(l.clauses, clauses...)
	l.worst = max(l.worst, level)
}

// addAbout adds a clause that names the partitions between a prefix and a suffix. It does nothing
// if there are no partitions.
func (l *sideEffectList) addAbout(level finding.Harm, prefix string, partitions []model.TopicPartition, suffix string) {
	if len(partitions) > 0 {
		l.add(level, prefix+rules.NamePartitions(partitions)+suffix)
	}
}

// describeIn fills in r's SideEffects, Harm and loss fields with a description of h, worst harm first.
// The plan behind r deliberately accepts data loss in the intended partitions. If the plan has
// already stated side effects in r, they are kept.
func (h *harm) describeIn(r *finding.Remedy, intended []model.TopicPartition) {
	l := &sideEffectList{worst: r.Harm}
	for _, topic := range h.erasedTopics {
		l.add(finding.LosesOffsets, topic+" will be deleted: "+rules.EffectOfDeletion(topic))
	}

	// An intended loss needs a warning even if the simulation didn't show it, unless the plan's own
	// side effects are already about lost data.
	planStatesLoss := r.Harm >= finding.LosesRecords
	var unconfirmed []model.TopicPartition
	if planStatesLoss {
		l.add(r.Harm, r.SideEffects...)
	} else {
		unconfirmed = distinctExcept(intended, partitionsOf(h.losses))
	}
	l.addLosses(h, intended, unconfirmed)

	lost := distinct(slices.Concat(partitionsOf(h.losses), intended, partitionsOf(h.lossesUnlessAssumed)))
	l.addDamagedInternalTopics(lost)

	if !planStatesLoss {
		l.add(r.Harm, r.SideEffects...)
	}
	l.addReplicationProblems(h)

	r.SideEffects = l.clauses
	r.Harm = l.worst
	r.AllLosses = whatif.Names(lost)
	r.Loses = r.AllLosses[:min(len(lost), maxNamedLosses)]
	r.More = len(lost) - len(r.Loses)
}

// addLosses describes the records that will or may be lost. The unconfirmed partitions are intended
// losses that the simulation didn't show.
func (l *sideEffectList) addLosses(h *harm, intended, unconfirmed []model.TopicPartition) {
	total := h.totalLosses()
	l.addAbout(finding.LosesAll, "all records in ", partitionsOf(total), " will be lost"+whereLost(total))

	newest := h.truncations()
	l.addAbout(finding.LosesRecords, "the newest records in ", partitionsOf(newest), " will be lost"+whereLost(newest))

	conditional := lossesExcept(h.conditionalLosses(), intended)
	condition := whatif.Condition(conditional)
	l.addAbout(finding.LosesRecords, "records from ", partitionsOf(conditional), " will be lost"+condition)

	l.addAbout(finding.LosesRecords, "records from ", unconfirmed, " may be lost")

	if atRisk := distinctExcept(partitionsOf(h.lossesUnlessAssumed), intended); atRisk != nil {
		l.addAbout(finding.LosesRecords, "records from ", atRisk, " will be lost unless "+h.assumption.String())
	}
}

// addDamagedInternalTopics describes what happens to consumer groups and transactions if their
// topics are among the partitions that lose records.
func (l *sideEffectList) addDamagedInternalTopics(lost []model.TopicPartition) {
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		if slices.ContainsFunc(lost, func(tp model.TopicPartition) bool { return tp.Topic == topic }) {
			l.add(finding.LosesOffsets, rules.EffectOfLostRecords(topic))
		}
	}
}

// addReplicationProblems describes the kinds of harm in h that lose no data.
func (l *sideEffectList) addReplicationProblems(h *harm) {
	var rejected []model.TopicPartition
	for _, replica := range h.rejecting {
		rejected = append(rejected, replica.TopicPartition)
	}
	l.addAbout(finding.HarmsWrites, "brokers will reject the controller's requests for ", slices.Compact(rejected),
		", and ZooKeeper will no longer show the problem")

	l.addAbout(finding.HarmsWrites, "acks=all writes to ", h.refusing, " will then be rejected")
	l.addAbout(finding.HarmsWrites, "", h.singleInSync,
		" will then have only one in-sync replica, which is too few if min.insync.replicas is 2")

	// These partitions had no leader before, so nothing gets worse.
	l.addAbout(finding.Harmless, "the followers of ", h.stranded,
		" will stay out of sync until you raise the leader epoch")
}

// whereLost returns a parenthetical note on which brokers stored the lost records and, if known,
// the minimum number of offsets lost. It returns "" if the brokers are unknown.
func whereLost(losses []whatif.Loss) string {
	var brokers []int32
	var minOffsets int64
	for i := range losses {
		brokers = append(brokers, losses[i].On...)
		minOffsets += losses[i].AtLeast
	}
	if len(brokers) == 0 {
		return ""
	}

	slices.Sort(brokers)
	where := "stored on " + model.NameBrokers(slices.Compact(brokers))
	if minOffsets > 0 {
		return fmt.Sprintf(" (at least %d offsets, %s)", minOffsets, where)
	}
	return fmt.Sprintf(" (%s)", where)
}
