package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file adds causes to "kstate why controller" for tasks that the controller has yet to do, such as a
// topic deletion or a leader election. None of them proves that the controller is stuck, so none is blocking.

// workPending is the Cause.Kind of all the causes in this file.
const workPending = "work-pending"

// addOverdueTaskCause adds a cause for the first task that has waited too long, if there is one.
func (e *explanationBuilder) addOverdueTaskCause() {
	overdue := e.tasksWithStatus(state.Overdue)
	if len(overdue) == 0 {
		return
	}
	task := overdue[0]

	cause := finding.Cause{Kind: workPending, Evidence: []finding.Evidence{e.znodeEvidence(task.Path())}}
	if task.AwaitsBrokers { // only a deletion does
		cause.Text = fmt.Sprintf("the deletion of %s is overdue: %s", text.Printable(task.Topic), e.whyOverdue(task))
		cause.Remedies = e.hints(e.diagnoseOverdueDeletion()...)
	} else {
		// A task prints as a phrase such as "elected leaders for orders".
		cause.Text = fmt.Sprintf("it has not %s, which is overdue: %s", task, e.whyOverdue(task))
		cause.Remedies = e.hints(e.moveControllerUnlessBehind())
	}
	e.Causes = append(e.Causes, cause)
}

// addLeftoverRequestCause adds a cause for the first request in ZooKeeper that concerns something that is
// gone, if there is one.
func (e *explanationBuilder) addLeftoverRequestCause() {
	leftovers := e.tasksWithStatus(state.LeftOver)
	if len(leftovers) == 0 {
		return
	}
	task := leftovers[0]

	e.Causes = append(e.Causes, finding.Cause{
		Kind: workPending,
		Text: fmt.Sprintf("an old request for %s was left behind and won't go away on its own",
			text.Printable(task.Topic)),
		Evidence: []finding.Evidence{e.znodeEvidence(task.Path())},
		Remedies: seeTopicHint(task.Topic),
	})
}

// addTasksOfUnknownAgeCause adds a cause if tasks have been pending for an unknown time, so that the
// controller may be stuck:
//
//	it has not deleted orders yet, and kstate can't tell how long that has been pending
func (e *explanationBuilder) addTasksOfUnknownAgeCause() {
	tasks := e.tasksWithStatus(state.AgeUnknown)
	if len(tasks) == 0 {
		return
	}
	if e.controllerProblem() != "" {
		return // a finding already says what is wrong with the controller
	}

	var evidence []finding.Evidence
	for _, task := range tasks[:min(len(tasks), ShortListLen)] {
		evidence = append(evidence, e.znodeEvidence(task.Path()))
	}

	var remedies []finding.Remedy
	switch {
	case tasks[0].Kind == state.CreateTopic:
		// Moving the controller might only hide what is wrong with the topic.
		remedies = seeTopicHint(tasks[0].Topic)
	case e.newControllerCanStart() && e.worsenedByFailover() == nil:
		// A new controller could start, and wouldn't make another problem worse.
		remedies = e.hints(ifLastedTwoMinutes(moveController()))
	}

	e.Causes = append(e.Causes, finding.Cause{
		Kind:     workPending,
		Text:     fmt.Sprintf("it %s yet, and kstate can't tell how long that has been pending", state.Undone(tasks)),
		Evidence: evidence,
		Remedies: remedies,
	})
}

// addMissingElectionCause adds a cause listing any partitions that the controller has left without a
// leader for no known reason. The fault may be the replica's, which could have lost its log.
func (e *explanationBuilder) addMissingElectionCause() {
	var leaderless []model.TopicPartition
	for _, task := range e.tasksWithStatus(state.Unexplained) {
		leaderless = append(leaderless, task.Leaderless...)
	}
	if len(leaderless) == 0 {
		return
	}
	slices.SortFunc(leaderless, model.TopicPartition.Compare)

	e.Causes = append(e.Causes, finding.Cause{
		Kind: workPending,
		Text: fmt.Sprintf("it may have stopped working: it has not elected a leader for %s, although an in-sync replica is up",
			text.FirstOf(leaderless, maxItemsShown, ", ")),
		Evidence: e.stateEvidenceOfFirstFew(leaderless),
		Remedies: seePartitionHint(leaderless[0]),
	})
}
