package admin

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A topic deletion that stops halfway can empty a partition's in-sync replicas, so that only a replica outside the
// ISR still has the records. That replica is a "last copy", and "kstate audit" warns of it. This file finds the
// plans that endanger a last copy, in two ways that simulating the plan would not reveal:
//
//   - A reassignment removes the replica, which makes its broker delete the log.
//   - A change erases the audit's evidence, which is the zxids of the last changes to /admin/delete_topics and
//     /brokers/topics. Deleting any topic overwrites both, and creating one overwrites the second. Without the
//     evidence, kstate would advise starting the replica's broker, which truncates the log.
//
// The operator has not asked for that loss, so a script has to accept it with --accept-data-loss.

// checkLastCopies marks a plan as lossy if it removes a suspected last copy, or erases the evidence for one.
func (a *Administrator) checkLastCopies(plan *Plan) error {
	deletesTopic := plan.Erases
	createsTopic := len(plan.Topics) == 1 && hasOp(plan, model.OpCreate, znode.TopicPath(plan.Topics[0]))
	if !deletesTopic && !createsTopic && !plan.removesReplicas() {
		return nil
	}

	cluster, err := a.readForLastCopies()
	if err != nil {
		return err
	}
	if cluster == nil {
		return nil // no deletion was ever requested
	}
	copies := lastCopiesIn(*cluster)
	if len(copies) == 0 {
		return nil
	}

	switch {
	case deletesTopic:
		// The operator does intend to lose the records of the deleted topic itself.
		ofOtherTopics := copies.filter(func(tp model.TopicPartition, _ int32) bool {
			return !plan.effects.partitions[tp].deleted
		})
		plan.warnOfErasedEvidence(ofOtherTopics)
	case createsTopic:
		stillSuspected := lastCopiesIn(decodeSnapshot(a.Ctx, afterTopicCreation(cluster.snap)))
		forgotten := copies.filter(func(tp model.TopicPartition, broker int32) bool {
			return !slices.Contains(stillSuspected[tp], broker)
		})
		plan.warnOfErasedEvidence(forgotten)
	default: // a reassignment
		removed := copies.filter(func(tp model.TopicPartition, broker int32) bool {
			return slices.Contains(plan.effects.partitions[tp].removed(), broker)
		})
		plan.warnOfRemovedCopies(removed)
	}
	return nil
}

func (p *Plan) warnOfErasedEvidence(copies lastCopies) {
	if len(copies) == 0 {
		return
	}

	partitions := copies.partitions()
	warning := fmt.Sprintf("after an unfinished deletion, only %s may still have the records of %s. "+
		"This erases the evidence for that, so kstate would no longer warn before those logs are truncated. "+
		"Save them first. See: kstate audit",
		model.NameBrokers(copies.brokers()), text.FirstOf(partitions, maxListed, ", "))
	p.addUnintendedLoss(partitions, warning)
}

func (p *Plan) warnOfRemovedCopies(copies lastCopies) {
	if len(copies) == 0 {
		return
	}

	partitions := copies.partitions()
	warning := fmt.Sprintf("after an unfinished deletion, only %s may still have the records of %s, "+
		"and this will delete those logs. Save them first. See: kstate audit",
		model.NameBrokers(copies.brokers()), text.FirstOf(partitions, maxListed, ", "))
	p.addUnintendedLoss(partitions, warning)
}

// addUnintendedLoss records that the plan may lose records of the partitions, which the operator has not asked for.
func (p *Plan) addUnintendedLoss(partitions []model.TopicPartition, warning string) {
	// The operator expects a deletion's own warning, so this one comes before it.
	p.Warnings = slices.Insert(p.Warnings, 0, command.Warning{Text: warning, Rank: int(lossOfRecords)})
	p.Risk = command.MayLoseData
	p.lossIsRequested = false
	p.effects.atRiskPartitions = append(p.effects.atRiskPartitions, partitions...)
}

// afterTopicCreation returns a copy of snap in which the children of /brokers/topics were the last thing to change.
func afterTopicCreation(snap *state.Snapshot) *state.Snapshot {
	after := snap.Fork()
	after.Znodes.Make(znode.TopicsPath).Pzxid = math.MaxInt64
	return after
}

func (p *Plan) removesReplicas() bool {
	for _, e := range p.effects.partitions {
		if len(e.removed()) > 0 {
			return true
		}
	}
	return false
}

// removed returns the brokers that the plan removes from a partition's replicas.
func (e effect) removed() []int32 {
	if e.to == nil {
		return nil
	}
	return model.Without(e.from, e.to)
}

// readForLastCopies returns the whole cluster, with the brokers' responses if there are any. Instead of reading all of
// ZooKeeper, it returns nil if no deletion was ever requested. It returns probe.ErrNeedsAllTopics if the brokers were
// queried about only some topics, and that isn't enough.
func (a *Administrator) readForLastCopies() (*decodedSnapshot, error) {
	planner := a.Planner
	if queriedAllTopics := planner.queried != nil && !planner.omitsTopics(); queriedAllTopics {
		return &decodedSnapshot{snap: planner.queriedSnapshot, cluster: planner.queried}, nil
	}
	if a.SavedSnapshot != nil { // the plan is for a saved snapshot, not a live cluster
		return new(decodeSnapshot(a.Ctx, a.SavedSnapshot)), nil
	}
	if a.deletionWasNeverRequested() {
		return nil, nil
	}

	snap, err := source.ReadSnapshot(a.Ctx, a.Conn, source.ControllerZnodes)
	if err != nil {
		return nil, err
	}
	whole := decodeSnapshot(a.Ctx, snap.With(planner.Settings.Broker))

	// A last copy is always out of sync or offline, and may show only in the brokers' responses about its topic.
	if planner.omitsTopics() && hasUnhealthyPartition(whole.cluster.View()) {
		return nil, probe.ErrNeedsAllTopics
	}
	return &whole, nil
}

// deletionWasNeverRequested reports whether the children of /admin/delete_topics (Pzxid) haven't changed since
// that znode was created (Czxid). It reports false if the read fails.
func (a *Administrator) deletionWasNeverRequested() bool {
	znodes, err := model.ReadZnodes(a.Conn.Do, "plan", znode.DeleteTopicsPath)
	return err == nil && znodes[0].Stat.Pzxid <= znodes[0].Stat.Czxid
}

func hasUnhealthyPartition(v *model.View) bool {
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if !p.IsOnline() || p.IsUnderReplicated() {
				return true
			}
		}
	}
	return false
}

// lastCopies maps partitions to the brokers that may have their only records.
type lastCopies map[model.TopicPartition][]int32

// filter returns the copies for which keep is true. It omits the partitions that have none.
func (c lastCopies) filter(keep func(tp model.TopicPartition, broker int32) bool) lastCopies {
	kept := lastCopies{}
	for tp, brokers := range c {
		for _, broker := range brokers {
			if keep(tp, broker) {
				kept[tp] = append(kept[tp], broker)
			}
		}
	}
	return kept
}

// partitions returns the partitions, sorted.
func (c lastCopies) partitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(c), model.TopicPartition.Compare)
}

// brokers returns the brokers, sorted and without duplicates.
func (c lastCopies) brokers() []int32 {
	brokers := slices.Concat(slices.Collect(maps.Values(c))...)
	slices.Sort(brokers)
	return slices.Compact(brokers)
}

// lastCopiesIn returns the last copies that an audit warns of after an unfinished deletion.
func lastCopiesIn(s decodedSnapshot) lastCopies {
	copies := lastCopies{}

	// First, the partitions that a deletion may have emptied under an earlier controller. Only those that
	// the audit reports count, because it knows which replicas have since truncated their logs.
	if suspected := state.ForgottenDeletions(s.snap, s.cluster); suspected != nil {
		findings := rules.OfCluster(s.cluster).With(rules.Facts{Snapshot: s.snap}).Findings()
		reported := partitionsWithUnfinishedDeletion(findings)
		for _, loss := range suspected {
			if reported[loss.TopicPartition.String()] {
				copies[loss.TopicPartition] = loss.Holders
			}
		}
	}

	// Second, the offline partitions of topics that may be half deleted. The replica that a deletion
	// leaves in the ISR has usually deleted its log. Any other may have kept it.
	for _, topic := range state.DoubtfulOutages(s.snap, s.cluster) {
		for n, p := range s.cluster.View().Topic(topic).Partitions() {
			if p.Assignment != nil && !p.IsOnline() {
				tp := model.TP(topic, n)
				copies[tp] = s.cluster.MayHaveKeptRecords(tp)
			}
		}
	}
	return copies
}

// partitionsWithUnfinishedDeletion returns a set of partition names, such as "orders-0".
func partitionsWithUnfinishedDeletion(findings []finding.Finding) map[string]bool {
	partitions := map[string]bool{}
	for i := range findings {
		if findings[i].Kind == rules.UnfinishedDeletion {
			partitions[findings[i].Partition] = true
		}
	}
	return partitions
}
