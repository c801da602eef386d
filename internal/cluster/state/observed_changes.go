package state

import (
	"reflect"
	"slices"

	"kstate/model/znode"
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

// SetObservedChanges replaces the cluster's ObservedChanges and reports whether they differ from
// the previous ones.
func (s *Cluster) SetObservedChanges(observed ObservedChanges) (changed bool) {
	changed = !reflect.DeepEqual(observed, s.observed)
	s.observed = observed
	if changed {
		s.sinceTick.changed = true // makes the next Tick rebuild the backlog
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
	marker, found := s.Znode(znode.DeleteTopicPath(topic))
	return found && slices.Contains(s.observed.StrandedDeletions, marker.Stat.Czxid)
}
