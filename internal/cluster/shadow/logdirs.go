package shadow

import (
	"slices"

	"kstate/model"
)

// A dirEvent records the most recent notification of a log directory failure.
type dirEvent struct {
	at     int64
	broker int32 // -1 if the controller has deleted it before it was read
}

// noteDirEvent records p if it is a change under /log_dir_event_notification, where brokers report
// failed log directories.
func (tr *tracker) noteDirEvent(p *pendingChange) {
	if p.ref.Kind != model.LogDirEventZnode {
		return
	}
	if id, present, err := model.DecodeLogDirEvent(p.Znode.Path, p.Znode.Data); present && err == nil {
		tr.lastDirEvent = dirEvent{p.at, id}
	} else if tr.changes.oldestOf(p.Znode.Path) == p && tr.tree.Find(p.Znode.Path) == nil {
		tr.lastDirEvent = dirEvent{p.at, -1}
	}
}

// takesOffline reports whether the state change p takes broker's replica offline.
func (tr *tracker) takesOffline(p *pendingChange, broker int32) bool {
	was, now, ok := tr.stateChange(p)
	return ok && now.LeaderEpoch > was.LeaderEpoch && slices.Contains(was.ISR, broker) &&
		(!slices.Contains(now.ISR, broker) || was.Leader == broker && now.Leader == model.NoLeader)
}

// failedDirectory checks whether a log directory failure explains the partition state change p. If
// so, it returns a simulated LeaderAndIsr response that lists the broker's offline replicas.
// Otherwise it returns nil.
func (tr *tracker) failedDirectory(p *pendingChange) *model.Responded {
	was, now, ok := tr.stateChange(p)
	v := tr.run.engine.View()
	if !ok || v.IsQueued(p.ref.Topic) || tr.deletionIsUnknownToEngine(p.ref.Topic) || tr.changes.deletes(p.ref.Topic) {
		return nil
	}
	for _, id := range was.ISR {
		notified := p.at < tr.lastDirEvent.at+awaitMillis && (tr.lastDirEvent.broker == id || tr.lastDirEvent.broker < 0)
		leaderless := now.Leader == model.NoLeader && was.Leader == id // a controlled shutdown would have left it the leader
		if !v.IsLive(id) || !tr.takesOffline(p, id) || !notified && !leaderless {
			continue
		}
		answer := &model.Responded{Broker: id, Request: &model.LeaderAndIsrRequest{}}
		for _, o := range tr.changes.list {
			if !o.taken && tr.takesOffline(o, id) {
				answer.Response.Partitions = append(answer.Response.Partitions, model.PartitionError{TopicPartition: o.ref.TopicPartition(), Error: model.ErrKafkaStorageError})
			}
		}
		return answer
	}
	return nil
}
