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

// AnnounceWrite must be called before the operator writes to ZooKeeper, with the znodes that this creates and the time of
// its plan. A deletion that is announced during a pause is stepped. An error forbids the write: it is a deletion that was
// meant for a pause, and would now run at once.
//
// The write must depend on the controller epoch. It then comes either before a drop, which withdraws it, or not at all.
func (s *Session) AnnounceWrite(ctx context.Context, created []string, planned time.Time) error {
	verdict := make(chan error, 1)
	s.inLoop(func() { verdict <- s.admitWrite(created, planned) })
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

// RetractWrite follows AnnounceWrite if it is certain that nothing was written. It never blocks.
func (s *Session) RetractWrite(created []string) {
	s.inLoop(func() {
		for _, path := range created {
			s.hold.Disown(path)
		}
	})
}

// hasShownStepped reports whether a frame has the deletions that are stepped now and, if there are any, the held step.
func (s *Session) hasShownStepped(seen *model.Frame) bool {
	stepped := s.hold.Stepped()
	if stepped == nil {
		return seen.Stepped == nil
	}
	return seen.Position == s.position() && slices.Equal(seen.SteppedTopics(), stepped.Withdrawal.Deletions)
}

// carryOutStepped is called when the operator continues. Slow motion or a breakpoint shows that they still want to watch.
func (s *Session) carryOutStepped() {
	if s.pace > 0 || slices.ContainsFunc(s.opt.Breakpoints.List(), func(b model.Breakpoint) bool { return b.Stops() }) {
		return
	}
	if deletions := s.hold.CarryOutStepped(); deletions != nil {
		s.notice(model.Info, deletions.What+" will finish without asking you again, even if it has to wait")
	}
}
