package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file describes the blockers of a topic deletion, which are the things that it is waiting for.
// Each blocker becomes a cause: one sentence, the evidence for it and advice. The file also reports
// what the controller's in-memory state shows about the deletion's progress.

// retryDeletionAdvice returns advice on making the controller retry a failed topic deletion, since
// it doesn't retry on a timer.
func (e *explainer) retryDeletionAdvice(topic string) []model.Advice {
	hosts := e.topicHosts(topic)
	return e.hints(
		startByHand(hosts, "restart a broker that hosts one of its replicas: %s", model.IDsOrNone(hosts)),
		byHand("complete a reassignment of one of its partitions"),
		e.restartDeletion(topic),
	)
}

// failedReplicaCause returns the cause for a replica whose broker responded with an error when it
// was asked to delete the replica.
func (e *explainer) failedReplicaCause(tp model.TopicPartition, status model.ReplicaStatus) model.Cause {
	id := status.Broker
	replica := model.Replica{TopicPartition: tp, Broker: id}
	cause := model.Cause{
		What:      string(model.ReplicaDeletionFailed),
		Subject:   fmt.Sprintf("broker %d failed to delete replica %s: %s", id, replica, status.DeletionError),
		Holds:     true,
		BlockedBy: []string{downBrokerRoot(id)},
		Evidence: []model.Evidence{
			memoryEvidence("replica %s is %s; broker %d returned %s", replica, status.State, id, status.DeletionError),
			e.brokerEvidence(id),
		},
		Resumes: e.retryDeletionAdvice(tp.Topic),
	}

	// After a storage error, a retry won't help until the log directory has been repaired.
	if status.DeletionError == model.ErrKafkaStorageError {
		cause.BlockedBy = []string{fmt.Sprintf("log-dir:%d", id)}
		cause.Resumes = e.hints(e.repairLogDir(id))
	}
	return cause
}

// deletionCause converts b, which is blocking the topic's deletion, into a cause with evidence.
func (e *explainer) deletionCause(topic string, b blocker) model.Cause {
	id := b.broker
	switch b.kind {
	case disabledDeletion:
		return e.deletionDisabledCause(topic)
	case downHost:
		return e.offlineHostCause(topic, BrokerNotRegistered, id)
	case failedHostDir:
		return e.offlineHostCause(topic, OfflineLogDir, id)
	case stoppingHost:
		return e.offlineHostCause(topic, BrokerShuttingDown, id)
	case unreachableHost:
		cause := e.addressCause(e.localAddresses()[id])
		cause.Subject += ", so neither this controller nor a new one can tell it to delete its replicas"
		return cause
	case movingPartition:
		return e.blockingReassignmentCause(b.partition)
	case slowHost:
		return model.Cause{
			What:      ReplicaDeletionUnanswered,
			Subject:   fmt.Sprintf("broker %d has not deleted its logs", id),
			Holds:     true,
			BlockedBy: []string{downBrokerRoot(id)},
			Evidence:  []model.Evidence{brokerSays(id, "it still lists logs for %s", topic)},
		}
	case failedReplica:
		status, _ := e.rememberedTopic(topic).Partition(b.partition.Partition).Replica(id)
		return e.failedReplicaCause(b.partition, status)
	case unseenResponse:
		return model.Cause{
			What:     ReplicaDeletionUnanswered,
			Subject:  "a broker has probably not responded to the controller",
			Holds:    true,
			Evidence: []model.Evidence{e.markerEvidence(topic)},
			Resumes:  e.hints(findUndeleted(topic)),
		}
	case silentHost:
		return e.unansweredDeletionCause(topic, id)
	}
	return e.stalledDeletionCause(topic, b)
}

// findUndeleted returns a plan to find the broker that hasn't deleted its logs of the topic.
func findUndeleted(topic string) Plan {
	return look("check which broker still has logs for %s", topic)
}

// rememberedTopic returns the snapshot of the named topic that was saved with its deletion
// blockers. If there is no snapshot, it returns the topic's current state.
func (e *explainer) rememberedTopic(name string) *model.Topic {
	return cmp.Or(e.facts.Blockers[name].topic, e.view.Topic(name))
}

// stalledDeletionCause returns the cause for a deletion that is unfinished although the controller
// is idle. The blocker must satisfy isStall.
func (e *explainer) stalledDeletionCause(topic string, b blocker) model.Cause {
	cause := model.Cause{Subject: b.stallText(), Holds: true, Resumes: e.hints(e.restartDeletion(topic))}
	tp := b.partition

	switch b.kind {
	case unconfirmedReplica:
		replica := model.Replica{TopicPartition: tp, Broker: b.broker}
		cause.What = ReplicaDeletionUnanswered
		cause.Evidence = []model.Evidence{
			memoryEvidence("replica %s is ReplicaDeletionStarted, though no request or event is waiting; "+
				"broker %d probably rejected the request because of a stale epoch", replica, b.broker),
		}
		cause.Resumes = e.hints(e.restart(b.broker), e.restartDeletion(topic))
	case missingState:
		p := e.rememberedTopic(topic).Partition(tp.Partition)
		cause.What = state.NoStateZnode
		cause.Evidence = []model.Evidence{
			e.citeZnode(model.TopicPartitionStatePath(tp), "", "the controller remembers a leader, but the znode is gone"),
			memoryEvidence("replicas of %s: %s", tp, replicaStatesText(p)),
		}
	case leftoverMark:
		cause.What = cmp.Or(string(b.reason), TopicMarkedIneligible)
		cause.Evidence = []model.Evidence{memoryEvidence("%s is in topicsIneligibleForDeletion: %s", topic, b.reason)}
		cause.Resumes = e.retryDeletionAdvice(topic)
	default:
		cause.What = DeletionInterrupted
		cause.Evidence = []model.Evidence{
			memoryEvidence("the deletion has started, but no event is queued and no replica is awaiting a response"),
		}
	}
	return cause
}

// unansweredDeletionCause returns the cause for a broker that hasn't responded to a request to
// delete replicas. The controller will wait for it indefinitely.
func (e *explainer) unansweredDeletionCause(topic string, id int32) model.Cause {
	started := 0
	for _, p := range e.rememberedTopic(topic).Partitions() {
		if r, _ := p.Replica(id); r.State == model.ReplicaDeletionStarted {
			started++
		}
	}

	cause := model.Cause{
		What:      BrokerNotAnswering,
		Subject:   fmt.Sprintf("broker %d is not responding", id),
		Holds:     true,
		BlockedBy: []string{downBrokerRoot(id)},
	}
	// The controller's channel to the broker has more details, if kstate can see it.
	if i := slices.IndexFunc(e.channels, func(ch model.Channel) bool { return ch.Broker == id }); i >= 0 {
		cause = e.silentBrokerCause(&e.channels[i])
	}

	replicas := model.Plural(started, "replica")
	cause.Subject += "; it still has to delete " + replicas
	cause.Evidence = append(cause.Evidence, memoryEvidence("%s on broker %d in ReplicaDeletionStarted", replicas, id))
	return cause
}

// silentBrokerCause returns the cause for a broker that isn't responding to the controller's requests on ch.
func (e *explainer) silentBrokerCause(ch *model.Channel) model.Cause {
	id := ch.Broker
	silentSeconds := ch.Silent(e.now) / 1000
	restart := e.restart(id).withTextAppended(" if it doesn't respond soon; until then, the controller will keep retrying")
	return model.Cause{
		What:      BrokerNotAnswering,
		Subject:   fmt.Sprintf("broker %d has not responded to %s for %d s", id, ch.Head, silentSeconds),
		Holds:     true,
		BlockedBy: []string{downBrokerRoot(id)},
		Evidence:  []model.Evidence{unansweredEvidence(ch), e.brokerEvidence(id)},
		Resumes:   e.hints(restart),
	}
}

// unansweredEvidence returns evidence that describes the requests waiting in ch.
func unansweredEvidence(ch *model.Channel) model.Evidence {
	connection := "connected"
	if !ch.Connected {
		connection = "not connected"
	}
	return memoryEvidence("broker %d has not responded to %s (%s), starting with %s",
		ch.Broker, model.Plural(ch.Depth, "request"), connection, ch.Head)
}

// replicaStatesText lists p's replicas with their states, as in "1 OnlineReplica, 2 OfflineReplica".
func replicaStatesText(p *model.Partition) string {
	var states []string
	for _, r := range p.Replicas {
		states = append(states, fmt.Sprintf("%d %s", r.Broker, r.State))
	}
	return strings.Join(states, ", ")
}

// addEligibilityFacts adds facts about whether the controller can start deleting a topic. They show
// which of the three preconditions are met and how many replica deletions will be retried.
// Kafka: TopicDeletionManager.isTopicEligibleForDeletion, resumeDeletions.
func (e *explainer) addEligibilityFacts(topic string) {
	if !e.view.TopicsToBeDeleted.Has(topic) {
		return
	}

	var started, ineligible int
	for _, p := range e.view.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if !slices.Contains(p.Assignment.Replicas, r.Broker) {
				continue
			}
			switch r.State {
			case model.ReplicaDeletionStarted:
				started++
			case model.ReplicaDeletionIneligible:
				ineligible++
			}
		}
	}

	checkMark := map[bool]string{true: "✓", false: "✗"}
	markedIneligible := e.view.TopicsIneligibleForDeletion.Has(topic)
	e.Facts = append(e.Facts, memoryEvidence("the deletion starts when all three are true: %s queued; "+
		"%s no replica in ReplicaDeletionStarted (now %d); %s not in topicsIneligibleForDeletion",
		checkMark[true], checkMark[started == 0], started, checkMark[!markedIneligible]))

	if ineligible > 0 {
		when := "on the next attempt"
		if started > 0 {
			when = "when no replica is in ReplicaDeletionStarted"
		}
		e.Facts = append(e.Facts, memoryEvidence("%s in ReplicaDeletionIneligible, back to OfflineReplica %s",
			model.Plural(ineligible, "replica"), when))
	}
}

// addDeletionMemoryFacts adds facts about a topic's deletion from the controller's in-memory state,
// namely the deletion sets that contain the topic and the states of its replicas.
func (e *explainer) addDeletionMemoryFacts(topic string) {
	addMembership := func(set model.DeletionSet, isMember bool) {
		relation := "is not in"
		if isMember {
			relation = "is in"
		}
		e.Facts = append(e.Facts, memoryEvidence("%s %s %s", topic, relation, set))
	}
	addMembership(model.ToBeDeleted, e.view.TopicsToBeDeleted.Has(topic))
	addMembership(model.DeletionStarted, e.view.TopicsWithDeletionStarted.Has(topic))
	addMembership(model.IneligibleForDeletion, e.view.TopicsIneligibleForDeletion.Has(topic))

	t := e.view.Topic(topic)
	if t == nil {
		return
	}

	var counts []string
	for _, replicaState := range model.ReplicaStates {
		if n := t.ReplicaCounts[replicaState]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, replicaState))
		}
	}
	if len(counts) > 0 {
		e.Facts = append(e.Facts, memoryEvidence("replicas: %s", strings.Join(counts, ", ")))
	}
	e.addEligibilityFacts(topic)
}

// droppedRequestCauses returns a cause if the controller discards deletion requests because
// delete.topic.enable is false. This explains why a request has vanished. It returns nil otherwise.
// Kafka: KafkaController.processTopicDeletion.
func (e *explainer) droppedRequestCauses(topic string) []model.Cause {
	controller := e.controllerStatus().ID
	if e.deleteEnabled() || e.deletionFlaggedOff() || controller < 0 {
		return nil
	}

	cause := model.Cause{
		What: string(DeletionDisabled),
		Subject: fmt.Sprintf("the controller, broker %d, will drop any request to delete it: %s is false",
			controller, config.DeleteTopicEnable),
		Evidence: []model.Evidence{e.markerEvidence(topic)},
	}

	// If no broker has deletion enabled, the setting is probably intended and needs no advice.
	enabledOn := slices.DeleteFunc(e.answers().IDs(), func(id int32) bool {
		return !model.IsOn(e.answers().Brokers[id].Settings[config.DeleteTopicEnable])
	})
	if len(enabledOn) > 0 {
		cause.Subject += " there, but true on " + nameBrokers(enabledOn)
		cause.Resumes = e.hints(e.enableDeletion(nil).when("if you want to delete the topic"))
	}
	return []model.Cause{cause}
}

// markerAccessCauses returns a cause if an ACL on /admin/delete_topics may keep the brokers from
// requesting or finishing a deletion. See markerAccess.
func (e *explainer) markerAccessCauses() []model.Cause {
	denial, certain := e.markerAccess()
	if denial == "" {
		return nil
	}

	access := e.znodes.MarkerAccess()
	owners := "only ZooKeeper's super user"
	if access.Owners != nil {
		owners = "only " + model.Printable(strings.Join(access.Owners, ", "))
	}
	return []model.Cause{{
		What:     string(DeleteTopicsNotWritable),
		Subject:  denial,
		Holds:    certain && access.NoDelete,
		Evidence: []model.Evidence{e.citeZnode(model.DeleteTopicsPath, "its ACL lets "+owners+" do that", "")},
		Resumes:  e.hints(e.openMarkers()),
	}}
}

// deletionFlagEvidence cites the znode with which LinkedIn's fork of Kafka disables topic deletion.
func (e *explainer) deletionFlagEvidence() model.Evidence {
	return e.citeZnode(model.TopicDeletionFlagPath,
		"false, so LinkedIn's Kafka drops topic deletion requests regardless of server.properties", "")
}
