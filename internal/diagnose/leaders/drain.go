package leaders

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
)

// drain builds a plan that moves leadership off the requested brokers. It also reorders partitions
// that list a drained broker first but have another leader. Otherwise, automatic leader rebalancing
// would elect the drained broker.
func (p *planner) drain() {
	drained := Drained(p.View, p.plan.Command)
	p.checkDrainedBrokers(drained)
	p.selectScope()
	p.describeDrain(drained)

	pool := newLeaderPool()
	inService := p.brokersInService()
	for tp, part := range p.partitions() {
		replicas := part.Assignment.Replicas
		switch {
		case slices.Contains(drained, part.Leader()):
			p.replaceDrainedLeader(pool, tp, part, drained, inService)
		case len(replicas) > 0 && slices.Contains(drained, replicas[0]):
			p.demoteDrainedReplica(tp, part, drained)
			pool.keep(part)
		default:
			pool.keep(part)
		}
	}

	for i, leader := range pool.chooseLeaders() {
		tp := pool.partitions[i]
		part := p.View.Partition(tp)
		p.addChange(tp, part, orderAfterDrain(part.Assignment.Replicas, leader, drained), leader)
	}

	if earlier := p.drainedTargets(); len(earlier) > 0 {
		p.warn("if you drained %s, this will undo that drain. To avoid this, drain them together: --broker %s",
			model.NameBrokers(earlier), model.JoinIDs(slices.Concat(earlier, drained)))
	}
	p.plan.Outcome = p.whyNothingToDrain(drained)
}

// Drained returns the sorted IDs of the brokers that the command drains. If the command names a
// rack, the result includes the brokers in that rack.
func Drained(v *model.View, c command.MoveLeaders) []int32 {
	ids := slices.Clone(c.Brokers)
	if c.Rack != "" {
		inRack, _ := InRack(v, c.Rack) // checkDrainedBrokers reports the error.
		ids = append(ids, inRack...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// checkDrainedBrokers rejects the plan if the command's brokers or rack are invalid, and warns if
// the rack may have more brokers than it appears to.
func (p *planner) checkDrainedBrokers(drained []int32) {
	cmd := &p.plan.Command
	for _, id := range cmd.Brokers {
		if !p.View.IsLiveOrShuttingDown(id) && p.View.Hosts(id) == 0 {
			p.refuse("there is no broker %d", id)
		}
	}

	if cmd.Rack != "" {
		if _, err := InRack(p.View, cmd.Rack); err != nil {
			p.refuse("%v", err)
		}
		if warning := RackUnknown(p.View, drained); warning != "" {
			p.warn("%s", warning)
		}
	}

	if len(drained) == 0 {
		p.refuse("no broker was specified")
	}
}

// describeDrain sets the plan's descriptions, such as "drain broker 1" and "broker 1 drained".
func (p *planner) describeDrain(drained []int32) {
	cmd := &p.plan.Command
	target := model.NameBrokers(drained)
	if len(cmd.Brokers) == 0 && cmd.Rack != "" {
		target = "rack " + cmd.Rack
	}

	p.plan.What = drainVerb + target
	if cmd.Scope.Subject.Kind == model.NoSubject {
		p.plan.Done = target + " drained"
	} else {
		p.plan.What += ofScope + describeScope(cmd)
	}
}

// replaceDrainedLeader handles a partition that a drained broker leads. It adds the partition to
// the pool with its possible new leaders, or skips it if there are none.
func (p *planner) replaceDrainedLeader(
	pool *leaderPool, tp model.TopicPartition, part *model.Partition, drained []int32, inService map[int32]bool,
) {
	why := p.whyUnmovable(tp, part)
	if why == "" {
		candidates := model.Without(p.electable(tp, part), drained)
		if len(candidates) > 0 {
			pool.add(tp, part, preferInService(p.preferConfirmed(tp, candidates), inService))
			return
		}
		why = p.whyNoOtherLeader(tp, part, drained)
	}

	// The leader stays. That defeats the drain, unless the topic is about to be deleted anyway.
	pool.keep(part)
	if p.View.IsQueued(tp.Topic) {
		p.skip(tp, why)
	} else {
		p.skipUnmet(tp, why)
	}
}

// demoteDrainedReplica reorders a partition whose first replica is drained but isn't its leader.
func (p *planner) demoteDrainedReplica(tp model.TopicPartition, part *model.Partition, drained []int32) {
	if why := p.whyUnmovable(tp, part); why != "" {
		p.skip(tp, why)
		return
	}
	p.addChange(tp, part, orderAfterDrain(part.Assignment.Replicas, part.Leader(), drained), part.Leader())
}

// orderAfterDrain returns replicas with leader first. If that takes a reorder, it also moves the
// drained brokers to the end, because a failover elects the first replica that is in sync.
func orderAfterDrain(replicas []int32, leader int32, drained []int32) []int32 {
	if replicas[0] == leader {
		return replicas
	}
	remaining := model.Without(replicas, drained)
	demoted := model.Without(replicas, remaining)
	return slices.Concat(withFirst(remaining, leader), demoted)
}

// preferConfirmed keeps the choice of leader consistent with the plan that the operator confirmed.
// If that plan's leader for tp is still a candidate, it returns only that broker. Otherwise it
// returns all the candidates.
func (p *planner) preferConfirmed(tp model.TopicPartition, candidates []int32) []int32 {
	if p.Confirmed == nil {
		return candidates
	}

	changes := p.Confirmed.Changes
	i, found := slices.BinarySearchFunc(changes, tp, command.LeaderChange.Compare)
	if found && slices.Contains(candidates, changes[i].Leader) {
		return []int32{changes[i].Leader}
	}
	return candidates
}

// brokersInService returns the brokers that show no sign of an earlier drain, because they are first in some replica
// list. A drained broker leads least, so an even spread would otherwise give it the most.
func (p *planner) brokersInService() map[int32]bool {
	// The view may have only the topic in scope.
	v := p.View
	if p.Asked != nil {
		v = p.Asked.View()
	}

	// A drain can't reorder a single replica, and may have had to skip a few other partitions.
	inService := map[int32]bool{}
	eachWithLivePreferred(v, func(part *model.Partition) {
		if replicas := part.Assignment.Replicas; len(replicas) > 1 {
			inService[replicas[0]] = true
		}
	})
	for _, id := range LookDrained(v) {
		delete(inService, id)
	}
	return inService
}

// preferInService returns the candidates that are in service, or all of them if none is.
func preferInService(candidates []int32, inService map[int32]bool) []int32 {
	preferred := slices.DeleteFunc(slices.Clone(candidates), func(id int32) bool { return !inService[id] })
	if len(preferred) == 0 {
		return candidates
	}
	return preferred
}

// whyNoOtherLeader explains why no broker other than the drained ones can lead the partition.
func (p *planner) whyNoOtherLeader(tp model.TopicPartition, part *model.Partition, drained []int32) string {
	replicas := part.Assignment.Replicas
	var reasons []string
	for _, id := range slices.Sorted(slices.Values(model.Without(replicas, drained))) {
		reasons = append(reasons, p.whyNotElectable(tp, part, id))
	}

	switch {
	case len(reasons) > 0:
		return strings.Join(reasons, ", ")
	case len(replicas) > 1:
		return "all replicas are on the drained brokers"
	}
	return "no other broker has a replica"
}

// whyNothingToDrain returns the outcome to show if the plan has no changes.
func (p *planner) whyNothingToDrain(drained []int32) string {
	brokers := model.NameBrokers(drained)
	leadsAny := slices.ContainsFunc(drained, func(id int32) bool { return p.View.Leads(id) > 0 })
	switch {
	case len(p.plan.Skips) == 0:
		return "no partition is led by " + brokers + ", or would be after a preferred election"
	case !leadsAny:
		return "no partition is led by " + brokers + " now"
	}
	return "no other broker can take over the partitions led by " + brokers
}

// drainedTargets returns the brokers that appear to have been drained but would gain leaders from the plan.
func (p *planner) drainedTargets() []int32 {
	targets := Targets(p.plan.Changes)
	return slices.DeleteFunc(LookDrained(p.View), func(id int32) bool { return !slices.Contains(targets, id) })
}
