package replay

import (
	"maps"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
	"kstate/model/history"
)

// A leader logs a change before it tries to write it, so the first line is only a proposal:
//
//	[Partition orders-0 broker=1] Shrinking ISR from 1,2,3 to 1,2
//	[Partition orders-0 broker=1] ISR updated to 1,2 and version updated to 7
//
// A leader whose log has a line of the second kind, or a rejection by the controller, is called
// confirming. Its proposals take effect only once they are confirmed. Other leaders may run Kafka
// 2.2 or older, which logs nothing more unless the write fails, or their logs may have been
// filtered. Their proposals are assumed to have succeeded unless the next relevant line says otherwise.

// isrProposals holds the ISR changes that leaders have proposed, until their outcome is known.
type isrProposals struct {
	confirming  map[int32]bool                      // the confirming brokers; see noteConfirming
	unconfirmed map[model.TopicPartition]*isrChange // their latest proposal for each partition
	assumed     *isrChange                          // another leader's proposal, if it was the last relevant line
}

// noteConfirming adds a broker to the given set if the log line shows that the broker logs the
// outcome of its ISR changes. It is called for each line before playback begins.
func noteConfirming(confirming map[int32]bool, text string) {
	if !strings.HasPrefix(text, "[Partition ") {
		return
	}

	prefix, message, _ := strings.Cut(text, "] ")
	_, broker, hasBroker := strings.Cut(prefix, " broker=")
	isOutcome := isRejection(message) || strings.HasPrefix(message, "ISR updated ")
	if hasBroker && isOutcome && len(confirming) < maxAuthors {
		confirming[logtext.Number(broker)] = true
	}
}

// propose keeps a leader's proposal until its outcome is known.
func (k *logCluster) propose(proposal *isrChange) {
	k.applyAssumedChange()

	if k.confirming[proposal.leader] {
		k.unconfirmed[proposal.tp] = proposal
	} else {
		k.assumed = proposal
	}
}

// resolveProposal removes and returns the proposal with the same partition and leader as the given
// outcome, or nil if there is none. Any other proposal that is assumed to succeed takes effect.
func (k *logCluster) resolveProposal(outcome *isrChange) *isrChange {
	if proposal := k.assumed; proposal != nil && proposal.tp == outcome.tp && proposal.leader == outcome.leader {
		k.assumed = nil
		return proposal
	}
	k.applyAssumedChange()

	if proposal := k.unconfirmed[outcome.tp]; proposal != nil && proposal.leader == outcome.leader {
		delete(k.unconfirmed, outcome.tp)
		return proposal
	}
	return nil
}

// applyAssumedChange applies the proposal that is assumed to succeed, if there is one. It is called
// when a later line or the end of the logs shows that no failure followed the proposal.
func (k *logCluster) applyAssumedChange() {
	if proposal := k.assumed; proposal != nil {
		k.assumed = nil
		k.applyISRChange(proposal)
	}
}

// reportUnconfirmed emits a remark for each proposal that is still unconfirmed when the logs end.
func (k *logCluster) reportUnconfirmed() {
	for _, tp := range slices.SortedFunc(maps.Keys(k.unconfirmed), model.TopicPartition.Compare) {
		proposal := k.unconfirmed[tp]
		known := k.leadership(tp)
		changedSince := known != nil && (known.Leader != proposal.leader || !sameMembers(known.ISR, proposal.from))
		if changedSince || k.isGone(tp.Topic) {
			continue
		}

		k.entry = Entry{Record: history.Record{At: max(k.player.now, proposal.entry.At)}, Who: proposal.entry.Who}
		k.remarkOnFailure(tp, proposal.describeRequest()+" at "+k.extent.Clock(proposal.entry.At)+
			", and the logs do not show that the controller accepted that")
	}
}
