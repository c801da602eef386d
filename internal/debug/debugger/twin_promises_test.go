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
	what          string           // names the request, as in "the deletion of a"
	undoes        model.Withdrawal // the deletions to cancel, the reassignments to roll back, and so on
	refusesClient bool             // the request's client is still waiting, and must get POLICY_VIOLATION
}

// expectAbandoned records the promise for the request named what. It records none if another request could
// legitimately have the same effect.
func (tw *twin) expectAbandoned(what string, undoes model.Withdrawal) {
	tw.tracef("abandoned: %s", what)
	affectsRequests := func(change clusterChange) bool { return change.affectsRequests }
	if tw.operation.hasSeveralRequests || slices.ContainsFunc(tw.changesDuringPause, affectsRequests) {
		return
	}

	isRejectedAnyway := rejectsReassignment(tw.frame().At)
	tw.cluster.withLock(func() {
		call := tw.clientCall
		isClientWaiting := call != nil && call.response == nil
		tw.promise = &promise{
			what:          what,
			undoes:        undoes,
			refusesClient: isClientWaiting && !isRejectedAnyway && namesKindOf(what, call.request),
		}
	})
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

// namesKindOf reports whether what, kstate's name for a request, is of the same kind as a client's request.
// kstate exposes the kind only in words. If those change, TestEachOracleOfTheTwinsCanFail fails.
func namesKindOf(what string, request model.Request) bool {
	switch r := request.(type) {
	case *model.ElectLeaders:
		return strings.Contains(what, strings.ToLower(r.Type.String())) // "preferred" or "unclean"
	case *model.DeleteTopics:
		return strings.Contains(what, "deletion")
	default:
		return strings.Contains(what, "reassignment")
	}
}

// brokenPromises reports each effect of the abandoned request that kstate had promised to prevent.
func (tw *twin) brokenPromises() (violations violationList) {
	promised := tw.promise
	if promised == nil {
		return nil
	}

	if promised.refusesClient && !isPolicyViolation(tw.clientCall.response) {
		violations.addf(clientIsRefused, "%s was refused, but its client was told %+v", promised.what, tw.clientCall.response)
	}
	for _, topic := range promised.undoes.Deletions {
		if !tw.outcomes[model.TP(topic, 0)].exists {
			violations.addf(topicSurvives, "%s is gone, although its deletion was abandoned", topic)
		}
	}
	for _, rollback := range promised.undoes.Reassignments {
		tp := rollback.TopicPartition
		got := tw.outcomes[tp]

		lostByUncleanElection := got.hadUncleanElection && got.lostRecords > 0
		if lostByUncleanElection && slices.Contains(promised.undoes.ForbidUnclean, tp.Topic) {
			violations.addf(uncleanIsPrevented, "%s has %+v, although unclean elections were to be prevented", tp, got)
		}
		extraReplicas := model.Without(got.replicas, rollback.Target)
		if got.exists && len(extraReplicas) > 0 {
			violations.addf(replicasAreRolledBack, "%s is on %v, although it was to return to %v", tp, got.replicas, rollback.Target)
		}
	}
	return violations
}
