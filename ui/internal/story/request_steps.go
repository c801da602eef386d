package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file collects the partitions and brokers that a Request affects, from the events and steps
// that the requestLog passes to it. Throughout, n is the number of the history record being read.
//
// A request that changes leaders (MovesLeaders) has two stages. It first reorders each partition's
// replicas so that the intended leader comes first, and then runs a preferred leader election.

// readEvent adds the partitions of an AlterPartitionReassignments request, which is also how a
// leader change asks for its reorders. It ignores other events.
func (r *Request) readEvent(event model.Event, n int) {
	alter, ok := event.(*model.ApiPartitionReassignment)
	if !ok {
		return
	}

	reassignments := alter.Request.Partitions
	r.reorders.requested += len(reassignments)
	r.Count = max(r.Count, r.reorders.requested)

	for _, reassignment := range reassignments[:min(len(reassignments), model.MembersKept)] {
		p := r.findOrAdd(reassignment.TopicPartition)
		p.Target = reassignment.Target
		if r.Kind == MovesLeaders && len(reassignment.Target) > 0 {
			p.newLeader = reassignment.Target[0]
			p.chosenRecord = n
		}
	}
}

// readStep adds the partitions and brokers that one of the request's steps acts on.
func (r *Request) readStep(step model.Step, n int) {
	if r.Kind == OtherWork {
		return
	}

	switch s := step.(type) {
	case *model.Link:
		r.readLink(s, n)
	case *model.OpenBatch:
		for _, group := range s.Groups {
			for _, member := range group.First {
				r.findOrAdd(member.TopicPartition)
			}
			r.raiseCount(group.Total)
		}
	case *model.Call:
		r.readWrite(s, n)
	case *model.Elect:
		r.readDecision(s, n)
	default:
		if t, ok := graph.TransitionOf(step); ok {
			p := r.findOrAdd(t.Subject.TopicPartition)
			if t.To.Partition == model.OnlinePartition && !t.Refused {
				p.electedRecord = n
			}
		}
	}
}

// readLink handles a step that opens or closes the controller's channel to a broker.
func (r *Request) readLink(link *model.Link, n int) {
	if r.Kind == BrokerShutsDown {
		r.milestones.closingRecord = n
		return
	}

	// One event may handle both started and failed brokers. List only those that match the request.
	wantsStarted := r.Kind == BrokerStarts
	if link.Up == wantsStarted {
		r.Brokers = withBroker(r.Brokers, link.Broker.ID)
	}
}

// readWrite handles a ZooKeeper call. It ignores a call without an Intent, which says what it writes.
func (r *Request) readWrite(write *model.Call, n int) {
	intent := write.Intent
	if intent == nil {
		return
	}

	// Most ISR changes are a side effect, and their partitions may be unrelated to the request. The
	// exceptions are a reassignment's new replicas and a request that consists of ISR changes.
	switch {
	case intent.ISRs == nil, r.Kind == Reassigns && intent.ISRs[0].Adding:
		r.readPartitionWrite(intent, n)
	case r.Kind == ChangesISRs:
		r.readISRWrite(write)
	}
}

// readPartitionWrite adds the first partition of a write, and any change to its replica assignment.
func (r *Request) readPartitionWrite(intent *model.Intent, n int) {
	p := r.findOrAdd(intent.First)
	before, after := intent.Was, intent.Is
	if after == nil {
		return
	}

	if p.Target == nil {
		p.Target = after.Target()
	}
	if r.Kind == MovesLeaders && !slices.Equal(before.Replicas, after.Replicas) {
		r.reorders.records = append(r.reorders.records, n)
	}
	if after.IsBeingReassigned() {
		r.reassignmentsStarted++
		r.raiseCount(r.reassignmentsStarted)
	}
}

// readISRWrite adds the partitions and brokers in a write of ISR changes.
func (r *Request) readISRWrite(write *model.Call) {
	for _, op := range write.Ops[:min(len(write.Ops), maxListedPartitions)] {
		r.findOrAdd(model.ParsePath(op.Path).TopicPartition())
	}
	r.raiseCount(len(write.Ops))

	// The first broker determines whether the request is about leaving or joining ISRs. Brokers that
	// go the other way aren't listed.
	for _, change := range write.Intent.ISRs {
		if r.Brokers == nil {
			r.LeavesISRs = change.Left
		}
		if change.Left == r.LeavesISRs {
			r.Brokers = withBroker(r.Brokers, change.Broker)
		}
	}
}

// readDecision handles an election's decision for one partition.
func (r *Request) readDecision(decision *model.Elect, n int) {
	// A leader change that starts with an election, without any reorder, is just a series of elections.
	if r.Kind == MovesLeaders && len(r.Partitions) == 0 && decision.Verdict.Strategy != model.ReassignStrategy {
		r.Kind = Elects
	}

	p := r.findOrAdd(decision.TopicPartition)
	if decision.Verdict.Leader == model.NoLeader {
		return
	}
	p.newLeader = decision.Verdict.Leader
	p.chosenRecord = min(p.chosenRecord, n)
	p.electedRecord = model.Now
	if decision.Was != nil {
		p.oldLeader = decision.Was.Leader
		p.knowsOldLeader = true
	}
}

// linkElection links c's partition to election e, so that the partition grid and the election pane
// report the same failures.
func (r *Request) linkElection(e *Election, c Choice) {
	if p := r.find(c.TopicPartition); p != nil && !isPartOfReorder(e, r) {
		p.election = e
		p.choice = c
	}
}

// readZnodeChange records a partition's new leader, if an observed znode change shows one.
func (r *Request) readZnodeChange(change model.ZnodeChange, n int) {
	path := change.Op.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.PartitionStateZnode {
		return
	}

	before, _, errBefore := model.DecodePartitionState(path, change.Before.Data)
	after, _, errAfter := model.DecodePartitionState(path, change.Op.Data)
	if errBefore != nil || errAfter != nil || before.Leader == after.Leader {
		return
	}

	p := r.findOrAdd(ref.TopicPartition())
	p.oldLeader = before.Leader
	p.knowsOldLeader = true
	p.newLeader = after.Leader
	p.chosenRecord = n
	p.electedRecord = n
}
