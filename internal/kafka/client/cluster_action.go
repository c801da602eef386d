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
	resp, err := q.RequestWith(ctx, n)

	// A broker lists the user's permissions only from Kafka 2.8 on, and only if the user may
	// describe the cluster.
	if err == nil && resp.ClusterAuthorizedOperations > 0 {
		const clusterActionBit = 1 << kmsg.ACLOperationClusterAction
		return resp.ClusterAuthorizedOperations&clusterActionBit == 0
	}
	return n.deniesLeaderEpochs(ctx)
}

// deniesLeaderEpochs reports whether the node denies an OffsetForLeaderEpoch request. ClusterAction
// allows that request for every topic, even for one that doesn't exist, so a denial proves that the
// user lacks the permission.
// Kafka: KafkaApis.handleOffsetForLeaderEpochRequest.
func (n *Node) deniesLeaderEpochs(ctx context.Context) bool {
	topic := kmsg.NewOffsetForLeaderEpochRequestTopic()
	topic.Topic = "kstate-permission-check"
	topic.Partitions = append(topic.Partitions, kmsg.NewOffsetForLeaderEpochRequestTopicPartition())
	q := kmsg.NewPtrOffsetForLeaderEpochRequest()
	q.Topics = append(q.Topics, topic)

	resp, err := q.RequestWith(ctx, n)
	if err != nil || len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return false
	}
	code := model.KafkaError(resp.Topics[0].Partitions[0].ErrorCode)
	return code == model.ErrTopicAuthorizationFailed || code == model.ErrClusterAuthorizationFailed
}
