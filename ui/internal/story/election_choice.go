package story

import (
	"slices"

	"kstate/model"
)

// A Choice is an election's decision for one partition.
type Choice struct {
	*model.Elect
	Effect  model.ElectionEffect
	opIndex int // index of the partition's operation in the write, if a leader was chosen
}

// effectOfDecision classifies what a decision does to its partition.
func effectOfDecision(decision *model.Elect) model.ElectionEffect {
	switch verdict := &decision.Verdict; {
	case verdict.Leader == model.NoLeader:
		return model.CannotChange
	case verdict.Unclean:
		return model.ChangesUncleanly
	case decision.Was != nil && decision.Was.Leader == verdict.Leader:
		return model.ElectsAgain
	}
	return model.ChangesLeader
}

// isOldLeaderDown reports whether a decision shows that the partition's previous leader is down.
func isOldLeaderDown(decision *model.Elect) bool {
	if decision.Was == nil {
		return false
	}
	return slices.ContainsFunc(decision.Verdict.Candidates, func(c model.Candidate) bool {
		return c.Broker == decision.Was.Leader && !c.Registered
	})
}

// IsHarmful reports whether the choice could lose records or leaves the partition offline.
func (c Choice) IsHarmful() bool {
	strategy := c.Verdict.Strategy
	isOfflineElection := strategy == model.OfflineStrategy || strategy == model.OfflineUncleanStrategy
	wasOffline := isOfflineElection || (c.Was != nil && c.Was.Leader == model.NoLeader)
	return c.Effect == model.ChangesUncleanly || (c.Effect == model.CannotChange && wasOffline)
}

// mattersMoreThan orders choices for the operator: harmful ones first, then by effect, and then with
// Kafka's internal topics last.
func (c Choice) mattersMoreThan(other Choice) bool {
	if c.IsHarmful() != other.IsHarmful() {
		return c.IsHarmful()
	}
	if c.Effect != other.Effect {
		return c.Effect < other.Effect
	}
	return model.IsInternalTopic(other.Topic) && !model.IsInternalTopic(c.Topic)
}
