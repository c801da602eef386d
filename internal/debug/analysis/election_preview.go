package analysis

import (
	"kstate/engine"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// updateElectionPreview publishes the preview of j's election. The election itself is computed only
// once, but the log end offsets and possible data losses are refreshed from the brokers' latest
// responses.
func (w *Worker) updateElectionPreview(j *job, s *Snapshot) {
	request := j.election
	var preview model.ElectionPreview
	switch {
	case j.answers.Preview != nil:
		preview = *j.answers.Preview
	case request.Move != nil:
		preview = previewMove(j.frame, s, request)
	default:
		preview = *previewElection(j.frame, s, *request)
		addBalanceAdvice(&preview, j.frame.View, request)
	}
	preview.Logs = logEnds(s, preview.Results)
	preview.PassesOver = passesOver(j.frame, s, &preview)
	preview.PossibleLosses = possibleLosses(j.frame, s, preview.Results)

	w.publish(j, func(newest *job) {
		if newest.election == request {
			newest.answers.Preview = &preview
			newest.previewBrokersAt = s.Brokers.At
		}
	})
}

// previewElection computes what the controller would do if it held election c now.
func previewElection(f *frame.Frame, s *Snapshot, c command.PreviewElection) *model.ElectionPreview {
	if f.Mode.Observes() { // kstate only observes the controller.
		return engine.PreviewScope(f.View, model.NoIBP, c.Strategy, c.Scope, observedBrokerConfig(f, s), s.reader(f))
	}

	// kstate's paused controller may not know yet that a broker has started or stopped. It would learn
	// that before it handled a new request, so use the znodes instead. The exception is a controlled
	// shutdown, because only the controller knows which brokers are shutting down.
	view := f.View
	hasUnhandledBrokerChange := f.Pause.Registered != nil
	if hasUnhandledBrokerChange && s.Err == nil && c.Strategy != model.ControlledShutdownStrategy {
		view = s.Decode.clusterOf(&s.Snapshot).View()
	}
	return engine.PreviewScope(view, s.Controller.IBP, c.Strategy, c.Scope, s.Controller.BrokerConfig, s.reader(f))
}

// observedBrokerConfig returns the broker configs that decide whether an observed controller holds
// unclean elections: the static value, if it is known, and the dynamic configs in ZooKeeper.
func observedBrokerConfig(f *frame.Frame, s *Snapshot) map[string]string {
	var static map[string]string
	if setting, known := s.Config.Settings.Lookup(model.UncleanSetting); known {
		static = engine.WithUnclean(nil, setting.Text)
	}

	read := s.reader(f)
	return engine.WithDynamicSettings(static, f.Controller.ID, func(path string) []byte { return read(path).Data })
}

// addBalanceAdvice sets p.Uneven and p.Drained, which tell the operator that reordering replicas
// would balance the leaders better than an election.
func addBalanceAdvice(p *model.ElectionPreview, v *model.View, request *command.PreviewElection) {
	isAnyStrategy := request.Strategy == 0
	nothingToElect := p.Tally.Changes()+p.Tally[model.CannotChange] == 0
	if isAnyStrategy && nothingToElect && leaders.SkewOf(v).Reordering {
		p.Uneven = true
		p.Drained = leaders.LookDrained(v)
		return
	}
	p.Uneven = p.Strategy == model.PreferredStrategy && leaders.LessEven(v, p.Leaders) != ""
}

// previewMove computes how the reassignment in request.Move would affect the partition's leader.
func previewMove(f *frame.Frame, s *Snapshot, request *command.PreviewElection) model.ElectionPreview {
	const unknown = "The next leader is unknown: "

	preview := model.ElectionPreview{Strategy: request.Strategy, Scope: request.Scope, Move: request.Move}
	if s.Err != nil {
		preview.MoveOutcome = unknown + s.Err.Error() + "."
		return preview
	}

	simulated, err := whatif.PreviewReassignment(&s.Snapshot, command.Reassign(*request.Move))
	if err != nil {
		preview.MoveOutcome = unknown + err.Error() + "."
		return preview
	}
	preview.MoveOutcome = simulated.Text
	preview.Summarize(f.Cluster(), []model.PreviewResult{simulated.Result})
	return preview
}
