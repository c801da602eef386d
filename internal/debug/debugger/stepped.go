package debugger

import (
	"context"
	"errors"
	"slices"
	"time"

	"kstate/model"
)

// On a real cluster, the operator requests some changes by writing znodes, as any ZooKeeper client could.
// This file tells the session's hold.Hold, which decides what a paused controller may do, that those
// requests are the operator's.
//
// That matters most for a stepped deletion, which is a topic deletion that the operator requests during a
// pause in order to step through it. It erases data only after a keypress.

var (
	errPauseEnded = errors.New("the pause ended after the plan was made")
	errTakingOver = errors.New("the controller cannot be paused during a failover")
)

// AnnounceWrite notifies s that the operator is about to write to ZooKeeper. It must be called
// before the write, with the paths of the znodes to be created and the time at which the write was
// planned. A topic deletion announced during a pause will erase data only after a keypress.
//
// If AnnounceWrite returns an error, the caller must not write. For example, it returns an error if
// a deletion was planned during a pause and that pause has since ended.
//
// The write must be conditional on the controller epoch, because kstate may start a new epoch in order to
// discard a step. The write will then either fail or have happened in time to be withdrawn.
func (s *Session) AnnounceWrite(ctx context.Context, created []string, planned time.Time) error {
	done := make(chan error, 1)
	s.runInLoop(func() { done <- s.admitWrite(created, planned) })

	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// admitWrite does the work of AnnounceWrite, in the session's loop.
func (s *Session) admitWrite(created []string, planned time.Time) error {
	isPaused := s.stepper.isManual() || s.role.hasPostponedPause()

	// Reject a deletion that the operator expects to step through, but that would run unattended.
	if slices.ContainsFunc(created, isDeletionMarker) {
		if isPaused && s.onStandby() {
			return errTakingOver
		}
		if !isPaused && s.pauseEndedAt.After(planned) {
			return errPauseEnded
		}
	}

	s.hold.OperatorWrites(created, isPaused)
	return nil
}

// isDeletionMarker reports whether the znode at path requests the deletion of a topic.
func isDeletionMarker(path string) bool { return model.ParsePath(path).Kind == model.DeleteTopicZnode }

// RetractWrite undoes AnnounceWrite. Call it only if the write definitely did not happen. It never blocks.
func (s *Session) RetractWrite(created []string) {
	s.runInLoop(func() {
		for _, path := range created {
			s.hold.Disown(path)
		}
	})
}

// showsSteppedDeletions reports whether the given frame, a snapshot of the screen, shows the current
// stepped deletions. If there are any, the frame must also show the current pending step.
func (s *Session) showsSteppedDeletions(seen *model.Frame) bool {
	stepped := s.hold.Stepped()
	if stepped == nil {
		return seen.Stepped == nil
	}
	return seen.Position == s.position() && slices.Equal(seen.SteppedTopics(), stepped.Withdrawal.Deletions)
}

// permitSteppedDeletions lets the stepped deletions finish without further confirmation. It is called
// when the operator resumes the controller. It does nothing if slow motion is on or any breakpoint can
// pause the controller, since the operator evidently still wants to watch.
func (s *Session) permitSteppedDeletions() {
	if s.isOperatorWatching() {
		return
	}

	deletions := s.hold.CarryOutStepped()
	if deletions != nil {
		s.notify(model.Info, deletions.What+" will finish without asking you again, even if it has to wait")
	}
}
