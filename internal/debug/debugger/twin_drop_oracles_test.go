package debugger_test

import (
	"slices"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/frame"
)

// These checks of the twin test (see twin_test.go) compare what kstate offers and reports about abandoning a
// request with what has really happened. Package hold defines drop, abandon and withdraw.

// checkOffer checks kstate's description of what abandoning a request would save. That must not include data
// that is already erased.
func (c *twinCluster) checkOffer(offer frame.HeldRequest) {
	admitsLoss := offer.Lost != "" // a sentence on what can no longer be saved
	for _, topic := range offer.Withdrawal.Deletions {
		switch {
		case c.erased.hasLostLogs(topic):
			c.violations.addBreachOf(noOfferOfErasedLogs, "kstate promises the logs of %s, which are gone: %+v", topic, offer)
		case c.erased.hasLostOffsets(topic) && !admitsLoss:
			c.violations.addBreachOf(noOfferOfErasedOffsets, "kstate promises the offsets of %s, which are gone: %+v", topic, offer)
		}
	}
}

// checkDrop checks the requests that kstate is about to withdraw. A client's request may be withdrawn only if
// the operator abandons it, and a deletion only while its logs exist.
func (c *twinCluster) checkDrop(drop *hold.Drop) {
	withdrawn := drop.Input.Withdraw

	// In this test, only clients request reassignments and elections.
	affectsClient := slices.ContainsFunc(withdrawn.Deletions, c.isDeletedByClient) ||
		withdrawn.Reassignments != nil || withdrawn.PreferredElection
	if affectsClient && !c.operator.gaveAbandonCommand {
		c.violations.addBreachOf(clientRequestsSurvive, "the request of a client is withdrawn: %+v", withdrawn)
	}

	for _, topic := range withdrawn.Deletions {
		if c.erased.hasLostLogs(topic) {
			c.violations.addBreachOf(noAbandonmentTooLate, "the deletion of %s is withdrawn after its logs have gone", topic)
		}
	}
}

func (c *twinCluster) isDeletedByClient(topic string) bool {
	return c.isMarkedForDeletion(topic) && !slices.Contains(c.operator.deletedTopics, topic)
}

// checkDropOutcome checks that a deletion has really stopped if kstate reports it as abandoned.
func (c *twinCluster) checkDropOutcome(result *hold.Outcome) {
	if !result.Abandoned {
		return
	}
	for _, topic := range result.Drop.Input.Withdraw.Deletions {
		if c.isMarkedForDeletion(topic) || c.erased.hasLostLogs(topic) {
			c.violations.addBreachOf(abandonmentIsReal, "%s is still being deleted, but kstate says: %s", topic, result.Text)
		}
	}
}

// checkRefusal checks that kstate had a reason to respond to request with POLICY_VIOLATION.
func (c *twinCluster) checkRefusal(request model.Request) {
	if !c.mayRefuse(request) {
		c.violations.addBreachOf(refusalHasReason, "a client is refused: %+v", request)
	}
}

func (c *twinCluster) mayRefuse(request model.Request) bool {
	switch r := request.(type) {
	case *model.DeleteTopics:
		// Without the operator, kstate abandons only the operator's own deletions, and those whose znode has
		// been removed. A client that waits for the same topic is then refused too.
		return c.operator.gaveAbandonCommand || !c.isDeletedByClient(r.Topics[0].Topic)

	case *model.AlterPartitionReassignments:
		target := r.Partitions[0]
		if target.Cancel {
			return false // nothing should keep a client from cancelling a reassignment
		}
		// If a pause ends unattended, kstate refuses work that involves an unclean election.
		couldLoseRecords := c.allowsUnclean(target.Topic) || c.unclean.requestedByClient
		return c.operator.gaveAbandonCommand || couldLoseRecords

	default:
		return true // an election; the reasons for refusing those are not checked here
	}
}
