package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// safeguards each look at one kind of harm that a plan has done, and propose a longer one that may do less.
// Later ones are put around earlier ones.
var safeguards = []func(c *rules.Checker, p rules.Plan, h *harm) rules.Plan{
	catchUpBeforeShrinking, restartForLeaderEpoch, keepInternalTopics, preventUncleanElections,
}

func catchUpBeforeShrinking(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.CatchUpFirst(p, slices.Concat(h.refusing, h.singleInSync))
}

func restartForLeaderEpoch(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	var ids []int32
	for _, d := range filter(h.rejecting, func(d whatif.RejectingReplica) bool { return d.Answer == model.ErrStaleControllerEpoch }) {
		ids = append(ids, d.Broker)
	}
	return c.RestartAfter(p, ids)
}

func keepInternalTopics(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.CancelFirst(p, h.erasedTopics)
}

func preventUncleanElections(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.DisableUncleanFirst(p, partitionsOf(slices.Concat(h.losses, h.lossesUnlessAssumed)))
}
