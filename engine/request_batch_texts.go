package engine

import (
	"fmt"

	"kstate/model"
)

// This file describes a requestBatch's unsent requests, for the log and the dashboard.

// errUnsentRequests returns the error for starting a new batch while requests from the previous
// one are still unsent.
func (b *requestBatch) errUnsentRequests(kind model.RequestKind, brokers []int32) error {
	return illegalStatef(
		"%s: the request batch is not empty while creating a new one: %s changes for brokers %v might be lost (KAFKA-12315)",
		b.owner, kind, brokers)
}

// describeRecipients returns a text that lists the recipients of each kind of request.
func (b *requestBatch) describeRecipients() string {
	return fmt.Sprintf("LeaderAndIsr to %v, StopReplica to %v, UpdateMetadata to %v",
		brokerIDs(b.leaderAndIsr), brokerIDs(b.stopReplica), brokerIDs(b.metadataRecipients))
}

// summarize counts the batch's entries and lists up to limit of them. The requests appear in the order
// in which they will be sent.
func (b *requestBatch) summarize(limit int) *model.OpenRequests {
	summary := &model.OpenRequests{Machine: b.owner}
	for _, broker := range brokerIDs(b.leaderAndIsr) {
		addToOpenRequests(summary, limit, broker, model.LeaderAndIsrKind, b.leaderAndIsr[broker].list)
	}

	// Every recipient gets the same UpdateMetadata request, so it is listed once.
	const allRecipients = -1
	addToOpenRequests(summary, limit, allRecipients, model.UpdateMetadataKind, b.metadata.list)

	for _, broker := range brokerIDs(b.stopReplica) {
		addToOpenRequests(summary, limit, broker, model.StopReplicaKind, b.stopReplica[broker].list)
	}
	return summary
}

// addToOpenRequests adds one request's entries to summary. It counts all of them, but lists only as
// many as fit within limit.
func addToOpenRequests[E fmt.Stringer](
	summary *model.OpenRequests, limit int, broker int32, kind model.RequestKind, list []E,
) {
	summary.Total += len(list)

	room := limit - len(summary.Entries)
	for i := range min(len(list), room) {
		summary.Entries = append(summary.Entries, model.BatchEntry{Broker: broker, Kind: kind, Text: list[i].String()})
	}
}
