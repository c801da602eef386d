package replay

import (
	"regexp"
	"slices"

	"kstate/internal/debug/journal"
	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file holds the handlers of lineRules for state transitions and replica assignments.
//
// The controller and every broker log the same state, at slightly different times. So the merged
// logs contain many repeats and outdated states, some even after their topic has been deleted.

// replicaMoved handles "Changed state of replica 1 for partition t-0 from NewReplica to OnlineReplica".
func (k *logCluster) replicaMoved(_ string, m []string) {
	broker := m[1]
	tp := logtext.Partition(m[2])
	from, to := m[3], m[4]

	// Another log may have been quicker to say that the deletion is complete. Playing the step
	// then brings the topic back, so it has to be dropped again.
	wasGone := k.isGone(tp.Topic)
	k.playStep(journal.Transition(tp.String()+"@"+broker, from, to, ""))
	if wasGone && to == model.NonExistentReplica.String() {
		k.DropTopic(tp.Topic)
	}

	k.followReplicaDeletion(tp.Topic, logtext.Number(broker), to)
}

// partitionMoved handles "Changed partition t-0 from NewPartition to OnlinePartition", which may go
// on to give the partition's leader, ISR or replicas.
func (k *logCluster) partitionMoved(text string, m []string) {
	tp := logtext.Partition(m[1])
	from, to := m[2], m[3]
	move, ok := journal.Transition(tp.String(), from, to, "").(*model.MovePartition)
	if !ok {
		return
	}

	// A topic that is created again must have been deleted, even if the end of that wasn't logged.
	if move.To == model.NewPartition && k.IsQueued(tp.Topic) {
		k.DropTopic(tp.Topic)
	}

	fields := fieldsIn(text)
	move.Leadership = fields.leadership()
	before := k.Leadership(tp)
	k.playStep(move)
	k.assign(tp, fields.replicas())
	k.noteIfUnclean(tp, before, move.Leadership)

	switch {
	case move.To == model.NonExistentPartition:
		k.triage.NoteDeletion(k.line, tp.Topic)
		k.deleted[tp.Topic] = true
	case move.To == model.NewPartition:
		// Forget any earlier partition with the same name.
		k.triage.EndDeletion(tp.Topic)
		delete(k.deleted, tp.Topic)
		k.PutLeadership(tp, nil)
		delete(k.isrOnly, tp)
	case move.Leadership != nil && isNewer(move.Leadership, k.Leadership(tp)):
		k.ensurePartition(tp, move.Leadership.ISR...)
		k.PutLeadership(tp, move.Leadership)
	}
}

// assign sets tp's replicas. It does nothing if replicas is nil.
func (k *logCluster) assign(tp model.TopicPartition, replicas []int32) {
	if replicas != nil && !slices.Equal(replicas, k.Assignment(tp).Replicas) {
		k.ensurePartition(tp)
		k.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
	}
}

// listedReplicas captures a partition and its replicas from a map entry such as "orders-0 -> List(1, 2)".
var listedReplicas = regexp.MustCompile(logtext.PartitionName + ` -> \w+\((?:replicas=)?([\d, ]*\d)(?:\)|, adding)`)

// replicasListed handles the "Topics not in preferred replica" line, which may be the only one that
// lists an offline partition's replicas.
func (k *logCluster) replicasListed(_ string, m []string) {
	for _, entry := range listedReplicas.FindAllStringSubmatch(m[1], -1) {
		tp, replicas := logtext.Partition(entry[1]), entry[2]
		if k.PartitionState(tp) == model.OfflinePartition && !k.IsQueued(tp.Topic) {
			k.assign(tp, logtext.Numbers(replicas))
		}
	}
}
