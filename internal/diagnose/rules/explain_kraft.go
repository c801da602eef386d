package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file explains clusters that a KRaft controller has taken over. The other rules are about a
// controller in ZooKeeper: they take brokers in KRaft mode for dead, and their advice would do
// harm.

// underKRaft explains the subject in a cluster that a KRaft controller has taken over. It returns
// noSuchSubject if the normal ZooKeeper-mode explanation applies.
func (e *explainer) underKRaft() opening {
	if !e.dualWrite() && e.znodes.Outdated() == "" {
		return noSuchSubject
	}
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	p := e.view.Partition(tp)
	assigned := p != nil && p.Assignment != nil && p.Unreadable == ""
	switch {
	case s.Kind == model.PartitionSubject && assigned:
		return e.partitionByState(tp, p)
	case s.Kind == model.ReplicaSubject && assigned && slices.Contains(p.Assignment.Replicas, s.Broker):
		return e.replicaByState(tp, p)
	case s.Kind == model.BrokerSubject && (e.view.Hosts(s.Broker)+e.view.Leads(s.Broker) > 0 || e.view.Broker(s.Broker) != nil):
		return e.brokerOfKRaft(s.Broker)
	case s.Kind == model.TopicSubject && e.view.KnowsTopic(s.Topic) && !e.lookup(model.DeleteTopicPath(s.Topic)).Exists && !e.dualWrite():
		e.State = NotDeleting
		e.addTopicFact(s.Topic)
		return e.outdated("what state " + s.Topic + " is in")
	case s.Kind == model.LeadershipSubject && !e.dualWrite():
		e.State = notKnown
		return e.outdated("who the leaders are")
	}
	return noSuchSubject
}

// outdated returns an opening statement saying that kstate can't answer the given question because
// the znodes may be out of date.
func (e *explainer) outdated(what string) opening {
	return undecided("Cannot tell %s: %s", what, e.znodes.Outdated())
}

// partitionByState explains a partition using only its leader, ISR and assignment. It is used for
// KRaft clusters and pasted tool output.
func (e *explainer) partitionByState(tp model.TopicPartition, p *model.Partition) opening {
	e.State = state.PartitionStateName(p)
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))
	switch e.Availability, e.Leadership = e.availabilityAndLeadership(p); {
	case e.dualWrite(), e.pasted():
	case p.State == model.OnlinePartition:
		return undecided("%s seems to be online: its last leader, broker %d, is up. But %s", tp, p.Leader(), e.znodes.Outdated())
	default:
		e.Availability, e.Leadership = notKnown, notKnown
		return e.outdated("whether " + tp.String() + " is online")
	}
	if p.State != model.OnlinePartition {
		x := e.leaderless(tp, p)
		e.Why, e.Causes = e.why(tp), append(e.Causes, x)
		return unwell("%s is offline: %s", tp, x.Subject)
	}
	return well("%s is online, led by broker %d", tp, p.Leader())
}

// replicaByState is like partitionByState but explains one of the partition's replicas.
func (e *explainer) replicaByState(tp model.TopicPartition, p *model.Partition) opening {
	id := e.Subject.Broker
	r, _ := p.Replica(id)
	if e.State = r.State.String(); r.State == model.NoReplicaState {
		e.State = notKnown
	}
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))
	name := fmt.Sprintf("the %s replica on broker %d", tp, id)
	switch {
	case !e.dualWrite() && !e.pasted():
		return e.outdated("what state " + name + " is in")
	case p.State != model.OnlinePartition:
		x := e.leaderless(tp, p)
		x.Resumes = seePartition(tp)
		e.Causes = append(e.Causes, x)
		return unwell("%s cannot be used: %s", sentence(name), x.Subject)
	case p.Leader() == id:
		return well("%s is online and is the leader", sentence(name))
	case slices.Contains(p.Leadership.ISR, id):
		return well("%s is online and in sync", sentence(name))
	case p.IsObserver(id):
		return well("%s is an observer and doesn't need to be in sync", sentence(name))
	default:
		x := model.Cause{What: NotInISR, Subject: "it has not caught up with its leader", Holds: true, Evidence: []model.Evidence{e.stateEvidence(tp)},
			Resumes: e.hints(e.regain(tp, p, id)...)}
		e.Causes = append(e.Causes, x)
		return unwell("%s is not in sync: %s", sentence(name), x.Subject)
	}
}

func (e *explainer) brokerOfKRaft(id int32) opening {
	st := e.view.BrokerStatus(id)
	e.State = string(st.State)
	w := e.work(id)
	registered := e.lookup(model.BrokerIDPath(id)).Exists
	serves := fmt.Sprintf("It hosts %s (%d as leader, %d in sync)", model.Plural(w.hosts, "replica"), w.leads, w.inSync+w.alone)
	switch {
	case !e.dualWrite() && registered:
		return e.outdated(fmt.Sprintf("what broker %d is doing, although it is up", id))
	case !e.dualWrite():
		return e.outdated(fmt.Sprintf("whether broker %d is up", id))
	case st.State == model.BrokerUnknown:
		return undecided("Cannot tell whether broker %d is up: it is not in the ISR of any partition with a leader, and KRaft brokers don't register in ZooKeeper", id)
	case registered:
		return well("Broker %d is up, still in ZooKeeper mode. %s", id, serves)
	default:
		return well("Broker %d is up, in KRaft mode. %s", id, serves)
	}
}
