package debugger_test

import (
	"slices"
	"strings"

	"kstate/model"
)

// When the operator abandons the request that a paused controller is working on, kstate promises not to carry
// it out, and to undo what it has done so far. This file records that promise during a round of the twin test
// (see twin_test.go), and checks at the end that it was kept.

// A promise is what kstate has committed to by abandoning a request.
type promise struct {
	requestName      string           // as in "the deletion of a"
	toUndo           model.Withdrawal // the deletions to withdraw, the reassignments to roll back, and so on
	mustRefuseClient bool             // the request's client must get POLICY_VIOLATION
}

// expectAbandoned records the promise for a request. It records none if another request could legitimately have
// the same effect.
func (tw *twin) expectAbandoned(requestName string, toUndo model.Withdrawal) {
	tw.tracef("abandoned: %s", requestName)
	affectsRequests := func(change clusterChange) bool { return change.affectsRequests }
	if tw.operation.hasSeveralRequests || slices.ContainsFunc(tw.changesDuringPause, affectsRequests) {
		return
	}

	tw.promise = &promise{requestName: requestName, toUndo: toUndo}
	if !rejectsReassignment(tw.frame().PendingStep) {
		tw.promise.mustRefuseClient = tw.isClientWaitingFor(requestName)
	}
}

// isClientWaitingFor reports whether a client has sent a request of the named kind, and has no response yet.
func (tw *twin) isClientWaitingFor(requestName string) (waiting bool) {
	tw.cluster.withLock(func() {
		if call := tw.clientCall; call != nil && call.response == nil {
			waiting = strings.Contains(requestName, wordForKind(call.request))
		}
	})
	return waiting
}

// rejectsReassignment reports whether step responds that a reassignment is invalid. The client gets that
// response even if the request is abandoned.
func rejectsReassignment(step model.Step) bool {
	reply, ok := step.(*model.Reply)
	if !ok {
		return false
	}
	response, ok := reply.Response.(*model.AlterPartitionReassignmentsResponse)
	return ok && len(response.Partitions) == 1 && response.Partitions[0].Error == model.ErrInvalidReplicaAssignment
}

// wordForKind returns the word by which kstate's name for a request shows its kind. kstate exposes the kind in
// no other way. If its wording changes, TestEachOracleOfTheTwinsCanFail fails.
func wordForKind(request model.Request) string {
	switch r := request.(type) {
	case *model.ElectLeaders:
		return strings.ToLower(r.Type.String()) // "preferred" or "unclean"
	case *model.DeleteTopics:
		return "deletion"
	default: // AlterPartitionReassignments
		return "reassignment"
	}
}

// brokenPromises reports each effect of the abandoned request that kstate had promised to prevent.
func (tw *twin) brokenPromises() (violations violationList) {
	if tw.promise == nil {
		return nil
	}
	tw.checkClientRefused(&violations)
	tw.checkTopicsSurvived(&violations)
	tw.checkUncleanPrevented(&violations)
	tw.checkReplicasRolledBack(&violations)
	return violations
}

func (tw *twin) checkClientRefused(violations *violationList) {
	if tw.promise.mustRefuseClient && !isPolicyViolation(tw.clientCall.response) {
		violations.addBreachOf(clientIsRefused,
			"%s was refused, but its client was told %+v", tw.promise.requestName, tw.clientCall.response)
	}
}

func (tw *twin) checkTopicsSurvived(violations *violationList) {
	for _, topic := range tw.promise.toUndo.Deletions {
		if !tw.outcomes[model.TP(topic, 0)].exists {
			violations.addBreachOf(topicSurvives, "%s is gone, although its deletion was abandoned", topic)
		}
	}
}

// Abandoning a reassignment can include forbidding unclean elections for its topic.
func (tw *twin) checkUncleanPrevented(violations *violationList) {
	for _, rollback := range tw.promise.toUndo.Reassignments {
		tp := rollback.TopicPartition
		got := tw.outcomes[tp]
		wasForbidden := slices.Contains(tw.promise.toUndo.ForbidUnclean, tp.Topic)
		if wasForbidden && got.hadUncleanElection && got.lostRecords > 0 {
			violations.addBreachOf(uncleanIsPrevented,
				"%s has %+v, although unclean elections were to be prevented", tp, got)
		}
	}
}

func (tw *twin) checkReplicasRolledBack(violations *violationList) {
	for _, rollback := range tw.promise.toUndo.Reassignments {
		tp := rollback.TopicPartition
		got := tw.outcomes[tp]
		extraReplicas := model.Without(got.replicas, rollback.Target)
		if got.exists && len(extraReplicas) > 0 {
			violations.addBreachOf(replicasAreRolledBack,
				"%s is on %v, although it was to return to %v", tp, got.replicas, rollback.Target)
		}
	}
}
