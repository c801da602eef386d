package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	// creationGrace is how long a broker may take to create the logs after a topic's replicas change.
	// It handles the controller's requests in order, so its metadata is outdated until then.
	creationGrace = 25 * time.Second
	// maxCreationPolls bounds the wait in case ZooKeeper's clock is ahead of kstate's.
	maxCreationPolls = 20
)

// awaitNewReplicas delays the recheck until the brokers' metadata includes recently created or
// reassigned topics, or until the grace period ends.
func (r *round) awaitNewReplicas(ctx context.Context) {
	// A silent broker is a real fault, whose report shouldn't be delayed.
	if r.anyBrokerHas(state.Silent) {
		return
	}

	r.eachBroker(func(b *broker) {
		// Polling replaces the observation, but the recheck needs the one from the first pass.
		firstPass := b.current
		r.pollNewTopics(ctx, b)
		b.current = firstPass
	})
}

// pollNewTopics requests b's metadata until topicsBeingApplied returns nothing for it. Each poll
// replaces b.current.
func (r *round) pollNewTopics(ctx context.Context, b *broker) {
	for poll := range maxCreationPolls {
		topics := r.topicsBeingApplied(b.current, time.Now())
		if topics == nil {
			return
		}
		if poll > 0 && !r.Clock.Sleep(ctx, r.shortPause()) {
			return
		}

		b.current = newObservation()
		r.askMetadata(ctx, b, topics)
	}
}

// topicsBeingApplied returns the recently created or reassigned topics for which the metadata in o
// is not yet up to date.
func (r *round) topicsBeingApplied(o *observation, now time.Time) []string {
	topics := map[string]bool{}
	for tp, reported := range o.mismatches {
		p := r.view.Partition(tp)
		predatesReassignment := reported.Epoch < p.Leadership.LeaderEpoch &&
			!slices.Equal(reported.Replicas, p.Assignment.Replicas)
		if !reported.Missing && !predatesReassignment {
			continue
		}

		assignedAt := time.UnixMilli(r.lastWritten(model.TopicPath(tp.Topic)))
		if now.Sub(assignedAt) < creationGrace {
			topics[tp.Topic] = true
		}
	}
	return slices.Sorted(maps.Keys(topics))
}
