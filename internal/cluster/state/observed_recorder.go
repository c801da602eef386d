package state

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A ChangeRecorder collects ObservedChanges from a stream of znode changes. The zero value is ready to use.
type ChangeRecorder struct {
	ObservedChanges

	// The controller may delete a log directory notification before kstate can read which broker
	// sent it. Until blameOfflineUntil, in Unix milliseconds, kstate then assumes that any replica
	// that the controller takes offline is on that broker.
	blameOfflineUntil int64
}

// dirFailureHandlingTime is how long a controller may take from deleting a log directory
// notification to taking the replicas offline.
const dirFailureHandlingTime = 5 * time.Second

// NoteZnode records a znode change that is about to be applied to s. It must be called for every
// change, in order. The time is in Unix milliseconds.
func (r *ChangeRecorder) NoteZnode(s *Cluster, z *model.Znode, now int64) {
	ref := znode.ParsePath(z.Path)
	switch {
	case ref.Kind == znode.TopicKind && z.Missing:
		r.noteTopicRemoved(s, ref.Topic)
	case ref.Kind == znode.LogDirEventKind && z.Missing:
		r.noteDirNotificationRemoved(s, z.Path, now)
	case ref.Kind == znode.PartitionStateKind && now < r.blameOfflineUntil:
		for _, id := range s.takenOffline(ref.TopicPartition(), z) {
			r.noteFailedDir(s, id)
		}
	}
}

// noteTopicRemoved records the removal of a topic's znode if the controller can't have done it.
func (r *ChangeRecorder) noteTopicRemoved(s *Cluster, topic string) {
	entry := s.findTopic(topic)
	if entry == nil || !entry.exists {
		return
	}

	// The controller removes a topic only if its deletion was requested and nothing blocks it.
	switch {
	case !entry.hasDeletionMarker:
		r.RemovedTopics = appendRecent(r.RemovedTopics, entry.czxid)
	case len(s.BlockedBy(topic)) > 0:
		marker, _ := s.Znode(znode.DeleteTopicPath(topic))
		r.StrandedDeletions = appendRecent(r.StrandedDeletions, marker.Stat.Czxid)
	}
}

// noteDirNotificationRemoved records the log directory failure that the notification at path announced.
func (r *ChangeRecorder) noteDirNotificationRemoved(s *Cluster, path string, now int64) {
	notification, _ := s.Znode(path)
	id, present, err := znode.DecodeLogDirEvent(path, notification.Data)
	if err != nil || !present {
		r.blameOfflineUntil = now + dirFailureHandlingTime.Milliseconds()
		return
	}

	// The notification no longer applies if the broker has registered again since sending it.
	if s.registered[id].Epoch <= notification.Stat.Czxid {
		r.noteFailedDir(s, id)
	}
}

// NoteDeletion records whether a topic's deletion request disappeared right after it was created.
// Call it whenever the deletion's status changes.
func (r *ChangeRecorder) NoteDeletion(s *Cluster, topic string, dropped bool) {
	czxid := s.TopicCzxid(topic)
	if dropped {
		r.DroppedDeletions = appendRecent(r.DroppedDeletions, czxid)
		return
	}

	// Forget an earlier dropped request. Other goroutines may be reading the list, so change a copy.
	if slices.Contains(r.DroppedDeletions, czxid) {
		isThisTopic := func(other int64) bool { return other == czxid }
		r.DroppedDeletions = slices.DeleteFunc(slices.Clone(r.DroppedDeletions), isThisTopic)
	}
}

// noteFailedDir records that broker id has a failed log directory, provided that it is registered.
func (r *ChangeRecorder) noteFailedDir(s *Cluster, id int32) {
	if broker, up := s.registered[id]; up && !slices.Contains(r.FailedDirs, broker.Epoch) {
		r.FailedDirs = appendRecent(r.FailedDirs, broker.Epoch)
	}
}

// appendRecent appends zxid to list and returns at most the last maxEnded entries.
func appendRecent(list []int64, zxid int64) []int64 {
	list = append(list, zxid)
	return list[max(0, len(list)-maxEnded):]
}

// takenOffline returns the replicas that the controller took offline by writing the new state z. It
// returns nil during a deletion or reassignment. It also returns nil if the leader epoch didn't
// rise, since that indicates an ISR change by the leader.
func (s *Cluster) takenOffline(tp model.TopicPartition, z *model.Znode) []int32 {
	before := s.cluster.Leadership(tp)
	after, present, err := znode.DecodePartitionState(z.Path, z.Data)
	switch {
	case before == nil, err != nil, !present, after.LeaderEpoch <= before.LeaderEpoch:
		return nil
	case s.cluster.IsQueued(tp.Topic), s.cluster.Partition(tp).Reassigning:
		return nil
	case after.Leader == model.NoLeader:
		// The last replica stays in the ISR even when it goes offline.
		return before.ISR
	}
	return model.Without(before.ISR, after.ISR)
}
