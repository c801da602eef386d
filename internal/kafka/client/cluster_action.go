package client

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// DeniesClusterAction reports whether the client's user is known to lack the ClusterAction
// permission on this node. A controller needs that permission to send its requests. A false result
// doesn't prove that the user has it.
func (n *Node) DeniesClusterAction(ctx context.Context) bool {
	q := kmsg.NewPtrDescribeClusterRequest()
	q.IncludeClusterAuthorizedOperations = true
	a, err := q.RequestWith(ctx, n)
	if err == nil && a.ClusterAuthorizedOperations > 0 { // from Kafka 2.8 on, and with Describe on the cluster
		return a.ClusterAuthorizedOperations&(1<<kmsg.ACLOperationClusterAction) == 0
	}
	return n.deniesLeaderEpochs(ctx)
}

// deniesLeaderEpochs asks what ClusterAction allows for every topic, even for one that does not exist.
// Kafka: KafkaApis.handleOffsetForLeaderEpochRequest.
func (n *Node) deniesLeaderEpochs(ctx context.Context) bool {
	topic := kmsg.NewOffsetForLeaderEpochRequestTopic()
	topic.Topic = "kstate-permission-check"
	topic.Partitions = append(topic.Partitions, kmsg.NewOffsetForLeaderEpochRequestTopicPartition())
	q := kmsg.NewPtrOffsetForLeaderEpochRequest()
	q.Topics = append(q.Topics, topic)
	a, err := q.RequestWith(ctx, n)
	if err != nil || len(a.Topics) == 0 || len(a.Topics[0].Partitions) == 0 {
		return false
	}
	code := model.KafkaError(a.Topics[0].Partitions[0].ErrorCode)
	return code == model.ErrTopicAuthorizationFailed || code == model.ErrClusterAuthorizationFailed
}
