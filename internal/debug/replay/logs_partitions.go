package replay

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/debug/journal"
	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file holds the handlers of lineRules for the states of partitions and replicas.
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

// leadershipLogged handles any other line that names a partition and may contain its state, such as
// one about a LeaderAndIsr or UpdateMetadata request.
func (k *logCluster) leadershipLogged(text string, m []string) {
	tp := logtext.Partition(m[1])
	fields := fieldsIn(text)
	logged := fields.leadership()
	if logged == nil {
		return
	}

	switch {
	case logged.Leader <= model.LeaderDuringDelete:
		k.deleted[tp.Topic] = true
		return
	case k.deleted[tp.Topic] && logged.LeaderEpoch == 0 && !k.IsQueued(tp.Topic):
		// The topic has been created again.
		delete(k.deleted, tp.Topic)
		k.DropTopic(tp.Topic)
	case k.isGone(tp.Topic):
		return
	}

	known := k.Leadership(tp)
	if known != nil && k.wasRecreated(tp, logged, known) {
		known = nil
	}

	if isNewer(logged, known) {
		if k.controllerRelaysISR(text, known, logged) {
			k.entry.Who = "seen by " + k.entry.Who
		}
		k.changeLeadership(tp, known, logged)
	}

	isOutdated := known != nil && isNewer(known, logged)
	if !isOutdated && !k.IsQueued(tp.Topic) {
		k.assign(tp, fields.replicas())
	}
}

// controllerRelaysISR reports whether the current line is the controller's, but shows a change that
// the partition's leader made, possibly long before. Such a change keeps the leader epoch.
func (k *logCluster) controllerRelaysISR(text string, before, after *model.LeaderIsrAndControllerEpoch) bool {
	return before != nil && after.LeaderEpoch == before.LeaderEpoch &&
		strings.HasPrefix(k.entry.Who, "controller") &&
		!strings.HasPrefix(text, "ISR for") // With that line, the controller logs its own write.
}

// changeLeadership emits a record for a partition's new leader and ISR, and stores them.
func (k *logCluster) changeLeadership(tp model.TopicPartition, before, after *model.LeaderIsrAndControllerEpoch) {
	text := tp.String() + ": " + describeLeadershipChange(before, after)
	k.playStep(&model.Log{Logger: "kafka", Level: model.Info, Text: text})
	k.noteIfUnclean(tp, before, after)

	k.ensurePartition(tp, after.ISR...)
	k.PutLeadership(tp, after)
	if k.IsQueued(tp.Topic) {
		return
	}

	// Infer the partition's state, because its transition may be in a missing log or below the log
	// level. Without a leader, the partition could be either offline or about to be deleted.
	if after.Leader >= 0 {
		k.PutPartitionState(tp, model.OnlinePartition)
	} else if k.PartitionState(tp) != model.OfflinePartition {
		k.PutPartitionState(tp, model.NoPartitionState)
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

// noteIfUnclean records an unclean election for tp if its old and new states show that one took
// place. Either state may be nil.
func (k *logCluster) noteIfUnclean(tp model.TopicPartition, before, after *model.LeaderIsrAndControllerEpoch) {
	if isUnclean(before, after) && before.PartitionEpoch != notLogged {
		k.triage.NoteUncleanElection(k.line, tp)
	}
}

// isNewer reports whether state is more recent than other, which may be nil. If the epochs don't
// decide that, a state with a different ISR counts as newer.
func isNewer(state, other *model.LeaderIsrAndControllerEpoch) bool {
	switch {
	case other == nil:
		return true
	case state.LeaderEpoch != other.LeaderEpoch:
		return state.LeaderEpoch > other.LeaderEpoch
	case state.PartitionEpoch >= 0 && other.PartitionEpoch >= 0:
		return state.PartitionEpoch > other.PartitionEpoch
	}
	return !slices.Equal(state.ISR, other.ISR)
}
