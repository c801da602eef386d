package probe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// A hanging transaction is open on a partition although no coordinator will ever complete it. It
// blocks read_committed consumers for good. Finding one takes three steps:
//
//  1. askProducers asks the leaders for open transactions that look too old.
//  2. dropTrackedTransactions discards those that a coordinator may still complete.
//  3. findHangingTransactions returns the rest, if they were still open after step 2.

// askProducers records the open transactions on b that are blocking read_committed consumers and
// appear older than the maximum transaction timeout.
func (r *round) askProducers(ctx context.Context, b *broker) {
	blockedRecords := map[model.TopicPartition]int64{}
	for tp, stableOffset := range b.current.stableOffsets {
		blockedRecords[tp] = b.logEntry(tp).End - stableOffset
	}
	if len(blockedRecords) == 0 {
		return
	}

	if !b.supports(kmsg.ListTransactions, anyVersion) {
		if b.hasOldOpenTransaction(ctx, largest(blockedRecords, maxInspected)) {
			const why = "an open one has records older than transaction.max.timeout.ms, and only Kafka 3.0 and later tell more"
			b.addGap(state.AboutTransactions, why)
		}
		return
	}

	limit := r.limitCount(b, state.AboutTransactions, len(blockedRecords), "partitions with open transactions")
	req := describeProducersRequest(largest(blockedRecords, limit))
	b.ask(ctx, state.AboutTransactions, func(ctx context.Context) error {
		resp, err := req.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		for _, t := range resp.Topics {
			for i := range t.Partitions {
				result := &t.Partitions[i]
				r.recordOldTransactions(b, model.TP(t.Topic, result.Partition), result)
			}
		}
		return nil
	})
}

// describeProducersRequest returns a request for the given partitions, which must be sorted.
func describeProducersRequest(partitions []model.TopicPartition) *kmsg.DescribeProducersRequest {
	req := kmsg.NewPtrDescribeProducersRequest()
	for _, tp := range partitions {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != tp.Topic {
			req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: tp.Topic})
		}
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, tp.Partition)
	}
	return req
}

// hasOldOpenTransaction reports whether any of the partitions appears to have an open transaction
// older than the transaction timeout. It relies on record timestamps, which producers can set, so
// the result is only a hint.
func (b *broker) hasOldOpenTransaction(ctx context.Context, partitions []model.TopicPartition) bool {
	cutoff := time.Now().Add(-b.transactionTimeout)
	firstRecent := b.findOffsets(ctx, offsetQueriesAt(partitions, cutoff.UnixMilli()))

	// The oldest open transaction starts at the last stable offset.
	return slices.ContainsFunc(partitions, func(tp model.TopicPartition) bool {
		recent, found := firstRecent[tp]
		return !found || recent.Offset > b.current.stableOffsets[tp]
	})
}

// recordOldTransactions records the transaction that holds back tp's last stable offset, if its
// producer has written nothing within the transaction timeout.
func (r *round) recordOldTransactions(
	b *broker, tp model.TopicPartition, result *kmsg.DescribeProducersResponseTopicPartition,
) {
	code := model.KafkaError(result.ErrorCode)
	if code != model.ErrNone && !slices.Contains(notLeaderErrors, code) {
		b.addErrorGap(state.AboutTransactions, kmsg.DescribeProducers, code)
	}

	stableOffset, requested := b.current.stableOffsets[tp]
	if !requested {
		return
	}
	for _, producer := range result.ActiveProducers {
		start := producer.CurrentTxnStartOffset
		hasOpenTransaction := start >= 0
		blocksConsumers := hasOpenTransaction && start <= stableOffset
		if blocksConsumers && time.Since(time.UnixMilli(producer.LastTimestamp)) > b.transactionTimeout {
			b.current.oldTransactions[tp] = state.Transaction{
				Observed:  observed(tp, r.view.Partition(tp)),
				Producer:  producer.ProducerID,
				Start:     start,
				LastWrite: producer.LastTimestamp,
			}
		}
	}
}

// dropTrackedTransactions discards the old transactions that a coordinator is still tracking and will
// complete. Such transactions can look old because stream processors copy timestamps from their
// input records. Kafka: TransactionsCommand.FindHangingTransactionsCommand.
func (r *round) dropTrackedTransactions(ctx context.Context) {
	var producers []int64
	for _, b := range r.brokers {
		for _, t := range b.first.oldTransactions {
			producers = append(producers, t.Producer)
		}
	}
	if producers == nil {
		return
	}

	coordinators, allOnline := r.coordinators(model.TransactionStateTopic)
	responses := inParallel(r.brokers, func(b *broker) []trackedTransactions {
		if !slices.Contains(coordinators, b.id) {
			return nil
		}

		var tracked trackedTransactions
		ok := b.ask(ctx, state.AboutTransactions, func(ctx context.Context) (err error) {
			tracked, err = runningTransactions(ctx, b.node, producers)
			return err
		})
		if !ok {
			return nil
		}
		if tracked.hidesSome {
			b.refused.addQuestion(state.AboutTransactions, "kstate lacks Describe on some transactional ids")
		}
		return []trackedTransactions{tracked}
	})

	allResponded := allOnline && len(responses) == len(coordinators)
	for _, b := range r.brokers {
		b.keepHanging(responses, allResponded)
	}
}

// trackedTransactions holds one transaction coordinator's response about a set of producers.
type trackedTransactions struct {
	partitions map[int64][]model.TopicPartition // those in each listed producer's running transaction
	hidesSome  bool                             // it omits transactional IDs that kstate may not describe
}

// keepHanging discards b's old transactions unless they are definitely hanging, meaning that no
// coordinator is tracking them. It records a gap if the coordinators' responses leave that open.
func (b *broker) keepHanging(responses []trackedTransactions, allResponded bool) {
	someHidden := slices.ContainsFunc(responses, func(t trackedTransactions) bool { return t.hidesSome })

	for _, tp := range sortedPartitions(b.first.oldTransactions) {
		partitions, listed := trackedPartitions(responses, b.first.oldTransactions[tp].Producer)
		switch {
		case slices.Contains(partitions, tp):
			// Its coordinator will complete it.
			delete(b.first.oldTransactions, tp)
		case !allResponded:
			why := fmt.Sprintf("one in %s looks old, and not all transaction coordinators answer", tp)
			b.addGap(state.AboutTransactions, why)
			delete(b.first.oldTransactions, tp)
		case someHidden && !listed:
			why := fmt.Sprintf("one in %s looks old, and kstate lacks Describe on some transactional ids", tp)
			b.addGap(state.AboutTransactions, why)
			delete(b.first.oldTransactions, tp)
		}
	}
}

// trackedPartitions returns the partitions in a producer's running transaction, and whether any
// coordinator listed the producer at all.
func trackedPartitions(responses []trackedTransactions, producer int64) (all []model.TopicPartition, listed bool) {
	for _, tracked := range responses {
		if partitions, found := tracked.partitions[producer]; found {
			all = append(all, partitions...)
			listed = true
		}
	}
	return all, listed
}

// unusedTransactionalID is an ID that only an ACL for all IDs covers. It reveals whether kstate can see
// every transaction: ListTransactions omits forbidden IDs without an error, but DescribeTransactions
// rejects them. Kafka: KafkaApis.handleListTransactionsRequest.
const unusedTransactionalID = "~kstate-permission-check"

// runningTransactions queries a coordinator for the partitions in each producer's current transaction.
func runningTransactions(ctx context.Context, node kmsg.Requestor, producers []int64) (trackedTransactions, error) {
	tracked := trackedTransactions{partitions: map[int64][]model.TopicPartition{}}

	ids, err := listTransactionalIDs(ctx, node, producers)
	if err != nil {
		return tracked, err
	}

	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = append([]string{unusedTransactionalID}, ids...)
	resp, err := req.RequestWith(ctx, node)
	if err != nil {
		return tracked, err
	}

	for _, t := range resp.TransactionStates {
		if t.TransactionalID == unusedTransactionalID {
			tracked.hidesSome = t.ErrorCode == transactionalIDAuthorizationFailed
			continue
		}
		if t.ErrorCode != 0 {
			return tracked, &client.NodeError{Request: kmsg.DescribeTransactions, Code: model.KafkaError(t.ErrorCode)}
		}

		var partitions []model.TopicPartition
		for _, topic := range t.Topics {
			for _, n := range topic.Partitions {
				partitions = append(partitions, model.TP(topic.Topic, n))
			}
		}
		tracked.partitions[t.ProducerID] = partitions
	}
	return tracked, nil
}

// listTransactionalIDs queries a coordinator for the transactional IDs of the given producers.
func listTransactionalIDs(ctx context.Context, node kmsg.Requestor, producers []int64) (ids []string, err error) {
	req := kmsg.NewPtrListTransactionsRequest()
	req.ProducerIDFilters = producers
	resp, err := req.RequestWith(ctx, node)
	if err != nil {
		return nil, err
	}
	if resp.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.ListTransactions, Code: model.KafkaError(resp.ErrorCode)}
	}

	for _, t := range resp.TransactionStates {
		ids = append(ids, t.TransactionalID)
	}
	return ids, nil
}

// findHangingTransactions returns the old transactions that were still open after the coordinators had
// responded. It considers only partitions whose znodes are unchanged.
func (r *round) findHangingTransactions(unchanged map[model.TopicPartition]bool) (hanging []state.Transaction) {
	for _, b := range r.brokers {
		for _, tp := range sortedPartitions(b.first.oldTransactions) {
			stableOffset, stillBlocked := b.current.stableOffsets[tp]
			if stillBlocked && unchanged[tp] && stableOffset == b.first.stableOffsets[tp] {
				hanging = append(hanging, b.first.oldTransactions[tp])
			}
		}
	}
	return hanging
}
