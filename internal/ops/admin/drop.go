package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file has what plans need to know when kstate's own controller drops a held step. The controller carries that
// out itself, because the change that it is working on still occupies the way of all others.

// PlanDrop returns a plan for discarding the step at which the controller is paused (see
// model.DropStep). Discarding a step starts a new controller epoch, so PlanDrop simulates the
// resulting failover. Frame f holds the pending step. The snap argument is the cluster's snapshot,
// and whole is its decoded state.
func PlanDrop(ctx context.Context, f *model.Frame, c model.DropStep, snap *state.Snapshot, whole *state.Cluster) *model.Plan {
	p := &Plan{effects: newEffects(), takeover: true, withdrawal: f.Request.Withdrawn(c).WithStepped(f.Stepped)}
	p.withdrawal.Gone = f.Gone
	p.pausedFrame = f
	p.What, p.Confirm = "drop the outdated step", "drop"
	var requests []*model.HeldRequest
	if c.Abandon && f.Request != f.Stepped {
		requests = append(requests, f.Request)
	}
	if f.Stepped != nil {
		requests = append(requests, f.Stepped)
	}
	if requests != nil {
		p.What = "abandon " + requests[0].What
		p.Confirm = "abandon"
	}
	if len(requests) > 1 {
		p.What += " along with " + f.Stepped.What
	}
	p.Source, p.Context = f.Source, f.Context
	p.ClusterID, _ = model.DecodeClusterID(model.ClusterIDPath, snap.Znodes.Znode(model.ClusterIDPath).Data) // it is only shown
	p.engineID = f.Controller.ID

	before := decodedSnapshot{snap, whole}
	electionWaits := !snap.Znodes.Znode(model.PreferredReplicaElectionPath).Missing
	if p.withdrawal.Deletions != nil || p.withdrawal.Leaders != nil || electionWaits {
		before = decodeSnapshot(ctx, afterWithdrawal(snap, &p.withdrawal))
	}
	if err := simulateUnknownSettings(p, before, (&Administrator{Ctx: ctx}).simulate); err != nil {
		p.warn("%v", err)
	}
	if deleted := slices.Concat(p.effects.erased, p.effects.gone); len(deleted) > 0 {
		if p.Risk == model.NoDataLoss { // rate has left out what continuing would delete too
			slices.Sort(deleted)
			p.DeletedAnyway = slices.Compact(deleted)
		}
		p.Risk = model.MayLoseData
	}
	if f.Gone != nil {
		p.Outcome = fmt.Sprintf("First kstate will take %s out of the ISRs, as after any failure. %s", state.NameBrokers(f.Gone), p.Outcome)
	}
	if b := f.Batches; c.Abandon && f.Request.Withdrawal.Deletions == nil && isMoreThanOneElection(b) {
		p.Notes = append(p.Notes, "this will also stop: "+b.What+". Completed batches and any new replica order will remain; to undo a balance or drain, run kstate elect restore")
	}
	balances, _ := snap.Config.Settings.Switch(config.AutoRebalance)
	stoppable := c.Abandon && f.Request.Withdrawal.StopBalancer // the request says that, with what prevents it
	if n := imbalanced(whole); balances && n > 0 && !stoppable {
		p.warnOf(sideEffect, "%s", balancerWarning(n))
	}
	for _, r := range slices.Backward(requests) {
		describeAbandonment(p, r, c.Prevent)
	}
	if r := f.Request; requests != nil && r != nil && !slices.Contains(requests, r) {
		p.Notes = append(p.Notes, "this will not withdraw "+r.What)
	}
	p.rankWarnings()
	return &p.Plan
}

// continuingDeletes reports whether the plan is for a drop, and the paused controller would delete a marked topic
// without that drop too. In doubt, it reports false.
// Kafka: KafkaController.processTopicDeletion, TopicDeletionManager.onPartitionDeletion.
func (p *Plan) continuingDeletes(topic string) bool {
	f := p.pausedFrame
	if f == nil || !f.View.KnowsTopic(topic) || f.View.TopicsIneligibleForDeletion.Has(topic) {
		return false
	}
	for n, partition := range f.View.Topic(topic).Partitions() {
		isOffline := func(id int32) bool { return !f.View.IsReplicaOnline(id, model.TP(topic, n), false) }
		if partition.Reassigning || slices.ContainsFunc(partition.Assignment.Replicas, isOffline) {
			return false
		}
	}
	events := f.Queue
	if f.Event != nil {
		events = append([]model.QueuedEvent{*f.Event}, events...)
	}
	for _, q := range events {
		switch event := q.Event.(type) {
		case *model.ZkPartitionReassignment: // the frame does not show which topics it blocks
			return false
		case *model.ApiPartitionReassignment:
			if slices.ContainsFunc(event.Request.Partitions, func(to model.ReassignmentTarget) bool { return to.Topic == topic }) {
				return false
			}
		case *model.TopicDeletion:
			hasBegun := f.Event != nil && q.Seq == f.Event.Seq // and may have read the markers before this one
			if !hasBegun || f.View.IsQueued(topic) {
				return true
			}
		}
	}
	return false
}

// knowsLogsAreIntact reports whether the plan is for a drop, and the paused controller has had no logs of a topic deleted.
func (p *Plan) knowsLogsAreIntact(topic string) bool {
	isNotQueued := p.pausedFrame != nil && !p.pausedFrame.View.IsQueued(topic)
	return isNotQueued || slices.Contains(p.withdrawal.Deletions, topic)
}

// afterWithdrawal is a cluster after its deletions are withdrawn. A copy must begin there: from the znodes of a begun
// deletion it would conclude that the logs are gone. A preferred election is left out, because the controller pauses
// before it.
func afterWithdrawal(snap *state.Snapshot, w *model.Withdrawal) *state.Snapshot {
	kept := snap.Fork()
	kept.Znodes.Remove(model.PreferredReplicaElectionPath)
	for _, topic := range w.Deletions {
		kept.Znodes.Remove(model.DeleteTopicPath(topic))
	}
	for _, former := range w.Leaders {
		z := kept.Znodes.Znode(model.TopicPartitionStatePath(former.TopicPartition))
		if l, present, err := model.DecodePartitionState(z.Path, z.Data); present && err == nil {
			l.Leader, l.ISR = former.Leader, former.ISR
			z.Data = model.EncodePartitionState(l)
			kept.Znodes.Apply(&z)
		}
	}
	return kept
}

// isMoreThanOneElection reports whether a change of leaders, which may be nil, is under way and has several requests.
func isMoreThanOneElection(b *model.BatchProgress) bool {
	return b != nil && !b.Over && (b.Of > 1 || !b.OnlyElects)
}

func describeAbandonment(p *Plan, r *model.HeldRequest, prevent bool) {
	repeats := r.Repeats
	if prevent && r.Prevention != "" {
		repeats += " To prevent that, kstate will " + r.Prevention + "."
	}
	if r.Lost != "" {
		p.Rescues = true
		p.warnOf(lossOfRecords, "%s", r.Lost)
	}
	p.Outcome = strings.Join(strings.Fields(fmt.Sprint(r.Done, " ", r.Returns, " ", repeats, " ", p.Outcome)), " ")
}

// An Abandonment tracks an attempt to cancel one or more changes by withdrawing their requests from
// ZooKeeper. It also implements error, so that it can be given as the reason for stopping a batch run.
type Abandonment struct {
	once      sync.Once
	settled   chan struct{}
	confirmed bool // set before settled is closed
}

func (*Abandonment) Error() string {
	return "stopped, but kstate can't tell whether the request was withdrawn"
}

// Settle records whether ZooKeeper confirmed the withdrawal. Calls after the first have no effect.
func (x *Abandonment) Settle(confirmed bool) {
	x.once.Do(func() {
		x.confirmed = confirmed
		close(x.settled)
	})
}

// await returns what Settle is told.
func (x *Abandonment) await() (confirmed bool) {
	<-x.settled
	return x.confirmed
}

// progress returns nil if there is no attempt, or if it has failed: the znodes then show what becomes of the change.
func (x *Abandonment) progress() *Progress {
	if x == nil {
		return nil
	}
	select {
	case <-x.settled:
	default:
		return &Progress{State: "withdrawing", Text: "ZooKeeper has not confirmed this yet"}
	}
	if !x.confirmed {
		return nil
	}
	return &Progress{State: "abandoned", Result: Refused, Text: "the request was withdrawn"}
}

// Abandon notifies the dashboard's operations that the requests in w are about to be withdrawn. It
// must be called before the withdrawal. The caller must then call Settle on the result, because the
// affected operations wait for it. If stopsBatches is set, Abandon also stops any running batches.
func (a *Administrator) Abandon(w model.Withdrawal, stopsBatches bool) *Abandonment {
	x := &Abandonment{settled: make(chan struct{})}
	if b := a.lastRun.Load(); b != nil && stopsBatches {
		b.stop(x)
	}
	var moved []string
	for _, r := range w.Reassignments {
		moved = append(moved, r.Topic)
	}
	for key := range a.unfinished.Range {
		op := key.(*Operation)
		topics := moved
		if op.plan.Erases {
			topics = w.Deletions
		}
		if slices.ContainsFunc(op.plan.Topics, func(topic string) bool { return slices.Contains(topics, topic) }) {
			op.abandonment.Store(x)
		}
	}
	return x
}

// ElectsUncleanly reports whether a batch run is in progress and includes an unclean election.
func (a *Administrator) ElectsUncleanly() bool {
	b := a.lastRun.Load()
	return b != nil && b.unclean && !b.isOver()
}
