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

// What blocks a deletion, and what else a controller's memory shows of it.

// tryAgain returns advice on making the controller retry a failed topic deletion, since it doesn't
// retry on a timer.
func (e *explainer) tryAgain(topic string) []model.Advice {
	brokers := e.hosts(topic)
	restart := startByHand(brokers, "restart a broker that hosts one of its replicas: %s", model.IDsOrNone(brokers))
	return e.hints(restart, byHand("complete a reassignment of one of its partitions"), e.restartDeletion(topic))
}

func (e *explainer) failedReplicaCause(tp model.TopicPartition, r model.ReplicaStatus) model.Cause {
	rep := model.Replica{TopicPartition: tp, Broker: r.Broker}
	x := model.Cause{What: string(model.ReplicaDeletionFailed), Subject: fmt.Sprintf("broker %d failed to delete replica %s: %s", r.Broker, rep, r.DeletionError),
		Holds: true, BlockedBy: []string{because(r.Broker)},
		Evidence: []model.Evidence{remembers("replica %s is %s; broker %d returned %s", rep, r.State, r.Broker, r.DeletionError), e.brokerEvidence(r.Broker)},
		Resumes:  e.tryAgain(tp.Topic)}
	if r.DeletionError == model.ErrKafkaStorageError {
		x.BlockedBy = []string{fmt.Sprintf("log-dir:%d", r.Broker)}
		x.Resumes = e.hints(e.repairLogDir(r.Broker))
	}
	return x
}

// deletionCause converts b, which is blocking the named topic's deletion, into a cause with evidence.
func (e *explainer) deletionCause(name string, b blocker) model.Cause {
	id := b.broker
	switch b.kind {
	case disabledDeletion:
		return e.deletionDisabledCause(name)
	case downHost:
		return e.offlineHostCause(name, BrokerNotRegistered, id)
	case failedHostDir:
		return e.offlineHostCause(name, OfflineLogDir, id)
	case stoppingHost:
		return e.offlineHostCause(name, BrokerShuttingDown, id)
	case unreachableHost:
		x := e.addressCause(e.localAddresses()[id])
		x.Subject += ", so neither this controller nor a new one can tell it to delete its replicas"
		return x
	case movingPartition:
		return e.blockingReassignmentCause(b.partition)
	case slowHost:
		return model.Cause{What: ReplicaDeletionUnanswered, Holds: true, BlockedBy: []string{because(id)},
			Subject:  fmt.Sprintf("broker %d has not deleted its logs", id),
			Evidence: []model.Evidence{says(id, "it still lists logs for %s", name)}}
	case failedReplica:
		r, _ := e.rememberedTopic(name).Partition(b.partition.Partition).Replica(id)
		return e.failedReplicaCause(b.partition, r)
	case unseenResponse:
		return model.Cause{What: ReplicaDeletionUnanswered, Holds: true, Subject: "a broker has probably not responded to the controller",
			Evidence: []model.Evidence{e.markerEvidence(name)}, Resumes: e.hints(findUndeleted(name))}
	case silentHost:
		return e.unansweredDeletion(name, id)
	}
	return e.stallCause(name, b)
}

func findUndeleted(topic string) Plan { return look("check which broker still has logs for %s", topic) }

// rememberedTopic returns the snapshot of the named topic that was saved with its deletion
// blockers. If there is no snapshot, it returns the topic's current state.
func (e *explainer) rememberedTopic(name string) *model.Topic {
	return cmp.Or(e.facts.Blockers[name].topic, e.view.Topic(name))
}

func (e *explainer) stallCause(name string, b blocker) model.Cause {
	x := model.Cause{Subject: b.stallText(), Holds: true, Resumes: e.hints(e.restartDeletion(name))}
	switch tp := b.partition; b.kind {
	case unconfirmedReplica:
		x.What = ReplicaDeletionUnanswered
		x.Evidence = []model.Evidence{remembers("replica %s is ReplicaDeletionStarted, though no request or event is waiting; broker %d "+
			"probably rejected the request because of a stale epoch",
			model.Replica{TopicPartition: tp, Broker: b.broker}, b.broker)}
		x.Resumes = e.hints(e.restart(b.broker), e.restartDeletion(name))
	case missingState:
		x.What = state.NoStateZnode
		x.Evidence = []model.Evidence{e.at(model.TopicPartitionStatePath(tp), "", "the controller remembers a leader, but the znode is gone"),
			remembers("replicas of %s: %s", tp, replicaStatesText(e.rememberedTopic(name).Partition(tp.Partition)))}
	case leftoverMark:
		x.What = cmp.Or(string(b.reason), TopicMarkedIneligible)
		x.Evidence = []model.Evidence{remembers("%s is in topicsIneligibleForDeletion: %s", name, b.reason)}
		x.Resumes = e.tryAgain(name)
	default:
		x.What = DeletionInterrupted
		x.Evidence = []model.Evidence{remembers("the deletion has started, but no event is queued and no replica is awaiting a response")}
	}
	return x
}

// unansweredDeletion returns the cause for a broker that hasn't responded to a request to delete
// replicas. The controller will wait for it indefinitely.
func (e *explainer) unansweredDeletion(name string, id int32) model.Cause {
	started := 0
	for _, p := range e.rememberedTopic(name).Partitions() {
		if r, _ := p.Replica(id); r.State == model.ReplicaDeletionStarted {
			started++
		}
	}
	x := model.Cause{What: BrokerNotAnswering, Subject: fmt.Sprintf("broker %d is not responding", id), Holds: true, BlockedBy: []string{because(id)}}
	if i := slices.IndexFunc(e.channels, func(ch model.Channel) bool { return ch.Broker == id }); i >= 0 {
		x = e.silence(&e.channels[i])
	}
	x.Subject += "; it still has to delete " + model.Plural(started, "replica")
	x.Evidence = append(x.Evidence, remembers("%s on broker %d in ReplicaDeletionStarted", model.Plural(started, "replica"), id))
	return x
}

// silence returns the cause for a broker that isn't responding to the controller's requests on ch.
func (e *explainer) silence(ch *model.Channel) model.Cause {
	id := ch.Broker
	return model.Cause{What: BrokerNotAnswering, Subject: fmt.Sprintf("broker %d has not responded "+
		"to %s for %d s", id, ch.Head, ch.Silent(e.now)/1000), Holds: true,
		BlockedBy: []string{because(id)}, Evidence: []model.Evidence{unanswered(ch), e.brokerEvidence(id)},
		Resumes: e.hints(e.restart(id).adding(" if it doesn't respond soon; until then, the controller will keep retrying"))}
}

func unanswered(ch *model.Channel) model.Evidence {
	link := "connected"
	if !ch.Connected {
		link = "not connected"
	}
	return remembers("broker %d has not responded to %s (%s), starting with %s", ch.Broker, model.Plural(ch.Depth, "request"), link, ch.Head)
}

func replicaStatesText(p *model.Partition) string {
	text := ""
	for i, r := range p.Replicas {
		if i > 0 {
			text += ", "
		}
		text += fmt.Sprintf("%d %s", r.Broker, r.State)
	}
	return text
}

// startFacts adds facts about whether the controller can start deleting a topic. They show which of
// the three preconditions are met and how many replica deletions will be retried.
// Kafka: TopicDeletionManager.isTopicEligibleForDeletion, resumeDeletions.
func (e *explainer) startFacts(name string) {
	v := e.view
	if !v.TopicsToBeDeleted.Has(name) {
		return
	}
	var started, ineligible int
	for _, p := range v.Topic(name).Partitions() {
		for _, r := range p.Replicas {
			switch {
			case !slices.Contains(p.Assignment.Replicas, r.Broker):
			case r.State == model.ReplicaDeletionStarted:
				started++
			case r.State == model.ReplicaDeletionIneligible:
				ineligible++
			}
		}
	}
	tick := map[bool]string{true: "✓", false: "✗"}
	marked := v.TopicsIneligibleForDeletion.Has(name)
	e.Facts = append(e.Facts, remembers("the deletion starts when all three are true: %s queued; %s no replica in ReplicaDeletionStarted (now %d); %s not in topicsIneligibleForDeletion",
		tick[true], tick[started == 0], started, tick[!marked]))
	if ineligible > 0 {
		when := "on the next attempt"
		if started > 0 {
			when = "when no replica is in ReplicaDeletionStarted"
		}
		e.Facts = append(e.Facts, remembers("%s in ReplicaDeletionIneligible, back to OfflineReplica %s", model.Plural(ineligible, "replica"), when))
	}
}

// addDeletionMemoryFacts adds facts about a topic's deletion from the controller's in-memory state, namely the
// deletion sets that contain the topic and the states of its replicas.
func (e *explainer) addDeletionMemoryFacts(name string) {
	v := e.view
	for _, set := range []struct {
		which model.DeletionSet
		has   bool
	}{{model.ToBeDeleted, v.TopicsToBeDeleted.Has(name)}, {model.DeletionStarted, v.TopicsWithDeletionStarted.Has(name)},
		{model.IneligibleForDeletion, v.TopicsIneligibleForDeletion.Has(name)}} {
		is := "is not in"
		if set.has {
			is = "is in"
		}
		e.Facts = append(e.Facts, remembers("%s %s %s", name, is, set.which))
	}
	t := v.Topic(name)
	if t == nil {
		return
	}
	text := ""
	for _, s := range model.ReplicaStates {
		if n := t.ReplicaCounts[s]; n > 0 {
			text += fmt.Sprintf(", %d %s", n, s)
		}
	}
	if text != "" {
		e.Facts = append(e.Facts, remembers("replicas: %s", text[2:]))
	}
	e.startFacts(name)
}

// droppedRequestCauses returns a cause if the controller discards deletion requests because
// delete.topic.enable is false. This explains why a request has vanished. It returns nil otherwise.
// Kafka: KafkaController.processTopicDeletion.
func (e *explainer) droppedRequestCauses(topic string) []model.Cause {
	controller := e.status().ID
	if e.deleteEnabled() || e.flaggedOff() || controller < 0 {
		return nil
	}
	x := model.Cause{What: string(DeletionDisabled), Evidence: []model.Evidence{e.markerEvidence(topic)},
		Subject: fmt.Sprintf("the controller, broker %d, will drop any request to delete it: %s is false", controller, config.DeleteTopicEnable)}
	accepting := slices.DeleteFunc(e.answers().IDs(), func(id int32) bool {
		return !model.IsOn(e.answers().Brokers[id].Settings[config.DeleteTopicEnable])
	})
	if len(accepting) > 0 { // otherwise it is probably intended
		x.Subject += " there, but true on " + brokers(accepting)
		x.Resumes = e.hints(e.enableDeletion(nil).when("if you want to delete the topic"))
	}
	return []model.Cause{x}
}

// markerAccessCauses returns a cause if an ACL on /admin/delete_topics may keep the brokers from
// requesting or finishing a deletion. See markerAccess.
func (e *explainer) markerAccessCauses() []model.Cause {
	text, sure := e.markerAccess()
	if text == "" {
		return nil
	}
	m, owners := e.znodes.MarkerAccess(), "only ZooKeeper's super user"
	if m.Owners != nil {
		owners = "only " + model.Printable(strings.Join(m.Owners, ", "))
	}
	return []model.Cause{{What: string(DeleteTopicsNotWritable), Subject: text, Holds: sure && m.NoDelete,
		Evidence: []model.Evidence{e.at(model.DeleteTopicsPath, "its ACL lets "+owners+" do that", "")},
		Resumes:  e.hints(e.openMarkers())}}
}

func (e *explainer) deletionFlagEvidence() model.Evidence {
	return e.at(model.TopicDeletionFlagPath, "false, so LinkedIn's Kafka drops topic deletion requests regardless of server.properties", "")
}
