package state

import (
	"reflect"
	"slices"
	"time"

	"kstate/model"
)

// ObservedChanges records events that leave no trace in the znodes and so can be detected only by watching
// every change. Its slices are shared between goroutines, and their elements must not be modified.
type ObservedChanges struct {
	RemovedTopics []int64 // the Czxids of topic znodes that were removed without a deletion request
	FailedDirs    []int64 // the epochs of brokers that have reported a failed log directory

	DroppedDeletions  []int64 // the Czxids of topics whose deletion request vanished at once
	StrandedDeletions []int64 // the Czxids of requests whose topic was removed while they were blocked
}

// A ChangeRecorder collects ObservedChanges from a stream of znode changes. The zero value is ready to use.
type ChangeRecorder struct {
	ObservedChanges
	unreadUntil int64 // until when changes may follow from a notification that was deleted before it could be read
}

// dirFailureHandling is how long a controller may take from deleting a notification to taking the replicas offline.
const dirFailureHandling = 5 * time.Second

// NoteZnode records a znode change that is about to be applied to s. It must be called for every
// change, in order. The time is in Unix milliseconds.
func (w *ChangeRecorder) NoteZnode(s *Cluster, z *model.Znode, now int64) {
	switch ref := model.ParsePath(z.Path); {
	case ref.Kind == model.TopicZnode && z.Missing:
		w.noteTopicRemoved(s, ref.Topic)
	case ref.Kind == model.LogDirEventZnode && z.Missing:
		was, _ := s.Znode(z.Path)
		id, present, err := model.DecodeLogDirEvent(z.Path, was.Data)
		if err != nil || !present {
			w.unreadUntil = now + dirFailureHandling.Milliseconds()
		} else if s.registered[id].Epoch <= was.Stat.Czxid {
			w.noteFailedDir(s, id)
		}
	case ref.Kind == model.PartitionStateZnode && now < w.unreadUntil:
		for _, id := range s.takenOffline(ref.TopicPartition(), z) {
			w.noteFailedDir(s, id)
		}
	}
}

func (w *ChangeRecorder) noteTopicRemoved(s *Cluster, topic string) {
	switch te := s.entry(topic); {
	case te == nil || !te.exists:
	case !te.marked:
		w.RemovedTopics = appendRecent(w.RemovedTopics, te.czxid)
	case len(s.BlockedBy(topic)) > 0: // so the controller cannot have done this
		marker, _ := s.Znode(model.DeleteTopicPath(topic))
		w.StrandedDeletions = appendRecent(w.StrandedDeletions, marker.Stat.Czxid)
	}
}

// NoteDeletion records whether a topic's deletion request disappeared right after it was created.
// Call it whenever the deletion's status changes.
func (w *ChangeRecorder) NoteDeletion(s *Cluster, topic string, dropped bool) {
	czxid := s.TopicCzxid(topic)
	if dropped {
		w.DroppedDeletions = appendRecent(w.DroppedDeletions, czxid)
	} else if slices.Contains(w.DroppedDeletions, czxid) {
		w.DroppedDeletions = slices.DeleteFunc(slices.Clone(w.DroppedDeletions), func(other int64) bool { return other == czxid })
	}
}

func (w *ChangeRecorder) noteFailedDir(s *Cluster, id int32) {
	if b, up := s.registered[id]; up && !slices.Contains(w.FailedDirs, b.Epoch) {
		w.FailedDirs = appendRecent(w.FailedDirs, b.Epoch)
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
	was := s.cluster.Leadership(tp)
	now, present, err := model.DecodePartitionState(z.Path, z.Data)
	switch {
	case was == nil, err != nil, !present, now.LeaderEpoch <= was.LeaderEpoch:
		return nil
	case s.cluster.IsQueued(tp.Topic), s.cluster.Partition(tp).Reassigning:
		return nil
	case now.Leader == model.NoLeader:
		return was.ISR
	}
	return model.Without(was.ISR, now.ISR)
}

// SetObservedChanges replaces the cluster's ObservedChanges and reports whether they differ from
// the previous ones.
func (s *Cluster) SetObservedChanges(w ObservedChanges) (changed bool) {
	changed = !reflect.DeepEqual(w, s.observed)
	s.observed = w
	s.ticker.changed = s.ticker.changed || changed
	return changed
}

// ReportedFailedDir reports whether kstate saw broker id announce a failed log directory since it
// last registered.
func (s *Cluster) ReportedFailedDir(id int32) bool {
	if len(s.observed.FailedDirs) == 0 {
		return false
	}
	b, up := s.registered[id]
	return up && slices.Contains(s.observed.FailedDirs, b.Epoch)
}

// ReplacesRemovedTopic reports whether kstate saw the previous topic with this name being removed by hand.
func (s *Cluster) ReplacesRemovedTopic(name string) bool {
	c, found := s.RecreatedTopic(name)
	return found && slices.Contains(s.observed.RemovedTopics, c.Old.Czxid)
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
