package debugger

import (
	"context"
	"errors"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// On a real cluster, the operator requests some changes by writing znodes, as any ZooKeeper client could.
// This file tells the session's hold.Hold, which decides what a paused controller may do, that those
// requests are the operator's.
//
// A stepped deletion is a topic deletion that the operator requests during a pause in order to step through
// it. Its znode is written only once the operator has confirmed the loss of the records (see markers.go).

var (
	errPauseEnded     = errors.New("the pause ended after the plan was made")
	errAlreadyStepped = errors.New("you are already stepping through its deletion")
	errTakingOver     = errors.New("the controller cannot be paused during a failover")
)

// AnnounceWrite notifies s that the operator is about to write to ZooKeeper. It must be called
// before the write, with the paths of the znodes to be created and the time at which the write was
// planned.
//
// If the write is a deletion that must be stepped, the caller must call RequestStepped instead of writing.
// Nor may it write if AnnounceWrite returns an error, for example because a deletion was planned during a
// pause and that pause has since ended.
func (s *Session) AnnounceWrite(ctx context.Context, created []string, planned time.Time) (mustStep bool, err error) {
	var isStepped bool
	err = s.awaitInLoop(ctx, func() (err error) {
		isStepped, err = s.admitWrite(created, planned)
		return err
	})
	return err == nil && isStepped, err
}

// admitWrite does the work of AnnounceWrite, in the session's loop.
func (s *Session) admitWrite(created []string, planned time.Time) (mustStep bool, err error) {
	if i := slices.IndexFunc(created, isDeletionMarker); i >= 0 {
		topic := znode.ParsePath(created[i]).Topic
		switch {
		case s.hold.IsStepped(topic):
			return false, errAlreadyStepped
		case s.isPausedForOperator() && s.hold.CanStep(topic):
			return true, s.checkCanStep()
		case !s.isPausedForOperator() && s.pauseEndedAt.After(planned):
			return false, errPauseEnded // the operator expects to step through it, but it would run unattended
		}
	}

	s.hold.OperatorWrites(created)
	return false, nil
}

// isDeletionMarker reports whether the znode at path requests the deletion of a topic.
func isDeletionMarker(path string) bool { return znode.ParsePath(path).Kind == znode.DeleteTopicKind }

// isPausedForOperator reports whether the controller is paused, or will be as soon as it has taken over.
func (s *Session) isPausedForOperator() bool {
	return s.stepper.isManual() || s.role.hasPostponedPause()
}

// checkCanStep returns the reason why no stepped deletion can be requested now, or nil.
func (s *Session) checkCanStep() error {
	switch {
	case !s.isPausedForOperator() || s.hold.IsDropDue() || s.resigning:
		return errPauseEnded
	case s.onStandby():
		return errTakingOver
	}
	return nil
}

// RequestStepped requests the stepped deletion of topic, after AnnounceWrite has asked for that. It writes
// nothing to ZooKeeper, but the controller reacts as if the topic's marker had been created.
func (s *Session) RequestStepped(ctx context.Context, topic string) error {
	return s.awaitInLoop(ctx, func() error {
		if err := s.checkCanStep(); err != nil {
			return err
		}

		s.hold.RequestStepped(topic)
		s.showStandIn(topic)
		s.acceptNow(&model.WatchFired{Path: znode.DeleteTopicsPath, Kind: model.NodeChildrenChanged})
		return nil
	})
}

// RetractWrite undoes AnnounceWrite. Call it only if the write definitely did not happen. It never blocks.
func (s *Session) RetractWrite(created []string) {
	s.runInLoop(func() {
		for _, path := range created {
			s.hold.Disown(path)
		}
	})
}

// showsSteppedDeletions reports whether the operator's screen showed the current stepped deletions.
// If there are any, it must also show the current pending step.
func (s *Session) showsSteppedDeletions(seen *command.Screen) bool {
	stepped := s.hold.Stepped()
	if stepped == nil {
		return !seen.HasStepped
	}
	return seen.Position == s.position() && slices.Equal(seen.SteppedTopics, stepped.Withdrawal.Deletions)
}
