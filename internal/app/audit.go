package app

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// Audited is a cluster, and what is wrong with it.
type Audited struct {
	File     *state.File
	Survey   *state.Survey
	Findings []model.Finding // worst first
}

// Audit reads a cluster and looks for everything that is wrong. It also lets a controller
// take over a copy, as far as anything makes that doubtful. given are the settings that
// ZooKeeper does not show.
func Audit(ctx context.Context, from Source, given *config.Broker) (*Audited, error) {
	f, err := from.File(ctx, false)
	if err != nil {
		return nil, err
	}
	f.Config.Apply(given)
	s := state.SurveyFile(f)
	stops, err := whatif.Stops(f, s)
	if err != nil {
		return nil, err
	}
	return &Audited{f, s, rules.Findings(s, f.Chroots(), stops)}, nil
}

// Remedies tries on copies what helps, and notes it with the findings.
func (a *Audited) Remedies() { whatif.Remedies(a.File, a.Survey, a.Findings) }
