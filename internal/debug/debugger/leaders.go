package debugger

import (
	"cmp"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file moves the leaders of many partitions, in batches. It plans and starts a move.
// leader_batches.go runs the batches, and leader_results.go reports how the move ended.
//
// The work is done by the engine, the controller's state machine. A model.View is a snapshot of what
// the engine knows about the cluster.

// leaderMoves holds the state of the operator's batched leader moves. Only one move runs at a time.
type leaderMoves struct {
	current          *leaderMove            // nil if no move is under way
	progress         *command.BatchProgress // of the current or last move, for the screen
	reorderRequestID uint64                 // the ID of the last request to reorder replicas

	savedOrder *command.SavedOrder // the order of the replicas before a move, so that it can be restored
}

func (m *leaderMoves) isRunning() bool { return m.current != nil }

// A leaderMove tracks an operation that moves partition leaders in batches. It submits one request at
// a time, either to reorder replicas or to elect leaders, and only when the engine is idle. As a result,
// each request is validated against up-to-date state, and a failover waits for at most one request.
type leaderMove struct {
	plan     *command.LeaderPlan
	rollout  *leaders.Rollout // the batches and their results
	before   *model.View      // the cluster when the move began
	scripted bool             // a scenario started the move

	inBatch       bool             // a batch has started and not yet ended
	electionsLeft []model.Strategy // the elections that this batch has yet to run
	nextBatchAt   time.Time        // when the next batch may start
	stopRequested bool             // the operator wants no further batch
}

// moveLeaders plans a leader move and starts it.
func (s *Session) moveLeaders(c command.MoveLeaders) error {
	c.Order = cmp.Or(c.Order, s.leaderMoves.savedOrder)
	plan := leaders.Plan(leaders.OfEngine(s.opt.Engine.View()), c)

	const scripted = false // scenarios have no keyword for this command
	return s.startLeaderMove(plan, scripted)
}

// planLargeElection returns a batched plan for a preferred or unclean election that is too large for
// one batch. It returns nil for any other election.
func planLargeElection(
	view *model.View, strategy model.Strategy, partitions []model.TopicPartition,
) *command.LeaderPlan {
	if len(partitions) <= leaders.ElectionBatch || !slices.Contains(leaders.Elections, strategy) {
		return nil
	}
	needed, _ := state.ToElect(view, strategy, partitions)
	if len(needed) <= leaders.ElectionBatch {
		return nil
	}

	plan := &command.LeaderPlan{
		What:    strategy.String() + " election",
		Outcome: text.Plural(len(needed), "partition") + ", in batches",
	}
	for i := range needed {
		plan.Changes = append(plan.Changes, leaders.OfElection(view, strategy, &needed[i]))
	}
	return plan
}

// startLeaderMove starts executing a leader plan, or tells the operator why it can't.
func (s *Session) startLeaderMove(plan *command.LeaderPlan, scripted bool) error {
	view := s.opt.Engine.View()
	switch {
	case s.leaderMoves.isRunning():
		return s.refuse(model.Warn, "leaders are already being moved; wait for that to finish or stop it")
	case !s.opt.Engine.IsActive():
		return s.refuse(model.Warn, "kstate is not the controller at the moment")
	case plan.Refused != "":
		return s.refuse(model.Warn, text.Printable("cannot "+plan.What+": "+plan.Refused))
	case len(plan.Changes) == 0:
		s.notify(model.Info, text.Printable("nothing to do: "+plan.Outcome))
		return nil
	}

	const defaultBatchSize = 0
	move := &leaderMove{
		plan:     plan,
		rollout:  leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, defaultBatchSize)),
		before:   view,
		scripted: scripted,
	}
	if leaders.Saves(plan) {
		s.leaderMoves.saveOrder(plan, view)
	}
	s.leaderMoves.current = move
	s.leaderMoves.progress = move.rollout.Progress()

	s.markLeaderMove(model.Begins, plan.What)
	s.notify(model.Info, text.Printable(plan.What+": "+plan.Outcome))
	return nil
}

// saveOrder saves the partitions' replica order before a leader move so that the operator can
// restore it. The order is kept only in memory.
func (m *leaderMoves) saveOrder(plan *command.LeaderPlan, view *model.View) {
	// When an interrupted move is retried, build on the order saved by the first attempt.
	var firstAttempt *command.SavedOrder
	wasInterrupted := m.savedOrder != nil && !m.savedOrder.Finished
	if wasInterrupted && m.savedOrder.What == plan.What && leaders.InEffect(view, m.savedOrder) {
		firstAttempt = m.savedOrder
	}
	order := leaders.Remember(view, plan, firstAttempt)

	// If an earlier move drained some brokers and they are still drained, keep its order too.
	if leaders.Drains(view, m.savedOrder) != nil {
		order.Earlier = m.savedOrder
	}

	m.savedOrder = order
}

// stopBatches stops the running leader move once its current batch has finished.
func (s *Session) stopBatches() error {
	if !s.leaderMoves.isRunning() {
		return s.refuse(model.Warn, "no leaders are being moved")
	}
	s.leaderMoves.current.stopRequested = true
	s.notify(model.Info, "stopping after the current batch")
	return nil
}
