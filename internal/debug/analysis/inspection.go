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
	last := j.answers.Inspection
	in := Inspect(j.frame, &s, j.Inspect, last)
	if in == last {
		return
	}
	w.publish(j, func(newest *job) {
		if newest.Inspect == j.Inspect {
			newest.answers.Inspection = in
		}
	})
}

// Inspect returns the inspection that c requests. The final argument is the previous result for the
// same command, or nil. If that result is still up to date, Inspect returns it unchanged.
func Inspect(f *model.Frame, s *Snapshot, c model.Inspect, last *model.Inspection) *model.Inspection {
	in := &model.Inspection{Subject: c.Subject, At: f.Now}
	read := s.reader(f)
	for _, path := range c.Subject.Paths() {
		in.Znodes = append(in.Znodes, read(path))
	}
	if s.Disk != nil && c.Subject.Kind == model.BrokerSubject {
		in.Dirs = s.Disk(c.Subject.Broker)
	}
	if c.Tree {
		addMoments(in, f, s, cmp.Or(c.Grain, model.EffectGrain))
	}
	if last != nil && isSameInspection(in, last) {
		return last
	}
	if c.Tree {
		statetree.Index(f, in)
	}
	if c.Tree && c.Find != "" {
		in.Find = c.Find
		in.Found, in.Matches = statetree.New(f, in).Find(c.Find)
	}
	return in
}

func isSameInspection(a, b *model.Inspection) bool {
	if !reflect.DeepEqual(a.Znodes, b.Znodes) || !reflect.DeepEqual(a.Dirs, b.Dirs) {
		return false
	}
	if a.Now == nil {
		return true
	}
	isSameMemory := a.Record == b.Record && a.Now.Controller == b.Now.Controller
	hasSameQueues := a.Now.QueueLen == b.Now.QueueLen && slices.Equal(a.Now.Channels, b.Now.Channels)
	return isSameMemory && hasSameQueues && a.Since == b.Since && a.NoZnodes == b.NoZnodes && rootOf(a.Now) == rootOf(b.Now)
}

// rootOf returns the root of m's znode tree, or nil if the znodes are unknown. Any change to the
// tree replaces the root, so comparing roots detects changes.
func rootOf(m *model.Moment) *znodes.Node {
	if z, ok := m.Znodes.(*maskedZnodes); ok {
		return z.tree.Find("/")
	}
	return nil
}

// addMoments sets in.Now to the state at frame f and, if available, in.Before to the state before
// the most recent step.
func addMoments(in *model.Inspection, f *model.Frame, s *Snapshot, g model.Grain) {
	h := f.History
	in.Record = f.Moment()
	now := statetree.MomentOf(f)
	if now.Znodes == nil && s.Err == nil { // those of the frame are better: a snapshot of the present is a little newer
		now.Znodes = &s.Znodes
	} else if now.Znodes == nil {
		in.NoZnodes = s.Err.Error()
	}
	in.Now = masked(f, now, in.Record, f.Now)
	if f.Run == model.Waiting { // the step has its record already, but its result has yet to change the memory
		in.Record--
	}

	start := lastStepStart(f, g)
	if start < h.First {
		return
	}
	before, differs := h.Moment(start)
	if before == nil || differs != "" {
		return
	}
	tookOver := f.Controller.Self && !before.Controller.Self // which would mark every row of a cluster at rest
	if !tookOver || f.Run == model.Paused {
		in.Since = h.Record(start).At
		in.Before = masked(f, before, start, in.Since)
		if f.Mode.Beside() {
			in.Before.View = h.WithDeletions(before.View, start)
		}
	}
}

// masked returns a copy of m with the secrets in its znodes hidden, so that it is safe to display.
// m must be the state just before record n, and the last argument must be that record's timestamp.
func masked(f *model.Frame, m *model.Moment, n int, at int64) *model.Moment {
	shown := new(*m)
	shown.Znodes = nil
	shown.Checkpoint = nil // it has znodes, too
	if tree, known := znodes.Of(m); known {
		if IsMirrored(f) {
			CatchUp(&tree, f.History, n, at, f.Connection.Session)
		}
		shown.Znodes = &maskedZnodes{tree}
	}
	return shown
}

// lastStepStart returns the number of the record at which the most recent step began, or -1 if
// there is none. This is the later of two records: the one where the controller last paused, and
// the one reached by stepping back by g. If the controller isn't being stepped, a whole event
// counts as one step.
func lastStepStart(f *model.Frame, g model.Grain) int {
	stepsDeletion := f.Past != nil && f.Cluster().InferredDeletions.Len() > 0
	if statetree.FollowsZnodes(f) && !stepsDeletion { // other inferred steps change nothing there
		return lastEpisodeStart(f, func(e *model.Episode) bool { return e.Seen > 0 })
	}
	isStepped := f.Run == model.Paused || f.Pace > 0
	event := lastEpisodeStart(f, func(e *model.Episode) bool { return e.Event != nil })
	for n := f.Moment() - 1; n >= f.History.First; n-- {
		r := f.History.Record(n)
		begins := n == event
		if isStepped {
			begins = !r.Passed && g.StopsAt(r, model.Phase{})
		}
		if begins || r.Stop {
			return n
		}
	}
	return -1
}

func lastEpisodeStart(f *model.Frame, counts func(*model.Episode) bool) int {
	all := f.History.Episodes
	for i := all.Search(f.Moment()) - 1; i >= 0; i-- {
		if counts(all.At(i)) {
			return all.At(i).First
		}
	}
	return -1
}
