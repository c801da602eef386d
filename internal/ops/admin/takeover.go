package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// TakeOver prepares an operation that makes a.Engine the cluster's controller.
func (a *Administrator) TakeOver() (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) {
		d := p.newDraft("take over as the controller", "controller")
		d.planTakeover(a.Engine)
		return d.finish()
	})
	if err != nil {
		return nil, err
	}

	op.callController = func(context.Context) (string, error) {
		a.Engine.TakeOver(op.plan.failover.oldController)
		return "requested", nil
	}
	return op, nil
}

// planTakeover plans a takeover by e. The plan has no writes, because the engine makes them itself.
func (d *draft) planTakeover(e Engine) {
	p := d.plan
	p.failover.kind = engineTakeover
	p.failover.engineID = e.ID()

	// The engine's terms replace the draft's warning that nothing happens without a controller.
	var refusal error
	p.Notes, p.Warnings, refusal = e.Terms()

	p.failover.oldController = engine.NoController
	firstWrite := "create " + model.ControllerPath
	if z := d.get(model.ControllerPath); !z.Missing {
		p.failover.oldController, _, _ = model.DecodeController(z.Path, z.Data) // checkController has refused an invalid one
		p.What = fmt.Sprintf("take over from broker %d as the controller", p.failover.oldController)
		firstWrite = fmt.Sprintf("replace %s, which is %s", z.Path, z.Data)
	}
	if refusal != nil {
		d.refuse("a broker accepts kstate", "%v", refusal)
		return
	}

	p.Request = []string{
		fmt.Sprintf("kstate, with id %d, in one transaction:", e.ID()),
		firstWrite,
		"raise " + model.ControllerEpochPath,
	}
	p.auditRequest = p.Request
	d.warnOfBrokers()
	p.Follow = "who becomes the controller"
	p.newFollower = func() Follower { return &takeoverFollower{from: p.failover.oldController, self: e.ID()} }
}

// simulateTakeover is like simulateChange, but for a takeover. It needs no copy of the current
// controller, which may be gone or hung.
func (a *Administrator) simulateTakeover(p *Plan, whole decodedSnapshot) (*trial, error) {
	before := whole.unsettled(a.Ctx, p.failover.withdrawal.Gone...)
	withoutController := before.snap.Fork()
	withoutController.Znodes.Remove(model.ControllerPath)
	withoutController.Config.ControllerID = p.failover.engineID

	after, err := whatif.NewTerm(withoutController, whole.cluster, p.failover.withdrawal)
	if err != nil {
		return nil, err
	}
	defer after.Close()
	if a.Engine != nil { // PlanDrop passes no Engine, and warns of the balancer itself
		warnOfBalancer(p, whole)
	}

	diff := after.Since(before.cluster)
	end := withoutLogs(after.Snapshot(), diff.Erased)

	// Keep the ACL of the old /controller, because nothing else shows the brokers' identity.
	if acl := before.snap.ACL(model.ControllerPath); acl != nil {
		end.SetACL(model.ControllerPath, acl)
	}
	return &trial{diff: diff, start: before, end: decodeSnapshot(a.Ctx, end)}, nil
}

// describeFailover lists the leaders that will change, and the deletions and reassignments that the
// new controller inherits. It sums them up in the plan's Outcome.
func describeFailover(p *Plan, before *model.View) {
	d := &draft{plan: p} // only for its expect method
	var work failoverWork
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		oldLeader := before.Partition(tp).Leader()
		newLeader := p.effects.partitions[tp].leader
		if newLeader != nil && *newLeader != oldLeader {
			work.elections++
			d.expect("%s: leader %s -> %s", tp, model.LeaderName(oldLeader), model.LeaderName(*newLeader))
		}
	}

	withdrawn := map[model.TopicPartition]bool{}
	for _, r := range p.failover.withdrawal.Reassignments {
		withdrawn[r.TopicPartition] = true
	}
	for t := range before.Topics() {
		if before.IsQueued(t.Name) {
			work.deletions++
			d.expect("the deletion of %s will %s", t.Name, p.effects.deletionOf(t.Name))
		}
		for n, partition := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if withdrawn[tp] {
				continue
			}
			if e := p.effects.partitions[tp]; !slices.Equal(e.from, e.to) {
				work.reassignments++
				d.expect("%s", reassignmentLine(tp, e.from, e.to))
			} else if partition.Assignment.IsBeingReassigned() {
				work.reassignments++
				d.expect("%s: the reassignment to %s will continue", tp, model.JoinIDs(partition.Assignment.Target()))
			}
		}
	}

	subject := "The failover"
	switch {
	case p.failover.kind == droppedStep:
		subject = "Starting a new controller epoch"
	case p.failover.mayRebalance:
		subject = "The failover itself"
	}
	p.Outcome = strings.TrimSpace(p.Outcome + " " + subject + " " + work.predicate() + ".")
}

// failoverWork counts what a new controller does when it starts.
type failoverWork struct{ elections, deletions, reassignments int }

// predicate completes a sentence about the failover, as in "will change 2 leaders and resume 1 deletion".
func (w failoverWork) predicate() string {
	var resumed []string
	if w.deletions > 0 {
		resumed = append(resumed, model.Plural(w.deletions, "deletion"))
	}
	if w.reassignments > 0 {
		resumed = append(resumed, model.Plural(w.reassignments, "reassignment"))
	}

	var actions []string
	if w.elections > 0 {
		actions = append(actions, "change "+model.Plural(w.elections, "leader"))
	}
	if len(resumed) > 0 {
		actions = append(actions, "resume "+strings.Join(resumed, " and "))
	}
	if len(actions) == 0 {
		return "won't change any leaders or resume any deletions or reassignments"
	}
	return "will " + strings.Join(actions, " and ")
}

// warnOfBalancer warns that a new controller's automatic balancer will move leaders soon after the
// failover. The preflight doesn't show that, because its copy has no timers.
func warnOfBalancer(p *Plan, s decodedSnapshot) {
	// If the setting is unknown, assume that a broker has it on. kstate's own controller doesn't.
	on, known := s.snap.Config.Settings.Switch(config.AutoRebalance)
	if mayBeOn := on || (!known && !p.failover.isByEngine()); !mayBeOn {
		return
	}
	count := countImbalanced(s.cluster)
	if count == 0 {
		return
	}

	p.failover.mayRebalance = true
	switch {
	case p.failover.isByEngine():
		p.warn("%s. To prevent that, pass --override %s=false", balancerWarning(count), config.AutoRebalance)
	case known:
		p.warn("%s", balancerWarning(count))
	default:
		p.warn("%s, unless %s is false", balancerWarning(count), config.AutoRebalance)
	}
}

// countImbalanced counts the partitions whose preferred replica could lead, but doesn't.
func countImbalanced(c *state.Cluster) (count int) {
	v := c.View()
	allPartitions := engine.PartitionsOf(v, model.Subject{})
	elections, _ := state.ToElect(v, model.PreferredStrategy, allPartitions)
	for _, e := range elections {
		if e.Error == model.ErrNone {
			count++
		}
	}
	return count
}

func balancerWarning(leaders int) string {
	return "5 seconds later, the balancer will move up to " + model.Plural(leaders, "leader") + " to the preferred replicas"
}

// A takeoverFollower waits for kstate to become the controller.
type takeoverFollower struct {
	from int32 // the old controller's broker ID
	self int32 // kstate's own
}

func (f *takeoverFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	id := s.Controller().ID
	switch {
	case id == f.self:
		return Progress{State: "done", Result: Done, Text: "kstate is the controller"}
	case id >= 0 && id != f.from:
		return Progress{State: "refused", Result: Refused, Text: fmt.Sprintf("broker %d has become the controller instead", id)}
	}
	return Progress{State: "running", Text: "kstate is not the controller yet"}
}
