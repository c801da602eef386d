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
			withdrawal:  withdrawalOfDrop(&f.Pause, cmd),
		},
	}
	p.What, p.Confirm = drop.title()
	p.Source = f.Source
	p.Context = f.Context

	// The ID is only shown, so an error does not matter.
	p.ClusterID, _ = znode.DecodeClusterID(znode.ClusterIDPath, snap.Znodes.Znode(znode.ClusterIDPath).Data)

	before := decodedSnapshot{snap: snap, cluster: cluster}
	if err := p.simulateDrop(ctx, before); err != nil {
		p.warn("%v", err) // the operator may drop the step all the same
	}
	p.addRiskOfResumedDeletions()

	p.describeDrop(drop, before)
	p.sortWarnings()
	return &p.Plan
}

// withdrawalOfDrop returns the changes that the controller will make in ZooKeeper before its new epoch starts.
func withdrawalOfDrop(pause *frame.Pause, cmd command.DropStep) model.Withdrawal {
	w := pause.Request.Withdrawn(cmd)       // for the request that led to the step
	w = frame.WithStepped(w, pause.Stepped) // for the topic deletions that the operator is stepping through
	w.Gone = pause.Gone                     // the failed brokers to take out of the ISRs
	return w
}

// simulateDrop simulates the new epoch on a copy of the cluster, and adds the results to p.
func (p *Plan) simulateDrop(ctx context.Context, before decodedSnapshot) error {
	withdrawal := &p.failover.withdrawal
	undoesDeletion := withdrawal.Deletions != nil || withdrawal.Leaders != nil
	hasElectionRequest := !before.snap.Znodes.Znode(znode.PreferredReplicaElectionPath).Missing
	if undoesDeletion || hasElectionRequest {
		start := before.snap.Fork()

		// The new epoch will pause before it runs a preferred election, so that is no effect of the drop.
		start.Znodes.Remove(znode.PreferredReplicaElectionPath)

		undoDeletionsIn(start, withdrawal)
		before = decodeSnapshot(ctx, start)
	}

	// The simulation runs once for each guess at the unknown broker settings. It needs no connection.
	unconnected := &Administrator{Ctx: ctx}
	return runAllTrials(p, before, unconnected.simulate)
}

// undoDeletionsIn undoes the topic deletions of w in snap. A simulation that saw the znodes of a
// half-finished deletion would conclude that the topic's logs are gone.
func undoDeletionsIn(snap *state.Snapshot, w *model.Withdrawal) {
	for _, topic := range w.Deletions {
		snap.Znodes.Remove(znode.DeleteTopicPath(topic))
	}

	// Restore the leaders and ISRs that the deletions have overwritten.
	for _, former := range w.Leaders {
		z := snap.Znodes.Znode(znode.TopicPartitionStatePath(former.TopicPartition))
		leadership, present, err := znode.DecodePartitionState(z.Path, z.Data)
		if !present || err != nil {
			continue
		}
		leadership.Leader = former.Leader
		leadership.ISR = former.ISR
		z.Data = znode.EncodePartitionState(leadership)
		snap.Znodes.Apply(&z)
	}
}

// addRiskOfResumedDeletions marks p as losing data if the simulated new epoch has deleted any records.
func (p *Plan) addRiskOfResumedDeletions() {
	deleted := slices.Concat(p.effects.erasedTopics, p.effects.deletedTopics)
	if len(deleted) == 0 {
		return
	}

	// The simulation has set the risk, but has counted only the losses that the drop causes.
	dropIsHarmless := p.Risk == command.NoDataLoss
	if dropIsHarmless {
		slices.Sort(deleted)
		p.DeletedAnyway = slices.Compact(deleted)
	}
	p.Risk = command.MayLoseData
}
