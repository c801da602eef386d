package state

import "kstate/model"

// applyDeletionMarker records the creation or removal of a topic's deletion marker. A marked topic is
// queued for deletion even if it doesn't exist.
func (s *Cluster) applyDeletionMarker(name string, marked bool) {
	entry := s.editTopic(name)
	entry.hasDeletionMarker = marked
	if marked {
		s.cluster.QueueTopicDeletion(entry.name)
	} else {
		s.cluster.DequeueTopicDeletion(entry.name)
	}

	s.updateDeletionEligibility(entry)
	s.dropIfEmpty(entry)
}

// updateDeletionEligibility recomputes whether the topic is ineligible for deletion. If there are
// several reasons, the view records only the first.
func (s *Cluster) updateDeletionEligibility(entry *topicEntry) {
	reasons := s.ineligibleReasons(entry)
	if len(reasons) == 0 {
		if s.cluster.TopicsIneligibleForDeletion.Has(entry.name) {
			s.cluster.ClearIneligible(entry.name)
		}
		return
	}

	if s.cluster.IneligibleReason(entry.name) != reasons[0] {
		s.cluster.MarkIneligible(entry.name, reasons[0])
	}
}

// IneligibleReasons returns the reasons why a marked topic can't be deleted yet, as far as the
// znodes show them. The znodes alone don't reveal failed log directories.
func (s *Cluster) IneligibleReasons(topic string) []model.IneligibleReason {
	if entry := s.findTopic(topic); entry != nil {
		return s.ineligibleReasons(entry)
	}
	return nil
}

// ineligibleReasons is like IneligibleReasons but takes the Cluster's entry for the topic.
func (s *Cluster) ineligibleReasons(entry *topicEntry) []model.IneligibleReason {
	if !entry.hasDeletionMarker || !entry.exists {
		return nil
	}

	// If deletion is disabled, Kafka removes the marker without checking anything else.
	if enabled, _ := s.DeletionSwitch(); !enabled {
		return []model.IneligibleReason{model.DeleteTopicDisabled}
	}

	var reasons []model.IneligibleReason
	t := s.cluster.Topic(entry.name)
	if t.ReplicaCounts[model.OfflineReplica] > 0 {
		reasons = append(reasons, model.OfflineReplicas)
	}
	if t.Reassigning > 0 {
		reasons = append(reasons, model.ReassignmentInProgress)
	}
	return reasons
}
