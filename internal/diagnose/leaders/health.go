package leaders

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Worse compares an earlier view of the cluster with the current one and describes the first sign
// that its health has degraded. It returns "" if there is none. It compares only partitions that
// exist in both views. It ignores drained brokers that fall out of sync, because that is often why
// they are being drained.
func Worse(before, now *model.View, drained ...int32) string {
	if sign := worseBroker(before, now); sign != "" {
		return sign
	}
	if now.Epoch != before.Epoch {
		return "the controller has changed"
	}

	for t := range now.Topics() {
		if now.IsQueued(t.Name) { // Deleting a topic takes its partitions offline.
			continue
		}
		for n, part := range t.Partitions() {
			if sign := worsePartition(before, model.TP(t.Name, n), part, drained); sign != "" {
				return sign
			}
		}
	}
	return ""
}

// worseBroker describes the first broker that has stopped, restarted or begun to shut down.
func worseBroker(before, now *model.View) string {
	for _, old := range before.Brokers() {
		switch current := now.Broker(old.ID); {
		case current == nil:
			return fmt.Sprintf("broker %d has gone down", old.ID)
		case current.Epoch != old.Epoch:
			return fmt.Sprintf("broker %d has restarted", old.ID)
		case before.IsLive(old.ID) && !now.IsLive(old.ID):
			return fmt.Sprintf("broker %d is shutting down", old.ID)
		}
	}
	return ""
}

// worsePartition describes how tp has degraded since the earlier view, or returns "" if it hasn't.
func worsePartition(before *model.View, tp model.TopicPartition, current *model.Partition, drained []int32) string {
	old := before.Partition(tp)
	if old == nil || !old.IsOnline() || current.Leadership == nil {
		return ""
	}
	if !current.IsOnline() {
		return tp.String() + " has gone offline"
	}

	for _, id := range model.Without(old.ISR(), current.ISR()) {
		isStillReplica := slices.Contains(current.Assignment.Replicas, id)
		if isStillReplica && before.IsLive(id) && !slices.Contains(drained, id) {
			return fmt.Sprintf("broker %d has fallen out of sync for %s", id, tp)
		}
	}
	return ""
}
