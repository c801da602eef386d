package probe

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A stray is a log on a broker to which ZooKeeper doesn't assign that partition. If the broker still
// serves the log, it may be about to delete it, or ZooKeeper may have lost the topic. Only a recheck can
// tell. A log that it doesn't serve merely takes up space, which is not worth a pause.

// strayLogs returns the sorted partitions for which b has a log but no replica assignment in ZooKeeper.
func (b *broker) strayLogs(cluster *state.Cluster) (strays []model.TopicPartition) {
	for topic, logs := range b.Logs {
		for _, log := range logs {
			if tp := model.TP(topic, log.Partition); cluster.IsStray(b.id, tp) {
				strays = append(strays, tp)
			}
		}
	}
	slices.SortFunc(strays, model.TopicPartition.Compare)
	return strays
}

// servesStray reports whether b counts one of its stray logs as a replica.
func (b *broker) servesStray() bool {
	return slices.ContainsFunc(b.current.strays, func(tp model.TopicPartition) bool {
		log, _ := b.FindLog(tp)
		return !log.Unserved
	})
}

// confirmUnservedStrays reports the stray logs of a round that needs no recheck. It still rereads their
// znodes, because the remedy is to remove a log, and its partition may just have been assigned.
func (r *round) confirmUnservedStrays(s *suspects, read Read) error {
	hasStrays := func(b *broker) bool { return len(b.current.strays) > 0 }
	if !slices.ContainsFunc(r.brokers, hasStrays) {
		return nil
	}

	fresh, err := r.rereadZnodes(s, read)
	if err != nil {
		return err
	}
	r.confirmStrays(fresh)
	return nil
}

// confirmStrays reports the logs that are also strays according to the reread znodes in fresh.
func (r *round) confirmStrays(fresh *state.Cluster) {
	for _, b := range r.brokers {
		for _, tp := range b.current.strays {
			if fresh.IsStray(b.id, tp) {
				b.Strays = appendByTopic(b.Strays, tp)
			}
		}
	}
}
