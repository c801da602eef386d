package debugger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/hold"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// This file moves the leaders of many partitions, in batches. For each batch, it first reorders the replicas
// so that the new leader is the preferred one, then runs the elections, and then waits briefly. The work is
// done by the engine, the controller's state machine; a model.View is a snapshot of what it knows about the
// cluster.

// leaderMoves holds the state of the operator's batched leader moves. Only one move runs at a time.
type leaderMoves struct {
	current          *leaderRun           // nil if no move is under way
	progress         *model.BatchProgress // of the current or last move, for the screen
	savedOrder       *model.SavedOrder    // the order of the replicas before a move, so that it can be restored
	interrupted      bool                 // the move that set saved has not reached its goal
	reorderRequestID uint64               // the ID of the last request to reorder replicas
}

// A leaderRun tracks an operation that moves partition leaders in batches. It submits one request at a time,
// either to reorder replicas or to elect leaders, and only when the engine is idle. As a result, each request
// is validated against up-to-date state, and a failover waits for at most one request.
type leaderRun struct {
	plan    *model.LeaderPlan
	rollout *leaders.Rollout
	before  *model.View // the cluster when the move began
	step    int         // of the batch: 0 before its reorder, then one for each of leaders.Elections
	resume  time.Time   // when the next batch may begin
	stop    bool        // the operator wants no further batch

	scripted bool // a scenario has started it
}

// moveLeaders plans a leader move and starts it.
func (s *Session) moveLeaders(c model.MoveLeaders) {
	c.Order = cmp.Or(c.Order, s.leaderMoves.savedOrder)
	s.startLeaderMove(leaders.Plan(leaders.OfEngine(s.opt.Engine.View()), c), false) // scenarios have no word for it
}

// planLargeElection returns a batched plan for a preferred or unclean election that is too large for
// one batch. It returns nil for any other election.
func planLargeElection(v *model.View, strategy model.Strategy, tps []model.TopicPartition) *model.LeaderPlan {
	if len(tps) <= leaders.ElectionBatch || !slices.Contains(leaders.Elections, strategy) {
		return nil
	}
	needed, _ := state.ToElect(v, strategy, tps)
	if len(needed) <= leaders.ElectionBatch {
		return nil
	}
	plan := &model.LeaderPlan{What: strategy.String() + " election", Outcome: model.Plural(len(needed), "partition") + ", in batches"}
	for i := range needed {
		plan.Changes = append(plan.Changes, leaders.OfElection(v, strategy, &needed[i]))
	}
	return plan
}

// startLeaderMove starts executing a leader plan, or tells the operator why it can't.
func (s *Session) startLeaderMove(plan *model.LeaderPlan, scripted bool) {
	m, v := &s.leaderMoves, s.opt.Engine.View()
	switch {
	case m.current != nil:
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
	run := &leaderRun{plan: plan, rollout: leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, 0)), before: v, scripted: scripted}
	if leaders.Saves(plan.Command) {
		s.saveOrder(run, v)
	}
	m.current, m.progress = run, run.rollout.Progress()
	s.markHistory(model.Begins, plan.What)
	s.notify(model.Info, model.Printable(plan.What+": "+plan.Outcome))
}

// saveOrder saves the partitions' replica order before a leader move so that the operator can
// restore it. The order is kept only in memory. When an interrupted move is retried, saveOrder
// builds on the order saved by the first attempt. If an earlier move drained some brokers and they
// are still drained, the order saved for that move is kept too.
func (s *Session) saveOrder(run *leaderRun, v *model.View) {
	m := &s.leaderMoves
	var interrupted *model.SavedOrder
	if m.interrupted && m.savedOrder.What == run.plan.What && leaders.InEffect(v, m.savedOrder) {
		interrupted = m.savedOrder
	}
	order := leaders.Remember(v, run.plan, interrupted)
	if leaders.Drains(v, m.savedOrder) != nil {
		order.Earlier = m.savedOrder
	}
	m.savedOrder, m.interrupted = order, true
}

// stopBatches stops the running leader move once its current batch has finished.
func (s *Session) stopBatches() {
	if s.leaderMoves.current == nil {
		s.notify(model.Warn, "no leaders are being moved")
		return
	}
	s.leaderMoves.current.stop = true
	s.notify(model.Info, "stopping after the current batch")
}

// advanceLeaderMove advances the current leader move for as long as the engine is idle. It returns
// the time until the next batch is due, or 0 if it isn't waiting between batches.
func (s *Session) advanceLeaderMove() time.Duration {
	for s.leaderMoves.current != nil && s.hasEngine() && !s.inFlight.hasEventStep() && s.opt.Engine.At() == nil {
		run, v := s.leaderMoves.current, s.opt.Engine.View()
		switch left := run.resume.Sub(s.opt.LabClock.Now()); {
		case !s.opt.Engine.IsActive() || s.resigning:
			s.abortLeaderMove("kstate is no longer the controller")
		case run.step > 0:
			s.electBatch(run, v)
		case run.stop:
			s.endLeaderMove(model.Warn, run.rollout.Interrupted())
		case left > 0:
			return left
		default:
			s.reorderBatch(run, v)
		}
	}
	return 0
}

// reorderBatch starts a batch by reordering its replicas. It stops the leader move instead if the
// cluster has become less healthy since the move started or a target broker isn't responding.
func (s *Session) reorderBatch(run *leaderRun, v *model.View) {
	if why := cmp.Or(leaders.Worse(run.before, v), s.unreachableTarget(run.rollout.Batch())); why != "" {
		s.abortLeaderMove(why)
		return
	}
	run.step++
	if list := run.rollout.ToReorder(leaders.OfEngine(v)); len(list) > 0 {
		s.sendRequest(leaders.ReorderRequest(list))
		s.leaderMoves.reorderRequestID = hold.OperatorRequestBit | s.requests.lastNumber
	}
}

// unreachableTarget returns a message if the batch would move leaders to a broker that is not
// responding to the controller. Otherwise it returns "".
func (s *Session) unreachableTarget(batch []model.LeaderChange) string {
	targets := leaders.Targets(batch)
	for _, c := range s.opt.Env.Channels() {
		if slices.Contains(targets, c.Broker) && (c.Depth > 0 && !c.Connected || c.Silent(s.opt.Clock()) > 0) {
			return fmt.Sprintf("broker %d is not responding", c.Broker)
		}
	}
	return ""
}

// electBatch queues the current batch's next election, or finishes the batch if none is left.
func (s *Session) electBatch(run *leaderRun, v *model.View) {
	if run.step <= len(leaders.Elections) {
		strategy := leaders.Elections[run.step-1]
		run.step++
		if list := run.rollout.ToElect(v, strategy); len(list) > 0 {
			s.queueElection(strategy, list, run.scripted)
		}
		return
	}
	run.rollout.EndBatch(v)
	run.step, run.resume = 0, s.opt.LabClock.Now().Add(leaders.DefaultPause)
	s.leaderMoves.progress, s.dirty = run.rollout.Progress(), true
	if run.rollout.Batch() == nil {
		s.finishLeaders(run)
	}
}

// finishLeaders ends a leader move after its last batch, warning the operator if it fell short of its goal.
func (s *Session) finishLeaders(run *leaderRun) {
	level, text := model.Info, run.rollout.Text()
	if len(run.rollout.Misses()) > 0 {
		level = model.Warn
	}
	if unmet := leaders.Shortfall(run.plan); unmet != "" {
		level, text = model.Warn, text+"; "+unmet
	}
	if gained := gainedMeanwhile(run.plan, s.opt.Engine.View()); gained != "" && level == model.Info {
		level, text = model.Warn, text+"; "+gained
	}
	whole := len(run.rollout.Misses()) == 0 && run.plan.Unmet() == nil
	if whole && leaders.Saves(run.plan.Command) {
		s.leaderMoves.interrupted = false
	}
	s.endLeaderMove(level, text)
}

// gainedMeanwhile returns a message if a drained broker leads more partitions than planned, which
// can happen when another broker dies during the drain. Otherwise it returns "".
func gainedMeanwhile(plan *model.LeaderPlan, v *model.View) string {
	for _, b := range plan.Brokers {
		more := v.Leads(b.Broker) - b.After
		if more > 0 && plan.Command.Scope == (model.Scope{}) && slices.Contains(plan.Command.Brokers, b.Broker) {
			return fmt.Sprintf("broker %d has gained %s in the meantime", b.Broker, model.Plural(more, "other leader"))
		}
	}
	return ""
}

// abortLeaderMove aborts the current leader move for the given reason.
func (s *Session) abortLeaderMove(why string) {
	s.endLeaderMove(model.Warn, s.leaderMoves.current.rollout.Stopped(why))
}

// endLeaderMove reports the result of the current leader move and clears it so that another can start.
func (s *Session) endLeaderMove(level model.Level, text string) {
	p := s.leaderMoves.current.rollout.Progress()
	p.Over, p.Result, p.Level = true, model.Printable(text), level
	s.markHistory(model.Ends, s.leaderMoves.current.plan.Result(p))
	s.leaderMoves.current, s.leaderMoves.progress, s.dirty = nil, p, true
	s.notify(level, model.Printable(p.What)+": "+p.Result)
}

// markHistory adds a note to the history that marks the start or end of a leader move.
func (s *Session) markHistory(b model.Bracket, text string) {
	s.acceptNow(&model.Remarked{Text: model.Printable(text), Leaders: b})
}
