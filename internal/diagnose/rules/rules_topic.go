package rules

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
)

// Kinds of findings about topics.
const (
	TopicZnodeUnparsable        Kind = "topic-znode-unparsable"
	TopicZnodeWillBeOverwritten Kind = "topic-znode-will-be-overwritten"
	TopicWithoutPartitions      Kind = "topic-without-partitions"
	PartitionNumberMissing      Kind = "partition-number-missing"
	ReplicaCountsDiffer         Kind = "replica-counts-differ"
	TopicIDMissing              Kind = "topic-id-missing"
	TopicIDDuplicate            Kind = "topic-id-duplicate"
	TopicNameInvalid            Kind = "topic-name-invalid"
	TopicNameCollision          Kind = "topic-name-collision"
	OrphanPartitionZnode        Kind = "orphan-partition-znode"
)

var topicRules = []Rule{
	{
		Kind: TopicZnodeUnparsable, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a topic's partitions can't be read", Many: "topics cannot be read",
		Cluster: func(r *finder) {
			for _, bad := range r.undecodable(model.TopicZnode) {
				f := ofZnode(bad.Path)
				r.add(f, "the partitions of %s cannot be read", f.Topic)
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			*x = e.unparsable(f.Topic, e.unreadableTopic(f.Topic))
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.repairTopic(f.Topic)
		}),
	},
	{
		Kind: TopicZnodeWillBeOverwritten, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "the next controller will replace a topic's broken znode with one that has no partitions", Many: "topics will lose their partitions " +
			"when the controller changes",
		Cluster: func(r *finder) {
			for _, bad := range r.undecodable(model.TopicZnode) {
				if f := ofZnode(bad.Path); bad.NotJSON && r.protocol().TopicIDs() {
					r.add(f, "the next controller will replace the broken znode for %s with one that has no partitions", f.Topic)
				}
			}
		},
		Since: sinceItsZnode, Advice: "keep the current controller until you have rewritten the znode",
	},
	{
		Kind: TopicWithoutPartitions, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic has no partitions", Many: "topics have no partitions",
		Topic: func(r *finder, t *model.Topic) {
			if t.PartitionCount() == 0 {
				r.add(model.Finding{Topic: t.Name}, "%s has no partitions", t.Name)
			}
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan {
			if adv.view.IsQueued(f.Topic) {
				return nil
			}
			return []Plan{byHand("delete the topic %s (kstate topics delete)", f.Topic), adv.repairTopic(f.Topic)}
		})},
	},
	{
		Kind: PartitionNumberMissing, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic's partitions are not numbered consecutively from 0, so adding partitions will fail or overwrite existing ones",
		Many:  "topics have a gap in their partition numbers",
		Topic: func(r *finder, t *model.Topic) {
			var gaps []int32
			next := int32(0)
			for n := range t.Partitions() {
				for ; next < n && len(gaps) < numbersShown; next++ {
					gaps = append(gaps, next)
				}
				next = n + 1
			}
			if len(gaps) > 0 {
				r.add(model.Finding{Topic: t.Name}, "%s is missing %s %s from its numbering: adding partitions will fail or overwrite existing ones", t.Name, partitionsWord(gaps), model.JoinIDs(gaps))
			}
		},
		Advice: "do not add partitions to it",
	},
	{
		Kind: ReplicaCountsDiffer, Severity: model.SeverityInfo, Needs: state.ZooKeeperMode,
		Means: "a topic's partitions have different numbers of replicas", Many: "topics have partitions with different numbers of replicas",
		Topic:    checkReplicaCounts,
		Remedies: []Proposer{each((*adviser).evenReplicaCounts)},
	},
	{
		Kind: TopicIDMissing, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic has no id, but others do. The next controller will generate one, " +
			"and brokers will then refuse to serve the topic", Many: "topics have lost their id",
		Cluster: func(r *finder) {
			if lost, others := r.TopicsWithoutID(); others && r.protocol().TopicIDs() {
				for _, name := range lost {
					r.add(model.Finding{Topic: name}, "%s has lost its topic id. The next controller will generate one, and brokers will "+
						"then refuse to serve the topic", name)
				}
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.restoreTopicID(f.Topic)
		}),
	},
	{
		Kind: TopicIDDuplicate, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "topics have the same id", Many: "topic ids are shared by several topics",
		Cluster: func(r *finder) {
			for _, names := range r.znodes.SharedIDs() {
				r.add(model.Finding{Topics: names}, "these topics have the same id: %s", strings.Join(names, ", "))
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) (plan Plan) {
			for _, topic := range term.First(f.Topics, FewLines) {
				plan = then(plan, adv.restoreTopicID(topic))
			}
			return plan
		}),
	},
	{
		Kind: TopicNameInvalid, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "Kafka would refuse to create a topic with this name", Many: "topics have names that Kafka would reject",
		Cluster: func(r *finder) {
			for _, t := range r.topics() {
				if t.Exists && model.ValidateTopicName(t.Name) != nil {
					r.add(model.Finding{Topic: t.Name}, "Kafka would reject this name for a new topic: %s", model.Printable(t.Name))
				}
			}
		},
	},
	{
		Kind: TopicNameCollision, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode,
		Means: "topics differ only in `.` and `_`, so their metrics have the same names", Many: "groups of topics have colliding metric names",
		Cluster: func(r *finder) {
			byMetric := map[string][]string{}
			for _, t := range r.topics() {
				if metric := model.TopicMetricName(t.Name); t.Exists && model.TopicNameMayCollide(t.Name) {
					byMetric[metric] = append(byMetric[metric], t.Name)
				}
			}
			for _, metric := range sorted(byMetric) {
				if names := byMetric[metric]; len(names) > 1 {
					r.add(model.Finding{Topics: names}, "these topics have colliding metric names: %s", strings.Join(names, ", "))
				}
			}
		},
	},
	{
		Kind: OrphanPartitionZnode, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "there is a znode for a partition that its topic does not have", Many: "znodes belong to partitions that do not exist",
		Topic: func(r *finder, t *model.Topic) {
			for _, n := range r.znodes.Orphans(t.Name) {
				tp := model.TP(t.Name, n)
				r.add(ofZnode(model.TopicPartitionPath(tp)), "there is a znode for %s, but the topic has no such partition", tp)
			}
		},
		Explain:   func(e *explainer, f *model.Finding, x *model.Cause) { *x = e.orphan(partitionOf(f), f.Path) },
		Remedies:  []Proposer{each((*adviser).settleOrphan)},
		MayBeTorn: tornWithItsPartition,
	},
}
