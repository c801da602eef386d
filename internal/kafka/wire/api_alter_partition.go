package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// alterPartitionAPI handles AlterPartition. Version 1 adds the leader recovery state, and version 2
// identifies topics by ID. Version 3 adds a broker epoch for each member of the ISR, which a
// ZooKeeper-mode controller ignores.
func alterPartitionAPI() api {
	return controllerAPI(upToVersion(3), alterPartitionToController, alterPartitionToClient)
}

func alterPartitionToController(c *call, q *kmsg.AlterPartitionRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.ClusterAction) {
		return nil, errorResponse(q, clusterDeniedCode, clusterDeniedText)
	}

	request := &model.AlterPartition{Version: q.Version, BrokerID: q.BrokerID, BrokerEpoch: q.BrokerEpoch}
	for i := range q.Topics {
		t := &q.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]

			// Each version has only one of these two lists.
			isr := p.NewISR
			for _, member := range p.NewEpochISR {
				isr = append(isr, member.BrokerID)
			}

			request.Partitions = append(request.Partitions, model.AlterPartitionEntry{
				TopicPartition: model.TP(t.Topic, p.Partition),
				TopicID:        t.TopicID,
				ISR:            isr,
				LeaderEpoch:    p.LeaderEpoch,
				PartitionEpoch: p.PartitionEpoch,
				Recovery:       model.RecoveryState(p.LeaderRecoveryState),
			})
		}
	}
	return request, nil
}

func alterPartitionToClient(_ *call, q *kmsg.AlterPartitionRequest, a *model.AlterPartitionResponse) kmsg.Response {
	topicOf := func(r *model.AlterPartitionResult) string { return r.Topic }
	if q.Version >= 2 {
		topicOf = func(r *model.AlterPartitionResult) string { return string(r.TopicID[:]) }
	}

	out := q.ResponseKind().(*kmsg.AlterPartitionResponse)
	out.ErrorCode = int16(a.Error)
	for _, group := range groupByTopic(a.Partitions, topicOf) {
		t := kmsg.NewAlterPartitionResponseTopic()
		t.Topic = group[0].Topic
		t.TopidID = group[0].TopicID // kmsg misspells this field
		for i := range group {
			t.Partitions = append(t.Partitions, alterPartitionResult(&group[i]))
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

func alterPartitionResult(r *model.AlterPartitionResult) kmsg.AlterPartitionResponseTopicPartition {
	p := kmsg.NewAlterPartitionResponseTopicPartition()
	p.Partition = r.Partition
	p.ErrorCode = int16(r.Error)
	if l := r.Leadership; l != nil && r.Error == model.ErrNone {
		p.LeaderID = l.Leader
		p.LeaderEpoch = l.LeaderEpoch
		p.ISR = l.ISR
		p.LeaderRecoveryState = int8(l.Recovery)
		p.PartitionEpoch = l.PartitionEpoch
	}
	return p
}
