package debugger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// This file moves the leaders of many partitions, in batches. Each batch has three stages:
//
//  1. Reorder the replicas, so that the new leader is the preferred one (startBatch).
//  2. Run each kind of election that the batch needs (runNextElection).
//  3. Record the results and wait briefly before the next batch (endBatch).
//
// The work is done by the engine, the controller's state machine. A model.View is a snapshot of what
// the engine knows about the cluster.

// leaderMoves holds the state of the operator's batched leader moves. Only one move runs at a time.
type leaderMoves struct {
	current          *leaderMove          // nil if no move is under way
	progress         *model.BatchProgress // of the current or last move, for the screen
	reorderRequestID uint64               // the ID of the last request to reorder replicas

	savedOrder  *model.SavedOrder // the order of the replicas before a move, so that it can be restored
	interrupted bool              // the move that set savedOrder has not reached its goal
}

func (m *leaderMoves) isRunning() bool { return m.current != nil }

// A leaderMove tracks an operation that moves partition leaders in batches. It submits one request at
// a time, either to reorder replicas or to elect leaders, and only when the engine is idle. As a result,
// each request is validated against up-to-date state, and a failover waits for at most one request.
type leaderMove struct {
	plan     *model.LeaderPlan
	rollout  *leaders.Rollout // the batches and their results
	before   *model.View      // the cluster when the move began
	scripted bool             // a scenario started the move

	inBatch       bool             // a batch has started and not yet ended
	electionsLeft []model.Strategy // the elections that this batch has yet to run
	nextBatchAt   time.Time        // when the next batch may start
	stopRequested bool             // the operator wants no further batch
}

// moveLeaders plans a leader move and starts it.
func (s *Session) moveLeaders(c model.MoveLeaders) {
	c.Order = cmp.Or(c.Order, s.leaderMoves.savedOrder)
	plan := leaders.Plan(leaders.OfEngine(s.opt.Engine.View()), c)

	const scripted = false // scenarios have no keyword for this command
	s.startLeaderMove(plan, scripted)
}

// planLargeElection returns a batched plan for a preferred or unclean election that is too large for
// one batch. It returns nil for any other election.
func planLargeElection(view *model.View, strategy model.Strategy, partitions []model.TopicPartition) *model.LeaderPlan {
	if len(partitions) <= leaders.ElectionBatch || !slices.Contains(leaders.Elections, strategy) {
		return nil
	}
	needed, _ := state.ToElect(view, strategy, partitions)
	if len(needed) <= leaders.ElectionBatch {
		return nil
	}

	plan := &model.LeaderPlan{
		What:    strategy.String() + " election",
		Outcome: model.Plural(len(needed), "partition") + ", in batches",
	}
	for i := range needed {
		plan.Changes = append(plan.Changes, leaders.OfElection(view, strategy, &needed[i]))
	}
	return plan
}

// startLeaderMove starts executing a leader plan, or tells the operator why it can't.
func (s *Session) startLeaderMove(plan *model.LeaderPlan, scripted bool) {
	view := s.opt.Engine.View()
	switch {
	case s.leaderMoves.isRunning():
		s.notify(model.Warn, "leaders are already being moved; wait for that to finish or stop it")
		return
	case !s.opt.Engine.IsActive():
		s.notify(model.Warn, "kstate is not the controller at the moment")
		return
	case plan.Refused != "":
		s.notify(model.Warn, model.Printable("cannot "+plan.What+": "+plan.Refused))
		return
	case len(plan.Changes) == 0:
		s.notify(model.Info, model.Printable("nothing to do: "+plan.Outcome))
		return
	}

	const defaultBatchSize = 0
	move := &leaderMove{
		plan:     plan,
		rollout:  leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, defaultBatchSize)),
		before:   view,
		scripted: scripted,
	}
	if leaders.Saves(plan.Command) {
		s.leaderMoves.saveOrder(plan, view)
	}
	s.leaderMoves.current = move
	s.leaderMoves.progress = move.rollout.Progress()

	s.markLeaderMove(model.Begins, plan.What)
	s.notify(model.Info, model.Printable(plan.What+": "+plan.Outcome))
}

// saveOrder saves the partitions' replica order before a leader move so that the operator can
// restore it. The order is kept only in memory.
func (m *leaderMoves) saveOrder(plan *model.LeaderPlan, view *model.View) {
	// When an interrupted move is retried, build on the order saved by the first attempt.
	var firstAttempt *model.SavedOrder
	if m.interrupted && m.savedOrder.What == plan.What && leaders.InEffect(view, m.savedOrder) {
		firstAttempt = m.savedOrder
	}
	order := leaders.Remember(view, plan, firstAttempt)

	// If an earlier move drained some brokers and they are still drained, keep its order too.
	if leaders.Drains(view, m.savedOrder) != nil {
		order.Earlier = m.savedOrder
	}

	m.savedOrder = order
	m.interrupted = true // until the move reaches its goal
}

// stopBatches stops the running leader move once its current batch has finished.
func (s *Session) stopBatches() {
	if !s.leaderMoves.isRunning() {
		s.notify(model.Warn, "no leaders are being moved")
		return
	}
	s.leaderMoves.current.stopRequested = true
	s.notify(model.Info, "stopping after the current batch")
}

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
func (s *Session) unreachableTarget(batch []model.LeaderChange) string {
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

// endAfterLastBatch ends a leader move that has run all its batches, warning the operator if it fell
// short of its goal.
func (s *Session) endAfterLastBatch(move *leaderMove) {
	level := model.Info
	text := move.rollout.Text()
	hasMisses := len(move.rollout.Misses()) > 0
	if hasMisses {
		level = model.Warn
	}
	if shortfall := leaders.Shortfall(move.plan); shortfall != "" {
		level = model.Warn
		text += "; " + shortfall
	}
	if gained := describeGainedLeaders(move.plan, s.opt.Engine.View()); gained != "" && level == model.Info {
		level = model.Warn
		text += "; " + gained
	}

	reachedGoal := !hasMisses && move.plan.Unmet() == nil
	if reachedGoal && leaders.Saves(move.plan.Command) {
		s.leaderMoves.interrupted = false
	}
	s.endLeaderMove(level, text)
}

// describeGainedLeaders returns a message if a drained broker leads more partitions than planned, which
// can happen when another broker dies during the drain. Otherwise it returns "".
func describeGainedLeaders(plan *model.LeaderPlan, view *model.View) string {
	coversAllPartitions := plan.Command.Scope == model.Scope{}
	for _, b := range plan.Brokers {
		gained := view.Leads(b.Broker) - b.After
		if gained > 0 && coversAllPartitions && slices.Contains(plan.Command.Brokers, b.Broker) {
			count := model.Plural(gained, "other leader")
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
func (s *Session) endLeaderMove(level model.Level, text string) {
	move := s.leaderMoves.current
	progress := move.rollout.Progress()
	progress.Over = true
	progress.Result = model.Printable(text)
	progress.Level = level
	s.markLeaderMove(model.Ends, move.plan.Result(progress))

	s.leaderMoves.current = nil
	s.leaderMoves.progress = progress
	s.dirty = true
	s.notify(level, model.Printable(progress.What)+": "+progress.Result)
}

// markLeaderMove adds a note to the history that marks the start or end of a leader move.
func (s *Session) markLeaderMove(bracket model.Bracket, text string) {
	s.acceptNow(&model.Remarked{Text: model.Printable(text), Leaders: bracket})
}
