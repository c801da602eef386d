package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// From the znodes alone, a KRaft controller is reported as an error. The dashboard lowers that to a
// warning if it knows the migration's phase, or has a more specific error to show.
func TestKRaftControllerIsErrorOnlyIfNothingMoreIsKnown(t *testing.T) {
	possiblePhases := []string{"dual-write", "finalized"}
	lostQuorum := []model.Finding{{Severity: model.SeverityError}}

	tests := []struct {
		name      string
		migration *model.Migration
		want      model.Severity
	}{
		{"no migration", nil, model.SeverityError},
		{"unknown phase", &model.Migration{Phases: possiblePhases}, model.SeverityError},
		{"known phase", &model.Migration{Phases: []string{"dual-write"}}, model.SeverityWarning},
		{"lost quorum", &model.Migration{Phases: possiblePhases, Dangers: lostQuorum}, model.SeverityWarning},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			findings := []model.Finding{{Kind: rules.KRaftController, Severity: model.SeverityError}}

			demoteKRaftController(findings, tt.migration)

			if got := findings[0].Severity; got != tt.want {
				t.Errorf("got the severity %s, want %s", got, tt.want)
			}
		})
	}
}
