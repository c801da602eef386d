package whatif

import (
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file infers what each broker holds for a partition when a simulation starts. Normally the
// ISR decides: its members have all records, and the other replicas have some. But brokers may also
// hold a leftover (state.Leftover), which is a log for a partition that has no state in ZooKeeper.
// Either the state znode was lost, or the topic was removed by hand and created again.

// highEpoch stands for an unknown leader epoch. It is higher than any that a simulated controller
// reaches when it starts again from 0.
const highEpoch = math.MaxInt32 / 2

// earlierTopicID stands for the unknown ID of an earlier topic with the same name.
var earlierTopicID = model.Uuid{0xff}

// partitionFacts holds what the real cluster shows about one partition.
type partitionFacts struct {
	cluster   *state.Cluster
	tp        model.TopicPartition
	partition *model.Partition
	leftover  state.Leftover

	isr     []int32 // the replicas that are taken to be in sync
	emptied []int32 // the live brokers that a topic deletion has made delete their logs
}

// initialReplicas infers the initial state of tp's replicas from the znodes and the brokers' responses.
func initialReplicas(cluster *state.Cluster, tp model.TopicPartition) replicaSet {
	v := cluster.View()
	p := v.Partition(tp)
	leftover := cluster.Leftover(tp)

	if p == nil || p.Assignment == nil {
		return replicaSet{}
	}
	if p.Leadership == nil && leftover == state.NoLeftover {
		return replicaSet{} // the partition is new, so no broker has a log yet
	}
	assigned := p.Assignment.Replicas

	// A topic deletion shrinks the ISR, which then no longer shows who has the records.
	facts := partitionFacts{cluster: cluster, tp: tp, partition: p, leftover: leftover, isr: p.ISR()}
	if p.Leadership != nil && (v.IsQueued(tp.Topic) || cluster.IsEmptied(tp) == state.Yes) {
		obeying := model.Without(v.Live(), cluster.LiveHolders(tp))
		if isr, begun := state.KeptISR(&p.Leadership.LeaderAndIsr, assigned, obeying); begun {
			facts.isr = isr
			facts.emptied = obeying
		}
	}

	set := replicaSet{
		replicas:   make([]replica, 0, len(assigned)),
		hasRecords: leftover != state.EarlierTopic,
		diverged:   cluster.Divergences(tp),
	}
	inSyncButUnassigned := model.Without(facts.isr, assigned)
	for _, broker := range append(slices.Clip(assigned), inSyncButUnassigned...) {
		*set.findOrAdd(broker) = facts.replicaOn(broker)
	}
	return set
}

// replicaOn infers the state of the partition's replica on broker.
func (f *partitionFacts) replicaOn(broker int32) replica {
	v := f.cluster.View()
	p := f.partition
	answers := f.cluster.BrokerAnswers()
	log, reportedLog := answers.Log(broker, f.tp)

	r := emptyReplica(broker)
	r.topicID = v.Topic(f.tp.Topic).ID
	r.logEnd = state.Unknown
	if reportedLog {
		r.logEnd = log.End
	}

	// Decide which records the log holds.
	isLeader := p.IsOnline() && broker == p.Leader()
	switch {
	case isLeader || slices.Contains(f.isr, broker):
		r.holds = allRecords
		r.stalled = f.cluster.ReplicaMayLead(f.tp, broker).Defect == state.NotFetching
	case !reportedLog && answers.Knows(broker, state.AboutLogs):
		// The broker listed its logs, and this one was not among them.
		return emptyReplica(broker)
	case slices.Contains(f.emptied, broker):
		return emptyReplica(broker)
	case f.leftover == state.EarlierTopic:
		r.topicID = earlierTopicID
		r.holds = noRecords
		r.logEnd = 0
	case f.leftover == state.LostState:
		// The ISR is unknown. Difference.Guessed warns of that, so no loss is assumed here.
		r.holds = allRecords
	default:
		r.holds = someRecords
	}

	// A running broker knows the leader and the epoch that ZooKeeper shows.
	isRunning := v.IsLiveOrShuttingDown(broker)
	if p.Leadership != nil {
		if isRunning {
			r.leaderEpoch = p.Leadership.LeaderEpoch
			r.leader = p.Leadership.Leader
		}
		return r
	}

	// The log is a leftover, so it has an epoch that ZooKeeper no longer shows.
	r.logEpoch = highEpoch
	if reportedLog && log.Epoch != state.Unknown {
		r.logEpoch = log.Epoch
	}
	if isRunning {
		r.leaderEpoch = r.logEpoch
	}
	return r
}
