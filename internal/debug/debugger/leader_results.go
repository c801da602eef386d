package debugger

import (
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file ends a leaderMove, a batched move of partition leaders, and tells the operator the result.

// endAfterLastBatch ends a leader move that has run all its batches, warning the operator if it fell
// short of its goal.
func (s *Session) endAfterLastBatch(move *leaderMove) {
	level := model.Info
	result := move.rollout.Text()
	hasMisses := len(move.rollout.Misses()) > 0
	if hasMisses {
		level = model.Warn
	}
	if shortfall := leaders.Shortfall(move.plan); shortfall != "" {
		level = model.Warn
		result += "; " + shortfall
	}
	if gained := describeGainedLeaders(move.plan, s.opt.Engine.View()); gained != "" && level == model.Info {
		level = model.Warn
		result += "; " + gained
	}

	reachedGoal := !hasMisses && move.plan.Unmet() == nil
	if reachedGoal && leaders.Saves(move.plan) {
		s.leaderMoves.savedOrder = s.leaderMoves.savedOrder.AsFinished()
	}
	s.endLeaderMove(level, result)
}

// describeGainedLeaders returns a message if a drained broker leads more partitions than planned, which
// can happen when another broker dies during the drain. Otherwise it returns "".
func describeGainedLeaders(plan *command.LeaderPlan, view *model.View) string {
	coversAllPartitions := plan.Command.Scope == model.Scope{}
	for _, b := range plan.Brokers {
		gained := view.Leads(b.Broker) - b.After
		if gained > 0 && coversAllPartitions && slices.Contains(plan.Command.Brokers, b.Broker) {
			count := text.Plural(gained, "other leader")
			return fmt.Sprintf("broker %d has gained %s in the meantime", b.Broker, count)
		}
	}
	return ""
}

// abortLeaderMove ends the current leader move early for the given reason.
func (s *Session) abortLeaderMove(why string) {
	s.endLeaderMove(model.Warn, s.leaderMoves.current.rollout.Stopped(why))
}

// endLeaderMove reports the result of the current leader move and clears it so that another can start.
func (s *Session) endLeaderMove(level model.Level, message string) {
	move := s.leaderMoves.current
	progress := move.rollout.Progress()
	progress.Over = true
	progress.Result = text.Printable(message)
	progress.Level = level
	s.markLeaderMove(model.Ends, move.plan.Result(progress))

	s.leaderMoves.current = nil
	s.leaderMoves.progress = progress
	s.dirty = true
	s.notify(level, text.Printable(progress.What)+": "+progress.Result)
}

// markLeaderMove adds a note to the history that marks the start or end of a leader move.
func (s *Session) markLeaderMove(bracket model.Bracket, message string) {
	s.acceptNow(&model.Remarked{Text: text.Printable(message), Leaders: bracket})
}
