package shadow

import (
	"kstate/model"
	"kstate/model/znode"
)

// When a log directory fails, its broker writes a notification to ZooKeeper. The controller then
// sends that broker a LeaderAndIsr request, and the response names the offline replicas. The tracker
// can't see that response, so it reconstructs it for the engine (its copy of the controller) from
// the replicas that the real controller takes offline.

// unknownBroker stands for the sender of a notification that was deleted before kstate read it.
const unknownBroker = -1

// A logDirFailure records the most recent notification of a log directory failure.
type logDirFailure struct {
	seenAt int64 // Unix milliseconds
	broker int32 // may be unknownBroker
}

// mayExplain reports whether the failure is recent enough to have caused the write p, and may have
// happened on the given broker.
func (f logDirFailure) mayExplain(p *pendingChange, broker int32) bool {
	recent := p.seenAt < f.seenAt+awaitMillis
	return recent && (f.broker == broker || f.broker <= unknownBroker)
}

// recordLogDirFailure records the newly queued change p if it is under /log_dir_event_notification.
func (tr *tracker) recordLogDirFailure(p *pendingChange) {
	if p.ref.Kind != znode.LogDirEventKind {
		return
	}

	path := p.Znode.Path
	broker, present, err := znode.DecodeLogDirEvent(path, p.Znode.Data)
	if present && err == nil {
		tr.lastLogDirFailure = logDirFailure{seenAt: p.seenAt, broker: broker}
		return
	}

	// The deletion of a notification counts as a failure only if it is the first sign of it.
	if tr.changes.oldestOf(path) == p && tr.tree.Find(path) == nil {
		tr.lastLogDirFailure = logDirFailure{seenAt: p.seenAt, broker: unknownBroker}
	}
}

// inferLogDirFailure checks whether a log directory failure explains the partition state change p.
// If so, it returns a simulated LeaderAndIsr response that lists the broker's offline replicas.
// Otherwise it returns nil.
func (tr *tracker) inferLogDirFailure(p *pendingChange) *model.Responded {
	change, ok := tr.stateChangeOf(p)
	view := tr.run.engine.View()
	if !ok {
		return nil
	}

	// A topic deletion also takes the replicas of live brokers offline.
	topic := p.ref.Topic
	if view.IsQueued(topic) || tr.deletionIsUnknownToEngine(topic) || tr.changes.deletesTopic(topic) {
		return nil
	}

	for _, broker := range change.before.ISR {
		if !view.IsLive(broker) || !change.takesOffline(broker) {
			continue
		}
		// The other possible cause is a controlled shutdown, but that sends no notification and
		// doesn't leave a partition without a leader.
		if tr.lastLogDirFailure.mayExplain(p, broker) || change.losesLeader(broker) {
			return tr.storageErrorResponse(broker)
		}
	}
	return nil
}

// storageErrorResponse returns a LeaderAndIsr response in which broker reports a storage error for
// each of its replicas that a queued change takes offline.
func (tr *tracker) storageErrorResponse(broker int32) *model.Responded {
	var failed []model.PartitionError
	for _, p := range tr.changes.list {
		if p.removed {
			continue
		}
		if change, ok := tr.stateChangeOf(p); ok && change.takesOffline(broker) {
			failed = append(failed, model.PartitionError{
				TopicPartition: p.ref.TopicPartition(),
				Error:          model.ErrKafkaStorageError,
			})
		}
	}

	return &model.Responded{
		Broker:   broker,
		Request:  &model.LeaderAndIsrRequest{},
		Response: model.ControlResponse{Partitions: failed},
	}
}
