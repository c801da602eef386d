package analysis

import (
	"cmp"
	"errors"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// updatePreviews computes the previews and forecasts that j requests, except for the broker stop preview,
// which needs the diagnostic rules.
func (w *Worker) updatePreviews(j *job) {
	f := j.frame
	previews := j.election != nil && !j.previewsStop() && j.answers.Preview == nil
	hasPreview := j.answers.Preview != nil && !j.previewsStop() && f.Asking != nil
	plansLeaders := j.leaders != nil && j.answers.Leaders == nil
	drop, drops := j.wantedDrop()
	if !isPausedAtStep(f) && !previews && !hasPreview && !plansLeaders && !drops {
		return
	}
	s := w.snapshot(f)
	if errors.Is(s.Err, ErrLoading) {
		return
	}
	if previews || hasPreview && j.previewBrokersAt != s.Brokers.At {
		w.updatePreview(j, &s)
	}
	if drops {
		w.updateDrop(j, &s, drop)
	}
	if plansLeaders {
		plan := planLeaders(f, &s, model.MoveLeaders(*j.leaders))
		w.publish(j, func(newest *job) {
			if newest.leaders == j.leaders {
				newest.answers.Leaders = plan
			}
		})
	}
	if isPausedAtStep(f) {
		w.updateForecast(j, &s)
	}
}

func planLeaders(f *model.Frame, s *Snapshot, c model.MoveLeaders) *model.LeaderPlan {
	c.Order = cmp.Or(c.Order, f.SavedOrder)
	cluster := leaders.OfEngine(f.View)
	if s.Err == nil && s.Brokers.Asked() {
		cluster.Asked = s.Decode.clusterOf(&s.Snapshot)
	}
	if f.Mode.Beside() {
		if cluster.Release = s.Config.Release(); cluster.Asked != nil {
			cluster = leaders.Of(cluster.Asked) // it has the failed log directories
		}
	}
	return leaders.Plan(cluster, c)
}

// updatePreview publishes the preview of j's election. The election itself is computed only once, but the log
// end offsets and possible data losses are refreshed from the brokers' latest responses.
func (w *Worker) updatePreview(j *job, s *Snapshot) {
	var p model.ElectionPreview
	switch {
	case j.answers.Preview != nil:
		p = *j.answers.Preview
	case j.election.Move != nil:
		p = model.ElectionPreview{Strategy: j.election.Strategy, Scope: j.election.Scope, MoveOutcome: moveOutcome(s, *j.election.Move)}
	default:
		p = *previewElection(j.frame, s, *j.election)
		p.Uneven = j.election.Strategy == 0 && p.Tally.Changes()+p.Tally[model.CannotChange] == 0 && leaders.SkewOf(j.frame.View).Reordering
		if p.Uneven {
			p.Drained = leaders.LookDrained(j.frame.View)
		} else if p.Strategy == model.PreferredStrategy {
			p.Uneven = leaders.LessEven(j.frame.View, p.Leaders) != ""
		}
	}
	p.Logs = logEnds(s, p.Results)
	p.PossibleLosses = possibleLosses(j.frame, s, p.Results)
	w.publish(j, func(newest *job) {
		if newest.election == j.election {
			newest.answers.Preview, newest.previewBrokersAt = &p, s.Brokers.At
		}
	})
}

// moveOutcome describes how the given reassignment would affect the partition's leader. See
// model.ElectionPreview.MoveOutcome.
func moveOutcome(s *Snapshot, move model.Reassign) string {
	const unknown = "The next leader is unknown: "
	if s.Err != nil {
		return unknown + s.Err.Error() + "."
	}
	text, err := whatif.PreviewReassignment(&s.Snapshot, move)
	if err != nil {
		return unknown + err.Error() + "."
	}
	return text
}

// possibleLosses returns the reasons why the given elections may lose records, even if they look
// clean. It considers only leaderless partitions and omits those with no known risk. See
// model.ElectionPreview.PossibleLosses.
func possibleLosses(f *model.Frame, s *Snapshot, results []model.PreviewResult) map[model.TopicPartition]string {
	leaderless := slices.DeleteFunc(slices.Clone(results), func(r model.PreviewResult) bool {
		return r.OldLeader != model.NoLeader || r.Effect() != model.ChangesLeader
	})
	if f.Controller.Self || s.Err != nil || len(leaderless) == 0 { // kstate's own controller remembers its deletions
		return nil
	}
	possibleLoss := whatif.PossibleLoss(s.Decode.clusterOf(&s.Snapshot))
	all := map[model.TopicPartition]string{}
	for _, r := range leaderless {
		if why := possibleLoss(r.TopicPartition, r.Verdict.Leader); why != "" {
			all[r.TopicPartition] = why
		}
	}
	return all
}

// logEnds returns the candidates' log end offsets for each unclean election among the given
// results. It returns nil if the brokers haven't been queried. See model.ElectionPreview.Logs.
func logEnds(s *Snapshot, results []model.PreviewResult) map[model.TopicPartition]model.LogEnds {
	unclean := slices.DeleteFunc(slices.Clone(results), func(r model.PreviewResult) bool { return !r.Verdict.Unclean })
	if !s.Brokers.Asked() || s.Err != nil || len(unclean) == 0 {
		return nil
	}
	topics := map[string]bool{}
	for i := range unclean {
		topics[unclean[i].Topic] = true
	}
	cluster := state.ClusterOf(s.OnlyTopics(func(topic string) bool { return topics[topic] }))
	all := map[model.TopicPartition]model.LogEnds{}
	for _, r := range unclean {
		ends := model.LogEnds{ByBroker: map[int32]int64{}}
		for _, c := range r.Verdict.Candidates {
			if end, known := cluster.LogEnd(c.Broker, r.TopicPartition); known {
				ends.ByBroker[c.Broker] = end
			}
		}
		if furthest, known := cluster.LongestLog(r.TopicPartition, r.Verdict.Leader); known {
			ends.Loss = furthest.String()
			ends.Best = furthest.Best()
		}
		all[r.TopicPartition] = ends
	}
	return all
}

func previewElection(f *model.Frame, s *Snapshot, c model.PreviewElection) *model.ElectionPreview {
	read := s.reader(f)
	if !f.Mode.Beside() {
		view := f.View
		// The controller learns who has come or gone before it gets a new request. But only it knows who shuts down.
		if f.Registered != nil && s.Err == nil && c.Strategy != model.ControlledShutdownStrategy {
			view = s.Decode.clusterOf(&s.Snapshot).View()
		}
		return engine.PreviewScope(view, s.Controller.IBP, c, s.Controller.BrokerConfig, read)
	}
	var given map[string]string
	if setting, known := s.Config.Settings.Lookup(model.UncleanSetting); known {
		given = engine.WithUnclean(nil, setting.Text)
	}
	broker := engine.WithDynamicSettings(given, f.Controller.ID, func(path string) []byte { return read(path).Data })
	return engine.PreviewScope(f.View, model.NoIBP, c, broker, read)
}
