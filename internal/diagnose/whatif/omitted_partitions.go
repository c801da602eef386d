package whatif

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An omittedPartition is a partition that was left out of a Copy but could lose records in its next
// election. That election is computed without a controller, from the replicas, ISR, config and live
// brokers. A small Copy can thus predict the data loss in a cluster of any size when brokers start
// in a given order.
type omittedPartition struct {
	model.TopicPartition
	was *model.Partition
}

func omittedPartitions(whole *state.Cluster, held func(topic string) bool) (list []omittedPartition) {
	v := whole.View()
	for t := range v.Topics() {
		if v.IsQueued(t.Name) || held(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Leadership != nil && (!atRest(v, model.TP(t.Name, n), p) || onlyLaggardsFollow(v, p)) {
				list = append(list, omittedPartition{model.TP(t.Name, n), p})
			}
		}
	}
	return list
}

// onlyLaggardsFollow reports whether p has live followers but none of them is in the ISR.
func onlyLaggardsFollow(v *model.View, p *model.Partition) bool {
	follows := func(id int32) bool { return id != p.Leader() && v.IsLive(id) }
	return !slices.ContainsFunc(p.ISR(), follows) && slices.ContainsFunc(p.Assignment.Replicas, follows)
}

// brokersOf returns the simulated brokers for a Copy of the given snapshot. The snapshot may hold
// just some of the cluster's topics.
func brokersOf(part *state.Snapshot, whole *state.Cluster) *brokers {
	b := newBrokers(whole)
	b.omitted = omittedPartitions(whole, func(topic string) bool { return part.Znodes.Find(model.TopicPath(topic)) != nil })
	return b
}

// A membership holds the controller epoch and the live brokers. When either changes, the controller
// tries to elect leaders for all offline partitions.
// Kafka: PartitionStateMachine.triggerOnlinePartitionStateChange.
type membership struct {
	controllerEpoch int32
	live            []int32
}

func membershipOf(v *model.View) membership { return membership{v.Epoch, v.Live()} }

// updateOmitted simulates elections for the omitted partitions if the controller epoch or the set
// of live brokers has changed since the last call.
func (c *Copy) updateOmitted() {
	now := membershipOf(c.engine.View())
	if now.controllerEpoch == c.membership.controllerEpoch && slices.Equal(now.live, c.membership.live) {
		return
	}
	if now.controllerEpoch > c.membership.controllerEpoch {
		c.noteForgottenDeletions(now.controllerEpoch)
	}
	c.membership = now

	allowed := map[string]bool{}
	c.electOmitted(Everything, func(topic string) bool {
		if _, known := allowed[topic]; !known {
			allowed[topic] = c.allowsUnclean(topic)
		}
		return allowed[topic]
	})
}

// noteForgottenDeletions records a possible loss for each half-deleted partition that a new controller leaves
// offline. That controller will elect the last ISR member as soon as it returns, even if its log is gone, and
// the brokers will no longer show that there was a deletion.
func (c *Copy) noteForgottenDeletions(controllerEpoch int32) {
	b := c.brokers
	if b == nil {
		return
	}

	for _, name := range slices.Sorted(maps.Keys(b.risks().HalfDeleted())) {
		topic := cmp.Or(c.engine.View().Topic(name), b.original.View().Topic(name)) // the copy may omit it
		for n, p := range topic.Partitions() {
			if !p.IsOnline() && len(p.ISR()) == 1 {
				b.recordPossibleLoss(model.TP(name, n), p.ISR()[0], controllerEpoch)
			}
		}
	}
}

// requestOmittedElection applies an unclean election request to the omitted partitions that it
// names. It ignores other requests.
func (c *Copy) requestOmittedElection(request model.Request) {
	election, ok := request.(*model.ElectLeaders)
	if !ok || election.Type != model.UncleanElection {
		return
	}
	named := map[model.TopicPartition]bool{}
	for _, tp := range election.Partitions {
		named[tp] = true
	}
	c.electOmitted(func(tp model.TopicPartition, _ *model.Partition) bool { return named[tp] }, func(string) bool { return true })
}

func (c *Copy) allowsUnclean(topic string) bool {
	read := func(path string) []byte {
		if data, _, code := c.store.Get(path); code == model.CodeOK {
			return data
		}
		z, _ := c.brokers.original.Znode(path)
		return z.Data
	}
	return c.brokers.original.Settings().ReadWith(read).AllowsUnclean(topic, c.engine.Config().ID)
}

// electOmitted simulates elections for the omitted partitions that match the filter and records any data
// loss. A partition that gets a leader is no longer tracked, because its other replicas will catch up.
// It does stay tracked if the current controller may skip the election, so that a later failover
// records the loss.
func (c *Copy) electOmitted(which PartitionFilter, unclean func(topic string) bool) {
	b := c.brokers
	if b == nil || !c.Active() {
		return
	}
	epoch := c.engine.View().Epoch
	b.omitted = slices.DeleteFunc(slices.Clone(b.omitted), func(o omittedPartition) bool {
		leader, elected := c.nextLeader(o, unclean)
		if !elected || !which(o.TopicPartition, o.was) || b.maySkipElection(o.TopicPartition, leader, epoch) {
			return false
		}
		b.recordPossibleLoss(o.TopicPartition, leader, epoch)
		p := b.replicasOf(o.TopicPartition)
		if loss, lost := p.lossIfLedBy(p.findOrAdd(leader)); lost {
			loss.TopicPartition = o.TopicPartition
			b.losses = append(b.losses, loss)
		}
		return true
	})
}

// nextLeader returns the broker that would start leading o, or false if none would. That may be the
// previous leader, if it has come back. Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (c *Copy) nextLeader(o omittedPartition, unclean func(topic string) bool) (leader int32, elected bool) {
	online := func(id int32) bool {
		return c.engine.View().IsLive(id) && (c.brokers.restarted[id] || !c.brokers.original.View().OnOfflineDir(id, o.TopicPartition))
	}
	if online(o.was.Leader()) { // if it comes back before it was replaced, it leads again without an election
		return o.was.Leader(), !o.was.IsOnline()
	}
	replicas := o.was.Assignment.Replicas
	if i := slices.IndexFunc(replicas, func(id int32) bool { return slices.Contains(o.was.ISR(), id) && online(id) }); i >= 0 {
		return replicas[i], true
	}
	if i := slices.IndexFunc(replicas, online); i >= 0 && !slices.ContainsFunc(o.was.ISR(), online) && unclean(o.Topic) {
		return replicas[i], true
	}
	return model.NoLeader, false
}
