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

// After an unfinished deletion, a replica that is out of sync may have the last copy of a partition. The preflight's
// copy can't show two ways of losing it:
//
//   - A reassignment that removes the replica makes its broker delete the log.
//   - The warning rests on the last changes to /admin/delete_topics and /brokers/topics (see state.ForgottenDeletions).
//     Deleting any topic overwrites both, and creating one the second. If that ends the warning, the advice becomes to
//     start the broker, which truncates its log.
//
// No such request names that loss, so a script has to accept it (see checkLossIsNamed).

// lastCopies maps partitions to the brokers that may have their only records.
type lastCopies map[model.TopicPartition][]int32

// checkLastCopies marks a plan as lossy if it removes a suspected last copy, or ends the warning about one.
func (a *Administrator) checkLastCopies(p *Plan) error {
	createsTopic := len(p.Topics) == 1 && hasOp(p, model.OpCreate, znode.TopicPath(p.Topics[0]))
	if !p.Erases && !createsTopic && !p.removesReplicas() {
		return nil
	}

	cluster, err := a.readForLastCopies()
	if cluster == nil {
		return err
	}
	copies := lastCopiesIn(*cluster)
	if len(copies) == 0 {
		return nil
	}

	switch {
	case p.Erases:
		// The request names the loss of its own topic.
		p.warnOfLastCopies(warnForgetsLastCopy, copies.without(func(tp model.TopicPartition) []int32 {
			if p.effects.partitions[tp].deleted {
				return copies[tp]
			}
			return nil
		}))
	case createsTopic:
		stillSuspected := lastCopiesIn(decodeSnapshot(a.Ctx, afterTopicCreation(cluster.snap)))
		p.warnOfLastCopies(warnForgetsLastCopy, copies.without(func(tp model.TopicPartition) []int32 {
			return stillSuspected[tp]
		}))
	default:
		p.warnOfLastCopies(warnRemovesLastCopy, copies.without(func(tp model.TopicPartition) []int32 {
			return model.Without(copies[tp], p.effects.partitions[tp].removed())
		}))
	}
	return nil
}

// without returns the copies other than those on the brokers that spared returns for their partition.
func (c lastCopies) without(spared func(model.TopicPartition) []int32) lastCopies {
	rest := lastCopies{}
	for tp, holders := range c {
		if others := model.Without(holders, spared(tp)); len(others) > 0 {
			rest[tp] = others
		}
	}
	return rest
}

// warnOfLastCopies makes the loss of the endangered copies, if there are any, an unnamed risk of the plan.
func (p *Plan) warnOfLastCopies(format string, endangered lastCopies) {
	if len(endangered) == 0 {
		return
	}

	partitions := slices.SortedFunc(maps.Keys(endangered), model.TopicPartition.Compare)
	holders := slices.Concat(slices.Collect(maps.Values(endangered))...)
	slices.Sort(holders)
	holders = slices.Compact(holders)
	warning := fmt.Sprintf(format, model.NameBrokers(holders), text.FirstOf(partitions, maxListed, ", "))

	// The operator expects a deletion's own warning, so this one comes before it.
	p.Warnings = slices.Insert(p.Warnings, 0, command.Warning{Text: warning, Rank: int(lossOfRecords)})
	p.Risk = command.MayLoseData
	p.namesLoss = false
	p.effects.atRisk = append(p.effects.atRisk, partitions...)
}

// afterTopicCreation returns a copy of snap in which the list of topics has changed after everything else.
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

// removed returns the replicas that a partition gives up.
func (e effect) removed() []int32 {
	if e.to == nil {
		return nil
	}
	return model.Without(e.from, e.to)
}

// readForLastCopies returns the whole cluster, with the brokers' responses if there are any. It spares the read and
// returns nil if no deletion was ever requested. If the responses are too narrow, it returns probe.ErrNeedsAllTopics.
func (a *Administrator) readForLastCopies() (*decodedSnapshot, error) {
	if p := a.Planner; p.queried != nil && !p.isNarrow() {
		return &decodedSnapshot{snap: p.queriedSnapshot, cluster: p.queried}, nil
	}
	if a.Saved != nil {
		return new(decodeSnapshot(a.Ctx, a.Saved)), nil
	}

	requests, err := model.ReadZnodes(a.Conn.Do, "plan", znode.DeleteTopicsPath)
	if err == nil && requests[0].Stat.Pzxid <= requests[0].Stat.Czxid {
		return nil, nil
	}

	snap, err := source.ReadSnapshot(a.Ctx, a.Conn, source.ControllerZnodes)
	if err != nil {
		return nil, err
	}
	whole := decodeSnapshot(a.Ctx, snap.With(a.Planner.Settings.Broker))

	// A last copy is always out of sync or offline, and may show only in the brokers' responses about its topic.
	if a.Planner.isNarrow() && hasUnhealthyPartition(whole.cluster.View()) {
		return nil, probe.ErrNeedsAllTopics
	}
	return &whole, nil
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

// lastCopiesIn returns the last copies that an audit warns of after an unfinished deletion.
func lastCopiesIn(s decodedSnapshot) lastCopies {
	copies := lastCopies{}

	// The rules know which of the suspected replicas have since truncated their logs.
	if suspected := state.ForgottenDeletions(s.snap, s.cluster); suspected != nil {
		reported := unfinishedDeletions(rules.OfCluster(s.cluster).With(rules.Facts{Snapshot: s.snap}).Findings())
		for _, loss := range suspected {
			if reported[loss.TopicPartition.String()] {
				copies[loss.TopicPartition] = loss.Holders
			}
		}
	}

	// The replica that a deletion leaves in the ISR has usually deleted its log. Any other may have kept it.
	for _, topic := range state.DoubtfulOutages(s.snap, s.cluster) {
		for n, p := range s.cluster.View().Topic(topic).Partitions() {
			if p.Assignment != nil && !p.IsOnline() {
				copies[model.TP(topic, n)] = s.cluster.MayHaveKeptRecords(model.TP(topic, n))
			}
		}
	}
	return copies
}

// unfinishedDeletions returns the names of the partitions that have such a finding.
func unfinishedDeletions(findings []finding.Finding) map[string]bool {
	partitions := map[string]bool{}
	for i := range findings {
		if findings[i].Kind == rules.UnfinishedDeletion {
			partitions[findings[i].Partition] = true
		}
	}
	return partitions
}

// The warnings about a last copy. They take the brokers, and then the partitions.
const (
	warnRemovesLastCopy = "after an unfinished deletion, only %s may still have the records of %s, " +
		"and this will delete those logs. Save them first. See: kstate audit"
	warnForgetsLastCopy = "after an unfinished deletion, only %s may still have the records of %s. " +
		"This erases the evidence for that, so kstate would no longer warn before those logs are truncated. " +
		"Save them first. See: kstate audit"
)
