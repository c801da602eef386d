package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file writes the answer of "kstate why" for a partition that has no leader:
//
//	orders-0 is offline: its only in-sync replica is on broker 2, which is down
//
// Each reason for that has a keyword, such as state.NoLiveIsrMember, and several usually apply at once.
// Each keyword becomes a cause with that keyword as its Kind. The most fundamental one comes first, and the
// answer quotes it.

// explainLeaderlessPartition sets the keywords and causes for a partition without a leader, and returns the
// answer's opening sentence. The partition must have a keyword, or else be in the state OnlinePartition.
func (e *explanationBuilder) explainLeaderlessPartition(tp model.TopicPartition, p *model.Partition) opening {
	keywords, causes := e.leaderlessKeywordsAndCauses(tp, p)
	mainCause := causes[0]
	mainCause.Text = e.withOfflineReasons(mainCause.Kind, mainCause.Text, tp, p)

	e.Why = keywords
	e.Causes = slices.Concat(
		[]finding.Cause{mainCause},
		e.imminentUncleanElectionCauses(),
		causes[1:],
		e.coordinatorCauses(tp),
		e.controllerCauses(),
	)

	if p.State == model.NewPartition {
		return unhealthyOpening("%s has no leader: %s", tp, mainCause.Text)
	}
	return unhealthyOpening("%s is offline: %s", tp, mainCause.Text)
}

// leaderlessKeywordsAndCauses returns the partition's keywords, and a cause for each in order of precedence.
func (e *explanationBuilder) leaderlessKeywordsAndCauses(
	tp model.TopicPartition, p *model.Partition,
) (keywords []string, causes []finding.Cause) {
	// The controller may consider the partition online although it has no leader and ISR at all.
	if p.State == model.OnlinePartition {
		return []string{state.NoStateZnode}, []finding.Cause{e.staleOnlineStateCause(tp)}
	}

	keywords = e.offlineKeywords(tp)
	for _, keyword := range keywordsByPrecedence {
		if slices.Contains(keywords, keyword) {
			cause := e.offlineKeywordCause(tp, p, keyword)
			// Text output omits an implied cause, so the first one is never marked.
			cause.Implied = len(causes) > 0 && isImpliedKeyword(keyword, p, keywords)
			causes = append(causes, cause)
		}
	}
	return keywords, causes
}

// imminentUncleanElectionCauses returns a warning if an unclean election is about to lose records, or else nil.
func (e *explanationBuilder) imminentUncleanElectionCauses() []finding.Cause {
	if f := First(e.Problems, UncleanElectionImminent); f != nil {
		return []finding.Cause{e.causeFromFinding(f)}
	}
	return nil
}

// offlineKeywordCause returns the cause for one keyword. If that is the deletion of the partition's topic, the
// cause refers the user to the explanation of the topic.
func (e *explanationBuilder) offlineKeywordCause(
	tp model.TopicPartition, p *model.Partition, keyword string,
) finding.Cause {
	cause := e.notOnlineCause(tp, p, keyword)
	if keyword == state.TopicDeleting {
		cause.Remedies = seeTopicHint(tp.Topic)
	}
	return cause
}

// isImpliedKeyword reports whether keyword follows from a more fundamental one among p's keywords.
func isImpliedKeyword(keyword string, p *model.Partition, keywords []string) bool {
	isrOffline := slices.Contains(keywords, state.NoLiveIsrMember)
	switch keyword {
	case state.LeaderNone:
		return true
	case state.LeaderNotLive:
		return isrOffline && slices.Contains(p.ISR(), p.Leader())
	case state.NoLiveReplica:
		allInISR := len(model.Without(p.Assignment.Replicas, p.ISR())) == 0
		return isrOffline && allInISR
	}
	return false
}

// staleOnlineStateCause returns the cause for a partition whose topic was deleted without the
// controller's knowledge and then recreated. The controller still considers the partition online,
// so it won't elect a leader.
func (e *explanationBuilder) staleOnlineStateCause(tp model.TopicPartition) finding.Cause {
	return finding.Cause{
		Kind: state.NoStateZnode,
		Text: "the controller still thinks it is online, because an earlier topic with this " +
			"name was deleted without its knowledge; " + earlierTopicHarm,
		Blocking: true,
		Evidence: []finding.Evidence{
			memoryEvidence("partition %s is %s, without a leader", tp, e.view.PartitionState(tp)),
			e.stateEvidence(tp),
		},
	}
}

// withOfflineReasons completes the text of a keyword's cause if that says only that replicas are offline, and not
// why. It gives the reasons for the replicas that could win a clean election:
//
//	all its replicas are offline, because brokers 1 and 2 are down
func (e *explanationBuilder) withOfflineReasons(
	keyword, causeText string, tp model.TopicPartition, p *model.Partition,
) string {
	// The text for NoLiveIsrMember lacks a reason if unregistered brokers don't account for the whole ISR.
	lacksReason := keyword == state.NoLiveReplica ||
		keyword == state.LeaderNotLive ||
		(keyword == state.NoLiveIsrMember && e.isrHasRegisteredBroker(p.ISR()))
	if !lacksReason {
		return causeText
	}
	return causeText + becauseClause(e.whyReplicasOffline(tp, e.cleanElectionCandidates(p)))
}
