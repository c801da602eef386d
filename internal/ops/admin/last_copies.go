package admin

import (
	"fmt"
	"math"
	"slices"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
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
	if !deletesTopic && !createsTopic && !plan.effects.hasRemovedReplicas() {
		return nil
	}

	whole, isInMemory := a.wholeClusterInMemory()
	if !isInMemory {
		if a.deletionWasNeverRequested() {
			return nil // there are no last copies, so it isn't worth reading all of ZooKeeper
		}
		var err error
		if whole, err = a.readClusterForLastCopies(); err != nil {
			return err
		}
	}
	copies := lastCopiesIn(whole)
	if len(copies) == 0 {
		return nil
	}

	switch {
	case deletesTopic:
		// The operator does intend to lose the records of the deleted topic itself.
		ofOtherTopics := copies.filter(func(tp model.TopicPartition, _ int32) bool {
			return !plan.effects.partitions[tp].deleted
		})
		plan.addRiskToLastCopies(ofOtherTopics, warningEvidenceErased)
	case createsTopic:
		stillSuspected := lastCopiesIn(decodeSnapshot(a.Ctx, afterTopicCreation(whole.snap)))
		forgotten := copies.filter(func(tp model.TopicPartition, broker int32) bool {
			return !slices.Contains(stillSuspected[tp], broker)
		})
		plan.addRiskToLastCopies(forgotten, warningEvidenceErased)
	default: // a reassignment
		removed := copies.filter(func(tp model.TopicPartition, broker int32) bool {
			return slices.Contains(plan.effects.partitions[tp].removed(), broker)
		})
		plan.addRiskToLastCopies(removed, warningLastCopiesRemoved)
	}
	return nil
}

// These warnings take the brokers that have the last copies, and the partitions.
const (
	warningEvidenceErased = "after an unfinished deletion, only %s may still have the records of %s. " +
		"This erases the evidence for that, so kstate would no longer warn before those logs are truncated. " +
		"Save them first. See: kstate audit"
	warningLastCopiesRemoved = "after an unfinished deletion, only %s may still have the records of %s, " +
		"and this will delete those logs. Save them first. See: kstate audit"
)

// addRiskToLastCopies records that the plan may lose the given copies, if there are any.
func (p *Plan) addRiskToLastCopies(copies lastCopies, warningFormat string) {
	if len(copies) == 0 {
		return
	}

	partitions := copies.partitions()
	p.Risk = command.MayLoseData
	p.lossIsRequested = false
	p.effects.atRiskPartitions = append(p.effects.atRiskPartitions, partitions...)

	// The operator expects a deletion's own warning, so this one comes before it.
	brokers := model.NameBrokers(copies.brokers())
	warning := fmt.Sprintf(warningFormat, brokers, text.FirstOf(partitions, maxListed, ", "))
	p.Warnings = slices.Insert(p.Warnings, 0, command.Warning{Text: warning, Rank: int(lossOfRecords)})
}

// afterTopicCreation returns a copy of snap in which the children of /brokers/topics were the last thing to change.
func afterTopicCreation(snap *state.Snapshot) *state.Snapshot {
	const latestZxid = math.MaxInt64
	after := snap.Fork()
	after.Znodes.Make(znode.TopicsPath).Pzxid = latestZxid // the zxid of the last change to its children
	return after
}

// wholeClusterInMemory returns the whole cluster if it needn't be read, because kstate has already queried the
// brokers about all topics, or because the plan is for a saved snapshot.
func (a *Administrator) wholeClusterInMemory() (whole decodedSnapshot, ok bool) {
	planner := a.Planner
	queriedAllTopics := planner.queriedCluster != nil && !planner.omitsTopics()
	switch {
	case queriedAllTopics:
		return decodedSnapshot{snap: planner.queriedSnapshot, cluster: planner.queriedCluster}, true
	case a.SavedSnapshot != nil:
		return decodeSnapshot(a.Ctx, a.SavedSnapshot), true
	default:
		return decodedSnapshot{}, false
	}
}

// readClusterForLastCopies reads the whole cluster from ZooKeeper. It returns probe.ErrNeedsAllTopics if the
// brokers were queried about only some topics, and that isn't enough.
func (a *Administrator) readClusterForLastCopies() (decodedSnapshot, error) {
	snap, err := source.ReadSnapshot(a.Ctx, a.Conn, source.ControllerZnodes)
	if err != nil {
		return decodedSnapshot{}, err
	}
	whole := decodeSnapshot(a.Ctx, snap.With(a.Planner.Settings.Broker))

	// A last copy is always out of sync or offline, and may show only in the brokers' responses about its topic.
	if a.Planner.omitsTopics() && hasUnhealthyPartition(whole.cluster.View()) {
		return decodedSnapshot{}, probe.ErrNeedsAllTopics
	}
	return whole, nil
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
