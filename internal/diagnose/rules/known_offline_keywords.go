package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file picks the main reason that a partition isn't online. state.Why returns a keyword, such as
// state.NoLiveIsrMember, for each reason. Several often apply at once, and one of them causes the others.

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

// whyNotOnline returns the text of notOnlineCause for the keyword that mainOfflineKeyword returned.
func (c *knownCluster) whyNotOnline(tp model.TopicPartition, p *model.Partition, keyword string) string {
	switch keyword {
	case "":
		return "the controller has not determined its state"

	// These two reasons can affect all partitions at once, so avoid the cost of collecting their evidence.
	case state.NoStateZnode:
		return c.whyNoStateZnode(tp)
	case state.NoLiveIsrMember:
		return c.whyNoISRMemberIsLive(tp, p)

	default:
		return c.notOnlineCause(tp, p, keyword).Text
	}
}
