package facts

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
)

// IsStale reports whether f's findings may be out of date because the connection to a real cluster is down.
func IsStale(f *frame.Frame) bool { return f.Mode != frame.LabMode && !f.Connection.Connected }

// DeletionOff reports whether topic deletion is disabled (delete.topic.enable=false).
func DeletionOff(f *frame.Frame) bool {
	return slices.ContainsFunc(f.Settings, func(s model.SettingValue) bool {
		return s.Name == "delete.topic.enable" && s.Value == "false"
	})
}

// SizesOf returns the known topic sizes, or nil.
func SizesOf(f *frame.Frame) map[string]finding.TopicSize {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Sizes
}

// OutcomeOf returns the progress of plan p. It returns nil if p is nil or the operator hasn't
// confirmed it yet.
func OutcomeOf(f *frame.Frame, p *command.Plan) *command.PlanProgress {
	if p == nil || f.Outcome == nil || f.Outcome.Number != p.Number {
		return nil
	}
	return f.Outcome
}
