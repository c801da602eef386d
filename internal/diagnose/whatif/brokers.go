package whatif

import (
	"maps"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// brokers simulates the brokers of a Copy. It responds to controller requests immediately and
// tracks any data loss.
type brokers struct {
	original *state.Cluster             // as it was at first
	risks    func() state.ElectionRisks // of past
	// changed has the partitions that are no longer as they were. Forks share their replicas, so they are
	// replaced, never written.
	changed        map[model.TopicPartition]replicaSet
	restarted      map[int32]bool
	lostDisk       map[int32]bool
	unresponsive   map[int32]bool         // they don't take the controller's requests
	stuckOutOfSync map[model.Replica]bool // up, but out of sync for a reason that is not known: they don't catch up

	omitted []omittedPartition // that are still at risk; forks share the list

	operatorActed  bool                          // an operator has written to ZooKeeper or requested an election
	checkedForLoss map[model.TopicPartition]bool // already checked for a conditional loss, so that it is recorded only once

	losses       []Loss
	erasedTopics []string // topics
}

func newBrokers(past *state.Cluster) *brokers {
	b := &brokers{original: past, changed: map[model.TopicPartition]replicaSet{}, restarted: map[int32]bool{}, lostDisk: map[int32]bool{},
		unresponsive: map[int32]bool{}, stuckOutOfSync: map[model.Replica]bool{}, checkedForLoss: map[model.TopicPartition]bool{}}
	b.risks = sync.OnceValue(past.ElectionRisks)
	for _, id := range past.BrokerAnswers().IDs() {
		b.unresponsive[id] = past.MayLead(id).Verdict == state.No
	}
	return b
}

func (b *brokers) fork() *brokers {
	return &brokers{original: b.original, risks: b.risks, changed: maps.Clone(b.changed), restarted: maps.Clone(b.restarted), lostDisk: maps.Clone(b.lostDisk),
		unresponsive: maps.Clone(b.unresponsive), stuckOutOfSync: maps.Clone(b.stuckOutOfSync), omitted: b.omitted, operatorActed: b.operatorActed,
		checkedForLoss: maps.Clone(b.checkedForLoss), losses: slices.Clone(b.losses), erasedTopics: slices.Clone(b.erasedTopics)}
}

// replicasOf returns a copy of the simulated state of tp's replicas. The caller may modify it and
// must store it in b.changed for the changes to take effect.
func (b *brokers) replicasOf(tp model.TopicPartition) replicaSet {
	if p, ok := b.changed[tp]; ok {
		p.replicas = slices.Clone(p.replicas)
		return p
	}
	p := initialReplicas(b.original, tp)
	for i := range p.replicas {
		switch r := &p.replicas[i]; {
		case b.lostDisk[r.broker]:
			r.wipe()
		case b.restarted[r.broker]:
			r.restart()
		}
	}
	return p
}

// applyStep applies a step that affects a single broker, such as a restart or a disk failure. It does
// nothing if b is nil, as it is in a Copy without simulated brokers.
func (b *brokers) applyStep(s *model.Change) {
	if b == nil {
		return
	}
	switch s.Do {
	case "broker_up":
		b.restarted[s.Broker], b.unresponsive[s.Broker] = true, false
		b.each(s.Broker, b.changedOn(s.Broker), (*replica).restart)
	case "lose_disk":
		b.lostDisk[s.Broker] = true
		b.each(s.Broker, b.changedOn(s.Broker), (*replica).wipe)
	case "remove_logs":
		var list []model.TopicPartition
		topic := model.ParsePath(s.Path).Topic
		for n := range b.original.View().Topic(topic).Partitions() {
			list = append(list, model.TP(topic, n))
		}
		b.each(s.Broker, list, (*replica).wipe)
	}
	maps.DeleteFunc(b.stuckOutOfSync, func(r model.Replica, _ bool) bool { return r.Broker == s.Broker })
}

// changedOn returns the partitions in b.changed that have a replica on broker.
func (b *brokers) changedOn(broker int32) (list []model.TopicPartition) {
	for tp, p := range b.changed {
		if slices.ContainsFunc(p.replicas, func(r replica) bool { return r.broker == broker }) {
			list = append(list, tp)
		}
	}
	return list
}

func (b *brokers) each(broker int32, list []model.TopicPartition, change func(*replica)) {
	for _, tp := range list {
		p := b.replicasOf(tp)
		change(p.findOrAdd(broker))
		b.changed[tp] = p
	}
}

// respond simulates a broker handling a controller request. It returns false if the broker doesn't
// respond. It is used as world.Options.Respond.
func (b *brokers) respond(broker int32, request model.ControlRequest) (out model.ControlResponse, answers bool) {
	b.noteLeaders(broker, request)
	if b.unresponsive[broker] {
		b.noteQueuedDeletions(broker, request)
		return out, false
	}
	if request.Kind() != model.UpdateMetadataKind {
		out.Partitions = make([]model.PartitionError, 0, request.Size())
	}
	answer := func(tp model.TopicPartition, take func() model.KafkaError) {
		code := model.ErrKafkaStorageError
		if b.restarted[broker] || !b.original.View().OnOfflineDir(broker, tp) {
			code = take()
		}
		out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: tp, Error: code})
	}
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for i := range request.Entries {
			e := &request.Entries[i]
			answer(e.TopicPartition, func() model.KafkaError { return b.leadOrFollow(broker, e, request.ControllerEpoch) })
		}
	case *model.StopReplicaRequest:
		for _, e := range request.Entries {
			answer(e.TopicPartition, func() model.KafkaError { return b.stop(broker, e) })
		}
	}
	return out, true
}

// noteLeaders records possible data loss for each partition that the request tells the broker to
// lead. It does so whether or not the broker accepts the request.
func (b *brokers) noteLeaders(broker int32, request model.ControlRequest) {
	r, ok := request.(*model.LeaderAndIsrRequest)
	if !ok {
		return
	}
	for i := range r.Entries {
		if e := &r.Entries[i]; e.Leadership.Leader == broker {
			b.recordPossibleLoss(e.TopicPartition, broker, r.ControllerEpoch)
		}
	}
}

// recordPossibleLoss records a conditional Loss if electing the given leader might lose records in
// tp. Conditional and definite losses share one list so that callers can't overlook either kind.
// It records nothing if the loss is definite or the real controller may skip the election.
func (b *brokers) recordPossibleLoss(tp model.TopicPartition, leader, controllerEpoch int32) {
	if b.maySkipElection(tp, leader, controllerEpoch) {
		return
	}
	condition := b.risks().LossIfElected(tp, leader)
	if condition == state.NoLossCondition || b.checkedForLoss[tp] {
		return
	}
	b.checkedForLoss[tp] = true
	p := b.replicasOf(tp)
	if _, isCertain := p.lossIfLedBy(p.findOrAdd(leader)); !isCertain {
		b.losses = append(b.losses, Loss{TopicPartition: tp, If: condition})
	}
}

// maySkipElection reports whether the real controller might skip an election that the simulated one
// performs in the given epoch. It may still remember a deletion of tp's topic whose request was
// removed. That doubt ends with a failover or an operator's request.
func (b *brokers) maySkipElection(tp model.TopicPartition, leader, controllerEpoch int32) bool {
	if b.operatorActed || controllerEpoch > b.original.View().Epoch {
		return false
	}
	return b.risks().LossIfElected(tp, leader) != state.NoLossCondition
}

// noteQueuedDeletions records any topic deletions in a request that was sent to an unresponsive
// broker. The topics' data already counts as erased, because the controller will retry until the
// broker receives the request.
func (b *brokers) noteQueuedDeletions(broker int32, request model.ControlRequest) {
	stop, ok := request.(*model.StopReplicaRequest)
	if !ok {
		return
	}
	for _, e := range stop.Entries {
		p := b.replicasOf(e.TopicPartition)
		b.noteErased(p.findOrAdd(broker), e)
	}
}

// noteErased records in b.erased that a topic deletion has destroyed data. It does nothing if
// replica r is empty or entry e isn't part of a topic deletion.
func (b *brokers) noteErased(r *replica, e model.StopReplicaEntry) {
	if e.Delete && e.LeaderEpoch == model.EpochDuringDelete && r.holds != noRecords && !slices.Contains(b.erasedTopics, e.Topic) {
		b.erasedTopics = append(b.erasedTopics, e.Topic)
	}
}

func (b *brokers) leadOrFollow(broker int32, e *model.LeaderAndIsrEntry, controllerEpoch int32) model.KafkaError {
	p, l := b.replicasOf(e.TopicPartition), e.Leadership
	r := p.findOrAdd(broker)
	if code := r.checkLeaderAndIsr(e.TopicID, l.LeaderEpoch); code != model.ErrNone || r.leaderEpoch == l.LeaderEpoch && r.leader == l.Leader {
		return code
	}
	r.topicID, r.leaderEpoch, r.leader = e.TopicID, l.LeaderEpoch, l.Leader
	switch {
	case l.Leader == broker:
		if loss, lost := p.lossIfLedBy(r); lost && !b.maySkipElection(e.TopicPartition, broker, controllerEpoch) {
			loss.TopicPartition = e.TopicPartition
			b.losses = append(b.losses, loss)
		}
		p.setLeader(r, l.ISR)
	case e.IsNew && slices.Contains(l.ISR, broker): // there is nothing to copy yet
		r.holds, r.logEnd = allRecords, state.Unknown
	}
	b.changed[e.TopicPartition] = p
	return model.ErrNone
}

// stop handles one entry of a StopReplica request. A topic deletion is never rejected for having a
// stale leader epoch. Kafka: ReplicaManager.stopReplicas.
func (b *brokers) stop(broker int32, e model.StopReplicaEntry) model.KafkaError {
	p := b.replicasOf(e.TopicPartition)
	r := p.findOrAdd(broker)
	if e.LeaderEpoch >= 0 && e.LeaderEpoch < r.leaderEpoch {
		return model.ErrFencedLeaderEpoch
	}
	r.leader = model.NoLeader
	if e.Delete {
		ofTopic := e.LeaderEpoch == model.EpochDuringDelete
		b.noteErased(r, e)
		*r = emptyReplica(broker)
		p.hasRecords = p.hasRecords && (!ofTopic || slices.ContainsFunc(p.replicas, func(r replica) bool { return r.holds != noRecords }))
	}
	b.changed[e.TopicPartition] = p
	return model.ErrNone
}

// leads reports whether broker considers itself the leader of tp.
func (b *brokers) leads(tp model.TopicPartition, broker int32) bool {
	p := b.replicasOf(tp)
	return p.findOrAdd(broker).leader == broker
}

// fetch simulates a follower catching up with its leader and reports whether it succeeded.
func (b *brokers) fetch(follower model.Replica, leader int32) bool {
	p := b.replicasOf(follower.TopicPartition)
	led := p.findOrAdd(leader).leader == leader
	r := p.findOrAdd(follower.Broker)
	if !led || b.stuckOutOfSync[follower] || r.leader != leader || r.stranded() {
		return false
	}
	r.holds, r.logEnd = allRecords, state.Unknown
	b.changed[follower.TopicPartition] = p
	return true
}

// hasStrandedFollower reports whether any follower of tp is unable to fetch because its log has a higher epoch
// than the current leader epoch.
func (b *brokers) hasStrandedFollower(tp model.TopicPartition) bool {
	return slices.ContainsFunc(b.replicasOf(tp).replicas, func(r replica) bool { return r.stranded() })
}

// A RejectingReplica is a replica whose broker rejects or ignores the controller's requests.
type RejectingReplica struct {
	model.Replica
	// Answer is ErrStaleControllerEpoch if the broker is at a higher leader epoch, ErrInconsistentTopicID
	// if it has the log of another topic, and ErrRequestTimedOut if it takes no requests.
	Answer model.KafkaError
}

// rejectingReplicas returns the live replicas of tp that would reject the next leader change. It
// includes the current leader if that broker has rejected or ignored its own election.
func (b *brokers) rejectingReplicas(v *model.View, tp model.TopicPartition, now *model.Partition) (out []RejectingReplica) {
	p := b.replicasOf(tp)
	for _, id := range now.Assignment.Replicas {
		r, epoch := p.findOrAdd(id), now.Leadership.LeaderEpoch
		idle := id == now.Leader() && r.leader != id
		if !idle {
			epoch++
		}
		code := r.checkLeaderAndIsr(v.Topic(tp.Topic).ID, epoch)
		if idle && b.unresponsive[id] {
			code = model.ErrRequestTimedOut
		}
		if code != model.ErrNone && v.IsLive(id) {
			out = append(out, RejectingReplica{model.Replica{TopicPartition: tp, Broker: id}, code})
		}
	}
	return out
}
