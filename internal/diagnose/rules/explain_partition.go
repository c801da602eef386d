package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Words of availability and leadership.
const (
	available    = "available"
	unavailable  = "unavailable"
	preferred    = "preferred"
	notPreferred = "not-preferred"
	noLeader     = "none"
	notKnown     = "unknown"
)

// partition explains why a partition is unavailable or, if it is available, what other problems it has.
func (e *explainer) partition(tp model.TopicPartition) opening {
	p := e.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return e.unassignedPartition(tp)
	}
	e.State = state.PartitionStateName(p)
	e.Availability, e.Leadership = e.availabilityAndLeadership(p)
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))
	e.addBackground(e.epochEvidence(), e.controllerEvidence())
	if why := e.stateReadError(tp, p); why != "" {
		e.Availability, e.Leadership = notKnown, notKnown
		return undecided("Cannot tell whether %s is online: %s", tp, why)
	}
	e.Replicas = e.replicaVerdicts(tp, p)
	if p.State != model.OnlinePartition && len(e.why(tp)) == 0 { // a takeover or a new topic, between two steps
		e.Availability, e.Leadership = notKnown, notKnown
		return undecided("Cannot tell yet whether %s is online: the controller has not determined its state", tp)
	}
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "whether a broker is shutting down (ZooKeeper doesn't show this)")
		e.unlessAsked("whether its brokers are serving it, and whether a replica is in a failed log directory")
		if p.State == model.NewPartition {
			e.NotKnown = append(e.NotKnown, "whether the controller is still trying to create the state znode (it won't if it thinks the partition is online)")
		}
	}
	if e.Availability != available {
		return e.unavailable(tp, p)
	}
	e.addOnlinePartitionCauses(tp, p)
	for _, x := range e.blockersIn(tp.Topic) {
		x.Holds = false // here: the partition itself is available
		e.Causes = append(e.Causes, x)
	}
	return well("%s is online, led by broker %d", tp, p.Leader())
}

// withOutages appends the reasons why tp's replicas are offline to the description of a cause. It
// returns the description unchanged if the cause's keyword (word) is already specific enough.
func (e *explainer) withOutages(word, cause string, tp model.TopicPartition, p *model.Partition) string {
	vague := word == state.NoLiveReplica || word == state.LeaderNotLive || word == state.NoLiveIsrMember && e.isrIsOnlyOffline(p.ISR())
	if !vague {
		return cause
	}
	return cause + becauseClause(e.outageReasons(tp, e.returning(p)))
}

func (e *explainer) unavailable(tp model.TopicPartition, p *model.Partition) opening {
	e.Why = e.why(tp)
	for _, word := range rootFirst {
		if slices.Contains(e.Why, word) {
			x := e.explainNotOnline(tp, p, word)
			x.Implied = len(e.Causes) > 0 && implied(word, p, e.Why)
			e.Causes = append(e.Causes, x)
		}
	}
	if p.State == model.OnlinePartition { // but without a leader, or it would be available
		e.Why = append(e.Why, state.NoStateZnode)
		e.Causes = append(e.Causes, e.rememberedOnline(tp))
	}
	if f := First(e.Problems, UncleanElectionImminent); f != nil {
		e.Causes = slices.Insert(e.Causes, 1, e.causeOf(f))
	}
	e.Causes = slices.Concat(e.Causes, e.coordinatorCauses(tp), e.controllerCauses())
	e.Causes[0].Subject = e.withOutages(e.Causes[0].What, e.Causes[0].Subject, tp, p)
	if p.State == model.NewPartition {
		return unwell("%s has no leader: %s", tp, e.Causes[0].Subject)
	}
	return unwell("%s is offline: %s", tp, e.Causes[0].Subject)
}

// unassignedPartition explains a partition that isn't in its topic's assignment.
func (e *explainer) unassignedPartition(tp model.TopicPartition) opening {
	if why := e.unreadableTopic(tp.Topic); why != "" {
		e.State, e.Availability, e.Leadership = notKnown, notKnown, notKnown
		return e.brokenTopic(tp.Topic, why)
	}
	path := model.TopicPartitionStatePath(tp)
	if missing := e.znodes.CheckZnode(path); missing != nil {
		return e.unread(missing)
	}
	if !e.znodes.Lookup(path).Exists {
		return noSuchSubject
	}
	e.State, e.Availability, e.Leadership = "orphan", unavailable, noLeader
	e.Causes = append(e.Causes, e.orphan(tp, path))
	return unwell("%s has a znode, but no broker serves it: %s", tp, e.Causes[0].Subject)
}

// orphan returns the cause for a partition that has a znode at path but isn't in its topic's assignment.
func (e *explainer) orphan(tp model.TopicPartition, path string) model.Cause {
	return model.Cause{What: string(OrphanPartitionZnode), Subject: "its topic does not list it", Holds: true,
		Evidence: []model.Evidence{e.at(path, "the partition's znode", ""), e.at(model.TopicPath(tp.Topic), "does not list the partition", "there is no such topic")}}
}

// availabilityAndLeadership returns the keywords that describe a partition's availability and leadership, such as
// "available" and "not-preferred".
func (e *explainer) availabilityAndLeadership(p *model.Partition) (availability, leadership string) {
	switch {
	case p.State != model.OnlinePartition && p.Leadership == nil && p.Unreadable != "":
		return unavailable, notKnown
	case p.State != model.OnlinePartition || p.Leadership == nil:
		return unavailable, noLeader
	case len(p.Assignment.Replicas) > 0 && model.HasPreferredLeader(p.Assignment, p.Leadership):
		return available, preferred
	}
	return available, notPreferred
}

// replicaVerdicts returns a verdict for each of a partition's replicas on whether it could be elected leader now.
func (e *explainer) replicaVerdicts(tp model.TopicPartition, p *model.Partition) []model.ReplicaVerdict {
	inSync := p.Leadership != nil && slices.ContainsFunc(p.Leadership.ISR, func(id int32) bool { return e.view.IsReplicaOnline(id, tp, false) })
	out := make([]model.ReplicaVerdict, 0, len(p.Assignment.Replicas))
	for _, x := range e.preview(tp, model.OfflineStrategy).Verdict.Candidates {
		r, _ := p.Replica(x.Broker)
		v := model.ReplicaVerdict{Broker: x.Broker, Live: e.view.IsLive(x.Broker), InISR: x.InISR && p.Leadership != nil, Clean: x.Electable(), Unclean: x.Online && !inSync,
			Leader: p.Leader() == x.Broker, Adding: slices.Contains(p.Assignment.Adding, x.Broker),
			Removing: slices.Contains(p.Assignment.Removing, x.Broker), Observer: p.IsObserver(x.Broker), State: r.State.String()}
		if e.knows(state.ControllerMemory) {
			v.ShuttingDown, v.OfflineDir = new(x.ShuttingDown), new(x.OfflineDir)
		} else if !v.Live {
			v.ShuttingDown = new(false) // it has gone
		} else if x.OfflineDir || e.answers().Knows(x.Broker, state.AboutLeaders) {
			v.OfflineDir = new(x.OfflineDir)
		}
		if !x.Registered && !x.OfflineDir { // nobody has seen its disks
			v.OfflineDir = nil
		}
		out = append(out, v)
	}
	return out
}

// explainNotOnline is like notOnline but also adds advice if the partition's topic is being deleted.
func (e *explainer) explainNotOnline(tp model.TopicPartition, p *model.Partition, word string) model.Cause {
	x := e.notOnline(tp, p, word)
	if word == state.TopicDeleting {
		x.Resumes = seeTopic(tp.Topic)
	}
	return x
}

// rememberedOnline returns the cause for a partition whose topic was deleted without the
// controller's knowledge and then recreated. The controller still considers the partition online,
// so it won't elect a leader.
func (e *explainer) rememberedOnline(tp model.TopicPartition) model.Cause {
	return model.Cause{What: state.NoStateZnode, Subject: "the controller still thinks it is online, because an earlier topic with this " +
		"name was deleted without its knowledge; " + earlierTopicHarm, Holds: true,
		Evidence: []model.Evidence{remembers("partition %s is %s, without a leader", tp, e.view.PartitionState(tp)), e.stateEvidence(tp)}}
}

// loss returns a clause describing the records that an unclean election of tp would lose, or "" if
// no replica could be elected.
func (e *explainer) loss(tp model.TopicPartition, p *model.Partition) string {
	v := e.elected(tp, model.OfflineUncleanStrategy)
	switch {
	case v == nil:
		return ""
	case len(p.Leadership.ISR) == 0:
		return fmt.Sprintf(": broker %d would become the leader, and any records it is missing would be lost", v.Leader)
	}
	return fmt.Sprintf(": broker %d would become the leader, and records that exist only on %s would be lost", v.Leader, brokers(p.Leadership.ISR))
}

// implied reports whether the given keyword is redundant in a list of keywords that explain why p is offline.
// A keyword is redundant if it follows from a more fundamental one. See rootFirst for their order.
func implied(word string, p *model.Partition, why []string) bool {
	isrDown := slices.Contains(why, state.NoLiveIsrMember)
	switch word {
	case state.LeaderNone:
		return true
	case state.LeaderNotLive:
		return isrDown && slices.Contains(p.ISR(), p.Leader())
	case state.NoLiveReplica:
		return isrDown && len(model.Without(p.Assignment.Replicas, p.ISR())) == 0
	}
	return false
}

// stateReadError returns the reason that kstate couldn't read a partition's state znode, or "" if it could.
func (e *explainer) stateReadError(tp model.TopicPartition, p *model.Partition) string {
	if p.State != model.NoPartitionState {
		return ""
	}
	if see := e.lookup(model.TopicPartitionStatePath(tp)); see.Version == nil {
		return see.Err
	}
	return ""
}

// ofItsPartition adapts a function that needs the finding's partition for use as a Rule.Explain.
func ofItsPartition(explain func(*explainer, model.TopicPartition, *model.Partition, *model.Cause)) func(*explainer, *model.Finding, *model.Cause) {
	return func(e *explainer, f *model.Finding, x *model.Cause) {
		tp := partitionOf(f)
		explain(e, tp, e.view.Partition(tp), x)
	}
}
