package timeline

import (
	"cmp"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Znodes returns a fork of the znode tree for f, which must be a frame from the history. It returns
// nil if the znodes are unknown.
func Znodes(f *model.Frame) *znodes.Tree {
	h, n := f.History, f.Past.Record
	m, _ := h.Moment(n)
	t, ok := znodes.Of(m)
	if !ok {
		return nil
	}
	if analysis.IsMirrored(f) {
		analysis.CatchUp(&t, h, n, f.Now, 0)
	}
	return &t
}

// snapshot returns the cluster state for frame f. It is safe for concurrent use.
func (o *Options) snapshot(f *model.Frame) analysis.Snapshot {
	present := o.Snapshot()
	if f.Past == nil {
		return present
	}
	s := analysis.Snapshot{Snapshot: state.Snapshot{Config: cmp.Or(present.Config, state.DefaultConfig())}, Err: analysis.ErrNoZnodes, Decode: present.Decode}
	if t := Znodes(f); t != nil {
		s.Znodes, s.Err = *t, nil
	}
	if f.Mode.Replays() && f.Past.Record >= f.History.End()-1 { // a bundle has the answers of its last moment
		s.Brokers = present.Brokers
	}
	if f.Mode.Beside() {
		return s
	}
	if f.Mode.Replays() {
		present.Controller = engine.DefaultConfig(f.Controller.ID)
	}
	s.Controller = controllerAt(f, present.Controller)
	s.Config = s.Config.With(config.OfShown(f.Settings))
	return s
}

// controllerAt returns the controller's config as it was at frame f. It starts from a copy of the
// present config and reverts the settings that have changed since f.
func controllerAt(f *model.Frame, present engine.Config) engine.Config {
	now := config.Shown(present)
	changed := slices.DeleteFunc(slices.Clone(f.Settings), func(v model.SettingValue) bool { return slices.Contains(now, v) })
	then := present
	then.BrokerConfig = maps.Clone(present.BrokerConfig)
	config.Restore(&then, changed)
	return then
}
