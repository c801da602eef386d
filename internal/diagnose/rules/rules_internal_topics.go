package rules

import (
	"fmt"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file checks Kafka's internal topics, __consumer_offsets and __transaction_state. The leader of
// each of their partitions is the coordinator for a share of the consumer groups or transactional
// producers, so a problem here affects the clients of other topics.
//
// The example messages are for __consumer_offsets. The internalTopics table has the words that differ by topic.

// Kinds of findings about Kafka's internal topics.
const (
	InternalTopicDeleting      Kind = "internal-topic-deleting"
	InternalTopicNotCreatable  Kind = "internal-topic-not-creatable"
	InternalTopicSingleReplica Kind = "internal-topic-single-replica"
)

var internalTopicRules = []Rule{
	internalTopicDeletingRule,
	coordinatorUnavailableRule,
	internalTopicNotCreatableRule,
	internalTopicSingleReplicaRule,
}

var internalTopicDeletingRule = Rule{
	Kind:         InternalTopicDeleting,
	Severity:     finding.SeverityError,
	Needs:        state.ZooKeeperMode | state.Deletions,
	Description:  "`__consumer_offsets` or `__transaction_state` is marked for deletion",
	CheckCluster: perPendingDeletion(findInternalTopicDeleting),
	DatedBy:      datedByDeletionRequest,
	Explain:      explainInternalTopicDeleting,
	Remedies:     []Proposer{cancelDeletions, startBrokers},
	IsFixed:      isDeletionResolved,
}

// findInternalTopicDeleting reports an internal topic that the controller is going to delete:
//
//	__consumer_offsets is marked for deletion: if it is deleted, every consumer group will lose its committed offsets
func findInternalTopicDeleting(pass *checkPass, topic string, blockers []blocker) {
	if !model.IsInternalTopic(topic) || !pass.deleteEnabled() {
		return
	}

	f := finding.Finding{
		Topic:    topic,
		Headline: fmt.Sprintf("%s is marked for deletion", topic),
		Text:     fmt.Sprintf("%s is marked for deletion: if it is deleted, %s", topic, EffectOfDeletion(topic)),
	}
	if len(blockers) > 0 && blockers[0].kind == blockedByDownBroker {
		f.Because = blockers[0].rootCauseID() // the deletion is waiting for a broker that is down
	}
	pass.report(f)
}

func explainInternalTopicDeleting(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Text = "it is one of Kafka's internal topics: if it is deleted, " + EffectOfDeletion(f.Topic)
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.markerEvidence(f.Topic)}
}

var internalTopicNotCreatableRule = Rule{
	Kind:     InternalTopicNotCreatable,
	Severity: finding.SeverityError,
	Needs:    state.LiveBrokers | state.TopicNames,
	Description: "`__consumer_offsets` does not exist, and there are fewer live brokers than its replication factor, " +
		"so no consumer group can start (info for `__transaction_state`)",
	CheckCluster: findInternalTopicNotCreatable,
	Explain:      markBlocking,
	Remedies:     []Proposer{startBrokers, perFinding((*remedyPlanner).fixTooFewBrokers)},
	IsFixed: func(after *knownCluster, f *finding.Finding) bool {
		factor, _ := after.internalReplicationFactor(f.Topic)
		return len(after.view.Live()) >= factor
	},
}

// findInternalTopicNotCreatable reports each internal topic that doesn't exist yet, and that Kafka
// will refuse to create because its replication factor exceeds the number of live brokers.
func findInternalTopicNotCreatable(pass *checkPass) {
	live := len(pass.view.Live())
	for _, topic := range sortedKeys(internalTopics) {
		factor, known := pass.internalReplicationFactor(topic)
		tooFewBrokers := known && 0 < live && live < factor
		if tooFewBrokers && pass.isTopicKnownAbsent(topic) {
			pass.reportInternalTopicNotCreatable(topic, factor, live)
		}
	}
}

// reportInternalTopicNotCreatable reports a finding such as:
//
//	no consumer group can start: __consumer_offsets cannot be created, because
//	offsets.topic.replication.factor is 3 and only 2 brokers are up
func (pass *checkPass) reportInternalTopicNotCreatable(topic string, factor, live int) {
	info := internalTopics[topic]

	// Say so if the factor is only assumed, because a container image may set a value of its own.
	factorText := strconv.Itoa(factor)
	if _, given := pass.brokerConfigs().Lookup(info.factorSetting); !given {
		factorText = fmt.Sprintf("%d (Kafka's default, since your settings don't specify it)", factor)
	}

	brokersAreUp := text.Pluralf(live, "%d broker is up", "%d brokers are up", live)

	f := finding.Finding{Topic: topic}
	f.Headline = fmt.Sprintf("no %s can start", info.clientKind)
	f.Text = fmt.Sprintf("%s: %s cannot be created, because %s is %s and only %s",
		f.Headline, topic, info.factorSetting, factorText, brokersAreUp)
	if info.optional {
		f.Severity = finding.SeverityInfo // many clusters never need the topic
	}

	// Blame the brokers that are down only if starting them would be enough.
	if down := pass.downBrokers(); live+len(down) >= factor {
		f.Because = pass.firstDownBrokerCauseID(down)
	} else {
		f.Text += "; add a broker or lower the setting"
	}
	pass.report(f)
}

// isTopicKnownAbsent reports whether the topic doesn't exist. It returns false if its znode couldn't be read.
func (pass *checkPass) isTopicKnownAbsent(topic string) bool {
	node := pass.lookupZnode(znode.TopicPath(topic))
	return !node.Exists && node.Err == "" && !pass.view.KnowsTopic(topic)
}

var internalTopicSingleReplicaRule = Rule{
	Kind:     InternalTopicSingleReplica,
	Severity: finding.SeverityInfo,
	Needs:    state.Assignments | state.States,
	Description: "`__consumer_offsets` or `__transaction_state` has partitions with only one replica " +
		"in a multi-broker cluster. It is a warning while one of them is offline",
	CheckTopic: findInternalTopicSingleReplica,
	Remedies:   []Proposer{onePlanPerFinding(fixInternalTopicSingleReplica)},
}

// findInternalTopicSingleReplica reports an internal topic once, however many of its partitions
// have only one replica.
func findInternalTopicSingleReplica(pass *checkPass, t *model.Topic) {
	info, isInternal := internalTopics[t.Name]
	if !isInternal || pass.view.IsQueued(t.Name) {
		return
	}
	if pass.countLiveAndDownBrokers() < 2 || !hasSingleReplicaPartition(t) {
		return
	}

	clients := info.clientKind + "s"
	f := finding.Finding{
		Topic:    t.Name,
		Headline: fmt.Sprintf("%s has only one replica", t.Name),
		Text: fmt.Sprintf("%s has only one replica, so %s lose their coordinator whenever a broker stops; "+
			"add replicas once all brokers are up (kstate reassign --replication-factor)", t.Name, clients),
	}
	if t.PartitionCounts[model.OfflinePartition] > 0 {
		f.Severity = finding.SeverityWarning
	}
	pass.report(f)
}

func hasSingleReplicaPartition(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if len(p.Assignment.Replicas) == 1 {
			return true
		}
	}
	return false
}

func (c *knownCluster) countLiveAndDownBrokers() int {
	return len(c.view.Live()) + len(c.downBrokers())
}

func fixInternalTopicSingleReplica(rp *remedyPlanner, f *finding.Finding) Plan {
	plan := rp.addReplicas(f.Topic, min(usualReplicationFactor, rp.countLiveAndDownBrokers()))
	if len(rp.downBrokers()) > 0 {
		plan = sequence(waitStep("wait until all brokers are up"), plan)
	}

	// Operators may expect a setting such as offsets.topic.replication.factor to add the replicas.
	return plan.withoutSimulation().withCaveat("the broker setting applies only when the topic is created")
}
