package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file adds the brokers' responses ("answers") to an explanation. They are available only if
// kstate has queried the brokers, as with --ask-brokers. They can show problems that ZooKeeper
// doesn't, such as a leader that is registered but not responding.

// addUnknownUnlessAsked adds an item to the explanation's list of unknowns, unless the brokers have been queried.
func (e *explainer) addUnknownUnlessAsked(what string) {
	if !e.answers().Asked() {
		e.NotKnown = append(e.NotKnown, what+": "+state.WhyNotAsked(e.view))
	}
}

// responseEffects records how the brokers' responses affect an explanation's conclusion.
type responseEffects struct {
	newOpening opening  // replaces the first sentence if the brokers contradict ZooKeeper; otherwise zero
	remark     string   // text to append to the first sentence
	faults     []string // descriptions of the problems that only the responses reveal
}

// addBrokerResponses adds the facts and causes from the brokers' responses to the explanation and returns
// their effect on its conclusion.
func (e *explainer) addBrokerResponses() (effects responseEffects) {
	if !e.answers().Asked() {
		return effects
	}

	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	switch s.Kind {
	case model.PartitionSubject:
		e.addLogFacts(tp, e.view.Assignment(tp).Replicas...)
		effects.newOpening = e.reconcileAvailability(tp)
	case model.ReplicaSubject:
		e.addReplicaAnswers(&effects, model.Replica{TopicPartition: tp, Broker: s.Broker})
	case model.TopicSubject:
		e.addTopicAnswers(&effects, s.Topic)
	case model.BrokerSubject:
		e.addBrokerFacts(s.Broker)
	case model.ControllerSubject:
		if cause, faulty := e.outOfActionCause(e.controllerStatus().ID); faulty {
			e.addFault(&effects, cause)
		}
	}

	e.NotKnown = append(e.NotKnown, e.answers().NotKnown()...)
	return effects
}

// addFault adds a problem found in the brokers' responses to the explanation's causes. It also
// records the problem in effects so that the conclusion will mention it.
func (e *explainer) addFault(effects *responseEffects, cause model.Cause) {
	e.Causes = append(e.Causes, cause)
	effects.faults = append(effects.faults, cause.Subject)
}

// outOfActionCause returns the cause that explains why a registered broker isn't working. It
// returns false if the broker has no such problem.
func (e *explainer) outOfActionCause(id int32) (cause model.Cause, faulty bool) {
	kind := e.brokerFault(id)
	if kind == "" {
		return model.Cause{}, false
	}

	findings := e.FindingsOf(kind)
	i := slices.IndexFunc(findings, func(f model.Finding) bool { return *f.Broker == id })
	return e.causeOf(&findings[i]), true
}

// addLogFacts adds what each of the given brokers has reported about its log for tp.
func (e *explainer) addLogFacts(tp model.TopicPartition, ids ...int32) {
	for _, id := range model.Distinct(ids) {
		if log, found := e.answers().Log(id, tp); found && e.answer(id) != nil {
			e.Facts = append(e.Facts, brokerSays(id, "log for %s: %s", tp, e.describeLog(id, log)))
		}
	}
}

// reconcileAvailability checks whether the brokers contradict ZooKeeper about tp's availability. For
// example, the leader may be unresponsive or rejecting requests, or the brokers may be serving a
// partition whose znode is out of date. If there is a contradiction, it corrects e.Availability and
// returns a new opening statement for the explanation. Otherwise it returns the zero value.
func (e *explainer) reconcileAvailability(tp model.TopicPartition) opening {
	if e.servedAnyway(tp) {
		e.Availability = available
		return unwell("The brokers are serving %s, but its state in ZooKeeper is out of date", tp)
	}
	if e.Availability != available {
		return opening{}
	}

	leader := e.view.Partition(tp).Leader()
	fault, leaderIsFaulty := e.outOfActionCause(leader)
	if leaderIsFaulty {
		e.Causes = append(e.Causes, fault)
	}

	// Look for a cause that shows that the leader isn't serving the partition. The fault that was
	// just added counts only if the leader didn't respond at all.
	i := slices.IndexFunc(e.Causes, func(c model.Cause) bool { return Kind(c.What) == LeaderNotServing })
	if i < 0 && leaderIsFaulty && !e.answers().HasAnswered(leader) {
		i = len(e.Causes) - 1
	}
	if i < 0 {
		return opening{}
	}

	// Move that cause to the front.
	cause := e.Causes[i]
	e.Causes = slices.Delete(e.Causes, i, i+1)
	e.Causes = slices.Insert(e.Causes, 0, cause)

	e.Availability = unavailable
	if e.hungOrFirewalled(leader) {
		// A firewall may block kstate and still let the leader's clients through.
		e.Availability = notKnown
	}
	return unwell("%s has a leader in ZooKeeper, but %s", tp, cause.Subject)
}

// addReplicaAnswers adds the brokers' information about a replica: its log and the leader's, and
// either its broker's fault or its progress in catching up.
func (e *explainer) addReplicaAnswers(effects *responseEffects, r model.Replica) {
	tp := r.TopicPartition
	p := e.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return
	}
	e.addLogFacts(tp, r.Broker, p.Leader())

	isCatchingUp := slices.Contains(e.catchingUp(tp, p), r.Broker)
	cause, faulty := e.outOfActionCause(r.Broker)
	if !isCatchingUp {
		if faulty {
			e.addFault(effects, cause)
		}
		return
	}

	// The replica's lag has been explained already. What remains is whether it will catch up, which
	// it won't on a broker that is shutting down.
	if Kind(cause.What) == BrokerStopping {
		e.Causes = append(e.Causes, cause)
		return
	}
	if progress := e.Progress(tp, []int32{r.Broker}); progress != nil {
		effects.remark = " (" + progress.String() + ")"
	}
}

// addTopicAnswers adds the brokers' information about a topic. If the topic is gone or being
// deleted, it lists the logs that remain in each log directory. Otherwise it checks for leaders
// that aren't working.
func (e *explainer) addTopicAnswers(effects *responseEffects, topic string) {
	if e.view.KnowsTopic(topic) && !e.view.IsQueued(topic) {
		e.addLeadersOutOfAction(effects, topic)
		return
	}

	// Responses from before the deletion may list logs that are gone by now.
	if e.queriedBeforeDeletion(topic) {
		return
	}
	for _, id := range e.answers().IDs() {
		if e.answer(id) != nil && e.answers().Knows(id, state.AboutLogs) {
			e.addRemainingLogFacts(id, topic)
		}
	}
}

// addRemainingLogFacts adds a fact for each log directory in which the broker still has logs of the topic.
func (e *explainer) addRemainingLogFacts(id int32, topic string) {
	partitionsByDir := map[string][]string{}
	bytesByDir := map[string]int64{}
	for _, log := range e.logsOnDisk(topic) {
		if log.Broker == id {
			partitionsByDir[log.Dir] = append(partitionsByDir[log.Dir], log.Partition)
			bytesByDir[log.Dir] += log.Bytes
		}
	}

	if len(partitionsByDir) == 0 {
		e.Facts = append(e.Facts, brokerSays(id, "no logs for %s", topic))
		return
	}
	for _, dir := range sortedKeys(partitionsByDir) {
		partitions := model.FirstOf(partitionsByDir[dir], maxItemsShown, ", ")
		e.Facts = append(e.Facts, brokerSays(id, "%s still has %s (%s)", dir, partitions, model.ByteSize(bytesByDir[dir])))
	}
}

// addLeadersOutOfAction adds a fault for each of the topic's leaders that is registered but not
// working, for example because it doesn't respond. Stale metadata alone doesn't count.
func (e *explainer) addLeadersOutOfAction(effects *responseEffects, topic string) {
	var leaders []int32
	for _, p := range e.view.Topic(topic).Partitions() {
		if p.IsOnline() && !slices.Contains(leaders, p.Leader()) {
			leaders = append(leaders, p.Leader())
		}
	}

	for _, id := range leaders {
		if cause, faulty := e.outOfActionCause(id); faulty && e.brokerFault(id) != BrokerMetadataStale {
			e.addFault(effects, cause)
		}
	}

	// Put the faulty leaders ahead of any lagging followers, which are merely their effect.
	if effects.faults != nil {
		sortBlockingFirst(e.Causes)
	}
}

// addBrokerFacts adds a responding broker's address, release and free disk space.
func (e *explainer) addBrokerFacts(id int32) {
	response := e.answer(id)
	if response == nil || response.Contact != state.Answered {
		return
	}

	e.Facts = append(e.Facts, brokerSays(id, "responding at %s, running Kafka %s", response.Address, response.ReleaseText()))
	for _, dir := range response.Dirs {
		if !dir.Failed && dir.Total != state.Unknown {
			free, total := model.ByteSize(dir.Usable), model.ByteSize(dir.Total)
			e.Facts = append(e.Facts, brokerSays(id, "%s has %s of %s free", dir.Path, free, total))
		}
	}
}

// withBrokerResponse adapts a callback that needs a broker's response for use as a Rule.Explain. The
// callback receives the response from the finding's broker and isn't called if there is none.
func withBrokerResponse(
	explain func(e *explainer, id int32, response *state.BrokerAnswer, cause *model.Cause),
) func(*explainer, *model.Finding, *model.Cause) {
	return func(e *explainer, f *model.Finding, cause *model.Cause) {
		if response := e.answer(*f.Broker); response != nil {
			explain(e, *f.Broker, response, cause)
		}
	}
}

// largestTopics lists the topics that use the most space in a broker's log directory, with their sizes.
func (e *explainer) largestTopics(id int32, dir string) string {
	response := e.answer(id)
	bytesByTopic := map[string]int64{}
	for topic, logs := range response.Logs {
		for _, log := range logs {
			if dirOf(response, log) == dir {
				bytesByTopic[topic] += log.Bytes
			}
		}
	}

	topics := sortedKeys(bytesByTopic)
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(bytesByTopic[b], bytesByTopic[a]) })

	var entries []string
	for _, topic := range topics {
		entries = append(entries, topic+" "+model.ByteSize(bytesByTopic[topic]))
	}
	return cmp.Or(model.FirstOf(entries, FewLines, ", "), "none")
}

// registeredSince returns a phrase such as " since 2024-05-01 12:00:00" to follow the word
// "registered". It returns "" if the broker's registration time is unknown.
func (e *explainer) registeredSince(id int32) string {
	registration, _ := e.readZnode(model.BrokerIDPath(id))
	createdMillis := registration.Stat.Ctime
	if createdMillis <= 0 {
		return ""
	}

	text := " since " + time.UnixMilli(createdMillis).Format(time.DateTime)
	if age, known := e.znodes.Age(createdMillis); known && age < time.Hour {
		text += fmt.Sprintf(" (%v ago)", age.Round(time.Second))
	}
	return text
}

// explainByLogEnds makes the log end offsets of tp's replicas the evidence for a cause.
func explainByLogEnds(e *explainer, tp model.TopicPartition, _ *model.Partition, cause *model.Cause) {
	cause.Evidence = e.logEndEvidence(tp)
}

// explainDispute completes the cause for a partition on which the brokers disagree with ZooKeeper,
// by adding the state that the brokers report.
func (e *explainer) explainDispute(tp model.TopicPartition, _ *model.Partition, cause *model.Cause) {
	reported := e.disputeOf(tp)
	cause.Holds = reported.Leader == model.NoLeader

	// Attribute the report to the controller's broker, unless that broker isn't working.
	source := e.controllerStatus().ID
	if e.brokerFault(source) != "" {
		source = e.firstResponder()
	}
	cause.Evidence = append(cause.Evidence, brokerSays(source, "%s", describeReported(reported)))
}

// explainStall completes the cause for a follower that holds back a partition's high watermark, by
// adding the offsets that the leader and the follower report.
func (e *explainer) explainStall(f *model.Finding, cause *model.Cause) {
	cause.Holds = true

	tp := partitionOf(f)
	for _, leader := range e.answers().IDs() {
		for _, stall := range e.answers().Brokers[leader].Stalls {
			if stall.TopicPartition() == tp {
				evidence := brokerSays(leader, "its log ends at offset %d, and the high watermark is stuck at %d",
					stall.End, stall.HighWatermark)
				cause.Evidence = append(cause.Evidence, evidence)
			}
		}
	}

	follower := *f.Broker
	if end, known := e.znodes.LogEnd(follower, tp); known {
		cause.Evidence = append(cause.Evidence, brokerSays(follower, "its log ends at offset %d", end))
	}
}
