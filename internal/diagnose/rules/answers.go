package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// unlessAsked notes that only the brokers know something, if they were not asked.
func (c *Checker) unlessAsked(e *model.Explanation, what string) {
	if !c.answers().Asked() {
		e.NotKnown = append(e.NotKnown, what+": "+state.NotAsked)
	}
}

// addAnswers adds to an explanation what the brokers have said about its subject, and corrects a verdict that
// ZooKeeper alone gets wrong.
func (c *Checker) addAnswers(e *model.Explanation) {
	if !c.answers().Asked() {
		return
	}
	switch s := e.Subject; s.Kind {
	case model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		c.addLogFacts(e, tp, c.view.Assignment(tp).Replicas...)
		c.correctAvailability(e, tp)
	case model.ReplicaSubject:
		c.addReplicaAnswers(e, model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker})
	case model.TopicSubject:
		c.addTopicAnswers(e, s.Topic)
	case model.BrokerSubject:
		c.addBrokerFacts(e, s.Broker)
	case model.ControllerSubject:
		if x, out := c.outOfActionCause(c.status().ID); out {
			addToAnswer(e, x)
		}
	}
	e.NotKnown = append(e.NotKnown, c.answers().NotKnown()...)
}

// addToAnswer adds a cause that only the brokers show.
func addToAnswer(e *model.Explanation, x model.Cause) {
	lead := ", but "
	if len(e.Causes) > 0 { // the answer ends in the first of them
		lead = ". Besides, "
	}
	e.Found, e.Causes, e.Answer = true, append(e.Causes, x), e.Answer+lead+x.Subject
}

// outOfActionCause is the cause that a broker is up, and of no use.
func (c *Checker) outOfActionCause(id int32) (x model.Cause, out bool) {
	kind := c.outOfAction(id)
	if kind == "" {
		return x, false
	}
	list := c.FindingsOf(kind)
	return c.causeOf(&list[slices.IndexFunc(list, func(f model.Finding) bool { return *f.Broker == id })]), true
}

func (c *Checker) addLogFacts(e *model.Explanation, tp model.TopicPartition, ids ...int32) {
	for _, id := range model.Distinct(ids) {
		if log, found := c.answers().Log(id, tp); found && c.answer(id) != nil {
			e.Facts = append(e.Facts, says(id, "its log of %s: %s", tp, c.describeLog(id, log)))
		}
	}
}

// correctAvailability: a partition is not available if its leader refuses it, or answers nobody.
func (c *Checker) correctAvailability(e *model.Explanation, tp model.TopicPartition) {
	if e.Availability != available {
		return
	}
	leader := c.view.Partition(tp).Leader()
	x, out := c.outOfActionCause(leader)
	if out {
		e.Causes = append(e.Causes, x)
	}
	e.Found = e.Found || First(e.Problems, HighWatermarkStuck) != nil
	i := slices.IndexFunc(e.Causes, func(x model.Cause) bool { return Kind(x.What) == LeaderNotServing })
	if i < 0 && out && c.outOfAction(leader) != BrokerMetadataStale {
		i = len(e.Causes) - 1
	}
	if i >= 0 {
		first := e.Causes[i]
		e.Causes = slices.Insert(slices.Delete(e.Causes, i, i+1), 0, first)
		e.Found, e.Availability, e.Answer = true, unavailable, fmt.Sprintf("%s has a leader in ZooKeeper, but %s", tp, first.Subject)
	}
}

func (c *Checker) addReplicaAnswers(e *model.Explanation, r model.Replica) {
	p := c.view.Partition(r.TopicPartition)
	if p == nil || p.Assignment == nil {
		return
	}
	c.addLogFacts(e, r.TopicPartition, r.Broker, p.Leader())
	if !slices.Contains(c.catchingUp(r.TopicPartition, p), r.Broker) { // otherwise the answer has its hindrance
		if x, out := c.outOfActionCause(r.Broker); out {
			e.Found, e.Causes, e.Answer = true, append(e.Causes, x), e.Answer+"; "+x.Subject
		}
		return
	}
	if progress := c.Progress(r.TopicPartition, []int32{r.Broker}); progress != nil {
		e.Answer += " (" + progress.String() + ")"
	}
}

// addTopicAnswers says of a topic that is being deleted, or gone, which of its logs are still on which disk.
func (c *Checker) addTopicAnswers(e *model.Explanation, topic string) {
	e.Found = e.Found || First(e.Problems, LeaderNotServing, HighWatermarkStuck) != nil
	if c.view.KnowsTopic(topic) && !c.view.IsQueued(topic) {
		c.addLeadersOutOfAction(e, topic)
		return
	}
	for _, id := range c.answers().IDs() {
		if c.answer(id) == nil || !c.answers().Knows(id, state.AboutLogs) {
			continue
		}
		byDir, bytes := map[string][]string{}, map[string]int64{}
		for _, log := range c.logsOnDisk(topic) {
			if log.Broker == id {
				byDir[log.Dir], bytes[log.Dir] = append(byDir[log.Dir], log.Partition), bytes[log.Dir]+log.Bytes
			}
		}
		for _, dir := range sorted(byDir) {
			e.Facts = append(e.Facts, says(id, "%s still has %s (%s)", dir, model.FirstOf(byDir[dir], numbersShown, ", "), model.ByteSize(bytes[dir])))
		}
		if len(byDir) == 0 {
			e.Facts = append(e.Facts, says(id, "it lists no log of %s", topic))
		}
	}
}

// addLeadersOutOfAction: a topic is not well if one of its leaders answers nobody.
func (c *Checker) addLeadersOutOfAction(e *model.Explanation, topic string) {
	var leaders []int32
	for _, p := range c.view.Topic(topic).Partitions() {
		if p.IsOnline() && !slices.Contains(leaders, p.Leader()) {
			leaders = append(leaders, p.Leader())
		}
	}
	for _, id := range leaders {
		if x, out := c.outOfActionCause(id); out && c.outOfAction(id) != BrokerMetadataStale {
			addToAnswer(e, x)
		}
	}
}

func (c *Checker) addBrokerFacts(e *model.Explanation, id int32) {
	b := c.answer(id)
	if b == nil || b.Contact != state.Answered {
		return
	}
	e.Facts = append(e.Facts, says(id, "it answers at %s, and runs Kafka %s", b.Address, b.ReleaseText()))
	for _, dir := range b.Dirs {
		if !dir.Failed && dir.Total != state.Unknown {
			e.Facts = append(e.Facts, says(id, "%s has %s of %s free", dir.Path, model.ByteSize(dir.Usable), model.ByteSize(dir.Total)))
		}
	}
}
