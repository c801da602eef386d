package probe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

const aboutGroups state.Question = "consumer-groups"

const groupsMayBeHidden = "kstate may lack Describe on the cluster, and then does not see all groups"

// Readers lists the consumer groups that read a topic. The lists of groups are sorted.
type Readers struct {
	Subscribed []string // groups with a member that subscribes to it now
	// Committed are other groups with offsets for it. They have read it, and one that chooses its
	// partitions by itself may still do so.
	Committed []string
	// Gaps say why there may be more. Only if there are none, the lists are complete.
	Gaps []string
}

// Readers returns the consumer groups that read topic, by querying each broker that responded to
// the earlier Ask. It queries the brokers directly, because looking up a group's coordinator would
// create __consumer_offsets.
func (p *Prober) Readers(ctx context.Context, cluster *state.Cluster, topic string) Readers {
	answers := cluster.BrokerAnswers()
	r := &round{Prober: p}
	var all Readers
	found := map[int32]*Readers{}
	for _, id := range answers.IDs() {
		if answers.Brokers[id].Contact != state.Answered {
			all.Gaps = append(all.Gaps, fmt.Sprintf("broker %d could not be queried", id))
			continue
		}
		b := p.newBrokerAt(id, answers.Brokers[id].Address)
		defer b.close()
		r.brokers, found[id] = append(r.brokers, b), &Readers{}
	}
	var partitions []int32
	for n := range cluster.View().Topic(topic).Partitions() {
		partitions = append(partitions, n)
	}
	r.eachBroker(func(b *broker) {
		b.ask(ctx, aboutGroups, func(ctx context.Context) error { return found[b.id].ask(ctx, b.node, topic, partitions) })
	})
	for _, b := range r.brokers {
		own := found[b.id]
		for _, gap := range b.Gaps {
			own.addGap(fmt.Sprintf("broker %d: %s", b.id, gap.Why))
		}
		if !answers.Knows(b.id, state.AboutLogs) { // that needs the same right; without it, ListGroups leaves groups out in silence
			own.addGap(groupsMayBeHidden)
		}
		all.Subscribed, all.Committed = append(all.Subscribed, own.Subscribed...), append(all.Committed, own.Committed...)
		for _, why := range own.Gaps {
			all.addGap(why)
		}
	}
	if t := cluster.View().Topic(model.GroupMetadataTopic); t != nil && t.PartitionCounts[model.OnlinePartition] < t.PartitionCount() {
		all.addGap("partitions of " + model.GroupMetadataTopic + " are offline")
	}
	slices.Sort(all.Subscribed)
	slices.Sort(all.Committed)
	return all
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
	q := kmsg.NewPtrDescribeGroupsRequest()
	q.Groups = groups
	described, err := q.RequestWith(ctx, node)
	if err != nil {
		return err
	}
	var others []string
	for i := range described.Groups {
		switch g := &described.Groups[i]; {
		case g.ErrorCode != 0:
			r.addGap(describeCode(kmsg.DescribeGroups, model.KafkaError(g.ErrorCode)))
		case r.subscribes(g, topic):
			r.Subscribed = append(r.Subscribed, g.Group)
		default:
			others = append(others, g.Group)
		}
	}
	for _, group := range others {
		if err := r.askOffsets(ctx, node, group, topic, partitions); err != nil {
			return err
		}
	}
	return nil
}

func (r *Readers) subscribes(g *kmsg.DescribeGroupsResponseGroup, topic string) bool {
	for _, m := range g.Members {
		var subscription kmsg.ConsumerMemberMetadata
		err := subscription.ReadFrom(m.ProtocolMetadata)
		if slices.Contains(subscription.Topics, topic) {
			return true
		}
		if err != nil && len(subscription.Topics) == 0 { // it is empty during a rebalance
			r.addGap("group " + model.Printable(g.Group) + " does not show what it subscribes to now")
		}
	}
	return false
}

func (r *Readers) askOffsets(ctx context.Context, node kmsg.Requestor, group, topic string, partitions []int32) error {
	committed := false
	only := []kmsg.OffsetFetchRequestTopic{{Topic: topic, Partitions: partitions}}
	refusal, err := fetchOffsets(ctx, node, []string{group}, only, func(model.TopicPartition, commit) { committed = true })
	if refusal != model.ErrNone {
		r.addGap(describeCode(kmsg.OffsetFetch, refusal))
	}
	if committed {
		r.Committed = append(r.Committed, group)
	}
	return err
}

// listConsumerGroups returns the sorted names of the consumer groups that a broker coordinates.
func listConsumerGroups(ctx context.Context, node kmsg.Requestor) (groups []string, err error) {
	listed, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, node)
	if err != nil {
		return nil, err
	}
	if listed.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.ListGroups, Code: model.KafkaError(listed.ErrorCode)}
	}
	for _, g := range listed.Groups {
		if g.ProtocolType == "consumer" || g.ProtocolType == "" { // the others are of Connect and the like
			groups = append(groups, g.Group)
		}
	}
	slices.Sort(groups)
	return groups, nil
}

// fetchOffsets fetches the given groups' committed offsets and passes each one to the callback. A nil topic
// list means all topics. It fills in both forms of the OffsetFetch request, because versions before
// firstMultiGroupVersion accept only one group. It returns the first error code in the response.
func fetchOffsets(ctx context.Context, node kmsg.Requestor, groups []string, topics []kmsg.OffsetFetchRequestTopic, each func(model.TopicPartition, commit)) (refusal model.KafkaError, err error) {
	q := kmsg.NewPtrOffsetFetchRequest()
	q.Group, q.Topics = groups[0], topics
	for _, name := range groups {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = name
		for _, t := range topics {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: t.Topic, Partitions: t.Partitions})
		}
		q.Groups = append(q.Groups, g)
	}
	a, err := q.RequestWith(ctx, node)
	if err != nil {
		return model.ErrNone, err
	}
	first := a.ErrorCode
	note := func(code int16, tp model.TopicPartition, c commit) {
		first = cmp.Or(first, code)
		if code == 0 && c.offset >= 0 {
			each(tp, c)
		}
	}
	for _, t := range a.Topics {
		for _, p := range t.Partitions {
			note(p.ErrorCode, model.TP(t.Topic, p.Partition), commit{q.Group, p.Offset})
		}
	}
	for _, g := range a.Groups {
		first = cmp.Or(first, g.ErrorCode)
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				note(p.ErrorCode, model.TP(t.Topic, p.Partition), commit{g.Group, p.Offset})
			}
		}
	}
	return model.KafkaError(first), nil
}
