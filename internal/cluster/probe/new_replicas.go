package probe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	// creationGrace is how long after a change of a topic's replicas a broker may still be creating their logs. It
	// handles the controller's requests in order, so its metadata waits for that.
	creationGrace = 25 * time.Second
	// maxCreationPolls bounds the wait if ZooKeeper's clock is ahead. There are three in a pause.
	maxCreationPolls = 20
)

// awaitNewReplicas delays the recheck until the brokers' metadata includes recently created or
// reassigned topics, or until the grace period ends.
func (r *round) awaitNewReplicas(ctx context.Context) {
	if slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.Contact == state.Silent }) {
		return // there is a fault to report
	}
	r.eachBroker(func(b *broker) {
		first := b.current
		defer func() { b.current = first }()
		for poll := range maxCreationPolls {
			topics := r.topicsBeingApplied(b.current, time.Now())
			if topics == nil || poll > 0 && !r.Clock.Sleep(ctx, cmp.Or(r.Pause, defaultPause)/3) {
				return
			}
			b.current = newObservation()
			r.askMetadata(ctx, b, topics)
		}
	})
}

// topicsBeingApplied returns the recently created or reassigned topics for which the metadata in l
// is not yet up to date.
func (r *round) topicsBeingApplied(l *observation, now time.Time) []string {
	topics := map[string]bool{}
	for tp, reported := range l.mismatches {
		p := r.view.Partition(tp)
		behind := reported.Missing || reported.Epoch < p.Leadership.LeaderEpoch && !slices.Equal(reported.Replicas, p.Assignment.Replicas)
		if behind && now.Sub(time.UnixMilli(r.lastWritten(model.TopicPath(tp.Topic)))) < creationGrace {
			topics[tp.Topic] = true
		}
	}
	return slices.Sorted(maps.Keys(topics))
}
