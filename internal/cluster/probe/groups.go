package probe

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

const aboutGroups state.Question = "consumer-groups"

// Readers lists the consumer groups that read a topic. The lists of groups are sorted.
type Readers struct {
	// Subscribed holds the groups with a member that is subscribed to the topic now.
	Subscribed []string
	// Committed holds the other groups that have committed offsets for the topic. They have read it in
	// the past, and a group that assigns its partitions manually may still be reading it.
	Committed []string
	// Gaps holds the reasons why there may be more readers. The lists are complete only if it is empty.
	Gaps []string
}

// Readers returns the consumer groups that read topic, by querying each broker that responded to
// the earlier Ask. It queries the brokers directly, because looking up a group's coordinator would
// create __consumer_offsets.
func (p *Prober) Readers(ctx context.Context, cluster *state.Cluster, topic string) Readers {
	var all Readers
	earlier := cluster.BrokerAnswers()
	for _, id := range earlier.IDs() {
		if !earlier.HasAnswered(id) {
			all.addGap(fmt.Sprintf("broker %d could not be queried", id))
		}
	}

	r := p.followUpRound(earlier, earlier.IDs())
	defer r.close()

	var partitions []int32
	for n := range cluster.View().Topic(topic).Partitions() {
		partitions = append(partitions, n)
	}

	// The brokers are queried concurrently, so each gets its own result.
	byBroker := map[int32]*Readers{}
	for _, b := range r.brokers {
		byBroker[b.id] = &Readers{}
	}
	r.eachBroker(func(b *broker) {
		b.ask(ctx, aboutGroups, func(ctx context.Context) error {
			return byBroker[b.id].ask(ctx, b.node, topic, partitions)
		})
	})

	for _, b := range r.brokers {
		all.merge(byBroker[b.id])
		for _, gap := range b.Gaps {
			all.addGap(fmt.Sprintf("broker %d: %s", b.id, gap.Why))
		}
		// Listing all groups takes the same permission as listing log directories.
		if !earlier.Knows(b.id, state.AboutLogs) {
			all.addGap(groupsMayBeHidden)
		}
	}

	// The groups of an offline partition have no coordinator, so no broker lists them.
	offsetsTopic := cluster.View().Topic(model.GroupMetadataTopic)
	if offsetsTopic != nil && offsetsTopic.PartitionCounts[model.OnlinePartition] < offsetsTopic.PartitionCount() {
		all.addGap("partitions of " + model.GroupMetadataTopic + " are offline")
	}

	slices.Sort(all.Subscribed)
	slices.Sort(all.Committed)
	return all
}

func (r *Readers) merge(other *Readers) {
	r.Subscribed = append(r.Subscribed, other.Subscribed...)
	r.Committed = append(r.Committed, other.Committed...)
	for _, why := range other.Gaps {
		r.addGap(why)
	}
}

func (r *Readers) addGap(why string) {
	if !slices.Contains(r.Gaps, why) {
		r.Gaps = append(r.Gaps, why)
	}
}

// ask queries one broker for the consumer groups that it coordinates, and adds those that read the
// topic to r.
func (r *Readers) ask(ctx context.Context, node kmsg.Requestor, topic string, partitions []int32) error {
	groups, err := listConsumerGroups(ctx, node)
	if err != nil || groups == nil {
		return err
	}

	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Groups = groups
	resp, err := req.RequestWith(ctx, node)
	if err != nil {
		return err
	}

	var notSubscribed []string
	for i := range resp.Groups {
		g := &resp.Groups[i]
		if g.ErrorCode != 0 {
			r.addGap(describeCode(kmsg.DescribeGroups, model.KafkaError(g.ErrorCode)))
			continue
		}

		subscribed, incomplete := findSubscription(g, topic)
		if incomplete {
			r.addGap("group " + text.Printable(g.Group) + " does not show what it subscribes to now")
		}
		if subscribed {
			r.Subscribed = append(r.Subscribed, g.Group)
		} else {
			notSubscribed = append(notSubscribed, g.Group)
		}
	}

	for _, group := range notSubscribed {
		code, err := r.askOffsets(ctx, node, group, topic, partitions)

		// The broker would log the topic's denial again for each group.
		if err != nil || code == model.ErrTopicAuthorizationFailed {
			return err
		}
	}
	return nil
}

// findSubscription reports whether a member of g is subscribed to topic. incomplete is true if it had
// to skip a member whose subscription is unreadable, as it is during a rebalance.
func findSubscription(g *kmsg.DescribeGroupsResponseGroup, topic string) (subscribed, incomplete bool) {
	for _, member := range g.Members {
		var subscription kmsg.ConsumerMemberMetadata
		err := subscription.ReadFrom(member.ProtocolMetadata)
		if slices.Contains(subscription.Topics, topic) {
			return true, incomplete
		}
		if err != nil && len(subscription.Topics) == 0 {
			incomplete = true
		}
	}
	return false, incomplete
}

// askOffsets adds group to r.Committed if it has committed an offset for any of topic's partitions.
// It returns the first error code in the response.
func (r *Readers) askOffsets(
	ctx context.Context, node kmsg.Requestor, group, topic string, partitions []int32,
) (model.KafkaError, error) {
	hasCommitted := false
	topics := []kmsg.OffsetFetchRequestTopic{{Topic: topic, Partitions: partitions}}
	code, err := fetchOffsets(ctx, node, []string{group}, topics, func(model.TopicPartition, commit) {
		hasCommitted = true
	})
	if err != nil {
		return code, err
	}

	if code != model.ErrNone {
		r.addGap(describeCode(kmsg.OffsetFetch, code))
	}
	if hasCommitted {
		r.Committed = append(r.Committed, group)
	}
	return code, nil
}
