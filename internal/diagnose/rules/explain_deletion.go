package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// What only a controller's memory shows of a deletion.

// tryAgain makes the controller try a failed deletion again: it has no timer for that.
func (e *explainer) tryAgain(brokers []int32) []model.Advice {
	restart := startByHand(brokers, "restart a broker that has one of its replicas: %s", model.IDsOrNone(brokers))
	return e.hints(restart, byHand("complete a reassignment of one of its partitions"), moveController())
}

// failedReplicas has a cause for each replica that its broker failed to delete.
func (e *explainer) failedReplicas(name string) []model.Cause {
	var out []model.Cause
	for n, p := range e.view.Topic(name).Partitions() {
		for _, r := range p.Replicas {
			if r.DeletionError != model.ErrNone && slices.Contains(p.Assignment.Replicas, r.Broker) {
				out = append(out, e.failedReplica(model.TP(name, n), r))
			}
		}
	}
	return out
}

func (e *explainer) failedReplica(tp model.TopicPartition, r model.ReplicaStatus) model.Cause {
	rep := model.Replica{TopicPartition: tp, Broker: r.Broker}
	x := model.Cause{What: string(model.ReplicaDeletionFailed), Subject: fmt.Sprintf("broker %d failed to delete replica %s: %s", r.Broker, rep, r.DeletionError),
		Holds: true, BlockedBy: []string{because(r.Broker)},
		Evidence: []model.Evidence{remembers("replica %s is %s; broker %d answered %s", rep, r.State, r.Broker, r.DeletionError), e.brokerEvidence(r.Broker)},
		Resumes:  e.tryAgain(e.hosts(tp.Topic))}
	if r.DeletionError == model.ErrKafkaStorageError {
		x.BlockedBy = []string{fmt.Sprintf("log-dir:%d", r.Broker)}
		x.Resumes = e.hints(e.repairLogDir(r.Broker))
	}
	return x
}

// leftoverMark: the topic is marked as ineligible for deletion, and no cause found so
// far is the reason.
func (e *explainer) leftoverMark(name string, found []model.Cause) []model.Cause {
	if !e.view.TopicsIneligibleForDeletion.Has(name) || e.awaitsOnlyResponses(e.view, name) {
		return nil
	}
	reason := e.view.IneligibleReason(name)
	if slices.ContainsFunc(found, func(x model.Cause) bool { return x.Holds && x.What == string(reason) }) {
		return nil
	}
	x := model.Cause{What: string(reason), Subject: "the controller does not retry, although the cause is gone", Holds: true, Resumes: e.tryAgain(e.hosts(name)),
		Evidence: []model.Evidence{remembers("%s is in topicsIneligibleForDeletion: %s", name, reason)}}
	if reason == "" {
		x.What = TopicMarkedIneligible
	}
	if reason == model.ReplicaDeletionFailed {
		for i := range found {
			if y := &found[i]; y.What == string(model.OfflineReplicas) {
				x.Subject = "replicas went offline while they were being deleted"
				x.BlockedBy = append(x.BlockedBy, y.BlockedBy...)
			}
		}
	}
	return []model.Cause{x}
}

// stalled finds deletions that stopped without a mark: a broker refused the whole
// request, or a state znode is gone.
func (e *explainer) stalled(name string) []model.Cause {
	out := e.unansweredDeletions(name)
	for n, p := range e.view.Topic(name).Partitions() {
		tp := model.TP(name, n)
		for _, r := range p.Replicas {
			if r.State == model.ReplicaDeletionStarted && e.answeredAll(r.Broker) {
				rep := model.Replica{TopicPartition: tp, Broker: r.Broker}
				out = append(out, model.Cause{What: ReplicaDeletionUnanswered, Subject: fmt.Sprintf("broker %d answered, but did not confirm that it deleted replica %s", r.Broker, rep), Holds: true,
					Evidence: []model.Evidence{remembers("replica %s is %s, though no request or event is waiting; broker %d probably refused the request because of a stale epoch", rep, r.State, r.Broker)},
					Resumes:  e.hints(e.restart(r.Broker), moveController())})
			}
		}
		if e.refusedOffline(name, p) && !e.lookup(model.TopicPartitionStatePath(tp)).Exists && e.lookup(model.TopicPartitionStatePath(tp)).Err == "" {
			out = append(out, model.Cause{What: state.NoStateZnode, Subject: "the controller needs the state znode of " + tp.String() + ", which is gone", Holds: true,
				Evidence: []model.Evidence{e.at(model.TopicPartitionStatePath(tp), "", "the controller remembers a leader, but the znode is gone"), remembers("replicas of %s: %s", tp, replicaStatesText(p))},
				Resumes:  e.hints(moveController())})
		}
	}
	return out
}

// interrupted finds a started deletion for which the controller has no event, and awaits no response. Kafka
// only logs an error that ends an event, such as a refused write, and schedules no retry.
func (e *explainer) interrupted(name string) []model.Cause {
	if !e.knows(state.ControllerMemory) || e.queued > 0 || !e.view.TopicsWithDeletionStarted.Has(name) {
		return nil
	}
	if t := e.view.Topic(name); t != nil && t.ReplicaCounts[model.ReplicaDeletionStarted] > 0 {
		return nil
	}
	return []model.Cause{{What: DeletionInterrupted, Subject: "the controller has stopped working on it, probably after an error; see its log", Holds: true,
		Evidence: []model.Evidence{remembers("the deletion has started, but no event is queued, and no replica awaits a response")},
		Resumes:  e.hints(moveController())}}
}

// unansweredDeletions has a cause for each silent broker that was told to delete
// replicas of the topic: the controller waits for its answer forever.
func (e *explainer) unansweredDeletions(name string) []model.Cause {
	started := map[int32]int{}
	for _, p := range e.view.Topic(name).Partitions() {
		for _, r := range p.Replicas {
			if r.State == model.ReplicaDeletionStarted {
				started[r.Broker]++
			}
		}
	}
	var out []model.Cause
	for i := range e.channels {
		ch := &e.channels[i]
		if n := started[ch.Broker]; n > 0 && ch.Silent(e.now) > 0 {
			x := e.silence(ch)
			x.Subject += "; it has to delete " + model.Plural(n, "replica")
			x.Evidence = append(x.Evidence, remembers("%s on broker %d in ReplicaDeletionStarted", model.Plural(n, "replica"), ch.Broker))
			out = append(out, x)
		}
	}
	return out
}

// silence is the cause that a broker does not answer.
func (e *explainer) silence(ch *model.Channel) model.Cause {
	id := ch.Broker
	return model.Cause{What: BrokerNotAnswering, Subject: fmt.Sprintf("broker %d has not answered %s for %d s", id, ch.Head, ch.Silent(e.now)/1000), Holds: true,
		BlockedBy: []string{because(id)}, Evidence: []model.Evidence{unanswered(ch), e.brokerEvidence(id)},
		Resumes: e.hints(e.restart(id).adding(" if it does not answer soon; the controller repeats the request until then"))}
}

func unanswered(ch *model.Channel) model.Evidence {
	link := "connected"
	if !ch.Connected {
		link = "not connected"
	}
	return remembers("broker %d has not answered %s (%s), first %s", ch.Broker, model.Plural(ch.Depth, "request"), link, ch.Head)
}

// answeredAll: no request to the broker is waiting, and no answer is being handled.
func (e *explainer) answeredAll(id int32) bool {
	if e.queued > 0 {
		return false
	}
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Broker == id {
			return ch.Connected && ch.Depth == 0
		}
	}
	return false
}

// refusedOffline: the deletion has started, but the controller could not take the
// replicas offline, and so deletes none.
func (e *explainer) refusedOffline(name string, p *model.Partition) bool {
	if !e.view.TopicsWithDeletionStarted.Has(name) || e.view.TopicsIneligibleForDeletion.Has(name) || p.Leadership == nil || e.queued > 0 {
		return false
	}
	stayed := false
	for _, r := range p.Replicas {
		switch r.State {
		case model.ReplicaDeletionStarted:
			return false
		case model.OnlineReplica:
			stayed = true
		}
	}
	return stayed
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

// startFacts shows the three conditions under which the controller starts the
// deletion, and what it tries again.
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
		when := "at the next attempt"
		if started > 0 {
			when = "when no replica is in ReplicaDeletionStarted"
		}
		e.Facts = append(e.Facts, remembers("%s in ReplicaDeletionIneligible, back to OfflineReplica %s", model.Plural(ineligible, "replica"), when))
	}
}

// memoryFacts are the controller's deletion sets and the states of the replicas.
func (e *explainer) memoryFacts(name string) {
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

// droppedRequests explains a request to delete a topic that has vanished; nil if deletion is enabled.
// Kafka: KafkaController.processTopicDeletion.
func (e *explainer) droppedRequests(topic string) []model.Cause {
	controller := e.status().ID
	if e.deleteEnabled() || e.flaggedOff() || controller < 0 {
		return nil
	}
	x := model.Cause{What: string(DeletionDisabled), Evidence: []model.Evidence{e.markerEvidence(topic)},
		Subject: fmt.Sprintf("the controller, broker %d, drops any request to delete it: %s is false", controller, config.DeleteTopicEnable)}
	accepting := slices.DeleteFunc(e.answers().IDs(), func(id int32) bool {
		return !model.IsOn(e.answers().Brokers[id].Settings[config.DeleteTopicEnable])
	})
	if len(accepting) > 0 { // otherwise it is probably intended
		x.Subject += " there, but true on " + brokers(accepting)
		x.Resumes = e.hints(e.enableDeletion(nil).when("if the topic is to be deleted"))
	}
	return []model.Cause{x}
}

// markerAccessCauses is markerAccess for the explanation of a topic.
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
		Evidence: []model.Evidence{e.at(model.DeleteTopicsPath, "its access control list lets "+owners+" do that", "")},
		Resumes:  e.hints(e.openMarkers())}}
}

func (e *explainer) flagEvidence() model.Evidence {
	return e.at(model.TopicDeletionFlagPath, "false: LinkedIn's Kafka drops requests to delete topics, whatever server.properties says", "")
}
