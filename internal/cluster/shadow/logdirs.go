package shadow

import (
	"slices"

	"kstate/model"
)

// dirEvent is the last notification of a failed log directory.
type dirEvent struct {
	at     int64
	broker int32 // -1 if the controller has deleted it before it was read
}

// noteDirEvent remembers a change below /log_dir_event_notification, by which a broker reports a failed log
// directory.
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

// takesOffline tells whether a change takes a broker's replica offline.
func (tr *tracker) takesOffline(p *pendingChange, broker int32) bool {
	was, now, ok := tr.stateChange(p)
	return ok && now.LeaderEpoch > was.LeaderEpoch && slices.Contains(was.ISR, broker) &&
		(!slices.Contains(now.ISR, broker) || was.Leader == broker && now.Leader == model.NoLeader)
}

// failedDirectory explains a change of a partition's state by a failed log directory. It returns the LeaderAndIsr
// response in which the broker would name its offline replicas, or nil if no failed directory explains the change.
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
