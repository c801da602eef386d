package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// topicsDeletingOn returns the topics for which the broker has been told to delete replicas but hasn't
// yet confirmed doing so.
func (e *explainer) topicsDeletingOn(id int32) []string {
	var out []string
	for t := range e.view.Topics() {
		for _, p := range t.Partitions() {
			if r, ok := p.Replica(id); ok && r.State == model.ReplicaDeletionStarted {
				out = append(out, t.Name)
				break
			}
		}
	}
	return out
}

// broker explains a broker's problems and the work that is waiting for it.
func (e *explainer) broker(id int32) opening {
	b := e.view.Broker(id)
	w := e.work(id)
	see := e.lookup(model.BrokerIDPath(id))
	if b == nil && w.hosts+w.leads == 0 && !see.Exists {
		if missing := e.known.CheckFacts(state.Assignments); missing != nil {
			return e.unread(missing) // it may be down, and have replicas
		}
		return noSuchSubject
	}
	e.State = string(model.BrokerDead)
	switch {
	case e.hasUnparsableRegistration(id):
		e.State = string(model.BrokerUnknown)
	case b != nil && !e.view.IsLive(id), e.znodes.ShuttingDown(id) == state.Yes:
		e.State = string(model.BrokerShuttingDown)
	case b != nil:
		e.State = string(model.BrokerLive)
	}
	e.Facts = append(e.Facts, e.datedRegistration(id, b, e.registeredSince(id)))
	if st := e.status(); st.ID == id {
		e.Facts = append(e.Facts, e.controllerEvidence())
	}
	e.addBrokerCauses(id, b, &w)
	if b == nil && w.uncounted.refused {
		e.NotKnown = append(e.NotKnown, "which partitions are offline without it: "+w.uncounted.String()+" cannot be read")
	}
	if !e.knows(state.ControllerMemory) {
		if see.Exists && e.znodes.ShuttingDown(id) != state.Yes {
			e.NotKnown = append(e.NotKnown, "whether it is shutting down (ZooKeeper doesn't show this)")
		}
		if e.hasUnlocatedDirFailure(id) {
			e.unlessAsked("whether the broker is responding, and which log directory has failed")
		} else {
			e.unlessAsked("whether the broker is responding, and whether a log directory has failed")
		}
		if !see.Exists && !e.isZombie(id) {
			e.NotKnown = append(e.NotKnown, "whether it is still running but cut off from ZooKeeper (to check, include its address in "+
				"--bootstrap-server)")
		}
	}
	return e.brokerOpening(id, &w)
}

func (e *explainer) brokerOpening(id int32, w *work) opening {
	switch idle := w.hosts+w.leads == 0; {
	case len(e.Causes) > 0 && e.Causes[0].What == BrokerNotRegistered:
		return unwell("%s", sentence(e.Causes[0].Subject))
	case idle && len(e.Causes) == 0 && !w.uncounted.refused:
		return well("Broker %d is up and has no replicas%s", id, w.uncounted.remark())
	case idle && !e.held():
		return well("Broker %d is up", id)
	}
	words := fmt.Sprintf("Broker %d hosts %s (%d as leader, %d in sync)", id, model.Plural(w.hosts, "replica"), w.leads, w.inSync+w.alone)
	if w.observes > 0 {
		words += fmt.Sprintf("; it is an observer for %d", w.observes)
	}
	return e.byCauses(words + w.uncounted.remark()).then(however)
}

func (e *explainer) addBrokerCauses(id int32, b *model.Broker, w *work) {
	own := e.registration(id, b)
	block := []string{because(id)}
	say := func(x model.Cause) { e.Causes = append(e.Causes, x) }
	var fix, catchUp []model.Advice // a broker that is down, or has a failed directory, has a finding with remedies
	if b != nil && e.view.OnOfflineDirs(id) == 0 {
		fix = e.hints(e.restart(id).adding(" if it is hung or failed to delete the logs"))
		catchUp = e.hints(waitFor(id))
	}
	further := e.hints(checkStart(id).noting("that log will also reveal a wrong chroot or cluster id, or a duplicate broker id"))
	if w.uncounted.refused { // some may be offline
		further = advise("to see possible fixes, " + logIn)
	}
	switch {
	case e.hasUnparsableRegistration(id), b == nil && e.lookup(model.BrokerIDPath(id)).Exists:
		e.addCauses(BrokerZnodeUnparsable)
	case e.isZombie(id):
		e.addCauses(ZombieBroker)
	case b == nil:
		subject := fmt.Sprintf("broker %d is down and hosts %s", id, model.Plural(w.hosts, "replica"))
		if e.onlyTargetOf(id) != nil {
			subject = fmt.Sprintf("broker %d is down or has never run; it appears only in a reassignment", id)
			further = nil
		}
		if where := e.runsElsewhere(id); where != "" {
			subject = where
		}
		say(model.Cause{What: BrokerNotRegistered, Subject: subject, Holds: true, BlockedBy: block,
			Evidence: []model.Evidence{own}, Resumes: further})
	case !e.view.IsLive(id):
		say(model.Cause{What: BrokerShuttingDown, Subject: "it is shutting down", Holds: true,
			Evidence: []model.Evidence{own, remembers("broker %d requested a controlled shutdown", id)}, Resumes: e.startAgain(id)})
	}
	e.addCauses(append([]Kind{LogDirOffline}, BrokerOutOfAction...)...)
	if e.answers().Asked() { // that cause has the replicas in a failed directory
		onFailedDir := func(tp model.TopicPartition) bool { return e.view.OnOfflineDir(id, tp) }
		w.offline, w.lagging = slices.DeleteFunc(w.offline, onFailedDir), slices.DeleteFunc(w.lagging, onFailedDir)
	}
	e.addCauses(AddressNotRoutable, NoFollowerInSync, BrokerInNoISR)
	e.addSilenceCauses(id, say)
	if n := len(w.waiting); n > 0 {
		x := model.Cause{What: WaitsForBroker, Subject: deletionWaits(w.waiting), Holds: true, BlockedBy: block, Resumes: fix}
		for _, t := range w.waiting[:min(n, numbersShown)] {
			x.Evidence = append(x.Evidence, e.markerEvidence(t))
		}
		say(x)
	}
	if n := len(w.offline); n > 0 {
		subject := fmt.Sprintf("%s that it could lead %s offline: %s", model.Plural(n, "partition"), is(n), Examples(w.offline))
		x := model.Cause{What: string(OfflinePartition), Subject: subject, Holds: true, BlockedBy: block,
			Evidence: e.someStates(w.offline), Resumes: fix}
		if b != nil {
			x.Resumes = seePartition(w.offline[0])
		}
		say(x)
	}
	if refusing := e.withTooFewInSync(w.lagging); len(refusing) > 0 && b == nil {
		say(model.Cause{What: string(UnderMinISR), Subject: "acks=all writes are being rejected without it: " + NamePartitions(refusing),
			BlockedBy: block, Evidence: e.someStates(refusing[:1])})
	}
	if n := len(w.moves); n > 0 {
		say(model.Cause{What: string(ReassignmentInProgress), Subject: fmt.Sprintf("it is the target of %s: %s", model.Plural(n, "running reassignment"), Examples(w.moves)), Holds: b == nil,
			Evidence: e.someStates(w.moves), Resumes: catchUp})
	}
	if n := len(w.lagging); n > 0 && b != nil && w.inSync > 0 {
		x := model.Cause{What: string(UnderReplicated), Subject: fmt.Sprintf("it is out of sync for %s: %s", model.Plural(n, "partition"), Examples(w.lagging)),
			Evidence: e.someStates(w.lagging)}
		e.addLagCause(&x, id, w.lagging)
		say(x)
	}
	e.addCauses()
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
		x := &e.Causes[i]
		for _, id := range e.downBrokers() {
			if slices.Contains(x.BlockedBy, because(id)) && !e.runsUnregistered(id) && e.onlyTargetOf(id) == nil {
				x.Resumes = append(slices.Clip(x.Resumes), e.hints(checkStart(id))...)
				return
			}
		}
	}
}

// addChangedIDCauses checks whether the subject depends on a dead broker that may have restarted under a new
// ID. Any registered broker with no replicas is a candidate. It adds a cause for each likely match.
func (e *explainer) addChangedIDCauses() {
	awaited := func(id int32) bool {
		if e.Subject.Kind == model.TopicSubject && hasReplicaOn(e.view.Topic(e.Subject.Topic), id) {
			return true
		}
		return slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return slices.Contains(x.BlockedBy, because(id)) })
	}
	for _, f := range e.clusterFindings() {
		if !f.Is(BrokerWithoutReplicas) || isAbout(&f, e.Subject) {
			continue
		}
		x := e.causeOf(&f)
		for _, id := range slices.DeleteFunc(e.downBefore(*f.Broker), func(id int32) bool { return !awaited(id) }) {
			x.BlockedBy = append(x.BlockedBy, because(id))
		}
		if x.BlockedBy != nil {
			e.Causes = append(e.Causes, x)
		}
	}
}

func (e *explainer) withTooFewInSync(list []model.TopicPartition) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool { return e.obstacle(tp, e.view.Partition(tp)) != state.TooFewInSync })
}

// addSilenceCauses passes a cause to the callback if the broker isn't responding to the controller. The
// cause also names any topic deletions that are waiting for the broker.
func (e *explainer) addSilenceCauses(id int32, say func(model.Cause)) {
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Broker == id && ch.Silent(e.now) > 0 {
			x := e.silence(ch)
			if topics := e.topicsDeletingOn(id); len(topics) > 0 {
				x.Subject += "; " + deletionWaits(topics)
			}
			say(x)
		}
	}
}

func deletionWaits(topics []string) string {
	return "the deletion of " + model.FirstOf(topics, numbersShown, ", ") + " is waiting for it"
}

// someStates returns the state znodes of the first few partitions in list as evidence.
func (e *explainer) someStates(list []model.TopicPartition) []model.Evidence {
	var out []model.Evidence
	for _, tp := range list[:min(len(list), numbersShown)] {
		out = append(out, e.stateEvidence(tp))
	}
	return out
}

func (e *explainer) startAgain(id int32) []model.Advice {
	return e.hints(start(id).adding(" again once it has stopped"))
}
