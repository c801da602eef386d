package replay

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
	"kstate/model/history"
)

// A leader logs an ISR change before it tries to write it, so the first of these lines is only a proposal:
//
//	[Partition orders-0 broker=1] Shrinking ISR from 1,2,3 to 1,2
//	[Partition orders-0 broker=1] ISR updated to 1,2 and version updated to 7
//
// When a proposal takes effect depends on the kind of broker that logged it:
//
//   - A confirming broker logs the outcome: somewhere in its log is an "ISR updated" line or a
//     rejection by the controller. Its proposals take effect only once they are confirmed.
//   - Any other broker may run Kafka 2.2 or older, which logs nothing more unless the write fails, or
//     its log may have been filtered. Its proposal is assumed to have succeeded, unless the next line
//     that playback recognizes reports its failure.

// isrProposals holds the ISR changes that leaders have proposed, until their outcome is known.
type isrProposals struct {
	confirming  map[int32]bool                      // the set of confirming brokers
	unconfirmed map[model.TopicPartition]*isrChange // each partition's latest proposal by a confirming broker
	assumed     *isrChange                          // a proposal that is assumed to succeed, or nil
}

// addIfConfirming adds the broker that logged text to the confirming set, if text gives the
// outcome of an ISR change. It is called for each line before playback begins.
func addIfConfirming(confirming map[int32]bool, text string) {
	if !strings.HasPrefix(text, "[Partition ") {
		return
	}

	prefix, message, _ := strings.Cut(text, "] ")
	_, broker, hasBroker := strings.Cut(prefix, " broker=")
	isOutcome := isControllerRejection(message) || strings.HasPrefix(message, "ISR updated ")
	hasRoom := len(confirming) < maxAuthors // A corrupt log could name any number of brokers.
	if hasBroker && isOutcome && hasRoom {
		confirming[logtext.Number(broker)] = true
	}
}

// addProposal keeps a leader's proposal until its outcome is known.
func (c *logCluster) addProposal(proposal *isrChange) {
	c.applyAssumedISRChange()

	if c.proposals.confirming[proposal.leader] {
		c.proposals.unconfirmed[proposal.tp] = proposal
	} else {
		c.proposals.assumed = proposal
	}
}

// takeProposal removes and returns the leader's pending proposal for tp, or nil if there is none.
// It is called when the current line gives that proposal's outcome.
func (c *logCluster) takeProposal(tp model.TopicPartition, leader int32) *isrChange {
	if assumed := c.proposals.assumed; assumed != nil && assumed.tp == tp && assumed.leader == leader {
		c.proposals.assumed = nil
		return assumed
	}

	// The line isn't about the assumed proposal, so that one hasn't failed.
	c.applyAssumedISRChange()

	if unconfirmed := c.proposals.unconfirmed[tp]; unconfirmed != nil && unconfirmed.leader == leader {
		delete(c.proposals.unconfirmed, tp)
		return unconfirmed
	}
	return nil
}

// applyAssumedISRChange applies the proposal that is assumed to succeed, if there is one. It is
// called when a later line or the end of the logs shows that no failure followed the proposal.
func (c *logCluster) applyAssumedISRChange() {
	if assumed := c.proposals.assumed; assumed != nil {
		c.proposals.assumed = nil
		c.applyISRChange(assumed)
	}
}

// reportUnconfirmedProposals emits a remark for each proposal that is still unconfirmed when the
// logs end, unless its partition has changed or been deleted since.
func (c *logCluster) reportUnconfirmedProposals() {
	for _, tp := range slices.SortedFunc(maps.Keys(c.proposals.unconfirmed), model.TopicPartition.Compare) {
		proposal := c.proposals.unconfirmed[tp]
		known := c.LoggedLeadership(tp)
		changedSince := known != nil && (known.Leader != proposal.leader || !sameMembers(known.ISR, proposal.oldISR))
		if changedSince || c.isGone(tp.Topic) {
			continue
		}

		// The remark comes after both the proposal and everything that has been emitted.
		proposedAt := proposal.entry.At
		c.entry = Entry{Record: history.Record{At: max(c.player.now, proposedAt)}, Who: proposal.entry.Who}
		c.emitISRFailure(tp, fmt.Sprintf("%s at %s, and the logs do not show that the controller accepted that",
			proposal.describeProposal(), c.extent.Clock(proposedAt)))
	}
}
