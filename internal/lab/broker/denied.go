package broker

import "github.com/twmb/franz-go/pkg/kmsg"

// deniedResponse is the answer to a client that has no ACLs; nil for a request that needs none. Some of these
// answers are empty, without an error. Kafka: KafkaApis, AuthHelper.
func (b *Broker) deniedResponse(req kmsg.Request, listener string) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.MetadataRequest:
		none := *req
		none.Version, none.Topics = max(req.Version, 1), []kmsg.MetadataRequestTopic{}
		resp := b.process.replicas.cache.metadataResponse(&none, b.cluster.clusterID(), listener).(*kmsg.MetadataResponse)
		resp.Version = req.Version
		for _, want := range req.Topics {
			t := kmsg.NewMetadataResponseTopic()
			t.Topic, t.TopicID, t.ErrorCode = want.Topic, want.TopicID, codeTopicAuthorizationFailed
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.ListOffsetsRequest:
		resp := b.process.replicas.listOffsets(req)
		for _, t := range resp.Topics {
			for i, p := range t.Partitions {
				t.Partitions[i] = noOffsetResponse(p.Partition, codeTopicAuthorizationFailed)
			}
		}
		return resp
	case *kmsg.DescribeLogDirsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeLogDirsResponse)
		resp.ErrorCode = codeClusterAuthorizationFailed // sent from version 3 on
		return resp
	case *kmsg.DescribeConfigsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, want := range req.Resources {
			out := kmsg.NewDescribeConfigsResponseResource()
			out.ResourceType, out.ResourceName, out.ErrorCode = want.ResourceType, want.ResourceName, codeClusterAuthorizationFailed
			if want.ResourceType == kmsg.ConfigResourceTypeTopic {
				out.ErrorCode = codeTopicAuthorizationFailed
			}
			resp.Resources = append(resp.Resources, out)
		}
		return resp
	}
	return nil
}
