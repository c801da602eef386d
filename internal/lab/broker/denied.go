package broker

import "github.com/twmb/franz-go/pkg/kmsg"

// deniedResponse returns the response for a client that no ACL allows anything, or nil if the
// request needs no permission. As in Kafka, some of these responses are empty and have no error.
//
// Kafka: KafkaApis, AuthHelper.
func (b *Broker) deniedResponse(req kmsg.Request, listener string) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.MetadataRequest:
		// Any client may see the brokers. Get them with a request for no topics, which takes at
		// least version 1, because an empty list means all topics in version 0.
		brokersOnly := *req
		brokersOnly.Version = max(req.Version, 1)
		brokersOnly.Topics = []kmsg.MetadataRequestTopic{}
		resp := b.process.replicas.cache.metadataResponse(&brokersOnly, b.cluster.id, listener).(*kmsg.MetadataResponse)
		resp.Version = req.Version

		for _, requested := range req.Topics {
			t := kmsg.NewMetadataResponseTopic()
			t.Topic = requested.Topic
			t.TopicID = requested.TopicID
			t.ErrorCode = codeTopicAuthorizationFailed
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
		resp.ErrorCode = codeClusterAuthorizationFailed // this field is sent from version 3 on
		return resp

	case *kmsg.DescribeConfigsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, resource := range req.Resources {
			result := kmsg.NewDescribeConfigsResponseResource()
			result.ResourceType = resource.ResourceType
			result.ResourceName = resource.ResourceName
			result.ErrorCode = codeClusterAuthorizationFailed
			if resource.ResourceType == kmsg.ConfigResourceTypeTopic {
				result.ErrorCode = codeTopicAuthorizationFailed
			}
			resp.Resources = append(resp.Resources, result)
		}
		return resp
	}
	return nil
}
