package admin

import (
	"fmt"
	"maps"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A trial is one run of a plan on a simulated copy of the cluster. ZooKeeper doesn't show all the settings that
// a controller acts on, such as unclean.leader.election.enable, so the first trial uses the best guess for each
// unknown one. Each further trial gives one such setting its other value. If the plan then does more harm, it
// names the guess as an assumption.

// runAllTrials runs each trial of p by calling simulate, and adds the results to p. The error wraps
// a *state.MissingFacts if kstate knows too little about the cluster to test the plan.
func runAllTrials(p *Plan, before decodedSnapshot, simulate func(*Plan, decodedSnapshot) error) error {
	// The simulation would mislead without the znodes that a controller reads.
	unread := before.cluster.Coverage().Unread()
	if missing := unread.CheckFacts(whatif.ControllerReads); missing != nil {
		return cannotTestError(p, missing)
	}

	// A trial changes its plan, so keep the original for the further trials.
	original := p.copyForTrial()
	if err := simulate(p, before); err != nil {
		return err
	}
	if p.Refused() != "" || isUnaffectedBySettings(p, before.cluster.View()) {
		return nil
	}

	for _, alternative := range state.Alternatives(before.snap, before.cluster) {
		ifWrong := original.copyForTrial()
		start := decodedSnapshot{snap: alternative.Snapshot, cluster: alternative.Cluster}
		if err := simulate(ifWrong, start); err != nil {
			return err
		}
		if ifWrong.Refused() != "" {
			// Whether the plan is allowed at all depends on the unknown setting.
			return cannotTestError(p, alternative.Assumption.Missing)
		}
		p.addAssumption(alternative.Assumption, ifWrong)
	}
	return nil
}

// isUnaffectedBySettings reports whether p has the same outcome whatever the unknown settings are. That is so for
// an election or a reassignment while all partitions are online.
func isUnaffectedBySettings(p *Plan, v *model.View) bool {
	electsOrReorders := p.batches != nil // only these changes run in batches
	reassigns := len(p.reassignment.partitions) > 0
	allPartitionsOnline := v.PartitionCounts[model.OnlinePartition] == v.PartitionCount()
	return (electsOrReorders || reassigns) && allPartitionsOnline
}

func cannotTestError(p *Plan, missing *state.MissingFacts) error {
	return fmt.Errorf("cannot test the plan to %s: %w", p.What, missing)
}

// copyForTrial returns a copy of p to which a trial can add its results. It unshares the lists and the map that a
// trial adds to. A trial replaces the other fields that it changes, such as lostPartitions, so those can be shared.
func (p *Plan) copyForTrial() *Plan {
	clone := *p
	clone.Checks = nil
	clone.Expect = nil
	clone.Notes = nil
	clone.Warnings = nil
	clone.effects.partitions = maps.Clone(p.effects.partitions)
	return &clone
}

// addAssumption names an assumption in p if it matters, and raises p's risk to match. The ifWrong argument is
// the same plan after a trial in which the assumption was false. The assumption matters if that plan has a
// different risk, or loses records in more partitions.
func (p *Plan) addAssumption(a state.Assumption, ifWrong *Plan) {
	isLostAnyway := setOf(p.effects.lostPartitions)
	var alsoLost []model.TopicPartition
	for _, tp := range ifWrong.effects.lostPartitions {
		if !isLostAnyway[tp] {
			alsoLost = append(alsoLost, tp)
		}
	}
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
		p.effects.atRiskPartitions = append(p.effects.atRiskPartitions, alsoLost...)
		p.warnOf(lossOfRecords, "unless %s is %s, records will be LOST from %s",
			a.Setting, a.Value, text.FirstOf(alsoLost, maxNamesShown, ", "))
	}
}
