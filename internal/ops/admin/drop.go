package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// In control mode, the operator can drop the step at which kstate's own controller is paused. The
// controller then withdraws any abandoned requests and starts a new term. It does all of that itself,
// because its unfinished work would block any other change. So the plan made here has no writes and
// no Operation. It only shows the operator what will happen.
//
// Package hold defines the words drop, abandon and withdraw.

// PlanDrop returns a plan for dropping the step at which the controller is paused (see
// command.DropStep). Dropping a step starts a new controller epoch, so PlanDrop simulates the
// resulting failover. Frame f holds the pending step. The snap argument is the cluster's snapshot,
// and whole is its decoded state.
func PlanDrop(
	ctx context.Context, f *frame.Frame, c command.DropStep, snap *state.Snapshot, whole *state.Cluster,
) *command.Plan {
	withdrawal := frame.WithStepped(f.Pause.Request.Withdrawn(c), f.Pause.Stepped)
	withdrawal.Gone = f.Pause.Gone
	p := &Plan{
		effects:  newEffects(),
		failover: failoverDetails{kind: droppedStep, engineID: f.Controller.ID, pausedFrame: f, withdrawal: withdrawal},
	}
	p.Source = f.Source
	p.Context = f.Context
	// The ID is only shown, so an error does not matter.
	p.ClusterID, _ = znode.DecodeClusterID(znode.ClusterIDPath, snap.Znodes.Znode(znode.ClusterIDPath).Data)

	abandoned := abandonedRequests(f, c)
	p.What, p.Confirm = dropTitle(abandoned)
	simulateDrop(ctx, p, decodedSnapshot{snap: snap, cluster: whole})

	// If the abandoned request can stop the balancer, describeAbandonment mentions the balancer instead.
	balancerIsOn, _ := snap.Config.Settings.Switch(config.AutoRebalance)
	requestCoversBalancer := c.Abandon && f.Pause.Request.Withdrawal.StopBalancer
	if count := countImbalanced(whole); balancerIsOn && count > 0 && !requestCoversBalancer {
		p.warnOf(sideEffect, "%s", balancerWarning(count))
	}

	describeDrop(p, c, abandoned)
	p.rankWarnings()
	return &p.Plan
}

// abandonedRequests returns the requests that a drop withdraws: f.Request if the operator has asked
// for that, and f.Stepped in any case.
func abandonedRequests(f *frame.Frame, c command.DropStep) (requests []*frame.HeldRequest) {
	if c.Abandon && f.Pause.Request != f.Pause.Stepped {
		requests = append(requests, f.Pause.Request)
	}
	if f.Pause.Stepped != nil {
		requests = append(requests, f.Pause.Stepped)
	}
	return requests
}

// dropTitle returns the title of a drop's plan, and the word that the operator types to confirm it.
func dropTitle(abandoned []*frame.HeldRequest) (title, confirmWord string) {
	switch len(abandoned) {
	case 0:
		return "drop the outdated step", "drop"
	case 1:
		return "abandon " + abandoned[0].What, "abandon"
	}
	return "abandon " + abandoned[0].What + " along with " + abandoned[1].What, "abandon"
}

// simulateDrop is the preflight of a drop. If the drop can't be tested, the plan only gets a warning.
func simulateDrop(ctx context.Context, p *Plan, before decodedSnapshot) {
	withdrawal := &p.failover.withdrawal
	hasElectionRequest := !before.snap.Znodes.Znode(znode.PreferredReplicaElectionPath).Missing
	if withdrawal.Deletions != nil || withdrawal.Leaders != nil || hasElectionRequest {
		before = decodeSnapshot(ctx, afterWithdrawal(before.snap, withdrawal))
	}
	simulator := &Administrator{Ctx: ctx} // a trial needs no connection
	if err := simulateUnknownSettings(p, before, simulator.simulate); err != nil {
		p.warn("%v", err)
	}

	deleted := slices.Concat(p.effects.erased, p.effects.gone)
	if len(deleted) == 0 {
		return
	}

	// setRisk ignores the topics that would be deleted without the drop too. So if it has found no
	// loss, all these topics are of that kind.
	if p.Risk == command.NoDataLoss {
		slices.Sort(deleted)
		p.DeletedAnyway = slices.Compact(deleted)
	}
	p.Risk = command.MayLoseData
}

// afterWithdrawal returns the cluster as it will be once its deletions are withdrawn. The simulation
// must start there, because from the znodes of a begun deletion it would conclude that the logs are
// gone. A preferred election's request is removed too, because the controller will pause before it.
func afterWithdrawal(snap *state.Snapshot, w *model.Withdrawal) *state.Snapshot {
	after := snap.Fork()
	after.Znodes.Remove(znode.PreferredReplicaElectionPath)
	for _, topic := range w.Deletions {
		after.Znodes.Remove(znode.DeleteTopicPath(topic))
	}

	for _, former := range w.Leaders {
		z := after.Znodes.Znode(znode.TopicPartitionStatePath(former.TopicPartition))
		leadership, present, err := znode.DecodePartitionState(z.Path, z.Data)
		if !present || err != nil {
			continue
		}
		leadership.Leader = former.Leader
		leadership.ISR = former.ISR
		z.Data = znode.EncodePartitionState(leadership)
		after.Znodes.Apply(&z)
	}
	return after
}

const whatRemainsOfBatches = "Completed batches and any new replica order will remain; " +
	"to undo a balance or drain, run kstate elect restore"

// describeDrop adds the consequences of a drop that come before the new controller term.
func describeDrop(p *Plan, c command.DropStep, abandoned []*frame.HeldRequest) {
	f := p.failover.pausedFrame
	if failedBrokers := f.Pause.Gone; failedBrokers != nil {
		p.Outcome = fmt.Sprintf("First kstate will take %s out of the ISRs, as after any failure. %s",
			model.NameBrokers(failedBrokers), p.Outcome)
	}
	stopsBatches := c.Abandon && f.Pause.Request.Withdrawal.Deletions == nil
	if stopsBatches && isMoreThanOneElection(f.Batches) {
		p.Notes = append(p.Notes, "this will also stop: "+f.Batches.What+". "+whatRemainsOfBatches)
	}

	// Each description goes in front of the Outcome, so add the last one first.
	for _, request := range slices.Backward(abandoned) {
		describeAbandonment(p, request, c.Prevent)
		if stopsBatches && reordersReplicas(f.Batches) {
			p.Outcome = "Replicas that were already reordered stay so. " + p.Outcome
		}
		if len(abandoned) > 1 {
			p.Outcome = "For " + request.What + ": " + p.Outcome
		}
	}
	if len(abandoned) > 0 && f.Pause.Request != nil && !slices.Contains(abandoned, f.Pause.Request) {
		p.Notes = append(p.Notes, "this will not withdraw "+f.Pause.Request.What)
	}
}

// describeAbandonment puts the consequences of abandoning a request at the start of the plan's Outcome.
func describeAbandonment(p *Plan, r *frame.HeldRequest, preventRepeat bool) {
	if r.Lost != "" {
		p.Rescues = true
		p.warnOf(lossOfRecords, "%s", r.Lost)
	}

	repeats := r.Repeats
	if preventRepeat && r.Prevention != "" {
		repeats += " To prevent that, kstate will " + r.Prevention + "."
	}
	outcome := r.Done + " " + r.Returns + " " + repeats + " " + p.Outcome
	p.Outcome = strings.Join(strings.Fields(outcome), " ") // an empty sentence leaves an extra space
}

// reordersReplicas reports whether a batch run, which may be nil, is in progress and changes the order of replicas.
func reordersReplicas(b *command.BatchProgress) bool { return b != nil && !b.Over && !b.OnlyElects }

// isMoreThanOneElection reports whether a batch run, which may be nil, is in progress and has several requests.
func isMoreThanOneElection(b *command.BatchProgress) bool {
	return b != nil && !b.Over && (b.Of > 1 || !b.OnlyElects)
}

// wouldDeleteWithoutDrop reports whether the plan drops a step, and the paused controller would delete a
// marked topic even if it simply continued. If in doubt, it reports false.
// Kafka: KafkaController.processTopicDeletion, TopicDeletionManager.onPartitionDeletion.
func (p *Plan) wouldDeleteWithoutDrop(topic string) bool {
	if p.failover.kind != droppedStep {
		return false
	}
	f := p.failover.pausedFrame
	return isDeletable(f.View, topic) && reachesDeletionFirst(f, topic)
}

// isDeletable reports whether the controller knows a topic and nothing is blocking its deletion now.
func isDeletable(v *model.View, topic string) bool {
	if !v.KnowsTopic(topic) || v.TopicsIneligibleForDeletion.Has(topic) {
		return false
	}
	for n, partition := range v.Topic(topic).Partitions() {
		if partition.Reassigning || !allOnline(v, model.TP(topic, n), partition.Assignment.Replicas) {
			return false
		}
	}
	return true
}

// reachesDeletionFirst reports whether the controller's current and queued events lead to a topic's
// deletion before any reassignment that could block it.
func reachesDeletionFirst(f *frame.Frame, topic string) bool {
	events := f.Queue
	if f.Event != nil {
		events = append([]model.QueuedEvent{*f.Event}, events...)
	}
	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.ZkPartitionReassignment:
			return false // the frame does not show which topics it blocks
		case *model.ApiPartitionReassignment:
			isOfTopic := func(t model.ReassignmentTarget) bool { return t.Topic == topic }
			if slices.ContainsFunc(event.Request.Partitions, isOfTopic) {
				return false
			}
		case *model.TopicDeletion:
			// An event that has begun may have read the markers before this topic had one.
			hasBegun := f.Event != nil && queued.Seq == f.Event.Seq
			if !hasBegun || f.View.IsQueued(topic) {
				return true
			}
		}
	}
	return false
}

// knowsLogsAreIntact reports whether the plan drops a step, and the paused controller has not had any
// of a topic's logs deleted.
func (p *Plan) knowsLogsAreIntact(topic string) bool {
	drop := &p.failover
	isNotQueued := drop.kind == droppedStep && !drop.pausedFrame.View.IsQueued(topic)
	return isNotQueued || slices.Contains(drop.withdrawal.Deletions, topic)
}
