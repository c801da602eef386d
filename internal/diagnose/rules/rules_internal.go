package rules

import (
	"fmt"
	"slices"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about Kafka's own topics.
const (
	InternalTopicDeleting      Kind = "internal-topic-deleting"
	InternalTopicNotCreatable  Kind = "internal-topic-not-creatable"
	InternalTopicSingleReplica Kind = "internal-topic-single-replica"
	CoordinatorUnavailable     Kind = "coordinator-unavailable"
)

// IfDeleted describes the consequences of deleting one of Kafka's internal topics. It returns ""
// for other topics.
func IfDeleted(topic string) string { return internalTopics[topic].deleted }

// IfDamaged describes the consequences of losing records from one of Kafka's internal topics. It
// returns "" for other topics.
func IfDamaged(topic string) string { return internalTopics[topic].damaged }

// IfUnwritable describes how clients would be affected if n partitions of the internal topic t
// stopped accepting writes.
func IfUnwritable(t *model.Topic, n int) string {
	own := internalTopics[t.Name]
	return fmt.Sprintf("%s will then be without a working coordinator and %s", own.share(n, t), own.stalled)
}

// usualFactor is the replication factor of most topics, and the default for Kafka's own.
const usualFactor = 3

var internalRules = []Rule{
	{
		Kind: InternalTopicDeleting, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.Deletions,
		Means: "`__consumer_offsets` or `__transaction_state` is marked for deletion",
		Cluster: eachDeletion(func(r *finder, name string, blockers []blocker) {
			if !model.IsInternalTopic(name) || !r.deleteEnabled() {
				return
			}
			f := detailed(r.add(model.Finding{Topic: name}, "%s is marked for deletion", name), ": if it is deleted, %s", IfDeleted(name))
			if len(blockers) > 0 && blockers[0].kind == downHost {
				f.Because = blockers[0].root()
			}
		}),
		Since: sinceRequested,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds = "it is one of Kafka's internal topics: if it is deleted, "+IfDeleted(f.Topic), true
			x.Evidence = []model.Evidence{e.markerEvidence(f.Topic)}
		},
		Remedies: []Proposer{cancelDeletions, startBrokers}, Goal: deletionSettled,
	},
	{
		Kind: CoordinatorUnavailable, Severity: model.SeverityError, Needs: state.Assignments | state.States,
		Means: "partitions of `__consumer_offsets` or `__transaction_state` are offline or rejecting writes, so the consumer groups or transactions that use them stall",
		Topic: func(r *finder, t *model.Topic) {
			list := r.withoutCoordinator(t.Name)
			if list == nil {
				return
			}
			own, p := internalTopics[t.Name], t.Partition(list[0])
			f := r.add(model.Finding{Topic: t.Name}, "%s are without a working coordinator", own.share(len(list), t))
			detailed(f, " and %s: %s is not accepting "+
				"writes to %s %s", own.stalled, t.Name, partitionsWord(list), model.FirstOf(list, numbersShown, ","))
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
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			existed := func(n int32) bool { return !c.znodes.IsBeingCreated(model.TP(f.Topic, n)) }
			if !c.view.KnowsTopic(f.Topic) || slices.ContainsFunc(c.withoutCoordinator(f.Topic), existed) {
				return state.TaskID{}, ""
			}
			return topicTask(state.CreateTopic, f), f.Topic + " is being created"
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
		Means: "`__consumer_offsets` does not exist, and there are fewer live brokers than its replication factor, so no consumer group " +
			"can start (info for `__transaction_state`)",
		Cluster: func(r *finder) {
			for _, name := range sorted(internalTopics) {
				own, up := internalTopics[name], len(r.view.Live())
				if need, known := r.internalFactor(name); known && 0 < up && up < need && r.isAbsent(name) {
					f := r.add(model.Finding{Topic: name}, "no %s can start", own.client)
					factor := strconv.Itoa(need)
					if _, given := r.given().Lookup(own.factor); !given { // an image may bring a value of its own
						factor += " (Kafka's default, since your settings don't specify it)"
					}
					detailed(f, ": %s cannot be created, because %s is %s and only %s %s up", name, own.factor, factor, model.Plural(up, "broker"), is(up))
					if down := r.downBrokers(); up+len(down) >= need {
						f.Because = r.firstDown(down)
					} else {
						f.Text += "; add a broker or lower the setting"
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
		Means: "`__consumer_offsets` or `__transaction_state` has partitions with only one replica in a multi-broker cluster. It is a warning while one of them is offline",
		Topic: func(r *finder, t *model.Topic) {
			own, internal := internalTopics[t.Name]
			if !internal || r.view.IsQueued(t.Name) || len(r.view.Live())+len(r.downBrokers()) < 2 {
				return
			}
			for _, p := range t.Partitions() {
				if len(p.Assignment.Replicas) == 1 {
					f := r.add(model.Finding{Topic: t.Name}, "%s has only one replica", t.Name)
					detailed(f, ", so %ss lose their coordinator whenever a broker stops; add replicas once all brokers are up (kstate reassign --replication-factor)", own.client)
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
			return plan.withoutTrial().noting("the broker setting applies only when the topic is created")
		}),
	},
}

func (r *finder) isAbsent(topic string) bool {
	see := r.lookup(model.TopicPath(topic))
	return !see.Exists && see.Err == "" && !r.view.KnowsTopic(topic)
}

// deletionSettled is a Rule.Goal that reports whether f's topic is gone. For an internal topic, it
// instead reports whether the topic still exists and is no longer marked for deletion.
func deletionSettled(after *knownCluster, f *model.Finding) bool {
	if model.IsInternalTopic(f.Topic) {
		return after.view.KnowsTopic(f.Topic) && !after.view.IsQueued(f.Topic)
	}
	return !after.view.KnowsTopic(f.Topic)
}
