package state

import (
	"reflect"
	"slices"
	"time"

	"kstate/model"
)

// ObservedChanges records events that leave no trace in the znodes and so can be detected only by watching
// every change. Its slices are shared between goroutines, and their elements must not be modified.
//
// Each event is stored as the Czxid of a znode, which is the zxid that created it. That keeps the
// event from applying to a later topic with the same name, or to a broker that has restarted.
type ObservedChanges struct {
	RemovedTopics []int64 // topics that were removed without a deletion request
	FailedDirs    []int64 // registrations (broker epochs) of brokers that have reported a failed log directory

	DroppedDeletions  []int64 // topics whose deletion request disappeared right after it was created
	StrandedDeletions []int64 // deletion requests whose topic was removed while the deletion was blocked
}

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
	ref := model.ParsePath(z.Path)
	switch {
	case ref.Kind == model.TopicZnode && z.Missing:
		r.noteTopicRemoved(s, ref.Topic)
	case ref.Kind == model.LogDirEventZnode && z.Missing:
		r.noteDirNotificationRemoved(s, z.Path, now)
	case ref.Kind == model.PartitionStateZnode && now < r.blameOfflineUntil:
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
		marker, _ := s.Znode(model.DeleteTopicPath(topic))
		r.StrandedDeletions = appendRecent(r.StrandedDeletions, marker.Stat.Czxid)
	}
}

// noteDirNotificationRemoved records the log directory failure that the notification at path announced.
func (r *ChangeRecorder) noteDirNotificationRemoved(s *Cluster, path string, now int64) {
	notification, _ := s.Znode(path)
	id, present, err := model.DecodeLogDirEvent(path, notification.Data)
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
	after, present, err := model.DecodePartitionState(z.Path, z.Data)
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

// SetObservedChanges replaces the cluster's ObservedChanges and reports whether they differ from
// the previous ones.
func (s *Cluster) SetObservedChanges(observed ObservedChanges) (changed bool) {
	changed = !reflect.DeepEqual(observed, s.observed)
	s.observed = observed
	if changed {
		s.ticker.changed = true // makes the next Tick rebuild the backlog
	}
	return changed
}

// ReportedFailedDir reports whether kstate saw broker id announce a failed log directory since it
// last registered.
func (s *Cluster) ReportedFailedDir(id int32) bool {
	if len(s.observed.FailedDirs) == 0 {
		return false
	}
	broker, up := s.registered[id]
	return up && slices.Contains(s.observed.FailedDirs, broker.Epoch)
}

// ReplacesRemovedTopic reports whether kstate saw the previous topic with this name being removed by hand.
func (s *Cluster) ReplacesRemovedTopic(name string) bool {
	recreated, found := s.RecreatedTopic(name)
	return found && slices.Contains(s.observed.RemovedTopics, recreated.Old.Czxid)
}

// DeletionWasDropped reports whether kstate saw the topic's last deletion request disappear right
// after it was created.
func (s *Cluster) DeletionWasDropped(topic string) bool {
	dropped := s.observed.DroppedDeletions
	return len(dropped) > 0 && !s.cluster.IsQueued(topic) && slices.Contains(dropped, s.TopicCzxid(topic))
}

// IsStranded reports whether the topic was removed by someone other than the controller, leaving
// its deletion marker behind. It returns true only if kstate saw the topic disappear while the
// deletion was blocked.
func (s *Cluster) IsStranded(topic string) bool {
	marker, found := s.Znode(model.DeleteTopicPath(topic))
	return found && slices.Contains(s.observed.StrandedDeletions, marker.Stat.Czxid)
}
