package engine

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// onControllerFailover turns this process, which has just won the election, into a working
// controller. It stops at the first error, and the caller then gives up the role.
// Kafka: KafkaController.onControllerFailover.
func (kc *controller) onControllerFailover() error {
	// The cache serves one failover. Keeping it would keep an old copy of the cluster in memory.
	defer func() { kc.failoverCache = failoverCache{} }()

	if err := kc.maybeSetupFeatureVersioning(); err != nil {
		return err
	}

	// Register the handlers before reading the cluster, so that no change is missed. A handler's
	// watch is set by the next read of its znode.
	kc.logf(controllerLogger, model.Info, "registering handlers")
	watchedParents := []string{
		znode.BrokerIDsPath,
		znode.TopicsPath,
		znode.DeleteTopicsPath,
		znode.LogDirEventNotificationPath,
		znode.IsrChangeNotificationPath,
	}
	for _, path := range watchedParents {
		kc.zk.registerZNodeChildChangeHandler(path)
	}
	for _, path := range []string{znode.PreferredReplicaElectionPath, znode.ReassignPartitionsPath} {
		kc.zk.registerZNodeChangeHandler(path)
		if _, err := kc.zk.pathExists(path); err != nil {
			return err
		}
	}

	// Old notifications aren't needed, because the failover reads all partition states and
	// contacts all brokers anyway.
	kc.logf(controllerLogger, model.Info, "deleting log dir event notifications and isr change notifications")
	for _, path := range []string{znode.LogDirEventNotificationPath, znode.IsrChangeNotificationPath} {
		if err := kc.zk.dropNotifications(path); err != nil {
			return err
		}
	}

	kc.logf(controllerLogger, model.Info, "initializing controller context")
	if err := kc.initializeControllerContext(); err != nil {
		return err
	}
	// If this controller is not a broker, old brokers may still look for it in /brokers/ids.
	if err := kc.registerBrokerless(); err != nil {
		return err
	}

	kc.logf(controllerLogger, model.Info, "fetching topic deletions in progress")
	topicsToDelete, ineligible, err := kc.fetchTopicDeletionsInProgress()
	if err != nil {
		return err
	}
	if err := kc.deletion.init(topicsToDelete, ineligible); err != nil {
		return err
	}

	// Brokers must know who is alive before the state machines send them LeaderAndIsr requests.
	kc.logf(controllerLogger, model.Info, "sending update metadata request")
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil); err != nil {
		return err
	}
	if err := kc.replicas.startup(kc.failoverCache.isResuming()); err != nil {
		return err
	}
	if err := kc.partitions.startup(); err != nil {
		return err
	}

	kc.logf(controllerLogger, model.Info, "ready to serve as the new controller with epoch %d", kc.ctx.Epoch)
	return kc.resumePendingWork()
}

// resumePendingWork continues the reassignments, deletions and preferred leader elections that the
// previous controller has left unfinished. Then it starts the scheduler.
func (kc *controller) resumePendingWork() error {
	if err := kc.initializePartitionReassignments(); err != nil {
		return err
	}
	if err := kc.deletion.tryTopicDeletion(); err != nil {
		return err
	}
	if err := kc.resumePreferredElection(); err != nil {
		return err
	}

	kc.logf(controllerLogger, model.Info, "starting the controller scheduler")
	if kc.schedulerStarted {
		// This process has lost the role before without resigning (see triggerControllerMove).
		return illegalStatef("this scheduler has already been started")
	}
	kc.schedulerStarted = true
	if kc.cfg.AutoRebalance {
		kc.scheduleAutoLeaderRebalanceTask(firstRebalanceDelayMillis)
	}
	return nil
}

// resumePreferredElection runs the elections that are requested in /admin/preferred_replica_election.
// If the operator is stepping through the controller's work, it queues them as a separate event.
func (kc *controller) resumePreferredElection() error {
	if kc.queuesElection {
		kc.events.put(&model.ReplicaLeaderElection{Trigger: model.ZkTriggered}, "a new term has begun")
		return nil
	}

	pending, err := kc.fetchPendingPreferredReplicaElections()
	if err != nil {
		return err
	}
	_, err = kc.onReplicaElection(pending, model.PreferredElection, model.ZkTriggered)
	return err
}

// firstRebalanceDelayMillis is the delay between a failover and the first check of the preferred leaders.
const firstRebalanceDelayMillis = 5000

// cancelRebalance cancels the timer for the next check of the preferred leaders.
func (kc *controller) cancelRebalance() {
	kc.step(&model.Alarm{Name: rebalanceAlarm, Cancel: true})
	kc.rebalanceTimerSet = false
}

// scheduleAutoLeaderRebalanceTask sets the timer for the next check of the preferred leaders.
// Kafka: KafkaController.scheduleAutoLeaderRebalanceTask.
func (kc *controller) scheduleAutoLeaderRebalanceTask(afterMillis int64) {
	kc.step(&model.Alarm{Name: rebalanceAlarm, AfterMillis: afterMillis})
	kc.rebalanceTimerSet = true
}

// initializeControllerContext reads the brokers, topics and partition states from ZooKeeper into
// memory, and opens a channel to each broker.
// Kafka: KafkaController.initializeControllerContext.
func (kc *controller) initializeControllerContext() error {
	// Load the brokers. Until the controller knows which protocol they speak, it acts as if there were none.
	brokers, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil {
		return err
	}
	if !kc.probeProtocolIfUnknown(brokers) {
		brokers = nil
	}
	compatible := kc.partitionOnFeatureCompatibility(brokers)
	kc.ctx.replaceBrokers(compatible)

	// Load the topics and their assignments.
	topicNames, err := kc.zk.getChildren(znode.TopicsPath, true)
	if err != nil {
		return err
	}
	for _, name := range topicNames {
		kc.ctx.AddTopic(name)
	}
	topics, err := kc.registerPartitionModificationsHandlers(topicNames)
	if err != nil {
		return err
	}
	if err := kc.processTopicIds(topics); err != nil {
		return err
	}
	partitions := kc.ctx.loadAssignments(topics)

	// Forget what may be left from the last time that this process was the controller.
	kc.answers.metadata.forgetDeleted(kc.forkGeneration, &kc.ctx.View)
	kc.ctx.ClearLeadership()
	kc.ctx.ClearShuttingDown()

	if err := kc.registerBrokerModificationsHandler(kc.ctx.LiveOrShuttingDown()); err != nil {
		return err
	}

	// Load the leaders and ISRs: from the failover cache where it has them, or else from ZooKeeper.
	uncached, err := kc.loadCachedStates(partitions)
	if err != nil {
		return err
	}
	if err := kc.updateLeaderAndIsrCache(uncached); err != nil {
		return err
	}

	for _, b := range kc.ctx.Brokers() {
		if err := kc.channels.addBroker(b); err != nil {
			return err
		}
	}
	kc.logf(controllerLogger, model.Info,
		"currently active brokers in the cluster: [%s]; currently shutting brokers in the cluster: []; current list of topics in the cluster: %d",
		model.JoinIDs(kc.ctx.LiveOrShuttingDown()), len(topicNames))
	return nil
}

// replaceBrokers makes the given brokers the only ones in memory. There can be others at a failover
// if this process has lost the role before without resigning (see triggerControllerMove).
func (cc *controllerContext) replaceBrokers(brokers []model.Broker) {
	for _, id := range model.Without(cc.LiveOrShuttingDown(), model.BrokerIDs(brokers)) {
		cc.RemoveBroker(id)
	}
	for _, b := range brokers {
		cc.PutBroker(b)
	}
}

// loadAssignments stores the topics' assignments in memory, and returns all their partitions.
func (cc *controllerContext) loadAssignments(topics []topicZnode) []model.TopicPartition {
	partitionCount := 0
	for _, t := range topics {
		partitionCount += len(t.Partitions)
	}

	partitions := make([]model.TopicPartition, 0, partitionCount)
	for _, t := range topics {
		for _, p := range t.Partitions {
			tp := model.TP(t.name, p.Partition)
			partitions = append(partitions, tp)
			cc.UpdateAssignment(tp, p.ReplicaAssignment)
			if p.IsBeingReassigned() {
				cc.SetReassigning(tp, true)
			}
		}
	}
	return partitions
}

// fetchTopicDeletionsInProgress returns the topics that are marked for deletion in ZooKeeper. For
// each one that can't be deleted now, it also returns the reason.
// Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (kc *controller) fetchTopicDeletionsInProgress() ([]string, map[string]model.IneligibleReason, error) {
	marked, err := kc.zk.getTopicDeletions()
	if err != nil {
		return nil, nil, err
	}

	ineligible := map[string]model.IneligibleReason{}
	for _, name := range marked {
		t := kc.ctx.Topic(name)
		if t == nil || !t.Known {
			continue
		}
		switch {
		case kc.ctx.anyReplicaOffline(t):
			ineligible[name] = model.OfflineReplicas
		case t.Reassigning > 0:
			ineligible[name] = model.ReassignmentInProgress
		}
	}

	kc.logf(controllerLogger, model.Info,
		"list of topics to be deleted: %v; list of topics ineligible for deletion: %v",
		marked, slices.Sorted(maps.Keys(ineligible)))
	return marked, ineligible, nil
}

// updateLeaderAndIsrCache reads the partitions' leaders and ISRs from their state znodes into
// memory. A partition without a state znode is left unchanged.
// Kafka: KafkaController.updateLeaderAndIsrCache.
func (kc *controller) updateLeaderAndIsrCache(partitions []model.TopicPartition) error {
	results, err := kc.zk.getTopicPartitionStatesRaw(partitions)
	if err != nil {
		return err
	}

	// Decode all states before storing any, so that nothing changes if one can't be read.
	states := make([]*model.LeaderIsrAndControllerEpoch, len(partitions))
	for i, tp := range partitions {
		state, exists, err := kc.zk.decodeState(tp, &results[i])
		if err != nil {
			return err
		}
		if exists {
			// To save memory, reuse an equal value from the failover cache if it has one.
			states[i] = kc.failoverCache.shareLeadership(tp, state)
		}
	}

	for i, tp := range partitions {
		if states[i] == nil {
			continue
		}
		if err := kc.ctx.putPartitionLeadershipInfo(tp, states[i]); err != nil {
			return err
		}
	}
	return nil
}
