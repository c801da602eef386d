package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file has what plans need to know when kstate's own controller drops a held step. The controller carries that
// out itself, because the change that it is working on still occupies the way of all others.

// PlanDrop tests the term that follows a dropped step, as any takeover is tested. f is the frame with that step,
// and snap and whole are its cluster.
func PlanDrop(ctx context.Context, f *model.Frame, c model.DropStep, snap *state.Snapshot, whole *state.Cluster) *model.Plan {
	p := &Plan{effects: newEffects(), takeover: true, failover: true, newTerm: true, withdrawal: f.Request.Withdrawn(c)}
	p.withdrawal.Gone = f.Gone
	p.What, p.Confirm = "drop the outdated step", "drop"
	if c.Abandon {
		p.What, p.Confirm = "abandon "+f.Request.What, "abandon"
	}
	p.Source, p.Context = f.Source, f.Context
	p.ClusterID, _ = model.DecodeClusterID(model.ClusterIDPath, snap.Znodes.Znode(model.ClusterIDPath).Data) // it is only shown
	p.controller = f.Controller.ID

	before := situation{snap, whole}
	electionWaits := !snap.Znodes.Znode(model.PreferredReplicaElectionPath).Missing
	if p.withdrawal.Deletions != nil || p.withdrawal.Leaders != nil || electionWaits {
		before = decoded(ctx, afterWithdrawal(snap, &p.withdrawal))
	}
	if err := tryForAllValues(p, before, (&Administrator{Ctx: ctx}).try); err != nil {
		p.warn("%v", err)
	}
	if f.Gone != nil {
		p.Outcome = fmt.Sprintf("First kstate takes %s out of the ISRs, as after any failure. %s", state.NameBrokers(f.Gone), p.Outcome)
	}
	if b := f.Batches; c.Abandon && p.withdrawal.Deletions == nil && isMoreThanOneElection(b) {
		p.Notes = append(p.Notes, "this also ends: "+b.What+". Its earlier batches stay, and so does any new order of replicas; kstate elect restore undoes a balance or a drain")
	}
	balances, _ := snap.Config.Settings.Switch(config.AutoRebalance)
	stoppable := c.Abandon && f.Request.Withdrawal.StopBalancer // the request says that, with what prevents it
	if n := imbalanced(whole); balances && n > 0 && !stoppable {
		p.warnOf(sideEffect, "%s", balancerWarning(n))
	}
	if c.Abandon {
		describeAbandonment(p, f.Request, c.Prevent)
	}
	p.rankWarnings()
	return &p.Plan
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

// abandoned ends a change whose request the operator has withdrawn.
type abandoned struct{}

func (abandoned) Error() string { return "you have withdrawn the request" }

// Abandon ends the dashboard's changes whose requests are about to be withdrawn.
func (a *Administrator) Abandon(w model.Withdrawal) {
	if b := a.running.Load(); b != nil && w.Deletions == nil {
		b.stop(abandoned{})
	}
	topics := slices.Clone(w.Deletions)
	for _, r := range w.Reassignments {
		topics = append(topics, r.Topic)
	}
	for key := range a.open.Range {
		op := key.(*Operation)
		if slices.ContainsFunc(op.plan.Topics, func(topic string) bool { return slices.Contains(topics, topic) }) {
			op.abandoned.Store(true)
		}
	}
}

// ElectsUncleanly reports whether a change of leaders is under way that has an unclean election.
func (a *Administrator) ElectsUncleanly() bool {
	b := a.running.Load()
	return b != nil && b.unclean && !b.isOver()
}
