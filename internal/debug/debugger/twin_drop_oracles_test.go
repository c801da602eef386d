package debugger_test

import (
	"slices"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// These oracles of the twin test (see twin_test.go) check what kstate offers, withdraws and reports when it
// drops a step, that is, starts a new controller epoch instead of taking it. They compare that with what has
// really happened, which oracleState in twin_oracles_test.go records.

// checkDescription checks that kstate doesn't offer to save data that is already erased. described may be nil.
func (tw *twin) checkDescription(described *model.HeldRequest) {
	if described == nil {
		return
	}
	request := *described
	if tw.alterOffer != nil {
		tw.alterOffer(&request)
	}

	for _, topic := range request.Withdrawal.Deletions {
		switch erased := tw.erasures[topic]; {
		case erased.logs:
			tw.violationf("kstate promises the logs of %s, which are gone: %s", topic, request.Returns)
		case erased.offsets && request.Lost == "":
			tw.violationf("kstate promises the offsets of %s, which are gone: %s", topic, request.Done)
		}
	}
}

// checkDrop checks the requests that kstate withdraws when it drops a step. A client's request may be
// withdrawn only if the operator abandons it, and a deletion only while its logs exist.
func (c *twinCluster) checkDrop(drop *hold.Drop) {
	withdrawn := drop.Input.Withdraw
	affectsClient := slices.ContainsFunc(withdrawn.Deletions, c.isDeletedByClient) ||
		withdrawn.Reassignments != nil || withdrawn.PreferredElection
	if affectsClient && !c.operatorAbandoned {
		c.violationf("the request of a client is withdrawn: %+v", withdrawn)
	}

	for _, topic := range withdrawn.Deletions {
		if c.erasures[topic].logs {
			c.violationf("the deletion of %s is withdrawn after its logs have gone", topic)
		}
	}
}

func (c *twinCluster) isDeletedByClient(topic string) bool {
	return c.isMarkedForDeletion(topic) && !slices.Contains(c.operatorDeletions, topic)
}

// checkDropOutcome checks that a deletion has really stopped if kstate reports it as abandoned.
func (c *twinCluster) checkDropOutcome(result *hold.Outcome) {
	if !result.Abandoned {
		return
	}
	for _, topic := range result.Drop.Input.Withdraw.Deletions {
		if c.isMarkedForDeletion(topic) || c.erasures[topic].logs {
			c.violationf("%s is still being deleted, but kstate says: %s", topic, result.Text)
		}
	}
}

// checkRefusal checks that kstate had a reason to respond to request with POLICY_VIOLATION.
func (c *twinCluster) checkRefusal(request model.Request) {
	if !c.mayRefuse(request) {
		c.violationf("a client is refused: %+v", request)
	}
}

func (c *twinCluster) mayRefuse(request model.Request) bool {
	switch r := request.(type) {
	case *model.DeleteTopics:
		return c.operatorAbandoned || !c.isDeletedByClient(r.Topics[0].Topic)
	case *model.AlterPartitionReassignments:
		target := r.Partitions[0]
		if target.Cancel {
			return false
		}
		couldLoseRecords := c.allowsUnclean(target.Topic) || c.uncleanRequested
		return c.operatorAbandoned || couldLoseRecords
	default:
		return true
	}
}
