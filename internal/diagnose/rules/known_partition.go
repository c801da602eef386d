package rules

import (
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file answers questions about one partition: why it isn't online, and what an election would do.
// state.Why returns a keyword, such as state.NoLiveIsrMember, for each reason that a partition isn't
// online. Several often apply at once, and mainOfflineKeyword picks the most fundamental one.

// keywordsByPrecedence orders the keywords of state.Why so that causes come before their consequences.
var keywordsByPrecedence = []string{
	state.TopicDeleting,
	state.StateZnodeUnparsable,
	state.AssignmentEmpty,
	state.NewerControllerEpoch,
	state.ElectableNow,
	state.NoLiveIsrMember,
	state.IsrEmpty,
	state.LiveIsrNotAssigned,
	state.NoLiveReplica,
	state.NoStateZnode,
	state.UncleanElectionDisabled,
	state.LeaderNone,
	state.LeaderNotLive,
}

// offlineKeywords returns keywords that explain why tp isn't online, as computed by state.Why. It omits any
// keyword that may just be the result of an unreadable znode.
func (c *knownCluster) offlineKeywords(tp model.TopicPartition) []string {
	return slices.DeleteFunc(state.Why(c.view, tp, c.allowsUnclean), func(keyword string) bool {
		needsUnknownEpoch := keyword == state.NewerControllerEpoch && c.epochUnknown()
		return needsUnknownEpoch || c.znodes.CannotTell(keyword, tp.Topic)
	})
}

// mainOfflineKeyword returns the keyword for the most fundamental reason that tp isn't online. It returns ""
// if there is none, which can happen between two controller steps.
func (c *knownCluster) mainOfflineKeyword(tp model.TopicPartition) string {
	keywords := c.offlineKeywords(tp)
	for _, keyword := range keywordsByPrecedence {
		if slices.Contains(keywords, keyword) {
			return keyword
		}
	}
	return ""
}

// whyNotOnline briefly describes the main reason that a partition isn't online, given the keyword
// that mainOfflineKeyword returned for it.
func (c *knownCluster) whyNotOnline(tp model.TopicPartition, p *model.Partition, keyword string) string {
	if keyword == "" {
		return "the controller has not determined its state"
	}

	// Two reasons can affect all partitions at once. For these, return the same text as notOnlineCause
	// without the cost of collecting its evidence.
	switch keyword {
	case state.NoStateZnode:
		return c.whyNoStateZnode(tp)
	case state.NoLiveIsrMember:
		// notOnlineCause has a different text for a topic that may be partly deleted.
		mayBePartlyDeleted := len(c.halfDeleted()) > 0 || c.doubtfulOutages()[tp.Topic]
		if !mayBePartlyDeleted {
			return c.describeLostISR(p.Leadership.ISR)
		}
	}
	return c.notOnlineCause(tp, p, keyword).Text
}

// previewElection returns the result that an election with the given strategy would have for tp.
func (c *knownCluster) previewElection(tp model.TopicPartition, strategy model.Strategy) *model.PreviewResult {
	allowsUnclean := func(topic string) (bool, error) { return c.allowsUnclean(topic), nil }
	results := engine.Preview(c.view, c.protocol(), strategy, []model.TopicPartition{tp}, allowsUnclean)
	return &results[0]
}

// electionOutcome returns the outcome that an election would have for tp, or nil if it would elect no leader.
func (c *knownCluster) electionOutcome(tp model.TopicPartition, strategy model.Strategy) *model.Verdict {
	if result := c.previewElection(tp, strategy); result.Verdict.New != nil {
		return &result.Verdict
	}
	return nil
}

// cleanElectionCandidates returns the brokers that could lead p after a clean election if they were up. These are
// its in-sync replicas, or all its replicas if it has never had a leader.
func (c *knownCluster) cleanElectionCandidates(p *model.Partition) (ids []int32) {
	for _, id := range p.Assignment.Replicas {
		isEligible := p.Leadership == nil || slices.Contains(p.Leadership.ISR, id)
		if isEligible && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// failingElection returns a partition whose topic config makes the election of all offline
// partitions fail, and the resulting error. The error is nil if there is no such partition.
func (c *knownCluster) failingElection() (model.TopicPartition, error) {
	return state.FailingElection(c.view, c.readZnode)
}

// liveReplicas returns tp's replicas whose brokers are live, without duplicates.
func (c *knownCluster) liveReplicas(tp model.TopicPartition) []int32 {
	replicas := model.Distinct(c.view.Assignment(tp).Replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !c.view.IsLive(id) })
}

// writeObstacle returns the reason, if any, that a partition can't accept acks=all writes.
func (c *knownCluster) writeObstacle(tp model.TopicPartition, p *model.Partition) state.Obstacle {
	return c.minISR.TakesWrites(c.view, tp, p).Obstacle
}

// hasStateFromLaterEpoch reports whether p's state was written in a later controller epoch, which prevents
// the current controller from changing it.
func (c *knownCluster) hasStateFromLaterEpoch(p *model.Partition) bool {
	return p.Leadership != nil && p.Leadership.ControllerEpoch > c.view.Epoch && !c.epochUnknown()
}

// partitionsNotBeingDeleted returns an iterator over the partitions of all topics that aren't being deleted.
func partitionsNotBeingDeleted(v *model.View) func(yield func(model.TopicPartition, *model.Partition) bool) {
	return func(yield func(model.TopicPartition, *model.Partition) bool) {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				if !yield(model.TP(t.Name, n), p) {
					return
				}
			}
		}
	}
}
