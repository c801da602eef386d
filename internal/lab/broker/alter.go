package broker

import (
	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// sendProposals asks the controller to change ISRs, one request at a time with
// all that are waiting. Kafka: DefaultAlterPartitionManager.
func (r *process) sendProposals() {
	for {
		batch := r.nextProposals()
		if len(batch) == 0 {
			return
		}
		var epoch int64
		r.broker.cluster.withLock(func() { epoch = r.replicas.brokerEpoch })
		req, resp, err := r.ask(func(controllerMax int16) kmsg.Request {
			if req := r.broker.alterPartition(batch, epoch, controllerMax); req != nil {
				return req
			}
			return nil
		})
		if err != nil {
			return
		}
		again := req == nil // the controller knows no AlterPartition
		if !again {
			r.broker.cluster.update(func() {
				if r.alive() {
					again = r.takeAlterPartition(batch, req.(*kmsg.AlterPartitionRequest), resp.(*kmsg.AlterPartitionResponse))
				}
			})
		}
		if again && !r.sleep(resendBackoff) {
			return
		}
	}
}

// alterPartition builds the request in the highest version that both sides know;
// topic ids, which it names topics by from version 2 on, need the protocol for
// them and one for each topic. Nil when there is no common version.
// Kafka: DefaultAlterPartitionManager.buildRequest.
func (b *Broker) alterPartition(batch []*Proposal, epoch int64, controllerMax int16) *kmsg.AlterPartitionRequest {
	version, ok := maxVersion(b.settings.Release, keyAlterPartition)
	if !ok || controllerMax < 0 {
		return nil
	}
	version = min(version, controllerMax)
	ids := b.settings.InterBrokerProtocol.TopicIDs()
	for _, x := range batch {
		ids = ids && !x.TopicID.IsZero()
	}
	if !ids {
		version = min(version, 1)
	}
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version, req.BrokerID, req.BrokerEpoch = version, b.id, epoch
	for _, x := range batch {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != x.TopicPartition.Topic {
			t := kmsg.NewAlterPartitionRequestTopic()
			t.Topic, t.TopicID = x.TopicPartition.Topic, x.TopicID
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewAlterPartitionRequestTopicPartition()
		p.Partition, p.LeaderEpoch, p.PartitionEpoch = x.TopicPartition.Partition, x.To.LeaderEpoch, x.To.PartitionEpoch
		p.NewISR = x.To.ISR
		for _, id := range x.To.ISR { // brokers of the ZooKeeper era know no epochs of others
			m := kmsg.NewAlterPartitionRequestTopicPartitionNewEpochISR()
			m.BrokerID, m.BrokerEpoch = id, unknownBrokerEpoch
			p.NewEpochISR = append(p.NewEpochISR, m)
		}
		if b.settings.InterBrokerProtocol.LeaderRecovery() {
			p.LeaderRecoveryState = int8(x.To.Recovery)
		}
		last := &req.Topics[len(req.Topics)-1]
		last.Partitions = append(last.Partitions, p)
	}
	return req
}

// takeAlterPartition applies the answer. It returns whether to pause before the
// next request. The lock is held.
func (r *process) takeAlterPartition(batch []*Proposal, req *kmsg.AlterPartitionRequest, resp *kmsg.AlterPartitionResponse) (pause bool) {
	if resp.ErrorCode != codeNone {
		return true
	}
	names := map[model.Uuid]string{}
	for _, x := range batch {
		names[x.TopicID] = x.TopicPartition.Topic
	}
	got := map[model.TopicPartition]Decision{}
	for _, t := range resp.Topics {
		name := t.Topic
		if req.Version > 1 {
			name = names[t.TopidID]
		}
		for _, p := range t.Partitions {
			d := Decision{p.ErrorCode, model.LeaderAndIsr{Leader: p.LeaderID, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR,
				Recovery: model.RecoveryState(p.LeaderRecoveryState), PartitionEpoch: p.PartitionEpoch}}
			if p.LeaderRecoveryState < 0 || p.LeaderRecoveryState > 1 {
				d.Code = codeUnknownServerError
			}
			got[model.TP(name, p.Partition)] = d
		}
	}
	pause, rolledBack := r.replicas.Decided(batch, got)
	for _, tp := range rolledBack {
		r.schedule(r.broker.settings.FetchInterval, func() { r.replicas.Touch(tp) })
	}
	return pause
}
