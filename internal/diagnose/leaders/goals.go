package leaders

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A spreading collects the partitions whose leaders will be chosen together. It also counts how
// many other partitions each broker will continue to lead.
type spreading struct {
	fixed      map[int32]int
	partitions []model.TopicPartition
	choices    []choice
}

func (s *spreading) keep(part *model.Partition) { s.fixed[part.Leader()]++ }

func (s *spreading) add(tp model.TopicPartition, part *model.Partition, candidates []int32) {
	s.partitions = append(s.partitions, tp)
	s.choices = append(s.choices, choice{leader: part.Leader(), first: part.Assignment.Replicas[0], candidates: candidates})
}

// balance plans an even distribution of leaders. Each chosen leader also becomes the first replica,
// because automatic leader rebalancing would otherwise undo the change.
func (p *planner) balance() {
	p.plan.What, p.plan.Outcome = "balance the leaders of "+p.selectScope(), "the leaders are as balanced as the in-sync replicas allow"
	s, behind := &spreading{fixed: map[int32]int{}}, map[int32]int{}
	for tp, part := range p.partitions() {
		why := p.whyUnmovable(tp, part)
		if why == "" && !p.View.IsLive(part.Assignment.Replicas[0]) { // it gets its leaders back when it returns
			why = fmt.Sprintf("the first replica is on broker %d, which is down", part.Assignment.Replicas[0])
		}
		if why == "" {
			why = p.whyNotElectable(tp, part, part.Leader())
		}
		if why != "" {
			p.skip(tp, why, false)
			s.keep(part)
			continue
		}
		s.add(tp, part, p.electable(tp, part))
		for _, id := range model.Without(part.Assignment.Replicas, part.ISR()) {
			behind[id]++
		}
	}
	for i, leader := range choose(s.choices, s.fixed) {
		part := p.View.Partition(s.partitions[i])
		p.addChange(s.partitions[i], part, withFirst(part.Assignment.Replicas, leader), leader)
	}
	if drained := p.drainedTargets(); len(drained) > 0 {
		p.plan.Warnings = append(p.plan.Warnings, fmt.Sprintf("if you drained %s, this will undo the drain; to go back to the previous "+
			"order instead, run kstate elect restore", state.NameBrokers(drained)))
	}
	for _, id := range slices.Sorted(maps.Keys(behind)) {
		text := fmt.Sprintf("broker %d is down, so it will get no leaders; wait until it is back", id)
		if p.View.IsLiveOrShuttingDown(id) {
			text = fmt.Sprintf("broker %d is not in sync for %s, so it may get too few leaders; wait until it has caught up",
				id, model.Plural(behind[id], "partition"))
		}
		p.plan.Warnings = append(p.plan.Warnings, text)
	}
}

// drain builds a plan that moves leadership off the requested brokers. It also reorders partitions
// that list a drained broker first but have another leader. Otherwise, automatic leader rebalancing
// would elect the drained broker.
func (p *planner) drain() {
	drained := p.drained()
	if scope := p.selectScope(); p.plan.Command.Scope.Subject.Kind != model.NoSubject {
		p.plan.What += ofScope + scope
	} else {
		p.plan.Done = drainTarget(p.plan.What) + " drained"
	}
	p.plan.Outcome = "no other broker can take over the partitions led by " + state.NameBrokers(drained)
	isDrained := func(id int32) bool { return slices.Contains(drained, id) }
	plan := func(tp model.TopicPartition, part *model.Partition, leader int32) {
		others := model.Without(part.Assignment.Replicas, drained)
		last := model.Without(part.Assignment.Replicas, others) // a failover takes the first replica in sync
		if part.Assignment.Replicas[0] == leader {
			p.addChange(tp, part, part.Assignment.Replicas, leader)
		} else {
			p.addChange(tp, part, slices.Concat(withFirst(others, leader), last), leader)
		}
	}
	s := &spreading{fixed: map[int32]int{}}
	for tp, part := range p.partitions() {
		leads := isDrained(part.Leader())
		if replicas := part.Assignment.Replicas; !leads && (len(replicas) == 0 || !isDrained(replicas[0])) {
			s.keep(part)
			continue
		}
		why := p.whyUnmovable(tp, part)
		var candidates []int32
		if why == "" && leads {
			if candidates = model.Without(p.electable(tp, part), drained); len(candidates) == 0 {
				why = p.whyNoOther(tp, part, drained)
			}
		}
		switch {
		case why != "":
			p.skip(tp, why, leads && !p.View.IsQueued(tp.Topic))
			s.keep(part)
		case leads:
			s.add(tp, part, p.preferConfirmed(tp, candidates))
		default:
			plan(tp, part, part.Leader())
			s.keep(part)
		}
	}
	for i, leader := range choose(s.choices, s.fixed) {
		plan(s.partitions[i], p.View.Partition(s.partitions[i]), leader)
	}
	if earlier := p.drainedTargets(); len(earlier) > 0 {
		p.plan.Warnings = append(p.plan.Warnings, fmt.Sprintf("if you drained %s, this will undo that drain. To avoid this, drain them "+
			"together: --broker %s",
			state.NameBrokers(earlier), model.JoinIDs(slices.Concat(earlier, drained))))
	}
	switch leadsAny := slices.ContainsFunc(drained, func(id int32) bool { return p.View.Leads(id) > 0 }); {
	case len(p.plan.Skips) == 0:
		p.plan.Outcome = "no partition is led by " + state.NameBrokers(drained) + ", or would be after a preferred election"
	case !leadsAny:
		p.plan.Outcome = "no partition is led by " + state.NameBrokers(drained) + " now"
	}
}

// drainedTargets returns the brokers that appear to have been drained but would gain leaders from the plan.
func (p *planner) drainedTargets() []int32 {
	targets := Targets(p.plan.Changes)
	return slices.DeleteFunc(LookDrained(p.View), func(id int32) bool { return !slices.Contains(targets, id) })
}

// Drained returns the IDs of the brokers that the command drains. If the command names a rack, the
// result includes the brokers in that rack.
func Drained(v *model.View, c model.MoveLeaders) []int32 {
	p := &planner{Cluster: Cluster{View: v}, plan: &model.LeaderPlan{Command: c}}
	return p.drained()
}

// preferConfirmed keeps the choice of leader consistent with the plan that the operator confirmed.
// If that plan's leader for tp is still a candidate, it returns only that broker. Otherwise it
// returns all the candidates.
func (p *planner) preferConfirmed(tp model.TopicPartition, candidates []int32) []int32 {
	if p.Confirmed == nil {
		return candidates
	}
	changes := p.Confirmed.Changes
	i, found := slices.BinarySearchFunc(changes, tp, model.LeaderChange.Compare)
	if found && slices.Contains(candidates, changes[i].Leader) {
		return []int32{changes[i].Leader}
	}
	return candidates
}

// drained returns the sorted IDs of the brokers to drain. It also sets the plan's description, and
// rejects the plan if the brokers or rack are invalid.
func (p *planner) drained() []int32 {
	c := &p.plan.Command
	ids := slices.Clone(c.Brokers)
	for _, id := range ids {
		if !p.View.IsLiveOrShuttingDown(id) && p.View.Hosts(id) == 0 {
			p.refuse("there is no broker %d", id)
		}
	}
	if c.Rack != "" {
		inRack, err := InRack(p.View, c.Rack)
		if err != nil {
			p.refuse("%v", err)
		}
		ids = append(ids, inRack...)
		if note := RackUnknown(p.View, ids); note != "" {
			p.plan.Warnings = append(p.plan.Warnings, note)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if len(ids) == 0 {
		p.refuse("no broker was specified")
	}
	if p.plan.What = drainVerb + state.NameBrokers(ids); len(c.Brokers) == 0 && c.Rack != "" {
		p.plan.What = drainVerb + "rack " + c.Rack
	}
	return ids
}

// InRack returns the IDs of the registered brokers in rack. If there are none, it returns an error
// that lists the existing racks.
func InRack(v *model.View, rack string) (ids []int32, err error) {
	racks := map[string]bool{}
	for _, b := range v.Brokers() {
		if b.Rack == rack {
			ids = append(ids, b.ID)
		} else if b.Rack != "" {
			racks[b.Rack] = true
		}
	}
	switch {
	case len(ids) > 0:
		return ids, nil
	case len(racks) == 0:
		return nil, fmt.Errorf("there is no rack %s: no live broker has broker.rack set", rack)
	}
	return nil, fmt.Errorf("no live broker is in rack %s; the racks are %s", rack, strings.Join(slices.Sorted(maps.Keys(racks)), ", "))
}

// RackUnknown returns a warning about brokers whose rack is unknown because they are down, so that
// InRack can't find them. The given brokers are left out of the warning. It returns "" if there are
// no brokers to warn about.
func RackUnknown(v *model.View, named []int32) string {
	down := model.Without(v.Assigned(), slices.Concat(v.LiveOrShuttingDown(), named))
	if len(down) == 0 {
		return ""
	}
	return "ZooKeeper does not show the rack of a broker that is down, so this skips " + state.NameBrokers(down)
}

// whyNoOther explains why no broker other than the drained ones can lead the partition.
func (p *planner) whyNoOther(tp model.TopicPartition, part *model.Partition, drained []int32) string {
	var reasons []string
	for _, id := range slices.Sorted(slices.Values(model.Without(part.Assignment.Replicas, drained))) {
		reasons = append(reasons, p.whyNotElectable(tp, part, id))
	}
	if len(part.Assignment.Replicas) > 1 && reasons == nil {
		return "all replicas are on the drained brokers"
	}
	return cmp.Or(strings.Join(reasons, ", "), "no other broker has a replica")
}

// restore plans a return to a saved replica order. It restores a partition's order even if the
// first replica can't be elected yet, because automatic leader rebalancing will elect it later.
func (p *planner) restore() {
	order := ToRestore(p.View, p.plan.Command.Order)
	if p.plan.What = "restore the order of the replicas"; order == nil {
		p.refuse("no saved replica order was found; to use a saved file, run kstate elect restore")
		return
	}
	if who := drainTarget(order.What); who != "" {
		p.plan.Done = who + " restored"
	}
	if order.What != "" {
		p.plan.What += " from before: " + order.What
	}
	p.plan.Command.Scope, p.plan.Command.Partitions = model.Scope{}, nil
	p.selectScope()
	for i := range order.Partitions {
		saved := &order.Partitions[i]
		tp, part := saved.TopicPartition, p.View.Partition(saved.TopicPartition)
		if why := cmp.Or(whyUntouchable(p.View, tp), changedSince(p.View, saved)); why != "" {
			p.skip(tp, why, false)
			continue
		}
		first := saved.Replicas[0]
		if slices.Equal(part.Assignment.Replicas, saved.Replicas) && part.Leader() == first {
			continue
		}
		if why := p.whyUnmovable(tp, part); why != "" {
			p.skip(tp, why, true)
			continue
		}
		why := p.whyNotElectable(tp, part, first)
		switch {
		case why == "" || part.Leader() == first:
			p.addChange(tp, part, saved.Replicas, first)
		case p.whyUnfit(tp, first) != "": // it counts as in sync, so the balancer would elect it
			p.skip(tp, why, true)
		default:
			p.addChange(tp, part, saved.Replicas, part.Leader())
			p.skip(tp, why, true)
		}
	}
	switch {
	case len(p.plan.Skips) > 0:
		p.plan.Outcome = "everything that can be restored right now has been restored"
	case len(order.Partitions) == 0:
		p.plan.Outcome = "no partition was reordered"
	default:
		p.plan.Outcome = "every partition has its previous order and is led by its first replica"
	}
}

// changedSince describes how a partition has been changed externally since its order was saved, or
// returns "" if it hasn't been.
func changedSince(v *model.View, saved *model.SavedPartition) string {
	part := v.Partition(saved.TopicPartition)
	if part == nil || part.Assignment == nil {
		return "deleted"
	}
	now, id := part.Assignment.Replicas, v.Topic(saved.Topic).ID
	switch {
	case !id.IsZero() && !saved.TopicID.IsZero() && id != saved.TopicID:
		return "the topic has since been deleted and recreated"
	case IsMoving(part):
		return BeingMoved
	case !SameReplicas(now, saved.Replicas):
		return "since reassigned to other brokers"
	case !slices.Equal(now, saved.Replicas) && !slices.ContainsFunc(saved.Reordered, func(order []int32) bool { return slices.Equal(order, now) }):
		return "the order has since changed"
	}
	return ""
}

// SameReplicas reports whether a and b contain the same replicas, ignoring order.
func SameReplicas(a, b []int32) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// makeLeader builds a plan that makes the requested broker the leader of the partitions in scope. It rejects the
// plan if the broker hosts none of the partitions, or if every necessary change is impossible.
func (p *planner) makeLeader() {
	id := p.plan.Command.Leader
	p.plan.What = fmt.Sprintf("make broker %d the leader of %s", id, p.selectScope())
	p.plan.Outcome = fmt.Sprintf("broker %d is already the leader and the first replica", id)
	hosted := false
	for tp, part := range p.partitions() {
		replicas := part.Assignment.Replicas
		if !slices.Contains(replicas, id) {
			p.skip(tp, fmt.Sprintf("broker %d has no replica", id), len(p.plan.Command.Partitions) > 0)
			continue
		}
		if hosted = true; part.IsOnline() && part.Leader() == id && replicas[0] == id {
			continue
		}
		why := whyUntouchable(p.View, tp)
		if why == "" && (replicas[0] != id || IsMoving(part) && part.IsOnline()) {
			why = p.Unorderable(tp)
		}
		if why == "" {
			why = p.elect(tp, part, id)
		}
		if why != "" {
			p.skip(tp, why, true)
		}
	}
	if unmet := Shortfall(p.plan); !hosted {
		p.refuse("broker %d has no replica there; add one with kstate reassign, which copies data", id)
	} else if unmet != "" && len(p.plan.Changes) == 0 {
		p.refuse("%s", unmet)
	}
}

// elect adds the election of broker id to the plan, or returns the reason that it is impossible.
// Kafka holds an unclean election only if the leader is down, and even then prefers an in-sync
// replica over the first replica.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (p *planner) elect(tp model.TopicPartition, part *model.Partition, id int32) (why string) {
	c, order := p.candidate(tp, part, id), withFirst(part.Assignment.Replicas, id)
	inSync := c.InISR
	c.InISR = true
	if why := cmp.Or(c.Obstacle(), p.whyUnfit(tp, id)); why != "" {
		return why
	}
	if inSync {
		p.addChange(tp, part, order, id)
		return ""
	}
	for _, other := range append([]int32{part.Leader()}, part.ISR()...) {
		if p.View.IsReplicaOnline(other, tp, false) {
			return fmt.Sprintf("broker %d is not in sync, and Kafka won't elect it while broker %d is up and in sync", id, other)
		}
	}
	if !p.plan.Command.Unclean {
		return fmt.Sprintf("broker %d is not in sync, so it needs an unclean election", id)
	}
	change := model.LeaderChange{TopicPartition: tp, From: part.Assignment.Replicas, To: order, OldLeader: part.Leader(), Leader: id,
		Election: model.OfflineUncleanStrategy, Unclean: true}
	if p.Asked != nil {
		if furthest, known := p.Asked.LongestLog(tp, id); known {
			change.Loss = furthest.String()
		}
	}
	p.plan.Changes = append(p.plan.Changes, change)
	return ""
}
