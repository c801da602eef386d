package probe

import (
	"context"
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A narrow round is one whose snapshot leaves out topics (Snapshot.Unread). It queries every broker, but
// only about the topics that were read. That can confirm that all is well with them, and nothing more.
// Judging a problem takes the whole cluster, so the round ends at the first suspicion.

// ErrNeedsAllTopics means that a snapshot of some topics can't settle a question. Try again with all topics.
var ErrNeedsAllTopics = errors.New("the brokers' responses must be compared with all topics")

// narrowTimeoutDivisor shortens the wait for a silent broker, which the full round waits for anyway.
const narrowTimeoutDivisor = 4

// spareLogs is how many partitions beyond a topic's last a narrow round lists. An earlier topic with
// that name may have had more partitions, and left their logs behind.
const spareLogs = 100

// runNarrowRound returns the brokers' responses if nothing in them is suspicious, and otherwise ErrNeedsAllTopics.
func (p *Prober) runNarrowRound(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read Read,
) (state.BrokerAnswers, error) {
	impatient := *p
	impatient.ContactTimeout = p.contactTimeout() / narrowTimeoutDivisor
	impatient.RequestTimeout = p.requestTimeout() / narrowTimeoutDivisor

	answers, err := impatient.runRound(ctx, snap, cluster, read)
	switch {
	case ctx.Err() != nil:
		return state.BrokerAnswers{}, ctx.Err()
	case err != nil || !answers.Informative(): // the short timeouts may be to blame
		return state.BrokerAnswers{}, ErrNeedsAllTopics
	}
	return answers, nil
}

func (r *round) isNarrow() bool { return len(r.snap.Unread) > 0 }

// isUnread reports whether the snapshot has at most an outline of topic.
func (r *round) isUnread(topic string) bool {
	_, found := slices.BinarySearch(r.snap.Unread, topic)
	return found
}

// looksWell reports whether the first pass has found nothing wrong, and every broker has answered for every topic.
func (r *round) looksWell(s *suspects) bool {
	isDoubtful := func(b *broker) bool {
		isIncomplete := b.hasGap(state.AboutLeaders) || b.hasGap(state.AboutOffsets)
		return b.Contact != state.Answered || b.hasFailedRequest || isIncomplete || b.HasFailedDir()
	}
	hasUnhealthyPartition := s.offline != nil || s.underReplicated != nil
	return !s.needRecheck && !hasUnhealthyPartition && !slices.ContainsFunc(r.brokers, isDoubtful)
}

// logsToList returns the sorted partitions whose logs the first pass lists, or nil for all logs.
//
// A narrow round without a topic of the user's is about one that doesn't exist yet. Only the full list
// shows whether an earlier topic with its name has left logs behind.
func (r *round) logsToList() (partitions []model.TopicPartition) {
	if !r.isNarrow() {
		return nil
	}

	hasUserTopic := false
	for t := range r.view.Topics() {
		if r.isUnread(t.Name) {
			continue
		}
		hasUserTopic = hasUserTopic || !model.IsInternalTopic(t.Name)

		next := int32(0)
		for n := range t.Partitions() {
			partitions = append(partitions, model.TP(t.Name, n))
			next = max(next, n+1)
		}
		for n := range int32(spareLogs) {
			partitions = append(partitions, model.TP(t.Name, next+n))
		}
	}
	if !hasUserTopic {
		return nil
	}

	slices.SortFunc(partitions, model.TopicPartition.Compare)
	return partitions
}
