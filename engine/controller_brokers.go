package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles brokers that start, fail, shut down or lose a log directory.

// partitionOnFeatureCompatibility returns the brokers that support all finalized features, and logs
// a warning for each of the others.
// Kafka: KafkaController.partitionOnFeatureCompatibility.
func (kc *controller) partitionOnFeatureCompatibility(brokers []model.Broker) []model.Broker {
	return slices.DeleteFunc(slices.Clone(brokers), func(b model.Broker) bool {
		feature := firstIncompatibleFeature(b.Features, kc.finalizedFeatures)
		if feature == "" {
			return false
		}
		kc.logf(controllerLogger, model.Warn,
			"ignoring registration of new broker %d due to incompatibility with finalized feature %s", b.ID, feature)
		return true
	})
}

// processBrokerChange runs when the children of /brokers/ids have changed. It handles the brokers
// that have started, restarted or died since the controller last looked.
// Kafka: KafkaController.processBrokerChange.
func (kc *controller) processBrokerChange() error {
	registered, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil {
		return err
	}
	if !kc.probeProtocolIfUnknown(registered) {
		return nil // this runs again once the controller knows which protocol the brokers speak
	}

	added, bounced, dead := kc.ctx.diffBrokers(registered)
	kc.logf(controllerLogger, model.Info,
		"newly added brokers: [%s], deleted brokers: [%s], bounced brokers: [%s], all live brokers: [%s]",
		model.JoinIDs(model.BrokerIDs(added)),
		model.JoinIDs(dead),
		model.JoinIDs(model.BrokerIDs(bounced)),
		model.JoinIDs(model.BrokerIDs(registered)))
	if err := kc.updateBrokerChannels(added, bounced, dead); err != nil {
		return err
	}

	if len(added) > 0 {
		if err := kc.handleNewBrokers(added); err != nil {
			return err
		}
	}
	if len(bounced) > 0 {
		// A restart counts as a failure followed by a startup.
		if err := kc.handleDeadBrokers(model.BrokerIDs(bounced)); err != nil {
			return err
		}
		if err := kc.handleNewBrokers(bounced); err != nil {
			return err
		}
	}
	if len(dead) > 0 {
		if err := kc.handleDeadBrokers(dead); err != nil {
			return err
		}
	}

	if len(added)+len(bounced)+len(dead) > 0 {
		kc.logf(controllerLogger, model.Info, "updated broker epochs cache: %s", brokerEpochsText(kc.ctx.Brokers()))
	}
	return nil
}

// diffBrokers compares the brokers that are registered in ZooKeeper with those in memory. A bounced
// broker is in both, but has registered again with a higher epoch.
func (cc *controllerContext) diffBrokers(registered []model.Broker) (added, bounced []model.Broker, dead []int32) {
	isRegistered := map[int32]bool{}
	for _, b := range registered {
		isRegistered[b.ID] = true
		known := cc.Broker(b.ID)
		switch {
		case known == nil:
			added = append(added, b)
		case b.Epoch > known.Epoch:
			bounced = append(bounced, b)
		}
	}

	for _, id := range cc.LiveOrShuttingDown() {
		if !isRegistered[id] {
			dead = append(dead, id)
		}
	}
	return added, bounced, dead
}

// brokerEpochsText formats the brokers' IDs and epochs for the log, as in "1 -> 25, 2 -> 31".
func brokerEpochsText(brokers []model.Broker) string {
	pairs := make([]string, len(brokers))
	for i, b := range brokers {
		pairs[i] = fmt.Sprintf("%d -> %d", b.ID, b.Epoch)
	}
	return strings.Join(pairs, ", ")
}

// updateBrokerChannels opens channels to the added brokers, reopens those to the bounced brokers,
// and closes those to the dead brokers.
func (kc *controller) updateBrokerChannels(added, bounced []model.Broker, dead []int32) error {
	for _, b := range added {
		if err := kc.channels.addBroker(b); err != nil {
			return err
		}
	}

	for _, b := range bounced {
		kc.channels.removeBroker(b.ID)
	}
	for _, b := range bounced {
		if err := kc.channels.addBroker(b); err != nil {
			return err
		}
	}

	for _, id := range dead {
		kc.channels.removeBroker(id)
	}
	return nil
}

// handleNewBrokers adds brokers to the in-memory state and brings their replicas online.
func (kc *controller) handleNewBrokers(brokers []model.Broker) error {
	for _, b := range kc.partitionOnFeatureCompatibility(brokers) {
		kc.ctx.PutBroker(b)
	}
	if err := kc.onBrokerStartup(model.BrokerIDs(brokers)); err != nil {
		return err
	}

	// If this controller is not a broker, old brokers may still look for it in /brokers/ids.
	return kc.registerBrokerless()
}

// handleDeadBrokers removes brokers from the in-memory state and takes their replicas offline.
func (kc *controller) handleDeadBrokers(ids []int32) error {
	for _, id := range ids {
		kc.ctx.RemoveBroker(id)
	}
	return kc.onBrokerFailure(ids)
}

// onBrokerStartup tells new brokers about the cluster, and resumes the work that was waiting for them.
// Kafka: KafkaController.onBrokerStartup.
func (kc *controller) onBrokerStartup(started []int32) error {
	kc.logf(controllerLogger, model.Info, "new broker startup callback for [%s]", model.JoinIDs(started))
	for _, id := range started {
		kc.ctx.ClearOfflineDirs(id)
	}

	// The other brokers need only the new list of brokers. The new ones need all partitions too.
	others := model.Without(kc.ctx.LiveOrShuttingDown(), started)
	if err := kc.sendUpdateMetadataRequest(others, nil); err != nil {
		return err
	}
	if err := kc.sendUpdateMetadataRequest(started, kc.ctx.partitionsWithLeaders()); err != nil {
		return err
	}

	// Bring their replicas online, which may give offline partitions a leader again.
	replicas := kc.ctx.replicasOnBrokers(started)
	if err := kc.replicas.handleStateChanges(replicas, model.OnlineReplica, "its broker started"); err != nil {
		return err
	}
	if _, err := kc.partitions.triggerOnlinePartitionStateChange("a broker started"); err != nil {
		return err
	}

	// Resume the reassignments and deletions that involve these brokers.
	targetsStartedBroker := func(_ model.TopicPartition, a model.ReplicaAssignment) bool {
		return slices.ContainsFunc(a.Target(), func(id int32) bool { return slices.Contains(started, id) })
	}
	if err := kc.maybeResumeReassignments(targetsStartedBroker); err != nil {
		return err
	}
	if toDelete := kc.deletion.replicasOfQueuedTopics(replicas); len(toDelete) > 0 {
		kc.logf(controllerLogger, model.Info,
			"some replicas %v for topics scheduled for deletion are on the newly restarted brokers: signaling restart of topic deletion", toDelete)
		err := kc.deletion.resumeDeletionForTopics(topicsOf(toDelete), "a broker with its replicas started")
		if err != nil {
			return err
		}
	}

	return kc.registerBrokerModificationsHandler(started)
}

// registerBrokerModificationsHandler watches the brokers' znodes, because their endpoints can change.
// Kafka: KafkaController.registerBrokerModificationsHandler.
func (kc *controller) registerBrokerModificationsHandler(ids []int32) error {
	for _, id := range ids {
		// Registering a handler doesn't set the watch. The read that follows does.
		path := znode.BrokerIDPath(id)
		kc.zk.registerZNodeChangeHandler(path)
		if _, err := kc.zk.pathExists(path); err != nil {
			return err
		}
	}
	return nil
}

// onBrokerFailure takes the replicas of dead brokers offline.
// Kafka: KafkaController.onBrokerFailure.
func (kc *controller) onBrokerFailure(dead []int32) error {
	kc.logf(controllerLogger, model.Info, "broker failure callback for [%s]", model.JoinIDs(dead))
	for _, id := range dead {
		kc.ctx.ClearOfflineDirs(id)
		kc.ctx.SetShuttingDown(id, false)
	}

	if err := kc.onReplicasBecomeOffline(kc.ctx.replicasOnBrokers(dead), "its broker is gone"); err != nil {
		return err
	}

	for _, id := range dead {
		kc.zk.unregisterZNodeChangeHandler(znode.BrokerIDPath(id))
	}
	return nil
}

// onReplicasBecomeOffline runs when brokers or log directories have failed. It elects new leaders
// first, and then takes the replicas offline. The reason is shown with the transitions.
// Kafka: KafkaController.onReplicasBecomeOffline.
func (kc *controller) onReplicasBecomeOffline(replicas []model.Replica, reason string) error {
	var beingDeleted, notBeingDeleted []model.Replica
	for _, r := range replicas {
		if kc.deletion.isTopicQueuedUpForDeletion(r.Topic) {
			beingDeleted = append(beingDeleted, r)
		} else {
			notBeingDeleted = append(notBeingDeleted, r)
		}
	}

	// Hold an election for every partition in the cluster whose leader is offline, not just for those
	// of the given replicas. Electing a new leader also removes the dead one from the ISR.
	leaderless := kc.ctx.partitionsWithOfflineLeader()
	_, err := kc.partitions.handleStateChanges(leaderless, model.OfflinePartition, noElection, "its leader is offline")
	if err != nil {
		return err
	}
	elections, err := kc.partitions.triggerOnlinePartitionStateChange("replicas went offline")
	if err != nil {
		return err
	}

	if err := kc.replicas.handleStateChanges(notBeingDeleted, model.OfflineReplica, reason); err != nil {
		return err
	}
	if len(beingDeleted) > 0 {
		if err := kc.deletion.failReplicaDeletion(beingDeleted, reason); err != nil {
			return err
		}
	}

	// Elections and replica transitions send metadata themselves. If there were none, the brokers
	// still need the new list of live brokers.
	if len(notBeingDeleted) == 0 && !elections.anyElected() {
		return kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil)
	}
	return nil
}

// processBrokerModification runs when a broker has rewritten its znode. If its endpoints or features
// have changed, all brokers get the new registration.
// Kafka: KafkaController.processBrokerModification.
func (kc *controller) processBrokerModification(id int32) error {
	path := znode.BrokerIDPath(id)
	data, _, exists, err := kc.zk.get("get_broker", path)
	if err != nil || !exists {
		return err
	}
	registration, err := znode.DecodeBroker(path, data)
	if err != nil {
		return err
	}

	known := kc.ctx.Broker(id)
	if known == nil {
		return nil
	}
	if slices.Equal(registration.Endpoints, known.Endpoints) && maps.Equal(registration.Features, known.Features) {
		return nil
	}

	kc.logf(controllerLogger, model.Info, "updated broker metadata: broker %d", id)
	updated := registration.Broker
	updated.ID = id
	updated.Epoch = known.Epoch
	kc.ctx.PutBroker(updated)
	return kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil)
}

// processControlledShutdown handles a ControlledShutdown request. Any error goes into the response,
// even if the controller has moved, so the event itself never fails.
// Kafka: KafkaController.processControlledShutdown.
func (kc *controller) processControlledShutdown(ev *model.ControlledShutdownEvent) error {
	stillLed, err := kc.doControlledShutdown(ev.Request.BrokerID, ev.Request.BrokerEpoch)
	if err != nil {
		kc.logf(controllerLogger, model.Error, "controlled shutdown of broker %d: %v", ev.Request.BrokerID, err)
	}
	kc.clients.reply(ev.RequestID, &model.ControlledShutdownResponse{Error: kafkaErrorOf(err), Remaining: stillLed})
	return nil
}

// doControlledShutdown moves leadership away from a broker and stops its follower replicas. It
// returns the partitions that the broker still leads.
// Kafka: KafkaController.doControlledShutdown.
func (kc *controller) doControlledShutdown(id int32, epoch int64) ([]model.TopicPartition, error) {
	if !kc.isActive() {
		return nil, ErrControllerMoved
	}
	if err := kc.ctx.checkShutdownRequest(id, epoch); err != nil {
		return nil, err
	}
	kc.logf(controllerLogger, model.Info, "shutting down broker %d", id)
	kc.ctx.SetShuttingDown(id, true)

	var led, followed []model.TopicPartition
	for _, r := range kc.ctx.replicasOnBrokers([]int32{id}) {
		p := kc.ctx.Partition(r.TopicPartition)
		hasOtherReplicas := len(p.Assignment.Replicas) > 1
		if !hasOtherReplicas || p.Leadership == nil || kc.deletion.isTopicQueuedUpForDeletion(r.Topic) {
			continue
		}
		if p.Leadership.Leader == id {
			led = append(led, r.TopicPartition)
		} else {
			followed = append(followed, r.TopicPartition)
		}
	}

	// Elect other leaders where the broker leads.
	_, err := kc.partitions.handleStateChanges(
		led, model.OnlinePartition, model.ControlledShutdownStrategy, "its leader shuts down")
	if err != nil {
		return nil, err
	}

	// Where it follows, make it stop fetching, and then take it out of the ISR.
	err = kc.withOwnBatch(func() {
		for _, tp := range followed {
			kc.batch.addStopReplicaRequestForBrokers(id, tp, keepLog)
		}
	})
	if err != nil {
		return nil, err
	}
	followers := make([]model.Replica, len(followed))
	for i, tp := range followed {
		followers[i] = model.Replica{TopicPartition: tp, Broker: id}
	}
	if err := kc.replicas.handleStateChanges(followers, model.OfflineReplica, "its broker shuts down"); err != nil {
		return nil, err
	}

	return kc.ctx.partitionLeadersOnBroker(id), nil
}

// checkShutdownRequest returns an error if a ControlledShutdown request comes from an unknown broker,
// or from an earlier run of a known one.
func (cc *controllerContext) checkShutdownRequest(id int32, epoch int64) error {
	const unknownEpoch = -1 // versions 0 and 1 of the request have no broker epoch
	hasEpoch := epoch != unknownEpoch

	known := cc.Broker(id)
	switch {
	case known == nil && hasEpoch:
		// Kafka looks up the epoch before it checks that the broker exists.
		return &missingValue{fmt.Sprintf("the epoch of broker %d", id)}
	case known == nil:
		return kafkaFailuref(model.ErrBrokerNotAvailable, "broker %d doesn't exist", id)
	case hasEpoch && epoch < known.Epoch:
		return kafkaFailuref(model.ErrStaleBrokerEpoch,
			"received stale broker epoch %d, the registered one is %d", epoch, known.Epoch)
	}
	return nil
}

// processLogDirEventNotification runs when brokers report failed log directories in
// /log_dir_event_notification. The notifications are deleted even if handling them fails.
// Kafka: KafkaController.processLogDirEventNotification.
func (kc *controller) processLogDirEventNotification() error {
	notifications, err := kc.zk.listNotifications(znode.LogDirEventNotificationPath)
	if err != nil {
		return err
	}

	handleErr := kc.onBrokerLogDirFailure(notifications)
	if err := kc.zk.deleteNotifications(znode.LogDirEventNotificationPath, notifications); err != nil {
		return err
	}
	return handleErr
}

// onBrokerLogDirFailure finds out which replicas have failed, because a notification names only the
// broker. Moving all of the broker's replicas to OnlineReplica sends it a LeaderAndIsr request, and
// its response names the failed ones (see processLeaderAndIsrResponseReceived).
// Kafka: KafkaController.onBrokerLogDirFailure.
func (kc *controller) onBrokerLogDirFailure(notifications []string) error {
	brokers, err := kc.zk.getBrokerIdsFromLogDirEvents(notifications)
	if err != nil {
		return err
	}
	slices.Sort(brokers)
	brokers = slices.Compact(brokers)

	kc.logf(controllerLogger, model.Info, "handling log directory failure for brokers [%s]", model.JoinIDs(brokers))
	replicas := kc.ctx.replicasOnBrokers(brokers)
	return kc.replicas.handleStateChanges(replicas, model.OnlineReplica, "a log directory of its broker failed: probe")
}

// processLeaderAndIsrResponseReceived learns from a broker's response which of its replicas are on
// failed log directories, and takes the newly failed ones offline. KAFKA_STORAGE_ERROR means that a
// replica's directory has failed, and NONE that it works. Other partition errors are ignored.
// Kafka: KafkaController.processLeaderAndIsrResponseReceived.
func (kc *controller) processLeaderAndIsrResponseReceived(ev *model.LeaderAndIsrResponseReceived) error {
	if ev.Response.Error != model.ErrNone {
		kc.logf(stateChangeLogger, model.Error,
			"received error %s in LeaderAndIsr response from broker %d", ev.Response.Error, ev.Broker)
		return nil
	}

	var newlyFailed []model.Replica
	for _, p := range ev.Response.Partitions {
		r := model.Replica{TopicPartition: p.TopicPartition, Broker: ev.Broker}
		switch p.Error {
		case model.ErrKafkaStorageError:
			if !kc.ctx.OnOfflineDir(r.Broker, r.TopicPartition) {
				newlyFailed = append(newlyFailed, r)
			}
			kc.ctx.SetOfflineDir(r, true)
		case model.ErrNone:
			kc.ctx.SetOfflineDir(r, false)
		}
	}
	if len(newlyFailed) == 0 {
		return nil
	}

	slices.SortFunc(newlyFailed, model.Replica.Compare)
	kc.logf(stateChangeLogger, model.Info, "mark replicas %v on broker %d as offline", newlyFailed, ev.Broker)
	return kc.onReplicasBecomeOffline(newlyFailed, "its log directory failed")
}
