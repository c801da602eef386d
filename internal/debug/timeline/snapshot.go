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
	"kstate/model/frame"
)

// Znodes returns a fork of the znode tree for f, which must be a frame from the history. It returns
// nil if the znodes are unknown.
func Znodes(f *frame.Frame) *znodes.Tree {
	record := f.Past.Record
	moment, _ := f.History.Moment(record)
	tree, ok := znodes.Of(moment)
	if !ok {
		return nil
	}

	// A local mirror of ZooKeeper may not have had the controller's latest writes yet.
	if analysis.IsMirrored(f) {
		const unknownSession = 0
		analysis.CatchUp(&tree, f.History, record, f.Now, unknownSession)
	}
	return &tree
}

// snapshot returns the cluster state for frame f. It is safe for concurrent use.
func (o *Options) snapshot(f *frame.Frame) analysis.Snapshot {
	present := o.Snapshot()
	if f.Past == nil {
		return present
	}

	past := analysis.Snapshot{Decode: present.Decode}
	past.Config = cmp.Or(present.Config, state.DefaultConfig())
	if tree := Znodes(f); tree != nil {
		past.Znodes = *tree
	} else {
		past.Err = analysis.ErrNoZnodes
	}

	// The history has no broker responses, but a replayed bundle has those of its last moment.
	if f.Mode.Replays() && f.Past.Record >= f.History.End()-1 {
		past.Brokers = present.Brokers
	}

	// If kstate only observed the controller, it has no settings of its own to restore.
	if f.Mode.Observes() {
		return past
	}

	controller := present.Controller
	if f.Mode.Replays() {
		controller = engine.DefaultConfig(f.Controller.ID)
	}
	past.Controller = controllerConfigAt(f, controller)
	past.Config = past.Config.With(config.OfSettingValues(f.Settings))
	return past
}

// controllerConfigAt returns the controller's config as it was at frame f. It starts from a copy of
// the present config and reverts the settings that have changed since f.
func controllerConfigAt(f *frame.Frame, present engine.Config) engine.Config {
	presentValues := config.ChangeableSettings(present)
	isUnchanged := func(v model.SettingValue) bool { return slices.Contains(presentValues, v) }
	oldValues := slices.DeleteFunc(slices.Clone(f.Settings), isUnchanged)

	past := present
	past.BrokerConfig = maps.Clone(present.BrokerConfig)
	config.Restore(&past, oldValues)
	return past
}
