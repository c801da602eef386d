package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// States of a deletion.
const (
	NotDeleting     = "not-deleting"
	deletionQueued  = "queued"
	deletionRunning = "running"
	deletionWaiting = "waiting"
	deletionRefused = "refused"
)

// topic explains the status of a topic's deletion or, if the topic isn't being deleted, any
// problems it has.
func (e *explainer) topic(name string) opening {
	marker := e.lookup(model.DeleteTopicPath(name))
	exists := e.lookup(model.TopicPath(name))
	known := exists.Exists || e.view.KnowsTopic(name)
	queued := (e.knows(state.ControllerMemory) && e.view.IsQueued(name)) || e.facts.Blockers[name].isQueued
	if !known && !marker.Exists && !queued {
		if why := cmp.Or(exists.Err, marker.Err); why != "" {
			e.State = notKnown
			return undecided("Cannot tell whether %s exists: %s", name, why)
		}
		if model.IsInternalTopic(name) {
			return e.absentInternalTopic(name)
		}
		return noSuchSubject
	}
	request := e.markerEvidence(name)
	request.Background = request.Missing && !queued
	if request.Missing && queued {
		request.Says = stillQueued
	}
	e.Facts = append(e.Facts, request)
	switch {
	case !marker.Exists && !queued && marker.Err != "":
		e.State = notKnown
		return undecided("Cannot tell whether %s is marked for deletion: %s", name, marker.Err)
	case !marker.Exists && !queued:
		return e.topicHealth(name)
	case !known && !queued:
		return e.staleMarker(name)
	}
	return e.deletion(name)
}

// topicDeletingCause returns a cause stating that a partition's topic is marked for deletion.
func (e *explainer) topicDeletingCause(name string) model.Cause {
	return model.Cause{What: state.TopicDeleting, Subject: topicIsMarked, Evidence: []model.Evidence{e.markerEvidence(name)}, Resumes: seeTopic(name)}
}

func (e *explainer) addTopicFact(name string) {
	if e.unreadableTopic(name) != "" {
		return // the cause says so
	}
	n := 0
	if t := e.view.Topic(name); t != nil {
		n = t.PartitionCount()
	}
	e.addBackground(e.atTopic(name, model.Plural(n, "partition"), "there is no such topic"))
}

// brokenTopic explains a topic whose znode can't be decoded, or one of that topic's partitions.
func (e *explainer) brokenTopic(name, why string) opening {
	e.Causes = append(e.Causes, e.unparsable(name, why))
	e.Causes = append(e.Causes, e.blockersIn(name)...)
	return unwell("Topic %s is broken: %s", name, e.Causes[0].Subject)
}

func (e *explainer) unparsable(name, why string) model.Cause {
	path := model.TopicPath(name)
	x := model.Cause{What: string(TopicZnodeUnparsable), Subject: "its partitions cannot be read from " + path, Holds: true,
		Evidence: []model.Evidence{e.at(path, e.unreadable(path, why), "")}}
	if e.hasMalformedID(name) {
		x.Subject += ", because its topic_id is malformed"
	}
	return x
}

// staleMarker explains a topic that no longer exists but still has a deletion request.
func (e *explainer) staleMarker(name string) opening {
	e.State = deletionQueued
	if f := First(e.Problems, StaleDeleteMarker); f != nil && f.InProgress {
		return well("Deletion of %s is nearly done", name).then("")
	}
	e.Causes = append(e.Causes, e.staleMarkerCause(name))
	if e.lookup(model.TopicConfigPath(name)).Exists {
		e.Facts = append(e.Facts, e.at(model.TopicConfigPath(name), "its config was left behind too", ""))
	}
	e.addCauses(DeleteMarkerNotRemovable)
	e.Causes = append(e.Causes, e.markerAccessCauses()...)
	e.Causes = append(e.Causes, e.controllerCauses()...)
	return unwell("%s is gone", name).then(but)
}

func (e *explainer) staleMarkerCause(name string) model.Cause {
	return model.Cause{What: string(StaleDeleteMarker), Subject: "its deletion request was left behind", Holds: true,
		Evidence: []model.Evidence{e.markerEvidence(name), e.at(model.TopicPath(name), "", "there is no such topic")},
		Resumes:  e.hints(wait("wait until another topic is deleted; the controller will then drop this request too"))}
}

// deletion explains a topic that is marked for deletion.
func (e *explainer) deletion(name string) opening {
	e.addTopicFact(name)
	e.addBackground(e.controllerEvidence())
	if why := e.unreadableTopic(name); why != "" {
		e.Causes = append(e.Causes, e.unparsable(name, why))
	}
	blockers := e.deletionBlockers(name)
	for _, b := range blockers {
		e.Causes = append(e.Causes, e.deletionCause(name, b))
	}
	if e.deleteEnabled() {
		e.Causes = append(e.Causes, e.ignoredMoves(name, blockers)...)
		if e.knows(state.ControllerMemory) {
			e.addDeletionMemoryFacts(name)
		} else {
			e.Causes = append(e.Causes, e.halfDeleted(name)...)
			e.Causes = append(e.Causes, e.dirNotices(name)...)
			unknown := "how far the deletion has progressed, and whether a broker failed to delete a replica (only the controller knows)"
			if e.facts.Blockers[name].isQueued {
				unknown = "whether the brokers really deleted their replicas (the controller's state is only inferred)"
			}
			e.NotKnown = append(e.NotKnown, unknown)
			e.unlessAsked("which replicas are still on disk, and whether any is in a failed log directory")
			if t := e.view.Topic(name); t != nil && t.Reassigning > 0 && !e.facts.Blockers[name].isQueued && e.facts.Blockers[name].begunIn == 0 {
				e.NotKnown = append(e.NotKnown, "whether the controller is waiting for the reassignment (it waits only if it was elected after the deletion was requested)")
			}
		}
		e.addCauses(DeleteMarkerNotRemovable)
		e.Causes = append(e.Causes, e.markerAccessCauses()...)
	}
	e.Causes = append(e.Causes, e.blockersIn(name)...)
	e.Causes = append(e.Causes, e.controllerCauses()...)
	if !e.held() {
		e.Causes = slices.Concat(e.slowDeleters(name), e.Causes)
	}
	return e.deletionOpening(name)
}

// slowDeleters returns a cause for each live broker that may be delaying the topic's deletion,
// judging by the brokers' responses.
func (e *explainer) slowDeleters(name string) (causes []model.Cause) {
	for _, id := range e.znodes.DeletionWaitsFor(name) {
		x, brokerFault := e.outOfActionCause(id)
		switch {
		case e.answer(id).HasFailedDir():
			x = model.Cause{What: OfflineLogDir, BlockedBy: []string{logDirRoot(id)}, Evidence: []model.Evidence{e.logDirEvidence(id)},
				Subject: fmt.Sprintf("a log directory on broker %d has failed, which will block the deletion if it holds a replica", id)}
		case !brokerFault:
			x = model.Cause{What: WaitsForBroker, Subject: e.mayLead(id).Why, Evidence: []model.Evidence{e.brokerEvidence(id)},
				Resumes: e.hints(seeBroker(id))}
		}
		causes = append(causes, x)
	}
	return causes
}

func (e *explainer) deletionOpening(name string) opening {
	for _, reason := range []model.IneligibleReason{model.DeleteTopicDisabled, model.OfflineReplicas, model.ReassignmentInProgress, model.ReplicaDeletionFailed} {
		isMarked := e.knows(state.ControllerMemory) && e.view.IneligibleReason(name) == reason
		if slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds && (isMarked || x.What == string(reason)) }) {
			e.IneligibleReasons = append(e.IneligibleReasons, reason)
		}
	}
	first := slices.IndexFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
	e.State = e.deletionState(name)
	switch {
	case e.State == deletionRefused:
		return unwell("%s will not be deleted: %s", name, e.Causes[first].Subject)
	case first >= 0:
		return unwell("Deletion of %s is stuck: %s", name, e.Causes[first].Subject)
	case len(e.znodes.DeletionWaitsFor(name)) > 0:
		return unwell("Deletion of %s may be stuck: %s", name, e.Causes[0].Subject)
	case e.State == deletionRunning:
		return well("Deletion of %s is running: some brokers have not responded yet", name).then(besides)
	case e.view.TopicsWithDeletionStarted.Has(name):
		return well("Deletion of %s has started, and nothing is blocking it", name).then(besides)
	case e.knows(state.ControllerMemory):
		return well("Deletion of %s is queued, and nothing is blocking it", name).then(besides)
	}
	task := e.deletionTask(name)
	switch status := task.Status; {
	case status == state.Overdue:
		return unwell("Deletion of %s is overdue: %s", name, e.whyOverdue(task))
	case status == state.InProgress && len(e.Causes) == 0 && len(e.Problems) == 1:
		return well("Deletion of %s is in progress", name).then(and)
	case status == state.InProgress:
		return well("Deletion of %s is in progress", name).then(besides)
	case status == state.AgeUnknown:
		return well("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it", name).then(however)
	}
	return well("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it. If it takes more than a few seconds, "+
		"see kstate why controller", name).then(besides)
}

func (e *explainer) deletionState(name string) string {
	silent := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.What == BrokerNotAnswering || x.What == ReplicaDeletionUnanswered })
	switch t := e.view.Topic(name); {
	case !e.deleteEnabled():
		return deletionRefused
	case t != nil && t.ReplicaCounts[model.ReplicaDeletionStarted] > 0 && !silent:
		return deletionRunning
	case e.held():
		return deletionWaiting
	}
	return deletionQueued
}

func (e *explainer) deletionDisabledCause(name string) model.Cause {
	x := model.Cause{What: string(model.DeleteTopicDisabled), Subject: "delete.topic.enable is false", Holds: true,
		BlockedBy: []string{"config:delete.topic.enable"}, Evidence: []model.Evidence{e.markerEvidence(name)}}
	if e.flaggedOff() {
		x.Subject, x.Evidence = model.TopicDeletionFlagPath+" is false", append(x.Evidence, e.deletionFlagEvidence())
	}
	return x
}

// offlineHostCause returns the cause for a broker that can't delete its replicas of a topic because
// it is down, is shutting down or has a failed log directory.
func (e *explainer) offlineHostCause(name, outage string, id int32) model.Cause {
	var list []int32
	for n, p := range e.rememberedTopic(name).Partitions() {
		r, _ := p.Replica(id)
		isAffected := outage != OfflineLogDir || r.OfflineDir || e.guard.view.OnOfflineDir(id, model.TP(name, n))
		if isAffected && slices.Contains(p.Assignment.Replicas, id) {
			list = append(list, n)
		}
	}
	x := e.explainOutage(outage, id)
	x.What = string(model.OfflineReplicas)
	x.Subject += " and still hosts " + model.Plural(len(list), "replica")
	x.Evidence = append(x.Evidence, e.atTopic(name, fmt.Sprintf("broker %d hosts a replica of %s %s", id, partitionsWord(list), model.FirstOf(list, numbersShown, ",")), ""))
	x.Evidence = append(x.Evidence, e.replicaStates(name, id, list)...)
	if outage == BrokerNotRegistered && !model.IsInternalTopic(name) { // its deletion is nobody's goal
		x.Resumes = e.hints(e.cancelDeletion(name).adding(" to keep what is left of it").asRetreat())
	}
	return x
}

// replicaStates returns evidence of the states that the controller has in memory for a broker's
// replicas. It covers only the first few of the given partitions and returns nil if the in-memory
// state isn't available.
func (e *explainer) replicaStates(name string, id int32, list []int32) []model.Evidence {
	if !e.knows(state.ControllerMemory) {
		return nil
	}
	var out []model.Evidence
	for _, n := range list[:min(len(list), numbersShown)] {
		r := model.Replica{TopicPartition: model.TP(name, n), Broker: id}
		if s := e.view.ReplicaState(r); s != model.NoReplicaState { // a failover has yet to give it one
			out = append(out, remembers("replica %s is %s", r, s))
		}
	}
	return out
}

func (e *explainer) blockingReassignmentCause(tp model.TopicPartition) model.Cause {
	a := e.view.Assignment(tp)
	return model.Cause{What: string(model.ReassignmentInProgress), Subject: tp.String() + " is being reassigned", Holds: true,
		BlockedBy: []string{"reassignment:" + tp.String()},
		Evidence:  []model.Evidence{e.atTopic(tp.Topic, fmt.Sprintf("partition %d: adding %s, removing %s", tp.Partition, model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing)), "")}}
}

// ignoredMoves returns a non-blocking cause for each of the topic's reassignments, noting that the
// reassignment isn't delaying the topic's deletion. It returns nil if any of the given blockers is
// a reassignment.
func (e *explainer) ignoredMoves(name string, blockers []blocker) (out []model.Cause) {
	if slices.ContainsFunc(blockers, func(b blocker) bool { return b.kind == movingPartition }) {
		return nil
	}
	for n, p := range e.view.Topic(name).Partitions() {
		if p.Reassigning {
			x := e.blockingReassignmentCause(model.TP(name, n))
			x.Holds = false
			x.BlockedBy = nil
			x.Evidence = append(x.Evidence, remembers("the deletion is not waiting for the reassignment"))
			out = append(out, x)
		}
	}
	return out
}

// halfDeleted returns a cause if a topic that is marked for deletion is missing state znodes, which
// were either already deleted or never created.
func (e *explainer) halfDeleted(name string) []model.Cause {
	var gone []int32
	for n, p := range e.view.Topic(name).Partitions() {
		if p.Leadership != nil || p.Unreadable != "" {
			continue
		}
		gone = append(gone, n)
	}
	if len(gone) == 0 {
		return nil
	}
	return []model.Cause{{What: state.NoStateZnode, Subject: "the state znode was already deleted " +
		"or never created for " + partitionsWord(gone) + " " + model.FirstOf(gone, numbersShown, ","),
		Evidence: []model.Evidence{e.stateEvidence(model.TP(name, gone[0]))}}}
}

// dirNotices returns a cause for each log directory failure notification that the controller hasn't
// read yet. It considers only brokers that host the named topic.
func (e *explainer) dirNotices(name string) []model.Cause {
	hosts := map[int32]bool{}
	for _, p := range e.view.Topic(name).Partitions() {
		for _, id := range p.Assignment.Replicas {
			hosts[id] = true
		}
	}
	var out []model.Cause
	for _, n := range e.dirFailures() {
		if hosts[n.broker] {
			out = append(out, model.Cause{What: string(LogDirFailureNotified), Subject: fmt.Sprintf("broker %d reported a failed log "+
				"directory, which may hold one of the topic's replicas", n.broker),
				Evidence: []model.Evidence{e.at(n.path, fmt.Sprintf("an unread notification from broker %d", n.broker), "")}})
		}
	}
	return out
}

func partitionsWord(list []int32) string {
	if len(list) == 1 {
		return "partition"
	}
	return "partitions"
}
