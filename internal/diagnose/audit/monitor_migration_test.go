package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// From the znodes alone, a KRaft controller is reported as an error. The dashboard lowers that to a
// warning if it knows the migration's phase, or has a more specific error to show.
func TestKRaftControllerIsErrorOnlyIfNothingMoreIsKnown(t *testing.T) {
	possiblePhases := []string{"dual-write", "finalized"}
	lostQuorum := []finding.Finding{{Severity: finding.SeverityError}}

	tests := []struct {
		name      string
		migration *finding.Migration
		want      finding.Severity
	}{
		{"no migration", nil, finding.SeverityError},
		{"unknown phase", &finding.Migration{Phases: possiblePhases}, finding.SeverityError},
		{"known phase", &finding.Migration{Phases: []string{"dual-write"}}, finding.SeverityWarning},
		{"lost quorum", &finding.Migration{Phases: possiblePhases, Dangers: lostQuorum}, finding.SeverityWarning},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			findings := []finding.Finding{{Kind: rules.KRaftController, Severity: finding.SeverityError}}

			demoteKRaftController(findings, tt.migration)

			if got := findings[0].Severity; got != tt.want {
				t.Errorf("got the severity %s, want %s", got, tt.want)
			}
		})
	}
}
