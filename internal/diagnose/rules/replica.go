package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// replica explains why a replica is offline or out of sync; false if there is no such
// partition. That the broker has no replica of it is an answer.
func (c *Checker) replica(e *model.Explanation, r model.Replica) bool {
	tp := r.TopicPartition
	p := c.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return c.unassigned(e, tp)
	}
	e.Facts = append(e.Facts, c.brokerEvidence(r.Broker), c.stateEvidence(tp), c.assignmentEvidence(tp, p))
	status, _ := p.Replica(r.Broker)
	e.State = status.State.String()
	if !slices.Contains(p.Assignment.Replicas, r.Broker) {
		e.Found = true
		e.Causes = append(e.Causes, model.Cause{What: NotAssigned, Subject: fmt.Sprintf("broker %d has no replica of %s", r.Broker, tp), Holds: true,
			Evidence: []model.Evidence{c.assignmentEvidence(tp, p)}, Resumes: advise("reassign the partition to brokers that include this one")})
		e.Answer = sentence(e.Causes[0].Subject)
		return true
	}
	if why := c.whyUnseen(tp, p); why != "" {
		c.unseenReplica(e, r, p, why)
		return true
	}
	for _, v := range c.candidates(tp, p) {
		if v.Broker == r.Broker {
			e.Replicas = []model.ReplicaVerdict{v}
			break
		}
	}
	c.replicaOffline(e, r)
	c.replicaOutOfSync(e, r, p)
	if status.DeletionError != model.ErrNone {
		e.Causes = append(e.Causes, c.failedReplica(tp, status))
	}
	if c.view.IsQueued(tp.Topic) {
		e.Causes = append(e.Causes, c.topicDeleting(tp.Topic))
	}
	e.Found = slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
	c.concludeReplica(e, r, p)
	return true
}

// unseenReplica answers without the state of the partition: only an outage still shows.
func (c *Checker) unseenReplica(e *model.Explanation, r model.Replica, p *model.Partition, why string) {
	c.replicaOffline(e, r)
	if e.Found = len(e.Causes) > 0; e.Found {
		c.concludeReplica(e, r, p)
		return
	}
	e.Undecided, e.State = true, notKnown
	e.Answer = fmt.Sprintf("It is not known whether the replica of %s on broker %d is in sync: %s", r.TopicPartition, r.Broker, why)
}

func (c *Checker) concludeReplica(e *model.Explanation, r model.Replica, p *model.Partition) {
	e.Answer = fmt.Sprintf("The replica of %s on broker %d is ", r.TopicPartition, r.Broker)
	switch {
	case e.Found && e.Causes[0].What == NotInISR:
		e.Answer += "not in sync: " + e.Causes[0].Subject
	case e.Found:
		e.Answer += "offline: " + e.Causes[0].Subject
	case p.IsObserver(r.Broker) && !slices.Contains(p.ISR(), r.Broker):
		e.Answer += "an observer: it stays out of the ISR on purpose"
	case e.State != model.OnlineReplica.String():
		e.Answer += "in sync, and in state " + e.State
	case p.Leader() == r.Broker:
		e.Answer += "online and leads"
	default:
		e.Answer += "online and in sync"
	}
	if !c.knows(state.ControllerMemory) {
		c.unlessAsked(e, "how far it is behind its leader, and whether it is on a failed log directory")
	} else {
		e.NotKnown = append(e.NotKnown, "how far it is behind its leader: only the leader knows")
	}
}

func (c *Checker) replicaOffline(e *model.Explanation, r model.Replica) {
	id := r.Broker
	what := c.outage(id, r.TopicPartition)
	if what == "" {
		return
	}
	e.Causes = append(e.Causes, c.offline(what, id))
}

// outage is the word for why a replica is offline; empty if it is online.
func (c *Checker) outage(id int32, tp model.TopicPartition) string {
	switch {
	case !c.view.IsLiveOrShuttingDown(id):
		return BrokerNotRegistered
	case c.view.OnOfflineDir(id, tp):
		return OfflineLogDir
	case !c.view.IsLive(id):
		return BrokerShuttingDown
	}
	return ""
}

// offline is the cause for an outage of replicas on a broker. Its last piece of evidence
// shows the outage itself.
func (c *Checker) offline(outage string, id int32) model.Cause {
	x := model.Cause{What: outage, Subject: c.down(id), Holds: true,
		BlockedBy: []string{because(id)}, Evidence: []model.Evidence{c.brokerEvidence(id)}}
	switch outage {
	case BrokerNotRegistered:
		if c.illegible(id) {
			x.Evidence = []model.Evidence{c.registration(id, nil)}
		}
	case OfflineLogDir:
		x.Subject, x.BlockedBy = fmt.Sprintf("broker %d has a failed log directory", id), []string{logDirRoot(id)}
		x.Evidence = append(x.Evidence, c.logDirEvidence(id))
	case BrokerShuttingDown:
		x.Subject = fmt.Sprintf("broker %d is shutting down", id)
		x.Evidence = append(x.Evidence, remembers("broker %d asked for a controlled shutdown", id))
		x.Resumes = startAgain(id)
	}
	return x
}

// outages are what blocks the replicas on these brokers. Those
// that are online are passed over.
func (c *Checker) outages(tp model.TopicPartition, list []int32) (blockedBy []string, evidence []model.Evidence) {
	for i, id := range list {
		if what := c.outage(id, tp); what != "" && !slices.Contains(list[:i], id) {
			x := c.offline(what, id)
			blockedBy, evidence = append(blockedBy, x.BlockedBy...), append(evidence, x.Evidence[len(x.Evidence)-1])
		}
	}
	return blockedBy, evidence
}

func (c *Checker) replicaOutOfSync(e *model.Explanation, r model.Replica, p *model.Partition) {
	x := model.Cause{What: NotInISR, Subject: "it has not caught up with its leader", Holds: true, Evidence: []model.Evidence{c.stateEvidence(r.TopicPartition)}}
	switch l := p.Leadership; {
	case l == nil && p.Unreadable != "":
		x.Subject = "the state of the partition is broken"
		x.Resumes = seePartition(r.TopicPartition)
	case l == nil:
		x.Subject = "the partition has no leader yet"
		x.Resumes = seePartition(r.TopicPartition)
	case slices.Contains(l.ISR, r.Broker):
		return
	case p.IsObserver(r.Broker):
		e.Facts = append(e.Facts, c.observerEvidence(r.Topic))
		return
	case !c.view.IsReplicaOnline(r.Broker, r.TopicPartition, false):
		x.Subject = "it is not in sync"
		x.BlockedBy, _ = c.outages(r.TopicPartition, []int32{r.Broker})
	case p.State != model.OnlinePartition:
		x.Subject = "the partition has no leader to copy from"
		x.Resumes = seePartition(r.TopicPartition)
	default:
		if why, _ := c.hindrance(r.TopicPartition, p, r.Broker); why != nil {
			x.Subject, x.BlockedBy = why.Subject, why.BlockedBy
			x.Evidence = append(x.Evidence, why.Evidence...)
		} else if slices.Contains(p.Assignment.Adding, r.Broker) {
			x.Subject = "it is new and has not caught up with its leader"
		} else if other, ok := c.copies(r.Broker, l.Leader); ok {
			x.Subject = fmt.Sprintf("it does not copy from its leader, although broker %d copies %s from the same leader", r.Broker, other)
			x.Evidence = append(x.Evidence, c.stateEvidence(other))
		}
	}
	e.Causes = append(e.Causes, x)
}

// observerEvidence is the znode that gives a topic observers.
func (c *Checker) observerEvidence(topic string) model.Evidence {
	if c.topicSettings(topic)[state.PlacementSetting] == "" {
		return c.at(model.TopicPath(topic), "it lists observers", "")
	}
	return c.at(model.TopicConfigPath(topic), state.PlacementSetting+" asks for observers", "")
}

// copies finds a partition of this leader for which the broker is in sync.
func (c *Checker) copies(broker, leader int32) (model.TopicPartition, bool) {
	for t := range c.view.Topics() {
		for n, p := range t.Partitions() {
			if p.Leader() == leader && p.State == model.OnlinePartition && broker != leader && slices.Contains(p.Leadership.ISR, broker) {
				return model.TP(t.Name, n), true
			}
		}
	}
	return model.TopicPartition{}, false
}
