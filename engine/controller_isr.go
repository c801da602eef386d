package engine

import (
	"fmt"
	"slices"

	"kstate/model"
)

// processIsrChangeNotification runs when leaders have written new ISRs themselves. They
// do that with an old inter-broker protocol. The notifications are deleted even if this
// fails.
// Kafka: KafkaController.processIsrChangeNotification.
func (kc *controller) processIsrChangeNotification() error {
	names, err := kc.zk.notifications(model.IsrChangeNotificationPath)
	if err != nil {
		return err
	}
	err = kc.followIsrChanges(names)
	if dropErr := kc.zk.deleteNotifications(model.IsrChangeNotificationPath, names); dropErr != nil {
		return dropErr
	}
	return err
}

func (kc *controller) followIsrChanges(names []string) error {
	tps, err := kc.zk.getPartitionsFromIsrChangeNotifications(names)
	if err != nil || len(tps) == 0 {
		return err
	}
	slices.SortFunc(tps, model.TopicPartition.Compare)
	moving := slices.DeleteFunc(slices.Clone(tps), func(tp model.TopicPartition) bool { return !kc.ctx.IsBeingReassigned(tp) })
	tps = slices.Compact(tps)
	if err := kc.updateLeaderAndIsrCache(tps); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Debug, "sending MetadataRequest to brokers for %d partitions", len(tps))
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), tps); err != nil {
		return err
	}
	for _, tp := range moving { // twice, if two notifications name the partition
		if err := kc.maybeCompleteReassignment(tp); err != nil {
			return err
		}
	}
	return nil
}

// completeReassigned completes the reassignments of these partitions, if they are ready
// for it.
func (kc *controller) completeReassigned(tps []model.TopicPartition) error {
	return kc.withCoalescedWrites(func() error {
		for _, tp := range tps {
			if !kc.ctx.IsBeingReassigned(tp) {
				continue
			}
			if err := kc.maybeCompleteReassignment(tp); err != nil {
				return err
			}
		}
		return nil
	})
}

// lastOfEach keeps only the last entry for each key. The result is the same as in Kafka,
// which puts the entries into a map.
func lastOfEach[T any, K comparable](list []T, key func(*T) K) []T {
	at := make(map[K]int, len(list))
	out := make([]T, 0, len(list))
	for i := range list {
		k := key(&list[i])
		if j, twice := at[k]; twice {
			out[j] = list[i]
			continue
		}
		at[k] = len(out)
		out = append(out, list[i])
	}
	return out
}

// A proposal holds the leader and ISR that an AlterPartition request proposes for one partition,
// along with the result.
type proposal struct {
	tp     model.TopicPartition
	record model.LeaderAndIsr
	result model.AlterPartitionResult
	write  bool
}

// processAlterPartition answers any failure with an unknown server error, even if the
// controller has moved. It completes reassignments after the answer.
// Kafka: KafkaController.processAlterPartition.
func (kc *controller) processAlterPartition(ev *model.AlterPartitionReceived) error {
	if code := kc.mayAlterPartition(ev.Request); code != model.ErrNone {
		kc.clients.reply(ev.RequestID, &model.AlterPartitionResponse{Error: code})
		return nil
	}
	ps, err := kc.tryProcessAlterPartition(ev)
	if err != nil {
		kc.logf(controllerLogger, model.Error, "error when processing AlterPartition for partitions of broker %d: %v", ev.Request.BrokerID, err)
		kc.clients.reply(ev.RequestID, &model.AlterPartitionResponse{Error: model.ErrUnknownServerError})
		return nil
	}
	var done []model.TopicPartition
	for _, p := range ps {
		if p.result.Error == model.ErrNone {
			done = append(done, p.tp)
		}
	}
	return kc.completeReassigned(sortTPs(done))
}

func (kc *controller) mayAlterPartition(a *model.AlterPartition) model.KafkaError {
	if !kc.isActive() {
		return model.ErrNotController
	}
	if b := kc.ctx.Broker(a.BrokerID); b == nil || b.Epoch != a.BrokerEpoch {
		kc.logf(controllerLogger, model.Info, "ignoring AlterPartition due to stale broker epoch %d of broker %d", a.BrokerEpoch, a.BrokerID)
		return model.ErrStaleBrokerEpoch
	}
	return model.ErrNone
}

// tryProcessAlterPartition checks the proposed ISRs, writes the valid ones, and answers.
// Kafka: KafkaController.tryProcessAlterPartition.
func (kc *controller) tryProcessAlterPartition(ev *model.AlterPartitionReceived) ([]*proposal, error) {
	ps, err := kc.judgeProposals(ev.Request)
	if err != nil {
		return nil, err
	}
	var writes []partitionRecord
	intent := &model.Intent{}
	for _, p := range ps {
		if p.write {
			writes = append(writes, partitionRecord{p.tp, p.record})
			intent.First = writes[0].tp
			intent.AddISRChange(kc.ctx.Partition(p.tp).ISR(), p.record.ISR, kc.ctx.Assignment(p.tp).Adding)
		}
	}
	finished, _, err := kc.zk.updateLeaderAndIsr(writes, intent)
	if err != nil {
		return nil, err
	}
	var touched, done []model.TopicPartition
	for _, p := range ps {
		if p.tp.Topic != "" {
			touched = append(touched, p.tp)
		}
		if !p.write {
			continue
		}
		r, ok := finished[p.tp]
		switch {
		case !ok:
			p.result.Error = model.ErrInvalidUpdateVersion
		case r.err != nil:
			p.result.Error = kafkaErrorOf(r.err)
		default:
			p.result.Leadership = &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: r.record, ControllerEpoch: kc.ctx.Epoch}
			done = append(done, p.tp)
		}
	}
	if err := kc.updateLeaderAndIsrCache(sortTPs(done)); err != nil {
		return nil, err
	}
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), sortTPs(touched)); err != nil {
		return nil, err
	}
	answer := &model.AlterPartitionResponse{}
	for _, p := range ps {
		answer.Partitions = append(answer.Partitions, p.result)
	}
	kc.clients.reply(ev.RequestID, answer)
	return ps, nil
}

// judgeProposals finds out for each partition whether its proposal is written, or which
// error it gets. An invalid recovery state is an error of the whole request.
func (kc *controller) judgeProposals(a *model.AlterPartition) ([]*proposal, error) {
	ps := make([]*proposal, 0, len(a.Partitions))
	for _, x := range lastOfEach(a.Partitions, func(x *model.AlterPartitionEntry) any { return [2]any{x.TopicPartition, x.TopicID} }) {
		p := &proposal{tp: x.TopicPartition}
		if a.Version >= 2 {
			p.tp.Topic = kc.ctx.TopicName(x.TopicID)
		}
		p.record = model.LeaderAndIsr{Leader: a.BrokerID, LeaderEpoch: x.LeaderEpoch, ISR: x.ISR, Recovery: x.Recovery, PartitionEpoch: x.PartitionEpoch}
		p.result = model.AlterPartitionResult{TopicPartition: p.tp, TopicID: x.TopicID}
		if a.Version >= 2 && p.tp.Topic == "" {
			p.result.Error = model.ErrUnknownTopicID
		} else if x.Recovery != model.Recovered && x.Recovery != model.Recovering {
			return nil, &illegalArgument{fmt.Sprintf("value %d is not a valid leader recovery state", x.Recovery)}
		} else {
			kc.judgeProposal(p, a.Version)
		}
		ps = append(ps, p)
	}
	return ps, nil
}

func (kc *controller) judgeProposal(p *proposal, version int16) {
	current := kc.ctx.Leadership(p.tp)
	want := p.record
	switch {
	case current == nil:
		p.result.Error = model.ErrUnknownTopicOrPartition
	case want.PartitionEpoch > current.PartitionEpoch || want.LeaderEpoch > current.LeaderEpoch:
		p.result.Error = model.ErrNotController // the sender knows of a newer controller
	case want.LeaderEpoch < current.LeaderEpoch:
		p.result.Error = model.ErrFencedLeaderEpoch
	case want.Leader == current.Leader && slices.Equal(want.ISR, current.ISR) && want.Recovery == current.Recovery:
		p.result.Leadership = current // nothing to change, so an older partition epoch is no error
	case want.PartitionEpoch < current.PartitionEpoch:
		p.result.Error = model.ErrInvalidUpdateVersion
	case want.Recovery == model.Recovering && len(want.ISR) > 1:
		p.result.Error = model.ErrInvalidRequest
	case current.Recovery == model.Recovered && want.Recovery == model.Recovering:
		p.result.Error = model.ErrInvalidRequest
	case slices.ContainsFunc(want.ISR, func(b int32) bool { return !kc.ctx.IsLive(b) }):
		p.result.Error = model.ErrIneligibleReplica
		if version < 2 {
			p.result.Error = model.ErrOperationNotAttempted
		}
	default:
		p.write = true
	}
}
