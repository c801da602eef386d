package facts

import (
	"slices"

	"kstate/model"
)

// IsStale tells that the findings may be old, because they come over a connection that is lost.
func IsStale(f *model.Frame) bool { return f.Mode != model.LabMode && !f.Connection.Connected }

// DeletionOff tells that delete.topic.enable is false: no topic can be deleted.
func DeletionOff(f *model.Frame) bool {
	return slices.ContainsFunc(f.Settings, func(s model.SettingValue) bool { return s.Name == "delete.topic.enable" && s.Value == "false" })
}

// SizesOf returns the known topic sizes, or nil.
func SizesOf(f *model.Frame) map[string]model.TopicSize {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Sizes
}

// OutcomeOf is nil until the operator has agreed to that plan, which may be nil.
func OutcomeOf(f *model.Frame, p *model.Plan) *model.PlanProgress {
	if p == nil || f.Outcome == nil || f.Outcome.Number != p.Number {
		return nil
	}
	return f.Outcome
}
