package whatif

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// An omittedPartition is a partition that was left out of a Copy but could lose records in its next
// election. That election is computed without a controller, from the replicas, ISR, config and live
// brokers. A small Copy can thus predict the data loss in a cluster of any size when brokers start
// in a given order.
//
// The elections are held at the same points as a controller would hold them: after a failover or a
// change in the live brokers (updateOmitted), and on request (requestOmittedElection).
type omittedPartition struct {
	model.TopicPartition
	original *model.Partition // its state before the simulation
}

// omittedPartitions returns the partitions at risk in the topics that aren't copied.
func omittedPartitions(whole *state.Cluster, isCopied func(topic string) bool) (omitted []omittedPartition) {
	v := whole.View()
	for t := range v.Topics() {
		if v.IsQueued(t.Name) || isCopied(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if p.Leadership != nil && (!isStable(v, tp, p) || allLiveFollowersLag(v, p)) {
				omitted = append(omitted, omittedPartition{TopicPartition: tp, original: p})
			}
		}
	}
	return omitted
}

// allLiveFollowersLag reports whether p has live followers but none of them is in the ISR.
func allLiveFollowersLag(v *model.View, p *model.Partition) bool {
	isLiveFollower := func(id int32) bool { return id != p.Leader() && v.IsLive(id) }
	return !slices.ContainsFunc(p.ISR(), isLiveFollower) && slices.ContainsFunc(p.Assignment.Replicas, isLiveFollower)
}

// brokersOf returns the simulated brokers for a Copy of the given snapshot. The snapshot may hold
// just some of the cluster's topics.
func brokersOf(part *state.Snapshot, whole *state.Cluster) *brokers {
	isCopied := func(topic string) bool { return part.Znodes.Find(znode.TopicPath(topic)) != nil }

	b := newBrokers(whole)
	b.omitted = omittedPartitions(whole, isCopied)
	return b
}

// A membership holds the controller epoch and the live brokers. When either changes, the controller
// tries to elect leaders for all offline partitions.
// Kafka: PartitionStateMachine.triggerOnlinePartitionStateChange.
type membership struct {
	controllerEpoch int32
	live            []int32
}

func membershipOf(v *model.View) membership {
	return membership{controllerEpoch: v.Epoch, live: v.Live()}
}

// updateOmitted simulates elections for the omitted partitions if the controller epoch or the set
// of live brokers has changed since the last call.
func (c *Copy) updateOmitted() {
	previous := c.membership
	current := membershipOf(c.engine.View())
	if current.controllerEpoch == previous.controllerEpoch && slices.Equal(current.live, previous.live) {
		return
	}
	c.membership = current

	if current.controllerEpoch > previous.controllerEpoch {
		c.recordForgottenDeletions(current.controllerEpoch)
	}

	// Read each topic's config at most once.
	cache := map[string]bool{}
	allowsUnclean := func(topic string) bool {
		if _, cached := cache[topic]; !cached {
			cache[topic] = c.omittedTopicAllowsUnclean(topic)
		}
		return cache[topic]
	}
	c.electOmitted(Everything, allowsUnclean)
}

// recordForgottenDeletions records a possible loss for each half-deleted partition that a new
// controller leaves offline. A topic is half deleted if its deletion request was removed after the
// brokers were told to delete their logs. The new controller will elect the last ISR member as soon
// as it returns, even if its log is gone, and the brokers will no longer show that there was a deletion.
func (c *Copy) recordForgottenDeletions(controllerEpoch int32) {
	if !c.simulatesBrokers() {
		return
	}
	b := c.brokers

	for _, name := range slices.Sorted(maps.Keys(b.risks().HalfDeleted())) {
		// Fall back on the topic's original state if the Copy omits it.
		topic := cmp.Or(c.engine.View().Topic(name), b.original.View().Topic(name))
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

	requested := map[model.TopicPartition]bool{}
	for _, tp := range election.Partitions {
		requested[tp] = true
	}
	isRequested := func(tp model.TopicPartition, _ *model.Partition) bool { return requested[tp] }
	alwaysUnclean := func(string) bool { return true }
	c.electOmitted(isRequested, alwaysUnclean)
}

// omittedTopicAllowsUnclean reports whether topic allows unclean elections. It reads each config
// znode from the Copy, where a step may have changed it, or else from the original cluster.
func (c *Copy) omittedTopicAllowsUnclean(topic string) bool {
	original := c.brokers.original
	read := func(path string) []byte {
		if data, _, code := c.store.Get(path); code == model.CodeOK {
			return data
		}
		node, _ := original.Znode(path)
		return node.Data
	}
	return original.Settings().ReadWith(read).AllowsUnclean(topic, c.engine.Config().ID)
}

// electOmitted simulates elections for the omitted partitions that match the filter and records any
// data loss. A partition that gets a leader is no longer tracked, because its other replicas will
// catch up. It does stay tracked if the current controller may skip the election, so that a later
// failover records the loss.
func (c *Copy) electOmitted(filter PartitionFilter, allowsUnclean func(topic string) bool) {
	if !c.simulatesBrokers() || !c.Active() {
		return
	}
	b := c.brokers
	controllerEpoch := c.engine.View().Epoch

	stillAtRisk := make([]omittedPartition, 0, len(b.omitted))
	for _, o := range b.omitted {
		tp := o.TopicPartition
		leader, elected := c.nextLeader(o, allowsUnclean)
		if !elected || !filter(tp, o.original) || b.maySkipElection(tp, leader, controllerEpoch) {
			stillAtRisk = append(stillAtRisk, o)
			continue
		}

		b.recordPossibleLoss(tp, leader, controllerEpoch)
		set := b.replicasOf(tp)
		if loss, lost := set.lossIfLedBy(set.findOrAdd(leader)); lost {
			b.recordLoss(tp, loss)
		}
	}
	b.omitted = stillAtRisk
}

// nextLeader returns the broker that would start leading o, or false if none would. That may be the
// previous leader, if it has come back. Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (c *Copy) nextLeader(o omittedPartition, allowsUnclean func(topic string) bool) (leader int32, elected bool) {
	p := o.original
	isOnline := func(id int32) bool {
		return c.engine.View().IsLive(id) && !c.brokers.inFailedDir(id, o.TopicPartition)
	}

	// A leader that comes back before it is replaced leads again. One that never left changes nothing.
	if isOnline(p.Leader()) {
		return p.Leader(), !p.IsOnline()
	}

	// A clean election picks the first online replica in the ISR.
	for _, id := range p.Assignment.Replicas {
		if slices.Contains(p.ISR(), id) && isOnline(id) {
			return id, true
		}
	}

	// An unclean election picks the first online replica, provided that the whole ISR is offline.
	first := slices.IndexFunc(p.Assignment.Replicas, isOnline)
	if first >= 0 && !slices.ContainsFunc(p.ISR(), isOnline) && allowsUnclean(o.Topic) {
		return p.Assignment.Replicas[first], true
	}
	return model.NoLeader, false
}
