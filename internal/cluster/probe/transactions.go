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

// askProducers notes the transactions that hold up consumers, and look older than any may be.
func (r *round) askProducers(ctx context.Context, b *broker) {
	backlogs := map[model.TopicPartition]int64{}
	for tp, stable := range b.look.unstable {
		backlogs[tp] = b.log(tp).End - stable
	}
	if len(backlogs) == 0 {
		return
	}
	if !b.supports(kmsg.ListTransactions, 0) {
		if b.hasOldBacklog(ctx, largest(backlogs, maxInspected)) {
			b.gap(state.AboutTransactions, "an open one has records older than transaction.max.timeout.ms, and only Kafka 3.0 and later tell more")
		}
		return
	}
	q := kmsg.NewPtrDescribeProducersRequest()
	for _, tp := range largest(backlogs, r.allowance(b, state.AboutTransactions, len(backlogs), "partitions with open transactions")) {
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
				r.noteProducers(b, model.TP(t.Topic, t.Partitions[i].Partition), &t.Partitions[i])
			}
		}
		return nil
	})
}

// hasOldBacklog goes by the times of records alone. Producers choose those, so it proves nothing.
func (b *broker) hasOldBacklog(ctx context.Context, list []model.TopicPartition) bool {
	recent := b.findOffsets(ctx, queriesAt(list, time.Now().Add(-b.transactionTimeout).UnixMilli()))
	return slices.ContainsFunc(list, func(tp model.TopicPartition) bool {
		first, found := recent[tp]
		return !found || first.Offset > b.look.unstable[tp]
	})
}

func (r *round) noteProducers(b *broker, tp model.TopicPartition, a *kmsg.DescribeProducersResponseTopicPartition) {
	if code := model.KafkaError(a.ErrorCode); code != model.ErrNone && !slices.Contains(notLeading, code) {
		b.gap(state.AboutTransactions, describeCode(kmsg.DescribeProducers, code))
	}
	stable, asked := b.look.unstable[tp]
	for _, p := range a.ActiveProducers {
		holdsUp := asked && p.CurrentTxnStartOffset >= 0 && p.CurrentTxnStartOffset <= stable
		if holdsUp && time.Since(time.UnixMilli(p.LastTimestamp)) > b.transactionTimeout {
			b.look.overdue[tp] = state.Transaction{Observed: observed(tp, r.view.Partition(tp)), Producer: p.ProducerID, Start: p.CurrentTxnStartOffset, LastWrite: p.LastTimestamp}
		}
	}
}

// producerAt is a producer that writes to a partition.
type producerAt struct {
	model.TopicPartition
	id int64
}

// dropCoordinated forgets the overdue transactions that a coordinator will end: a stream processor gives its records
// the time of its input, which may be long ago. Kafka: TransactionsCommand.FindHangingTransactionsCommand.
func (r *round) dropCoordinated(ctx context.Context) {
	var producers []int64
	for _, b := range r.brokers {
		for _, t := range b.first.overdue {
			producers = append(producers, t.Producer)
		}
	}
	if producers == nil {
		return
	}
	ids, complete := r.coordinators(model.TransactionStateTopic)
	running := inParallel(r.brokers, func(b *broker) (list []producerAt) {
		b.look.listedTransactions = slices.Contains(ids, b.id) && b.ask(ctx, state.AboutTransactions, func(ctx context.Context) (err error) {
			list, err = runningTransactions(ctx, b.node, producers)
			return err
		})
		return list
	})
	complete = complete && !slices.ContainsFunc(ids, func(id int32) bool { return !r.byID[id].look.listedTransactions })
	for _, b := range r.brokers {
		for _, tp := range sorted(b.first.overdue) {
			switch {
			case slices.Contains(running, producerAt{tp, b.first.overdue[tp].Producer}):
				delete(b.first.overdue, tp)
			case !complete:
				delete(b.first.overdue, tp)
				b.gap(state.AboutTransactions, fmt.Sprintf("one in %s looks old, and not all transaction coordinators answer", tp))
			}
		}
	}
}

// runningTransactions asks a coordinator where these producers have one.
func runningTransactions(ctx context.Context, node kmsg.Requestor, producers []int64) (list []producerAt, err error) {
	search := kmsg.NewPtrListTransactionsRequest()
	search.ProducerIDFilters = producers
	listed, err := search.RequestWith(ctx, node)
	if err != nil {
		return nil, err
	}
	if listed.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.ListTransactions, Code: model.KafkaError(listed.ErrorCode)}
	}
	q := kmsg.NewPtrDescribeTransactionsRequest()
	for _, t := range listed.TransactionStates {
		q.TransactionalIDs = append(q.TransactionalIDs, t.TransactionalID)
	}
	described, err := q.RequestWith(ctx, node)
	if err != nil {
		return nil, err
	}
	for _, t := range described.TransactionStates {
		if t.ErrorCode != 0 {
			return nil, &client.NodeError{Request: kmsg.DescribeTransactions, Code: model.KafkaError(t.ErrorCode)}
		}
		for _, topic := range t.Topics {
			for _, n := range topic.Partitions {
				list = append(list, producerAt{model.TP(topic.Topic, n), t.ProducerID})
			}
		}
	}
	return list, nil
}

// findHanging lists the overdue transactions that were still open after the coordinators had answered.
func (r *round) findHanging(unchanged map[model.TopicPartition]bool) (list []state.Transaction) {
	for _, b := range r.brokers {
		for _, tp := range sorted(b.first.overdue) {
			if stable, open := b.look.unstable[tp]; open && unchanged[tp] && stable == b.first.unstable[tp] {
				list = append(list, b.first.overdue[tp])
			}
		}
	}
	return list
}
