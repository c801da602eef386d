package dialogtest

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// AnswerPreview shows the preview that the last command has requested, if it has, and returns s.
func (s *Screen) AnswerPreview() *Screen {
	return s.SetFrame(WithPreview(s.Env.Frame, s.LastCommand(), s.LastRequest()))
}

// AnswerPlan shows plan as the answer to the last command, and returns s.
func (s *Screen) AnswerPlan(plan *command.Plan) *Screen {
	return s.SetFrame(WithPlan(s.Env.Frame, plan, s.LastCommand(), s.LastRequest()))
}

// RenumberPlan replaces the plan with one that differs only in its number.
func (s *Screen) RenumberPlan() {
	f := *s.Env.Frame
	f.Plan = new(*f.Plan)
	f.Plan.Number++
	s.SetFrame(&f)
}

// Refuse gives a refusal as the reply to the last command, and returns s.
func (s *Screen) Refuse(why string) *Screen {
	s.receipt.Refusal = why
	return s
}

// WithPlan returns a copy of f in which plan answers a request for the plan of c.
func WithPlan(f *frame.Frame, plan *command.Plan, c command.Command, request command.RequestID) *frame.Frame {
	answered := *f
	answered.Plan = plan
	answered.Planned = c
	answered.PlanRequest = request
	answered.Outcome = nil
	return &answered
}

// WithPreview returns a copy of f with the preview that c requests, if any. Elections and reorderings are
// computed as in the real program. A broker's stop moves its leaders and is safe, and a reassignment
// elects its first broker.
func WithPreview(f *frame.Frame, c command.Command, request command.RequestID) *frame.Frame {
	answered := *f
	switch c := c.(type) {
	case command.PreviewElection:
		answered.Preview = previewElection(f.View, c)
		answered.PreviewRequest = request
	case command.PreviewLeaders:
		c.Order = f.SavedOrder
		answered.LeaderPreview = leaders.Plan(leaders.OfEngine(f.View), command.MoveLeaders(c))
		answered.LeaderPreviewRequest = request
	}
	return &answered
}

func previewElection(v *model.View, c command.PreviewElection) *model.ElectionPreview {
	if c.Move == nil && !c.Stops {
		return engine.PreviewScope(v, model.NoIBP, c.Strategy, c.Scope, nil, nil)
	}

	var results []model.PreviewResult
	elect := func(tp model.TopicPartition, leader int32) {
		verdict := model.Verdict{Leader: leader, New: &model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}}}
		result := model.PreviewResult{TopicPartition: tp, OldLeader: v.Partition(tp).Leader(), Verdict: verdict}
		results = append(results, result)
	}

	preview := &model.ElectionPreview{Strategy: c.Strategy, Scope: c.Scope, Move: c.Move}
	if c.Move != nil {
		leader := c.Move.Target[0]
		preview.MoveOutcome = fmt.Sprintf("Broker %d will become the leader.", leader)
		elect(c.Move.TopicPartition, leader)
	} else {
		preview.Stop = &model.StopVerdict{Safe: "all is well"}
		for _, tp := range engine.PartitionsOf(v, c.Scope.Subject) {
			if survivors := model.Without(v.Partition(tp).ISR(), []int32{c.Scope.Subject.Broker}); len(survivors) > 0 {
				elect(tp, survivors[0])
			}
		}
	}
	preview.Summarize(v, results)
	return preview
}
