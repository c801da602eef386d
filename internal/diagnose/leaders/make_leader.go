package leaders

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// makeLeader builds a plan that makes the requested broker the leader of the partitions in scope.
// It rejects the plan if the broker hosts none of them, or if every necessary change is impossible.
func (p *planner) makeLeader() {
	cmd := &p.plan.Command
	id := cmd.Leader
	p.selectScope()
	p.plan.What = fmt.Sprintf("make broker %d the leader of %s", id, describeScope(cmd))
	p.plan.Outcome = fmt.Sprintf("broker %d is already the leader and the first replica", id)

	hostsAny := false
	for tp, part := range p.partitions() {
		if slices.Contains(part.Assignment.Replicas, id) {
			hostsAny = true
			p.makeLeaderOf(tp, part, id)
			continue
		}

		// A missing replica counts as a failure only if the operator named the partition.
		why := fmt.Sprintf("broker %d has no replica", id)
		if len(cmd.Partitions) > 0 {
			p.skipUnmet(tp, why)
		} else {
			p.skip(tp, why)
		}
	}

	if !hostsAny {
		p.refuse("broker %d has no replica there; add one with kstate reassign, which copies data", id)
	} else if shortfall := Shortfall(p.plan); shortfall != "" && len(p.plan.Changes) == 0 {
		p.refuse("%s", shortfall)
	}
}

// makeLeaderOf plans to make broker id, which must be a replica, the leader and first replica of tp.
func (p *planner) makeLeaderOf(tp model.TopicPartition, part *model.Partition, id int32) {
	isDone := part.IsOnline() && part.Leader() == id && part.Assignment.Replicas[0] == id
	if isDone {
		return
	}
	if why := p.whyCannotLead(tp, part, id); why != "" {
		p.skipUnmet(tp, why)
		return
	}

	order := withFirst(part.Assignment.Replicas, id)
	if p.winsInFixedOrder(tp, id) {
		order = part.Assignment.Replicas
	}
	if slices.Contains(part.ISR(), id) {
		p.addChange(tp, part, order, id)
		return
	}

	if why := p.whyNoUncleanElection(tp, part, id); why != "" {
		p.skipUnmet(tp, why)
		return
	}
	p.addUncleanChange(tp, part, order, id)
}

// whyCannotLead returns the reason that not even an unclean election can make broker id the leader
// of tp, or "" if there is none.
func (p *planner) whyCannotLead(tp model.TopicPartition, part *model.Partition, id int32) string {
	if why := whyUntouchable(p.View, tp); why != "" {
		return why
	}

	// A partition that is being reassigned is left alone, unless an election by itself would bring it
	// back online.
	needsReorder := part.Assignment.Replicas[0] != id && !p.winsInFixedOrder(tp, id)
	if needsReorder || (IsMoving(part) && part.IsOnline()) {
		if why := p.Unorderable(tp); why != "" {
			return why
		}
	}

	// Ignore the ISR here, so that only the other obstacles show.
	candidate := p.candidate(tp, part, id)
	candidate.InISR = true
	return cmp.Or(candidate.Obstacle(), p.whyUnfit(tp, id))
}

// winsInFixedOrder reports whether tp's replicas can't be reordered, but an unclean election picks broker id anyway.
func (p *planner) winsInFixedOrder(tp model.TopicPartition, id int32) bool {
	if p.Unorderable(tp) == "" {
		return false
	}
	elections, _ := state.ToElect(p.View, model.OfflineUncleanStrategy, []model.TopicPartition{tp})
	return len(elections) == 1 && elections[0].Verdict.Unclean && elections[0].Verdict.Leader == id
}

// whyNoUncleanElection returns the reason that broker id, which is out of sync, can't be elected,
// or "" if it can. Kafka holds an unclean election only if the leader is down, and even then
// prefers an in-sync replica over the first replica.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (p *planner) whyNoUncleanElection(tp model.TopicPartition, part *model.Partition, id int32) string {
	for _, other := range append([]int32{part.Leader()}, part.ISR()...) {
		if p.View.IsReplicaOnline(other, tp, false) {
			return fmt.Sprintf("broker %d is not in sync, and Kafka won't elect it while broker %d is up and in sync", id, other)
		}
	}
	if !p.plan.Command.Unclean {
		return fmt.Sprintf("broker %d is not in sync, so it needs --strategy unclean, which can lose records", id)
	}
	return ""
}

// addUncleanChange adds an unclean election of leader to the plan. If the brokers have reported
// their log end offsets, it also records what the election would lose.
func (p *planner) addUncleanChange(tp model.TopicPartition, part *model.Partition, order []int32, leader int32) {
	change := command.LeaderChange{
		TopicPartition: tp,
		From:           part.Assignment.Replicas,
		To:             order,
		OldLeader:      part.Leader(),
		Leader:         leader,
		Election:       model.OfflineUncleanStrategy,
		Unclean:        true,
		Loss:           p.lossOf(tp, leader),
	}
	p.plan.Changes = append(p.plan.Changes, change)
}
