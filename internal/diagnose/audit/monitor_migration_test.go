package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestAKRaftControllerIsAnErrorOnlyIfNothingMoreIsKnown(t *testing.T) {
	unknown := []string{"dual-write", "finalized"}
	lostQuorum := []model.Finding{{Severity: model.SeverityError}}
	for name, c := range map[string]struct {
		migration *model.Migration
		want      model.Severity
	}{
		"no migration":  {nil, model.SeverityError},
		"unknown phase": {&model.Migration{Phases: unknown}, model.SeverityError},
		"known phase":   {&model.Migration{Phases: unknown[:1]}, model.SeverityWarning},
		"lost quorum":   {&model.Migration{Phases: unknown, Dangers: lostQuorum}, model.SeverityWarning},
	} {
		list := []model.Finding{{Kind: string(rules.KRaftController), Severity: model.SeverityError}}
		demoteKRaftController(list, c.migration)
		if list[0].Severity != c.want {
			t.Errorf("%s: %v, want %v", name, list[0].Severity, c.want)
		}
	}
}
