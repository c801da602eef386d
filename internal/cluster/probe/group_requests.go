package probe

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model"
)

// firstMultiGroupVersion is the first version of OffsetFetch that accepts several groups.
const firstMultiGroupVersion = 8

// groupsMayBeHidden is reported because ListGroups omits groups without an error if kstate lacks
// Describe on the cluster.
const groupsMayBeHidden = "kstate may lack Describe on the cluster, and then does not see all groups"

// A commit is a consumer group's committed offset for one partition.
type commit struct {
	group  string
	offset int64
}

// listConsumerGroups returns the sorted names of the consumer groups that a broker coordinates.
func listConsumerGroups(ctx context.Context, node kmsg.Requestor) (groups []string, err error) {
	resp, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, node)
	if err != nil {
		return nil, err
	}
	if resp.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.ListGroups, Code: model.KafkaError(resp.ErrorCode)}
	}

	// Groups with other protocol types belong to Kafka Connect and the like.
	for _, g := range resp.Groups {
		if g.ProtocolType == "consumer" || g.ProtocolType == "" {
			groups = append(groups, g.Group)
		}
	}
	slices.Sort(groups)
	return groups, nil
}

// fetchOffsets fetches the given groups' committed offsets and passes each one to handle. A nil topic
// list means all topics. It returns the first error code in the response.
func fetchOffsets(
	ctx context.Context,
	node kmsg.Requestor,
	groups []string,
	topics []kmsg.OffsetFetchRequestTopic,
	handle func(model.TopicPartition, commit),
) (model.KafkaError, error) {
	req := offsetFetchRequest(groups, topics)
	resp, err := req.RequestWith(ctx, node)
	if err != nil {
		return model.ErrNone, err
	}

	// A partition without a committed offset has a negative one. cmp.Or keeps the first nonzero code.
	firstCode := resp.ErrorCode
	handlePartition := func(code int16, tp model.TopicPartition, c commit) {
		firstCode = cmp.Or(firstCode, code)
		if code == 0 && c.offset >= 0 {
			handle(tp, c)
		}
	}

	// Older versions of the response list the topics of a single group.
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			handlePartition(p.ErrorCode, model.TP(t.Topic, p.Partition), commit{req.Group, p.Offset})
		}
	}

	// Newer versions list the topics under each group.
	for _, g := range resp.Groups {
		firstCode = cmp.Or(firstCode, g.ErrorCode)
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				handlePartition(p.ErrorCode, model.TP(t.Topic, p.Partition), commit{g.Group, p.Offset})
			}
		}
	}
	return model.KafkaError(firstCode), nil
}

// offsetFetchRequest fills in both forms of the request, so that it can be sent at any version.
// Versions before firstMultiGroupVersion carry only the first group.
func offsetFetchRequest(groups []string, topics []kmsg.OffsetFetchRequestTopic) *kmsg.OffsetFetchRequest {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group = groups[0]
	req.Topics = topics

	for _, name := range groups {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = name
		for _, t := range topics {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: t.Topic, Partitions: t.Partitions})
		}
		req.Groups = append(req.Groups, g)
	}
	return req
}
