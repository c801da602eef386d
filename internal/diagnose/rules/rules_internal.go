package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// Kinds of findings about Kafka's own topics.
const (
	InternalTopicDeleting      Kind = "internal-topic-deleting"
	InternalTopicNotCreatable  Kind = "internal-topic-not-creatable"
	InternalTopicSingleReplica Kind = "internal-topic-single-replica"
	CoordinatorUnavailable     Kind = "coordinator-unavailable"
)

// internalTopic is what one of Kafka's own topics means to its clients. The hash of a client's id chooses a
// partition, whose leader is its coordinator.
type internalTopic struct {
	client   string // in the singular
	factor   string // the setting for its number of replicas
	stalled  string // what clients do without a coordinator
	deleted  string // what follows from its deletion
	damaged  string // what follows if it loses records
	optional bool   // many clusters never need it
}

var internalTopics = map[string]internalTopic{
	model.GroupMetadataTopic: {
		client: "consumer group", factor: config.OffsetsFactor,
		stalled: "stall, whatever topic they read",
		deleted: "every consumer group loses its committed offsets",
		damaged: "consumer groups lose committed offsets",
	},
	model.TransactionStateTopic: {
		client: "transactional producer", factor: config.TransactionsFactor, optional: true,
		stalled: "cannot begin or end a transaction, which also holds up consumers with read_committed",
		deleted: "open transactions never end, and hold up consumers with read_committed",
		damaged: "transactions may hang",
	},
}

// defaultInternalFactor is Kafka's default for both topics.
const defaultInternalFactor = 3

// IfDeleted says what follows from the deletion of one of Kafka's own topics. It is empty for others.
func IfDeleted(topic string) string { return internalTopics[topic].deleted }

// IfDamaged says what follows if one of Kafka's own topics loses records. It is empty for others.
func IfDamaged(topic string) string { return internalTopics[topic].damaged }

// IfUnwritable says what clients would meet if n partitions of one of Kafka's own topics took no writes.
func IfUnwritable(t *model.Topic, n int) string {
	own := internalTopics[t.Name]
	return fmt.Sprintf("%s then have no working coordinator and %s", own.share(n, t), own.stalled)
}

// share names the clients that belong to n partitions of the topic.
func (own internalTopic) share(n int, t *model.Topic) string {
	if n == t.PartitionCount() {
		return "all " + own.client + "s"
	}
	return fmt.Sprintf("about %d%% of the %ss", max(100*n/t.PartitionCount(), 1), own.client)
}

// usualFactor is the replication factor of most topics, and the default for Kafka's own.
const usualFactor = 3

var internalRules = []Rule{
	{
		Kind: InternalTopicDeleting, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.Deletions,
		Means: "`__consumer_offsets` or `__transaction_state` is marked for deletion",
		Cluster: eachDeletion(func(r *finder, name string, blockers []state.Blocker) {
			if !model.IsInternalTopic(name) || !r.deleteEnabled() {
				return
			}
			f := detailed(r.add(model.Finding{Topic: name}, "%s is marked for deletion", name), ": if it is deleted, %s", IfDeleted(name))
			if len(blockers) > 0 && blockers[0].Kind == state.DownBroker {
				f.Because = because(blockers[0].Broker)
			}
		}),
		Since: sinceRequested,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds = "it is one of Kafka's own topics: if it is deleted, "+IfDeleted(f.Topic), true
			x.Evidence = []model.Evidence{e.markerEvidence(f.Topic)}
		},
		Remedies: []Proposer{cancelDeletions, startBrokers}, Goal: deletionSettled,
	},
	{
		Kind: CoordinatorUnavailable, Severity: model.SeverityError, Needs: state.Assignments | state.States,
		Means: "partitions of `__consumer_offsets` or `__transaction_state` are offline or refuse writes, so the consumer groups or transactions that belong to them stall",
		Topic: func(r *finder, t *model.Topic) {
			list := r.withoutCoordinator(t.Name)
			if list == nil {
				return
			}
			own, p := internalTopics[t.Name], t.Partition(list[0])
			f := r.add(model.Finding{Topic: t.Name}, "%s have no working coordinator", own.share(len(list), t))
			detailed(f, " and %s: %s takes no writes in %s %s", own.stalled, t.Name, partitionsWord(list), model.FirstOf(list, numbersShown, ","))
			f.Reported = &model.Reported{}
			for _, n := range list {
				f.Partitions = append(f.Partitions, model.TP(t.Name, n).String())
			}
			f.Because = r.firstDown(slices.Concat(p.ISR(), p.Assignment.Replicas))
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			tp := model.TP(f.Topic, e.withoutCoordinator(f.Topic)[0])
			p := e.view.Partition(tp)
			missing := outOfSync(p)
			if p.State != model.OnlinePartition {
				missing = e.returning(p)
			}
			x.Holds, x.Evidence = true, []model.Evidence{e.stateEvidence(tp)}
			if down, _ := e.outages(tp, missing); down == nil {
				x.Resumes = seePartition(tp)
			}
		},
		Goal: func(after *knownCluster, f *model.Finding) bool {
			return after.view.KnowsTopic(f.Topic) && after.withoutCoordinator(f.Topic) == nil
		},
		Remedies: []Proposer{startBrokers, anotherController, each(func(adv *adviser, f *model.Finding) []Plan {
			tp := model.TP(f.Topic, adv.withoutCoordinator(f.Topic)[0])
			if p := adv.view.Partition(tp); p.IsOnline() {
				return append(adv.letCatchUp(tp, p), adv.meetMinISR(tp, p)...)
			}
			return nil
		})},
	},
	{
		Kind: InternalTopicNotCreatable, Severity: model.SeverityError, Needs: state.LiveBrokers | state.TopicNames,
		Means: "`__consumer_offsets` does not exist, and fewer brokers are up than it must have replicas, so no consumer group can start (info for `__transaction_state`)",
		Cluster: func(r *finder) {
			for _, name := range sorted(internalTopics) {
				own, up := internalTopics[name], len(r.view.Live())
				if need, known := r.internalFactor(name); known && 0 < up && up < need && r.isAbsent(name) {
					f := r.add(model.Finding{Topic: name}, "no %s can start", own.client)
					detailed(f, ": %s cannot be created, because %s is %d and only %s %s up", name, own.factor, need, model.Plural(up, "broker"), is(up))
					if down := r.downBrokers(); up+len(down) >= need {
						f.Because = r.firstDown(down)
					} else {
						f.Text += "; add a broker, or lower the setting"
					}
					if own.optional {
						f.Severity = model.SeverityInfo
					}
				}
			}
		},
		Explain:  holding,
		Remedies: []Proposer{startBrokers, each((*adviser).letCreate)},
		Goal: func(after *knownCluster, f *model.Finding) bool {
			need, _ := after.internalFactor(f.Topic)
			return len(after.view.Live()) >= need
		},
	},
	{
		Kind: InternalTopicSingleReplica, Severity: model.SeverityInfo, Needs: state.Assignments | state.States,
		Means: "`__consumer_offsets` or `__transaction_state` has partitions with only one replica, on a cluster of several brokers. It is a warning while one of them is offline",
		Topic: func(r *finder, t *model.Topic) {
			own, internal := internalTopics[t.Name]
			if !internal || r.view.IsQueued(t.Name) || len(r.view.Live())+len(r.downBrokers()) < 2 {
				return
			}
			for _, p := range t.Partitions() {
				if len(p.Assignment.Replicas) == 1 {
					f := r.add(model.Finding{Topic: t.Name}, "%s has only one replica", t.Name)
					detailed(f, ", so %ss lose their coordinator whenever a broker stops; give it more replicas when all brokers are up (kstate reassign --replication-factor)", own.client)
					if t.PartitionCounts[model.OfflinePartition] > 0 {
						f.Severity = model.SeverityWarning
					}
					return
				}
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			plan := adv.addReplicas(f.Topic, min(usualFactor, len(adv.view.Live())+len(adv.downBrokers())))
			if len(adv.downBrokers()) > 0 {
				plan = then(wait("wait until all brokers are up"), plan)
			}
			return plan.withoutTrial().noting("the brokers' setting counts only when the topic is created")
		}),
	},
}

// withoutCoordinator lists the partitions of one of Kafka's own topics that take no writes.
func (c *knownCluster) withoutCoordinator(topic string) (list []int32) {
	if !model.IsInternalTopic(topic) || c.view.IsQueued(topic) {
		return nil
	}
	for n, p := range c.view.Topic(topic).Partitions() {
		if o := c.obstacle(model.TP(topic, n), p); o == state.Leaderless || o == state.TooFewInSync { // the others have findings of their own
			list = append(list, n)
		}
	}
	return list
}

// coordinatorCause says who suffers if a partition is offline. It is nil unless the topic is one of Kafka's own.
func (e *explainer) coordinatorCause(tp model.TopicPartition) []model.Cause {
	own, internal := internalTopics[tp.Topic]
	if !internal {
		return nil
	}
	return []model.Cause{{What: string(CoordinatorUnavailable), Evidence: []model.Evidence{e.stateEvidence(tp)},
		Subject: fmt.Sprintf("the %ss whose ids fall on this partition have no coordinator and %s", own.client, own.stalled)}}
}

func (r *finder) isAbsent(topic string) bool {
	see := r.lookup(model.TopicPath(topic))
	return !see.Exists && see.Err == "" && !r.view.KnowsTopic(topic)
}

// internalFactor is the number of replicas with which the brokers create one of Kafka's own topics.
func (c *knownCluster) internalFactor(topic string) (n int, known bool) {
	v, given := c.given().Lookup(internalTopics[topic].factor)
	if !given {
		return defaultInternalFactor, c.given().Complete()
	}
	n, err := strconv.Atoi(strings.TrimSpace(v.Text))
	return n, err == nil
}

func (adv *adviser) letCreate(f *model.Finding) []Plan {
	if f.Because != "" { // the cluster has enough brokers
		return nil
	}
	return []Plan{
		startByHand(nil, "start more brokers"),
		startByHand(adv.view.Live(), "set %s=%d in server.properties, and restart the brokers", internalTopics[f.Topic].factor, len(adv.view.Live())).asRetreat(),
	}
}

// absentInternal explains one of Kafka's own topics that does not exist.
// Kafka: DefaultAutoTopicCreationManager.creatableTopic.
func (e *explainer) absentInternal(name string) opening {
	own, up := internalTopics[name], len(e.view.Live())
	e.State = NotDeleting
	words := fmt.Sprintf("There is no topic %s. Kafka creates it for the first %s", name, own.client)
	e.topicFact(name)
	if need, known := e.internalFactor(name); !known && up < need {
		e.NotKnown = append(e.NotKnown, own.factor+": give --properties, or --override "+own.factor+"=N")
		return undecided("%s, but not if %s is above %d, the number of brokers that are up. Its default is %d; then no %s can start", words, own.factor, up, need, own.client)
	}
	return well("%s", words)
}

// deletionSettled is a Rule.Goal: the topic is gone or, if it is one of Kafka's own, it is kept.
func deletionSettled(after *knownCluster, f *model.Finding) bool {
	if model.IsInternalTopic(f.Topic) {
		return after.view.KnowsTopic(f.Topic) && !after.view.IsQueued(f.Topic)
	}
	return !after.view.KnowsTopic(f.Topic)
}

func cancelDeletions(adv *adviser, same []*model.Finding) (out []Proposal) {
	if !adv.hasSuccessor() {
		return nil
	}
	for _, f := range same {
		out = append(out, Proposal{Plan: adv.cancelDeletion(f.Topic)})
	}
	return out
}
