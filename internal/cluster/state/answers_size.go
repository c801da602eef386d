package state

import (
	"kstate/model"
	"kstate/model/finding"
)

// TopicSize returns the total size of a topic's logs across its assigned replicas. Leftover logs on
// other brokers don't count, because deleting the topic wouldn't remove them. It returns false if
// no replica's size is known, or if some are unknown and the rest are empty: a lower bound of zero
// says nothing.
func (s *Cluster) TopicSize(name string) (size finding.TopicSize, known bool) {
	topic := s.View().Topic(name)
	isNewerThanAnswers := s.answers.NewestTopic != 0 && s.TopicCzxid(name) > s.answers.NewestTopic
	if topic == nil || isNewerThanAnswers {
		return finding.TopicSize{}, false
	}

	someUnknown := false
	for n, p := range topic.Partitions() {
		for _, id := range p.Assignment.Replicas {
			bytes := s.replicaSize(model.TP(name, n), id)
			if bytes == Unknown {
				someUnknown = true
				continue
			}
			size.Bytes += bytes
			known = true
		}
	}

	if someUnknown && size.Bytes == 0 {
		return finding.TopicSize{}, false
	}
	size.Exact = known && !someUnknown
	return size, known
}

// replicaSize returns the size of a replica's log in bytes, or Unknown.
func (s *Cluster) replicaSize(tp model.TopicPartition, id int32) int64 {
	b := s.Answer(id)
	if b == nil {
		return Unknown
	}
	if log, found := b.FindLog(tp); found {
		return log.Bytes
	}

	// If the broker listed all of its logs, this one has been deleted or not created yet.
	if s.answers.Knows(id, AboutLogs) && !b.HasFailedDir() {
		return 0
	}
	return Unknown
}

// BytesToCopy returns how much of tp's log broker id has yet to copy, or Unknown. Only the replicas in sync show the
// log's size.
func (s *Cluster) BytesToCopy(tp model.TopicPartition, id int32) int64 {
	leadership := s.View().Leadership(tp)
	if leadership == nil {
		return Unknown
	}

	size := s.replicaSize(tp, leadership.Leader)
	if size == Unknown {
		for _, replica := range leadership.ISR {
			size = max(size, s.replicaSize(tp, replica))
		}
	}
	if size == Unknown {
		return Unknown
	}

	copied := max(s.replicaSize(tp, id), 0)
	return max(size-copied, 0)
}
