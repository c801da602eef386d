package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file implements "kstate why broker".

// topicsDeletingOn returns the topics for which the broker has been told to delete replicas but hasn't
// yet confirmed doing so.
func (e *explainer) topicsDeletingOn(id int32) []string {
	var topics []string
	for t := range e.view.Topics() {
		for _, p := range t.Partitions() {
			if r, ok := p.Replica(id); ok && r.State == model.ReplicaDeletionStarted {
				topics = append(topics, t.Name)
				break
			}
		}
	}
	return topics
}

// broker explains a broker's problems and the work that is waiting for it.
func (e *explainer) broker(id int32) opening {
	b := e.view.Broker(id)
	registered := b != nil
	hasZnode := e.lookup(model.BrokerIDPath(id)).Exists // also true of a registration that can't be parsed
	w := e.workloadOf(id)

	if !registered && !hasZnode && w.hosts+w.leads == 0 {
		// The broker may just be down, and have replicas in topics that couldn't be read.
		if missing := e.known.CheckFacts(state.Assignments); missing != nil {
			return e.unreadOpening(missing)
		}
		return noSuchSubject
	}

	switch {
	case e.hasUnparsableRegistration(id):
		e.State = string(model.BrokerUnknown)
	case registered && !e.view.IsLive(id), e.znodes.ShuttingDown(id) == state.Yes:
		e.State = string(model.BrokerShuttingDown)
	case registered:
		e.State = string(model.BrokerLive)
	default:
		e.State = string(model.BrokerDead)
	}

	e.Facts = append(e.Facts, e.datedRegistrationEvidence(id, b, e.registeredSince(id)))
	if e.controllerStatus().ID == id {
		e.Facts = append(e.Facts, e.controllerEvidence())
	}

	e.addBrokerCauses(id, &w)

	if !registered && w.uncounted.refused {
		e.NotKnown = append(e.NotKnown, "which partitions are offline without it: "+w.uncounted.String()+" cannot be read")
	}
	if !e.knows(state.ControllerMemory) {
		e.addBrokerUnknowns(id, hasZnode)
	}
	return e.brokerOpening(id, &w)
}

// addBrokerUnknowns records what the znodes can't tell about a broker.
func (e *explainer) addBrokerUnknowns(id int32, hasZnode bool) {
	if hasZnode && e.znodes.ShuttingDown(id) != state.Yes {
		e.NotKnown = append(e.NotKnown, "whether it is shutting down (ZooKeeper doesn't show this)")
	}

	if e.hasUnlocatedDirFailure(id) {
		e.addUnknownUnlessAsked("whether the broker is responding, and which log directory has failed")
	} else {
		e.addUnknownUnlessAsked("whether the broker is responding, and whether a log directory has failed")
	}

	if !hasZnode && !e.isZombie(id) {
		e.NotKnown = append(e.NotKnown,
			"whether it is still running but cut off from ZooKeeper (to check, include its address in --bootstrap-server)")
	}
}

// brokerOpening returns the first sentence of a broker's explanation. The causes must have been added.
func (e *explainer) brokerOpening(id int32, w *brokerWorkload) opening {
	idle := w.hosts+w.leads == 0
	switch {
	case len(e.Causes) > 0 && e.Causes[0].What == BrokerNotRegistered:
		return unwell("%s", capitalizeFirst(e.Causes[0].Subject))
	case idle && len(e.Causes) == 0 && !w.uncounted.refused:
		return well("Broker %d is up and has no replicas%s", id, w.uncounted.exclusionNote())
	case idle && !e.hasBlockingCause():
		return well("Broker %d is up", id)
	}

	words := fmt.Sprintf("Broker %d hosts %s (%d as leader, %d in sync)",
		id, model.Plural(w.hosts, "replica"), w.leads, w.inSync+w.aloneInISR)
	if w.observes > 0 {
		words += fmt.Sprintf("; it is an observer for %d", w.observes)
	}
	return e.openingFromCauses(words + w.uncounted.exclusionNote()).linkedBy(however)
}

// addBrokerCauses adds the broker's own problems first, then the work that they hold up, and finally
// any other findings about the broker.
func (e *explainer) addBrokerCauses(id int32, w *brokerWorkload) {
	e.addRegistrationCause(id, w)
	e.addCauses(append([]Kind{LogDirOffline}, BrokerOutOfAction...)...)

	// If the brokers were queried, the cause for a failed directory already covers its replicas.
	if e.answers().Asked() {
		onFailedDir := func(tp model.TopicPartition) bool { return e.view.OnOfflineDir(id, tp) }
		w.offline = slices.DeleteFunc(w.offline, onFailedDir)
		w.lagging = slices.DeleteFunc(w.lagging, onFailedDir)
	}

	e.addCauses(AddressNotRoutable, NoFollowerInSync, BrokerInNoISR)
	e.addSilenceCauses(id)
	e.addWaitingWorkCauses(id, w)
	e.addCauses()
}

// addRegistrationCause adds a cause if the broker's registration is invalid or missing, or if the
// broker is shutting down.
func (e *explainer) addRegistrationCause(id int32, w *brokerWorkload) {
	b := e.view.Broker(id)
	startupAdvice := e.hints(
		checkStart(id).withCaveat("that log will also reveal a wrong chroot or cluster id, or a duplicate broker id"))

	switch {
	case e.hasUnparsableRegistration(id), b == nil && e.lookup(model.BrokerIDPath(id)).Exists:
		e.addCauses(BrokerZnodeUnparsable)
	case e.isZombie(id):
		// The broker is running, but without a registration.
		e.addCauses(ZombieBroker)
	case b == nil:
		e.Causes = append(e.Causes, e.notRegisteredCause(id, w, startupAdvice))
	case !e.view.IsLive(id):
		e.Causes = append(e.Causes, model.Cause{
			What:    BrokerShuttingDown,
			Subject: "it is shutting down",
			Holds:   true,
			Evidence: []model.Evidence{
				e.registrationEvidence(id, b),
				memoryEvidence("broker %d requested a controlled shutdown", id),
			},
			Resumes: e.startAgain(id),
		})
	}
}

// notRegisteredCause returns the cause for a broker that appears to be down. The cause carries
// startupAdvice, unless the broker may never have run or kstate has to log in first.
func (e *explainer) notRegisteredCause(id int32, w *brokerWorkload, startupAdvice []model.Advice) model.Cause {
	cause := model.Cause{
		What:      BrokerNotRegistered,
		Subject:   fmt.Sprintf("broker %d is down and hosts %s", id, model.Plural(w.hosts, "replica")),
		Holds:     true,
		BlockedBy: []string{downBrokerRoot(id)},
		Evidence:  []model.Evidence{e.registrationEvidence(id, nil)},
	}

	switch {
	case e.onlyTargetOf(id) != nil:
		cause.Subject = fmt.Sprintf("broker %d is down or has never run; it appears only in a reassignment", id)
	case w.uncounted.refused:
		// ZooKeeper denied access to some partitions, which may be offline and need other remedies.
		cause.Resumes = advise("to see possible fixes, " + logInAdvice)
	default:
		cause.Resumes = startupAdvice
	}

	if elsewhere := e.runsElsewhere(id); elsewhere != "" {
		cause.Subject = elsewhere
	}
	return cause
}

// addWaitingWorkCauses adds a cause for each kind of work that depends on the broker: topic
// deletions, offline partitions, acks=all writes, reassignments and replication.
func (e *explainer) addWaitingWorkCauses(id int32, w *brokerWorkload) {
	registered := e.view.Broker(id) != nil
	blockedBy := []string{downBrokerRoot(id)}

	// A broker that is down or has a failed directory gets its remedies from its finding instead.
	var restartAdvice, waitAdvice []model.Advice
	if registered && e.view.OnOfflineDirs(id) == 0 {
		restartAdvice = e.hints(e.restart(id).withTextAppended(" if it is hung or failed to delete the logs"))
		waitAdvice = e.hints(waitFor(id))
	}

	if topics := w.blockedDeletions; len(topics) > 0 {
		cause := model.Cause{
			What:      WaitsForBroker,
			Subject:   deletionWaits(topics),
			Holds:     true,
			BlockedBy: blockedBy,
			Resumes:   restartAdvice,
		}
		for _, topic := range topics[:min(len(topics), maxItemsShown)] {
			cause.Evidence = append(cause.Evidence, e.markerEvidence(topic))
		}
		e.Causes = append(e.Causes, cause)
	}

	if n := len(w.offline); n > 0 {
		cause := model.Cause{
			What: string(OfflinePartition),
			Subject: fmt.Sprintf("%s that it could lead %s offline: %s",
				model.Plural(n, "partition"), isOrAre(n), Examples(w.offline)),
			Holds:     true,
			BlockedBy: blockedBy,
			Evidence:  e.stateEvidenceOfFirstFew(w.offline),
		}
		if registered {
			cause.Resumes = seePartition(w.offline[0])
		}
		e.Causes = append(e.Causes, cause)
	}

	if rejecting := e.withTooFewInSync(w.lagging); len(rejecting) > 0 && !registered {
		e.Causes = append(e.Causes, model.Cause{
			What:      string(UnderMinISR),
			Subject:   "acks=all writes are being rejected without it: " + NamePartitions(rejecting),
			BlockedBy: blockedBy,
			Evidence:  e.stateEvidenceOfFirstFew(rejecting[:1]),
		})
	}

	if n := len(w.moves); n > 0 {
		e.Causes = append(e.Causes, model.Cause{
			What:     string(ReassignmentInProgress),
			Subject:  fmt.Sprintf("it is the target of %s: %s", model.Plural(n, "running reassignment"), Examples(w.moves)),
			Holds:    !registered,
			Evidence: e.stateEvidenceOfFirstFew(w.moves),
			Resumes:  waitAdvice,
		})
	}

	if n := len(w.lagging); n > 0 && registered && w.inSync > 0 {
		cause := model.Cause{
			What:     string(UnderReplicated),
			Subject:  fmt.Sprintf("it is out of sync for %s: %s", model.Plural(n, "partition"), Examples(w.lagging)),
			Evidence: e.stateEvidenceOfFirstFew(w.lagging),
		}
		e.addLagEvidence(&cause, id, w.lagging)
		e.Causes = append(e.Causes, cause)
	}
}

// checkStart returns a plan to check whether an unregistered broker is still starting. After a
// crash, a broker recovers its logs before it registers, which can take hours.
// Kafka: KafkaServer.startup.
func checkStart(id int32) Plan {
	plan := readLogs("check whether it is still recovering its logs", serverLog)
	return plan.when(fmt.Sprintf("if broker %d has been started", id))
}

// addStartCheck advises the operator to check whether an apparently dead broker is just slow to
// start. It attaches the advice to the first cause that involves such a broker. It does nothing
// when explaining a broker, since addBrokerCauses handles that case.
func (e *explainer) addStartCheck() {
	if e.Subject.Kind == model.BrokerSubject || !e.knows(state.Znodes|state.LiveBrokers) {
		return
	}

	for i := range e.Causes {
		cause := &e.Causes[i]
		for _, id := range e.downBrokers() {
			if !slices.Contains(cause.BlockedBy, downBrokerRoot(id)) {
				continue
			}
			// Skip a broker that is known to be running, or that may never have existed.
			if e.runsUnregistered(id) || e.onlyTargetOf(id) != nil {
				continue
			}
			cause.Resumes = append(slices.Clip(cause.Resumes), e.hints(checkStart(id))...)
			return
		}
	}
}

// addChangedIDCauses checks whether the subject depends on a dead broker that may have restarted under a new
// ID. Any registered broker with no replicas is a candidate. It adds a cause for each likely match.
func (e *explainer) addChangedIDCauses() {
	for _, f := range e.clusterFindings() {
		if !f.Is(BrokerWithoutReplicas) || isAbout(&f, e.Subject) {
			continue
		}

		cause := e.causeOf(&f)
		for _, oldID := range e.downBefore(*f.Broker) {
			if e.subjectDependsOn(oldID) {
				cause.BlockedBy = append(cause.BlockedBy, downBrokerRoot(oldID))
			}
		}
		if cause.BlockedBy != nil {
			e.Causes = append(e.Causes, cause)
		}
	}
}

// subjectDependsOn reports whether the subject is a topic with a replica on the given broker, or has
// a cause that is waiting for that broker.
func (e *explainer) subjectDependsOn(id int32) bool {
	if e.Subject.Kind == model.TopicSubject && hasReplicaOn(e.view.Topic(e.Subject.Topic), id) {
		return true
	}
	return slices.ContainsFunc(e.Causes, func(c model.Cause) bool { return slices.Contains(c.BlockedBy, downBrokerRoot(id)) })
}

// withTooFewInSync returns the partitions in list that are below min.insync.replicas.
func (e *explainer) withTooFewInSync(list []model.TopicPartition) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		return e.writeObstacle(tp, e.view.Partition(tp)) != state.TooFewInSync
	})
}

// addSilenceCauses adds a cause if the broker isn't responding to the controller. The cause also
// names any topic deletions that are waiting for the broker.
func (e *explainer) addSilenceCauses(id int32) {
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Broker == id && ch.Silent(e.now) > 0 {
			cause := e.silentBrokerCause(ch)
			if topics := e.topicsDeletingOn(id); len(topics) > 0 {
				cause.Subject += "; " + deletionWaits(topics)
			}
			e.Causes = append(e.Causes, cause)
		}
	}
}

func deletionWaits(topics []string) string {
	return "the deletion of " + model.FirstOf(topics, maxItemsShown, ", ") + " is waiting for it"
}

// stateEvidenceOfFirstFew returns the state znodes of the first few partitions in list as evidence.
func (e *explainer) stateEvidenceOfFirstFew(list []model.TopicPartition) []model.Evidence {
	var out []model.Evidence
	for _, tp := range list[:min(len(list), maxItemsShown)] {
		out = append(out, e.stateEvidence(tp))
	}
	return out
}

// startAgain returns the advice for a broker that is shutting down.
func (e *explainer) startAgain(id int32) []model.Advice {
	return e.hints(start(id).withTextAppended(" again once it has stopped"))
}
