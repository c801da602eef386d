package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// partitionOnFeatureCompatibility leaves out brokers that don't support a finalized feature.
// Kafka: KafkaController.partitionOnFeatureCompatibility.
func (kc *controller) partitionOnFeatureCompatibility(brokers []model.Broker) []model.Broker {
	return slices.DeleteFunc(slices.Clone(brokers), func(b model.Broker) bool {
		bad := incompatibleFeatures(b.Features, kc.finalized)
		if bad != "" {
			kc.logf(controllerLogger, model.Warn, "ignoring registration of new broker %d due to incompatibility with finalized feature %s", b.ID, bad)
		}
		return bad != ""
	})
}

// processBrokerChange compares the registered brokers with the known ones.
// Kafka: KafkaController.processBrokerChange.
func (kc *controller) processBrokerChange() error {
	current, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil {
		return err
	}
	if !kc.settleProtocol(current) {
		return nil
	}
	var fresh, bounced []model.Broker
	var dead []int32
	here := map[int32]bool{}
	for _, b := range current {
		here[b.ID] = true
		switch known := kc.ctx.Broker(b.ID); {
		case known == nil:
			fresh = append(fresh, b)
		case b.Epoch > known.Epoch:
			bounced = append(bounced, b)
		}
	}
	for _, id := range kc.ctx.LiveOrShuttingDown() {
		if !here[id] {
			dead = append(dead, id)
		}
	}
	kc.logf(controllerLogger, model.Info, "newly added brokers: [%s], deleted brokers: [%s], bounced brokers: [%s], all live brokers: [%s]",
		model.JoinIDs(model.BrokerIDs(fresh)), model.JoinIDs(dead), model.JoinIDs(model.BrokerIDs(bounced)), model.JoinIDs(model.BrokerIDs(current)))
	if err := kc.relink(fresh, bounced, dead); err != nil {
		return err
	}
	if len(fresh) > 0 {
		if err := kc.handleNewBrokers(fresh); err != nil {
			return err
		}
	}
	if len(bounced) > 0 {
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
	if len(fresh)+len(bounced)+len(dead) > 0 {
		kc.logf(controllerLogger, model.Info, "updated broker epochs cache: %s", brokerEpochs(kc.ctx.Brokers()))
	}
	return nil
}

func brokerEpochs(bs []model.Broker) string {
	var b strings.Builder
	for i := range bs {
		fmt.Fprintf(&b, "%d -> %d, ", bs[i].ID, bs[i].Epoch)
	}
	return strings.TrimSuffix(b.String(), ", ")
}

// relink opens and closes the channels: for new, then for bounced, then for dead brokers.
func (kc *controller) relink(fresh, bounced []model.Broker, dead []int32) error {
	for _, b := range fresh {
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

func (kc *controller) handleNewBrokers(bs []model.Broker) error {
	for _, b := range kc.partitionOnFeatureCompatibility(bs) {
		kc.ctx.PutBroker(b)
	}
	if err := kc.onBrokerStartup(model.BrokerIDs(bs)); err != nil {
		return err
	}
	return kc.registerOutsider()
}

func (kc *controller) handleDeadBrokers(ids []int32) error {
	for _, id := range ids {
		kc.ctx.RemoveBroker(id)
	}
	return kc.onBrokerFailure(ids)
}

// onBrokerStartup tells new brokers about the cluster, and continues what was waiting for
// them.
// Kafka: KafkaController.onBrokerStartup.
func (kc *controller) onBrokerStartup(brokers []int32) error {
	kc.logf(controllerLogger, model.Info, "new broker startup callback for [%s]", model.JoinIDs(brokers))
	for _, id := range brokers {
		kc.ctx.ClearOfflineDirs(id)
	}
	if err := kc.sendUpdateMetadataRequest(model.Without(kc.ctx.LiveOrShuttingDown(), brokers), nil); err != nil {
		return err
	}
	if err := kc.sendUpdateMetadataRequest(brokers, kc.ctx.partitionsWithLeaders()); err != nil {
		return err
	}
	rs := kc.ctx.replicasOnBrokers(brokers)
	if err := kc.replicas.handleStateChanges(rs, model.OnlineReplica, "its broker started"); err != nil {
		return err
	}
	if _, err := kc.partitions.triggerOnlinePartitionStateChange("a broker started"); err != nil {
		return err
	}
	err := kc.maybeResumeReassignments(func(_ model.TopicPartition, a model.ReplicaAssignment) bool {
		return slices.ContainsFunc(a.Target(), func(b int32) bool { return slices.Contains(brokers, b) })
	})
	if err != nil {
		return err
	}
	if waiting := kc.deletion.ofQueuedTopics(rs); len(waiting) > 0 {
		kc.logf(controllerLogger, model.Info, "some replicas %v for topics scheduled for deletion are on the newly restarted brokers: signaling restart of topic deletion", waiting)
		if err := kc.deletion.resumeDeletionForTopics(topicsOf(waiting), "a broker with its replicas started"); err != nil {
			return err
		}
	}
	return kc.registerBrokerModificationsHandler(brokers)
}

// registerBrokerModificationsHandler watches the registrations of brokers, whose endpoints can change.
// Kafka: KafkaController.registerBrokerModificationsHandler.
func (kc *controller) registerBrokerModificationsHandler(ids []int32) error {
	for _, id := range ids {
		path := model.BrokerIDPath(id)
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
	}
	for _, id := range dead {
		kc.ctx.SetShuttingDown(id, false)
	}
	if err := kc.onReplicasBecomeOffline(kc.ctx.replicasOnBrokers(dead), "its broker is gone"); err != nil {
		return err
	}
	for _, id := range dead {
		kc.zk.unregisterZNodeChangeHandler(model.BrokerIDPath(id))
	}
	return nil
}

// onReplicasBecomeOffline runs when brokers or log directories have failed. First, every
// partition in the cluster whose leader is offline gets an election, which removes the
// dead leader from the ISR. The replicas follow after that.
// Kafka: KafkaController.onReplicasBecomeOffline.
func (kc *controller) onReplicasBecomeOffline(rs []model.Replica, reason string) error {
	var replicasForDeletion, others []model.Replica
	for _, r := range rs {
		if kc.deletion.isTopicQueuedUpForDeletion(r.Topic) {
			replicasForDeletion = append(replicasForDeletion, r)
		} else {
			others = append(others, r)
		}
	}
	if _, err := kc.partitions.handleStateChanges(kc.ctx.partitionsWithOfflineLeader(), model.OfflinePartition, noElection, "its leader is offline"); err != nil {
		return err
	}
	results, err := kc.partitions.triggerOnlinePartitionStateChange("replicas went offline")
	if err != nil {
		return err
	}
	if err := kc.replicas.handleStateChanges(others, model.OfflineReplica, reason); err != nil {
		return err
	}
	if len(replicasForDeletion) > 0 {
		if err := kc.deletion.failReplicaDeletion(replicasForDeletion, reason); err != nil {
			return err
		}
	}
	if len(others) == 0 && !results.anyElected() {
		return kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil)
	}
	return nil
}

// processBrokerModification runs when a broker has rewritten its znode.
// Kafka: KafkaController.processBrokerModification.
func (kc *controller) processBrokerModification(id int32) error {
	path := model.BrokerIDPath(id)
	data, _, present, err := kc.zk.get("get_broker", path)
	if err != nil || !present {
		return err
	}
	reg, err := model.DecodeBroker(path, data)
	if err != nil {
		return err
	}
	known := kc.ctx.Broker(id)
	if known == nil || (slices.Equal(reg.Endpoints, known.Endpoints) && maps.Equal(reg.Features, known.Features)) {
		return nil
	}
	kc.logf(controllerLogger, model.Info, "updated broker metadata: broker %d", id)
	b := reg.Broker
	b.ID = id
	b.Epoch = known.Epoch
	kc.ctx.PutBroker(b)
	return kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), nil)
}

// processControlledShutdown answers the broker even if it fails, also when the controller
// has moved. The event itself never fails.
// Kafka: KafkaController.processControlledShutdown.
func (kc *controller) processControlledShutdown(ev *model.ControlledShutdownEvent) error {
	remaining, err := kc.doControlledShutdown(ev.Request.BrokerID, ev.Request.BrokerEpoch)
	if err != nil {
		kc.logf(controllerLogger, model.Error, "controlled shutdown of broker %d: %v", ev.Request.BrokerID, err)
	}
	kc.clients.reply(ev.RequestID, &model.ControlledShutdownResponse{Error: kafkaErrorOf(err), Remaining: remaining})
	return nil
}

// doControlledShutdown moves leaders away from a broker and stops its followers. It
// returns the partitions that the broker still leads.
// Kafka: KafkaController.doControlledShutdown.
func (kc *controller) doControlledShutdown(id int32, epoch int64) ([]model.TopicPartition, error) {
	if !kc.isActive() {
		return nil, ErrControllerMoved
	}
	known := kc.ctx.Broker(id)
	switch {
	case epoch != -1 && known == nil:
		return nil, &missingValue{fmt.Sprintf("the epoch of broker %d", id)}
	case epoch != -1 && epoch < known.Epoch:
		return nil, &kafkaFailure{model.ErrStaleBrokerEpoch, fmt.Sprintf("received stale broker epoch %d, the registered one is %d", epoch, known.Epoch)}
	case known == nil:
		return nil, &kafkaFailure{model.ErrBrokerNotAvailable, fmt.Sprintf("broker %d doesn't exist", id)}
	}
	kc.logf(controllerLogger, model.Info, "shutting down broker %d", id)
	kc.ctx.SetShuttingDown(id, true)
	var led, followed []model.TopicPartition
	for _, r := range kc.ctx.replicasOnBrokers([]int32{id}) {
		p := kc.ctx.Partition(r.TopicPartition)
		switch {
		case len(p.Assignment.Replicas) < 2 || p.Leadership == nil || kc.deletion.isTopicQueuedUpForDeletion(r.Topic):
		case p.Leadership.Leader == id:
			led = append(led, r.TopicPartition)
		default:
			followed = append(followed, r.TopicPartition)
		}
	}
	if _, err := kc.partitions.handleStateChanges(led, model.OnlinePartition, model.ControlledShutdownStrategy, "its leader shuts down"); err != nil {
		return nil, err
	}
	err := kc.withOwnBatch(func() {
		for _, tp := range followed {
			kc.batch.addStopReplicaRequestForBrokers(id, tp, keepLog)
		}
	})
	if err != nil {
		return nil, err
	}
	rs := make([]model.Replica, len(followed))
	for i, tp := range followed {
		rs[i] = model.Replica{TopicPartition: tp, Broker: id}
	}
	if err := kc.replicas.handleStateChanges(rs, model.OfflineReplica, "its broker shuts down"); err != nil {
		return nil, err
	}
	return kc.ctx.partitionLeadersOnBroker(id), nil
}

// processLogDirEventNotification runs when brokers report failed log directories. It
// sends them a LeaderAndIsr request to find out which replicas are affected. The
// notifications are deleted even if this fails.
// Kafka: KafkaController.processLogDirEventNotification.
func (kc *controller) processLogDirEventNotification() error {
	names, err := kc.zk.notifications(model.LogDirEventNotificationPath)
	if err != nil {
		return err
	}
	err = kc.onBrokerLogDirFailure(names)
	if dropErr := kc.zk.deleteNotifications(model.LogDirEventNotificationPath, names); dropErr != nil {
		return dropErr
	}
	return err
}

// onBrokerLogDirFailure sends LeaderAndIsr to the brokers in the notifications. Their responses name the failed replicas.
// Kafka: KafkaController.onBrokerLogDirFailure.
func (kc *controller) onBrokerLogDirFailure(names []string) error {
	brokers, err := kc.zk.getBrokerIdsFromLogDirEvents(names)
	if err != nil {
		return err
	}
	slices.Sort(brokers)
	brokers = slices.Compact(brokers)
	kc.logf(controllerLogger, model.Info, "handling log directory failure for brokers [%s]", model.JoinIDs(brokers))
	return kc.replicas.handleStateChanges(kc.ctx.replicasOnBrokers(brokers), model.OnlineReplica, "a log directory of its broker failed: probe")
}

// processLeaderAndIsrResponseReceived learns which log directories work. For a partition, only
// the errors KAFKA_STORAGE_ERROR and NONE tell; the others are ignored.
// Kafka: KafkaController.processLeaderAndIsrResponseReceived.
func (kc *controller) processLeaderAndIsrResponseReceived(ev *model.LeaderAndIsrResponseReceived) error {
	if ev.Response.Error != model.ErrNone {
		kc.logf(stateChangeLogger, model.Error, "received error %s in LeaderAndIsr response from broker %d", ev.Response.Error, ev.Broker)
		return nil
	}
	var offline []model.Replica
	for _, p := range ev.Response.Partitions {
		r := model.Replica{TopicPartition: p.TopicPartition, Broker: ev.Broker}
		switch p.Error {
		case model.ErrKafkaStorageError:
			if !kc.ctx.OnOfflineDir(r.Broker, r.TopicPartition) {
				offline = append(offline, r)
			}
			kc.ctx.SetOfflineDir(r, true)
		case model.ErrNone:
			kc.ctx.SetOfflineDir(r, false)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	slices.SortFunc(offline, model.Replica.Compare)
	kc.logf(stateChangeLogger, model.Info, "mark replicas %v on broker %d as offline", offline, ev.Broker)
	return kc.onReplicasBecomeOffline(offline, "its log directory failed")
}
