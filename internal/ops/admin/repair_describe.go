package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A repair is a reassignment whose new replicas kstate has chosen. This file words its plan: how much
// is copied, which partitions are left out and why, and what the operator may have overlooked.

func repairTitle(goal placement.Goal) string {
	switch {
	case goal.Replace == nil:
		return fmt.Sprintf("raise the replication factor of %s to %d", goal.Topic, goal.Factor)
	case goal.Topic != "":
		return fmt.Sprintf("replace %s in topic %s", model.NameBrokers(goal.Replace), goal.Topic)
	}
	return "replace " + model.NameBrokers(goal.Replace)
}

// copySummary says how many new replicas each broker gets.
func copySummary(copies []znode.PartitionReassignment) string {
	var added replicaTally
	for _, move := range copies {
		added.add(move.Replicas)
	}
	if added.total == 0 {
		return "no data will be copied"
	}

	var shares []string
	for _, id := range slices.Sorted(maps.Keys(added.byBroker)) {
		shares = append(shares, fmt.Sprintf("%s to broker %d", text.Plural(added.byBroker[id], "replica"), id))
	}
	return fmt.Sprintf("this will copy data for %s (%s)",
		text.Plural(len(copies), "partition"), strings.Join(shares, ", "))
}

// reasonsLeftOut explains why partitions can't be reassigned, with one message for each group of
// partitions that need the same advice.
func (r *Repair) reasonsLeftOut(goal placement.Goal) (reasons []string) {
	for _, obstacle := range slices.Sorted(maps.Keys(r.LeftOut)) {
		// An election helps a partition without a leader only if one of its replicas is up.
		var electable, others []model.TopicPartition
		for _, tp := range r.LeftOut[obstacle] {
			if obstacle == placement.NoLeader && r.hasReplicaUp(tp) {
				electable = append(electable, tp)
			} else {
				others = append(others, tp)
			}
		}

		for _, group := range [][]model.TopicPartition{electable, others} {
			if len(group) > 0 {
				why := r.explain(obstacle, group[0], goal)
				reasons = append(reasons, text.FirstOf(group, maxListed, ", ")+" can't be reassigned because "+why)
			}
		}
	}
	return reasons
}

func (r *Repair) hasReplicaUp(tp model.TopicPartition) bool {
	v := r.Cluster.View()
	return slices.ContainsFunc(v.Assignment(tp).Replicas, v.IsLive)
}

// explain describes an obstacle and what to do about it, using one of its partitions as the example.
func (r *Repair) explain(obstacle placement.Obstacle, example model.TopicPartition, goal placement.Goal) string {
	live := r.Cluster.View().Live()
	see := "See: kstate why " + finding.WhyArguments(model.PartitionAsSubject(example)).String()
	if down := model.Without(goal.Replace, live); len(down) > 0 {
		see = fmt.Sprintf("See: kstate why broker %d", down[0])
	}

	switch obstacle {
	case placement.Deleting:
		return "the topic is being deleted. " + see
	case placement.NoLeader:
		if !r.hasReplicaUp(example) {
			return "there is no live replica to copy from, so an election won't help. " + see
		}
		return "there is no leader to copy from. Elect one first. " + see
	case placement.ReplicaDown:
		return "the reassignment would wait for another replica, which is offline. " + see
	}

	// The remaining obstacle is a lack of brokers.
	if goal.Replace == nil || goal.AllowFewer {
		remaining := model.IDsOrNone(model.Without(live, goal.Replace))
		return fmt.Sprintf("too few brokers can take a replica (up: %s). Add a broker", remaining)
	}
	return "too few brokers would remain. Add a broker, or pass --allow-fewer-replicas"
}

// describeUnknownBrokers returns a message about those of the brokers that are neither live nor have
// any replicas, or "" if there are none.
func describeUnknownBrokers(v *model.View, ids []int32) string {
	var unknown []int32
	for _, id := range ids {
		if !v.IsLive(id) && v.Hosts(id) == 0 {
			unknown = append(unknown, id)
		}
	}
	if len(unknown) == 0 {
		return ""
	}
	return fmt.Sprintf(unknownBrokersText, model.NameBrokers(unknown), model.IDsOrNone(v.Live()))
}

// warnOfRefilling warns if a repair copies replicas to a broker that the running reassignments are
// emptying. They are probably replacing that broker, which the repair would undo.
func (p *Plan) warnOfRefilling(v *model.View, goal placement.Goal) {
	removalsByBroker := map[int32]int{}
	for _, move := range Moves(v) {
		for _, id := range move.Removing {
			removalsByBroker[id]++
		}
	}

	var refilled []int32
	for _, id := range slices.Sorted(maps.Keys(removalsByBroker)) {
		isBeingEmptied := removalsByBroker[id] == v.Hosts(id)
		getsCopy := slices.ContainsFunc(p.reassignment.copies, func(c znode.PartitionReassignment) bool {
			return slices.Contains(c.Replicas, id)
		})
		if isBeingEmptied && getsCopy {
			refilled = append(refilled, id)
		}
	}
	if len(refilled) == 0 {
		return
	}

	advice := ""
	if goal.Replace != nil {
		advice = ". To avoid that, pass --replace-broker " + model.JoinIDs(slices.Concat(goal.Replace, refilled))
	}
	p.warn(warnRefilling, model.NameBrokers(refilled), advice)
}

// The longer messages about a repair.
const (
	unknownBrokersText = "found no registration or replicas for %s. Either it has already been replaced, " +
		"or the id is wrong (registered: %s)"
	warnRefilling = "running reassignments are moving every replica off %s, " +
		"but this will put new ones there%s"
)
