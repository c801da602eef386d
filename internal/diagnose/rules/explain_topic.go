package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file explains a topic, and in particular the state of its deletion. A deletion is requested by
// creating a marker, the znode /admin/delete_topics/TOPIC. The controller then queues the topic in
// memory, and may keep it queued even if somebody removes the marker. A topic with neither a marker
// nor a place in that queue is explained in explain_topic_health.go.

// Values of Explanation.State for a topic.
const (
	NotDeleting     = "not-deleting"
	deletionQueued  = "queued"  // requested, and neither running nor known to be blocked
	deletionRunning = "running" // brokers are deleting their replicas
	deletionWaiting = "waiting" // something is blocking it
	deletionRefused = "refused" // topic deletion is disabled
)

// topic explains the status of a topic's deletion or, if the topic isn't being deleted, any
// problems it has.
func (e *explainer) topic(name string) opening {
	marker := e.lookup(model.DeleteTopicPath(name))
	topicZnode := e.lookup(model.TopicPath(name))
	exists := topicZnode.Exists || e.view.KnowsTopic(name)
	queuedInMemory := (e.knows(state.ControllerMemory) && e.view.IsQueued(name)) || e.facts.Blockers[name].isQueued
	requested := marker.Exists || queuedInMemory

	if !exists && !requested {
		if readErr := cmp.Or(topicZnode.Err, marker.Err); readErr != "" {
			e.State = notKnown
			return undecided("Cannot tell whether %s exists: %s", name, readErr)
		}
		if model.IsInternalTopic(name) {
			return e.absentInternalTopic(name)
		}
		return noSuchSubject
	}

	// A missing marker is worth pointing out only if the controller has the topic queued anyway.
	markerFact := e.markerEvidence(name)
	markerFact.Background = markerFact.Missing && !queuedInMemory
	if markerFact.Missing && queuedInMemory {
		markerFact.Says = stillQueuedText
	}
	e.Facts = append(e.Facts, markerFact)

	switch {
	case !requested && marker.Err != "":
		e.State = notKnown
		return undecided("Cannot tell whether %s is marked for deletion: %s", name, marker.Err)
	case !requested:
		return e.topicHealth(name)
	case !exists && !queuedInMemory:
		return e.topicWithStaleMarker(name)
	}
	return e.topicBeingDeleted(name)
}

// topicDeletingCause returns a cause stating that a partition's topic is marked for deletion.
func (e *explainer) topicDeletingCause(name string) model.Cause {
	return model.Cause{
		What:     state.TopicDeleting,
		Subject:  topicIsMarked,
		Evidence: []model.Evidence{e.markerEvidence(name)},
		Resumes:  seeTopic(name),
	}
}

// addTopicFact adds the topic's znode and number of partitions as background information.
func (e *explainer) addTopicFact(name string) {
	if e.unreadableTopic(name) != "" {
		return // unparsableTopicCause describes the znode instead
	}

	partitions := 0
	if t := e.view.Topic(name); t != nil {
		partitions = t.PartitionCount()
	}
	e.addBackground(e.citeTopic(name, model.Plural(partitions, "partition"), "there is no such topic"))
}

// brokenTopic explains a topic whose znode can't be decoded, or one of that topic's partitions.
func (e *explainer) brokenTopic(name, why string) opening {
	e.Causes = append(e.Causes, e.unparsableTopicCause(name, why))
	e.Causes = append(e.Causes, e.startupBlockerCauses(name)...)
	return unwell("Topic %s is broken: %s", name, e.Causes[0].Subject)
}

// unparsableTopicCause returns the cause for a topic whose znode can't be decoded for the given reason.
func (e *explainer) unparsableTopicCause(name, why string) model.Cause {
	path := model.TopicPath(name)
	cause := model.Cause{
		What:     string(TopicZnodeUnparsable),
		Subject:  "its partitions cannot be read from " + path,
		Holds:    true,
		Evidence: []model.Evidence{e.citeZnode(path, e.describeUnreadable(path, why), "")},
	}
	if e.hasMalformedID(name) {
		cause.Subject += ", because its topic_id is malformed"
	}
	return cause
}

// topicWithStaleMarker explains a topic that no longer exists but still has a deletion request.
func (e *explainer) topicWithStaleMarker(name string) opening {
	e.State = deletionQueued

	// The controller removes the marker last, so it may simply not have got there yet.
	if f := First(e.Problems, StaleDeleteMarker); f != nil && f.InProgress {
		return well("Deletion of %s is nearly done", name).linkedBy("")
	}

	e.Causes = append(e.Causes, e.staleMarkerCause(name))
	if configPath := model.TopicConfigPath(name); e.lookup(configPath).Exists {
		e.Facts = append(e.Facts, e.citeZnode(configPath, "its config was left behind too", ""))
	}

	// Add whatever keeps the controller from removing the marker.
	e.addCauses(DeleteMarkerNotRemovable)
	e.Causes = append(e.Causes, e.markerAccessCauses()...)
	e.Causes = append(e.Causes, e.controllerCauses()...)
	return unwell("%s is gone", name).linkedBy(but)
}

func (e *explainer) staleMarkerCause(name string) model.Cause {
	return model.Cause{
		What:     string(StaleDeleteMarker),
		Subject:  "its deletion request was left behind",
		Holds:    true,
		Evidence: []model.Evidence{e.markerEvidence(name), e.citeZnode(model.TopicPath(name), "", "there is no such topic")},
		Resumes:  e.hints(wait("wait until another topic is deleted; the controller will then drop this request too")),
	}
}

// topicBeingDeleted explains a topic that is marked for deletion.
func (e *explainer) topicBeingDeleted(name string) opening {
	e.addTopicFact(name)
	e.addBackground(e.controllerEvidence())

	if why := e.unreadableTopic(name); why != "" {
		e.Causes = append(e.Causes, e.unparsableTopicCause(name, why))
	}
	blockers := e.deletionBlockers(name)
	for _, b := range blockers {
		e.Causes = append(e.Causes, e.deletionCause(name, b))
	}

	// The deletion's progress matters only if the controller is going to work on it.
	if e.deleteEnabled() {
		e.Causes = append(e.Causes, e.ignoredReassignmentCauses(name, blockers)...)
		if e.knows(state.ControllerMemory) {
			e.addDeletionMemoryFacts(name)
		} else {
			e.Causes = append(e.Causes, e.missingStateCauses(name)...)
			e.Causes = append(e.Causes, e.logDirNotificationCauses(name)...)
			e.addDeletionUnknowns(name)
		}
		e.addCauses(DeleteMarkerNotRemovable)
		e.Causes = append(e.Causes, e.markerAccessCauses()...)
	}
	e.Causes = append(e.Causes, e.startupBlockerCauses(name)...)
	e.Causes = append(e.Causes, e.controllerCauses()...)

	// If nothing is certain to block the deletion, lead with the brokers that may be delaying it.
	if !e.hasBlockingCause() {
		e.Causes = slices.Concat(e.slowBrokerCauses(name), e.Causes)
	}
	e.addIneligibleReasons(name)
	return e.deletionOpening(name)
}

// addDeletionUnknowns lists what kstate can't tell about a deletion without the controller's
// in-memory state. It may have inferred some of that state by observing the controller.
func (e *explainer) addDeletionUnknowns(name string) {
	inferred := e.facts.Blockers[name]
	if inferred.isQueued {
		e.NotKnown = append(e.NotKnown,
			"whether the brokers really deleted their replicas (the controller's state is only inferred)")
	} else {
		e.NotKnown = append(e.NotKnown, "how far the deletion has progressed, "+
			"and whether a broker failed to delete a replica (only the controller knows)")
	}
	e.addUnknownUnlessAsked("which replicas are still on disk, and whether any is in a failed log directory")

	observed := inferred.isQueued || inferred.startedInEpoch != 0
	if t := e.view.Topic(name); t != nil && t.Reassigning > 0 && !observed {
		e.NotKnown = append(e.NotKnown, "whether the controller is waiting for the reassignment "+
			"(it waits only if it was elected after the deletion was requested)")
	}
}

// slowBrokerCauses returns a cause for each live broker that may be delaying the topic's deletion,
// judging by the brokers' responses.
func (e *explainer) slowBrokerCauses(name string) (causes []model.Cause) {
	for _, id := range e.znodes.DeletionWaitsFor(name) {
		causes = append(causes, e.slowBrokerCause(id))
	}
	return causes
}

// slowBrokerCause returns the most specific reason why a live broker may not be deleting its replicas.
func (e *explainer) slowBrokerCause(id int32) model.Cause {
	faultCause, hasFault := e.brokerFaultCause(id)
	switch {
	case e.answer(id).HasFailedDir():
		return model.Cause{
			What: OfflineLogDir,
			Subject: fmt.Sprintf(
				"a log directory on broker %d has failed, which will block the deletion if it holds a replica", id),
			BlockedBy: []string{logDirRoot(id)},
			Evidence:  []model.Evidence{e.logDirEvidence(id)},
		}
	case hasFault:
		return faultCause
	}
	return model.Cause{
		What:     WaitsForBroker,
		Subject:  e.mayLead(id).Why,
		Evidence: []model.Evidence{e.brokerEvidence(id)},
		Resumes:  e.hints(seeBroker(id)),
	}
}

// addIneligibleReasons fills in e.IneligibleReasons from the blocking causes. If there are any, the
// reason that the controller itself has recorded counts too.
func (e *explainer) addIneligibleReasons(name string) {
	reasons := []model.IneligibleReason{
		model.DeleteTopicDisabled,
		model.OfflineReplicas,
		model.ReassignmentInProgress,
		model.ReplicaDeletionFailed,
	}
	for _, reason := range reasons {
		recorded := e.knows(state.ControllerMemory) && e.view.IneligibleReason(name) == reason
		confirms := func(c model.Cause) bool { return c.Holds && (recorded || c.What == string(reason)) }
		if slices.ContainsFunc(e.Causes, confirms) {
			e.IneligibleReasons = append(e.IneligibleReasons, reason)
		}
	}
}

// deletionOpening sets e.State and returns the opening statement for a topic that is being deleted.
// It must be called after the causes have been added.
func (e *explainer) deletionOpening(name string) opening {
	e.State = e.deletionState(name)

	firstBlocking := slices.IndexFunc(e.Causes, func(c model.Cause) bool { return c.Holds })
	switch {
	case e.State == deletionRefused:
		return unwell("%s will not be deleted: %s", name, e.Causes[firstBlocking].Subject)
	case firstBlocking >= 0:
		return unwell("Deletion of %s is stuck: %s", name, e.Causes[firstBlocking].Subject)
	case len(e.znodes.DeletionWaitsFor(name)) > 0:
		return unwell("Deletion of %s may be stuck: %s", name, e.Causes[0].Subject)
	case e.State == deletionRunning:
		return well("Deletion of %s is running: some brokers have not responded yet", name).linkedBy(besides)
	case e.view.TopicsWithDeletionStarted.Has(name):
		return well("Deletion of %s has started, and nothing is blocking it", name).linkedBy(besides)
	case e.knows(state.ControllerMemory):
		return well("Deletion of %s is queued, and nothing is blocking it", name).linkedBy(besides)
	}

	// The znodes show no blocker, so go by how long the deletion has been waiting.
	task := e.deletionTask(name)
	switch task.Status {
	case state.Overdue:
		return unwell("Deletion of %s is overdue: %s", name, e.whyOverdue(task))
	case state.InProgress:
		statement := well("Deletion of %s is in progress", name)
		if len(e.Causes) == 0 && len(e.Problems) == 1 {
			return statement.linkedBy(and)
		}
		return statement.linkedBy(besides)
	case state.AgeUnknown:
		return well("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it", name).linkedBy(however)
	}
	return well("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it. "+
		"If it takes more than a few seconds, see kstate why controller", name).linkedBy(besides)
}

// deletionState returns the Explanation.State for a topic that is being deleted, given the causes found.
func (e *explainer) deletionState(name string) string {
	t := e.view.Topic(name)
	deletingReplicas := t != nil && t.ReplicaCounts[model.ReplicaDeletionStarted] > 0
	brokerSilent := slices.ContainsFunc(e.Causes, func(c model.Cause) bool {
		return c.What == BrokerNotAnswering || c.What == ReplicaDeletionUnanswered
	})

	switch {
	case !e.deleteEnabled():
		return deletionRefused
	case deletingReplicas && !brokerSilent:
		return deletionRunning
	case e.hasBlockingCause():
		return deletionWaiting
	}
	return deletionQueued
}

// deletionDisabledCause returns the cause for a request that the controller will reject because topic
// deletion is disabled.
func (e *explainer) deletionDisabledCause(name string) model.Cause {
	cause := model.Cause{
		What:      string(model.DeleteTopicDisabled),
		Subject:   "delete.topic.enable is false",
		Holds:     true,
		BlockedBy: []string{"config:delete.topic.enable"},
		Evidence:  []model.Evidence{e.markerEvidence(name)},
	}
	if e.deletionFlaggedOff() {
		cause.Subject = model.TopicDeletionFlagPath + " is false"
		cause.Evidence = append(cause.Evidence, e.deletionFlagEvidence())
	}
	return cause
}

// offlineHostCause returns the cause for a broker that can't delete its replicas of a topic. The
// outage argument says why: the broker is down, is shutting down or has a failed log directory.
func (e *explainer) offlineHostCause(name, outage string, id int32) model.Cause {
	var partitions []int32
	for n, p := range e.rememberedTopic(name).Partitions() {
		// A failed log directory affects only the replicas in it.
		replica, _ := p.Replica(id)
		affected := outage != OfflineLogDir || replica.OfflineDir || e.guard.view.OnOfflineDir(id, model.TP(name, n))
		if affected && slices.Contains(p.Assignment.Replicas, id) {
			partitions = append(partitions, n)
		}
	}

	cause := e.explainOutage(outage, id)
	cause.What = string(model.OfflineReplicas)
	cause.Subject += " and still hosts " + model.Plural(len(partitions), "replica")

	hosted := fmt.Sprintf("broker %d hosts a replica of %s %s",
		id, partitionsWord(partitions), model.FirstOf(partitions, maxItemsShown, ","))
	cause.Evidence = append(cause.Evidence, e.citeTopic(name, hosted, ""))
	cause.Evidence = append(cause.Evidence, e.replicaStateEvidence(name, id, partitions)...)

	// Offer cancellation as a fallback for when the operator gives up on the deletion. That wording
	// doesn't suit an internal topic, which nobody means to delete.
	if outage == BrokerNotRegistered && !model.IsInternalTopic(name) {
		cause.Resumes = e.hints(e.cancelDeletion(name).withTextAppended(" to keep what is left of it").asRetreat())
	}
	return cause
}

// replicaStateEvidence returns evidence of the states that the controller has in memory for a
// broker's replicas. It covers only the first few of the given partitions and returns nil if the
// in-memory state isn't available.
func (e *explainer) replicaStateEvidence(name string, id int32, partitions []int32) []model.Evidence {
	if !e.knows(state.ControllerMemory) {
		return nil
	}

	var evidence []model.Evidence
	for _, n := range partitions[:min(len(partitions), maxItemsShown)] {
		replica := model.Replica{TopicPartition: model.TP(name, n), Broker: id}
		// During a failover, the new controller may not have given the replica a state yet.
		if replicaState := e.view.ReplicaState(replica); replicaState != model.NoReplicaState {
			evidence = append(evidence, memoryEvidence("replica %s is %s", replica, replicaState))
		}
	}
	return evidence
}

// blockingReassignmentCause returns the cause for a deletion that is waiting for tp's reassignment.
func (e *explainer) blockingReassignmentCause(tp model.TopicPartition) model.Cause {
	assignment := e.view.Assignment(tp)
	changes := fmt.Sprintf("partition %d: adding %s, removing %s",
		tp.Partition, model.IDsOrNone(assignment.Adding), model.IDsOrNone(assignment.Removing))
	return model.Cause{
		What:      string(model.ReassignmentInProgress),
		Subject:   tp.String() + " is being reassigned",
		Holds:     true,
		BlockedBy: []string{"reassignment:" + tp.String()},
		Evidence:  []model.Evidence{e.citeTopic(tp.Topic, changes, "")},
	}
}

// ignoredReassignmentCauses returns a non-blocking cause for each of the topic's reassignments,
// noting that the reassignment isn't delaying the topic's deletion. It returns nil if any of the
// given blockers is a reassignment.
func (e *explainer) ignoredReassignmentCauses(name string, blockers []blocker) (causes []model.Cause) {
	if slices.ContainsFunc(blockers, func(b blocker) bool { return b.kind == movingPartition }) {
		return nil
	}

	for n, p := range e.view.Topic(name).Partitions() {
		if !p.Reassigning {
			continue
		}
		cause := e.blockingReassignmentCause(model.TP(name, n))
		cause.Holds = false
		cause.BlockedBy = nil
		cause.Evidence = append(cause.Evidence, memoryEvidence("the deletion is not waiting for the reassignment"))
		causes = append(causes, cause)
	}
	return causes
}

// missingStateCauses returns a cause if a topic that is marked for deletion is missing state znodes,
// which were either already deleted or never created.
func (e *explainer) missingStateCauses(name string) []model.Cause {
	var partitions []int32
	for n, p := range e.view.Topic(name).Partitions() {
		if p.Leadership == nil && p.Unreadable == "" {
			partitions = append(partitions, n)
		}
	}
	if len(partitions) == 0 {
		return nil
	}

	return []model.Cause{{
		What: state.NoStateZnode,
		Subject: "the state znode was already deleted or never created for " +
			partitionsWord(partitions) + " " + model.FirstOf(partitions, maxItemsShown, ","),
		Evidence: []model.Evidence{e.stateEvidence(model.TP(name, partitions[0]))},
	}}
}

// logDirNotificationCauses returns a cause for each log directory failure notification that the
// controller hasn't read yet. It considers only brokers that host the named topic.
func (e *explainer) logDirNotificationCauses(name string) []model.Cause {
	hosts := map[int32]bool{}
	for _, p := range e.view.Topic(name).Partitions() {
		for _, id := range p.Assignment.Replicas {
			hosts[id] = true
		}
	}

	var causes []model.Cause
	for _, notification := range e.dirFailures() {
		id := notification.broker
		if !hosts[id] {
			continue
		}
		text := fmt.Sprintf("broker %d reported a failed log directory, which may hold one of the topic's replicas", id)
		znode := e.citeZnode(notification.path, fmt.Sprintf("an unread notification from broker %d", id), "")
		causes = append(causes, model.Cause{
			What:     string(LogDirFailureNotified),
			Subject:  text,
			Evidence: []model.Evidence{znode},
		})
	}
	return causes
}

// partitionsWord returns the noun to put before a list of partition numbers.
func partitionsWord(numbers []int32) string {
	if len(numbers) == 1 {
		return "partition"
	}
	return "partitions"
}
