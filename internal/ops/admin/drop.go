package admin

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// When kstate's own controller is paused, the operator can drop its pending step. The controller then
// starts a new epoch without taking the step, as if it had crashed there. The operator can also abandon
// the request that led to the step, such as an election. In that case the controller first withdraws
// the request from ZooKeeper, so that the new epoch won't resume it.
//
// The controller does all of that itself, because its unfinished work would block any other change. So
// the plan made here has no writes and no Operation. It only shows the operator what will happen.

// PlanDrop returns a plan for dropping the pending step of the controller that is paused in frame f. It
// simulates the resulting failover on snap, a snapshot of the whole cluster whose decoded state is cluster.
func PlanDrop(
	ctx context.Context, f *frame.Frame, cmd command.DropStep, snap *state.Snapshot, cluster *state.Cluster,
) *command.Plan {
	drop := newStepDrop(f, cmd)
	p := &Plan{
		effects: newEffects(),
		failover: failoverDetails{
			kind:        droppedStep,
			engineID:    f.Controller.ID,
			pausedFrame: f,
			withdrawal:  drop.withdrawal(),
		},
	}
	p.What, p.Confirm = drop.title()
	p.Source = f.Source
	p.Context = f.Context

	// The ID is only shown, so an error does not matter.
	p.ClusterID, _ = znode.DecodeClusterID(znode.ClusterIDPath, snap.Znodes.Znode(znode.ClusterIDPath).Data)

	before := decodedSnapshot{snap: snap, cluster: cluster}
	simulateDrop(ctx, p, before)
	addRiskOfResumedDeletions(p)

	drop.warnOfRebalance(p, before)
	drop.describe(p)
	p.sortWarnings()
	return &p.Plan
}

// A stepDrop is a DropStep command, as it applies to one paused controller.
type stepDrop struct {
	cmd       command.DropStep
	frame     *frame.Frame         // the state of the paused controller
	abandoned []*frame.HeldRequest // at most two; see newStepDrop
}

// newStepDrop works out which requests cmd abandons. The controller's current request is abandoned only
// if cmd says so. Topic deletions that the operator is stepping through (Pause.Stepped) always are,
// because they exist only in the controller's memory.
func newStepDrop(f *frame.Frame, cmd command.DropStep) *stepDrop {
	current := f.Pause.Request
	stepped := f.Pause.Stepped

	var abandoned []*frame.HeldRequest
	if cmd.Abandon && current != stepped {
		abandoned = append(abandoned, current)
	}
	if stepped != nil {
		abandoned = append(abandoned, stepped)
	}
	return &stepDrop{cmd: cmd, frame: f, abandoned: abandoned}
}

// withdrawal returns the changes that the controller will make in ZooKeeper before its new epoch starts.
func (d *stepDrop) withdrawal() model.Withdrawal {
	pause := d.frame.Pause
	ofCurrentRequest := pause.Request.Withdrawn(d.cmd)
	w := frame.WithStepped(ofCurrentRequest, pause.Stepped)
	w.Gone = pause.Gone // the failed brokers to take out of the ISRs
	return w
}

// simulateDrop simulates the failover on a copy of the cluster, and adds the results to p. If it can't
// be simulated, the plan only gets a warning.
func simulateDrop(ctx context.Context, p *Plan, before decodedSnapshot) {
	withdrawal := &p.failover.withdrawal
	undoesDeletion := withdrawal.Deletions != nil || withdrawal.Leaders != nil
	hasElectionRequest := !before.snap.Znodes.Znode(znode.PreferredReplicaElectionPath).Missing
	if undoesDeletion || hasElectionRequest {
		before = decodeSnapshot(ctx, afterWithdrawal(before.snap, withdrawal))
	}

	offline := &Administrator{Ctx: ctx} // a simulation needs no connection
	if err := simulateUnknownSettings(p, before, offline.simulate); err != nil {
		p.warn("%v", err)
	}
}

// afterWithdrawal returns a copy of snap in which the topic deletions of w are undone. A simulation that
// saw the znodes of a half-finished deletion would conclude that the topic's logs are gone.
func afterWithdrawal(snap *state.Snapshot, w *model.Withdrawal) *state.Snapshot {
	after := snap.Fork()

	// The new epoch will pause before it runs a preferred election, so that is no effect of the drop.
	after.Znodes.Remove(znode.PreferredReplicaElectionPath)

	for _, topic := range w.Deletions {
		after.Znodes.Remove(znode.DeleteTopicPath(topic))
	}

	// Restore the leaders and ISRs that the deletions have overwritten.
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

// addRiskOfResumedDeletions marks p as losing data if the simulated new epoch has deleted any records.
func addRiskOfResumedDeletions(p *Plan) {
	deleted := slices.Concat(p.effects.erasedTopics, p.effects.deletedTopics)
	if len(deleted) == 0 {
		return
	}

	// The simulation counts a deletion as a risk only if the drop causes it. So if it has found no
	// risk, these topics would be deleted without the drop too.
	if p.Risk == command.NoDataLoss {
		slices.Sort(deleted)
		p.DeletedAnyway = slices.Compact(deleted)
	}
	p.Risk = command.MayLoseData
}
