package analysis

import (
	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// The inspector's state tree marks what the controller's last step changed, by comparing two moments:
// Now and Before. This file picks them from the history, which is a numbered list of records. How much
// counts as one step depends on the grain, the step size that the operator has chosen.

// addCurrentMoment sets in.Now to the state at frame f, and in.Record to its place in the history.
func addCurrentMoment(in *frame.Inspection, f *frame.Frame, s *Snapshot) {
	// Prefer the frame's own znodes, because a snapshot of the present is a little newer than the frame.
	now := statetree.MomentOf(f)
	if now.Znodes == nil {
		if s.Err == nil {
			now.Znodes = &s.Znodes
		} else {
			in.NoZnodes = s.Err.Error()
		}
	}

	in.Record = f.NextRecord()
	in.Now = maskedMoment(f, now, in.Record, f.Now)

	// A step that is waiting for its result already has a record, but hasn't changed the state yet.
	if f.Run == frame.Waiting {
		in.Record--
	}
}

// addMomentBefore sets in.Before to the state before the most recent step of size grain, if the
// history can reproduce that state.
func addMomentBefore(in *frame.Inspection, f *frame.Frame, grain model.Grain) {
	records := f.History
	start := lastStepStart(f, grain)
	if start < records.First {
		return
	}
	before, mismatch := records.Moment(start)
	if before == nil || mismatch != "" {
		return
	}

	// A takeover changes every row. Show that only to an operator who has paused the controller.
	tookOver := f.Controller.Self && !before.Controller.Self
	if tookOver && f.Run != frame.Paused {
		return
	}

	in.Since = records.Record(start).At
	in.Before = maskedMoment(f, before, start, in.Since)
	if f.Mode.Observes() { // The znodes of an observed cluster don't show the progress of deletions.
		in.Before.View = records.WithDeletions(before.View, start)
	}
}

// maskedMoment returns a copy of m with the secrets in its znodes hidden, so that it can be shown.
// m must be the state just before record n, and the last argument must be that record's timestamp.
func maskedMoment(f *frame.Frame, m *history.Moment, n int, at int64) *history.Moment {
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
func lastStepStart(f *frame.Frame, grain model.Grain) int {
	// If the state comes from observed znodes, only changes to znodes count as steps. The exception is
	// a past topic deletion, whose inferred steps change the state too.
	isInPastDeletion := f.Past != nil && f.Cluster().InferredDeletions.Len() > 0
	if statetree.FollowsZnodes(f) && !isInPastDeletion {
		return lastEpisodeStart(f, func(e *history.Episode) bool { return e.Seen > 0 })
	}

	isStepped := f.Run == frame.Paused || f.Pace > 0
	eventStart := lastEpisodeStart(f, func(e *history.Episode) bool { return e.Event != nil })
	for n := f.NextRecord() - 1; n >= f.History.First; n-- {
		record := f.History.Record(n)
		beginsStep := n == eventStart
		if isStepped {
			beginsStep = !record.SteppedOver && history.StopsAt(grain, record, history.TransitionRun{})
		}
		if beginsStep || record.Stop {
			return n
		}
	}
	return noRecord
}

// lastEpisodeStart returns the first record of the latest matching episode before f, or noRecord.
// An episode is a run of related records, such as those of one event.
func lastEpisodeStart(f *frame.Frame, matches func(*history.Episode) bool) int {
	episodes := f.History.Episodes
	for i := episodes.Search(f.NextRecord()) - 1; i >= 0; i-- {
		if episode := episodes.At(i); matches(episode) {
			return episode.First
		}
	}
	return noRecord
}
