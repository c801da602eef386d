package rules

import (
	"fmt"

	"kstate/model"
)

// This file finds the reason why a partition's preferred replica, the first in its assignment, isn't
// to be elected. Either kstate objects to the election, or Kafka would not carry it out.

// whyNotElectable returns the reason why tp's preferred replica can't or shouldn't be elected, or ""
// if there is none.
func (rp *remedyPlanner) whyNotElectable(tp model.TopicPartition) string {
	if why := rp.whyKstateWouldNotElect(tp); why != "" {
		return why
	}
	return rp.whyKafkaWouldNotElect(tp)
}

// whyKstateWouldNotElect returns the reason why kstate's own safety checks object to electing tp's
// preferred replica, or "" if they don't.
func (rp *remedyPlanner) whyKstateWouldNotElect(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.isNotLiveInKRaft(preferred) {
		return "" // Kafka's reason is enough
	}

	if why := rp.whyUnfitToLead(tp, preferred); why != "" {
		return why
	}
	if rp.flappingRootCause(tp, preferred) != "" {
		return fmt.Sprintf("broker %d is flapping", preferred)
	}
	return ""
}

// whyKafkaWouldNotElect returns the reason why Kafka's preferred election wouldn't elect tp's
// preferred replica, or "" if it would.
func (rp *remedyPlanner) whyKafkaWouldNotElect(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.isNotLiveInKRaft(preferred) {
		return fmt.Sprintf("broker %d is not in sync", preferred)
	}

	// A preview may not know that a broker without a registration is still running.
	if !rp.view.IsLiveOrShuttingDown(preferred) && rp.runsUnregistered(preferred) {
		return rp.describeDown(preferred)
	}
	return rp.previewElection(tp, model.PreferredStrategy).Why
}

// isNotLiveInKRaft reports whether this is a KRaft cluster and the broker isn't among its live ones.
func (rp *remedyPlanner) isNotLiveInKRaft(id int32) bool { return rp.view.KRaft && !rp.view.IsLive(id) }
