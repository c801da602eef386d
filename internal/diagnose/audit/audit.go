package audit

import (
	"context"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// Result is a cluster, and what is wrong with it.
type Result struct {
	File     *state.File
	Survey   *state.Cluster
	Findings []model.Finding // worst first
}

// Run reads a cluster and looks for everything that is wrong. It also lets a controller
// take over a copy, as far as anything makes that doubtful. given are the settings that
// ZooKeeper does not show.
func Run(ctx context.Context, from source.Source, given *config.Broker) (*Result, error) {
	f, err := from.File(ctx, false)
	if err != nil {
		return nil, err
	}
	f.Config.Apply(given)
	s := state.ClusterOf(f)
	stops, err := whatif.StartupBlockers(f, s)
	if err != nil {
		return nil, err
	}
	return &Result{f, s, rules.Findings(s, f.Chroots(), stops)}, nil
}

// Remedies tries on copies what helps, and notes it with the findings.
func (a *Result) Remedies() { whatif.Remedies(a.File, a.Survey, a.Findings) }
