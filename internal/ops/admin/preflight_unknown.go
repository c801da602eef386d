package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// simulateUnknownSettings tests a plan with the best guess for each unknown setting, and again with its other value. If that
// does more harm, the plan names the guess. The error is a *state.MissingFacts if the plan can't be tested.
func simulateUnknownSettings(p *Plan, before decodedSnapshot, try func(*Plan, decodedSnapshot) error) error {
	if missing := before.cluster.Coverage().Unread().CheckFacts(whatif.ControllerReads); missing != nil {
		return untestable(p, missing)
	}
	untried := p.copyForTrial()
	if err := try(p, before); err != nil || p.Refused() != "" {
		return err
	}
	if v := before.cluster.View(); p.batches != nil && v.PartitionCounts[model.OnlinePartition] == v.PartitionCount() {
		return nil // no setting decides an election or a reorder of a partition that is online
	}
	for _, alt := range state.Alternatives(before.snap, before.cluster) {
		other := untried.copyForTrial()
		if err := try(other, decodedSnapshot{alt.Snapshot, alt.Cluster}); err != nil {
			return err
		}
		if other.Refused() != "" {
			return untestable(p, alt.Assumption.Missing)
		}
		p.addAssumption(alt.Assumption, other)
	}
	return nil
}

func untestable(p *Plan, missing *state.MissingFacts) error {
	return fmt.Errorf("cannot test the plan to %s: %w", p.What, missing)
}

// copyForTrial returns a copy to which a trial may add its results.
func (p *Plan) copyForTrial() *Plan {
	c := *p
	c.Checks, c.Expect, c.Notes, c.Warnings = nil, nil, nil, nil
	c.effects.partitions = maps.Clone(p.effects.partitions)
	return &c
}

// addAssumption names an assumption if the plan loses more without it. other is the plan as it is then.
func (p *Plan) addAssumption(a state.Assumption, other *Plan) {
	announced := setOf(p.effects.lost)
	more := slices.DeleteFunc(other.effects.lost, func(tp model.TopicPartition) bool { return announced[tp] })
	if len(more) == 0 && other.Risk == p.Risk {
		return
	}
	p.Assumed = append(p.Assumed, a.String())
	if p.Risk == model.NoDataLoss {
		p.Risk = model.NoDataLossAssumed
	}
	if len(more) > 0 {
		p.effects.atRisk = append(p.effects.atRisk, more...)
		p.warnOf(lossOfRecords, "unless %s is %s, records will be LOST from %s", a.Setting, a.Value, model.FirstOf(more, namesShown, ", "))
	}
}
