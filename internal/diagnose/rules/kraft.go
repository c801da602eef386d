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

// dualWrite: a KRaft controller is in charge, and keeps the znodes up to date.
func (c *Checker) dualWrite() bool {
	return c.view.KRaft && c.znodes.Config().DualWrite
}

// underKRaft explains a subject of such a cluster. It returns false if the usual rules apply.
func (c *Checker) underKRaft(e *model.Explanation) bool {
	if len(c.znodes.UnreadableRoots()) > 0 || !c.dualWrite() && c.znodes.Outdated() == "" {
		return false
	}
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	p := c.view.Partition(tp)
	assigned := p != nil && p.Assignment != nil && p.Unreadable == ""
	switch {
	case s.Kind == model.PartitionSubject && assigned:
		c.partitionByState(e, tp, p)
	case s.Kind == model.ReplicaSubject && assigned && slices.Contains(p.Assignment.Replicas, s.Broker):
		c.replicaByState(e, tp, p)
	case s.Kind == model.BrokerSubject && (c.view.Hosts(s.Broker)+c.view.Leads(s.Broker) > 0 || c.view.Broker(s.Broker) != nil):
		c.brokerOfKRaft(e, s.Broker)
	case s.Kind == model.TopicSubject && c.view.KnowsTopic(s.Topic) && !c.lookup(model.DeleteTopicPath(s.Topic)).Exists && !c.dualWrite():
		e.State = NotDeleting
		c.topicFact(e, s.Topic)
		c.outdated(e, "how "+s.Topic+" is")
	case s.Kind == model.LeadershipSubject && !c.dualWrite():
		e.State = notKnown
		c.outdated(e, "who leads")
	default:
		return false
	}
	e.Facts = append(e.Facts, c.controllerEvidence())
	return true
}

// outdated: the znodes may be old, so they answer nothing.
func (c *Checker) outdated(e *model.Explanation, what string) {
	e.Undecided = true
	e.Answer = "It is not known " + what + ": " + c.znodes.Outdated()
}

// partitionByState explains a partition by its state alone, also for a paste.
func (c *Checker) partitionByState(e *model.Explanation, tp model.TopicPartition, p *model.Partition) {
	e.State = state.PartitionStateName(p)
	e.Facts = append(e.Facts, c.stateEvidence(tp), c.assignmentEvidence(tp, p))
	switch e.Availability, e.Leadership = c.verdict(p); {
	case c.dualWrite(), c.pasted():
	case p.State == model.OnlinePartition:
		e.Undecided = true
		e.Answer = fmt.Sprintf("%s seems to be online: broker %d is up, and was its last leader. But %s", tp, p.Leader(), c.znodes.Outdated())
		return
	default:
		e.Availability, e.Leadership = notKnown, notKnown
		c.outdated(e, "whether "+tp.String()+" is online")
		return
	}
	if p.State != model.OnlinePartition {
		x := c.leaderless(tp, p)
		e.Found, e.Why, e.Causes = true, c.why(tp), append(e.Causes, x)
		e.Answer = tp.String() + " is offline: " + x.Subject
		return
	}
	e.Answer = fmt.Sprintf("%s is online, led by broker %d", tp, p.Leader())
	if c.addCauses(e); len(e.Causes) > 0 {
		e.Answer += ", but " + e.Causes[0].Subject
	}
}

// adviseUnderKRaft stands in for Rule.Remedies, which are for a controller in ZooKeeper.
func (c *Checker) adviseUnderKRaft(f *model.Finding) []Plan {
	switch p := c.view.Partition(partitionOf(f)); {
	case f.Is(OfflinePartition) && len(p.ISR()) > 0:
		return []Plan{ifDisks(start(p.ISR()...), p.ISR(), nil).withoutTrial()}
	case f.Is(UnderReplicated, UnderMinISR) && len(outOfSync(p)) > 0:
		return []Plan{start(outOfSync(p)...).adding(", or wait until all replicas have caught up").withoutTrial()}
	}
	return nil
}

// leaderless is the cause that a controller of which nothing more is known finds no leader for a partition. It elects one
// as soon as a broker that is in sync is up.
func (c *Checker) leaderless(tp model.TopicPartition, p *model.Partition) model.Cause {
	x := model.Cause{What: state.LeaderNone, Subject: "it has no leader", Holds: true, Evidence: []model.Evidence{c.stateEvidence(tp)}}
	if p.Leadership != nil && len(p.Leadership.ISR) > 0 {
		isr := brokers(p.Leadership.ISR)
		x.Subject = "it has no leader, and only " + isr + " could lead it without losing records"
	}
	return x
}

// replicaByState does the same for a replica.
func (c *Checker) replicaByState(e *model.Explanation, tp model.TopicPartition, p *model.Partition) {
	id := e.Subject.Broker
	r, _ := p.Replica(id)
	if e.State = r.State.String(); r.State == model.NoReplicaState {
		e.State = notKnown
	}
	e.Facts = append(e.Facts, c.stateEvidence(tp), c.assignmentEvidence(tp, p))
	name := fmt.Sprintf("the replica of %s on broker %d", tp, id)
	switch {
	case !c.dualWrite() && !c.pasted():
		c.outdated(e, "how "+name+" is")
	case p.State != model.OnlinePartition:
		x := c.leaderless(tp, p)
		x.Resumes = seePartition(tp)
		e.Found, e.Causes, e.Answer = true, append(e.Causes, x), sentence(name)+" cannot be used: "+x.Subject
	case p.Leader() == id:
		e.Answer = sentence(name) + " is online and leads"
	case slices.Contains(p.Leadership.ISR, id):
		e.Answer = sentence(name) + " is online and in sync"
	case p.IsObserver(id):
		e.Answer = sentence(name) + " is an observer, and need not be in sync"
	default:
		x := model.Cause{What: NotInISR, Subject: "it has not caught up with its leader", Holds: true, Evidence: []model.Evidence{c.stateEvidence(tp)},
			Resumes: advise(fmt.Sprintf("start broker %d if it is down, or wait until it has caught up", id))}
		e.Found, e.Causes, e.Answer = true, append(e.Causes, x), sentence(name)+" is not in sync: "+x.Subject
	}
}

func (c *Checker) brokerOfKRaft(e *model.Explanation, id int32) {
	st := c.view.BrokerStatus(id)
	e.State = string(st.State)
	w := c.work(id)
	registered := c.lookup(model.BrokerIDPath(id)).Exists
	serves := fmt.Sprintf("It has %s, leads %d and is in sync for %d", model.Plural(w.hosts, "replica"), w.leads, w.inSync+w.alone)
	switch {
	case !c.dualWrite() && registered:
		c.outdated(e, fmt.Sprintf("what broker %d does, although it is up", id))
	case !c.dualWrite():
		c.outdated(e, fmt.Sprintf("whether broker %d is up", id))
	case st.State == model.BrokerUnknown:
		e.Undecided = true
		e.Answer = fmt.Sprintf("It is not known whether broker %d is up: it is in sync for no partition that has a leader, and brokers in KRaft mode are not registered in ZooKeeper", id)
	case registered:
		e.Answer = fmt.Sprintf("Broker %d is up, still in ZooKeeper mode. %s", id, serves)
	default:
		e.Answer = fmt.Sprintf("Broker %d is up, in KRaft mode. %s", id, serves)
	}
}
