package replay

import (
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines that give a partition's leader and ISR outside a state transition.
// The controller and every broker log the same state at slightly different times, so a logged state
// is applied only if it is newer than the known one.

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
