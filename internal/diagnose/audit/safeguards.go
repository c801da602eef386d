package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// safeguards each look at one kind of harm that steps have done, and propose an order in which they may
// do less. Later ones are put around earlier ones.
var safeguards = []func(c *rules.Checker, steps []model.Change, h *harm) rules.Safeguard{
	leadersBeforeEmptyBroker, recordsBeforeElection, catchUpBeforeShrinking, restartForLeaderEpoch, keepInternalTopics,
}

func leadersBeforeEmptyBroker(c *rules.Checker, steps []model.Change, _ *harm) rules.Safeguard {
	if i := slices.IndexFunc(steps, func(s model.Change) bool { return s.Do == "lose_disk" }); i >= 0 {
		return c.LeadersFirst(steps[i].Broker)
	}
	return rules.Safeguard{}
}

// recordsBeforeElection is for an unclean election that nobody has asked for.
func recordsBeforeElection(c *rules.Checker, steps []model.Change, h *harm) rules.Safeguard {
	if slices.ContainsFunc(steps, func(s model.Change) bool { return s.Do == "elect" || s.Do == "lose_disk" }) {
		return rules.Safeguard{}
	}
	var holders []int32
	for i := range h.losses {
		holders = append(holders, h.losses[i].On...)
	}
	return c.StartFirst(holders)
}

func catchUpBeforeShrinking(c *rules.Checker, _ []model.Change, h *harm) rules.Safeguard {
	return c.CatchUpFirst(slices.Concat(h.refusing, h.alone))
}

func restartForLeaderEpoch(_ *rules.Checker, _ []model.Change, h *harm) rules.Safeguard {
	var ids []int32
	for _, d := range keep(h.hidden, func(d whatif.Defiance) bool { return d.Answer == model.ErrStaleControllerEpoch }) {
		ids = append(ids, d.Broker)
	}
	return rules.RestartAfter(ids)
}

func keepInternalTopics(c *rules.Checker, _ []model.Change, h *harm) rules.Safeguard {
	return c.CancelFirst(h.erased)
}
