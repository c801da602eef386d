package debugger

import (
	"context"
	"errors"
	"slices"
	"time"

	"kstate/model"
)

// This file tells the session's hold.Hold which requests in ZooKeeper are the operator's, and which deletions are stepped.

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
	verdict := make(chan error, 1)
	s.runInLoop(func() { verdict <- s.admitWrite(created, planned) })
	select {
	case err := <-verdict:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *Session) admitWrite(created []string, planned time.Time) error {
	isMarker := func(path string) bool { return model.ParsePath(path).Kind == model.DeleteTopicZnode }
	isPaused := s.stepper.isManual() || s.role.hasPostponedPause()
	switch {
	case !slices.ContainsFunc(created, isMarker):
	case isPaused && s.onStandby():
		return errTakingOver
	case !isPaused && s.pauseEndedAt.After(planned):
		return errPauseEnded
	}
	s.hold.OperatorWrites(created, isPaused)
	return nil
}

// RetractWrite undoes AnnounceWrite. Call it only if the write definitely did not happen. It never blocks.
func (s *Session) RetractWrite(created []string) {
	s.runInLoop(func() {
		for _, path := range created {
			s.hold.Disown(path)
		}
	})
}

// showsSteppedDeletions reports whether the given frame correctly shows which topic deletions the
// operator requested during a pause. If there are any such deletions, the frame must also show the
// current pending step.
func (s *Session) showsSteppedDeletions(seen *model.Frame) bool {
	stepped := s.hold.Stepped()
	if stepped == nil {
		return seen.Stepped == nil
	}
	return seen.Position == s.position() && slices.Equal(seen.SteppedTopics(), stepped.Withdrawal.Deletions)
}

// permitSteppedDeletions lets the topic deletions requested during a pause finish without further confirmation. It
// is called when the operator resumes the controller. It does nothing if slow motion is on or any breakpoint
// can pause the controller, since the operator evidently still wants to watch.
func (s *Session) permitSteppedDeletions() {
	if s.isOperatorWatching() {
		return
	}
	if deletions := s.hold.CarryOutStepped(); deletions != nil {
		s.notify(model.Info, deletions.What+" will finish without asking you again, even if it has to wait")
	}
}
