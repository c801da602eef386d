package analysis

import (
	"cmp"
	"errors"

	"kstate/internal/diagnose/leaders"
	"kstate/model/command"
	"kstate/model/frame"
)

// updatePreviews computes the previews and forecasts that j requests, except for the broker stop
// preview, which needs the diagnostic rules.
func (w *Worker) updatePreviews(j *job) {
	f := j.frame
	needsElection := j.election != nil && !j.previewsStop() && j.answers.Preview == nil
	needsLeaders := j.leaders != nil && j.answers.Leaders == nil
	needsForecast := isPausedAtStep(f)
	drop, needsDrop := j.wantedDrop()

	// A finished election preview is refreshed whenever polling brings new responses from the brokers.
	mayRefreshElection := j.answers.Preview != nil && !j.previewsStop() && f.Asking != nil

	// Avoid taking a snapshot if there is nothing to do.
	if !needsElection && !mayRefreshElection && !needsLeaders && !needsForecast && !needsDrop {
		return
	}
	s := w.snapshot(f)
	if errors.Is(s.Err, ErrLoading) {
		return
	}

	if needsElection || (mayRefreshElection && j.previewBrokersAt != s.Brokers.At) {
		w.updateElectionPreview(j, &s)
	}
	if needsDrop {
		w.updateDrop(j, &s, drop)
	}
	if needsLeaders {
		w.updateLeaderPlan(j, &s)
	}
	if needsForecast {
		w.updateForecast(j, &s)
	}
}

// updateLeaderPlan publishes the plan for the leadership change that j requests, such as a drain.
func (w *Worker) updateLeaderPlan(j *job, s *Snapshot) {
	cmd := command.MoveLeaders(*j.leaders)
	cmd.Order = cmp.Or(cmd.Order, j.frame.SavedOrder)
	plan := leaders.Plan(planningCluster(j.frame, s), cmd)

	w.publish(j, func(newest *job) {
		if newest.leaders == j.leaders {
			newest.answers.Leaders = plan
		}
	})
}

// planningCluster returns the cluster state on which a leadership change is planned.
func planningCluster(f *frame.Frame, s *Snapshot) leaders.Cluster {
	hasBrokerResponses := s.Err == nil && s.Brokers.Asked()

	// kstate's own controller is described by its in-memory state.
	if !f.Mode.Observes() {
		cluster := leaders.OfEngine(f.View)
		if hasBrokerResponses {
			cluster.Asked = s.Decode.clusterOf(&s.Snapshot)
		}
		return cluster
	}

	// For an observed controller, prefer the snapshot, because it shows the failed log directories.
	if hasBrokerResponses {
		return leaders.Of(s.Decode.clusterOf(&s.Snapshot))
	}
	return leaders.Cluster{View: f.View, Releases: s.Config.Releases()}
}
