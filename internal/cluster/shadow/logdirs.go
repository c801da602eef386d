package shadow

import (
	"slices"

	"kstate/model"
)

// A logDirFailure records the most recent notification of a log directory failure.
type logDirFailure struct {
	at     int64
	broker int32 // -1 if the controller has deleted it before it was read
}

// recordLogDirFailure records p if it is a change under /log_dir_event_notification, where brokers report
// failed log directories.
func (tr *tracker) recordLogDirFailure(p *pendingChange) {
	if p.ref.Kind != model.LogDirEventZnode {
		return
	}
	if id, present, err := model.DecodeLogDirEvent(p.Znode.Path, p.Znode.Data); present && err == nil {
		tr.lastLogDirFailure = logDirFailure{p.seenAt, id}
	} else if tr.changes.oldestOf(p.Znode.Path) == p && tr.tree.Find(p.Znode.Path) == nil {
		tr.lastLogDirFailure = logDirFailure{p.seenAt, -1}
	}
}

// takesOffline reports whether the state change p takes broker's replica offline.
func (tr *tracker) takesOffline(p *pendingChange, broker int32) bool {
	was, now, ok := tr.stateChange(p)
	return ok && now.LeaderEpoch > was.LeaderEpoch && slices.Contains(was.ISR, broker) &&
		(!slices.Contains(now.ISR, broker) || was.Leader == broker && now.Leader == model.NoLeader)
}

// inferLogDirFailure checks whether a log directory failure explains the partition state change p. If
// so, it returns a simulated LeaderAndIsr response that lists the broker's offline replicas.
// Otherwise it returns nil.
func (tr *tracker) inferLogDirFailure(p *pendingChange) *model.Responded {
	was, now, ok := tr.stateChange(p)
	v := tr.run.engine.View()
	if !ok || v.IsQueued(p.ref.Topic) || tr.deletionIsUnknownToEngine(p.ref.Topic) || tr.changes.deletesTopic(p.ref.Topic) {
		return nil
	}
	for _, id := range was.ISR {
		notified := p.seenAt < tr.lastLogDirFailure.at+awaitMillis && (tr.lastLogDirFailure.broker == id || tr.lastLogDirFailure.broker < 0)
		leaderless := now.Leader == model.NoLeader && was.Leader == id // a controlled shutdown would have left it the leader
		if !v.IsLive(id) || !tr.takesOffline(p, id) || !notified && !leaderless {
			continue
		}
		answer := &model.Responded{Broker: id, Request: &model.LeaderAndIsrRequest{}}
		for _, o := range tr.changes.list {
			if !o.removed && tr.takesOffline(o, id) {
				answer.Response.Partitions = append(answer.Response.Partitions, model.PartitionError{TopicPartition: o.ref.TopicPartition(), Error: model.ErrKafkaStorageError})
			}
		}
		return answer
	}
	return nil
}
