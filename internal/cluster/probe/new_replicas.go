package probe

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A broker handles the controller's requests in order, so its metadata is outdated while it creates the
// logs of a new topic or works through a large reassignment. That can outlast the recheck. Instead of
// waiting for such a broker, a round says that its work is in progress, and concludes nothing from it.

// The time that a broker is given for a change of the assignments, unless it is seen to create logs.
const (
	newLogsGrace    = 10 * time.Second // once, if the change adds replicas
	perNewPartition = 25 * time.Millisecond
	perReorder      = 200 * time.Millisecond // the controller sends a request for each
	maxChangeGrace  = 90 * time.Second
)

// askNewLogs records whether b has created logs since the first pass, for partitions that it didn't know then.
func (r *round) askNewLogs(ctx context.Context, b *broker) {
	var awaited []model.TopicPartition
	for _, tp := range sortedPartitions(b.first.mismatches) {
		_, hadLog := b.FindLog(tp)
		if !hadLog && slices.Contains(r.view.Assignment(tp).Replicas, b.id) {
			awaited = append(awaited, tp)
		}
	}
	if awaited == nil || b.first.sizesMeasuredAt.IsZero() {
		return
	}

	if resp := b.describeLogDirs(ctx, awaited); resp != nil {
		for range logsOf(resp) {
			b.isCreatingLogs = true
		}
	}
}

// setAsideBusyBrokers discards the recheck's metadata of the brokers that may still be applying a change.
func (r *round) setAsideBusyBrokers(now time.Time) {
	for _, b := range r.brokers {
		showsProgress := b.isCreatingLogs && len(b.current.mismatches) > 0
		hasExcuse := showsProgress || r.mayBeApplyingChange(b.current, now)
		if b.Contact != state.Answered || !hasExcuse {
			continue
		}

		b.isBusy = true
		b.addGap(state.AboutLeaders, state.ChangeInProgress)
		clear(b.current.mismatches)
		clear(b.current.describedTopics)
		clear(b.current.offlineReplicas)
		b.current.otherController = nil
	}
}

// mayBeApplyingChange reports whether the metadata in o lacks assignments that are younger than such work takes.
func (r *round) mayBeApplyingChange(o *observation, now time.Time) bool {
	var grace, once time.Duration
	var newest time.Time
	for tp, reported := range o.mismatches {
		p := r.view.Partition(tp)
		predatesReassignment := !reported.Missing && reported.Epoch < p.Leadership.LeaderEpoch &&
			!slices.Equal(reported.Replicas, p.Assignment.Replicas)

		// The brokers also forget a topic whose deletion has begun, but that raises the leader epochs.
		predatesCreation := reported.Missing && p.Leadership.LeaderEpoch == 0
		if !predatesCreation && !predatesReassignment {
			continue
		}

		// A broker that has missed an old change is not merely busy with a new one.
		assignedAt := time.UnixMilli(r.lastWritten(znode.TopicPath(tp.Topic)))
		if now.Sub(assignedAt) > maxChangeGrace {
			return false
		}

		// The controller tells the brokers only once it has written the state.
		sentAt := time.UnixMilli(r.lastWritten(znode.TopicPath(tp.Topic), znode.TopicPartitionStatePath(tp)))
		if sentAt.After(newest) {
			newest = sentAt
		}

		if addsReplicas := len(model.Without(p.Assignment.Replicas, reported.Replicas)) > 0; addsReplicas {
			once = newLogsGrace
			grace += perNewPartition
		} else {
			grace += perReorder
		}
	}
	return grace > 0 && now.Sub(newest) < once+grace
}

// hasBusyReplica reports whether one of tp's brokers was set aside. It may not lead or fetch tp yet.
func (r *round) hasBusyReplica(tp model.TopicPartition) bool {
	return slices.ContainsFunc(r.view.Assignment(tp).Replicas, func(id int32) bool {
		return r.byID[id] != nil && r.byID[id].isBusy
	})
}
