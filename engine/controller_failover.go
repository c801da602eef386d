package engine

import (
	"maps"
	"slices"

	"kstate/model"
)

// onControllerFailover turns this process into a working controller. If a step fails, the rest is
// skipped and the process resigns.
// Kafka: KafkaController.onControllerFailover.
func (kc *controller) onControllerFailover() error {
	defer func() { kc.failoverCache = failoverCache{} }() // or it would keep an old cluster in memory
	if err := kc.maybeSetupFeatureVersioning(); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Info, "registering handlers")
	for _, path := range []string{model.BrokerIDsPath, model.TopicsPath, model.DeleteTopicsPath, model.LogDirEventNotificationPath, model.IsrChangeNotificationPath} {
		kc.zk.registerZNodeChildChangeHandler(path)
	}
	for _, path := range []string{model.PreferredReplicaElectionPath, model.ReassignPartitionsPath} {
		kc.zk.registerZNodeChangeHandler(path)
		if _, err := kc.zk.pathExists(path); err != nil {
			return err
		}
	}
	kc.logf(controllerLogger, model.Info, "deleting log dir event notifications and isr change notifications")
	for _, path := range []string{model.LogDirEventNotificationPath, model.IsrChangeNotificationPath} {
		if err := kc.zk.dropNotifications(path); err != nil {
			return err
		}
	}
	kc.logf(controllerLogger, model.Info, "initializing controller context")
	if err := kc.initializeControllerContext(); err != nil {
		return err
	}
	if err := kc.registerOutsider(); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Info, "fetching topic deletions in progress")
	markers, ineligible, err := kc.fetchTopicDeletionsInProgress()
	if err != nil {
		return err
	}
	if err := kc.deletion.init(markers, ineligible); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Info, "sending update metadata request")
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil); err != nil {
		return err
	}
	if err := kc.replicas.startup(kc.failoverCache.resumes()); err != nil {
		return err
	}
	if err := kc.partitions.startup(); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Info, "ready to serve as the new controller with epoch %d", kc.ctx.Epoch)
	return kc.resumePending()
}

// resumePending continues what the previous controller has left: reassignments,
// deletions, and elections of preferred leaders. Then it starts the timers.
func (kc *controller) resumePending() error {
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
	if kc.scheduling { // it did not resign the last time: see triggerControllerMove
		return illegalf("this scheduler has already been started")
	}
	kc.scheduling = true
	if kc.cfg.AutoRebalance {
		kc.scheduleAutoLeaderRebalanceTask(firstRebalanceMillis)
	}
	return nil
}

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

// firstRebalanceMillis is how long after a failover the balancer first runs.
const firstRebalanceMillis = 5000

func (kc *controller) cancelRebalance() {
	kc.step(&model.Alarm{Name: rebalanceAlarm, Cancel: true})
	kc.rebalancing = false
}

// scheduleAutoLeaderRebalanceTask sets the timer for the next check of the preferred leaders.
// Kafka: KafkaController.scheduleAutoLeaderRebalanceTask.
func (kc *controller) scheduleAutoLeaderRebalanceTask(afterMillis int64) {
	kc.step(&model.Alarm{Name: rebalanceAlarm, AfterMillis: afterMillis})
	kc.rebalancing = true
}

// initializeControllerContext reads the cluster into memory.
// Kafka: KafkaController.initializeControllerContext.
func (kc *controller) initializeControllerContext() error {
	brokers, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil {
		return err
	}
	if !kc.settleProtocol(brokers) {
		brokers = nil
	}
	live := kc.partitionOnFeatureCompatibility(brokers)
	for _, id := range model.Without(kc.ctx.LiveOrShuttingDown(), model.BrokerIDs(live)) {
		kc.ctx.RemoveBroker(id) // still in memory because it did not resign: see triggerControllerMove
	}
	for _, b := range live {
		kc.ctx.PutBroker(b)
	}
	topics, err := kc.zk.getChildren(model.TopicsPath, true)
	if err != nil {
		return err
	}
	for _, t := range topics {
		kc.ctx.AddTopic(t)
	}
	assignments, err := kc.registerPartitionModificationsHandlers(topics)
	if err != nil {
		return err
	}
	if err := kc.processTopicIds(assignments); err != nil {
		return err
	}
	total := 0
	for _, a := range assignments {
		total += len(a.Partitions)
	}
	tps := make([]model.TopicPartition, 0, total)
	for _, a := range assignments {
		for _, p := range a.Partitions {
			tp := model.TP(a.topic, p.Partition)
			tps = append(tps, tp)
			kc.ctx.UpdateAssignment(tp, p.ReplicaAssignment)
			if p.IsBeingReassigned() {
				kc.ctx.SetReassigning(tp, true)
			}
		}
	}
	kc.answers.metadata.forgetDeleted(kc.gen, &kc.ctx.View)
	kc.ctx.ClearLeadership()
	kc.ctx.ClearShuttingDown()
	if err := kc.registerBrokerModificationsHandler(kc.ctx.LiveOrShuttingDown()); err != nil {
		return err
	}
	if tps, err = kc.cacheKnownStates(tps); err != nil {
		return err
	}
	if err := kc.updateLeaderAndIsrCache(tps); err != nil {
		return err
	}
	for _, b := range kc.ctx.Brokers() {
		if err := kc.channels.addBroker(b); err != nil {
			return err
		}
	}
	kc.logf(controllerLogger, model.Info, "currently active brokers in the cluster: [%s]; currently shutting brokers in the cluster: []; current list of topics in the cluster: %d",
		model.JoinIDs(kc.ctx.LiveOrShuttingDown()), len(topics))
	return nil
}

// fetchTopicDeletionsInProgress reads which topics are marked for deletion, and finds those that
// can't be deleted now.
// Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (kc *controller) fetchTopicDeletionsInProgress() ([]string, map[string]model.IneligibleReason, error) {
	markers, err := kc.zk.getTopicDeletions()
	if err != nil {
		return nil, nil, err
	}
	ineligible := map[string]model.IneligibleReason{}
	for _, name := range markers {
		t := kc.ctx.Topic(name)
		switch {
		case t == nil || !t.Known:
		case kc.ctx.anyReplicaOffline(t):
			ineligible[name] = model.OfflineReplicas
		case t.Reassigning > 0:
			ineligible[name] = model.ReassignmentInProgress
		}
	}
	kc.logf(controllerLogger, model.Info, "list of topics to be deleted: %v; list of topics ineligible for deletion: %v", markers, slices.Sorted(maps.Keys(ineligible)))
	return markers, ineligible, nil
}

// updateLeaderAndIsrCache reads the records of partitions into memory. If a partition has none,
// nothing changes for it.
// Kafka: KafkaController.updateLeaderAndIsrCache.
func (kc *controller) updateLeaderAndIsrCache(tps []model.TopicPartition) error {
	results, err := kc.zk.getTopicPartitionStatesRaw(tps)
	if err != nil {
		return err
	}
	records := make([]*model.LeaderIsrAndControllerEpoch, len(tps))
	for i, tp := range tps { // if one can't be read, none is cached
		l, present, err := kc.zk.decodeState(tp, &results[i])
		if err != nil {
			return err
		}
		if present {
			records[i] = kc.failoverCache.shared(tp, l)
		}
	}
	for i, tp := range tps {
		if records[i] != nil {
			if err := kc.ctx.putPartitionLeadershipInfo(tp, records[i]); err != nil {
				return err
			}
		}
	}
	return nil
}
