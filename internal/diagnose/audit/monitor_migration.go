package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/frame"
)

// currentMigration returns the state of the KRaft migration, or nil if there is none. It takes the
// state from f if it can. Otherwise it assesses the znodes, but only if the inputs have changed.
func (m *Monitor) currentMigration(f *frame.Frame, inputsChanged bool) *finding.Migration {
	switch {
	case m.Migration == nil || knowsMigration(f):
		return f.Migration
	case inputsChanged:
		return m.Migration(m.cluster)
	}
	return m.migration
}

// knowsMigration reports whether f shows the present state of an observed cluster. Such a frame
// knows more about a KRaft migration than the znodes do.
func knowsMigration(f *frame.Frame) bool { return f.Mode.Observes() && f.Past == nil }

// demoteKRaftController lowers the KRaftController finding from an error to a warning, because a
// KRaft controller is expected during a migration. It does so only if the migration's phase is
// known or the migration has an error that must be listed first, such as a lost quorum. It does
// nothing if migration is nil.
func demoteKRaftController(findings []finding.Finding, migration *finding.Migration) {
	if migration == nil {
		return
	}
	isError := func(f finding.Finding) bool { return f.Severity == finding.SeverityError }
	phaseIsKnown := len(migration.Phases) == 1
	if !phaseIsKnown && !slices.ContainsFunc(migration.Dangers, isError) {
		return
	}

	for i := range findings {
		if f := &findings[i]; f.Kind == rules.KRaftController && isError(*f) {
			f.Severity = finding.SeverityWarning
			f.Text = "KRaft controllers own the cluster: " + migration.Text
		}
	}
}
