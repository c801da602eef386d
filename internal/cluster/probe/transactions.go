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

// askProducers records the open transactions on b that are blocking read_committed consumers and
// appear older than the maximum transaction timeout.
func (r *round) askProducers(ctx context.Context, b *broker) {
	backlogs := map[model.TopicPartition]int64{}
	for tp, stable := range b.current.stableOffsets {
		backlogs[tp] = b.logEntry(tp).End - stable
	}
	if len(backlogs) == 0 {
		return
	}
	if !b.supports(kmsg.ListTransactions, 0) {
		if b.hasOldOpenTransaction(ctx, largest(backlogs, maxInspected)) {
			b.addGap(state.AboutTransactions, "an open one has records older than transaction.max.timeout.ms, and only Kafka 3.0 and later tell more")
		}
		return
	}
	q := kmsg.NewPtrDescribeProducersRequest()
	for _, tp := range largest(backlogs, r.limitCount(b, state.AboutTransactions, len(backlogs), "partitions with open transactions")) {
		if n := len(q.Topics); n == 0 || q.Topics[n-1].Topic != tp.Topic {
			q.Topics = append(q.Topics, kmsg.DescribeProducersRequestTopic{Topic: tp.Topic})
		}
		t := &q.Topics[len(q.Topics)-1]
		t.Partitions = append(t.Partitions, tp.Partition)
	}
	b.ask(ctx, state.AboutTransactions, func(ctx context.Context) error {
		a, err := q.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		for _, t := range a.Topics {
			for i := range t.Partitions {
				r.recordOldTransactions(b, model.TP(t.Topic, t.Partitions[i].Partition), &t.Partitions[i])
			}
		}
		return nil
	})
}

// hasOldOpenTransaction reports whether any listed partition appears to have an open transaction older than
// the transaction timeout. It relies on record timestamps, which producers can set, so the result
// is only a hint.
func (b *broker) hasOldOpenTransaction(ctx context.Context, list []model.TopicPartition) bool {
	recent := b.findOffsets(ctx, offsetQueriesAt(list, time.Now().Add(-b.transactionTimeout).UnixMilli()))
	return slices.ContainsFunc(list, func(tp model.TopicPartition) bool {
		first, found := recent[tp]
		return !found || first.Offset > b.current.stableOffsets[tp]
	})
}

func (r *round) recordOldTransactions(b *broker, tp model.TopicPartition, a *kmsg.DescribeProducersResponseTopicPartition) {
	if code := model.KafkaError(a.ErrorCode); code != model.ErrNone && !slices.Contains(notLeaderErrors, code) {
		b.addGap(state.AboutTransactions, describeCode(kmsg.DescribeProducers, code))
	}
	stable, asked := b.current.stableOffsets[tp]
	for _, p := range a.ActiveProducers {
		holdsUp := asked && p.CurrentTxnStartOffset >= 0 && p.CurrentTxnStartOffset <= stable
		if holdsUp && time.Since(time.UnixMilli(p.LastTimestamp)) > b.transactionTimeout {
			b.current.oldTransactions[tp] = state.Transaction{Observed: observed(tp, r.view.Partition(tp)), Producer: p.ProducerID, Start: p.CurrentTxnStartOffset, LastWrite: p.LastTimestamp}
		}
	}
}

// dropTrackedTransactions discards the overdue transactions that a coordinator is still tracking and will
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
	ids, complete := r.coordinators(model.TransactionStateTopic)
	answers := inParallel(r.brokers, func(b *broker) []trackedTransactions {
		var a trackedTransactions
		answered := slices.Contains(ids, b.id) && b.ask(ctx, state.AboutTransactions, func(ctx context.Context) (err error) {
			a, err = runningTransactions(ctx, b.node, producers)
			return err
		})
		if !answered {
			return nil
		}
		return []trackedTransactions{a}
	})
	for _, b := range r.brokers {
		b.keepHanging(answers, complete && len(answers) == len(ids))
	}
}

// trackedTransactions holds one transaction coordinator's response about a set of producers.
type trackedTransactions struct {
	partitions map[int64][]model.TopicPartition // of the running transaction of each producer that it lists
	hidesSome  bool                             // it leaves out those whose transactional ids kstate may not describe
}

// keepHanging discards b's overdue transactions unless they are definitely hanging, meaning that no
// coordinator is tracking them. The boolean argument indicates whether every coordinator responded.
func (b *broker) keepHanging(answers []trackedTransactions, complete bool) {
	for _, tp := range sortedPartitions(b.first.oldTransactions) {
		var running, listed, filtered bool
		for _, a := range answers {
			partitions, known := a.partitions[b.first.oldTransactions[tp].Producer]
			running = running || slices.Contains(partitions, tp)
			listed = listed || known
			filtered = filtered || a.hidesSome
		}
		switch {
		case running:
		case !complete:
			b.addGap(state.AboutTransactions, fmt.Sprintf("one in %s looks old, and not all transaction coordinators answer", tp))
		case filtered && !listed:
			b.addGap(state.AboutTransactions, fmt.Sprintf("one in %s looks old, and kstate lacks Describe on some transactional ids", tp))
		default:
			continue
		}
		delete(b.first.oldTransactions, tp)
	}
}

// unusedTransactionalID is one that only an ACL for all ids covers. ListTransactions leaves out ids without an error,
// but DescribeTransactions refuses them. Kafka: KafkaApis.handleListTransactionsRequest.
const unusedTransactionalID = "~kstate-permission-check"

// runningTransactions queries a coordinator for the partitions in each producer's current transaction.
func runningTransactions(ctx context.Context, node kmsg.Requestor, producers []int64) (trackedTransactions, error) {
	a := trackedTransactions{partitions: map[int64][]model.TopicPartition{}}
	search := kmsg.NewPtrListTransactionsRequest()
	search.ProducerIDFilters = producers
	listed, err := search.RequestWith(ctx, node)
	if err != nil {
		return a, err
	}
	if listed.ErrorCode != 0 {
		return a, &client.NodeError{Request: kmsg.ListTransactions, Code: model.KafkaError(listed.ErrorCode)}
	}
	q := kmsg.NewPtrDescribeTransactionsRequest()
	q.TransactionalIDs = []string{unusedTransactionalID}
	for _, t := range listed.TransactionStates {
		q.TransactionalIDs = append(q.TransactionalIDs, t.TransactionalID)
	}
	described, err := q.RequestWith(ctx, node)
	if err != nil {
		return a, err
	}
	for _, t := range described.TransactionStates {
		if t.TransactionalID == unusedTransactionalID {
			a.hidesSome = t.ErrorCode == transactionalIDAuthorizationFailed
			continue
		}
		if t.ErrorCode != 0 {
			return a, &client.NodeError{Request: kmsg.DescribeTransactions, Code: model.KafkaError(t.ErrorCode)}
		}
		var partitions []model.TopicPartition
		for _, topic := range t.Topics {
			for _, n := range topic.Partitions {
				partitions = append(partitions, model.TP(topic.Topic, n))
			}
		}
		a.partitions[t.ProducerID] = partitions
	}
	return a, nil
}

// findHangingTransactions returns the overdue transactions that were still open after the coordinators had responded.
func (r *round) findHangingTransactions(unchanged map[model.TopicPartition]bool) (list []state.Transaction) {
	for _, b := range r.brokers {
		for _, tp := range sortedPartitions(b.first.oldTransactions) {
			if stable, open := b.current.stableOffsets[tp]; open && unchanged[tp] && stable == b.first.stableOffsets[tp] {
				list = append(list, b.first.oldTransactions[tp])
			}
		}
	}
	return list
}
