package whatif

import (
	"maps"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// brokers simulates the brokers of a Copy. It responds to controller requests immediately and
// tracks any data loss.
//
// To stay cheap on a large cluster, it stores only the partitions that the simulation has changed.
// The replicas of any other partition are derived from the original cluster when they are needed
// (see replicasOf).
type brokers struct {
	// The real cluster, as it was before the simulation.
	original *state.Cluster
	risks    func() state.ElectionRisks // computed on first use

	// The state of each broker, by ID.
	restarted    map[int32]bool // it has started during the simulation
	lostDisk     map[int32]bool // it has lost all of its logs during the simulation
	unresponsive map[int32]bool // it doesn't process the controller's requests

	// The state of the replicas. Forks share the slices in changed and omitted, so replace those
	// instead of modifying them.
	changed        map[model.TopicPartition]replicaSet
	stuckOutOfSync map[model.Replica]bool // live replicas that lag for an unknown reason and won't catch up
	omitted        []omittedPartition     // left out of the Copy, but still at risk

	// The data loss so far.
	losses         []Loss
	erasedTopics   []string                      // topics whose deletion has destroyed records
	checkedForLoss map[model.TopicPartition]bool // ensures that a conditional loss is recorded only once
	operatorActed  bool                          // an operator has written to ZooKeeper or requested an election
}

func newBrokers(original *state.Cluster) *brokers {
	b := &brokers{
		original:       original,
		risks:          sync.OnceValue(original.ElectionRisks),
		restarted:      map[int32]bool{},
		lostDisk:       map[int32]bool{},
		unresponsive:   map[int32]bool{},
		changed:        map[model.TopicPartition]replicaSet{},
		stuckOutOfSync: map[model.Replica]bool{},
		checkedForLoss: map[model.TopicPartition]bool{},
	}
	for _, id := range original.BrokerAnswers().IDs() {
		b.unresponsive[id] = original.MayLead(id).Verdict == state.No
	}
	return b
}

// fork returns independent brokers in the same state as b.
func (b *brokers) fork() *brokers {
	fork := *b
	fork.restarted = maps.Clone(b.restarted)
	fork.lostDisk = maps.Clone(b.lostDisk)
	fork.unresponsive = maps.Clone(b.unresponsive)
	fork.changed = maps.Clone(b.changed)
	fork.stuckOutOfSync = maps.Clone(b.stuckOutOfSync)
	fork.losses = slices.Clone(b.losses)
	fork.erasedTopics = slices.Clone(b.erasedTopics)
	fork.checkedForLoss = maps.Clone(b.checkedForLoss)
	return &fork
}

// replicasOf returns a copy of the simulated state of tp's replicas. The caller may modify it and
// must store it in b.changed for the changes to take effect.
func (b *brokers) replicasOf(tp model.TopicPartition) replicaSet {
	if set, ok := b.changed[tp]; ok {
		set.replicas = slices.Clone(set.replicas)
		return set
	}

	// Start from the original state, and apply what has happened to each broker since.
	set := initialReplicas(b.original, tp)
	for i := range set.replicas {
		r := &set.replicas[i]
		switch {
		case b.lostDisk[r.broker]:
			r.wipe()
		case b.restarted[r.broker]:
			r.restart()
		}
	}
	return set
}

// applyStep applies a step that affects a single broker, such as a restart or a disk failure. It
// does nothing if b is nil, as it is in a Copy without simulated brokers.
func (b *brokers) applyStep(step *finding.Change) {
	if b == nil {
		return
	}

	broker := step.Broker
	switch step.Do {
	case "broker_up":
		b.restarted[broker] = true
		b.unresponsive[broker] = false
		b.updateReplicas(broker, b.changedOn(broker), (*replica).restart)
	case "lose_disk":
		b.lostDisk[broker] = true
		b.updateReplicas(broker, b.changedOn(broker), (*replica).wipe)
	case "remove_logs":
		topic := znode.ParsePath(step.Path).Topic
		b.updateReplicas(broker, b.originalPartitions(topic), (*replica).wipe)
	}

	// Any of these steps lets the broker's lagging replicas catch up. A "catch_up" step does only this.
	maps.DeleteFunc(b.stuckOutOfSync, func(r model.Replica, _ bool) bool { return r.Broker == broker })
}

// changedOn returns the partitions in b.changed that have a replica on broker.
func (b *brokers) changedOn(broker int32) (partitions []model.TopicPartition) {
	for tp, set := range b.changed {
		if slices.ContainsFunc(set.replicas, func(r replica) bool { return r.broker == broker }) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// originalPartitions returns the partitions that topic had before the simulation.
func (b *brokers) originalPartitions(topic string) (partitions []model.TopicPartition) {
	for n := range b.original.View().Topic(topic).Partitions() {
		partitions = append(partitions, model.TP(topic, n))
	}
	return partitions
}

// updateReplicas applies update to broker's replica of each of the given partitions.
func (b *brokers) updateReplicas(broker int32, partitions []model.TopicPartition, update func(*replica)) {
	for _, tp := range partitions {
		set := b.replicasOf(tp)
		update(set.findOrAdd(broker))
		b.changed[tp] = set
	}
}

// inFailedDir reports whether broker's replica of tp is in a failed log directory. Restarting the
// broker is assumed to repair the directory.
func (b *brokers) inFailedDir(broker int32, tp model.TopicPartition) bool {
	return !b.restarted[broker] && b.original.View().OnOfflineDir(broker, tp)
}

// leads reports whether broker considers itself the leader of tp.
func (b *brokers) leads(tp model.TopicPartition, broker int32) bool {
	set := b.replicasOf(tp)
	return set.findOrAdd(broker).leader == broker
}

// fetch simulates a follower catching up with its leader and reports whether it succeeded.
func (b *brokers) fetch(follower model.Replica, leader int32) bool {
	set := b.replicasOf(follower.TopicPartition)
	leaderIsServing := set.findOrAdd(leader).leader == leader

	r := set.findOrAdd(follower.Broker)
	followerIsFetching := r.leader == leader && !r.stranded() && !b.stuckOutOfSync[follower]
	if !leaderIsServing || !followerIsFetching {
		return false
	}

	r.setRecords(allRecords)
	b.changed[follower.TopicPartition] = set
	return true
}

// hasStrandedFollower reports whether any follower of tp is unable to fetch because its log has a
// higher epoch than the current leader epoch.
func (b *brokers) hasStrandedFollower(tp model.TopicPartition) bool {
	return slices.ContainsFunc(b.replicasOf(tp).replicas, func(r replica) bool { return r.stranded() })
}
