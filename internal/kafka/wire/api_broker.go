package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// Requests to a broker about its own data. The controller is listed among the brokers,
// but it leads no partition, coordinates no group and has no log.

// joinGroupAPI: no group is coordinated here. librdkafka tries Kerberos only with a broker that has this
// request, by which it knows Kafka 0.9.
func joinGroupAPI() api {
	return localAPI(0, 9, func(_ *call, q *kmsg.JoinGroupRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.JoinGroupResponse)
		out.ErrorCode = int16(errNotCoordinator)
		return out
	})
}

// listGroupsAPI: there are no groups here.
func listGroupsAPI() api {
	return localAPI(0, 5, func(_ *call, q *kmsg.ListGroupsRequest) kmsg.Response { return q.ResponseKind() })
}

// listTransactionsAPI: no transaction is coordinated here.
func listTransactionsAPI() api {
	return localAPI(0, 1, func(_ *call, q *kmsg.ListTransactionsRequest) kmsg.Response { return q.ResponseKind() })
}

// emptyLogDir is the name of the log directory that this process reports.
const emptyLogDir = "/kstate-has-no-logs"

// describeLogDirsAPI reports one empty directory, because Java's client takes none for a refusal.
// Kafka: KafkaAdminClient.describeLogDirs.
func describeLogDirsAPI() api {
	return localAPI(0, 4, func(c *call, q *kmsg.DescribeLogDirsRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.DescribeLogDirsResponse)
		if !c.mayCluster(security.Describe) {
			out.ErrorCode = clusterDenied
			return out
		}
		dir := kmsg.NewDescribeLogDirsResponseDir()
		dir.Dir = emptyLogDir
		out.Dirs = append(out.Dirs, dir)
		return out
	})
}

// produceAPI: there are no partitions here. If the client wants no answer, none can say
// so, and the connection is closed, as in Kafka.
func produceAPI() api {
	return localAPI(0, 11, func(c *call, q *kmsg.ProduceRequest) kmsg.Response {
		if q.Acks == 0 {
			return nil
		}
		out := q.ResponseKind().(*kmsg.ProduceResponse)
		for i := range q.Topics {
			t := kmsg.NewProduceResponseTopic()
			t.Topic = q.Topics[i].Topic
			for j := range q.Topics[i].Partitions {
				p := kmsg.NewProduceResponseTopicPartition()
				p.Partition, p.ErrorCode = q.Topics[i].Partitions[j].Partition, c.noPartitionError(security.Write, q.Topics[i].Topic)
				p.BaseOffset = -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	})
}

// fetchAPI: there are no partitions here, and no sessions.
func fetchAPI() api {
	return localAPI(0, 17, func(c *call, q *kmsg.FetchRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.FetchResponse)
		for i := range q.Topics {
			t := kmsg.NewFetchResponseTopic()
			t.Topic, t.TopicID = q.Topics[i].Topic, q.Topics[i].TopicID
			for j := range q.Topics[i].Partitions {
				p := kmsg.NewFetchResponseTopicPartition()
				p.Partition, p.ErrorCode = q.Topics[i].Partitions[j].Partition, c.noPartitionError(security.Read, q.Topics[i].Topic)
				p.HighWatermark = -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	})
}

// noPartitionError is why a partition cannot be written or read here. If the client may not do
// that to the topic, this comes first.
func (c *call) noPartitionError(op security.Operation, topic string) int16 {
	if topic != "" && !c.mayTopic(op, topic) {
		return int16(model.ErrTopicAuthorizationFailed)
	}
	return int16(model.ErrNotLeaderOrFollower)
}
