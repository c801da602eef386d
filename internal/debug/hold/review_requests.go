package hold

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether the reassignment, topic deletion or other request that a paused controller is
// working on has become harmful.
//
// Most rules pass the result of brokerChanges.find straight to flag. That result is a cause such as
// "broker 4 is down", or "" if none of the brokers has changed, in which case nothing is flagged.

// checkReassignment checks a reassignment that has not been written to ZooKeeper yet. It flags the
// reassignment if broker changes would cause it to lose records or add a replica on a dead broker.
// Kafka rejects reassignments that add a dead broker. invitesUnclean is set if one of the new, empty
// replicas could be elected leader.
func (r *review) checkReassignment(to model.ReassignmentTarget, invitesUnclean bool) {
	tp := to.TopicPartition
	name := tp.String()
	replicas := r.view.Assignment(tp).Replicas

	if invitesUnclean {
		r.flag(losesRecords, name, r.changes.find(r.view.Partition(tp).ISR(), wentDown))
		r.flag(losesRecords, name, r.changes.find(replicas, cameBack))
	}

	added := model.Without(to.Target, replicas)
	r.flag(addsDeadReplica, name, r.changes.find(added, wentDown))
}

// checkReplicaTransition checks a step that brings a reassignment's new replica online. The controller
// goes on to remove the old replicas, so all the target replicas must still be there.
func (r *review) checkReplicaTransition(step model.Step) {
	transition, ok := step.(*model.MoveReplica)
	bringsOnline := ok && transition.From == model.NewReplica && transition.To == model.OnlineReplica
	if !bringsOnline {
		return
	}

	tp := transition.TopicPartition
	if assignment := r.view.Assignment(tp); len(assignment.Removing) > 0 {
		r.flag(removesOldReplicas, tp.String(), r.changes.findLost(assignment.Target()...))
	}
}

// checkDeletion flags the deletion of t if a broker that hosts one of its replicas has gone down,
// because the deletion would stall partway. Call it only if none of t's logs has been deleted yet.
func (r *review) checkDeletion(t *model.Topic) {
	for _, p := range t.Partitions() {
		if cause := r.changes.find(p.Assignment.Replicas, wentDown); cause != "" {
			r.flag(deletesInPart, t.Name, cause)
			return
		}
	}
}

// checkPrecondition records the harm that would result from continuing the current event. It is
// called when the event relies on the znode at path and that znode has changed. choices lists the
// event's election decisions, if any.
func (r *review) checkPrecondition(path string, choices []*model.Elect) {
	const withdrawn = "the request was withdrawn"

	switch znode.ParsePath(path).Kind {
	case znode.ConfigEntityKind:
		for _, choice := range choices {
			if choice.Verdict.Unclean && znode.TopicConfigPath(choice.Topic) == path {
				r.flag(losesRecords, choice.TopicPartition.String(), "unclean election has been disabled")
			}
		}
	case znode.TopicKind:
		r.flag(removesPartitions, znode.ChildName(path), "partitions were added to the topic")
	case znode.PreferredReplicaElectionKind:
		r.flag(proceedsAnyway, "the election", withdrawn)
	case znode.ReassignPartitionsKind:
		r.flag(proceedsAnyway, "the reassignment", withdrawn)
	default: // a topic deletion request
		r.flag(deletesAnyway, znode.ChildName(path), withdrawn)
	}
}
