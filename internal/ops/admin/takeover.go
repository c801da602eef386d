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
	holder := engine.NoController
	op, err := a.Prepare(func(p *Planner) (*Plan, error) {
		d := p.newDraft("take over as the controller", "controller")
		holder = d.takeOver(a.Engine)
		return d.finish()
	})
	if err != nil {
		return nil, err
	}
	op.request = func(context.Context) (string, error) {
		a.Engine.TakeOver(holder)
		return "requested", nil
	}
	return op, nil
}

// takeOver returns the controller that is replaced.
func (d *draft) takeOver(e Engine) (holder int32) {
	p := d.plan
	p.takeover, p.engineID = true, e.ID()
	var refusal error
	p.Notes, p.Warnings, refusal = e.Terms() // in place of the warning that nothing happens without a controller
	holder, how := engine.NoController, "create "+model.ControllerPath
	if z := d.get(model.ControllerPath); !z.Missing {
		holder, _, _ = model.DecodeController(z.Path, z.Data) // checkController has refused an invalid one
		p.What = fmt.Sprintf("take over from broker %d as the controller", holder)
		how = fmt.Sprintf("replace %s, which is %s", z.Path, z.Data)
	}
	if refusal != nil {
		d.check("a broker accepts kstate", false, "%v", refusal)
		return holder
	}
	p.Request = []string{fmt.Sprintf("kstate, with id %d, in one transaction:", e.ID()), how, "raise " + model.ControllerEpochPath}
	p.auditRequest = p.Request
	d.warnOfBrokers()
	p.Follow = "who becomes the controller"
	p.follower = func() Follower { return &takeoverFollower{from: holder, self: e.ID()} }
	return holder
}

// simulateTakeover is simulateChange for a takeover. It needs no copy of the present controller, which may be gone or hang.
func (a *Administrator) simulateTakeover(p *Plan, whole decodedSnapshot) (*trial, error) {
	before := whole.unsettled(a.Ctx, p.withdrawal.Gone...)
	vacant := before.snap.Fork()
	vacant.Znodes.Remove(model.ControllerPath)
	vacant.Config.ControllerID = p.engineID
	after, err := whatif.NewTerm(vacant, whole.cluster, p.withdrawal)
	if err != nil {
		return nil, err
	}
	defer after.Close()
	if a.Engine != nil {
		warnOfBalancer(p, whole)
	}
	d := after.Since(before.cluster)
	end := withoutLogs(after.Snapshot(), d.Erased)
	if acl := before.snap.ACL(model.ControllerPath); acl != nil { // nothing else shows the brokers' identity
		end.SetACL(model.ControllerPath, acl)
	}
	return &trial{d, before, decodeSnapshot(a.Ctx, end)}, nil
}

// describeFailover lists the leaders that change, and the deletions and reassignments that the new controller inherits.
func describeFailover(p *Plan, before *model.View) {
	d := &draft{plan: p}
	var elected, deletions, moves int
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		e, was := p.effects.partitions[tp], before.Partition(tp).Leader()
		if e.leader != nil && *e.leader != was {
			elected++
			d.expect("%s: leader %s -> %s", tp, model.LeaderName(was), model.LeaderName(*e.leader))
		}
	}
	withdrawn := map[model.TopicPartition]bool{}
	for _, r := range p.withdrawal.Reassignments {
		withdrawn[r.TopicPartition] = true
	}
	for t := range before.Topics() {
		if before.IsQueued(t.Name) {
			deletions++
			d.expect("the deletion of %s will %s", t.Name, p.effects.deletionOf(t.Name))
		}
		for n, partition := range t.Partitions() {
			tp := model.TP(t.Name, n)
			switch e := p.effects.partitions[tp]; {
			case withdrawn[tp]:
			case !slices.Equal(e.from, e.to):
				moves++
				d.expect("%s", reassignmentLine(tp, e.from, e.to))
			case partition.Assignment.IsBeingReassigned():
				moves++
				d.expect("%s: the reassignment to %s will continue", tp, model.JoinIDs(partition.Assignment.Target()))
			}
		}
	}
	subject := "The failover"
	switch {
	case p.dropsStep():
		subject = "Starting a new controller epoch"
	case p.mayRebalance:
		subject = "The failover itself"
	}
	p.Outcome = strings.TrimSpace(p.Outcome + " " + subject + " " + failoverEffects(elected, deletions, moves) + ".")
}

// failoverEffects completes a sentence whose subject is the failover.
func failoverEffects(elected, deletions, moves int) string {
	var effects []string
	if elected > 0 {
		effects = append(effects, "change "+model.Plural(elected, "leader"))
	}
	var resumed []string
	if deletions > 0 {
		resumed = append(resumed, model.Plural(deletions, "deletion"))
	}
	if moves > 0 {
		resumed = append(resumed, model.Plural(moves, "reassignment"))
	}
	if resumed != nil {
		effects = append(effects, "resume "+strings.Join(resumed, " and "))
	}
	if effects == nil {
		return "won't change any leaders or resume any deletions or reassignments"
	}
	return "will " + strings.Join(effects, " and ")
}

// warnOfBalancer looks past the failover, because a copy has no timers.
func warnOfBalancer(p *Plan, s decodedSnapshot) {
	on, known := s.snap.Config.Settings.Switch(config.AutoRebalance)
	if !on && (known || p.takeover) {
		return
	}
	n := imbalanced(s.cluster)
	switch {
	case n == 0:
		return
	case p.takeover:
		p.warn("%s. To prevent that, pass --override %s=false", balancerWarning(n), config.AutoRebalance)
	case known:
		p.warn("%s", balancerWarning(n))
	default:
		p.warn("%s, unless %s is false", balancerWarning(n), config.AutoRebalance)
	}
	p.mayRebalance = true
}

// imbalanced counts the partitions whose preferred replica could lead, and does not.
func imbalanced(c *state.Cluster) int {
	v := c.View()
	needed, _ := state.ToElect(v, model.PreferredStrategy, engine.PartitionsOf(v, model.Subject{}))
	return len(slices.DeleteFunc(needed, func(r model.PreviewResult) bool { return r.Error != model.ErrNone }))
}

func balancerWarning(leaders int) string {
	return "5 seconds later, the balancer will move up to " + model.Plural(leaders, "leader") + " to the preferred replicas"
}

// takeoverFollower is a Follower that waits for kstate to become the controller.
type takeoverFollower struct{ from, self int32 }

func (f *takeoverFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	switch c := s.Controller(); {
	case c.ID == f.self:
		return Progress{State: "done", Result: Done, Text: "kstate is the controller"}
	case c.ID >= 0 && c.ID != f.from:
		return Progress{State: "refused", Result: Refused, Text: fmt.Sprintf("broker %d has become the controller instead", c.ID)}
	}
	return Progress{State: "running", Text: "kstate is not the controller yet"}
}
