package leaders

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A leaderPool collects the partitions whose leaders will be chosen together. It also counts how
// many other partitions each broker will continue to lead.
type leaderPool struct {
	partitions []model.TopicPartition
	choices    []choice // one for each of partitions
	fixedLoads map[int32]int
}

func newLeaderPool() *leaderPool { return &leaderPool{fixedLoads: map[int32]int{}} }

// keep records a partition that stays with its current leader.
func (l *leaderPool) keep(part *model.Partition) { l.fixedLoads[part.Leader()]++ }

// add records a partition that may be led by any of the candidates.
func (l *leaderPool) add(tp model.TopicPartition, part *model.Partition, candidates []int32) {
	l.partitions = append(l.partitions, tp)
	l.choices = append(l.choices, choice{
		leader:     part.Leader(),
		first:      part.Assignment.Replicas[0],
		candidates: candidates,
	})
}

// chooseLeaders returns a leader for each of l.partitions, so that the loads are as even as possible.
func (l *leaderPool) chooseLeaders() []int32 { return choose(l.choices, l.fixedLoads) }

// balance plans an even distribution of leaders. Each chosen leader also becomes the first replica,
// because automatic leader rebalancing would otherwise undo the change.
func (p *planner) balance() {
	p.selectScope()
	p.plan.What = "balance the leaders of " + describeScope(&p.plan.Command)
	p.plan.Outcome = "the leaders are as balanced as the in-sync replicas allow"

	pool := newLeaderPool()
	outOfSync := map[int32]int{} // by broker: the number of its replicas that aren't in the ISR
	for tp, part := range p.partitions() {
		if why := p.whyNotBalanced(tp, part); why != "" {
			p.skip(tp, why)
			pool.keep(part)
			continue
		}

		pool.add(tp, part, p.electable(tp, part))
		for _, id := range model.Without(part.Assignment.Replicas, part.ISR()) {
			outOfSync[id]++
		}
	}

	for i, leader := range pool.chooseLeaders() {
		tp := pool.partitions[i]
		part := p.View.Partition(tp)
		p.addChange(tp, part, withFirst(part.Assignment.Replicas, leader), leader)
	}

	if drained := p.drainedTargets(); len(drained) > 0 {
		p.warn("if you drained %s, this will undo the drain; to go back to the previous "+
			"order instead, run kstate elect restore", model.NameBrokers(drained))
	}
	p.warnAboutOutOfSync(outOfSync)
}

// whyNotBalanced returns the reason that a balance must leave tp as it is, or "" if there is none.
func (p *planner) whyNotBalanced(tp model.TopicPartition, part *model.Partition) string {
	if why := p.whyUnmovable(tp, part); why != "" {
		return why
	}

	// Keep the order, so that the broker gets its leaders back when it returns.
	if first := part.Assignment.Replicas[0]; !p.View.IsLive(first) {
		return fmt.Sprintf("the first replica is on broker %d, which is %s", first, p.View.Absence(first))
	}
	return p.whyNotElectable(tp, part, part.Leader())
}

// warnAboutOutOfSync warns that brokers with replicas outside the ISR may not get their fair share.
func (p *planner) warnAboutOutOfSync(replicasByBroker map[int32]int) {
	for _, id := range slices.Sorted(maps.Keys(replicasByBroker)) {
		if p.View.IsLiveOrShuttingDown(id) {
			p.warn("broker %d is not in sync for %s, so it may get too few leaders; wait until it has caught up",
				id, text.Plural(replicasByBroker[id], "partition"))
		} else {
			p.warn("broker %d is %s, so it will get no leaders; wait until it is back", id, p.View.Absence(id))
		}
	}
}
