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

// A repair is a reassignment whose new replicas kstate has chosen. This file has the messages of its plan:
// how much is copied, which partitions are skipped and why, and what the operator may have overlooked.

func repairTitle(goal placement.Goal) string {
	switch {
	case goal.Replace == nil:
		return fmt.Sprintf("raise the replication factor of %s to %d", goal.Topic, goal.Factor)
	case goal.Topic != "":
		return fmt.Sprintf("replace %s in topic %s", model.NameBrokers(goal.Replace), goal.Topic)
	}
	return "replace " + model.NameBrokers(goal.Replace)
}

// copySummary says how many new replicas each broker gets. Each of the copies lists only a partition's new replicas.
//
//	this will copy data for 3 partitions (2 replicas to broker 4, 1 replica to broker 5)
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

// whyNothingToRepair explains why no partition needs to be reassigned.
func whyNothingToRepair(v *model.View, goal placement.Goal) string {
	if goal.Replace == nil {
		return fmt.Sprintf("every partition already has at least %s", text.Plural(goal.Factor, "replica"))
	}
	if problem := describeUnknownBrokers(v, goal.Replace); problem != "" {
		return problem
	}
	if goal.Topic != "" {
		return fmt.Sprintf("topic %s has no replicas left to move off %s", goal.Topic, model.NameBrokers(goal.Replace))
	}
	return fmt.Sprintf("there are no replicas left to move off %s", model.NameBrokers(goal.Replace))
}

// reportSkipped warns of each reason why the plan skips some partitions. It also adds the reasons to the plan's
// shortfall, which is the message with which the command ends as only partly done.
func (p *Plan) reportSkipped(reasons []string) {
	for _, reason := range reasons {
		p.warn("skipped: %s", reason)
		if p.reassignment.shortfall == "" {
			p.reassignment.shortfall = "skipped: " + reason
		} else {
			p.reassignment.shortfall += "; " + reason
		}
	}
}

// explainSkipped explains why partitions can't be reassigned, with one message for each group of
// partitions that need the same advice.
func (r *Repair) explainSkipped(goal placement.Goal, unparsableTopics []string) (reasons []string) {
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

		if len(electable) > 0 {
			reasons = append(reasons, r.explainGroup(electable, obstacle, goal))
		}
		if len(others) > 0 {
			reasons = append(reasons, r.explainGroup(others, obstacle, goal))
		}
	}

	if goal.Topic == "" && len(unparsableTopics) > 0 {
		reasons = append(reasons, fmt.Sprintf(
			"%s can't be reassigned because the topic's znode cannot be read. See: kstate audit",
			text.FirstOf(unparsableTopics, maxListed, ", ")))
	}
	return reasons
}

func (r *Repair) hasReplicaUp(tp model.TopicPartition) bool {
	v := r.Cluster.View()
	return slices.ContainsFunc(v.Assignment(tp).Replicas, v.IsLive)
}

// explainGroup says why a group of partitions can't be reassigned, and what to do about it. The group's first
// partition stands for all of them.
func (r *Repair) explainGroup(group []model.TopicPartition, obstacle placement.Obstacle, goal placement.Goal) string {
	names := text.FirstOf(group, maxListed, ", ")
	whyCommand := r.whyCommand(group[0], goal)
	switch obstacle {
	case placement.Deleting:
		return fmt.Sprintf("%s can't be reassigned because the topic is being deleted. See: %s", names, whyCommand)
	case placement.NoLeader:
		if r.hasReplicaUp(group[0]) {
			return fmt.Sprintf("%s can't be reassigned because there is no leader to copy from. "+
				"Elect one first. See: %s", names, whyCommand)
		}
		return fmt.Sprintf("%s can't be reassigned because there is no live replica to copy from, "+
			"so an election won't help. See: %s", names, whyCommand)
	case placement.ReplicaDown:
		return fmt.Sprintf("%s can't be reassigned because the reassignment would wait for another replica, "+
			"which is offline. See: %s", names, whyCommand)
	}

	// The remaining obstacle is placement.TooFewBrokers.
	if goal.Replace != nil && !goal.AllowFewer {
		return fmt.Sprintf("%s can't be reassigned because too few brokers would remain. "+
			"Add a broker, or pass --allow-fewer-replicas", names)
	}
	remaining := model.Without(r.Cluster.View().Live(), goal.Replace)
	return fmt.Sprintf("%s can't be reassigned because too few brokers can take a replica (up: %s). Add a broker",
		names, model.IDsOrNone(remaining))
}

// whyCommand returns the command that tells the operator more about a skipped partition. If one of the brokers to
// replace is down, it asks about that broker instead.
func (r *Repair) whyCommand(tp model.TopicPartition, goal placement.Goal) string {
	if down := model.Without(goal.Replace, r.Cluster.View().Live()); len(down) > 0 {
		return fmt.Sprintf("kstate why broker %d", down[0])
	}
	return "kstate why " + finding.WhyArguments(model.PartitionAsSubject(tp)).String()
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
	return fmt.Sprintf("found no registration or replicas for %s. "+
		"Either it has already been replaced, or the id is wrong (registered: %s)",
		model.NameBrokers(unknown), model.IDsOrNone(v.Live()))
}

// warnOfUndoneReplacement warns if a repair copies replicas to a broker that the running reassignments are
// emptying. They are probably replacing that broker, which the repair would undo.
func (p *Plan) warnOfUndoneReplacement(v *model.View, goal placement.Goal) {
	removalsByBroker := map[int32]int{}
	for _, move := range Moves(v) {
		for _, id := range move.Removing {
			removalsByBroker[id]++
		}
	}

	var refilled []int32
	for _, id := range slices.Sorted(maps.Keys(removalsByBroker)) {
		losesAllReplicas := removalsByBroker[id] == v.Hosts(id)
		getsNewReplica := slices.ContainsFunc(p.reassignment.copies, func(c znode.PartitionReassignment) bool {
			return slices.Contains(c.Replicas, id)
		})
		if losesAllReplicas && getsNewReplica {
			refilled = append(refilled, id)
		}
	}
	if len(refilled) == 0 {
		return
	}

	problem := fmt.Sprintf("running reassignments are moving every replica off %s, but this will put new ones there",
		model.NameBrokers(refilled))
	if goal.Replace == nil {
		p.warn("%s", problem)
		return
	}
	p.warn("%s. To avoid that, pass --replace-broker %s", problem, model.JoinIDs(slices.Concat(goal.Replace, refilled)))
}
