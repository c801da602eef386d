package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The same znodes mean work or damage, depending on how long they have stood. state.Backlog decides that, and this
// file applies its judgement to the findings.

// topicTask returns the ID of the task of the given kind for f's topic.
func topicTask(kind state.TaskKind, f *model.Finding) state.TaskID {
	return state.TaskID{Kind: kind, Topic: f.About().Topic}
}

// applyTaskStatus adjusts f according to the status of the controller task that would resolve it. If the
// task is in progress, f becomes informational. If the task is overdue, f becomes at least a
// warning. If it is stuck, the controller is recorded as f's cause.
func (r *finder) applyTaskStatus(f *model.Finding) {
	id, words := r.taskOf(f)
	switch status := r.statusOf(id); {
	case status == state.Stuck, status == state.Neglected:
		f.Because = cmp.Or(r.idleControllerRoot(), f.Because)
	case status == state.Overdue && words != "" && !f.Is(LeaderNotPreferred): // the finding about its election warns
		r.markOverdue(f, r.znodes.Backlog().Task(id))
	case status == state.InProgress && words != "":
		f.InProgress = true
		f.Severity = model.SeverityInfo
		f.Because = ""
		if !f.Is(DeletionNotBlocked) { // its own words say so, and what is left on the disks
			f.Text = words
			f.Headline = ""
		}
	}
}

// requestPaths returns the path of the request znode if f reports an election or deletion in
// progress. It returns nil for other findings. The znode helps to date the finding, because the
// work can't have begun before it was requested.
func (r *finder) requestPaths(f *model.Finding) (paths []string) {
	if !f.InProgress {
		return nil
	}
	switch id, words := r.taskOf(f); {
	case words == "":
	case id.Kind == state.HandleElection:
		return []string{model.PreferredReplicaElectionPath}
	case id.Kind == state.DeleteTopic:
		return []string{model.DeleteTopicPath(id.Topic)}
	}
	return nil
}

// checkStuck adds a finding if the controller has stopped processing its work.
func checkStuck(r *finder) {
	if r.controllerTrouble() != ControllerNotDraining {
		return
	}
	id := r.status().ID
	f := r.add(ofBroker(id), "the controller, broker %d, has stopped working", id)
	r.addUndone(f, r.tasks(state.Stuck))
}

// addUndone appends the controller's unfinished tasks to f's text and sets f.Since from the task
// that has been idle longest.
func (r *finder) addUndone(f *model.Finding, tasks []state.Task) {
	if len(tasks) == 0 {
		return
	}
	detailed(f, ": it %s", state.Undone(tasks))
	longest := slices.MaxFunc(tasks, func(a, b state.Task) int { return cmp.Compare(a.Idle, b.Idle) })
	f.Since = r.znodes.Timing().Now - longest.Idle.Milliseconds()
}

// awaitsController reports whether f will be resolved by a step that the controller is about to take.
func awaitsController(f *model.Finding) bool {
	return f.InProgress && !f.Is(ReassignmentInProgress, ReassignmentThrottled, LeftoverThrottle)
}

// workInProgress stands for the rule of the one bundle that has all findings with InProgress.
var workInProgress = &Rule{Severity: model.SeverityInfo, Many: "changes are in progress", Label: "in progress"}

// markOverdue raises f to at least a warning and appends the possible causes of the delay to its text.
func (r *finder) markOverdue(f *model.Finding, task state.Task) {
	if f.Severity == model.SeverityInfo {
		f.Severity = model.SeverityWarning
	}
	if f.Headline == "" {
		detailed(f, ": %s", r.whyOverdue(task))
	} else {
		f.Text += "; " + r.whyOverdue(task)
	}
}

// addProgress adds the followers' replication progress on tp to f, if it is known.
func (r *finder) addProgress(f *model.Finding, tp model.TopicPartition, followers []int32) {
	if progress := r.Progress(tp, followers); progress != nil {
		f.Reported = &model.Reported{CopyProgress: progress}
		detailed(f, ": %s", progress)
	}
}
