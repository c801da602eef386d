package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// unlessAsked adds an item to the explanation's list of unknowns, unless the brokers have been queried.
func (e *explainer) unlessAsked(what string) {
	if !e.answers().Asked() {
		e.NotKnown = append(e.NotKnown, what+": "+state.WhyNotAsked(e.view))
	}
}

// responseEffects records how the brokers' responses affect an explanation's conclusion.
type responseEffects struct {
	instead opening  // replaces that of the state, if they contradict it
	remark  string   // follows the opening
	faults  []string // the causes that only they show, in words
}

// addBrokerResponses adds the facts and causes from the brokers' responses to the explanation and returns
// their effect on its conclusion.
func (e *explainer) addBrokerResponses() (t responseEffects) {
	if !e.answers().Asked() {
		return t
	}
	switch s := e.Subject; s.Kind {
	case model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		e.addLogFacts(tp, e.view.Assignment(tp).Replicas...)
		t.instead = e.reconcileAvailability(tp)
	case model.ReplicaSubject:
		e.addReplicaAnswers(&t, model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker})
	case model.TopicSubject:
		e.addTopicAnswers(&t, s.Topic)
	case model.BrokerSubject:
		e.addBrokerFacts(s.Broker)
	case model.ControllerSubject:
		if x, out := e.outOfActionCause(e.status().ID); out {
			e.addFault(&t, x)
		}
	}
	e.NotKnown = append(e.NotKnown, e.answers().NotKnown()...)
	return t
}

// addFault adds a problem found in the brokers' responses to the explanation's causes. It also
// records the problem in t so that the conclusion will mention it.
func (e *explainer) addFault(t *responseEffects, x model.Cause) {
	e.Causes = append(e.Causes, x)
	t.faults = append(t.faults, x.Subject)
}

// outOfActionCause returns the cause that explains why a registered broker isn't working. It
// returns false if the broker has no such problem.
func (e *explainer) outOfActionCause(id int32) (x model.Cause, out bool) {
	kind := e.brokerFault(id)
	if kind == "" {
		return x, false
	}
	list := e.FindingsOf(kind)
	return e.causeOf(&list[slices.IndexFunc(list, func(f model.Finding) bool { return *f.Broker == id })]), true
}

func (e *explainer) addLogFacts(tp model.TopicPartition, ids ...int32) {
	for _, id := range model.Distinct(ids) {
		if log, found := e.answers().Log(id, tp); found && e.answer(id) != nil {
			e.Facts = append(e.Facts, says(id, "log for %s: %s", tp, e.describeLog(id, log)))
		}
	}
}

// reconcileAvailability checks whether the brokers contradict ZooKeeper about tp's availability. For example,
// the leader may be unresponsive or rejecting requests, or the brokers may be serving a partition
// whose znode is out of date. If there is a contradiction, unserved returns a new opening statement
// for the explanation. Otherwise it returns the zero value.
func (e *explainer) reconcileAvailability(tp model.TopicPartition) (o opening) {
	if e.servedAnyway(tp) {
		e.Availability = available
		return unwell("The brokers are serving %s, but its state in ZooKeeper is out of date", tp)
	}
	if e.Availability != available {
		return o
	}
	leader := e.view.Partition(tp).Leader()
	x, out := e.outOfActionCause(leader)
	if out {
		e.Causes = append(e.Causes, x)
	}
	i := slices.IndexFunc(e.Causes, func(x model.Cause) bool { return Kind(x.What) == LeaderNotServing })
	if i < 0 && out && !e.answers().HasAnswered(leader) {
		i = len(e.Causes) - 1
	}
	if i >= 0 {
		first := e.Causes[i]
		e.Causes = slices.Insert(slices.Delete(e.Causes, i, i+1), 0, first)
		e.Availability = unavailable
		if e.hungOrFirewalled(leader) { // its clients may reach it
			e.Availability = notKnown
		}
		o = unwell("%s has a leader in ZooKeeper, but %s", tp, first.Subject)
	}
	return o
}

func (e *explainer) addReplicaAnswers(t *responseEffects, r model.Replica) {
	p := e.view.Partition(r.TopicPartition)
	if p == nil || p.Assignment == nil {
		return
	}
	e.addLogFacts(r.TopicPartition, r.Broker, p.Leader())
	if !slices.Contains(e.catchingUp(r.TopicPartition, p), r.Broker) { // otherwise its lag is already explained
		if x, out := e.outOfActionCause(r.Broker); out {
			e.addFault(t, x)
		}
		return
	}
	if x, _ := e.outOfActionCause(r.Broker); Kind(x.What) == BrokerStopping { // it will not catch up
		e.Causes = append(e.Causes, x)
		return
	}
	if progress := e.Progress(r.TopicPartition, []int32{r.Broker}); progress != nil {
		t.remark = " (" + progress.String() + ")"
	}
}

// addTopicAnswers adds the brokers' information about a topic. If the topic is gone or being
// deleted, it lists the logs that remain in each log directory. Otherwise it checks for leaders
// that aren't working.
func (e *explainer) addTopicAnswers(t *responseEffects, topic string) {
	if e.view.KnowsTopic(topic) && !e.view.IsQueued(topic) {
		e.addLeadersOutOfAction(t, topic)
		return
	}
	if e.askedBeforeDeletion(topic) {
		return
	}
	for _, id := range e.answers().IDs() {
		if e.answer(id) == nil || !e.answers().Knows(id, state.AboutLogs) {
			continue
		}
		byDir, bytes := map[string][]string{}, map[string]int64{}
		for _, log := range e.logsOnDisk(topic) {
			if log.Broker == id {
				byDir[log.Dir], bytes[log.Dir] = append(byDir[log.Dir], log.Partition), bytes[log.Dir]+log.Bytes
			}
		}
		for _, dir := range sorted(byDir) {
			e.Facts = append(e.Facts, says(id, "%s still has %s (%s)", dir, model.FirstOf(byDir[dir], numbersShown, ", "), model.ByteSize(bytes[dir])))
		}
		if len(byDir) == 0 {
			e.Facts = append(e.Facts, says(id, "no logs for %s", topic))
		}
	}
}

// addLeadersOutOfAction adds a fault for each of the topic's leaders that is registered but not
// working, for example because it doesn't respond. Stale metadata alone doesn't count.
func (e *explainer) addLeadersOutOfAction(t *responseEffects, topic string) {
	var leaders []int32
	for _, p := range e.view.Topic(topic).Partitions() {
		if p.IsOnline() && !slices.Contains(leaders, p.Leader()) {
			leaders = append(leaders, p.Leader())
		}
	}
	for _, id := range leaders {
		if x, out := e.outOfActionCause(id); out && e.brokerFault(id) != BrokerMetadataStale {
			e.addFault(t, x)
		}
	}
	if t.faults != nil { // followers that are behind are their effect
		sortBlockingFirst(e.Causes)
	}
}

func (e *explainer) addBrokerFacts(id int32) {
	b := e.answer(id)
	if b == nil || b.Contact != state.Answered {
		return
	}
	e.Facts = append(e.Facts, says(id, "responding at %s, running Kafka %s", b.Address, b.ReleaseText()))
	for _, dir := range b.Dirs {
		if !dir.Failed && dir.Total != state.Unknown {
			e.Facts = append(e.Facts, says(id, "%s has %s of %s free", dir.Path, model.ByteSize(dir.Usable), model.ByteSize(dir.Total)))
		}
	}
}

// ofItsAnswer adapts a callback that needs a broker's response for use as a Rule.Explain. The
// callback receives the response from the finding's broker and isn't called if there is none.
func ofItsAnswer(explain func(e *explainer, id int32, b *state.BrokerAnswer, x *model.Cause)) func(*explainer, *model.Finding, *model.Cause) {
	return func(e *explainer, f *model.Finding, x *model.Cause) {
		if b := e.answer(*f.Broker); b != nil {
			explain(e, *f.Broker, b, x)
		}
	}
}

func (e *explainer) largestTopics(id int32, dir string) string {
	b, sizes := e.answer(id), map[string]int64{}
	for topic, logs := range b.Logs {
		for _, log := range logs {
			if dirOf(b, log) == dir {
				sizes[topic] += log.Bytes
			}
		}
	}
	topics := sorted(sizes)
	slices.SortStableFunc(topics, func(x, y string) int { return cmp.Compare(sizes[y], sizes[x]) })
	for i, topic := range topics {
		topics[i] = topic + " " + model.ByteSize(sizes[topic])
	}
	return cmp.Or(model.FirstOf(topics, FewLines, ", "), "none")
}

// registeredSince returns a phrase such as " since 2024-05-01 12:00:00" to follow the word
// "registered". It returns "" if the broker's registration time is unknown.
func (e *explainer) registeredSince(id int32) string {
	z, _ := e.data(model.BrokerIDPath(id))
	if z.Stat.Ctime <= 0 {
		return ""
	}
	text := " since " + time.UnixMilli(z.Stat.Ctime).Format(time.DateTime)
	if age, known := e.znodes.Age(z.Stat.Ctime); known && age < time.Hour {
		text += fmt.Sprintf(" (%v ago)", age.Round(time.Second))
	}
	return text
}

func explainByLogEnds(e *explainer, tp model.TopicPartition, _ *model.Partition, x *model.Cause) {
	x.Evidence = e.logEndEvidence(tp)
}

func (e *explainer) explainDispute(tp model.TopicPartition, _ *model.Partition, x *model.Cause) {
	told := e.disputeOf(tp)
	x.Holds = told.Leader == model.NoLeader
	x.Evidence = append(x.Evidence, says(e.status().ID, "%s", describeReported(told)))
	if e.brokerFault(e.status().ID) != "" {
		x.Evidence[len(x.Evidence)-1] = says(e.anyAnswering(), "%s", describeReported(told))
	}
}

func (e *explainer) explainStall(f *model.Finding, x *model.Cause) {
	tp, follower := partitionOf(f), *f.Broker
	for _, leader := range e.answers().IDs() {
		for _, stall := range e.answers().Brokers[leader].Stalls {
			if stall.TopicPartition() == tp {
				x.Evidence = append(x.Evidence, says(leader, "its log ends at offset %d, "+
					"and the high watermark is stuck at %d", stall.End, stall.HighWatermark))
			}
		}
	}
	if end, known := e.znodes.LogEnd(follower, tp); known {
		x.Evidence = append(x.Evidence, says(follower, "its log ends at offset %d", end))
	}
	x.Holds = true
}
