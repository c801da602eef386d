package engine

import (
	"errors"
	"fmt"
	"slices"

	"kstate/model"
)

// processReplicaLeaderElection runs when a client or the znode asks for elections. If one
// of the partitions has never had a leader, the whole event fails and the client gets no
// answer, as in Kafka.
// Kafka: KafkaController.processReplicaLeaderElection.
func (kc *controller) processReplicaLeaderElection(ev *model.ReplicaLeaderElection) error {
	if !kc.isActive() {
		if ev.Request != nil {
			kc.clients.reply(ev.RequestID, notController(ev.Request))
		}
		return nil
	}
	tps, kind, all, err := kc.electionScope(ev)
	if err != nil || tps == nil {
		return err
	}
	var electable []model.TopicPartition
	results := make(map[model.TopicPartition]model.ElectionResult, len(tps))
	refuse := func(tp model.TopicPartition, code model.KafkaError, why string) {
		results[tp] = model.ElectionResult{TopicPartition: tp, Error: code, Leader: model.NoLeader, Why: why}
	}
	for _, tp := range tps {
		p := kc.ctx.Partition(tp)
		switch {
		case p == nil || p.Assignment == nil:
			refuse(tp, model.ErrUnknownTopicOrPartition, "the partition does not exist")
			continue
		case kc.deletion.isTopicQueuedUpForDeletion(tp.Topic):
			refuse(tp, model.ErrInvalidTopicException, "the topic is being deleted")
			continue
		}
		needed, err := kc.electionNeeded(tp, p, kind)
		if err != nil {
			return err
		}
		if needed {
			electable = append(electable, tp)
		} else if !all {
			refuse(tp, model.ErrElectionNotNeeded, "leader election not needed for topic partition")
		}
	}
	elected, err := kc.onReplicaElection(electable, kind, ev.Trigger)
	if err != nil {
		return err
	}
	for _, tp := range electable {
		results[tp] = electionResult(tp, elected[tp], kind)
	}
	if ev.Request == nil {
		return nil
	}
	answer := &model.ElectLeadersResponse{}
	answer.Results = slices.Grow(answer.Results, len(results))
	for _, tp := range tps {
		if r, ok := results[tp]; ok {
			answer.Results = append(answer.Results, r)
		}
	}
	kc.clients.reply(ev.RequestID, answer)
	return nil
}

// electionScope finds out which partitions an event is about. tps is nil if there is
// nothing to do. all means that the client asked for all partitions.
func (kc *controller) electionScope(ev *model.ReplicaLeaderElection) (tps []model.TopicPartition, kind model.ElectionType, all bool, err error) {
	if ev.Request != nil {
		tps = append([]model.TopicPartition{}, ev.Request.Partitions...)
		if ev.Request.Partitions == nil {
			all = true
			for t := range kc.ctx.Topics() {
				for n, p := range t.Partitions() {
					if p.Leadership != nil { // Kafka takes them from the metadata cache, which has only these
						tps = append(tps, model.TP(t.Name, n))
					}
				}
			}
		}
		return sortTPs(tps), ev.Request.Type, all, nil
	}
	present, err := kc.zk.pathExists(model.PreferredReplicaElectionPath)
	if err != nil || !present {
		return nil, 0, false, err
	}
	tps, err = kc.zk.getPreferredReplicaElection()
	return append([]model.TopicPartition{}, sortTPs(tps)...), model.PreferredElection, false, err
}

// electionNeeded tells whether the partition still lacks the kind of leader that was
// asked for.
func (kc *controller) electionNeeded(tp model.TopicPartition, p *model.Partition, kind model.ElectionType) (bool, error) {
	if p.Leadership == nil {
		return false, neverLedf(tp, "the leadership of %s", tp)
	}
	if kind == model.UncleanElection {
		return uncleanNeeded(&kc.ctx.View, p), nil
	}
	if len(p.Assignment.Replicas) == 0 {
		return false, &missingValue{"the preferred replica of " + tp.String()}
	}
	return preferredNeeded(p), nil
}

// processOperatorTransition lets a state machine refuse an illegal transition, so that
// the operator sees what happens. If the transition has become legal in the meantime, it
// is not done: only Kafka's own rules change a state.
func (kc *controller) processOperatorTransition(ev *model.OperatorTransition) error {
	if !kc.isActive() {
		return nil
	}
	if !ev.Illegal(&kc.ctx.View) {
		kc.logf(controllerLogger, model.Info, "not forced: %s is legal now, or its partition or replica does not exist", ev.Transition)
		return nil
	}
	const reason = "the operator asked"
	if ev.Broker != model.NoBroker {
		return kc.replicas.handleStateChanges([]model.Replica{ev.Replica()}, ev.ToReplica, reason)
	}
	_, err := kc.partitions.handleStateChanges([]model.TopicPartition{ev.TopicPartition}, ev.ToPartition, model.OfflineStrategy, reason)
	return err
}

// processOperatorElection elects leaders with the strategy that the operator has chosen.
// If it skips a partition, it logs the same reason that Preview gives.
func (kc *controller) processOperatorElection(ev *model.OperatorElection) error {
	tps := make([]model.TopicPartition, 0, len(ev.Partitions))
	for _, tp := range ev.Partitions {
		if code, why := electable(&kc.ctx.View, ev.Strategy, tp); code != model.ErrNone {
			kc.logf(controllerLogger, model.Info, "no %s election for partition %s: %s: %s", ev.Strategy, tp, code, why)
			continue
		}
		tps = append(tps, tp)
	}
	_, err := kc.partitions.handleStateChanges(tps, model.OnlinePartition, ev.Strategy, "the operator asked")
	return err
}

func electionResult(tp model.TopicPartition, o outcome, kind model.ElectionType) model.ElectionResult {
	r := model.ElectionResult{TopicPartition: tp, Leader: o.record.Leader}
	_, expected := errors.AsType[*stateChangeFailed](o.err) // the partition's situation is the reason
	switch {
	case o.err == nil:
		return r
	case !expected:
		r.Error = kafkaErrorOf(o.err)
	case kind == model.PreferredElection:
		r.Error = model.ErrPreferredLeaderNotAvailable
	default:
		r.Error = model.ErrEligibleLeadersNotAvailable
	}
	r.Leader, r.Why = model.NoLeader, o.err.Error()
	return r
}

// onReplicaElection elects leaders. If the znode asked for the election, the znode is deleted,
// even if the election has failed.
// Kafka: KafkaController.onReplicaElection.
func (kc *controller) onReplicaElection(tps []model.TopicPartition, kind model.ElectionType, trigger model.ElectionTrigger) (outcomes, error) {
	kc.logf(controllerLogger, model.Info, "starting replica leader election (%s) for %d partitions triggered by %s", kind, len(tps), trigger)
	results, err := kc.tryElection(tps, kind, trigger)
	if trigger != model.AdminClientTriggered {
		if endErr := kc.removePartitionsFromPreferredReplicaElection(tps, trigger); endErr != nil {
			return nil, endErr
		}
	}
	return results, err
}

func (kc *controller) tryElection(tps []model.TopicPartition, kind model.ElectionType, trigger model.ElectionTrigger) (outcomes, error) {
	strategy := model.PreferredStrategy
	switch {
	case kind == model.UncleanElection && trigger == model.AdminClientTriggered:
		strategy = model.OfflineUncleanStrategy
	case kind == model.UncleanElection:
		strategy = model.OfflineStrategy
	}
	results, err := kc.partitions.handleStateChanges(tps, model.OnlinePartition, strategy, fmt.Sprintf("%s election, %s", kind, trigger))
	if err != nil {
		return nil, err
	}
	if trigger == model.AdminClientTriggered {
		return results, nil
	}
	for _, tp := range tps {
		if r := results[tp]; r.err != nil {
			kc.logf(controllerLogger, model.Error, "error completing replica leader election (%s) for partition %s: %v", kind, tp, r.err)
		}
	}
	return results, nil
}

// removePartitionsFromPreferredReplicaElection logs which partitions have their preferred leader now. If the znode asked
// for the election, it deletes the znode and queues the event that watches for the next
// one.
// Kafka: KafkaController.removePartitionsFromPreferredReplicaElection.
func (kc *controller) removePartitionsFromPreferredReplicaElection(tps []model.TopicPartition, trigger model.ElectionTrigger) error {
	for _, tp := range tps {
		p := kc.ctx.Partition(tp)
		if p == nil || p.Leadership == nil || p.Assignment == nil || len(p.Assignment.Replicas) == 0 {
			return neverLedf(tp, "the leadership of %s", tp)
		}
		if p.Leadership.Leader == p.Assignment.Replicas[0] {
			kc.logf(controllerLogger, model.Info, "partition %s completed preferred replica leader election: new leader is %d", tp, p.Leadership.Leader)
		} else {
			kc.logf(controllerLogger, model.Warn, "partition %s failed to complete preferred replica leader election to %d: leader is still %d", tp, p.Assignment.Replicas[0], p.Leadership.Leader)
		}
	}
	if trigger != model.ZkTriggered {
		return nil
	}
	if err := kc.zk.deleteFenced("delete_preferred_election", []string{model.PreferredReplicaElectionPath}, ignoreFailures); err != nil {
		return err
	}
	kc.events.put(&model.ReplicaLeaderElection{Trigger: model.ZkTriggered}, "the controller deleted "+model.PreferredReplicaElectionPath)
	return nil
}

// fetchPendingPreferredReplicaElections reads the elections that a new controller finds in the
// znode. It leaves out partitions that are done, unknown, or queued for deletion. If a
// partition has no leadership, there is an error, and the failover fails, as in Kafka.
// Kafka: KafkaController.fetchPendingPreferredReplicaElections.
func (kc *controller) fetchPendingPreferredReplicaElections() ([]model.TopicPartition, error) {
	listed, err := kc.zk.getPreferredReplicaElection()
	if err != nil {
		return nil, err
	}
	var pending []model.TopicPartition
	for _, tp := range sortTPs(listed) {
		a := kc.ctx.Assignment(tp)
		if len(a.Replicas) == 0 {
			continue
		}
		l := kc.ctx.Leadership(tp)
		if l == nil {
			kc.logf(controllerLogger, model.Warn, "%s names %s, which never had a leader: no controller can start until that znode is deleted", model.PreferredReplicaElectionPath, tp)
			return nil, neverLedf(tp, "the leadership of %s", tp)
		}
		if l.Leader != a.Replicas[0] && !kc.deletion.isTopicQueuedUpForDeletion(tp.Topic) {
			pending = append(pending, tp)
		}
	}
	kc.logf(controllerLogger, model.Info, "resuming preferred replica election for %d partitions", len(pending))
	return pending, nil
}

// processAutoPreferredReplicaLeaderElection runs the regular check of preferred leaders.
// It sets the timer for the next check even if this one fails.
// Kafka: KafkaController.processAutoPreferredReplicaLeaderElection.
func (kc *controller) processAutoPreferredReplicaLeaderElection() error {
	kc.logf(controllerLogger, model.Info, "processing automatic preferred replica leader election")
	err := kc.checkAndTriggerAutoLeaderRebalance()
	if kc.scheduling { // false if the controller has resigned during the check
		kc.scheduleAutoLeaderRebalanceTask(kc.cfg.ImbalanceCheckInterval)
	}
	return err
}

// checkAndTriggerAutoLeaderRebalance looks at the partitions that prefer a broker as their leader. If too many of
// them have another leader, it elects the preferred ones.
// Kafka: KafkaController.checkAndTriggerAutoLeaderRebalance.
func (kc *controller) checkAndTriggerAutoLeaderRebalance() error {
	preferring := map[int32][]model.TopicPartition{}
	for t := range kc.ctx.Entries() {
		if kc.deletion.isTopicQueuedUpForDeletion(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if len(p.Assignment.Replicas) == 0 {
				return &missingValue{"the preferred replica of " + model.TP(t.Name, n).String()}
			}
			head := p.Assignment.Replicas[0]
			preferring[head] = append(preferring[head], model.TP(t.Name, n))
		}
	}
	for _, broker := range brokerIDs(preferring) {
		var elsewhere, candidates []model.TopicPartition
		for _, tp := range preferring[broker] {
			p := kc.ctx.Partition(tp)
			if p.Leadership == nil || p.Leadership.Leader == broker {
				continue
			}
			elsewhere = append(elsewhere, tp)
			if elect(kc.ctx, model.PreferredStrategy, candidacy{tp: tp, record: &p.Leadership.LeaderAndIsr, assignment: *p.Assignment}).New != nil {
				candidates = append(candidates, tp)
			}
		}
		total := len(preferring[broker])
		kc.logf(controllerLogger, model.Debug, "leader imbalance ratio for broker %d is %d/%d", broker, len(elsewhere), total)
		if float64(len(elsewhere))/float64(total) > float64(kc.cfg.ImbalancePercentage)/100 {
			if _, err := kc.onReplicaElection(candidates, model.PreferredElection, model.AutoTriggered); err != nil {
				return err
			}
		}
	}
	return nil
}
