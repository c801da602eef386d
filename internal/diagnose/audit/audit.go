package audit

import (
	"context"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// Result is a cluster, and what is wrong with it.
type Result struct {
	Snapshot *state.Snapshot
	Survey   *state.Cluster
	Findings []model.Finding // worst first
}

// Run reads a cluster and looks for everything that is wrong. It also lets a controller
// take over a copy, as far as anything makes that doubtful.
func Run(ctx context.Context, from source.Source) (*Result, error) {
	f, err := from.Snapshot(ctx, source.ControllerZnodes)
	if err != nil {
		return nil, err
	}
	s := state.ClusterOf(f)
	stops, err := whatif.StartupBlockers(f, s)
	if err != nil {
		return nil, err
	}
	return &Result{f, s, rules.Findings(s, f.OtherChroots(), stops)}, nil
}

// Remedies tries on copies what helps, and notes it with the findings.
func (a *Result) Remedies() { whatif.Remedies(a.Snapshot, a.Survey, a.Findings) }
