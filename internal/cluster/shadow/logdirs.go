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
func (f *follower) noteDirEvent(p *pendingChange) {
	if p.ref.Kind != model.LogDirEventZnode {
		return
	}
	if id, present, err := model.DecodeLogDirEvent(p.Znode.Path, p.Znode.Data); present && err == nil {
		f.lastDirEvent = dirEvent{p.at, id}
	} else if f.changes.oldestOf(p.Znode.Path) == p && f.tree.Find(p.Znode.Path) == nil {
		f.lastDirEvent = dirEvent{p.at, -1}
	}
}

// takesOffline tells whether a change takes a broker's replica offline.
func (f *follower) takesOffline(p *pendingChange, broker int32) bool {
	was, now, ok := f.stateChange(p)
	return ok && now.LeaderEpoch > was.LeaderEpoch && slices.Contains(was.ISR, broker) &&
		(!slices.Contains(now.ISR, broker) || was.Leader == broker && now.Leader == model.NoLeader)
}

// failedDirectory explains a change of a partition's state by a failed log directory. It returns the LeaderAndIsr
// response in which the broker would name its offline replicas, or nil if no failed directory explains the change.
func (f *follower) failedDirectory(p *pendingChange) *model.Responded {
	was, now, ok := f.stateChange(p)
	v := f.run.engine.View()
	if !ok || v.IsQueued(p.ref.Topic) || f.deletionAhead(p.ref.Topic) || f.changes.deletes(p.ref.Topic) {
		return nil
	}
	for _, id := range was.ISR {
		notified := p.at < f.lastDirEvent.at+awaitMillis && (f.lastDirEvent.broker == id || f.lastDirEvent.broker < 0)
		leaderless := now.Leader == model.NoLeader && was.Leader == id // a controlled shutdown would have left it the leader
		if !v.IsLive(id) || !f.takesOffline(p, id) || !notified && !leaderless {
			continue
		}
		answer := &model.Responded{Broker: id, Request: &model.LeaderAndIsrRequest{}}
		for _, o := range f.changes.list {
			if !o.taken && f.takesOffline(o, id) {
				answer.Response.Partitions = append(answer.Response.Partitions, model.PartitionError{TopicPartition: o.ref.TopicPartition(), Error: model.ErrKafkaStorageError})
			}
		}
		return answer
	}
	return nil
}
