package ui

import (
	"slices"

	"kstate/model"
)

// mustDrop reports whether the next step cannot be taken. The lab takes an outdated step, as Kafka would.
func mustDrop(f *model.Frame) bool { return f.Outdated != nil && f.Mode == model.ControlMode }

// isStale tells that the findings may be old, because they come over a connection that is lost.
func isStale(f *model.Frame) bool { return f.Mode != model.LabMode && !f.Connection.Connected }

// deletionOff tells that delete.topic.enable is false: no topic can be deleted.
func deletionOff(f *model.Frame) bool {
	return slices.ContainsFunc(f.Settings, func(s model.SettingValue) bool { return s.Name == "delete.topic.enable" && s.Value == "false" })
}

// outcomeOf is nil until the operator has agreed to that plan, which may be nil.
func outcomeOf(f *model.Frame, p *model.Plan) *model.PlanProgress {
	if p == nil || f.Outcome == nil || f.Outcome.Number != p.Number {
		return nil
	}
	return f.Outcome
}
