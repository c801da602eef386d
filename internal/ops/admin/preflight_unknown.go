package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// simulateUnknownSettings runs the trials of a plan. ZooKeeper doesn't show all the settings that a
// controller acts on, so the first trial uses the best guess for each unknown one. Each further trial
// gives one such setting its other value. If that does more harm, the plan names the guess as an
// assumption. The error is a *state.MissingFacts if the plan can't be tested.
func simulateUnknownSettings(p *Plan, before decodedSnapshot, simulate func(*Plan, decodedSnapshot) error) error {
	if missing := before.cluster.Coverage().Unread().CheckFacts(whatif.ControllerReads); missing != nil {
		return untestable(p, missing)
	}

	untested := p.copyForTrial()
	if err := simulate(p, before); err != nil || p.Refused() != "" {
		return err
	}

	// No setting affects an election or a reassignment of a partition that is online.
	v := before.cluster.View()
	onlyMoves := p.batches != nil || len(p.reassignment.partitions) > 0
	if onlyMoves && v.PartitionCounts[model.OnlinePartition] == v.PartitionCount() {
		return nil
	}

	for _, alternative := range state.Alternatives(before.snap, before.cluster) {
		ifWrong := untested.copyForTrial()
		if err := simulate(ifWrong, decodedSnapshot{snap: alternative.Snapshot, cluster: alternative.Cluster}); err != nil {
			return err
		}
		if ifWrong.Refused() != "" {
			return untestable(p, alternative.Assumption.Missing)
		}
		p.addAssumption(alternative.Assumption, ifWrong)
	}
	return nil
}

func untestable(p *Plan, missing *state.MissingFacts) error {
	return fmt.Errorf("cannot test the plan to %s: %w", p.What, missing)
}

// copyForTrial returns a copy of p to which a trial can add its results.
func (p *Plan) copyForTrial() *Plan {
	clone := *p
	clone.Checks = nil
	clone.Expect = nil
	clone.Notes = nil
	clone.Warnings = nil
	clone.effects.partitions = maps.Clone(p.effects.partitions)
	return &clone
}

// addAssumption names an assumption in the plan if it matters. The ifWrong argument is the same plan
// after a trial in which the assumption was false. The assumption matters if that plan has another
// risk, or loses records in more partitions.
func (p *Plan) addAssumption(a state.Assumption, ifWrong *Plan) {
	lostAnyway := setOf(p.effects.lost)
	alsoLost := slices.DeleteFunc(ifWrong.effects.lost, func(tp model.TopicPartition) bool { return lostAnyway[tp] })
	if len(alsoLost) == 0 && ifWrong.Risk == p.Risk {
		return
	}

	p.Assumed = append(p.Assumed, a.String())
	switch {
	case p.Risk == command.NoDataLoss:
		p.Risk = command.NoDataLossAssumed
	case p.Risk == command.Untested && ifWrong.Risk == command.MayLoseData:
		p.Risk = command.MayLoseData // one trial has shown a loss, and none has shown that the plan is safe
	}
	if len(alsoLost) > 0 {
		p.effects.atRisk = append(p.effects.atRisk, alsoLost...)
		p.warnOf(lossOfRecords, "unless %s is %s, records will be LOST from %s",
			a.Setting, a.Value, text.FirstOf(alsoLost, namesShown, ", "))
	}
}
