package replay

import (
	"cmp"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
)

// LoadedHistory holds a recorded history that Source.Load has read into memory.
type LoadedHistory struct {
	// Frame is what the dashboard shows: the source's mode, name and history, and notices about
	// damaged or missing data.
	Frame frame.Frame

	// StartIndex is the index of the record at which to open the history.
	StartIndex int

	// LastKnownIndex is the index of the last record at which the cluster's state is known. That may be
	// before the end, because a controller forgets the cluster when it resigns.
	LastKnownIndex int

	// OperatorNote is a note for the operator that doesn't involve missing data. It may be empty.
	OperatorNote string

	// warningKinds maps the text of each of the source's warnings to the kind of problem, such as
	// dataDamaged. The notices in Frame have only the text.
	warningKinds map[string]string

	// These are set only if the source is a bundle, a zip file of a cluster's state and history.
	bundleSettings *config.Broker      // the broker settings that its creator supplied
	bundleAnswers  state.BrokerAnswers // the brokers' responses when it was created
}

// copySourceDetails copies what the source has given p besides its records.
func (l *LoadedHistory) copySourceDetails(p *Player) {
	l.Frame.Settings = p.settings
	l.Frame.Summary = p.summary
	l.OperatorNote = p.operatorNote
	l.bundleSettings = p.bundleSettings
	l.bundleAnswers = p.bundleAnswers
}

// lastKnownFrame returns the frame for the last record at which the cluster's state is known.
func (l *LoadedHistory) lastKnownFrame() *frame.Frame {
	return timeline.FrameAt(&l.Frame, l.Frame.History, l.LastKnownIndex)
}

// Snapshot returns the cluster as of frame f of this history, with the given znodes. Its broker
// settings come from the following places, of which later ones take precedence:
//
//  1. the frame
//  2. the bundle, if the source is one
//  3. userSettings, which may be nil
//
// But if kstate itself was the controller, the frame has the settings that it really used, so those
// take precedence over all others.
func (l *LoadedHistory) Snapshot(f *frame.Frame, tree *znodes.Tree, userSettings *config.Broker) *state.Snapshot {
	recorded := config.OfSettingValues(f.Settings)
	snap := state.SnapshotOf(*tree, recorded).With(l.bundleSettings).With(userSettings)

	if kstateWasController := !f.Mode.Observes(); kstateWasController {
		return snap.With(recorded)
	}
	return snap
}

// Answers returns the broker responses that a bundle holds, or the zero value for any other source.
// They apply to the end of the history.
func (l *LoadedHistory) Answers() state.BrokerAnswers { return l.bundleAnswers }

// addWarning adds a notice for the source's warning about damaged or missing data.
func (l *LoadedHistory) addWarning(warning *Line) {
	l.Frame.Doubts++
	l.Frame.Notices.Add(warning.At, model.Warn, warning.What)
	l.warningKinds[warning.What] = warning.Doubt
}

// hasWarning reports whether the source gave a warning with the given text.
func (l *LoadedHistory) hasWarning(text string) bool {
	_, found := l.warningKinds[text]
	return found
}

// warningKind returns the kind of problem that a notice warns about. Any notice that isn't from the
// source is about records that didn't fit in memory.
func (l *LoadedHistory) warningKind(notice frame.Notice) string {
	return cmp.Or(l.warningKinds[notice.Text], dataMissing)
}

// rewordNotices replaces the text of the notices that have oldText, and keeps their kind.
func (l *LoadedHistory) rewordNotices(oldText, newText string) {
	for i := range l.Frame.Notices {
		if notice := &l.Frame.Notices[i]; notice.Text == oldText {
			notice.Text = newText
			l.warningKinds[newText] = l.warningKinds[oldText]
		}
	}
}
