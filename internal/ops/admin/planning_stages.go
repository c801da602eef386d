package admin

import "kstate/internal/util/progress"

// The stages of making a plan, in order. The progress indicator shows the last one that has been reached.
const (
	stageStarted             = iota
	stagePlanned             // the plan is ready to be simulated
	stageClusterRead         // the znodes for the simulated copy have been read
	stageEarlyFailoverTested // a new controller has been tested on the plan's writes alone
	stageChangeSimulated     // the copy's controller has carried out the plan
	stageFinalFailoverTested // a new controller has been tested on the final state
	stageFinished            // the results have been added to the plan
)

// ShowPlanningProgress starts a progress indicator that shows which stage of planning is running. The caller
// must end the returned task to stop it.
func (a *Administrator) ShowPlanningProgress() *progress.Task {
	a.planningProgress = progress.Begin(a.Ctx, "planning and testing on a copy", progress.Stages)
	a.reportStage(stageStarted)
	return a.planningProgress
}

func (a *Administrator) reportStage(stage int) { a.planningProgress.Set(stage, stageFinished) }
