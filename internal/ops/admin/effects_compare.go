package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Time passes between showing a plan and writing it, so a confirmed plan is made again before the
// write. This file decides whether the fresh plan still does what the operator has confirmed. Each
// comparison returns a clause for the operator about the first difference, or "" if there is none.

// whatChanged describes the first difference between the confirmed plan and a fresh one, or returns "".
func whatChanged(confirmed, fresh *Plan) string {
	switch {
	case confirmed.ClusterID != fresh.ClusterID:
		return "this is now cluster " + cmp.Or(fresh.ClusterID, "without an id")
	case fresh.Refused() != "":
		return fresh.Refused()
	case fresh.Nothing != "":
		return fresh.Nothing // it says why there is nothing left to do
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

// changedTopic looks for a topic that has the same name in both plans, but another znode.
func changedTopic(confirmed, fresh *effects) string {
	for _, topic := range slices.Sorted(maps.Keys(confirmed.topics)) {
		if czxid, ok := fresh.topics[topic]; ok && czxid != confirmed.topics[topic] {
			return fmt.Sprintf("topic %s was deleted and recreated", topic)
		}
	}
	return ""
}

// changedPartitions compares the effects on each partition.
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
	first, others := changed[0], changed[1:]
	difference := fmt.Sprintf("for %s you confirmed %s, but now it would be %s",
		first, confirmed.partitions[first], fresh.partitions[first])
	if len(others) == 0 {
		return difference
	}
	return fmt.Sprintf("%s; the plan also differs for %s", difference, text.FirstOf(others, maxListed, ", "))
}

// changedDeletion compares how far each topic's deletion will get.
func changedDeletion(confirmed, fresh *effects) string {
	topics := slices.Concat(confirmed.erasedTopics, confirmed.deletedTopics, fresh.erasedTopics, fresh.deletedTopics)
	for _, topic := range topics {
		forecast := fresh.forecastDeletion(topic)
		if forecast == confirmed.forecastDeletion(topic) {
			continue
		}

		switch forecast {
		case deletionFinishes:
			return fmt.Sprintf("the deletion of %s would now finish", topic)
		case deletionGetsStuck:
			return fmt.Sprintf("the deletion of %s would now delete records and then get stuck", topic)
		case deletionMakesNoProgress:
			return fmt.Sprintf("the deletion of %s would now make no progress", topic)
		}
	}
	return ""
}

// changedWrite compares the requests to the controller and the writes to ZooKeeper. It ignores znode versions.
func changedWrite(confirmed, fresh *Plan) string {
	if !slices.Equal(confirmed.auditRequest, fresh.auditRequest) {
		return "the request to the controller would be different"
	}

	// Match each fresh write with the confirmed write to the same path.
	unmatched := map[string]command.PlannedWrite{}
	for _, w := range confirmed.Writes {
		if writesFixedPath(w.Op) {
			unmatched[w.Op.Path] = w
		}
	}
	for _, w := range fresh.Writes {
		if !writesFixedPath(w.Op) {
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

// writesFixedPath reports whether op is a write that its path identifies. That excludes version checks, and
// sequential znodes such as change notifications, which are all created with the same path prefix.
func writesFixedPath(op model.Op) bool { return op.Kind.Writes() && !op.Sequential }

// changedRisk looks for a partition whose records only the fresh plan endangers, and then compares the
// risks as they are shown to the operator.
func changedRisk(confirmed, fresh *Plan) string {
	accepted := setOf(slices.Concat(confirmed.effects.lostPartitions, confirmed.effects.atRiskPartitions))
	for _, tp := range slices.Concat(fresh.effects.lostPartitions, fresh.effects.atRiskPartitions) {
		if !accepted[tp] {
			return tp.String() + " could now lose records"
		}
	}

	if confirmed.RiskText() == fresh.RiskText() {
		return ""
	}
	return fmt.Sprintf("you confirmed %q, but now it is %q", confirmed.RiskText(), fresh.RiskText())
}
