package replay

import (
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model/frame"
)

// Loaded holds a recorded history that Source.Load has read into memory.
type Loaded struct {
	// Frame holds the source's mode, name and history. Its notices warn of damaged or missing data.
	Frame frame.Frame
	// Start is the index of the record at which to open the history.
	Start int
	// Last is the index of the last record at which the cluster's state is known. That may be
	// before the end, because a controller forgets the cluster when it resigns.
	Last int
	// Remark is a note for the operator that doesn't involve missing data. It may be empty.
	Remark string

	doubtKinds     map[string]string   // each warning's Entry.Doubt, by its text
	bundleSettings *config.Broker      // the settings given when a bundle was made
	bundleAnswers  state.BrokerAnswers // the broker responses stored in a bundle
}

// Snapshot returns the cluster snapshot for frame f of this history, using t as its znodes. The
// given settings, which may be nil, override those stored in a bundle. They don't override a
// recorded controller's own settings.
func (l *Loaded) Snapshot(f *frame.Frame, t *znodes.Tree, given *config.Broker) *state.Snapshot {
	snap := state.SnapshotOf(*t, config.OfSettingValues(f.Settings)).With(l.bundleSettings).With(given)
	if !f.Mode.Observes() {
		return snap.With(config.OfSettingValues(f.Settings))
	}
	return snap
}

// Answers returns the broker responses collected when the bundle was created. They apply to the
// last moment of its history.
func (l *Loaded) Answers() state.BrokerAnswers { return l.bundleAnswers }
