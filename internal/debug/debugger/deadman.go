package debugger

import (
	"context"
	"fmt"
	"time"

	"kstate/model"
)

// holding tells whether the controller is paused or slowed down. The cluster then has no
// controller that acts.
func (s *Session) holding() bool {
	return (s.mode == paused && s.inFlight == nil || s.pace > 0) && !s.resetting && !s.gone && !s.onStandby() && s.opt.Engine.At() != nil
}

// deadMan continues if the pause lasted too long without a command. It returns how long it
// may still last; 0 if there is no limit at the moment.
func (s *Session) deadMan() time.Duration {
	if s.opt.DeadMan <= 0 || !s.holding() {
		s.heldSince = 0
		return 0
	}
	now := s.opt.Clock()
	if s.heldSince == 0 {
		s.heldSince = now
	}
	if left := time.Duration(s.continuesAt()-now) * time.Millisecond; left > 0 {
		return left
	}
	text := fmt.Sprintf("paused for %s without a command: the controller continues, because the cluster needs it", s.opt.DeadMan)
	if urgent := s.urgent(); urgent != "" {
		text = fmt.Sprintf("paused for %s without a step: the controller continues, because %s", s.opt.DeadMan, urgent)
	}
	s.run()
	s.heldSince, s.continuedAt = 0, now
	if s.opt.Breakpoints.disarm() || s.pace > 0 { // they would hold it again at once
		s.pace, text = 0, text+"; breakpoints and slow motion are off"
	}
	s.notice(model.Warn, text)
	return 0
}

// extendsPause tells whether a command gives the operator more time. While something urgent waits, only one that
// moves the controller on does.
func (s *Session) extendsPause(c model.Command) bool {
	switch c.(type) {
	case model.StepBy, model.RunUntil, model.Continue:
		return true
	case model.KeepPaused:
		return s.urgent() == ""
	}
	return false // the screen and breakpoints give other commands without an operator, too
}

// continuesAt is when the pause ends by itself, in ms since 1970; 0 if it does not.
func (s *Session) continuesAt() int64 {
	if s.opt.DeadMan <= 0 || s.heldSince == 0 {
		return 0
	}
	return max(s.heldSince, s.commandedAt) + s.opt.DeadMan.Milliseconds()
}

// Resign lets the controller resign, paused or not, and waits until it has. The error is
// that of ctx.
func (s *Session) Resign(ctx context.Context) error {
	s.inLoop(func() {
		s.run()
		s.resigning = true
		s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Stopping{}})
	})
	select {
	case <-s.resigned:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
