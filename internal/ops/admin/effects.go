package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Time passes between showing a plan and writing it, so a confirmed plan is made again before the
// write. This file decides whether the new plan still does what the operator has confirmed.

// effects holds the predicted consequences that the operator accepts by confirming a plan. The
// plan's writes and risk are stored separately. It omits values that change constantly on a working
// cluster, such as offsets, versions and epochs.
type effects struct {
	topics     map[string]int64 // each topic's czxid, to distinguish it from a recreated topic
	partitions map[model.TopicPartition]effect

	erased []string               // topics whose records the brokers will delete
	gone   []string               // topics whose deletion will complete
	lost   []model.TopicPartition // partitions that will lose records in an election
	atRisk []model.TopicPartition // partitions that will lose records if an assumption is wrong
}

// An effect describes what a plan will do to one partition.
type effect struct {
	from, to      []int32 // the replicas before and after
	leader        *int32  // the resulting leader; nil if unknown
	losesRecords  bool    // records will be lost
	rejectsWrites bool    // the partition will start rejecting acks=all writes
	deleted       bool    // the partition will be deleted or come back empty
}

// String describes the effect. The recheck also compares effects by this text.
func (e effect) String() string {
	if e.deleted {
		return "the loss of all records"
	}
	if e.from == nil && e.to == nil {
		return "no change"
	}

	description := "replicas " + model.IDsOrNone(e.from)
	if !slices.Equal(e.from, e.to) {
		description += " -> " + model.IDsOrNone(e.to)
	}
	if e.leader != nil {
		description += " with leader " + model.LeaderName(*e.leader)
	}
	if e.losesRecords {
		description += ", losing records"
	}
	if e.rejectsWrites {
		description += ", rejecting acks=all"
	}
	return description
}

func newEffects() effects {
	return effects{topics: map[string]int64{}, partitions: map[model.TopicPartition]effect{}}
}

// addTrial adds the effects that the preflight has seen on its copy of the cluster.
func (e *effects) addTrial(diff *whatif.Difference, before, after *model.View) {
	e.erased = slices.Sorted(slices.Values(diff.Erased))
	e.gone = diff.Gone
	e.lost = diff.Lost
	e.atRisk = slices.Concat(e.atRisk, diff.Guessed)

	lost := setOf(diff.Lost)
	rejecting := setOf(diff.Refusing)
	for _, change := range model.DiffViews(before, after).Partitions {
		tp := change.TopicPartition
		seen := effect{
			from:          change.Before.Assignment.Replicas,
			to:            change.After.Assignment.Replicas,
			leader:        new(change.After.Leader()),
			losesRecords:  lost[tp],
			rejectsWrites: rejecting[tp],
		}

		sameLeader := change.Before.Leader() == change.After.Leader()
		onlyISRChanged := slices.Equal(seen.from, seen.to) && sameLeader && !seen.rejectsWrites
		isBeingDeleted := e.partitions[tp].deleted || after.IsQueued(tp.Topic)
		if !onlyISRChanged && !isBeingDeleted {
			e.partitions[tp] = seen
		}
	}
}

// deletionOf says how far a topic's deletion will get. The result completes "the deletion will".
func (e *effects) deletionOf(topic string) string {
	switch {
	case slices.Contains(e.gone, topic):
		return "finish"
	case slices.Contains(e.erased, topic):
		return "delete records and then get stuck"
	}
	return "make no progress"
}

// whatChanged describes the first difference between the confirmed plan and a fresh one, or returns
// "" if they do the same. Each of the functions below does that for one aspect.
func whatChanged(confirmed, fresh *Plan) string {
	switch {
	case confirmed.ClusterID != fresh.ClusterID:
		return "this is now cluster " + cmp.Or(fresh.ClusterID, "without an id")
	case fresh.Refused() != "":
		return fresh.Refused()
	case fresh.Nothing != "":
		return fresh.Nothing
	}
	return cmp.Or(
		changedTopic(&confirmed.effects, &fresh.effects),
		changedPartitions(&confirmed.effects, &fresh.effects),
		changedDeletion(&confirmed.effects, &fresh.effects),
		changedWrite(confirmed, fresh),
		changedThrottle(confirmed, fresh),
		changedRisk(confirmed, fresh),
	)
}

func changedTopic(confirmed, fresh *effects) string {
	for _, topic := range slices.Sorted(maps.Keys(confirmed.topics)) {
		if czxid, ok := fresh.topics[topic]; ok && czxid != confirmed.topics[topic] {
			return "topic " + topic + " was deleted and recreated"
		}
	}
	return ""
}

func changedPartitions(confirmed, fresh *effects) string {
	inEither := maps.Clone(confirmed.partitions)
	maps.Copy(inEither, fresh.partitions)
	var changed []model.TopicPartition
	for tp := range inEither {
		if confirmed.partitions[tp].String() != fresh.partitions[tp].String() {
			changed = append(changed, tp)
		}
	}
	if len(changed) == 0 {
		return ""
	}

	slices.SortFunc(changed, model.TopicPartition.Compare)
	first := changed[0]
	difference := fmt.Sprintf("for %s you confirmed %s, but now it would be %s",
		first, confirmed.partitions[first], fresh.partitions[first])
	if len(changed) > 1 {
		difference += "; the plan also differs for " + text.FirstOf(changed[1:], maxListed, ", ")
	}
	return difference
}

func changedDeletion(confirmed, fresh *effects) string {
	for _, topic := range slices.Concat(confirmed.erased, confirmed.gone, fresh.erased, fresh.gone) {
		if result := fresh.deletionOf(topic); result != confirmed.deletionOf(topic) {
			return fmt.Sprintf("the deletion of %s would now %s", topic, result)
		}
	}
	return ""
}

// changedWrite compares the requests and the writes. It ignores znode versions, version checks, and
// notifications, which all have one path.
func changedWrite(confirmed, fresh *Plan) string {
	if !slices.Equal(confirmed.auditRequest, fresh.auditRequest) {
		return "the request to the controller would be different"
	}

	// Match each fresh write with the confirmed write to the same path.
	unmatched := map[string]command.PlannedWrite{}
	for _, w := range confirmed.Writes {
		if w.Op.Kind.Writes() && !w.Op.Sequential {
			unmatched[w.Op.Path] = w
		}
	}
	for _, w := range fresh.Writes {
		if !w.Op.Kind.Writes() || w.Op.Sequential {
			continue
		}

		old, found := unmatched[w.Op.Path]
		switch {
		case !found:
			return w.Op.Path + " would be written too"
		case old.Before.Stat.Czxid != w.Before.Stat.Czxid || !bytes.Equal(old.Before.Data, w.Before.Data):
			return w.Op.Path + " has changed"
		case old.Op.Kind != w.Op.Kind || !bytes.Equal(old.Op.Data, w.Op.Data) || old.ACL != w.ACL:
			return w.Op.Path + " would get different data or permissions"
		}
		delete(unmatched, w.Op.Path)
	}

	if len(unmatched) > 0 {
		paths := slices.Sorted(maps.Keys(unmatched))
		return paths[0] + " would no longer be written"
	}
	return ""
}

func changedRisk(confirmed, fresh *Plan) string {
	accepted := setOf(slices.Concat(confirmed.effects.lost, confirmed.effects.atRisk))
	for _, tp := range slices.Concat(fresh.effects.lost, fresh.effects.atRisk) {
		if !accepted[tp] {
			return tp.String() + " could now lose records"
		}
	}

	if confirmed.RiskText() == fresh.RiskText() {
		return ""
	}
	return fmt.Sprintf("you confirmed %q, but now it is %q", confirmed.RiskText(), fresh.RiskText())
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, x := range list {
		set[x] = true
	}
	return set
}
