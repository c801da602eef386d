package engine

import (
	"errors"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles the leader elections that somebody asks for, as opposed to those that follow a
// failure. They have four sources: an ElectLeaders request, the znode
// /admin/preferred_replica_election, the periodic check of the leader balance, and kstate's operator.

// processReplicaLeaderElection runs the elections that a client or the znode has asked for. If one
// of the partitions has never had a leader, the whole event fails and the client gets no response,
// as in Kafka.
// Kafka: KafkaController.processReplicaLeaderElection.
func (kc *controller) processReplicaLeaderElection(ev *model.ReplicaLeaderElection) error {
	fromClient := ev.Request != nil
	if !kc.isActive() {
		if fromClient {
			kc.clients.reply(ev.RequestID, notControllerElectionResponse(ev.Request))
		}
		return nil
	}

	scope, requested, err := kc.readElectionScope(ev)
	if err != nil || !requested {
		return err
	}
	toElect, results, err := kc.screenElections(scope)
	if err != nil {
		return err
	}

	elected, err := kc.onReplicaElection(toElect, scope.kind, ev.Trigger)
	if err != nil {
		return err
	}
	if !fromClient {
		return nil
	}

	for _, tp := range toElect {
		results[tp] = electionResult(tp, elected[tp], scope.kind)
	}
	response := &model.ElectLeadersResponse{}
	response.Results = slices.Grow(response.Results, len(results))
	for _, tp := range scope.partitions {
		if result, ok := results[tp]; ok {
			response.Results = append(response.Results, result)
		}
	}
	kc.clients.reply(ev.RequestID, response)
	return nil
}

// An electionScope describes the elections that a ReplicaLeaderElection event asks for.
type electionScope struct {
	kind         model.ElectionType
	partitions   []model.TopicPartition // sorted, without duplicates
	wholeCluster bool                   // the client asked for all partitions instead of listing them
}

// readElectionScope takes an event's scope from its request or, if it has none, from
// /admin/preferred_replica_election. If that znode doesn't exist, requested is false.
func (kc *controller) readElectionScope(
	ev *model.ReplicaLeaderElection,
) (scope electionScope, requested bool, err error) {
	if ev.Request != nil {
		return kc.ctx.scopeOfElectLeaders(ev.Request), true, nil
	}

	exists, err := kc.zk.pathExists(znode.PreferredReplicaElectionPath)
	if err != nil || !exists {
		return electionScope{}, false, err
	}
	listed, err := kc.zk.getPreferredReplicaElection()
	if err != nil {
		return electionScope{}, false, err
	}
	return electionScope{kind: model.PreferredElection, partitions: sortUniquePartitions(listed)}, true, nil
}

// scopeOfElectLeaders returns the scope of an ElectLeaders request.
func (cc *controllerContext) scopeOfElectLeaders(request *model.ElectLeaders) electionScope {
	if request.Partitions != nil {
		return electionScope{kind: request.Type, partitions: sortUniquePartitions(slices.Clone(request.Partitions))}
	}

	// Kafka takes "all partitions" from the metadata cache, which lacks those that never had a leader.
	var all []model.TopicPartition
	for t := range cc.Topics() {
		for n, p := range t.Partitions() {
			if p.Leadership != nil {
				all = append(all, model.TP(t.Name, n))
			}
		}
	}
	return electionScope{kind: request.Type, partitions: sortUniquePartitions(all), wholeCluster: true}
}

// electionResultsByPartition holds the results to report to the client that asked for elections.
type electionResultsByPartition map[model.TopicPartition]model.ElectionResult

// reject records that a partition gets no election.
func (results electionResultsByPartition) reject(tp model.TopicPartition, code model.KafkaError, why string) {
	results[tp] = model.ElectionResult{TopicPartition: tp, Error: code, Leader: model.NoLeader, Why: why}
}

// screenElections returns the partitions in scope that need an election, and the rejections of the others.
func (kc *controller) screenElections(scope electionScope) ([]model.TopicPartition, electionResultsByPartition, error) {
	var toElect []model.TopicPartition
	results := make(electionResultsByPartition, len(scope.partitions))
	for _, tp := range scope.partitions {
		p := kc.ctx.Partition(tp)
		if p == nil || p.Assignment == nil {
			results.reject(tp, model.ErrUnknownTopicOrPartition, "the partition does not exist")
			continue
		}
		if kc.deletion.isTopicQueuedUpForDeletion(tp.Topic) {
			results.reject(tp, model.ErrInvalidTopicException, "the topic is being deleted")
			continue
		}

		needed, err := kc.ctx.isElectionNeeded(tp, p, scope.kind)
		switch {
		case err != nil:
			return nil, nil, err
		case needed:
			toElect = append(toElect, tp)
		case scope.wholeCluster:
			// The client didn't name this partition, so the response leaves it out.
		default:
			results.reject(tp, model.ErrElectionNotNeeded, "leader election not needed for topic partition")
		}
	}
	return toElect, results, nil
}

// isElectionNeeded reports whether p lacks what an election of the given kind would give it: a live
// leader for an unclean election, or the preferred leader for a preferred one.
func (cc *controllerContext) isElectionNeeded(
	tp model.TopicPartition, p *model.Partition, kind model.ElectionType,
) (bool, error) {
	if p.Leadership == nil {
		return false, neverLedf(tp, "the leadership of %s", tp)
	}
	if kind == model.UncleanElection {
		return needsUncleanElection(&cc.View, p), nil
	}
	if len(p.Assignment.Replicas) == 0 {
		return false, &missingValue{"the preferred replica of " + tp.String()}
	}
	return needsPreferredElection(p), nil
}

// processOperatorTransition hands an illegal transition to a state machine, so that the operator can
// watch it being rejected. If the transition has become legal in the meantime, it is not attempted,
// because only Kafka's own rules may change a state.
func (kc *controller) processOperatorTransition(ev *model.OperatorTransition) error {
	if !kc.isActive() {
		return nil
	}
	if !ev.Illegal(&kc.ctx.View) {
		kc.logf(controllerLogger, model.Info,
			"not forced: %s is legal now, or its partition or replica does not exist", ev.Transition)
		return nil
	}

	const reason = "the operator asked"
	isReplicaTransition := ev.Broker != model.NoBroker
	if isReplicaTransition {
		return kc.replicas.handleStateChanges([]model.Replica{ev.Replica()}, ev.ToReplica, reason)
	}
	partitions := []model.TopicPartition{ev.TopicPartition}
	_, err := kc.partitions.handleStateChanges(partitions, ev.ToPartition, model.OfflineStrategy, reason)
	return err
}

// processOperatorElection elects leaders with the strategy that the operator has chosen. If it
// skips a partition, it logs the same reason that Preview gives.
func (kc *controller) processOperatorElection(ev *model.OperatorElection) error {
	toElect := make([]model.TopicPartition, 0, len(ev.Partitions))
	for _, tp := range ev.Partitions {
		if code, why := checkElectable(&kc.ctx.View, ev.Strategy, tp); code != model.ErrNone {
			kc.logf(controllerLogger, model.Info, "no %s election for partition %s: %s: %s", ev.Strategy, tp, code, why)
			continue
		}
		toElect = append(toElect, tp)
	}

	_, err := kc.partitions.handleStateChanges(toElect, model.OnlinePartition, ev.Strategy, "the operator asked")
	return err
}

// electionResult converts the outcome of one partition's election to its result in the response.
func electionResult(tp model.TopicPartition, elected outcome, kind model.ElectionType) model.ElectionResult {
	if elected.err == nil {
		return model.ElectionResult{TopicPartition: tp, Leader: elected.leaderAndIsr.Leader}
	}

	// A stateChangeFailed means that the partition's own situation, such as the lack of a suitable
	// replica, has prevented the election. Each kind of election has an error code for that.
	result := model.ElectionResult{TopicPartition: tp, Leader: model.NoLeader, Why: elected.err.Error()}
	_, isStateChangeFailed := errors.AsType[*stateChangeFailed](elected.err)
	switch {
	case !isStateChangeFailed:
		result.Error = kafkaErrorOf(elected.err)
	case kind == model.PreferredElection:
		result.Error = model.ErrPreferredLeaderNotAvailable
	default:
		result.Error = model.ErrEligibleLeadersNotAvailable
	}
	return result
}

// onReplicaElection elects leaders for partitions. If the znode has asked for the election, the
// znode is deleted even if the election fails.
// Kafka: KafkaController.onReplicaElection.
func (kc *controller) onReplicaElection(
	partitions []model.TopicPartition, kind model.ElectionType, trigger model.ElectionTrigger,
) (outcomes, error) {
	kc.logf(controllerLogger, model.Info,
		"starting replica leader election (%s) for %d partitions triggered by %s", kind, len(partitions), trigger)
	elected, electionErr := kc.runRequestedElections(partitions, kind, trigger)

	if trigger != model.AdminClientTriggered {
		if err := kc.removePartitionsFromPreferredReplicaElection(partitions, trigger); err != nil {
			return nil, err
		}
	}
	return elected, electionErr
}

// runRequestedElections chooses an election strategy and has the partition state machine apply it.
func (kc *controller) runRequestedElections(
	partitions []model.TopicPartition, kind model.ElectionType, trigger model.ElectionTrigger,
) (outcomes, error) {
	fromClient := trigger == model.AdminClientTriggered

	strategy := model.PreferredStrategy
	if kind == model.UncleanElection {
		// A client's request overrides a topic config that forbids unclean elections.
		strategy = model.OfflineStrategy
		if fromClient {
			strategy = model.OfflineUncleanStrategy
		}
	}
	reason := fmt.Sprintf("%s election, %s", kind, trigger)
	elected, err := kc.partitions.handleStateChanges(partitions, model.OnlinePartition, strategy, reason)
	if err != nil {
		return nil, err
	}

	// A client finds the failures in its response. Otherwise they are logged.
	if fromClient {
		return elected, nil
	}
	for _, tp := range partitions {
		if err := elected[tp].err; err != nil {
			kc.logf(controllerLogger, model.Error,
				"error completing replica leader election (%s) for partition %s: %v", kind, tp, err)
		}
	}
	return elected, nil
}

// removePartitionsFromPreferredReplicaElection logs whether each partition now has its preferred
// leader. If the znode has asked for the election, it also deletes the znode.
// Kafka: KafkaController.removePartitionsFromPreferredReplicaElection.
func (kc *controller) removePartitionsFromPreferredReplicaElection(
	partitions []model.TopicPartition, trigger model.ElectionTrigger,
) error {
	for _, tp := range partitions {
		leadership := kc.ctx.Leadership(tp)
		replicas := kc.ctx.Assignment(tp).Replicas
		if leadership == nil || len(replicas) == 0 {
			return neverLedf(tp, "the leadership of %s", tp)
		}

		if preferred := replicas[0]; leadership.Leader == preferred {
			kc.logf(controllerLogger, model.Info,
				"partition %s completed preferred replica leader election: new leader is %d", tp, preferred)
		} else {
			kc.logf(controllerLogger, model.Warn,
				"partition %s failed to complete preferred replica leader election to %d: leader is still %d",
				tp, preferred, leadership.Leader)
		}
	}
	if trigger != model.ZkTriggered {
		return nil
	}

	const path = znode.PreferredReplicaElectionPath
	if err := kc.zk.deleteFenced("delete_preferred_election", []string{path}, ignoreFailures); err != nil {
		return err
	}
	// The deletion uses up the watch. This event sets it again, so that the next request is noticed.
	kc.events.put(&model.ReplicaLeaderElection{Trigger: model.ZkTriggered}, "the controller deleted "+path)
	return nil
}

// fetchPendingPreferredReplicaElections returns the partitions that a new controller finds in the
// znode, except those that are unknown, queued for deletion or already led by their preferred replica.
// If a partition has never had a leader, it returns an error, which fails the failover as in Kafka.
// Kafka: KafkaController.fetchPendingPreferredReplicaElections.
func (kc *controller) fetchPendingPreferredReplicaElections() ([]model.TopicPartition, error) {
	listed, err := kc.zk.getPreferredReplicaElection()
	if err != nil {
		return nil, err
	}

	var pending []model.TopicPartition
	for _, tp := range sortUniquePartitions(listed) {
		replicas := kc.ctx.Assignment(tp).Replicas
		if len(replicas) == 0 {
			continue
		}
		leadership := kc.ctx.Leadership(tp)
		if leadership == nil {
			kc.logf(controllerLogger, model.Warn,
				"%s names %s, which never had a leader: no controller can start until that znode is deleted",
				znode.PreferredReplicaElectionPath, tp)
			return nil, neverLedf(tp, "the leadership of %s", tp)
		}
		if leadership.Leader != replicas[0] && !kc.deletion.isTopicQueuedUpForDeletion(tp.Topic) {
			pending = append(pending, tp)
		}
	}

	kc.logf(controllerLogger, model.Info, "resuming preferred replica election for %d partitions", len(pending))
	return pending, nil
}

// processAutoPreferredReplicaLeaderElection runs the periodic check of the leader balance. It sets
// the timer for the next check even if this one fails.
// Kafka: KafkaController.processAutoPreferredReplicaLeaderElection.
func (kc *controller) processAutoPreferredReplicaLeaderElection() error {
	kc.logf(controllerLogger, model.Info, "processing automatic preferred replica leader election")
	err := kc.checkAndTriggerAutoLeaderRebalance()

	// The scheduler has stopped if the controller has resigned during the check.
	if kc.schedulerStarted {
		kc.scheduleAutoLeaderRebalanceTask(kc.cfg.ImbalanceCheckInterval)
	}
	return err
}

// checkAndTriggerAutoLeaderRebalance checks, for each broker, the partitions whose preferred leader
// it is. If too many of them have another leader, it elects the broker wherever that is possible.
// Kafka: KafkaController.checkAndTriggerAutoLeaderRebalance.
func (kc *controller) checkAndTriggerAutoLeaderRebalance() error {
	byPreferredLeader, err := kc.partitionsByPreferredLeader()
	if err != nil {
		return err
	}

	for _, broker := range brokerIDs(byPreferredLeader) {
		partitions := byPreferredLeader[broker]
		ledByOthers := 0
		var toElect []model.TopicPartition
		for _, tp := range partitions {
			p := kc.ctx.Partition(tp)
			if p.Leadership == nil || p.Leadership.Leader == broker {
				continue
			}
			ledByOthers++
			if kc.ctx.canElectPreferredLeader(tp, p) {
				toElect = append(toElect, tp)
			}
		}

		kc.logf(controllerLogger, model.Debug,
			"leader imbalance ratio for broker %d is %d/%d", broker, ledByOthers, len(partitions))
		imbalance := float64(ledByOthers) / float64(len(partitions))
		allowedImbalance := float64(kc.cfg.ImbalancePercentage) / 100
		if imbalance > allowedImbalance {
			if _, err := kc.onReplicaElection(toElect, model.PreferredElection, model.AutoTriggered); err != nil {
				return err
			}
		}
	}
	return nil
}

// partitionsByPreferredLeader groups the partitions by their first replica, leaving out topics that
// are queued for deletion. It returns an error if a partition has no replicas.
func (kc *controller) partitionsByPreferredLeader() (map[int32][]model.TopicPartition, error) {
	groups := map[int32][]model.TopicPartition{}
	for t := range kc.ctx.Entries() {
		if kc.deletion.isTopicQueuedUpForDeletion(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if len(p.Assignment.Replicas) == 0 {
				return nil, &missingValue{"the preferred replica of " + tp.String()}
			}
			preferred := p.Assignment.Replicas[0]
			groups[preferred] = append(groups[preferred], tp)
		}
	}
	return groups, nil
}

// canElectPreferredLeader reports whether a preferred election for p would succeed, judging by the
// in-memory state. The partition's leader and ISR must be known.
func (cc *controllerContext) canElectPreferredLeader(tp model.TopicPartition, p *model.Partition) bool {
	c := candidacy{tp: tp, leaderAndIsr: &p.Leadership.LeaderAndIsr, assignment: *p.Assignment}
	return elect(cc, model.PreferredStrategy, c).New != nil
}
