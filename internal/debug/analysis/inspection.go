package analysis

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// An inspection holds what the dashboard's inspector shows for a subject: its znodes and, for a
// broker, its log directories. If the operator has opened the state tree, it also holds two moments,
// Now and Before, so that the tree can mark what the last step changed.

// updateInspection computes and publishes the inspection that j requests. It keeps the previous one
// if nothing has changed, because the dashboard has to process every new inspection.
func (w *Worker) updateInspection(j *job) {
	if j.Inspect == (model.Inspect{}) {
		return
	}
	s := w.snapshot(j.frame)
	if errors.Is(s.Err, ErrLoading) {
		return
	}

	previous := j.answers.Inspection
	inspection := Inspect(j.frame, &s, j.Inspect, previous)
	if inspection == previous {
		return
	}

	w.publish(j, func(newest *job) {
		if newest.Inspect == j.Inspect {
			newest.answers.Inspection = inspection
		}
	})
}

// Inspect returns the inspection that c requests. previous is the last result for the same command,
// or nil. If that result is still up to date, Inspect returns it unchanged.
func Inspect(f *model.Frame, s *Snapshot, c model.Inspect, previous *model.Inspection) *model.Inspection {
	in := &model.Inspection{Subject: c.Subject, At: f.Now}
	read := s.reader(f)
	for _, path := range c.Subject.Paths() {
		in.Znodes = append(in.Znodes, read(path))
	}
	if s.Disk != nil && c.Subject.Kind == model.BrokerSubject {
		in.Dirs = s.Disk(c.Subject.Broker)
	}
	if c.Tree {
		addCurrentMoment(in, f, s)
		addMomentBefore(in, f, cmp.Or(c.Grain, model.EffectGrain))
	}

	// Compare before indexing and searching the tree, which is the slow part.
	if previous != nil && isSameInspection(in, previous) {
		return previous
	}

	if c.Tree {
		statetree.Index(f, in)
		if c.Find != "" {
			in.Find = c.Find
			in.Found, in.Matches = statetree.New(f, in).Find(c.Find)
		}
	}
	return in
}

// isSameInspection reports whether two inspections for the same command show the same state.
func isSameInspection(a, b *model.Inspection) bool {
	if !reflect.DeepEqual(a.Znodes, b.Znodes) || !reflect.DeepEqual(a.Dirs, b.Dirs) {
		return false
	}
	if a.Now == nil { // The command doesn't request the tree.
		return true
	}

	sameMemory := a.Record == b.Record && a.Now.Controller == b.Now.Controller
	sameQueues := a.Now.QueueLen == b.Now.QueueLen && slices.Equal(a.Now.Channels, b.Now.Channels)
	sameZnodes := a.NoZnodes == b.NoZnodes && rootOf(a.Now) == rootOf(b.Now)
	return sameMemory && sameQueues && sameZnodes && a.Since == b.Since
}

// rootOf returns the root of m's znode tree, or nil if the znodes are unknown. Any change to the
// tree replaces the root, so comparing roots detects changes.
func rootOf(m *model.Moment) *znodes.Node {
	if z, ok := m.Znodes.(*maskedZnodes); ok {
		return z.tree.Find("/")
	}
	return nil
}

// addCurrentMoment sets in.Now to the state at frame f, and in.Record to its place in the history.
func addCurrentMoment(in *model.Inspection, f *model.Frame, s *Snapshot) {
	// Prefer the frame's own znodes, because a snapshot of the present is a little newer than the frame.
	now := statetree.MomentOf(f)
	if now.Znodes == nil {
		if s.Err == nil {
			now.Znodes = &s.Znodes
		} else {
			in.NoZnodes = s.Err.Error()
		}
	}

	in.Record = f.Moment()
	in.Now = masked(f, now, in.Record, f.Now)

	// A step that is waiting for its result already has a record, but hasn't changed the state yet.
	if f.Run == model.Waiting {
		in.Record--
	}
}

// addMomentBefore sets in.Before to the state before the most recent step of size grain, if the
// history can reproduce that state.
func addMomentBefore(in *model.Inspection, f *model.Frame, grain model.Grain) {
	history := f.History
	start := lastStepStart(f, grain)
	if start < history.First {
		return
	}
	before, mismatch := history.Moment(start)
	if before == nil || mismatch != "" {
		return
	}

	// A takeover changes every row. Show that only to an operator who has paused the controller.
	tookOver := f.Controller.Self && !before.Controller.Self
	if tookOver && f.Run != model.Paused {
		return
	}

	in.Since = history.Record(start).At
	in.Before = masked(f, before, start, in.Since)
	if f.Mode.Beside() { // The znodes of an observed cluster don't show the progress of deletions.
		in.Before.View = history.WithDeletions(before.View, start)
	}
}

// masked returns a copy of m with the secrets in its znodes hidden, so that it is safe to display.
// m must be the state just before record n, and the last argument must be that record's timestamp.
func masked(f *model.Frame, m *model.Moment, n int, at int64) *model.Moment {
	shown := new(*m)
	shown.Znodes = nil
	shown.Checkpoint = nil // A checkpoint also contains znodes.
	if tree, known := znodes.Of(m); known {
		if IsMirrored(f) {
			CatchUp(&tree, f.History, n, at, f.Connection.Session)
		}
		shown.Znodes = &maskedZnodes{tree}
	}
	return shown
}

// noRecord is lower than any record's number.
const noRecord = -1

// lastStepStart returns the number of the record at which the most recent step began, or noRecord.
// This is the later of two records: the one where the controller last paused, and the one reached
// by stepping back by grain. If the controller isn't being stepped, a whole event counts as one step.
func lastStepStart(f *model.Frame, grain model.Grain) int {
	// If the state comes from observed znodes, only changes to znodes count as steps. The exception is
	// a past topic deletion, whose inferred steps change the state too.
	isInPastDeletion := f.Past != nil && f.Cluster().InferredDeletions.Len() > 0
	if statetree.FollowsZnodes(f) && !isInPastDeletion {
		return lastEpisodeStart(f, func(e *model.Episode) bool { return e.Seen > 0 })
	}

	isStepped := f.Run == model.Paused || f.Pace > 0
	eventStart := lastEpisodeStart(f, func(e *model.Episode) bool { return e.Event != nil })
	for n := f.Moment() - 1; n >= f.History.First; n-- {
		record := f.History.Record(n)
		beginsStep := n == eventStart
		if isStepped {
			beginsStep = !record.Passed && grain.StopsAt(record, model.Phase{})
		}
		if beginsStep || record.Stop {
			return n
		}
	}
	return noRecord
}

// lastEpisodeStart returns the first record of the latest matching episode before f, or noRecord.
// An episode is a run of related records, such as those of one event.
func lastEpisodeStart(f *model.Frame, matches func(*model.Episode) bool) int {
	episodes := f.History.Episodes
	for i := episodes.Search(f.Moment()) - 1; i >= 0; i-- {
		if episode := episodes.At(i); matches(episode) {
			return episode.First
		}
	}
	return noRecord
}
