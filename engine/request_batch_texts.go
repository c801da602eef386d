package engine

import (
	"fmt"

	"kstate/model"
)

// This file describes the unsent requests of a batch, for the log and the screen.

func (b *requestBatch) errLeftOver(kind model.RequestKind, brokers []int32) error {
	return illegalf("%s: the request batch is not empty while creating a new one: %s changes for brokers %v might be lost (KAFKA-12315)",
		b.machine, kind, brokers)
}

// subjects says which brokers the batch has requests for.
func (b *requestBatch) subjects() string {
	return fmt.Sprintf("LeaderAndIsr to %v, StopReplica to %v, UpdateMetadata to %v",
		brokerIDs(b.leaderAndIsr), brokerIDs(b.stopReplica), brokerIDs(b.metadataTo))
}

// show counts the entries, and lists the first ones in the order in which they will be sent.
func (b *requestBatch) show(limit int) *model.OpenRequests {
	shown := &model.OpenRequests{Machine: b.machine}
	add := func(broker int32, kind model.RequestKind, count int, textOf func(i int) string) {
		shown.Total += count
		for i := range min(count, limit-len(shown.Entries)) {
			shown.Entries = append(shown.Entries, model.BatchEntry{Broker: broker, Kind: kind, Text: textOf(i)})
		}
	}
	for _, broker := range brokerIDs(b.leaderAndIsr) {
		list := b.leaderAndIsr[broker].list
		add(broker, model.LeaderAndIsrKind, len(list), func(i int) string { return list[i].String() })
	}
	const allRecipients = -1
	add(allRecipients, model.UpdateMetadataKind, len(b.metadata.list), func(i int) string { return b.metadata.list[i].String() })
	for _, broker := range brokerIDs(b.stopReplica) {
		list := b.stopReplica[broker].list
		add(broker, model.StopReplicaKind, len(list), func(i int) string { return list[i].String() })
	}
	return shown
}
