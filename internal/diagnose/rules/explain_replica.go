package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// replica explains why a replica is offline or out of sync. If the broker doesn't host the
// partition, the explanation says so instead of failing.
func (e *explainer) replica(r model.Replica) opening {
	tp := r.TopicPartition
	p := e.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return e.unassignedPartition(tp)
	}
	e.Facts = append(e.Facts, e.brokerEvidence(r.Broker), e.stateEvidence(tp), e.assignmentEvidence(tp, p))
	status, _ := p.Replica(r.Broker)
	e.State = status.State.String()
	if !slices.Contains(p.Assignment.Replicas, r.Broker) {
		e.Causes = append(e.Causes, e.notAssigned(r, p))
		return unwell("%s", sentence(e.Causes[0].Subject))
	}
	if why := e.stateReadError(tp, p); why != "" {
		return e.unseenReplica(r, p, why)
	}
	for _, v := range e.replicaVerdicts(tp, p) {
		if v.Broker == r.Broker {
			e.Replicas = []model.ReplicaVerdict{v}
			break
		}
	}
	e.replicaOffline(r)
	e.replicaOutOfSync(r, p)
	if status.DeletionError != model.ErrNone {
		e.Causes = append(e.Causes, e.failedReplicaCause(tp, status))
	}
	if e.view.IsQueued(tp.Topic) {
		e.Causes = append(e.Causes, e.topicDeletingCause(tp.Topic))
	}
	return e.replicaOpening(r, p)
}

func (e *explainer) notAssigned(r model.Replica, p *model.Partition) model.Cause {
	x := model.Cause{What: NotAssigned, Subject: fmt.Sprintf("broker %d has no replica of %s", r.Broker, r.TopicPartition), Holds: true,
		Evidence: []model.Evidence{e.assignmentEvidence(r.TopicPartition, p)},
		Resumes:  advise("reassign the partition to brokers that include this one")}
	if e.view.IsQueued(r.Topic) { // Kafka refuses to reassign it
		x.Subject += ", and " + topicIsMarked
		x.Resumes = seeTopic(r.Topic)
	}
	return x
}

// unseenReplica explains a replica whose partition state couldn't be read. The result is undecided
// unless the replica is offline.
func (e *explainer) unseenReplica(r model.Replica, p *model.Partition, why string) opening {
	e.replicaOffline(r)
	if len(e.Causes) > 0 {
		return e.replicaOpening(r, p)
	}
	e.State = notKnown
	return undecided("Cannot tell whether the %s replica on broker %d is in sync: %s", r.TopicPartition, r.Broker, why)
}

func (e *explainer) replicaOpening(r model.Replica, p *model.Partition) opening {
	if !e.knows(state.ControllerMemory) {
		e.unlessAsked("how far it lags behind its leader, and whether it is in a failed log directory")
	} else {
		e.NotKnown = append(e.NotKnown, "how far it lags behind its leader (only the leader knows)")
	}
	name := fmt.Sprintf("The %s replica on broker %d", r.TopicPartition, r.Broker)
	switch {
	case e.held() && e.Causes[0].What == NotInISR:
		return unwell("%s is not in sync: %s", name, e.Causes[0].Subject)
	case e.held():
		return unwell("%s is offline: %s", name, e.Causes[0].Subject)
	case p.IsObserver(r.Broker) && !slices.Contains(p.ISR(), r.Broker):
		return well("%s is an observer, so it stays out of the ISR by design", name)
	case e.State != model.OnlineReplica.String():
		return well("%s is in sync (state %s)", name, e.State)
	case p.Leader() == r.Broker:
		return well("%s is online and is the leader", name)
	}
	return well("%s is online and in sync", name)
}

func (e *explainer) replicaOffline(r model.Replica) {
	id := r.Broker
	what := e.outage(id, r.TopicPartition)
	if what == "" {
		return
	}
	e.Causes = append(e.Causes, e.explainOutage(what, id))
}

// explainOutage returns the cause for a broker's offline replicas, with advice to start the broker
// again if it is shutting down.
func (e *explainer) explainOutage(outage string, id int32) model.Cause {
	x := e.offline(outage, id)
	if outage == BrokerShuttingDown {
		x.Resumes = e.startAgain(id)
	}
	return x
}

func (e *explainer) replicaOutOfSync(r model.Replica, p *model.Partition) {
	x := model.Cause{What: NotInISR, Subject: "it has not caught up with its leader", Holds: true, Evidence: []model.Evidence{e.stateEvidence(r.TopicPartition)}}
	switch l := p.Leadership; {
	case l == nil && p.Unreadable != "":
		x.Subject = "the partition's state is invalid"
		x.Resumes = seePartition(r.TopicPartition)
	case l == nil:
		x.Subject = "the partition has no leader yet"
		x.Resumes = seePartition(r.TopicPartition)
	case slices.Contains(l.ISR, r.Broker):
		return
	case p.IsObserver(r.Broker):
		e.Facts = append(e.Facts, e.observerEvidence(r.Topic))
		return
	case !e.view.IsReplicaOnline(r.Broker, r.TopicPartition, false):
		x.Subject = "it is not in sync"
		x.BlockedBy, _ = e.outages(r.TopicPartition, []int32{r.Broker})
	case p.State != model.OnlinePartition:
		x.Subject = "the partition has no leader to copy from"
		x.Resumes = seePartition(r.TopicPartition)
	default:
		if why, _ := e.lagCause(r.TopicPartition, p, r.Broker); why != nil {
			x.Subject, x.BlockedBy = why.Subject, why.BlockedBy
			x.Evidence = append(x.Evidence, why.Evidence...)
		} else if slices.Contains(p.Assignment.Adding, r.Broker) {
			x.Subject = "it is new and has not caught up with its leader"
		} else if other, ok := e.copies(r.Broker, l.Leader); ok {
			x.Subject = fmt.Sprintf("it is not replicating from its leader, "+
				"although broker %d is replicating %s from the same leader", r.Broker, other)
			x.Evidence = append(x.Evidence, e.stateEvidence(other))
		}
	}
	e.Causes = append(e.Causes, x)
}

// observerEvidence returns evidence pointing to the znode that defines the topic's observer replicas.
func (e *explainer) observerEvidence(topic string) model.Evidence {
	if e.topicSettings(topic)[state.PlacementSetting] == "" {
		return e.at(model.TopicPath(topic), "it lists observers", "")
	}
	return e.at(model.TopicConfigPath(topic), state.PlacementSetting+" specifies observers", "")
}

// copies returns an online partition led by leader for which broker is an in-sync follower, and
// reports whether there is one.
func (e *explainer) copies(broker, leader int32) (model.TopicPartition, bool) {
	for t := range e.view.Topics() {
		for n, p := range t.Partitions() {
			if p.Leader() == leader && p.State == model.OnlinePartition && broker != leader && slices.Contains(p.Leadership.ISR, broker) {
				return model.TP(t.Name, n), true
			}
		}
	}
	return model.TopicPartition{}, false
}
