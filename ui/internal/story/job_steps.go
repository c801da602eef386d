package story

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/graph"
)

// This file collects the partitions and brokers that a Job affects, from the events and steps
// that the jobLog passes to it. Throughout, n is the number of the history record being read.
//
// A job that changes leaders (MovesLeaders) has two stages. It first reorders each partition's
// replicas so that the intended leader comes first, and then runs a preferred leader election.

// readEvent adds the partitions of an AlterPartitionReassignments request, which is also how a
// leader change asks for its reorders. It ignores other events.
func (job *Job) readEvent(event model.Event, n int) {
	alter, ok := event.(*model.ApiPartitionReassignment)
	if !ok {
		return
	}

	reassignments := alter.Request.Partitions
	job.reorders.requested += len(reassignments)
	job.Count = max(job.Count, job.reorders.requested)

	for _, reassignment := range reassignments[:min(len(reassignments), model.MembersKept)] {
		p := job.findOrAdd(reassignment.TopicPartition)
		p.Target = reassignment.Target
		if job.Kind == MovesLeaders && len(reassignment.Target) > 0 {
			p.newLeader = reassignment.Target[0]
			p.chosenRecord = n
		}
	}
}

// readStep adds the partitions and brokers that one of the job's steps acts on.
func (job *Job) readStep(step model.Step, n int) {
	if job.Kind == OtherWork {
		return
	}

	switch s := step.(type) {
	case *model.Link:
		job.readLink(s, n)
	case *model.OpenBatch:
		for _, group := range s.Groups {
			for _, member := range group.First {
				job.findOrAdd(member.TopicPartition)
			}
			job.raiseCount(group.Total)
		}
	case *model.Call:
		job.readWrite(s, n)
	case *model.Elect:
		job.readDecision(s, n)
	default:
		if t, ok := graph.TransitionOf(step); ok {
			p := job.findOrAdd(t.Subject.TopicPartition)
			if t.To.Partition == model.OnlinePartition && !t.Refused {
				p.electedRecord = n
			}
		}
	}
}

// readLink handles a step that opens or closes the controller's channel to a broker.
func (job *Job) readLink(link *model.Link, n int) {
	if job.Kind == BrokerShutsDown {
		job.milestones.closingRecord = n
		return
	}

	// One event may handle both started and failed brokers. List only those that match the job.
	wantsStarted := job.Kind == BrokerStarts
	if link.Up == wantsStarted {
		job.Brokers = withBroker(job.Brokers, link.Broker.ID)
	}
}

// readWrite handles a ZooKeeper call. It ignores a call without an Intent, which says what it writes.
func (job *Job) readWrite(write *model.Call, n int) {
	intent := write.Intent
	if intent == nil {
		return
	}

	// Most ISR changes are a side effect, and their partitions may be unrelated to the job. The
	// exceptions are a reassignment's new replicas and a job that consists of ISR changes.
	switch {
	case intent.ISRs == nil, job.Kind == Reassigns && intent.ISRs[0].Adding:
		job.readPartitionWrite(intent, n)
	case job.Kind == ChangesISRs:
		job.readISRWrite(write)
	}
}

// readPartitionWrite adds the first partition of a write, and any change to its replica assignment.
func (job *Job) readPartitionWrite(intent *model.Intent, n int) {
	p := job.findOrAdd(intent.First)
	before, after := intent.Was, intent.Is
	if after == nil {
		return
	}

	if p.Target == nil {
		p.Target = after.Target()
	}
	if job.Kind == MovesLeaders && !slices.Equal(before.Replicas, after.Replicas) {
		job.reorders.records = append(job.reorders.records, n)
	}
	if after.IsBeingReassigned() {
		job.reassignmentsStarted++
		job.raiseCount(job.reassignmentsStarted)
	}
}

// readISRWrite adds the partitions and brokers in a write of ISR changes.
func (job *Job) readISRWrite(write *model.Call) {
	for _, op := range write.Ops[:min(len(write.Ops), maxListedPartitions)] {
		job.findOrAdd(znode.ParsePath(op.Path).TopicPartition())
	}
	job.raiseCount(len(write.Ops))

	// The first broker determines whether the job is about leaving or joining ISRs. Brokers that
	// go the other way aren't listed.
	for _, change := range write.Intent.ISRs {
		if job.Brokers == nil {
			job.LeavesISRs = change.Left
		}
		if change.Left == job.LeavesISRs {
			job.Brokers = withBroker(job.Brokers, change.Broker)
		}
	}
}

// readDecision handles an election's decision for one partition.
func (job *Job) readDecision(decision *model.Elect, n int) {
	// A leader change that starts with an election, without any reorder, is just a series of elections.
	if job.Kind == MovesLeaders && len(job.Partitions) == 0 && decision.Verdict.Strategy != model.ReassignStrategy {
		job.Kind = Elects
	}

	p := job.findOrAdd(decision.TopicPartition)
	if decision.Verdict.Leader == model.NoLeader {
		return
	}
	p.newLeader = decision.Verdict.Leader
	p.chosenRecord = min(p.chosenRecord, n)
	p.electedRecord = command.Now
	if decision.Was != nil {
		p.oldLeader = decision.Was.Leader
		p.knowsOldLeader = true
	}
}

// linkElection links c's partition to election e, so that the partition grid and the election pane
// report the same failures.
func (job *Job) linkElection(e *Election, c Choice) {
	if p := job.find(c.TopicPartition); p != nil && !isPartOfReorder(e, job) {
		p.election = e
		p.choice = c
	}
}

// readZnodeChange records a partition's new leader, if an observed znode change shows one.
func (job *Job) readZnodeChange(change history.ZnodeChange, n int) {
	path := change.Op.Path
	ref := znode.ParsePath(path)
	if ref.Kind != znode.PartitionStateKind {
		return
	}

	before, _, errBefore := znode.DecodePartitionState(path, change.Before.Data)
	after, _, errAfter := znode.DecodePartitionState(path, change.Op.Data)
	if errBefore != nil || errAfter != nil || before.Leader == after.Leader {
		return
	}

	p := job.findOrAdd(ref.TopicPartition())
	p.oldLeader = before.Leader
	p.knowsOldLeader = true
	p.newLeader = after.Leader
	p.chosenRecord = n
	p.electedRecord = n
}
