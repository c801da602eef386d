package engine

import (
	"maps"
	"slices"

	"kstate/model"
)

// failover turns this process into a working controller. If a step fails, the rest is
// skipped and the process resigns.
// Kafka: KafkaController.onControllerFailover.
func (e *Engine) failover() error {
	defer func() { e.headStart = headStart{} }() // or it would keep an old cluster in memory
	if err := e.setUpFeatureVersioning(); err != nil {
		return err
	}
	e.logf(controllerLogger, model.Info, "registering handlers")
	for _, path := range []string{model.BrokerIDsPath, model.TopicsPath, model.DeleteTopicsPath, model.LogDirEventNotificationPath, model.IsrChangeNotificationPath} {
		e.zk.listenChild(path)
	}
	for _, path := range []string{model.PreferredReplicaElectionPath, model.ReassignPartitionsPath} {
		e.zk.listenNode(path)
		if _, err := e.zk.exists(path); err != nil {
			return err
		}
	}
	e.logf(controllerLogger, model.Info, "deleting log dir event notifications and isr change notifications")
	for _, path := range []string{model.LogDirEventNotificationPath, model.IsrChangeNotificationPath} {
		if err := e.zk.dropNotifications(path); err != nil {
			return err
		}
	}
	e.logf(controllerLogger, model.Info, "initializing controller context")
	if err := e.initializeContext(); err != nil {
		return err
	}
	if err := e.registerOutsider(); err != nil {
		return err
	}
	e.logf(controllerLogger, model.Info, "fetching topic deletions in progress")
	markers, ineligible, err := e.fetchTopicDeletions()
	if err != nil {
		return err
	}
	if err := e.deletion.initDeletion(markers, ineligible); err != nil {
		return err
	}
	e.logf(controllerLogger, model.Info, "sending update metadata request")
	if err := e.sendUpdateMetadata(e.ctx.LiveOrShuttingDown(), nil); err != nil {
		return err
	}
	if err := e.replicas.startReplicas(e.headStart.resumes()); err != nil {
		return err
	}
	if err := e.partitions.startPartitions(); err != nil {
		return err
	}
	e.logf(controllerLogger, model.Info, "ready to serve as the new controller with epoch %d", e.ctx.Epoch)
	return e.resumePending()
}

// resumePending continues what the previous controller has left: reassignments,
// deletions, and elections of preferred leaders. Then it starts the timers.
func (e *Engine) resumePending() error {
	if err := e.initializeReassignments(); err != nil {
		return err
	}
	if e.cfg.DeleteTopicEnable {
		if err := e.deletion.resumeDeletions(); err != nil {
			return err
		}
	}
	if err := e.resumePreferredElection(); err != nil {
		return err
	}
	e.logf(controllerLogger, model.Info, "starting the controller scheduler")
	if e.scheduling { // it did not resign the last time: see triggerControllerMove
		return illegalf("this scheduler has already been started")
	}
	e.scheduling = true
	if e.cfg.AutoRebalance {
		e.scheduleRebalance(firstRebalanceMillis)
	}
	return nil
}

func (e *Engine) resumePreferredElection() error {
	if e.queuesElection {
		e.events.put(&model.ReplicaLeaderElection{Trigger: model.ZkTriggered}, "a new term has begun")
		return nil
	}
	pending, err := e.fetchPendingPreferredElections()
	if err != nil {
		return err
	}
	_, err = e.runElection(pending, model.PreferredElection, model.ZkTriggered)
	return err
}

// firstRebalanceMillis is how long after a failover the balancer first runs.
const firstRebalanceMillis = 5000

func (e *Engine) cancelRebalance() {
	e.step(&model.Alarm{Name: rebalanceAlarm, Cancel: true})
	e.rebalancing = false
}

func (e *Engine) scheduleRebalance(afterMillis int64) {
	e.step(&model.Alarm{Name: rebalanceAlarm, AfterMillis: afterMillis})
	e.rebalancing = true
}

// initializeContext reads the cluster into memory.
// Kafka: KafkaController.initializeControllerContext.
func (e *Engine) initializeContext() error {
	brokers, err := e.zk.getBrokers()
	if err != nil {
		return err
	}
	if !e.settleProtocol(brokers) {
		brokers = nil
	}
	live := e.compatible(brokers)
	for _, id := range model.Without(e.ctx.LiveOrShuttingDown(), model.BrokerIDs(live)) {
		e.ctx.RemoveBroker(id) // still in memory because it did not resign: see triggerControllerMove
	}
	for _, b := range live {
		e.ctx.PutBroker(b)
	}
	topics, err := e.zk.children(model.TopicsPath, true)
	if err != nil {
		return err
	}
	for _, t := range topics {
		e.ctx.AddTopic(t)
	}
	assignments, err := e.readNewTopics(topics)
	if err != nil {
		return err
	}
	if err := e.assignTopicIDs(assignments); err != nil {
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
			e.ctx.UpdateAssignment(tp, p.ReplicaAssignment)
			if p.IsBeingReassigned() {
				e.ctx.SetReassigning(tp, true)
			}
		}
	}
	e.ctx.ClearLeadership()
	e.ctx.ClearShuttingDown()
	if err := e.listenBrokers(e.ctx.LiveOrShuttingDown()); err != nil {
		return err
	}
	if tps, err = e.cacheKnownStates(tps); err != nil {
		return err
	}
	if err := e.cacheStates(tps); err != nil {
		return err
	}
	for _, b := range e.ctx.Brokers() {
		if err := e.channels.linkUp(b); err != nil {
			return err
		}
	}
	e.logf(controllerLogger, model.Info, "currently active brokers in the cluster: [%s]; currently shutting brokers in the cluster: []; current list of topics in the cluster: %d",
		model.JoinIDs(e.ctx.LiveOrShuttingDown()), len(topics))
	return nil
}

// fetchTopicDeletions reads which topics are marked for deletion, and finds those that
// can't be deleted now.
// Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (e *Engine) fetchTopicDeletions() ([]string, map[string]model.IneligibleReason, error) {
	markers, err := e.zk.children(model.DeleteTopicsPath, true)
	if err != nil {
		return nil, nil, err
	}
	ineligible := map[string]model.IneligibleReason{}
	for _, name := range markers {
		t := e.ctx.Topic(name)
		switch {
		case t == nil || !t.Known:
		case e.ctx.anyReplicaOffline(t):
			ineligible[name] = model.OfflineReplicas
		case t.Reassigning > 0:
			ineligible[name] = model.ReassignmentInProgress
		}
	}
	e.logf(controllerLogger, model.Info, "list of topics to be deleted: %v; list of topics ineligible for deletion: %v", markers, slices.Sorted(maps.Keys(ineligible)))
	return markers, ineligible, nil
}

// cacheStates reads the records of partitions into memory. If a partition has none,
// nothing changes for it.
// Kafka: KafkaController.updateLeaderAndIsrCache.
func (e *Engine) cacheStates(tps []model.TopicPartition) error {
	results, err := e.zk.getStatesRaw(tps)
	if err != nil {
		return err
	}
	records := make([]*model.LeaderIsrAndControllerEpoch, len(tps))
	for i, tp := range tps { // if one can't be read, none is cached
		l, present, err := e.zk.decodeState(tp, &results[i])
		if err != nil {
			return err
		}
		if present {
			records[i] = e.headStart.shared(tp, l)
		}
	}
	for i, tp := range tps {
		if records[i] != nil {
			if err := e.ctx.putLeadership(tp, records[i]); err != nil {
				return err
			}
		}
	}
	return nil
}
