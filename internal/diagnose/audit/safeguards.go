package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A safeguard looks at one kind of harm that plan p did in a simulation, and returns a longer plan
// that may do less. It returns p unchanged if it doesn't apply.
type safeguard func(c *rules.Checker, p rules.Plan, h *harm) rules.Plan

// safeguards are tried in this order. Each one wraps the plan that the earlier ones have produced.
var safeguards = []safeguard{
	catchUpBeforeShrinking,
	restartForLeaderEpoch,
	keepInternalTopics,
	preventUncleanElections,
}

// catchUpBeforeShrinking first lets replicas catch up where p would leave too few in sync.
func catchUpBeforeShrinking(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.CatchUpFirst(p, slices.Concat(h.refusing, h.singleInSync))
}

// restartForLeaderEpoch ends p with a restart of the brokers that would reject the controller's
// requests because they remember a higher leader epoch.
func restartForLeaderEpoch(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	var brokers []int32
	for _, replica := range h.rejecting {
		if replica.Answer == model.ErrStaleControllerEpoch {
			brokers = append(brokers, replica.Broker)
		}
	}
	return c.RestartAfter(p, brokers)
}

// keepInternalTopics first cancels the deletions of Kafka's internal topics that p would resume.
func keepInternalTopics(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.CancelFirst(p, h.erasedTopics)
}

// preventUncleanElections first disables unclean election where p would or might lose records.
func preventUncleanElections(c *rules.Checker, p rules.Plan, h *harm) rules.Plan {
	return c.DisableUncleanFirst(p, partitionsOf(slices.Concat(h.losses, h.lossesUnlessAssumed)))
}
