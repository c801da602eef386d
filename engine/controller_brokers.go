package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// compatible leaves out brokers that don't support a finalized feature.
// Kafka: KafkaController.partitionOnFeatureCompatibility.
func (e *Engine) compatible(brokers []model.Broker) []model.Broker {
	return slices.DeleteFunc(slices.Clone(brokers), func(b model.Broker) bool {
		bad := unsupported(b.Features, e.finalized)
		if bad != "" {
			e.logf(controllerLogger, model.Warn, "ignoring registration of new broker %d due to incompatibility with finalized feature %s", b.ID, bad)
		}
		return bad != ""
	})
}

// processBrokerChange compares the registered brokers with the known ones.
// Kafka: KafkaController.processBrokerChange.
func (e *Engine) processBrokerChange() error {
	current, err := e.zk.getBrokers()
	if err != nil {
		return err
	}
	if !e.settleProtocol(current) {
		return nil
	}
	var fresh, bounced []model.Broker
	var dead []int32
	here := map[int32]bool{}
	for _, b := range current {
		here[b.ID] = true
		switch known := e.ctx.Broker(b.ID); {
		case known == nil:
			fresh = append(fresh, b)
		case b.Epoch > known.Epoch:
			bounced = append(bounced, b)
		}
	}
	for _, id := range e.ctx.LiveOrShuttingDown() {
		if !here[id] {
			dead = append(dead, id)
		}
	}
	e.logf(controllerLogger, model.Info, "newly added brokers: [%s], deleted brokers: [%s], bounced brokers: [%s], all live brokers: [%s]",
		model.JoinIDs(model.BrokerIDs(fresh)), model.JoinIDs(dead), model.JoinIDs(model.BrokerIDs(bounced)), model.JoinIDs(model.BrokerIDs(current)))
	if err := e.relink(fresh, bounced, dead); err != nil {
		return err
	}
	if len(fresh) > 0 {
		if err := e.welcome(fresh); err != nil {
			return err
		}
	}
	if len(bounced) > 0 {
		if err := e.dismiss(model.BrokerIDs(bounced)); err != nil {
			return err
		}
		if err := e.welcome(bounced); err != nil {
			return err
		}
	}
	if len(dead) > 0 {
		if err := e.dismiss(dead); err != nil {
			return err
		}
	}
	if len(fresh)+len(bounced)+len(dead) > 0 {
		e.logf(controllerLogger, model.Info, "updated broker epochs cache: %s", brokerEpochs(e.ctx.Brokers()))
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
func (e *Engine) relink(fresh, bounced []model.Broker, dead []int32) error {
	for _, b := range fresh {
		if err := e.channels.linkUp(b); err != nil {
			return err
		}
	}
	for _, b := range bounced {
		e.channels.linkDown(b.ID)
	}
	for _, b := range bounced {
		if err := e.channels.linkUp(b); err != nil {
			return err
		}
	}
	for _, id := range dead {
		e.channels.linkDown(id)
	}
	return nil
}

func (e *Engine) welcome(bs []model.Broker) error {
	for _, b := range e.compatible(bs) {
		e.ctx.PutBroker(b)
	}
	if err := e.onBrokerStartup(model.BrokerIDs(bs)); err != nil {
		return err
	}
	return e.registerOutsider()
}

func (e *Engine) dismiss(ids []int32) error {
	for _, id := range ids {
		e.ctx.RemoveBroker(id)
	}
	return e.onBrokerFailure(ids)
}

// onBrokerStartup tells new brokers about the cluster, and continues what was waiting for
// them.
// Kafka: KafkaController.onBrokerStartup.
func (e *Engine) onBrokerStartup(brokers []int32) error {
	e.logf(controllerLogger, model.Info, "new broker startup callback for [%s]", model.JoinIDs(brokers))
	for _, id := range brokers {
		e.ctx.ClearOfflineDirs(id)
	}
	if err := e.sendUpdateMetadata(model.Without(e.ctx.LiveOrShuttingDown(), brokers), nil); err != nil {
		return err
	}
	if err := e.sendUpdateMetadata(brokers, e.ctx.partitionsWithLeaders()); err != nil {
		return err
	}
	rs := e.ctx.replicasOn(brokers)
	if err := e.replicas.changeReplicas(rs, model.OnlineReplica, "its broker started"); err != nil {
		return err
	}
	if _, err := e.partitions.triggerOnlinePartitionStateChange("a broker started"); err != nil {
		return err
	}
	err := e.resumeReassignments(func(_ model.TopicPartition, a model.ReplicaAssignment) bool {
		return slices.ContainsFunc(a.Target(), func(b int32) bool { return slices.Contains(brokers, b) })
	})
	if err != nil {
		return err
	}
	if waiting := e.deletion.keepQueued(rs); len(waiting) > 0 {
		e.logf(controllerLogger, model.Info, "some replicas %v for topics scheduled for deletion are on the newly restarted brokers: signaling restart of topic deletion", waiting)
		if err := e.deletion.resumeDeletionForTopics(topicsOf(waiting), "a broker with its replicas started"); err != nil {
			return err
		}
	}
	return e.listenBrokers(brokers)
}

func (e *Engine) listenBrokers(ids []int32) error {
	for _, id := range ids {
		path := model.BrokerIDPath(id)
		e.zk.listenNode(path)
		if _, err := e.zk.exists(path); err != nil {
			return err
		}
	}
	return nil
}

// onBrokerFailure takes the replicas of dead brokers offline.
// Kafka: KafkaController.onBrokerFailure.
func (e *Engine) onBrokerFailure(dead []int32) error {
	e.logf(controllerLogger, model.Info, "broker failure callback for [%s]", model.JoinIDs(dead))
	for _, id := range dead {
		e.ctx.ClearOfflineDirs(id)
	}
	for _, id := range dead {
		e.ctx.SetShuttingDown(id, false)
	}
	if err := e.onReplicasBecomeOffline(e.ctx.replicasOn(dead), "its broker is gone"); err != nil {
		return err
	}
	for _, id := range dead {
		e.zk.ignoreNode(model.BrokerIDPath(id))
	}
	return nil
}

// onReplicasBecomeOffline runs when brokers or log directories have failed. First, every
// partition in the cluster whose leader is offline gets an election, which removes the
// dead leader from the ISR. The replicas follow after that.
// Kafka: KafkaController.onReplicasBecomeOffline.
func (e *Engine) onReplicasBecomeOffline(rs []model.Replica, reason string) error {
	var doomed, others []model.Replica
	for _, r := range rs {
		if e.deletion.isQueuedForDeletion(r.Topic) {
			doomed = append(doomed, r)
		} else {
			others = append(others, r)
		}
	}
	if _, err := e.partitions.changePartitions(e.ctx.partitionsWithOfflineLeader(), model.OfflinePartition, 0, "its leader is offline"); err != nil {
		return err
	}
	results, err := e.partitions.triggerOnlinePartitionStateChange("replicas went offline")
	if err != nil {
		return err
	}
	if err := e.replicas.changeReplicas(others, model.OfflineReplica, reason); err != nil {
		return err
	}
	if len(doomed) > 0 {
		if err := e.deletion.failReplicaDeletion(doomed, reason); err != nil {
			return err
		}
	}
	if len(others) == 0 && !results.anyElected() {
		return e.sendUpdateMetadata(e.ctx.LiveOrShuttingDown(), nil)
	}
	return nil
}

// processBrokerModification runs when a broker has rewritten its znode.
// Kafka: KafkaController.processBrokerModification.
func (e *Engine) processBrokerModification(id int32) error {
	path := model.BrokerIDPath(id)
	data, _, present, err := e.zk.get("get_broker", path)
	if err != nil || !present {
		return err
	}
	reg, err := model.DecodeBroker(path, data)
	if err != nil {
		return err
	}
	known := e.ctx.Broker(id)
	if known == nil || (slices.Equal(reg.Endpoints, known.Endpoints) && maps.Equal(reg.Features, known.Features)) {
		return nil
	}
	e.logf(controllerLogger, model.Info, "updated broker metadata: broker %d", id)
	b := reg.Broker
	b.ID, b.Epoch = id, known.Epoch
	e.ctx.PutBroker(b)
	return e.sendUpdateMetadata(e.ctx.LiveOrShuttingDown(), nil)
}

// processControlledShutdown answers the broker even if it fails, also when the controller
// has moved. The event itself never fails.
// Kafka: KafkaController.processControlledShutdown.
func (e *Engine) processControlledShutdown(ev *model.ControlledShutdownEvent) error {
	remaining, err := e.doControlledShutdown(ev.Request.BrokerID, ev.Request.BrokerEpoch)
	if err != nil {
		e.logf(controllerLogger, model.Error, "controlled shutdown of broker %d: %v", ev.Request.BrokerID, err)
	}
	e.clients.reply(ev.RequestID, &model.ControlledShutdownResponse{Error: kafkaErrorOf(err), Remaining: remaining})
	return nil
}

// doControlledShutdown moves leaders away from a broker and stops its followers. It
// returns the partitions that the broker still leads.
// Kafka: KafkaController.doControlledShutdown.
func (e *Engine) doControlledShutdown(id int32, epoch int64) ([]model.TopicPartition, error) {
	if !e.IsActive() {
		return nil, ErrControllerMoved
	}
	known := e.ctx.Broker(id)
	switch {
	case epoch != -1 && known == nil:
		return nil, &missingValue{fmt.Sprintf("the epoch of broker %d", id)}
	case epoch != -1 && epoch < known.Epoch:
		return nil, &kafkaFailure{model.ErrStaleBrokerEpoch, fmt.Sprintf("received stale broker epoch %d, the registered one is %d", epoch, known.Epoch)}
	case known == nil:
		return nil, &kafkaFailure{model.ErrBrokerNotAvailable, fmt.Sprintf("broker %d doesn't exist", id)}
	}
	e.logf(controllerLogger, model.Info, "shutting down broker %d", id)
	e.ctx.SetShuttingDown(id, true)
	var led, followed []model.TopicPartition
	for _, r := range e.ctx.replicasOn([]int32{id}) {
		p := e.ctx.Partition(r.TopicPartition)
		switch {
		case len(p.Assignment.Replicas) < 2 || p.Leadership == nil || e.deletion.isQueuedForDeletion(r.Topic):
		case p.Leadership.Leader == id:
			led = append(led, r.TopicPartition)
		default:
			followed = append(followed, r.TopicPartition)
		}
	}
	if _, err := e.partitions.changePartitions(led, model.OnlinePartition, model.ControlledShutdownStrategy, "its leader shuts down"); err != nil {
		return nil, err
	}
	err := e.withOwnBatch(func() {
		for _, tp := range followed {
			e.own.addStopReplica(id, tp, false)
		}
	})
	if err != nil {
		return nil, err
	}
	rs := make([]model.Replica, len(followed))
	for i, tp := range followed {
		rs[i] = model.Replica{TopicPartition: tp, Broker: id}
	}
	if err := e.replicas.changeReplicas(rs, model.OfflineReplica, "its broker shuts down"); err != nil {
		return nil, err
	}
	return e.ctx.partitionsLedBy(id), nil
}

// processLogDirEventNotification runs when brokers report failed log directories. It
// sends them a LeaderAndIsr request to find out which replicas are affected. The
// notifications are deleted even if this fails.
// Kafka: KafkaController.processLogDirEventNotification.
func (e *Engine) processLogDirEventNotification() error {
	names, err := e.zk.notifications(model.LogDirEventNotificationPath)
	if err != nil {
		return err
	}
	err = e.probeLogDirs(names)
	if dropErr := e.zk.deleteNotifications(model.LogDirEventNotificationPath, names); dropErr != nil {
		return dropErr
	}
	return err
}

func (e *Engine) probeLogDirs(names []string) error {
	brokers, err := e.zk.readLogDirEvents(names)
	if err != nil {
		return err
	}
	slices.Sort(brokers)
	brokers = slices.Compact(brokers)
	e.logf(controllerLogger, model.Info, "handling log directory failure for brokers [%s]", model.JoinIDs(brokers))
	return e.replicas.changeReplicas(e.ctx.replicasOn(brokers), model.OnlineReplica, "a log directory of its broker failed: probe")
}

// processLeaderAndIsrResponse learns which log directories work. For a partition, only
// the errors KAFKA_STORAGE_ERROR and NONE tell; the others are ignored.
// Kafka: KafkaController.processLeaderAndIsrResponseReceived.
func (e *Engine) processLeaderAndIsrResponse(ev *model.LeaderAndIsrResponseReceived) error {
	if ev.Response.Error != model.ErrNone {
		e.logf(stateChangeLogger, model.Error, "received error %s in LeaderAndIsr response from broker %d", ev.Response.Error, ev.Broker)
		return nil
	}
	var offline []model.Replica
	for _, p := range ev.Response.Partitions {
		r := model.Replica{TopicPartition: p.TopicPartition, Broker: ev.Broker}
		switch p.Error {
		case model.ErrKafkaStorageError:
			if !e.ctx.OnOfflineDir(r.Broker, r.TopicPartition) {
				offline = append(offline, r)
			}
			e.ctx.SetOfflineDir(r, true)
		case model.ErrNone:
			e.ctx.SetOfflineDir(r, false)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	slices.SortFunc(offline, model.Replica.Compare)
	e.logf(stateChangeLogger, model.Info, "mark replicas %v on broker %d as offline", offline, ev.Broker)
	return e.onReplicasBecomeOffline(offline, "its log directory failed")
}
