package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// effects holds the predicted consequences that the operator accepts by confirming a plan. The
// plan's writes and risk are stored separately. It omits values that change constantly on a working
// cluster, such as offsets, versions and epochs.
type effects struct {
	topics     map[string]int64 // each topic's czxid, to distinguish it from a recreated topic
	partitions map[model.TopicPartition]effect
	erased     []string               // topics whose records the brokers will delete
	gone       []string               // topics whose deletion will complete
	lost       []model.TopicPartition // partitions that will lose records in an election
	atRisk     []model.TopicPartition // partitions that will lose records if an assumption is wrong
}

// An effect describes what a plan will do to one partition.
type effect struct {
	from, to      []int32 // the replicas before and after
	leader        *int32  // the resulting leader; nil if unknown
	losesRecords  bool    // records will be lost
	rejectsWrites bool    // the partition will start rejecting acks=all writes
	deleted       bool
}

func (e effect) String() string {
	text := "replicas " + model.IDsOrNone(e.from)
	switch {
	case e.deleted:
		return "the loss of all records"
	case e.from == nil && e.to == nil:
		return "no change"
	case !slices.Equal(e.from, e.to):
		text += " -> " + model.IDsOrNone(e.to)
	}
	if e.leader != nil {
		text += " with leader " + model.LeaderName(*e.leader)
	}
	if e.losesRecords {
		text += ", losing records"
	}
	if e.rejectsWrites {
		text += ", rejecting acks=all"
	}
	return text
}

func newEffects() effects {
	return effects{topics: map[string]int64{}, partitions: map[model.TopicPartition]effect{}}
}

// addTrial adds what has happened on a copy.
func (e *effects) addTrial(d *whatif.Difference, before, after *model.View) {
	e.erased, e.gone = slices.Sorted(slices.Values(d.Erased)), d.Gone
	e.lost = d.Lost
	e.atRisk = slices.Concat(e.atRisk, d.Guessed)
	lost, refusing := setOf(d.Lost), setOf(d.Refusing)
	for _, x := range model.DiffViews(before, after).Partitions {
		tp := x.TopicPartition
		seen := effect{from: x.Before.Assignment.Replicas, to: x.After.Assignment.Replicas, leader: new(x.After.Leader()), losesRecords: lost[tp], rejectsWrites: refusing[tp]}
		onlyISR := slices.Equal(seen.from, seen.to) && x.Before.Leader() == x.After.Leader() && !seen.rejectsWrites
		if !onlyISR && !e.partitions[tp].deleted && !after.IsQueued(tp.Topic) {
			e.partitions[tp] = seen
		}
	}
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, x := range list {
		set[x] = true
	}
	return set
}

// whatChanged says how a plan that was just made differs from the confirmed one; empty if it does not.
func whatChanged(was, now *Plan) string {
	switch {
	case was.ClusterID != now.ClusterID:
		return "this is now cluster " + cmp.Or(now.ClusterID, "without an id")
	case now.Refused() != "":
		return now.Refused()
	case now.Nothing != "":
		return now.Nothing
	}
	return cmp.Or(changedTopic(&was.effects, &now.effects), changedPartitions(&was.effects, &now.effects),
		changedDeletion(&was.effects, &now.effects), changedWrite(was, now), changedRisk(was, now))
}

func changedTopic(was, now *effects) string {
	for _, topic := range slices.Sorted(maps.Keys(was.topics)) {
		if czxid, planned := now.topics[topic]; planned && czxid != was.topics[topic] {
			return "topic " + topic + " was deleted and recreated"
		}
	}
	return ""
}

func changedPartitions(was, now *effects) string {
	all := maps.Clone(was.partitions)
	maps.Copy(all, now.partitions)
	var changed []model.TopicPartition
	for tp := range all {
		if was.partitions[tp].String() != now.partitions[tp].String() {
			changed = append(changed, tp)
		}
	}
	if changed == nil {
		return ""
	}
	slices.SortFunc(changed, model.TopicPartition.Compare)
	first := changed[0]
	text := fmt.Sprintf("for %s you confirmed %s, but now it would be %s", first, was.partitions[first], now.partitions[first])
	if len(changed) > 1 {
		text += "; the plan also differs for " + model.FirstOf(changed[1:], maxListed, ", ")
	}
	return text
}

func changedDeletion(was, now *effects) string {
	for _, topic := range slices.Concat(was.erased, was.gone, now.erased, now.gone) {
		if fate := now.deletionOf(topic); fate != was.deletionOf(topic) {
			return fmt.Sprintf("the deletion of %s would now %s", topic, fate)
		}
	}
	return ""
}

func (e *effects) deletionOf(topic string) string {
	switch {
	case slices.Contains(e.gone, topic):
		return "finish"
	case slices.Contains(e.erased, topic):
		return "delete records and then get stuck"
	}
	return "make no progress"
}

func changedWrite(was, now *Plan) string {
	if !slices.Equal(was.auditRequest, now.auditRequest) {
		return "the request to the controller would be different"
	}
	old := map[string]model.PlannedWrite{}
	for _, w := range was.Writes {
		if w.Op.Kind.Writes() {
			old[w.Op.Path] = w
		}
	}
	for _, w := range now.Writes {
		confirmed, planned := old[w.Op.Path]
		switch {
		case !w.Op.Kind.Writes():
			continue
		case !planned:
			return w.Op.Path + " would be written too"
		case confirmed.Before.Stat.Czxid != w.Before.Stat.Czxid || !bytes.Equal(confirmed.Before.Data, w.Before.Data):
			return w.Op.Path + " has changed"
		case confirmed.Op.Kind != w.Op.Kind || !bytes.Equal(confirmed.Op.Data, w.Op.Data) || confirmed.ACL != w.ACL:
			return w.Op.Path + " would get different data or permissions"
		}
		delete(old, w.Op.Path)
	}
	if len(old) > 0 {
		return slices.Min(slices.Collect(maps.Keys(old))) + " would no longer be written"
	}
	return ""
}

func changedRisk(was, now *Plan) string {
	announced := setOf(slices.Concat(was.effects.lost, was.effects.atRisk))
	for _, tp := range slices.Concat(now.effects.lost, now.effects.atRisk) {
		if !announced[tp] {
			return tp.String() + " could now lose records"
		}
	}
	if was.RiskText() == now.RiskText() {
		return ""
	}
	return fmt.Sprintf("you confirmed %q, but now it is %q", was.RiskText(), now.RiskText())
}
