package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An outcome is the result of simulating a plan.
type outcome struct {
	after *state.Snapshot // the cluster after the plan, before the failover
	harm  harm

	// rejected holds the partitions with a replica that rejects the controller's requests, either
	// now or after the next leader or controller change. The plan has not fixed these partitions,
	// even if they look healthy in ZooKeeper.
	rejected map[model.TopicPartition]bool
}

// leavesRejected reports whether the plan leaves a broker rejecting the controller's requests for
// s, which is a topic or partition.
func (o *outcome) leavesRejected(s model.Subject) bool {
	if s.Kind == model.PartitionSubject {
		return o.rejected[model.TP(s.Topic, s.Partition)]
	}
	for tp := range o.rejected {
		if s.Kind == model.TopicSubject && tp.Topic == s.Topic {
			return true
		}
	}
	return false
}

// recordHarm records in o the harm among a plan's effects. Harm that a failover would cause anyway
// isn't counted. It returns an error if the plan takes a partition offline.
func (s *sandbox) recordHarm(o *outcome, effects planEffects) error {
	immediate := effects.immediate
	afterFailover := effects.afterFailover
	before := s.before.View()
	o.harm = harmOf(immediate, before)
	for _, replica := range slices.Concat(immediate.Rejecting, afterFailover.Rejecting) {
		o.rejected[replica.TopicPartition] = true
	}

	// Partitions of a topic that is queued for deletion are expected to go offline.
	notQueued := func(tp model.TopicPartition) bool { return !before.IsQueued(tp.Topic) }
	offline := filter(slices.Concat(immediate.Offline, afterFailover.Offline), notQueued)

	// afterFailover.Losses starts with the immediate losses, which o.harm already has.
	counted := min(len(immediate.Losses), len(afterFailover.Losses))
	laterLosses := afterFailover.Losses[counted:]
	laterErased := distinctExcept(filter(afterFailover.Erased, model.IsInternalTopic), o.harm.erasedTopics)
	if len(offline)+len(laterLosses)+len(laterErased) == 0 {
		return nil // avoid the cost of simulating the baseline
	}

	baseline := s.baseline().effects
	if caused := distinctExcept(offline, baseline.Offline); caused != nil {
		return fmt.Errorf("%s would go offline", caused[0])
	}
	o.harm.losses = slices.Concat(o.harm.losses, lossesExcept(laterLosses, baseline.Lost))
	o.harm.erasedTopics = append(o.harm.erasedTopics, distinctExcept(laterErased, baseline.Erased)...)
	return nil
}
