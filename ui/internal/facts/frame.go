package facts

import (
	"slices"

	"kstate/model"
)

// IsStale reports whether f's findings may be out of date because the connection to a real cluster is down.
func IsStale(f *model.Frame) bool { return f.Mode != model.LabMode && !f.Connection.Connected }

// DeletionOff reports whether topic deletion is disabled (delete.topic.enable=false).
func DeletionOff(f *model.Frame) bool {
	return slices.ContainsFunc(f.Settings, func(s model.SettingValue) bool {
		return s.Name == "delete.topic.enable" && s.Value == "false"
	})
}

// SizesOf returns the known topic sizes, or nil.
func SizesOf(f *model.Frame) map[string]model.TopicSize {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Sizes
}

// OutcomeOf returns the progress of plan p. It returns nil if p is nil or the operator hasn't
// confirmed it yet.
func OutcomeOf(f *model.Frame, p *model.Plan) *model.PlanProgress {
	if p == nil || f.Outcome == nil || f.Outcome.Number != p.Number {
		return nil
	}
	return f.Outcome
}
