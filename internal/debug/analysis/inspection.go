package analysis

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// An inspection holds what the dashboard's inspector shows for a subject: its znodes and, for a
// broker, its log directories. If the operator has opened the state tree, it also holds two moments,
// Now and Before, so that the tree can mark what the last step changed.

// updateInspection computes and publishes the inspection that j requests. It keeps the previous one
// if nothing has changed, because the dashboard has to process every new inspection.
func (w *Worker) updateInspection(j *job) {
	if j.Inspect == (command.Inspect{}) {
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
func Inspect(f *frame.Frame, s *Snapshot, c command.Inspect, previous *frame.Inspection) *frame.Inspection {
	in := &frame.Inspection{Subject: c.Subject}
	read := s.reader(f)
	for _, path := range znode.PathsOf(c.Subject) {
		in.Znodes = append(in.Znodes, read(path))
	}
	if s.Disk != nil && c.Subject.Kind == model.BrokerSubject {
		in.Dirs = s.Disk(c.Subject.Broker)
	}
	if c.Tree {
		addCurrentMoment(in, f, s)
		addMomentBefore(in, f, cmp.Or(c.Grain, model.PhaseGrain))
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
func isSameInspection(a, b *frame.Inspection) bool {
	if !reflect.DeepEqual(a.Znodes, b.Znodes) || !reflect.DeepEqual(a.Dirs, b.Dirs) {
		return false
	}
	if a.Now == nil { // The command doesn't request the tree.
		return true
	}

	sameMemory := a.Record == b.Record && a.Now.Controller == b.Now.Controller
	sameQueues := a.Now.QueueLen == b.Now.QueueLen && slices.Equal(a.Now.Channels, b.Now.Channels)
	sameZnodes := a.NoZnodes == b.NoZnodes && rootOf(a.Now).Equal(rootOf(b.Now))
	return sameMemory && sameQueues && sameZnodes && a.Since == b.Since
}

// rootOf returns the root of m's znode tree, or nil if the znodes are unknown.
func rootOf(m *history.Moment) *znodes.Node {
	if z, ok := m.Znodes.(*maskedZnodes); ok {
		return z.tree.Find("/")
	}
	return nil
}
