package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file handles the requests that ask a broker about its own data. The controller is listed
// among the brokers, but it leads no partition, coordinates no group or transaction, and has no log.

// unknownOffset is the offset that accompanies a partition's error.
const unknownOffset = -1

// joinGroupAPI rejects every JoinGroup request. It exists because librdkafka recognizes Kafka 0.9
// by this API, and doesn't try Kerberos with a broker that lacks it.
func joinGroupAPI() api {
	return localAPI(upToVersion(9), func(_ *call, q *kmsg.JoinGroupRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.JoinGroupResponse)
		out.ErrorCode = int16(errNotCoordinator)
		return out
	})
}

// listGroupsAPI responds with an empty list.
func listGroupsAPI() api {
	return localAPI(upToVersion(5), func(_ *call, q *kmsg.ListGroupsRequest) kmsg.Response { return q.ResponseKind() })
}

// listTransactionsAPI responds with an empty list.
func listTransactionsAPI() api {
	return localAPI(upToVersion(1), func(_ *call, q *kmsg.ListTransactionsRequest) kmsg.Response { return q.ResponseKind() })
}

// emptyLogDir is the name of the log directory that this process reports.
const emptyLogDir = "/kstate-has-no-logs"

// describeLogDirsAPI reports one empty directory, because the Java client treats a response without
// directories as a rejection.
// Kafka: KafkaAdminClient.describeLogDirs.
func describeLogDirsAPI() api {
	return localAPI(upToVersion(4), func(c *call, q *kmsg.DescribeLogDirsRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.DescribeLogDirsResponse)
		if !c.allowedOnCluster(security.Describe) {
			out.ErrorCode = clusterDeniedCode
			return out
		}

		dir := kmsg.NewDescribeLogDirsResponseDir()
		dir.Dir = emptyLogDir
		out.Dirs = append(out.Dirs, dir)
		return out
	})
}

// produceAPI responds with an error for each partition. A client that sets acks=0 expects no
// response, so its connection is closed instead, as in Kafka.
func produceAPI() api {
	return localAPI(upToVersion(11), func(c *call, q *kmsg.ProduceRequest) kmsg.Response {
		if q.Acks == 0 {
			return nil
		}

		out := q.ResponseKind().(*kmsg.ProduceResponse)
		for _, topic := range q.Topics {
			t := kmsg.NewProduceResponseTopic()
			t.Topic = topic.Topic
			for _, partition := range topic.Partitions {
				p := kmsg.NewProduceResponseTopicPartition()
				p.Partition = partition.Partition
				p.ErrorCode = c.noPartitionError(security.Write, topic.Topic)
				p.BaseOffset = unknownOffset
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	})
}

// fetchAPI responds with an error for each partition, and creates no fetch session.
func fetchAPI() api {
	return localAPI(upToVersion(17), func(c *call, q *kmsg.FetchRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.FetchResponse)
		for _, topic := range q.Topics {
			t := kmsg.NewFetchResponseTopic()
			t.Topic = topic.Topic
			t.TopicID = topic.TopicID
			for _, partition := range topic.Partitions {
				p := kmsg.NewFetchResponseTopicPartition()
				p.Partition = partition.Partition
				p.ErrorCode = c.noPartitionError(security.Read, topic.Topic)
				p.HighWatermark = unknownOffset
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	})
}

// noPartitionError returns the error code for an attempt to write or read a partition here. A
// missing permission takes precedence, but isn't checked if the request has only the topic's ID.
func (c *call) noPartitionError(op security.Operation, topic string) int16 {
	if topic != "" && !c.allowedOnTopic(op, topic) {
		return int16(model.ErrTopicAuthorizationFailed)
	}
	return int16(model.ErrNotLeaderOrFollower)
}
