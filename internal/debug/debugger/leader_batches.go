package debugger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// This file runs the batches of a leaderMove, which moves the leaders of many partitions. Each batch has
// three stages:
//
//  1. Reorder the replicas, so that the new leader is the preferred one (startBatch).
//  2. Run each kind of election that the batch needs (runNextElection).
//  3. Record the results and wait briefly before the next batch (endBatch).

// advanceLeaderMove advances the current leader move for as long as the engine is idle. It returns
// the time until the next batch is due, or 0 if it isn't waiting between batches.
func (s *Session) advanceLeaderMove() time.Duration {
	for s.leaderMoves.isRunning() && s.isEngineIdle() {
		move := s.leaderMoves.current
		view := s.opt.Engine.View()
		untilNextBatch := move.nextBatchAt.Sub(s.opt.LabClock.Now())

		switch {
		case !s.opt.Engine.IsActive() || s.resigning:
			s.abortLeaderMove("kstate is no longer the controller")
		case move.inBatch && len(move.electionsLeft) > 0:
			s.runNextElection(move, view)
		case move.inBatch:
			s.endBatch(move, view)
		case move.stopRequested:
			s.endLeaderMove(model.Warn, move.rollout.Interrupted())
		case untilNextBatch > 0:
			return untilNextBatch
		default:
			s.startBatch(move, view)
		}
	}
	return 0
}

// startBatch starts a batch by reordering its replicas. It aborts the leader move instead if the
// cluster has become less healthy since the move started or a target broker isn't responding.
func (s *Session) startBatch(move *leaderMove, view *model.View) {
	problem := cmp.Or(leaders.Worse(move.before, view), s.unreachableTarget(move.rollout.Batch()))
	if problem != "" {
		s.abortLeaderMove(problem)
		return
	}

	move.inBatch = true
	move.electionsLeft = leaders.Elections
	if changes := move.rollout.ToReorder(leaders.OfEngine(view)); len(changes) > 0 {
		s.leaderMoves.reorderRequestID = s.sendRequest(leaders.ReorderRequest(changes))
	}
}

// unreachableTarget returns a message if the batch would move leaders to a broker that is not
// responding to the controller. Otherwise it returns "".
func (s *Session) unreachableTarget(batch []command.LeaderChange) string {
	targets := leaders.Targets(batch)
	for _, channel := range s.opt.Env.Channels() {
		if !slices.Contains(targets, channel.Broker) {
			continue
		}
		cannotSend := channel.Depth > 0 && !channel.Connected
		if cannotSend || channel.Silent(s.opt.Clock()) > 0 {
			return fmt.Sprintf("broker %d is not responding", channel.Broker)
		}
	}
	return ""
}

// runNextElection queues the current batch's next kind of election, if any partition needs it.
func (s *Session) runNextElection(move *leaderMove, view *model.View) {
	strategy := move.electionsLeft[0]
	move.electionsLeft = move.electionsLeft[1:]
	if partitions := move.rollout.ToElect(view, strategy); len(partitions) > 0 {
		s.queueElection(strategy, partitions, move.scripted)
	}
}

// endBatch records the current batch's results. After the last batch, it ends the leader move.
func (s *Session) endBatch(move *leaderMove, view *model.View) {
	move.rollout.EndBatch(view)
	move.inBatch = false
	move.nextBatchAt = s.opt.LabClock.Now().Add(leaders.DefaultPause)
	s.leaderMoves.progress = move.rollout.Progress()
	s.dirty = true

	if move.rollout.Batch() == nil {
		s.endAfterLastBatch(move)
	}
}
