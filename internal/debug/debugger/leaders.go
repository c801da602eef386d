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

// leaderMoves is the state of model.MoveLeaders: one at a time.
type leaderMoves struct {
	run         *leaderRun           // nil if none is under way
	progress    *model.BatchProgress // of the last one
	saved       *model.SavedOrder
	interrupted bool   // the run that has saved it has not reached its goal
	request     uint64 // the id of the last reorder
}

// leaderRun gives the engine one step of a batch at a time, and only when it is idle. So each step is checked against
// the very memory that it will meet, and a failover never waits behind more than one.
type leaderRun struct {
	plan    *model.LeaderPlan
	rollout *leaders.Rollout
	before  *model.View
	step    int       // of the batch: 0 before its reorder, then one for each of leaders.Elections
	resume  time.Time // the end of the pause
	stop    bool      // after the batch under way
}

func (s *Session) moveLeaders(c model.MoveLeaders) {
	c.Order = cmp.Or(c.Order, s.leaders.saved)
	s.startLeaders(leaders.Plan(leaders.OfEngine(s.opt.Engine.View()), c))
}

// largeElection is the plan for a preferred or an unclean election that needs more than one batch, or else nil.
func largeElection(v *model.View, strategy model.Strategy, tps []model.TopicPartition) *model.LeaderPlan {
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

func (s *Session) startLeaders(plan *model.LeaderPlan) {
	m, v := &s.leaders, s.opt.Engine.View()
	switch {
	case m.run != nil:
		s.notice(model.Warn, "another change of leaders is under way: wait for it, or stop it")
		return
	case !s.opt.Engine.IsActive():
		s.notice(model.Warn, "kstate is not the controller at the moment")
		return
	case plan.Refused != "":
		s.notice(model.Warn, model.Printable("cannot "+plan.What+": "+plan.Refused))
		return
	case len(plan.Changes) == 0:
		s.notice(model.Info, model.Printable("nothing to do: "+plan.Outcome))
		return
	}
	run := &leaderRun{plan: plan, rollout: leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, 0)), before: v}
	if leaders.Saves(plan.Command) {
		s.saveOrder(run, v)
	}
	m.run, m.progress = run, run.rollout.Progress()
	s.markHistory(model.Begins, plan.What)
	s.notice(model.Info, model.Printable(plan.What+": "+plan.Outcome))
}

// saveOrder keeps the order in memory: it ends with the lab.
func (s *Session) saveOrder(run *leaderRun, v *model.View) {
	m := &s.leaders
	var interrupted *model.SavedOrder
	if m.interrupted && m.saved.What == run.plan.What && leaders.InEffect(v, m.saved) {
		interrupted = m.saved
	}
	order := leaders.Remember(v, run.plan, interrupted)
	if leaders.Drains(v, m.saved) != nil {
		order.Earlier = m.saved
	}
	m.saved, m.interrupted = order, true
}

func (s *Session) stopBatches() {
	if s.leaders.run == nil {
		s.notice(model.Warn, "no change of leaders is under way")
		return
	}
	s.leaders.run.stop = true
	s.notice(model.Info, "stopping after the batch under way")
}

// advanceLeaderMove goes on with a change of leaders. It returns how long its pause still lasts, or 0.
func (s *Session) advanceLeaderMove() time.Duration {
	for s.leaders.run != nil && s.hasEngine() && !s.inFlight.hasEventStep() && s.opt.Engine.At() == nil {
		run, v := s.leaders.run, s.opt.Engine.View()
		switch left := run.resume.Sub(s.opt.LabClock.Now()); {
		case !s.opt.Engine.IsActive() || s.resigning:
			s.stopLeaders("kstate is no longer the controller")
		case run.step > 0:
			s.electBatch(run, v)
		case run.stop:
			s.endLeaders(model.Warn, run.rollout.Interrupted())
		case left > 0:
			return left
		default:
			s.reorderBatch(run, v)
		}
	}
	return 0
}

func (s *Session) reorderBatch(run *leaderRun, v *model.View) {
	if why := cmp.Or(leaders.Worse(run.before, v), s.unreachableTarget(run.rollout.Batch())); why != "" {
		s.stopLeaders(why)
		return
	}
	run.step++
	if list := run.rollout.ToReorder(leaders.OfEngine(v)); len(list) > 0 {
		s.sendRequest(leaders.ReorderRequest(list))
		s.leaders.request = operatorRequestBit | s.lastRequestID
	}
}

// unreachableTarget names a new leader of the batch that does not take the controller's requests; empty if there is none.
func (s *Session) unreachableTarget(batch []model.LeaderChange) string {
	targets := leaders.Targets(batch)
	for _, c := range s.opt.Env.Channels() {
		if slices.Contains(targets, c.Broker) && (c.Depth > 0 && !c.Connected || c.Silent(s.opt.Clock()) > 0) {
			return fmt.Sprintf("broker %d does not answer", c.Broker)
		}
	}
	return ""
}

// electBatch holds the next election of a batch, or ends it after the last.
func (s *Session) electBatch(run *leaderRun, v *model.View) {
	if run.step <= len(leaders.Elections) {
		strategy := leaders.Elections[run.step-1]
		run.step++
		if list := run.rollout.ToElect(v, strategy); len(list) > 0 {
			s.acceptNow(&model.OperatorElects{Strategy: strategy, Partitions: list})
		}
		return
	}
	run.rollout.EndBatch(v)
	run.step, run.resume = 0, s.opt.LabClock.Now().Add(leaders.DefaultPause)
	if s.leaders.progress, s.dirty = run.rollout.Progress(), true; run.rollout.Batch() == nil {
		s.finishLeaders(run)
	}
}

func (s *Session) finishLeaders(run *leaderRun) {
	level, text := model.Info, run.rollout.Text()
	if len(run.rollout.Misses()) > 0 {
		level = model.Warn
	}
	if unmet := leaders.Shortfall(run.plan); unmet != "" {
		level, text = model.Warn, text+"; "+unmet
	}
	whole := len(run.rollout.Misses()) == 0 && run.plan.Unmet() == nil
	if whole && leaders.Saves(run.plan.Command) {
		s.leaders.interrupted = false
	}
	s.endLeaders(level, text)
}

func (s *Session) stopLeaders(why string) {
	s.endLeaders(model.Warn, s.leaders.run.rollout.Stopped(why))
}

func (s *Session) endLeaders(level model.Level, text string) {
	p := s.leaders.run.rollout.Progress()
	p.Over, p.Result, p.Level = true, model.Printable(text), level
	s.markHistory(model.Ends, s.leaders.run.plan.Result(p))
	s.leaders.run, s.leaders.progress, s.dirty = nil, p, true
	s.notice(level, model.Printable(p.What)+": "+p.Result)
}

func (s *Session) markHistory(b model.Bracket, text string) {
	s.acceptNow(&model.Remarked{Text: model.Printable(text), Leaders: b})
}
